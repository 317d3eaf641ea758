//! Automorphisms: permutations of nodes that map runs to runs.
//!
//! Interchangeable nodes are recognised by the behaviour of their processes, not from the source
//! text. An automorphism maps each node to a node, and the processes and messages of a node to
//! those of its image. It starts with the initial state. Whenever a process handles a message, the
//! image of the process must handle the image of the message, and the result must be the image of
//! the result. As long as this holds for all steps, the image of a run is a run. Values are mapped,
//! too: if `a` proposes 1 and `b` proposes 2, then the automorphism that maps `a` to `b` maps 1 to
//! 2.
//!
//! With deadlines, an action and its image must also have the same urgency. A tick depends only on
//! the urgencies before and after its step, so the image of a timing allows the images of the steps
//! that the timing allows.
//!
//! A process may offer several actions, or send several messages to one node. Each of them is
//! mapped to the one with the renamed [pattern](crate::space::pattern): if `a` maps to `b`, then
//! `pick a` maps to `pick b`. Messages with equal patterns keep their order. Under this rule, a
//! composition of automorphisms gives the same images as applying them in turn, so the
//! automorphisms of a search form a group.

use std::sync::Arc;

use evc_runtime::Process;

use crate::bijection::{Bijection, LabelImages};
use crate::flight::DeliveryConstraint;
use crate::ids::{
    ColumnId, Id, IdVec, MessageId, NodeId, NodeState, OutcomeId, ProcessId, component_messages,
};
use crate::model::Links;
use crate::observer::Observer;
use crate::space::channel::sort_messages;
use crate::space::environment;
use crate::space::packed::PackedState;
use crate::space::steps::ahead::Job;
use crate::space::steps::choices::Choices;
use crate::space::steps::{Outcome, TransitionCache};

/// The estimated memory of a pair of lists of labels, in bytes.
const LABEL_PAIR_BYTES: u64 = 128;

/// How much an automorphism permutes. The automorphisms up to any given extent form a group.
/// Smaller groups drop the exchanges of values before the exchanges of nodes, because exchanging
/// nodes saves more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Extent {
    /// The automorphism moves no node after the given node. Each initial message keeps its rank
    /// among the similar messages to its node.
    Nodes(NodeId),
    /// The automorphism exchanges similar initial messages, and the given rank is the highest that
    /// it changes.
    Values(usize),
}

/// Why an automorphism cannot be used.
#[derive(Clone, Copy)]
pub(crate) enum Rejection {
    /// The image of the step with this ID has a different effect.
    Step(OutcomeId),
    /// A process of the node and its image offer different actions.
    Offer { node: NodeId, processes: [ProcessId; 2] },
    /// A message that the network has changed has no image.
    Message,
    /// The monitor treats the images of labels differently.
    Monitor,
}

/// A candidate automorphism, extended while a search finds processes and messages.
#[derive(Clone)]
pub(crate) struct Automorphism {
    /// The image of each message that no process has sent: the boot messages, which represent their
    /// nodes, and the initial messages.
    first: IdVec<MessageId, MessageId>,
    pub(super) extent: Extent,
    /// For each node, the images of its processes.
    processes: IdVec<NodeId, Bijection<ProcessId>>,
    messages: Bijection<MessageId>,
    label_images: LabelImages,
}

impl Automorphism {
    /// Creates the automorphism that maps the boot messages and initial messages as `first`
    /// specifies.
    pub(crate) fn new(first: IdVec<MessageId, MessageId>, extent: Extent) -> Self {
        let processes = IdVec::default();
        let messages = Bijection::new();
        let label_images = LabelImages::new();
        Self { first, extent, processes, messages, label_images }
    }

