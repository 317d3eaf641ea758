//! Automorphisms: permutations of nodes that map runs to runs.
//!
//! Interchangeable nodes are not recognised in the text of a specification, but by the behaviour of
//! their processes. An automorphism maps each node to a node, and the processes and messages of a
//! node to those of its image. It starts with the initial state. Whenever a process handles a
//! message, the image of the process must handle the image of the message, and the result must be
//! the image of the result. As long as this holds for all steps, the image of a run is a run.
//! Values are mapped, too: if `a` proposes 1 and `b` proposes 2, then the automorphism that maps
//! `a` to `b` maps 1 to 2.
//!
//! With deadlines, an action and its image must also have the same urgency. A tick depends only on
//! the urgencies before and after its step, so the image of a timing allows the images of the steps
//! that the timing allows.
//!
//! A process may offer several actions, or send several messages to one node. The image of each has
//! the renamed [pattern](crate::space::pattern): if `a` goes to `b`, then `pick a` goes to `pick
//! b`. Those with equal patterns keep their order. This rule gives the same images for a
//! composition of automorphisms as for one after the other, so the automorphisms of a search form a
//! group.

use std::sync::Arc;

use evc_runtime::Process;

use crate::bijection::{Bijection, LabelImages};
use crate::flight::DeliveryConstraint;
use crate::ids::{
    ColumnId, Id, IdVec, MessageId, NodeId, NodeState, OutcomeId, ProcessId, messages,
};
use crate::model::Links;
use crate::observer::Observer;
use crate::space::channel::sort;
use crate::space::environment;
use crate::space::packed::PackedState;
use crate::space::steps::ahead::Job;
use crate::space::steps::choices::Choices;
use crate::space::steps::{Outcome, TransitionCache};

/// The estimated memory of a pair of lists of labels, in bytes.
const LABEL_PAIR_BYTES: u64 = 128;

/// How much an automorphism exchanges. Those up to each extent form a group, and a smaller group
/// gives up the exchanges of values before those of nodes, which save more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Extent {
    /// It moves no node after this one. Each initial message keeps its rank among the similar
    /// messages to its node.
    Nodes(NodeId),
    /// It changes no greater rank than this one.
    Values(usize),
}

/// Why an automorphism cannot be used.
#[derive(Clone, Copy)]
pub(crate) enum Rejection {
    /// The image of the step with that number has another effect.
    Step(OutcomeId),
    /// A process of the node and its image offer other actions.
    Offer { node: NodeId, processes: [ProcessId; 2] },
    /// A message that the network has changed has no image.
    Message,
    /// The monitor treats the images of labels differently.
    Monitor,
}

/// A candidate automorphism, extended while a search finds processes and messages.
#[derive(Clone)]
pub(crate) struct Automorphism {
    /// The image of each message that no process has sent: the boot messages, which stand for their
    /// nodes, and the initial messages.
    first: IdVec<MessageId, MessageId>,
    pub(super) extent: Extent,
    /// For each node, the images of its processes.
    processes: IdVec<NodeId, Bijection<ProcessId>>,
    messages: Bijection<MessageId>,
    label_images: LabelImages,
}

impl Automorphism {
    /// The automorphism with those images of boot messages and initial messages.
    pub(crate) fn new(first: IdVec<MessageId, MessageId>, extent: Extent) -> Self {
        let processes = IdVec::default();
        let messages = Bijection::new();
        let label_images = LabelImages::new();
        Self { first, extent, processes, messages, label_images }
    }

    /// Prepares it for a search with new numbers of processes and messages. Labels keep their
    /// numbers.
    pub(crate) fn begin(&mut self, initial: &PackedState) {
        let process = |node: NodeId| initial.nodes[node].process();
        let processes = initial.nodes.ids().map(|node| {
            let mut bijection = Bijection::new();
            bijection.join(process(node), process(self.node(node)));
            bijection
        });
        self.processes = processes.collect();
        self.messages = Bijection::new();
        // These messages have the same numbers in every search.
        for (one, other) in self.first.entries() {
            self.messages.join(one, *other);
        }
    }

    /// Frees the images of processes and messages, while no search uses it.
    pub(super) fn forget_images(&mut self) {
        self.processes = IdVec::default();
        self.messages = Bijection::new();
    }

