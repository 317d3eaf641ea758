//! Confirms the programs that were searched: the definition of the language takes their steps.
//!
//! The definition has no states, only histories, so it takes each step after the history on which a
//! search has found the state. A program that merges two different states passes that test. As long
//! as the budget lasts, a history that ends in a known state is therefore continued by the steps of
//! that state (a transition cover with a second step, as in T. Chow's W-method, 1978).

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display, Formatter};
use std::sync::{Arc, Mutex, PoisonError};

use evc_base::counted;
use evc_claims::Observed;
use evc_deployment::machines;
use evc_interp::{Message, Messages, Program};
use evc_reference::Reference;
use evc_reference::observing::Fuel;
use evc_runtime::Loc;
use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use crate::error::Outcome;
use crate::history::History;
use crate::interpreted::Interpreted;
use crate::lockstep::{Definition, Difference, Lockstep, Miscompilation};
use crate::sent::content;
use crate::step_log::StepLog;
use crate::upgrade::Numbering;

/// The budget for the smallest search, in expressions that the definition evaluates: about a tenth
/// of a second.
const WORK_MIN: u64 = 1_200_000;

/// The budget for the largest search. More would also take too much memory.
const WORK_MAX: u64 = 10 * WORK_MIN;

/// The budget grows by one unit for this many transitions of a search.
const TRANSITIONS_PER_WORK: u64 = 8;

/// The work of one step besides that of the definition.
const STEP_WORK: u64 = 100;

/// The minimum budget for second steps, if the budget has that much left.
const SECOND_STEPS_WORK: u64 = 100_000;

/// The length up to which the processes after each prefix of a history are stored. A copy of the
/// definition takes memory in proportion to its history.
const STORED_LENGTH_MAX: usize = 128;

/// The extent to which the definition agrees with the programs of a verification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Confirmed {
    /// The number of local transitions in the sample that was compared.
    pub transitions: u64,
    /// Whether these are all. Otherwise further steps were compared, which take every branch that
    /// the searches have taken.
    pub is_whole: bool,
}

/// A compiled program with its definition.
pub(crate) struct ProgramUnderTest {
    schema: Messages,
    definition: Definition,
    /// The initial process of each location.
    installed: BTreeMap<Loc, Option<Interpreted>>,
    /// The map from its messages to those of the histories, if the two differ because of an
    /// upgrade.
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
    /// A program whose processes begin in these states.
    pub(crate) fn new(
        program: &Program,
        reference: &Reference,
        installed: BTreeMap<Loc, Option<Interpreted>>,
    ) -> Self {
        let definition = Definition { reference: reference.clone(), observed: [].into() };
        Self { schema: program.schema(), definition, installed, numbering: None }
    }

    /// A program with new processes at some locations.
    pub(crate) fn install(
        program: &Program,
        reference: &Reference,
        locs: impl Iterator<Item = Loc>,
    ) -> Outcome<Self> {
        let machines = machines(program, locs)?.into_iter();
        let installed =
            machines.map(|(loc, machine)| (loc, machine.map(|it| Interpreted::Machine(it.into()))));
        Ok(Self::new(program, reference, installed.collect()))
    }

    /// The same program, which observes these classes.
    pub(crate) fn observing(self, observed: &[Observed]) -> Self {
        Self { definition: Definition { observed: observed.into(), ..self.definition }, ..self }
    }

    /// The same program, which receives only the messages of histories that a numbering gives it.
    pub(crate) fn receiving(self, numbering: Numbering) -> Self {
        Self { numbering: Some(numbering), ..self }
    }

    /// A message of a history as the program receives it, if it does.
    fn received(&self, msg: &Message) -> Option<Message> {
        self.numbering.as_ref().map_or_else(|| Some(msg.clone()), |it| it.received(msg))
    }