    /// Resets the automorphism for a search that assigns new IDs to processes and messages. Labels
    /// keep their IDs.
    pub(crate) fn begin_search(&mut self, initial: &PackedState) {
        let process = |node: NodeId| initial.nodes[node].process();
        let processes = initial.nodes.ids().map(|node| {
            let mut bijection = Bijection::new();
            bijection.insert_pair(process(node), process(self.node_image(node)));
            bijection
        });
        self.processes = processes.collect();
        self.messages = Bijection::new();
        // These messages have the same numbers in every search.
        for (one, other) in self.first.entries() {
            self.messages.insert_pair(one, *other);
        }
    }

    /// Frees the images of processes and messages, for a time in which no search uses this
    /// automorphism.
    pub(super) fn forget_images(&mut self) {
        self.processes = IdVec::default();
        self.messages = Bijection::new();
    }

    /// Returns the node to which this automorphism maps `node`.
    pub(crate) fn node_image(&self, node: NodeId) -> NodeId {
        NodeId::new(self.first[MessageId::boot(node)].number())
    }

    /// Returns the node that `column` belongs to, or `None` for the column of the environment.
    pub(super) fn node_of_column(&self, column: ColumnId) -> Option<NodeId> {
        (column.index() < self.processes.len()).then(|| NodeId::new(column.number()))
    }

    /// Returns the column to which this automorphism maps `column`. The column of the environment
    /// maps to itself.
    pub(crate) fn column_image(&self, column: ColumnId) -> ColumnId {
        self.node_of_column(column).map_or(column, |node| self.node_image(node).column())
    }

    /// Returns the images of the boot messages and initial messages.
    pub(crate) fn initial_images(&self) -> &IdVec<MessageId, MessageId> {
        &self.first
    }

    /// Returns the images of the boot messages and initial messages under `self ∘ other⁻¹`.
    pub(crate) fn compose_with_inverse(&self, other: &Self) -> IdVec<MessageId, MessageId> {
        let mut rest = self.first.clone();
        for (one, between) in other.first.entries() {
            rest[*between] = self.first[one];
        }
        rest
    }

    /// Returns the images of the boot messages and initial messages under the inverse automorphism.
    pub(super) fn inverse_images(&self) -> IdVec<MessageId, MessageId> {
        let mut inverse = self.first.clone();
        for (one, image) in self.first.entries() {
            inverse[*image] = one;
        }
        inverse
    }

    /// Returns the labels of the steps mapped so far, each paired with the labels of the step's
    /// image.
    pub(crate) fn label_images(&self) -> &LabelImages {
        &self.label_images
    }

    /// The image of a message, if it is known.
    pub(crate) fn message_image(&self, message: MessageId) -> Option<MessageId> {
        self.messages.get(message)
    }

    /// Returns the cache job for the images of the process and the message in `job`, if these
    /// images are known.
    pub(crate) fn job_image<P: Process>(
        &self,
        job: Job,
        cache: &TransitionCache<'_, P>,
    ) -> Option<Job> {
        Some(match job {
            Job::Actions(node, process) => {
                Job::Actions(self.node_image(node), self.processes[node].get(process)?)
            }
            Job::Step(process, message) => {
                let processes = &self.processes[cache.destination(message)];
                Job::Step(processes.get(process)?, self.message_image(message)?)
            }
        })
    }

    /// Maps the actions that each initial process offers to the actions of its image. Fails if they
    /// do not correspond.
    pub(crate) fn map_initial_offers<P: Process>(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
    ) -> Result<(), Rejection> {
        self.processes.ids().try_for_each(|node| {
            // With deadlines, the ticks of a boot and of a restart read the offers of a process
            // that has yet to boot.
            let is_read = |state: &NodeState| !state.awaits_boot() || cache.has_deadlines();
            let process = |node| cache.initial_node_state(node).filter(is_read);
            match process(node).zip(process(self.node_image(node))) {
                Some((one, other)) => self.map_offers(node, one.process(), other.process(), cache),
                None => Ok(()),
            }
        })
    }