    /// The image of a node.
    pub(crate) fn node(&self, node: NodeId) -> NodeId {
        NodeId::new(self.first[MessageId::boot(node)].number())
    }

    /// The node of a column; `None` for that of the environment.
    pub(super) fn node_of(&self, column: ColumnId) -> Option<NodeId> {
        (column.index() < self.processes.len()).then(|| NodeId::new(column.number()))
    }

    /// The image of a column. That of the environment stays in its place.
    pub(crate) fn column(&self, column: ColumnId) -> ColumnId {
        self.node_of(column).map_or(column, |node| self.node(node).column())
    }

    /// The images of all messages that no process has sent.
    pub(crate) fn first(&self) -> &IdVec<MessageId, MessageId> {
        &self.first
    }

    /// The images of the messages under `self ∘ other⁻¹`.
    pub(crate) fn without(&self, other: &Self) -> IdVec<MessageId, MessageId> {
        let mut rest = self.first.clone();
        for (one, between) in other.first.entries() {
            rest[*between] = self.first[one];
        }
        rest
    }

    /// The images of the messages under its inverse.
    pub(super) fn inverse(&self) -> IdVec<MessageId, MessageId> {
        let mut inverse = self.first.clone();
        for (one, image) in self.first.entries() {
            inverse[*image] = one;
        }
        inverse
    }

    /// Pairs of the labels of a step and the labels of its image.
    pub(crate) fn label_images(&self) -> &LabelImages {
        &self.label_images
    }

    /// The image of a message, if it is known.
    pub(crate) fn message(&self, message: MessageId) -> Option<MessageId> {
        self.messages.get(message)
    }

    /// The image of a job, if it is known.
    pub(crate) fn job<P: Process>(&self, job: Job, cache: &TransitionCache<'_, P>) -> Option<Job> {
        Some(match job {
            Job::Actions(node, process) => {
                Job::Actions(self.node(node), self.processes[node].get(process)?)
            }
            Job::Step(process, message) => {
                let processes = &self.processes[cache.destination(message)];
                Job::Step(processes.get(process)?, self.message(message)?)
            }
        })
    }

    /// Maps the actions that the initial processes offer.
    pub(crate) fn offer<P: Process>(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
    ) -> Result<(), Rejection> {
        self.processes.ids().try_for_each(|node| {
            // The ticks of a boot and of a restart read the offers of a process that has to boot.
            let is_read = |state: &NodeState| !state.boots() || cache.has_deadlines();
            let process = |node| cache.fresh(node).filter(is_read);
            match process(node).zip(process(self.node(node))) {
                Some((one, other)) => self.join_offers(node, one.process(), other.process(), cache),
                None => Ok(()),
            }
        })
    }

    /// Records that the actions of the process `other` are the images of those of `process`.
    fn join_offers<P: Process>(
        &mut self,
        node: NodeId,
        process: ProcessId,
        other: ProcessId,
        cache: &mut TransitionCache<'_, P>,
    ) -> Result<(), Rejection> {
        let offers = cache.offers(node, process);
        let images = cache.offers(self.node(node), other);
        let is_as_urgent = |one, image| offers.urgencies.get(one) == images.urgencies.get(image);
        let is_joined = offers.fault.is_some() == images.fault.is_some()
            && self.join_all(&offers.actions, &images.actions, cache, is_as_urgent);
        is_joined.then_some(()).ok_or(Rejection::Offer { node, processes: [process, other] })
    }

    /// Records that some messages have `images`, in the order of their patterns. `is_alike` gets
    /// the indices of each pair. Returns whether that is consistent.
    fn join_all<P: Process>(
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
            || both().any(|it| cache.link(*it).is_some())
        {
            return (0..messages.len())
                .all(|at| is_alike(at, at) && self.messages.join(messages[at], images[at]));
        }
        let renamed = |it: &MessageId| cache.pattern(*it).renamed(|node| self.node(node));
        let mut own = Vec::from_iter(messages.iter().map(renamed).zip(0..));
        let mut other = Vec::from_iter(images.iter().map(|it| cache.pattern(*it)).zip(0..));
        own.sort_unstable();
        other.sort_unstable();
        own.into_iter().zip(other).all(|((renamed, one), (pattern, image))| {
            renamed == *pattern
                && is_alike(one, image)
                && self.messages.join(messages[one], images[image])
        })
    }

