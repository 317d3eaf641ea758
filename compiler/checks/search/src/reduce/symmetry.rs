//! Symmetry reduction: finds interchangeable nodes.
//!
//! It needs no declarations. All permutations that the initial state allows are tested as
//! [automorphisms](Automorphism) on the first states. A search uses the permutations that map runs
//! to runs in these states, and keeps checking them: if one fails, the search starts again without
//! it.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use evc_runtime::{Loc, Process};

use crate::bijection::LabelImages;
use crate::ids::{Id as _, IdVec, MessageId, NodeId};
use crate::observer::Observer;
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::symmetry::automorphism::Rejection;
use crate::reduce::symmetry::orbits::Orbits;
use crate::space::collapse::{CollapsedStates, Successors};
use crate::space::expand::StateExpander;
use crate::space::packed::PackedState;
use crate::space::state_table::StateTable;
use crate::space::steps::TransitionCache;
use crate::system::System;

pub(crate) mod automorphism;
mod candidates;
pub(crate) mod canonical;
pub(crate) mod orbits;
#[cfg(test)]
mod tests;

/// The number of states on which automorphisms are tested.
const TRIED_STATES: u32 = 1_000;

/// The number of process steps after which no further state is tried.
const TRIED_STEPS: usize = 2_000;

/// The number of process steps that all candidates have to map before some are selected.
const FIRST_STEPS: usize = 50;

/// The maximum number of automorphisms that a search uses: as many as five nodes have, without the
/// identity. There is a limit because the search computes the image of each state under all of
/// them.
const USED_MAX: usize = 119;

/// Why nodes are not interchangeable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle<M> {
    /// Their initial messages or their failures differ, or one of them handles no message.
    Beginning(Loc, Loc),
    /// A step and its image have different effects.
    Step {
        /// A node with a message that it handles.
        one: (Loc, M),
        /// The image: a node, perhaps the same, with a message.
        other: (Loc, M),
    },
    /// A process and its image offer different actions.
    Offer {
        /// The node of the process.
        one: Loc,
        /// The node of its image, perhaps the same.
        other: Loc,
        /// The actions of each of the two; none if it faults instead.
        actions: [Vec<M>; 2],
    },
    /// The monitor of the observer distinguishes them: it has no
    /// [images](crate::Monitor::mark_images) of its marks for these labels.
    Monitor(Loc, Loc, LabelImages),
    /// The network turns sent messages into others.
    Network,
    /// Their permutations were not tested, because of a limit or liars.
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
    /// no symmetry with liars, or if `goes_on`, which is called regularly with the
    /// memory in use, stops the test.
    pub fn new(
        system: &System<P>,
        quotient: Option<&Bisimulation<P>>,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Self {
        let (mut cache, initial) = TransitionCache::new(system);
        quotient.into_iter().for_each(|quotient| cache.reduce(quotient));
        cache.keep_actions();
        let mut symmetry = Self {
            orbits: Orbits::default(),
            locs: system.initial().nodes.iter().map(|node| node.loc).collect(),
            messages: initial.flights.iter().map(|(flight, _)| cache.message(*flight)).collect(),
            obstacles: BTreeMap::new(),
            is_limited: true,
        };
        if system.has_lies() {
            return symmetry;
        }
        let mut orbits = Orbits::default();
        let (automorphisms, moves_all) = candidates::automorphisms(&cache, &initial);
        orbits.automorphisms = automorphisms;
        let candidates = orbits.automorphisms.len();
        if let Some(mut cache) = with_first_steps(cache, &initial, observer, goes_on) {
            orbits.automorphisms.iter_mut().for_each(|automorphism| automorphism.begin(&initial));
            orbits.follow(FIRST_STEPS, &mut cache, observer);
            let elements = (initial.nodes.len() + initial.flights.len()) as u32;
            orbits.choose(USED_MAX, (0..elements).map(MessageId::new));
            orbits.follow(usize::MAX, &mut cache, observer);
            symmetry.is_limited = !moves_all || orbits.tested() < candidates;
            symmetry.orbits = orbits;
            symmetry.note(&cache);
        }
        symmetry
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
                Rejection::Offer { node, processes } => Some(Obstacle::Offer {
                    one: loc(node),
                    other: loc(automorphism.node(node)),
                    actions: processes.map(|process| {
                        let actions = cache.offered(process).actions.iter();
                        actions.map(|action| cache.message(*action)).collect()
                    }),
                }),
                Rejection::Monitor => {
                    let labels = automorphism.label_images().clone();
                    Some(Obstacle::Monitor(loc(moved.0), loc(moved.1), labels))
                }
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
        if u64::from(state) == rows.len() || expander.cache.step_count() > TRIED_STEPS {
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
    Some(expander.cache)
}
