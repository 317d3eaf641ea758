//! Symmetry reduction: finds interchangeable nodes.
//!
//! It needs no declarations. All permutations that the initial state allows are tested as
//! [automorphisms](Automorphism) on the first states. A search uses the permutations that map runs
//! to runs in these states, and keeps checking them: if one fails, the search starts again without
//! it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use evc_runtime::sim::Recovery;
use evc_runtime::{Loc, Process};

use crate::flight::DeliveryConstraint;
use crate::ids::{Id as _, IdVec, MessageId, NodeId, NodeState};
use crate::lies::Lies;
use crate::model::Outputs;
use crate::observer::Observer;
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::symmetry::automorphism::Automorphism;
use crate::reduce::symmetry::lie_images::LieIndex;
use crate::reduce::symmetry::orbits::{Orbits, Rejection};
use crate::space::collapse::{CollapsedStates, Successors};
use crate::space::expand::StateExpander;
use crate::space::packed::PackedState;
use crate::space::state_table::StateTable;
use crate::space::steps::TransitionCache;
use crate::system::System;

pub(crate) mod automorphism;
pub(crate) mod canonical;
mod lie_images;
pub(crate) mod orbits;
#[cfg(test)]
mod tests;

/// The number of states on which automorphisms are tested.
const TRIED_STATES: u32 = 1_000;

/// The number of process steps after which no further state is tried. With liars, a single state
/// can need thousands.
const TRIED_STEPS: usize = 2_000;

/// The maximum number of lies that are renamed, for all automorphisms together.
const RENAMED_MAX: usize = 50_000;

/// The maximum number of automorphisms that are tested: as many as seven nodes have.
const TRIED_MAX: usize = 5_040;

/// The number of process steps that all candidates have to map before some are selected.
const FIRST_STEPS: usize = 50;

/// The maximum number of automorphisms that a search uses: as many as five nodes have, without the
/// identity. There is a limit because the search computes the image of each state under all of
/// them.
const USED_MAX: usize = 119;

/// The same with liars: as many as four nodes have. Each process then has many steps, and each set
/// of facts is a component, so there are far more images.
const USED_WITH_LIES_MAX: usize = 23;

/// Why nodes are not interchangeable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle<M> {
    /// Their initial states, their initial messages or their failures differ.
    Beginning(Loc, Loc),
    /// A step and its image have different effects.
    Step {
        /// A node with a message that it handles.
        one: (Loc, M),
        /// The image: a node, perhaps the same, with a message.
        other: (Loc, M),
    },
    /// The monitor of the observer distinguishes them.
    Monitor(Loc, Loc),
    /// The network turns sent messages into others.
    Network,
    /// The lies, or the facts that they need, distinguish them.
    Lies(Loc, Loc),
    /// Their permutations were not tested, because of a limit or because outputs are kept.
    Untested,
}

/// The symmetry of a system.
pub struct Symmetry<P: Process> {
    pub(crate) orbits: Orbits,
    locs: IdVec<NodeId, Loc>,
    /// The initial messages.
    messages: Vec<P::Msg>,
    /// The obstacles, by the first node that a rejected automorphism moves and the image of that
    /// node.
    obstacles: BTreeMap<(NodeId, NodeId), Obstacle<P::Msg>>,
    /// Whether a limit has left out some permutations.
    is_limited: bool,
}

