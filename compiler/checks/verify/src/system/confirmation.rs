//! Confirms the programs that were searched, by repeating their steps in the reference interpreter.
//!
//! The reference interpreter has no states, only histories, so it repeats each step after the
//! history by which the search first reached the state. A program that wrongly merges two different
//! states would pass that test. As long as the budget lasts, a history that ends in a known state
//! is therefore extended by the steps of that state (a transition cover with a second step, as in
//! T. Chow's W-method, 1978).

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::{self, Display, Formatter};
use std::sync::{Arc, Mutex, PoisonError};

use evc_base::count_with_noun;
use evc_claims::Observed;
use evc_deployment::install_interpreted;
use evc_interp::{Message, Messages, Program};
use evc_reference::Reference;
use evc_reference::observing::Fuel;
use evc_runtime::Loc;
use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use crate::error::Outcome;
use crate::parallel;
use crate::scope::budget::{CONFIRMATION, EXPRESSIONS_FOR_STATE};
use crate::system::history::History;
use crate::system::interpreted::Interpreted;
use crate::system::lockstep::{Definition, Difference, Lockstep, Miscompilation};
use crate::system::sent::message_content;
use crate::system::step_log::StepLog;
use crate::upgrade::Numbering;

/// The maximum budget, in expressions that the reference interpreter evaluates. More would take too
/// much memory.
const WORK_MAX: u64 = 12_000_000;

/// The cost of one step, in addition to the work of the reference interpreter.
const STEP_WORK: u64 = 100;

/// The minimum budget for second steps, if the budget has that much left.
const SECOND_STEPS_WORK: u64 = 100_000;

/// The number of histories for which another copy of the reference interpreter pays off.
const HISTORIES_FOR_PART: usize = 1_000;

/// The history length up to which the processes are stored after every prefix. A copy of the
/// reference process takes memory in proportion to its history.
const STORED_LENGTH_MAX: usize = 128;

/// How many steps of the searched programs were confirmed by the reference interpreter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Confirmed {
    /// The number of local transitions in the sample that was compared.
    pub transitions: u64,
    /// Whether the sample contains every searched transition. If not, further steps were compared
    /// that cover every branch that the searches took.
    pub is_whole: bool,
}

/// A compiled program, with the reference interpreter that it is compared with.
pub(crate) struct ProgramUnderTest {
    schema: Messages,
    definition: Definition,
    /// The initial process of each location.
    installed: BTreeMap<Loc, Option<Interpreted>>,
    /// Translates the messages of the histories for this program, if an upgrade numbers them
    /// differently.
    numbering: Option<Numbering>,
}

/// Recorded steps, with the programs that have taken them.
pub(crate) struct Recording {
    pub(crate) step_log: Arc<StepLog>,
    pub(crate) programs: Vec<ProgramUnderTest>,
}

/// The recordings of some searches.
#[derive(Default)]
pub(crate) struct Recordings(Mutex<Vec<Recording>>);

impl ProgramUnderTest {
    /// Creates a program under test whose processes start in the states `installed`.
    pub(crate) fn new(
        program: &Program,
        reference: &Reference,
        installed: BTreeMap<Loc, Option<Interpreted>>,
    ) -> Self {
        let definition = Definition { reference: reference.clone(), observed: [].into() };
        Self { schema: program.schema(), definition, installed, numbering: None }
    }

    /// Creates a program under test with a newly installed process at each of `locs`.
    pub(crate) fn install(
        program: &Program,
        reference: &Reference,
        locs: impl Iterator<Item = Loc>,
    ) -> Outcome<Self> {
        let machines = install_interpreted(program, locs)?.into_iter();
        let installed =
            machines.map(|(loc, machine)| (loc, machine.map(|it| Interpreted::Machine(it.into()))));
        Ok(Self::new(program, reference, installed.collect()))
    }

    /// Sets the classes whose values the program sends as observations.
    pub(crate) fn with_observed(self, observed: &[Observed]) -> Self {
        Self { definition: Definition { observed: observed.into(), ..self.definition }, ..self }
    }

    /// Makes the program receive only the messages of histories that `numbering` translates for it.
    pub(crate) fn with_numbering(self, numbering: Numbering) -> Self {
        Self { numbering: Some(numbering), ..self }
    }

