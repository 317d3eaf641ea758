//! Symmetry reduction: finds interchangeable nodes.
//!
//! It needs no declarations. All permutations that the initial state allows are tested as
//! [automorphisms](Automorphism) on the first states. A search uses the permutations that map runs
//! to runs in these states, and keeps checking them: if one fails, the search starts again without
//! it. If their images cost too much, it uses a [smaller group](share) of them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use evc_runtime::{Loc, Process};

use crate::bijection::LabelImages;
use crate::ids::{Id as _, IdVec, MessageId, NodeId};
use crate::observer::Observer;
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::symmetry::automorphism::{Automorphism, Rejection};
use crate::reduce::symmetry::orbits::Orbits;
use crate::reduce::symmetry::pace::Learned;
use crate::reduce::symmetry::share::{Measured, SymmetryShare};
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
pub(crate) mod pace;
pub(crate) mod share;
#[cfg(test)]
mod tests;

/// The number of states on which automorphisms are tested.
const TRIED_STATES: u32 = 1_000;

/// The number of process steps after which no further state is tried.
const TRIED_STEPS: usize = 2_000;

/// The number of images after which the search takes over the test of the selected candidates.
const TRIED_IMAGES: u64 = 300_000;

/// The number of process steps that all candidates have to map before some are selected.
const FIRST_STEPS: usize = 50;

/// The size of the largest group that a search uses: that of five nodes. There is a limit because
/// the search compares the images of each state under all automorphisms.
const ORDER_MAX: usize = 120;