    /// Computes the image of a step, whose result has to be the image of the step's result.
    pub(crate) fn follow<P: Process>(
        &mut self,
        number: OutcomeId,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> Result<(), Rejection> {
        let (process, message) = cache.made(number);
        let node = cache.destination(message);
        let message = self.message(message).ok_or(Rejection::Message)?;
        let after = cache.outcome(number).process;
        // A process gets its image together with those of its actions, unless it is the initial
        // one.
        let is_initial = cache.fresh(node).is_some_and(|fresh| fresh.process() == after);
        let has_offers = self.processes[node].get(after).is_some() && !is_initial;
        let image = self.processes[node]
            .get(process)
            .and_then(|process| cache.step_outcome(process, message, observer))
            .filter(|image| self.join(node, cache.outcome(number), cache.outcome(*image), cache))
            .ok_or(Rejection::Step(number))?;
        self.join_unordered(number, cache)?;
        if has_offers {
            return Ok(());
        }
        self.join_offers(node, after, cache.outcome(image).process, cache)
    }

    /// A crash takes messages off their FIFO links. Maps this form of the messages that a step
    /// sends to the same form of their images.
    fn join_unordered<P: Process>(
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
            if cache.link(flight).is_none() || cache.is_local(flight) {
                continue;
            }
            let image = self.message(flight).expect("the step has an image");
            let unordered = cache.with_turn(flight, DeliveryConstraint::Free);
            let image = cache.with_turn(image, DeliveryConstraint::Free);
            if !self.messages.join(unordered, image) {
                return Err(Rejection::Message);
            }
        }
        Ok(())
    }

    /// Records that the result of one step is the image of the result of another. Returns whether
    /// that is consistent.
    fn join<P: Process>(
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
            return self.processes[node].join(one.process, other.process);
        }
        let sent = |outcome: &Outcome, to: NodeId| -> Vec<MessageId> {
            let sent = outcome.effect.flights.iter().copied();
            sent.filter(|flight| cache.destination(*flight) == to).collect()
        };
        // A message with a delay can overtake others, or has to wait, so its image needs the delay.
        let travel_alike = |flight, image| match (cache.link(flight), cache.link(image)) {
            (Some(_), Some(_)) => true,
            _ => cache.turn(flight) == cache.turn(image),
        };
        let mut receivers: Vec<NodeId> =
            one.effect.flights.iter().map(|flight| cache.destination(*flight)).collect();
        receivers.sort_unstable();
        receivers.dedup();
        let is_sent = receivers.into_iter().all(|to| {
            let flights = sent(one, to);
            let image = sent(other, self.node(to));
            let is_alike = |one: usize, other: usize| travel_alike(flights[one], image[other]);
            self.join_all(&flights, &image, cache, is_alike)
        });
        is_sent && self.processes[node].join(one.process, other.process)
    }

    /// The image of a component of the environment, if all its parts have one.
    pub(crate) fn environment<P: Process>(
        &self,
        component: &[u32],
        cache: &mut TransitionCache<'_, P>,
    ) -> Option<Vec<u32>> {
        let mut image = PackedState::default();
        environment::unfold(component, &mut image);
        if let Some(timing) = &mut image.timing {
            *timing = cache.timing_image(*timing, |action| self.message(action))?;
        }
        Some(environment::of(&image))
    }

    /// The image of a component of a node, if all its parts have one.
    pub(crate) fn component(
        &self,
        node: NodeId,
        component: &[u32],
        choices: &Choices<'_>,
    ) -> Option<Vec<u32>> {
        let state = NodeState::of(component);
        let process = self.processes[node].get(state.process())?;
        let mut image = Vec::with_capacity(component.len());
        image.push(NodeState::new(process, state.boots()).number());
        for flight in messages(component) {
            image.push(self.message(flight)?.number());
        }
        sort(&mut image, choices);
        Some(image)
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let processes: u64 = self.processes.iter().map(Bijection::bytes).sum();
        self.messages.bytes() + processes + self.label_images.len() as u64 * LABEL_PAIR_BYTES
    }
}