    /// Records that the actions of the process `other` are the images of the actions of `process`
    /// at `node`. Fails if they do not correspond.
    fn map_offers<P: Process>(
        &mut self,
        node: NodeId,
        process: ProcessId,
        other: ProcessId,
        cache: &mut TransitionCache<'_, P>,
    ) -> Result<(), Rejection> {
        let offers = cache.get_or_compute_offers(node, process);
        let images = cache.get_or_compute_offers(self.node_image(node), other);
        let is_as_urgent = |one, image| offers.urgencies.get(one) == images.urgencies.get(image);
        let is_joined = offers.fault.is_some() == images.fault.is_some()
            && self.map_messages(&offers.actions, &images.actions, cache, is_as_urgent);
        is_joined.then_some(()).ok_or(Rejection::Offer { node, processes: [process, other] })
    }

    /// Maps each of `messages` to the element of `images` with the corresponding pattern.
    /// `is_alike` receives the indices of each pair, and must accept it. Returns whether the
    /// mapping is consistent.
    fn map_messages<P: Process>(
        &mut self,
        messages: &[MessageId],
        images: &[MessageId],
        cache: &TransitionCache<'_, P>,
        is_alike: impl Fn(usize, usize) -> bool,
    ) -> bool {
        if messages.len() != images.len() {
            return false;
        }
        let both = || messages.iter().chain(images);
        // The messages on a FIFO link arrive in their order.
        if messages.len() < 2
            || both().all(|it| cache.pattern(*it).is_empty())
            || both().any(|it| cache.link_sender(*it).is_some())
        {
            return (0..messages.len())
                .all(|at| is_alike(at, at) && self.messages.insert_pair(messages[at], images[at]));
        }
        let renamed = |it: &MessageId| cache.pattern(*it).renamed(|node| self.node_image(node));
        let mut own = Vec::from_iter(messages.iter().map(renamed).zip(0..));
        let mut other = Vec::from_iter(images.iter().map(|it| cache.pattern(*it)).zip(0..));
        own.sort_unstable();
        other.sort_unstable();
        own.into_iter().zip(other).all(|((renamed, one), (pattern, image))| {
            renamed == *pattern
                && is_alike(one, image)
                && self.messages.insert_pair(messages[one], images[image])
        })
    }

    /// Computes the image of the step `number`, and records that its result is the image of the
    /// step's result. Fails if that contradicts the mapping so far.
    pub(crate) fn map_step<P: Process>(
        &mut self,
        number: OutcomeId,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), Rejection> {
        let (process, message) = cache.step_inputs(number);
        let node = cache.destination(message);
        let message = self.message_image(message).ok_or(Rejection::Message)?;
        let after = cache.outcome(number).process;
        // A process and its actions are mapped together, so a mapped process needs no second check,
        // unless it is the initial process.
        let is_initial =
            cache.initial_node_state(node).is_some_and(|fresh| fresh.process() == after);
        let has_offers = self.processes[node].get(after).is_some() && !is_initial;
        let image = self.processes[node]
            .get(process)
            .and_then(|process| cache.step_outcome(process, message, observer))
            .filter(|image| {
                self.map_outcome(node, cache.outcome(number), cache.outcome(*image), cache)
            })
            .ok_or(Rejection::Step(number))?;
        self.map_unordered_sends(number, cache)?;
        if has_offers {
            return Ok(());
        }
        self.map_offers(node, after, cache.outcome(image).process, cache)
    }

    /// Maps the unordered form of each message that `step` sends to the unordered form of its
    /// image. A message takes that form when a crash removes it from its FIFO link.
    fn map_unordered_sends<P: Process>(
        &mut self,
        step: OutcomeId,
        cache: &mut TransitionCache<'_, P>,
    ) -> Result<(), Rejection> {
        let network = cache.system().network;
        if network.crash == 0 || network.links != Links::Fifo {
            return Ok(());
        }
        let effect = Arc::clone(&cache.outcome(step).effect);
        for &flight in &effect.flights {
            // No crash cuts the link from a node to itself.
            if cache.link_sender(flight).is_none() || cache.is_local(flight) {
                continue;
            }
            let image = self.message_image(flight).expect("the step has an image");
            let unordered = cache.intern_with_constraint(flight, DeliveryConstraint::Free);
            let image = cache.intern_with_constraint(image, DeliveryConstraint::Free);
            if !self.messages.insert_pair(unordered, image) {
                return Err(Rejection::Message);
            }
        }
        Ok(())
    }