/// The number of images that take as long as a state.
const IMAGES_FOR_STATE: u64 = 8;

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
    /// The network changes messages in flight, and the changed messages have no images.
    Network,
    /// There are too many permutations, so theirs were not tested.
    Untested,
    /// A limit has ended the test, or there are liars.
    Stopped,
    /// The images under a larger group would exceed their share of the search.
    Costly,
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
    /// The pairs of nodes whose exchange was left out without a test.
    untested: BTreeSet<(NodeId, NodeId)>,
    /// Whether the test was stopped before it had any result.
    is_stopped: bool,
    /// The share of the images; `None` if searches use the largest group.
    share: Option<SymmetryShare>,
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
            untested: BTreeSet::new(),
            is_stopped: true,
            share: None,
        };
        if system.has_lies() {
            return symmetry;
        }
        let bytes = cache.bytes();
        if let Some(candidates) = candidates::list(&cache, &initial, &mut || goes_on(bytes))
            && let Some(mut cache) = with_first_steps(cache, &initial, observer, goes_on)
        {
            symmetry.is_stopped = false;
            symmetry.untested.extend(candidates.omitted);
            symmetry.orbits.automorphisms = candidates.automorphisms;
            symmetry.orbits.automorphisms.iter_mut().for_each(|it| it.begin(&initial));
            symmetry.test_candidates(&mut cache, observer, goes_on);
        }
        symmetry
    }

    /// The same symmetry, of which searches use only as much as a share pays for.
    #[must_use]
    pub fn with_share(self, share: SymmetryShare) -> Self {
        Self { share: Some(share), ..self }
    }

    /// Tests the candidates on the steps of a cache, and selects a group of them.
    fn test_candidates(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) {
        let orbits = &mut self.orbits;
        let mut may_go_on = |orbits: &Orbits, cache: &TransitionCache<'_, P>| {
            goes_on(cache.bytes() + orbits.bytes()).is_continue()
        };
        while !orbits.follow(FIRST_STEPS, cache, observer) && may_go_on(orbits, cache) {}
        orbits.use_group(ORDER_MAX);
        let images_max = orbits.pace.images() + TRIED_IMAGES;
        while !orbits.follow(usize::MAX, cache, observer) {
            // Only a complete test is sure to leave a group.
            let is_enough = orbits.pace.images() > images_max && orbits.are_group();
            if is_enough || !may_go_on(orbits, cache) {
                break;
            }
        }
        while !orbits.are_group() {
            orbits.use_group(orbits.order() - 1);
        }
        self.note(cache);
    }

    /// Extends the automorphisms to everything that a search has computed, up to the next pause.
    pub(crate) fn learn(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
        observer: &mut dyn Observer<P>,
    ) -> Learned {
        let learned = self.orbits.learn(cache, collapsed, observer);
        if learned == Learned::Refuted {
            self.note(cache);
        }
        learned
    }

    /// The work for the images of a search, as a number of states.
    pub(crate) fn work(&self) -> u64 {
        self.orbits.pace.images() / IMAGES_FOR_STATE
    }

    /// Whether a search with so many transitions has grown enough to choose its group again.
    pub(crate) fn is_choice_due(&self, transitions: u64) -> bool {
        let is_due = |share: SymmetryShare| share.is_due(self.orbits.pace.images(), transitions);
        self.share.is_some_and(is_due) && !self.orbits.has_rejected()
    }

    /// Chooses the group again. `parts` is the number of local steps and components of the search,
    /// and `sample` has some of its latest states. Returns whether the group has changed.
    pub(crate) fn regroup(&mut self, transitions: u64, parts: u64, sample: &[Vec<u32>]) -> bool {
        let share = self.share.as_mut().expect("a choice is due");
        let order = self.orbits.order();
        let images = self.orbits.pace.images();
        let orbits: usize = sample.iter().map(|row| self.orbits.images.orbit_size(row)).sum();
        let orbit = orbits.div_ceil(sample.len());
        let measured = Measured { order, images, parts, transitions, orbit };
        let chosen = share.choose(measured, &self.orbits.orders());
        if chosen != order {
            self.orbits.use_group(chosen);
        }
        chosen != order
    }

    /// Whether searches use a smaller group than they could.
    pub(crate) fn has_larger_group(&self) -> bool {
        !self.orbits.spare.is_empty()
    }

    /// Lets further searches use the largest group, whatever it costs. Returns whether they then
    /// visit fewer states.
    pub fn use_largest_group(&mut self) -> bool {
        let is_larger = self.has_larger_group();
        if is_larger {
            self.share = None;
            self.orbits.use_group(ORDER_MAX);
        }
        is_larger
    }

    /// The nodes that an automorphism moves, each with its image.
    fn moves(&self, automorphism: &Automorphism) -> impl Iterator<Item = (NodeId, NodeId)> {
        let pairs = self.locs.ids().map(|node| (node, automorphism.node(node)));
        pairs.filter(|(node, image)| node != image)
    }

    /// Records why automorphisms were rejected. The spare ones go too, because they no longer form
    /// a group with the others.
    fn note(&mut self, cache: &TransitionCache<'_, P>) {
        for automorphism in std::mem::take(&mut self.orbits.spare) {
            let moves = Vec::from_iter(self.moves(&automorphism));
            self.untested.extend(moves);
        }
        let loc = |node: NodeId| self.locs[node];
        for (automorphism, rejection) in self.orbits.rejected() {
            // An automorphism that only exchanges messages says nothing about locations.
            let Some(moved) = self.moves(&automorphism).next() else { continue };
            let obstacle = || match rejection {
                Rejection::Step(step) => {
                    let (_, message) = cache.made(step);
                    let node = cache.destination(message);
                    let image = automorphism.message(message).expect("the image was handled");
                    let other = (loc(automorphism.node(node)), cache.message(image));
                    Obstacle::Step { one: (loc(node), cache.message(message)), other }
                }
                Rejection::Message => Obstacle::Network,
                Rejection::Offer { node, processes } => Obstacle::Offer {
                    one: loc(node),
                    other: loc(automorphism.node(node)),
                    actions: processes.map(|process| {
                        let actions = cache.offered(process).actions.iter();
                        actions.map(|action| cache.message(*action)).collect()
                    }),
                },
                Rejection::Monitor => {
                    let labels = automorphism.label_images().clone();
                    Obstacle::Monitor(loc(moved.0), loc(moved.1), labels)
                }
            };
            // One message that two nodes handle differently is the clearest reason.
            let known = self.obstacles.get(&moved);
            if matches!(known, Some(Obstacle::Step { one, other }) if one.1 == other.1) {
                continue;
            }
            self.obstacles.insert(moved, obstacle());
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

    /// An obstacle, if not all locations are interchangeable, or searches use a smaller group than
    /// they could.
    pub fn obstacle(&self) -> Option<Obstacle<P::Msg>> {
        if self.has_larger_group() {
            return Some(Obstacle::Costly);
        }
        let groups = self.locations();
        let is_apart = |one: Loc, other: Loc| {
            !groups.iter().any(|group| group.contains(&one) && group.contains(&other))
        };
        let stands = |((one, other), _): &(&(NodeId, NodeId), &Obstacle<_>)| {
            is_apart(self.locs[*one], self.locs[*other])
        };
        let known = self.obstacles.iter().find(stands).map(|(_, obstacle)| obstacle.clone());
        let mut nodes = self.locs.ids();
        let first = nodes.next()?;
        let other = nodes.find(|other| is_apart(self.locs[first], self.locs[*other]))?;
        known.or(Some(if self.is_stopped {
            Obstacle::Stopped
        } else if self.untested.contains(&(first, other)) {
            Obstacle::Untested
        } else {
            Obstacle::Beginning(self.locs[first], self.locs[other])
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
