//! The steps that some nodes take in a search, so that another program can take them too.
//!
//! The steps of a node form an automaton. Its transition cover has each transition after a shortest
//! history of its state.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use evc_interp::{Machine, Message};
use evc_runtime::{Effects, Loc, Process, Schema, Send};
use evc_search::{Blind, Faults, Limit, Options, Progress, Reduction, Verdict};

use crate::confirm::history::History;
use crate::confirm::step_log::StepLog;
use crate::error::{Outcome, input};
use crate::scope::bounds::Bounds;
use crate::scope::supervisor::Supervisor;
use crate::system::setup::Setup;

#[cfg(test)]
mod tests;

/// The steps that some nodes take in a search without reductions.
pub struct SearchedSteps {
    /// The steps of each node.
    pub covers: BTreeMap<Loc, Cover>,
    /// For each message to these nodes that nodes send, these senders.
    pub senders: BTreeMap<(Loc, Message), BTreeSet<Loc>>,
    /// The limit that has ended the search, if it is incomplete.
    pub limit: Option<Limit>,
    /// Whether the search has taken so many steps that the covers have only a sample of them.
    pub is_sample: bool,
}

/// The steps of one node after its boot. Its states have numbers, and the first one is 0.
#[derive(Default)]
pub struct Cover {
    /// All transitions, those with shorter histories first.
    pub transitions: Vec<Transition>,
    /// For each state, the messages that it has handled, each with the next state.
    pub steps: Vec<BTreeMap<Message, usize>>,
}

/// A local transition.
pub struct Transition {
    /// A shortest history that ends with it.
    pub history: Vec<Message>,
    /// The state to which it leads.
    pub target: usize,
    /// Whether an earlier history has led to that state.
    pub is_merging: bool,
}

/// For each state of a process, the messages that it has handled, each with the next state.
type Automaton<State = Machine> = BTreeMap<State, BTreeMap<Message, State>>;

/// Visits all states of a system, and returns the steps of some of its nodes. Steps that fault are
/// left out.
///
/// # Errors
/// If the configuration does not describe a system.
pub fn searched_steps(
    setup: &Setup<'_>,
    nodes: &BTreeSet<Loc>,
    bounds: &Bounds,
    supervisor: &dyn Supervisor,
) -> Outcome<SearchedSteps> {
    let step_log = StepLog::new([]);
    let (mut system, filter) = setup.system(None)?;
    system.prepare(|loc, process| {
        if nodes.contains(&loc) {
            process.record(loc, &step_log, None);
        }
    });
    let mut senders: BTreeMap<_, BTreeSet<Loc>> = BTreeMap::new();
    let mut observer = Blind::new(|from: Loc, _: &Message, sends: &mut Vec<Send<Message>>| {
        for send in sends.iter().filter(|send| nodes.contains(&send.to)) {
            senders.entry((send.to, send.msg.clone())).or_default().insert(from);
        }
    });
    let options = Options { faults: Faults::Allowed, ..bounds.options() };
    let mut meter = supervisor.begin();
    let mut progress = |progress: &Progress| meter.watch(progress);
    let report =
        evc_search::watch(&system, &mut observer, Reduction::NONE, &options, &mut progress)
            .map_err(input)?;
    let limit = match report.verdict {
        Verdict::Verified => None,
        Verdict::Incomplete(limit) => Some(meter.reason(limit)),
        Verdict::Violated(_) | Verdict::Unshown(..) => {
            unreachable!("a search that allows faults and has no claims finds no violation")
        }
    };
    filter.map_or(Ok(()), |filter| filter.check())?;
    meter.end(&report.coverage);

    let recorded = step_log.sample();
    let mut covers = BTreeMap::new();
    for (node, process) in evc_deployment::machines(setup.program, nodes.iter().copied())? {
        let boot = setup.deployment.config.boot.then(|| setup.program.schema().boot());
        let booted = match (process, boot) {
            (Some(process), Some(boot)) => after_step(&process, &boot),
            (process, _) => process,
        };
        let histories = recorded.iter().filter(|history| history.loc == node);
        let cover = booted.map(|first| Cover::of(&automaton(&first, histories), &first));
        covers.insert(node, cover.unwrap_or_default());
    }
    Ok(SearchedSteps { covers, senders, limit, is_sample: !step_log.is_whole() })
}

/// Returns the process after a step; `None` if the step faults.
fn after_step(process: &Machine, message: &Message) -> Option<Machine> {
    let mut next = process.clone();
    next.step(message.clone(), &mut Effects::new()).ok().map(|()| next)
}

/// Returns the automaton that has all steps of some histories. `first` has booted already.
fn automaton<'h>(first: &Machine, histories: impl Iterator<Item = &'h History>) -> Automaton {
    let mut automaton = Automaton::new();
    for history in histories {
        let mut state = first.clone();
        // Only the boot message has no index.
        for message in history.messages().into_iter().filter(|message| message.index.is_some()) {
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
    /// Visits the states of an automaton breadth first.
    fn of<State: Ord>(automaton: &Automaton<State>, first: &State) -> Self {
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
