//! Bisimulation: processes with the same future behaviour, and messages without further effect.
//!
//! A process often stores data that will never matter again, such as who voted in a round that is
//! over, or in which order. Two processes of a node are *bisimilar* if they react in the same way
//! to every possible message, and are bisimilar after it. One of them represents all, so states
//! that differ only in such details become one. A message is *idle* if its receiver ignores it, now
//! and in all later states; whether it is still in flight then does not matter. On a FIFO link it
//! delays other messages, so removing it makes runs shorter but adds no behaviour.
//!
//! With deadlines, bisimilar processes also offer the same deadlines and timers, so their steps
//! have the same ticks. A step that stays in its class changes the timing only if it starts a
//! deadline. That happens at the first step of a node, and after a deadline has faulted.
//!
//! Both are computed from the [`LocalReachability`]; dead variables need no declaration. Partition
//! refinement splits classes whose members behave differently until no such class is left (P.
//! Kanellakis, S. Smolka, "CCS expressions, finite state processes, and three problems of
//! equivalence", 1983).

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_runtime::Process;
use fixedbitset::FixedBitSet;

use crate::ids::{IdVec, LabelId, MessageId, NodeId, ProcessId};
use crate::lies::Fact;
use crate::model::Links;
use crate::observer::Visibility;
use crate::reduce::partition_refinement::coarsest_refinement;
use crate::reduce::reachability::LocalReachability;
use crate::space::steps::{Equivalence, Outcome, TransitionCache};
use crate::timing::Paced;

/// The behaviour ID of a step that cannot happen.
const NEVER: u32 = u32::MAX;

/// The bisimulation quotient of all processes, and the idle messages.
pub struct Bisimulation<P: Process> {
    reachability: Rc<LocalReachability<P>>,
    nodes: IdVec<NodeId, Classes>,
}

/// The bisimulation classes of the processes of a node.
struct Classes {
    /// For each process, the index of its representative.
    same: Vec<usize>,
    /// For each representative, the indices of its idle messages.
    idle: Vec<FixedBitSet>,
}

impl<P: Process> Bisimulation<P> {
    /// Computes the quotient. `visibility` gives the visibility of each label of the local
    /// analysis.
    pub fn new(reachability: &Rc<LocalReachability<P>>, visibility: &[Visibility]) -> Self {
        Self::with_observation(reachability, visibility, |_| ())
    }

    /// Computes a quotient that also separates processes for which `observe` returns different
    /// values.
    pub fn with_observation<O: Ord>(
        reachability: &Rc<LocalReachability<P>>,
        visibility: &[Visibility],
        observe: fn(&P) -> O,
    ) -> Self {
        let visibility = visibility.iter().copied().collect();
        let mut behaviours = BTreeMap::new();
        let node = |node| {
            let table = Table::new(reachability, node, &visibility, observe, &mut behaviours);
            let same = table.bisimulation_classes();
            Classes { idle: table.idle_messages(&same), same }
        };
        Self {
            reachability: reachability.clone(),
            nodes: reachability.processes.ids().map(node).collect(),
        }
    }

    /// Returns the representative of the bisimulation class of `process`, or `None` if the local
    /// analysis does not contain this process at `node`.
    pub(crate) fn representative_id(&self, node: NodeId, process: ProcessId) -> Option<ProcessId> {
        let same =
            self.nodes[node].same[self.reachability.processes[node].get_index_of(&process)?];
        Some(self.reachability.processes[node][same])
    }
}

impl<P: Process> Equivalence<P> for Bisimulation<P> {
    fn process_id(&self, process: &Option<P>) -> Option<ProcessId> {
        self.reachability.cache.find_process(process)
    }

    fn message_id(&self, cache: &TransitionCache<'_, P>, pending: MessageId) -> Option<MessageId> {
        self.reachability.cache.translate_message_id(cache, pending)
    }

    fn representative(&self, node: NodeId, process: ProcessId) -> Option<P> {
        self.reachability.cache.known_process(self.representative_id(node, process)?).cloned()
    }

    fn is_idle(&self, node: NodeId, process: ProcessId, message: MessageId) -> bool {
        let classes = &self.nodes[node];
        let process = self.reachability.processes[node].get_index_of(&process);
        let both = process.zip(self.reachability.messages[node].get_index_of(&message));
        both.is_some_and(|(process, at)| classes.idle[classes.same[process]].contains(at))
    }
}

/// The transition table of one node, with a step for each process and each message.
struct Table {
    /// How many messages there are.
    width: usize,
    /// For each process and each message, the step.
    steps: Vec<Step>,
    /// The initial partition: for each process, the index of the first process of its class.
    /// Processes share a class if they agree on whether they handle messages, on any run-time error
    /// in computing their actions, on their deadlines and timers, and on their observation.
    firsts: Vec<usize>,
}

/// The reaction of a process to a message.
#[derive(Clone, Copy)]
struct Step {
    /// The ID of the step's visible behaviour.
    behaviour: u32,
    /// Whether the step has no visible effect.
    is_silent: bool,
    /// The index of the process after the step.
    next: usize,
}