    /// Translates `msg` from a history into the program's numbering. Returns `None` if the program
    /// does not receive it.
    fn translate_message(&self, msg: &Message) -> Option<Message> {
        self.numbering.as_ref().map_or_else(|| Some(msg.clone()), |it| it.to_version_message(msg))
    }

    /// Builds the report that the engines show `difference` after `history`.
    fn miscompilation(&self, history: &History, difference: Difference) -> Miscompilation {
        let received = history.messages().into_iter().filter_map(|msg| self.translate_message(msg));
        let received = received.map(|msg| message_content(&self.schema, &msg)).collect();
        Miscompilation { loc: history.loc, received, difference }
    }
}

impl Recordings {
    /// Adds a recording, unless a search has used its step log before.
    pub(crate) fn add(&self, recording: Recording) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if !all.iter().any(|known| Arc::ptr_eq(&known.step_log, &recording.step_log)) {
            all.push(recording);
        }
    }

    /// Removes all recordings, and returns them.
    pub(crate) fn take(&self) -> Vec<Recording> {
        std::mem::take(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

/// Returns the budget for confirming searches that took `transitions` transitions in total.
pub(crate) fn confirmation_budget(transitions: u64) -> u64 {
    (CONFIRMATION.allowance_for(transitions) * EXPRESSIONS_FOR_STATE).min(WORK_MAX)
}

/// Repeats the recorded steps in the reference interpreter as long as `budget` lasts. The steps
/// needed for branch coverage are always repeated.
pub(crate) fn confirm_recordings(
    recordings: &[Recording],
    budget: u64,
    threads: usize,
) -> Result<Confirmed, Miscompilation> {
    let mut programs = Vec::new();
    for Recording { step_log, programs: recorded } in recordings {
        programs.extend(recorded.iter().map(|under_test| (under_test, step_log)));
    }
    let mut left = budget;
    let mut confirmed = Confirmed { transitions: 0, is_whole: true };
    let mut all = Vec::new();
    for (shares, (under_test, step_log)) in (1..=programs.len() as u64).rev().zip(programs) {
        let share = left / shares;
        let mut replays = Replays::new(under_test, step_log, threads)?;
        replays.run_within_budget(share, |replay| replay.sample.len(), Replay::compare_sample)?;
        confirmed.transitions += replays.parts.iter().map(Replay::transition_count).sum::<u64>();
        confirmed.is_whole &=
            step_log.is_whole() && replays.parts.iter().all(|replay| replay.sample.is_empty());
        let share = share.min(replays.work().saturating_mul(2) + SECOND_STEPS_WORK);
        replays.run_within_budget(
            share,
            |replay| replay.merging.len(),
            Replay::compare_second_steps,
        )?;
        left = left.saturating_sub(replays.work());
        all.push((replays, step_log));
    }
    // The steps for branch coverage depend on the order of threads, so they come last and are not
    // counted.
    for (replays, step_log) in all {
        replays.finish_with_histories(&step_log.branch_coverage())?;
    }
    Ok(confirmed)
}

/// The replays of one program. Each replay handles a subset of the locations.
struct Replays<'s> {
    parts: Vec<Replay<'s>>,
    threads: usize,
}

impl<'s> Replays<'s> {
    fn new(
        under_test: &'s ProgramUnderTest,
        step_log: &StepLog,
        threads: usize,
    ) -> Result<Self, Miscompilation> {
        let sample = step_log.sample();
        let count = (sample.len() / HISTORIES_FOR_PART).min(under_test.installed.len()).max(1);
        let part = |part| {
            let Definition { reference, observed } = under_test.definition.clone();
            let reference = if count > 1 { reference.unshared() } else { reference };
            let locs = under_test.installed.keys().copied().skip(part).step_by(count).collect();
            Replay::new(under_test, &Definition { reference, observed }, locs, &sample)
        };
        let parts = parallel::map(threads, 0..count, part).into_iter().collect::<Result<_, _>>()?;
        Ok(Self { parts, threads })
    }

    fn work(&self) -> u64 {
        self.parts.iter().map(|replay| replay.work).sum()
    }

    /// Calls `take` on the parts in parallel until no histories are `waiting`, or the total work
    /// has reached `work_max`. Each part gets its limit beforehand, in proportion to its histories,
    /// so the result does not depend on thread scheduling.
    fn run_within_budget(
        &mut self,
        work_max: u64,
        waiting: fn(&Replay<'s>) -> usize,
        take: fn(&mut Replay<'s>, u64) -> Result<(), Miscompilation>,
    ) -> Result<(), Miscompilation> {
        while let histories @ 1.. = self.parts.iter().map(waiting).sum::<usize>()
            && let left @ 1.. = work_max.saturating_sub(self.work())
        {
            let for_history = (left / histories as u64).max(1);
            let take = |replay: &mut Replay<'s>| {
                take(replay, replay.work + for_history * waiting(replay) as u64)
            };
            // The longest part begins first, so that the threads end at about the same time.
            self.parts.sort_by_key(|replay| Reverse(waiting(replay)));
            let taken = parallel::map(self.threads, self.parts.iter_mut(), take);
            taken.into_iter().collect::<Result<(), _>>()?;
        }
        Ok(())
    }

    /// Compares the steps of `histories`, regardless of the budget, and ends the replays.
    fn finish_with_histories(self, histories: &[History]) -> Result<(), Miscompilation> {
        let take = |mut replay: Replay<'_>| {
            replay
                .own_histories(histories)
                .iter()
                .try_for_each(|history| replay.compare_history(history))
        };
        parallel::map(self.threads, self.parts.into_iter(), take).into_iter().collect()
    }
}

/// The steps of a program that the reference interpreter has repeated so far, at a subset of the
/// locations.
struct Replay<'s> {
    under_test: &'s ProgramUnderTest,
    locs: BTreeSet<Loc>,
    /// The sampled histories that remain to be compared.
    sample: VecDeque<History>,
    /// The states of the compiled processes, each with the messages that it has handled.
    states: IndexMap<(Loc, Option<Interpreted>), IndexSet<Message, FixedState>, FixedState>,
    /// The processes after each stored history, keyed by the digest of the history.
    stored: BTreeMap<u64, Reached>,
    /// The digests of all histories whose last step was compared.
    compared: BTreeSet<u64>,
    /// The stored histories that end in a state that another history has already reached.
    merging: Vec<History>,
    work: u64,
}