    /// Records that the outcome `other` is the image of the outcome `one` of a step at `node`.
    /// Returns whether that is consistent with the mapping so far.
    fn map_outcome<P: Process>(
        &mut self,
        node: NodeId,
        one: &Outcome,
        other: &Outcome,
        cache: &TransitionCache<'_, P>,
    ) -> bool {
        let listens = |outcome: &Outcome| cache.listens(outcome.process);
        if one.effect.fault.is_some() != other.effect.fault.is_some()
            || listens(one) != listens(other)
            || one.effect.flights.len() != other.effect.flights.len()
        {
            return false;
        }
        if !(one.effect.labels.is_empty() && other.effect.labels.is_empty()) {
            self.label_images.insert((one.effect.labels.clone(), other.effect.labels.clone()));
        }
        if one.effect.flights.is_empty() {
            return self.processes[node].insert_pair(one.process, other.process);
        }
        let sent = |outcome: &Outcome, to: NodeId| -> Vec<MessageId> {
            let sent = outcome.effect.flights.iter().copied();
            sent.filter(|flight| cache.destination(*flight) == to).collect()
        };
        // A message with a delay can overtake others, or has to wait, so its image must have the
        // same delay.
        let travel_alike =
            |flight, image| match (cache.link_sender(flight), cache.link_sender(image)) {
                (Some(_), Some(_)) => true,
                _ => cache.delivery_constraint(flight) == cache.delivery_constraint(image),
            };
        let mut receivers: Vec<NodeId> =
            one.effect.flights.iter().map(|flight| cache.destination(*flight)).collect();
        receivers.sort_unstable();
        receivers.dedup();
        let is_sent = receivers.into_iter().all(|to| {
            let flights = sent(one, to);
            let image = sent(other, self.node_image(to));
            let is_alike = |one: usize, other: usize| travel_alike(flights[one], image[other]);
            self.map_messages(&flights, &image, cache, is_alike)
        });
        is_sent && self.processes[node].insert_pair(one.process, other.process)
    }

    /// Returns the image of the environment's `component`, or `None` if a part of it has no image.
    pub(crate) fn environment_image<P: Process>(
        &self,
        component: &[u32],
        cache: &mut TransitionCache<'_, P>,
    ) -> Option<Vec<u32>> {
        let mut image = PackedState::default();
        environment::decode_environment(component, &mut image);
        if let Some(timing) = &mut image.timing {
            *timing = cache.timing_image(*timing, |action| self.message_image(action))?;
        }
        Some(environment::encode_environment(&image))
    }

    /// Returns the image of a `component` of `node`, or `None` if its process or one of its
    /// messages has no image.
    pub(crate) fn component_image(
        &self,
        node: NodeId,
        component: &[u32],
        choices: &Choices<'_>,
    ) -> Option<Vec<u32>> {
        let state = NodeState::from_component(component);
        let process = self.processes[node].get(state.process())?;
        let mut image = Vec::with_capacity(component.len());
        image.push(NodeState::new(process, state.awaits_boot()).number());
        for flight in component_messages(component) {
            image.push(self.message_image(flight)?.number());
        }
        sort_messages(&mut image, choices);
        Some(image)
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let processes: u64 = self.processes.iter().map(Bijection::bytes).sum();
        self.messages.bytes() + processes + self.label_images.len() as u64 * LABEL_PAIR_BYTES
    }
}
