//! Exports the steps that some nodes take in a search, so that another program can be tested on
//! them.
//!
//! The steps of a node form an automaton. Its transition cover has each transition after a shortest
//! history of its state.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use evc_interp::{Machine, Message};
use evc_runtime::{Effects, Loc, Process, Schema, Send};
use evc_search::{Blind, Faults, Limit, Options, Progress, Reduction, Verdict};

use crate::error::{Outcome, other_error};
use crate::system::history::History;
use crate::system::step_log::StepLog;
use crate::system::task::Task;

#[cfg(test)]
mod tests;

/// The steps that some nodes take in a search without reductions.
pub struct SearchedSteps {
    /// The steps of each node.
    pub covers: BTreeMap<Loc, Cover>,
    /// The nodes that send each message to one of these nodes, keyed by receiver and message.
    pub senders: BTreeMap<(Loc, Message), BTreeSet<Loc>>,
    /// The limit that has ended the search, if it is incomplete.
    pub limit: Option<Limit>,
    /// Whether the search has taken so many steps that the covers have only a sample of them.
    pub is_sample: bool,
    /// The number of states outside the bound, if there is a bound.
    pub cut_states: Option<u64>,
}

/// The steps of one node after its boot. States are numbered, and the initial state is 0.
#[derive(Default)]
pub struct Cover {
    /// All transitions, those with shorter histories first.
    pub transitions: Vec<Transition>,
    /// For each state, the messages that it has handled, each with the next state.
    pub steps: Vec<BTreeMap<Message, usize>>,
}

/// A local transition.
pub struct Transition {
    /// A shortest history that ends with this transition.
    pub history: Vec<Message>,
    /// The index of the state after the transition.
    pub target: usize,
    /// Whether an earlier history has already reached the target state.
    pub is_merging: bool,
}

/// For each state of a process, the messages that it has handled, each with the next state.
type Automaton<State = Machine> = BTreeMap<State, BTreeMap<Message, State>>;

/// Visits all states of `task` without reductions, and returns the steps that `nodes` take.
pub(crate) fn search_for_steps(task: &Task<'_>, nodes: &BTreeSet<Loc>) -> Outcome<SearchedSteps> {
    let step_log = StepLog::new([]);
    let mut observable = task.system_observing(&[], task.bounds.network)?.map_err(other_error)?;
    let mut observations = observable.observations.clone();
    let classifier = task.bound.is_some().then_some(&observations.classifier);
    observable.system.update_initial_processes(|loc, process| {
        if nodes.contains(&loc) {
            process.start_recording(loc, &step_log, classifier);
        }
    });
    let mut senders: BTreeMap<_, BTreeSet<Loc>> = BTreeMap::new();
    let mut observer = Blind::new(|from: Loc, msg: &Message, sends: &mut Vec<Send<Message>>| {
        observations.extract_observations(from, msg, sends);
        for send in sends.iter().filter(|send| nodes.contains(&send.to)) {
            senders.entry((send.to, send.msg.clone())).or_default().insert(from);
        }
    });
    let options = Options { faults: Faults::Allowed, ..task.bounds.options() };
    let mut meter = task.supervisor.begin();
    let mut progress = |progress: &Progress| meter.watch(progress);
    let report = evc_search::explore_with_observer(
        &observable.system,
        &mut observer,
        Reduction::NONE,
        &options,
        &mut progress,
    )
    .map_err(other_error)?;
    let limit = match report.verdict {
        Verdict::Verified => None,
        Verdict::Incomplete(limit) => Some(meter.reason(limit)),
        Verdict::Violated(_) | Verdict::Unshown(..) => {
            unreachable!("a search that allows faults and has no claims finds no violation")
        }
    };
    observable.check_stepping_errors()?;
    // A process takes no further step after a run-time error in a class that the bound reads.
    if let Some((bound, reason)) = task.bound.as_ref().zip(observations.obstacle()) {
        return Err(other_error(bound.failure_message(&reason)));
    }
    meter.end(&report.coverage);

    let recorded = step_log.sample();
    let mut covers = BTreeMap::new();
    for (node, process) in evc_deployment::install_interpreted(&task.plain, nodes.iter().copied())?
    {
        let boot = task.deployment.config.boot.then(|| task.plain.schema().boot());
        let booted = match (process, boot) {
            (Some(process), Some(boot)) => after_step(&process, &boot),
            (process, _) => process,
        };
        let histories = recorded.iter().filter(|history| history.loc == node);
        let cover =
            booted.map(|first| Cover::from_automaton(&build_automaton(&first, histories), &first));
        covers.insert(node, cover.unwrap_or_default());
    }
    let cut_states = task.bound.as_ref().map(|bound| bound.cut_states.count());
    Ok(SearchedSteps { covers, senders, limit, is_sample: !step_log.is_whole(), cut_states })
}

/// Returns the process after it has handled `message`, or `None` if the step fails at run time.
fn after_step(process: &Machine, message: &Message) -> Option<Machine> {
    let mut next = process.clone();
    next.step(message.clone(), &mut Effects::new()).ok().map(|()| next)
}

/// Builds the automaton that contains all steps of `histories`. `first` is the process just after
/// its boot.
fn build_automaton<'h>(first: &Machine, histories: impl Iterator<Item = &'h History>) -> Automaton {
    let mut automaton = Automaton::new();
    for history in histories {
        let mut state = first.clone();
        // Only the boot message has no index.
        for message in history.messages().into_iter().filter(|message| message.index.is_some()) {
            // With a bound, a search also delivers messages to a process that has halted.
            if state.halted() {
                break;
            }
            let steps = automaton.entry(state.clone()).or_default();
            state = match steps.entry(message.clone()) {
                Entry::Occupied(known) => known.get().clone(),
                Entry::Vacant(new) => match after_step(&state, message) {
                    Some(next) => new.insert(next).clone(),
                    None => break,
                },
            };
        }
    }
    automaton
}

impl Cover {
    /// Builds the transition cover of `automaton` by a breadth-first traversal from `first`.
    fn from_automaton<State: Ord>(automaton: &Automaton<State>, first: &State) -> Self {
        let mut cover = Self::default();
        let mut numbers = BTreeMap::from([(first, 0)]);
        let mut waiting = VecDeque::from([(first, Vec::new())]);
        // The states leave the queue in the order of their numbers.
        while let Some((state, earlier)) = waiting.pop_front() {
            let mut steps = BTreeMap::new();
            for (message, next) in automaton.get(state).into_iter().flatten() {
                let history = [&earlier, std::slice::from_ref(message)].concat();
                let known = numbers.len();
                let target = *numbers.entry(next).or_insert(known);
                let is_merging = target < known;
                if !is_merging {
                    waiting.push_back((next, history.clone()));
                }
                steps.insert(message.clone(), target);
                cover.transitions.push(Transition { history, target, is_merging });
            }
            cover.steps.push(steps);
        }
        cover
    }
}