    fn miscompilation(&self, history: &History, difference: Difference) -> Miscompilation {
        let received = history.messages().into_iter().filter_map(|msg| self.received(msg));
        let received = received.map(|msg| content(&self.schema, &msg)).collect();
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

/// The budget for the confirmation of searches with this number of transitions.
pub(crate) fn affordable_work(transitions: u64) -> u64 {
    (transitions / TRANSITIONS_PER_WORK).clamp(WORK_MIN, WORK_MAX)
}

/// Compares the recorded steps as long as the budget lasts, and the steps for branch coverage in
/// any case.
pub(crate) fn confirm(recordings: &[Recording], budget: u64) -> Result<Confirmed, Miscompilation> {
    let mut replays = Vec::new();
    for Recording { step_log, programs } in recordings {
        for under_test in programs {
            replays.push((Replay::new(under_test)?, step_log));
        }
    }
    let mut left = budget;
    let mut confirmed = Confirmed { transitions: 0, is_whole: true };
    let shares = (1..=replays.len() as u64).rev();
    for ((replay, step_log), shares) in replays.iter_mut().zip(shares) {
        let share = left / shares;
        let mut sample = step_log.sample().into_iter().peekable();
        while let Some(history) = sample.next_if(|_| replay.work < share) {
            replay.take_if_new(&history)?;
        }
        confirmed.transitions += replay.transitions();
        confirmed.is_whole &= step_log.is_whole() && sample.peek().is_none();
        replay.take_second_steps(share.min(replay.work.saturating_mul(2) + SECOND_STEPS_WORK))?;
        left = left.saturating_sub(replay.work);
    }
    // The steps for branch coverage depend on the order of threads, so they come last and are not
    // counted.
    for (replay, step_log) in &mut replays {
        step_log.branch_coverage().iter().try_for_each(|history| replay.take(history))?;
    }
    Ok(confirmed)
}

/// The steps of a program that the definition has taken so far.
struct Replay<'s> {
    under_test: &'s ProgramUnderTest,
    /// The states of the compiled processes, each with the messages that it has handled.
    states: IndexMap<(Loc, Option<Interpreted>), IndexSet<Message, FixedState>, FixedState>,
    /// The processes after histories, by the digests of these.
    stored: BTreeMap<u64, Reached>,
    /// The digests of all histories whose last step was compared.
    compared: BTreeSet<u64>,
    /// The stored histories that end in a state to which another history has led before.
    merging: Vec<History>,
    work: u64,
}

/// Both processes after a history.
#[derive(Clone)]
struct Reached {
    both: Lockstep<Interpreted>,
    /// The index of the compiled process among the states.
    state: usize,
    /// The length of the history.
    length: usize,
}

impl<'s> Replay<'s> {
    /// Compares the initial processes.
    fn new(under_test: &'s ProgramUnderTest) -> Result<Self, Miscompilation> {
        let mut replay = Self {
            under_test,
            states: IndexMap::default(),
            stored: BTreeMap::new(),
            compared: BTreeSet::new(),
            merging: Vec::new(),
            work: 0,
        };
        for (loc, process) in &under_test.installed {
            let history = History::empty(*loc);
            let both = Lockstep::new(*loc, process.clone(), &under_test.definition);
            let reached = both.and_then(|both| replay.arrive(&history, both, 0));
            reached.map_err(|difference| under_test.miscompilation(&history, difference))?;
        }
        Ok(replay)
    }

    /// The number of distinct pairs of a state and a message that were compared.
    fn transitions(&self) -> u64 {
        self.states.values().map(|handled| handled.len() as u64).sum()
    }

    /// Compares the steps of a history, unless they are known as steps of other histories.
    fn take_if_new(&mut self, history: &History) -> Result<(), Miscompilation> {
        let is_known = history.split_last().is_some_and(|(before, msg)| {
            let before = self.stored.get(&before.digest());
            before.is_some_and(|before| self.states[before.state].contains(msg))
        });
        if is_known { Ok(()) } else { self.take(history) }
    }

    /// Compares the steps of a history, from its longest stored prefix on.
    fn take(&mut self, history: &History) -> Result<(), Miscompilation> {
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
            let after = self.step(reached, history);
            reached = after.map_err(|found| self.under_test.miscompilation(history, found))?;
        }
        Ok(())
    }

    /// Compares the last step of a history.
    fn step(&mut self, before: Reached, history: &History) -> Result<Reached, Difference> {
        let Reached { mut both, state, length } = before;
        let (_, msg) = history.split_last().expect("a step has a message");
        if let Some(received) = self.under_test.received(msg) {
            let schema = &self.under_test.schema;
            self.measure(|fuel| both.step(schema, received, fuel))?;
            self.states[state].insert(msg.clone());
        }
        self.arrive(history, both, length + 1)
    }

    /// Stores the processes after a history, and compares their offers if the state is new.
    fn arrive(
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
        self.measure(|fuel| reached.both.offers(schema, fuel)).map(drop)
    }

    /// Continues the merging histories by the offers and the steps of their states, in turns, until
    /// the work has reached `work_max`.
    fn take_second_steps(&mut self, work_max: u64) -> Result<(), Miscompilation> {
        let mut merging = std::mem::take(&mut self.merging);
        let mut turn = 0;
        while !merging.is_empty() {
            for history in std::mem::take(&mut merging) {
                if self.work >= work_max {
                    return Ok(());
                }
                if turn == 0 {
                    let compared = self.compare_offers(&self.stored[&history.digest()].clone());
                    compared.map_err(|found| self.under_test.miscompilation(&history, found))?;
                }
                let handled = &self.states[self.stored[&history.digest()].state];
                if turn < handled.len() {
                    // Each history begins with another step.
                    let first = (history.digest() % handled.len() as u64) as usize;
                    self.take(&history.then(handled[(first + turn) % handled.len()].clone()))?;
                    merging.push(history);
                }
            }
            turn += 1;
        }
        Ok(())
    }

    /// Adds the work of a comparison. A search has taken the step, so it needs no limit.
    fn measure<T>(&mut self, compare: impl FnOnce(&mut Fuel) -> T) -> T {
        let mut fuel = Fuel(u64::MAX);
        let compared = compare(&mut fuel);
        self.work += STEP_WORK + (u64::MAX - fuel.0);
        compared
    }
}

impl Display for Confirmed {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let transitions = counted(self.transitions, "local transition");
        if self.is_whole {
            write!(f, "{transitions}, all that were searched")
        } else {
            write!(f, "a sample of {transitions}, and every branch that was searched")
        }
    }
}