/// The compiled process and the reference process after a history.
#[derive(Clone)]
struct Reached {
    both: Lockstep<Interpreted>,
    /// The index of the compiled process among the states.
    state: usize,
    /// The length of the history.
    length: usize,
}

impl<'s> Replay<'s> {
    /// Starts a replay of the histories in `sample` at `locs`, and compares the initial processes.
    fn new(
        under_test: &'s ProgramUnderTest,
        definition: &Definition,
        locs: BTreeSet<Loc>,
        sample: &[History],
    ) -> Result<Self, Miscompilation> {
        let mut replay = Self {
            under_test,
            locs,
            sample: VecDeque::new(),
            states: IndexMap::default(),
            stored: BTreeMap::new(),
            compared: BTreeSet::new(),
            merging: Vec::new(),
            work: 0,
        };
        replay.sample = replay.own_histories(sample);
        for loc in replay.locs.clone() {
            let history = History::empty(loc);
            let both = Lockstep::new(loc, under_test.installed[&loc].clone(), definition);
            let reached = both.and_then(|both| replay.record_reached(&history, both, 0));
            reached.map_err(|difference| under_test.miscompilation(&history, difference))?;
        }
        Ok(replay)
    }

    /// The number of distinct pairs of a state and a message that were compared.
    fn transition_count(&self) -> u64 {
        self.states.values().map(|handled| handled.len() as u64).sum()
    }

    /// Returns those of `histories` that belong to the locations of this replay.
    fn own_histories(&self, histories: &[History]) -> VecDeque<History> {
        let is_own = |history: &&History| {
            assert!(self.under_test.installed.contains_key(&history.loc), "some part takes it");
            self.locs.contains(&history.loc)
        };
        histories.iter().filter(is_own).cloned().collect()
    }

    /// Compares the steps of the sample until the work has reached `work_max`.
    fn compare_sample(&mut self, work_max: u64) -> Result<(), Miscompilation> {
        while self.work < work_max
            && let Some(history) = self.sample.pop_front()
        {
            self.compare_if_new(&history)?;
        }
        Ok(())
    }

    /// Compares the steps of `history`, unless its last step was already compared from the same
    /// state.
    fn compare_if_new(&mut self, history: &History) -> Result<(), Miscompilation> {
        let is_known = history.split_last().is_some_and(|(before, msg)| {
            let before = self.stored.get(&before.digest());
            before.is_some_and(|before| self.states[before.state].contains(msg))
        });
        if is_known { Ok(()) } else { self.compare_history(history) }
    }