impl<P: Process> Symmetry<P> {
    /// Finds the symmetry of a system; the observer of the search sees the steps taken meanwhile.
    /// With a quotient, stored values that no longer matter do not distinguish processes. There is
    /// no symmetry if outputs are kept, or if `goes_on`, which is called regularly with the memory
    /// in use, stops the test.
    pub fn new(
        system: &System<P>,
        quotient: Option<&Bisimulation<P>>,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Self {
        let (mut cache, initial) = TransitionCache::new(system);
        quotient.into_iter().for_each(|quotient| cache.reduce(quotient));
        cache.keep_actions();
        let elements = elements(&cache, &initial);
        let mut symmetry = Self {
            orbits: Orbits::default(),
            locs: system.initial().nodes.iter().map(|node| node.loc).collect(),
            messages: initial.flights.iter().map(|(flight, _)| cache.message(*flight)).collect(),
            obstacles: BTreeMap::new(),
            is_limited: true,
        };
        if system.outputs != Outputs::Forgotten {
            return symmetry;
        }
        let mut orbits = Orbits::default();
        orbits.automorphisms = automorphisms(&elements);
        let candidates = orbits.automorphisms.len();
        if system.has_lies() {
            orbits.choose(RENAMED_MAX / system.lies.all().len(), elements.ids());
            symmetry.add_lies(&mut orbits, &system.lies, &initial);
        }
        if let Some(mut cache) = with_first_steps(cache, &initial, observer, goes_on) {
            orbits.automorphisms.iter_mut().for_each(|automorphism| automorphism.begin(&initial));
            orbits.follow(FIRST_STEPS, &mut cache, observer);
            let used = if system.has_lies() { USED_WITH_LIES_MAX } else { USED_MAX };
            orbits.choose(used, elements.ids());
            orbits.follow(usize::MAX, &mut cache, observer);
            symmetry.is_limited = orbits.tested() < candidates;
            symmetry.orbits = orbits;
            symmetry.note(&cache);
        }
        symmetry
    }

    /// Extends some automorphisms to lies, and rejects those that do not permute them.
    fn add_lies(&self, orbits: &mut Orbits, lies: &Lies<P::Msg>, initial: &PackedState) {
        let index = LieIndex::new(lies);
        orbits.keep(Rejection::Lies, |automorphism| {
            let pair = |(node, loc): (NodeId, &Loc)| (*loc, self.locs[automorphism.node(node)]);
            let permutation = self.locs.entries().map(pair).collect();
            let images = index.as_ref().and_then(|it| it.images(&permutation, &initial.facts));
            images.map(|images| automorphism.add_lies(images)).is_some()
        });
    }

    /// Extends the automorphisms to everything that a search has computed. Returns whether all of
    /// them are still valid.
    pub(crate) fn learn(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
        observer: &mut dyn Observer<P>,
    ) -> bool {
        let count = self.orbits.automorphisms.len();
        self.orbits.learn(cache, collapsed, observer);
        self.note(cache);
        self.orbits.automorphisms.len() == count
    }

    /// Records why automorphisms were rejected.
    fn note(&mut self, cache: &TransitionCache<'_, P>) {
        let loc = |node: NodeId| self.locs[node];
        for (automorphism, rejection) in self.orbits.rejected() {
            let moved = self.locs.ids().find(|node| automorphism.node(*node) != *node);
            // An automorphism that only exchanges messages says nothing about locations.
            let Some(moved) = moved.map(|node| (node, automorphism.node(node))) else { continue };
            let obstacle = || match rejection {
                Rejection::Step(step) => {
                    let (_, message) = cache.made(step);
                    let node = cache.destination(message);
                    let other = cache.message(automorphism.message(message)?);
                    let other = (loc(automorphism.node(node)), other);
                    Some(Obstacle::Step { one: (loc(node), cache.message(message)), other })
                }
                Rejection::Message => Some(Obstacle::Network),
                Rejection::Beginning => Some(Obstacle::Beginning(loc(moved.0), loc(moved.1))),
                Rejection::Monitor => Some(Obstacle::Monitor(loc(moved.0), loc(moved.1))),
                Rejection::Lies => Some(Obstacle::Lies(loc(moved.0), loc(moved.1))),
            };
            // One message that two nodes handle differently is the clearest reason.
            let known = self.obstacles.get(&moved);
            if matches!(known, Some(Obstacle::Step { one, other }) if one.1 == other.1) {
                continue;
            }
            self.obstacles.extend(obstacle().map(|obstacle| (moved, obstacle)));
        }
    }

    /// The interchangeable locations, in groups of at least two.
    pub fn locations(&self) -> Vec<Vec<Loc>> {
        let locs: Vec<Loc> = self.locs.iter().copied().collect();
        self.groups(0, &locs)
    }

    /// The interchangeable initial messages, in groups of at least two.
    pub fn messages(&self) -> Vec<Vec<P::Msg>> {
        self.groups(self.locs.len(), &self.messages)
    }

    /// The groups of interchangeable elements: nodes, which their boot messages stand for, or
    /// initial messages. Their messages are numbered from `first` on.
    fn groups<T: Clone>(&self, first: usize, elements: &[T]) -> Vec<Vec<T>> {
        let images = |at: usize| -> BTreeSet<MessageId> {
            let message = MessageId::new(at as u32);
            let images =
                self.orbits.automorphisms.iter().map(|automorphism| automorphism.first()[message]);
            images.chain([message]).collect()
        };
        let groups: BTreeSet<_> = (first..first + elements.len()).map(images).collect();
        let element = |message: MessageId| elements[message.index() - first].clone();
        let groups = groups.into_iter().filter(|group| group.len() > 1);
        groups.map(|group| group.into_iter().map(element).collect()).collect()
    }

    /// An obstacle, if not all locations are interchangeable.
    pub fn obstacle(&self) -> Option<Obstacle<P::Msg>> {
        let groups = self.locations();
        let is_apart = |one: Loc, other: Loc| {
            !groups.iter().any(|group| group.contains(&one) && group.contains(&other))
        };
        let stands = |((one, other), _): &(&(NodeId, NodeId), &Obstacle<_>)| {
            is_apart(self.locs[*one], self.locs[*other])
        };
        let known = self.obstacles.iter().find(stands).map(|(_, obstacle)| obstacle.clone());
        let mut locs = self.locs.iter().copied();
        let first = locs.next()?;
        let other = locs.find(|other| is_apart(first, *other))?;
        known.or(Some(match self.is_limited {
            true => Obstacle::Untested,
            false => Obstacle::Beginning(first, other),
        }))
    }
}

/// Computes the process steps of the first states. Returns `None` if `goes_on` stops it.
fn with_first_steps<'s, P: Process>(
    cache: TransitionCache<'s, P>,
    initial: &PackedState,
    observer: &mut dyn Observer<P>,
    goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
) -> Option<TransitionCache<'s, P>> {
    let (mut expander, first) = StateExpander::of(cache, initial);
    let mut rows = StateTable::new(first.len());
    let mut found = Successors::default();
    rows.number(&first);
    for state in 0..TRIED_STATES {
        let (cache, _) = expander.parts();
        if u64::from(state) == rows.len() || cache.step_count() > TRIED_STEPS {
            break;
        }
        if goes_on(expander.bytes()).is_break() {
            return None;
        }
        let row = rows.get(state).to_vec();
        expander.successors(&row, observer, &mut found);
        for row in found.rows.chunks_exact(first.len().max(1)) {
            rows.number(row);
        }
    }
    Some(expander.into_known())
}