/// The visible behaviour of a step: whether it fails at run time, the messages that it sends, the
/// facts that Byzantine nodes learn, and its visible labels.
type Behaviour = (bool, Vec<MessageId>, Vec<Fact>, Vec<LabelId>);

impl Table {
    /// Builds the transition table of `node` from the local analysis. New visible behaviours are
    /// interned in `behaviours`.
    fn new<P: Process, O: Ord>(
        reachability: &LocalReachability<P>,
        node: NodeId,
        visibility: &IdVec<LabelId, Visibility>,
        observe: fn(&P) -> O,
        behaviours: &mut BTreeMap<Behaviour, u32>,
    ) -> Self {
        let processes = &reachability.processes[node];
        let messages = &reachability.messages[node];
        let links = reachability.cache.system().network.links;
        let mut steps = Vec::with_capacity(processes.len() * messages.len());
        let paced: Vec<_> =
            processes.iter().map(|it| reachability.cache.timed_offers(*it)).collect();
        for (at, process) in processes.iter().enumerate() {
            let outcome = |message: &MessageId| reachability.outcome(*process, *message);
            let faults = || messages.iter().filter_map(outcome).any(|it| it.effect.fault.is_some());
            let may_start_deadline =
                paced[at].as_ref().is_some_and(Paced::has_deadline) && (at == 0 || faults());
            for message in messages {
                let Some(outcome) = outcome(message) else {
                    steps.push(Step { behaviour: NEVER, is_silent: true, next: at });
                    continue;
                };
                let seen = behaviour_of(outcome, visibility, links);
                let number = behaviours.len() as u32;
                steps.push(Step {
                    is_silent: is_silent(&seen) && !may_start_deadline,
                    behaviour: *behaviours.entry(seen).or_insert(number),
                    next: reachability.next_process_index(node, outcome),
                });
            }
        }
        // The actions of a process that has yet to boot may not have been computed.
        let kind = |(process, paced): (&ProcessId, _)| {
            let fault = reachability.cache.offer_fault(*process).map(ToString::to_string);
            let observation = reachability.cache.known_process(*process).map(observe);
            (reachability.cache.listens(*process), fault, paced, observation)
        };
        let mut kinds = BTreeMap::new();
        let first = |(at, kind)| *kinds.entry(kind).or_insert(at);
        let firsts = processes.iter().zip(paced).map(kind).enumerate().map(first).collect();
        Self { width: messages.len(), steps, firsts }
    }

    /// Returns, for each process, the index of the first process of its bisimulation class.
    fn bisimulation_classes(&self) -> Vec<usize> {
        coarsest_refinement(&self.firsts, |at| {
            self.steps_of_process(at).iter().map(|step| (step.behaviour, step.next))
        })
    }

    /// Returns, for each representative process, the messages that it and all its later states
    /// ignore. `same` maps each process to its representative.
    fn idle_messages(&self, same: &[usize]) -> Vec<FixedBitSet> {
        let stands = |at: usize| same[at] == at;
        let mut idle: Vec<FixedBitSet> = Vec::new();
        for at in 0..same.len() {
            let mut bits = FixedBitSet::with_capacity(if stands(at) { self.width } else { 0 });
            if stands(at) {
                for (message, step) in self.steps_of_process(at).iter().enumerate() {
                    bits.set(message, step.is_silent && same[step.next] == at);
                }
            }
            idle.push(bits);
        }
        let mut is_done = false;
        while !is_done {
            is_done = true;
            for at in (0..same.len()).rev().filter(|at| stands(*at)) {
                let mut bits = idle[at].clone();
                for Step { next, .. } in
                    self.steps_of_process(at).iter().filter(|step| step.behaviour != NEVER)
                {
                    bits.intersect_with(&idle[same[*next]]);
                }
                if idle[at] != bits {
                    is_done = false;
                    idle[at] = bits;
                }
            }
        }
        idle
    }

    /// Returns the steps of the process with index `at`, one for each message.
    fn steps_of_process(&self, at: usize) -> &[Step] {
        &self.steps[at * self.width..at * self.width + self.width]
    }
}

/// Returns whether a step neither fails, sends messages, reveals facts nor has visible labels.
fn is_silent((faults, flights, facts, labels): &Behaviour) -> bool {
    let is_unseen = flights.is_empty() && facts.is_empty();
    !faults && is_unseen && labels.is_empty()
}

/// Returns the visible behaviour of `outcome`. With unordered links, the order of its sends is
/// ignored.
fn behaviour_of(
    outcome: &Outcome,
    visibility: &IdVec<LabelId, Visibility>,
    links: Links,
) -> Behaviour {
    let mut flights = outcome.effect.flights.clone();
    if links == Links::Unordered {
        flights.sort_unstable();
    }
    let labels = outcome.effect.labels.iter().copied();
    let labels = labels.filter(|label| visibility[*label] != Visibility::Unseen).collect();
    let facts = outcome.effect.facts.clone();
    (outcome.effect.fault.is_some(), flights, facts, labels)
}