    /// Compares the steps of `history`, starting after its longest stored prefix.
    fn compare_history(&mut self, history: &History) -> Result<(), Miscompilation> {
        if self.compared.contains(&history.digest()) {
            return Ok(());
        }
        let mut longer = Vec::new();
        let mut prefix = history.clone();
        let mut reached = loop {
            if let Some(reached) = self.stored.get(&prefix.digest()) {
                break reached.clone();
            }
            let (before, _) = prefix.split_last().expect("each empty history is stored");
            longer.push(std::mem::replace(&mut prefix, before));
        };
        for history in longer.iter().rev() {
            let after = self.compare_last_step(reached, history);
            reached = after.map_err(|found| self.under_test.miscompilation(history, found))?;
        }
        Ok(())
    }

    /// Compares the last step of a history.
    fn compare_last_step(
        &mut self,
        before: Reached,
        history: &History,
    ) -> Result<Reached, Difference> {
        let Reached { mut both, state, length } = before;
        let (_, msg) = history.split_last().expect("a step has a message");
        if let Some(received) = self.under_test.translate_message(msg) {
            let schema = &self.under_test.schema;
            self.run_and_count_work(|fuel| both.step(schema, received, fuel))?;
            self.states[state].insert(msg.clone());
        }
        self.record_reached(history, both, length + 1)
    }

    /// Stores the processes after `history`, and compares their enabled actions if the state is
    /// new.
    fn record_reached(
        &mut self,
        history: &History,
        both: Lockstep<Interpreted>,
        length: usize,
    ) -> Result<Reached, Difference> {
        let entry = self.states.entry((history.loc, both.compiled.clone()));
        let state = entry.index();
        let is_merging = matches!(entry, indexmap::map::Entry::Occupied(_));
        entry.or_default();
        let reached = Reached { both, state, length };
        if !is_merging {
            self.compare_offers(&reached)?;
        }
        let is_stored = length <= STORED_LENGTH_MAX || length.is_power_of_two();
        if self.compared.insert(history.digest()) && is_stored {
            self.stored.insert(history.digest(), reached.clone());
            self.merging.extend(is_merging.then(|| history.clone()));
        }
        Ok(reached)
    }

    fn compare_offers(&mut self, reached: &Reached) -> Result<(), Difference> {
        let schema = &self.under_test.schema;
        self.run_and_count_work(|fuel| reached.both.compare_offers(schema, fuel)).map(drop)
    }

    /// For each history that ends in an already known state, compares the enabled actions and then
    /// the known steps of that state. The histories take turns until the work has reached
    /// `work_max`.
    fn compare_second_steps(&mut self, work_max: u64) -> Result<(), Miscompilation> {
        let mut merging = std::mem::take(&mut self.merging);
        let mut turn = 0;
        'turns: while !merging.is_empty() {
            for history in std::mem::take(&mut merging) {
                if self.work >= work_max {
                    break 'turns;
                }
                if turn == 0 {
                    let compared = self.compare_offers(&self.stored[&history.digest()].clone());
                    compared.map_err(|found| self.under_test.miscompilation(&history, found))?;
                }
                let handled = &self.states[self.stored[&history.digest()].state];
                if turn < handled.len() {
                    // Each history starts with a different step.
                    let first = (history.digest() % handled.len() as u64) as usize;
                    self.compare_history(
                        &history.extended_with(handled[(first + turn) % handled.len()].clone()),
                    )?;
                    merging.push(history);
                }
            }
            turn += 1;
        }
        // Histories that were extended by a second step are not extended again.
        self.merging.clear();
        Ok(())
    }

    /// Runs `compare` and adds its cost to the work. A search has already taken the step, so it
    /// needs no fuel limit.
    fn run_and_count_work<T>(&mut self, compare: impl FnOnce(&mut Fuel) -> T) -> T {
        let mut fuel = Fuel(u64::MAX);
        let compared = compare(&mut fuel);
        self.work += STEP_WORK + (u64::MAX - fuel.0);
        compared
    }
}

impl Display for Confirmed {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let transitions = count_with_noun(self.transitions, "local transition");
        if self.is_whole {
            write!(f, "checked on every step of the search ({transitions})")
        } else {
            write!(f, "checked on a sample of {transitions} that covers every searched branch")
        }
    }
}