/// An element that permutations move: a node or an initial message, with its distinguishing
/// attributes.
#[derive(PartialEq)]
enum Element {
    /// A node, with the counts of its distinct messages, and how it restarts if it may crash. A
    /// fixed one is exchanged with no other.
    Node { boots: bool, is_fixed: bool, messages: Vec<u32>, recovery: Option<Recovery> },
    /// A message to a node.
    Message { to: NodeId, count: u32, turn: DeliveryConstraint },
}

/// The nodes, which their boot messages stand for, and the initial messages.
fn elements<P: Process>(
    cache: &TransitionCache<'_, P>,
    initial: &PackedState,
) -> IdVec<MessageId, Element> {
    let node = |(at, node): (NodeId, &NodeState)| {
        let flights = initial.flights.iter().filter(|(flight, _)| cache.destination(*flight) == at);
        let mut messages: Vec<u32> = flights.map(|(_, count)| *count).collect();
        messages.sort_unstable();
        let system = cache.system();
        let loc = cache.loc(at);
        let is_on_cut = initial.nodes.ids().any(|other| system.may_cut(loc, cache.loc(other)));
        let crashes = system.network.crash > 0 && cache.may_crash(at);
        Element::Node {
            boots: node.boots(),
            // Exchanging a node that handles no messages would change nothing.
            is_fixed: is_on_cut || !cache.listens(node.process()),
            messages,
            recovery: crashes.then(|| system.recovery(loc)),
        }
    };
    let message = |(flight, count): &(MessageId, u32)| Element::Message {
        to: cache.destination(*flight),
        count: *count,
        turn: cache.turn(*flight),
    };
    let nodes = initial.nodes.entries().map(node);
    nodes.chain(initial.flights.iter().map(message)).collect()
}

/// All permutations of nodes and messages that map each to a similar one. If there are too many
/// permutations, the last nodes and messages stay fixed.
fn automorphisms(elements: &IdVec<MessageId, Element>) -> Vec<Automorphism> {
    for moving in (0..=elements.len()).rev() {
        let mut found = Vec::new();
        if permute(elements, moving, &mut IdVec::new(), &mut found) {
            let moves = |first: &IdVec<MessageId, _>| {
                first.entries().any(|(message, image)| message != *image)
            };
            return found.into_iter().filter(moves).map(Automorphism::new).collect();
        }
    }
    Vec::new()
}

/// Appends all permutations that start with `begun`. Returns whether their number is within the
/// limit.
fn permute(
    elements: &IdVec<MessageId, Element>,
    moving: usize,
    begun: &mut IdVec<MessageId, MessageId>,
    found: &mut Vec<IdVec<MessageId, MessageId>>,
) -> bool {
    let message = MessageId::new(begun.len() as u32);
    let Some(element) = elements.get(message) else {
        found.push(begun.clone());
        return found.len() <= TRIED_MAX;
    };
    let is_alike = |image: MessageId, other: &Element| match (element, other) {
        (Element::Node { is_fixed: true, .. }, _) => image == message,
        (
            Element::Message { to, count, turn },
            Element::Message { to: other, count: others, turn: same },
        ) => {
            count == others
                && turn == same
                && begun[MessageId::boot(*to)] == MessageId::boot(*other)
        }
        _ => element == other,
    };
    let fits = |(image, other): &(MessageId, &Element)| {
        let moves = message.index() < moving && image.index() < moving;
        let is_free = (moves || *image == message) && begun.iter().all(|known| known != image);
        is_free && is_alike(*image, other)
    };
    let images: Vec<MessageId> = elements.entries().filter(fits).map(|(image, _)| image).collect();
    images.into_iter().all(|image| {
        begun.push(image);
        let goes_on = permute(elements, moving, begun, found);
        begun.pop();
        goes_on
    })
}
