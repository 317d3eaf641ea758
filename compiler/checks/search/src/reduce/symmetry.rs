//! Symmetry reduction: finds interchangeable nodes.
//!
//! The reduction needs no declarations. All permutations that the initial state allows are tested
//! as [automorphisms](Automorphism) on the first states. A search uses the permutations that map
//! runs to runs in these states, and keeps checking them: if a permutation fails, the search
//! restarts without it. If computing their images costs too much, the search uses a [smaller
//! group](share).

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

/// The number of process steps after which the initial test of automorphisms explores no further
/// state.
const TRIED_STEPS: usize = 2_000;

/// The number of images after which the initial test of the selected candidates ends. The search
/// then continues the test.
const TRIED_IMAGES: u64 = 300_000;

/// The number of process steps that every candidate must map before a group of candidates is
/// selected.
const FIRST_STEPS: usize = 50;

/// The maximum size of the group that a search uses, which is the number of permutations of five
/// nodes. There is a limit because the search compares the images of each state under all
/// automorphisms.
const ORDER_MAX: usize = 120;

/// The number of images that take as long to compute as one state takes to explore.
const IMAGES_FOR_STATE: u64 = 8;

/// Why nodes are not interchangeable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle<M> {
    /// The two nodes differ in their initial messages or their failures, or one of them handles no
    /// message.
    Beginning(Loc, Loc),
    /// A step and its image have different effects.
    Step {
        /// A node with a message that it handles.
        one: (Loc, M),
        /// The node and the message of the image step. The node may be the same as in `one`.
        other: (Loc, M),
    },
    /// A process and its image offer different actions.
    Offer {
        /// The node of the process.
        one: Loc,
        /// The node of the process's image, which may be the same node.
        other: Loc,
        /// The actions of the process and of its image. A list is empty if the process fails at run
        /// time instead.
        actions: [Vec<M>; 2],
    },
    /// The observer's monitor distinguishes the two nodes: its marks have no
    /// [images](crate::Monitor::mark_images) for these labels.
    Monitor(Loc, Loc, LabelImages),
    /// The network changes messages in flight, and the changed messages have no images.
    Network,
    /// There are too many permutations, so the exchange of these nodes was not tested.
    Untested,
    /// A limit has ended the test, or there are Byzantine nodes.
    Stopped,
    /// Computing the images under a larger group would exceed their share of the search's work.
    Costly,
}

/// The symmetry of a system.
pub struct Symmetry<P: Process> {
    pub(crate) orbits: Orbits,
    locs: IdVec<NodeId, Loc>,
    /// The initial messages.
    messages: Vec<P::Msg>,
    /// The reasons why automorphisms were rejected, keyed by the first node that the automorphism
    /// moves and the image of that node.
    obstacles: BTreeMap<(NodeId, NodeId), Obstacle<P::Msg>>,
    /// The pairs of nodes whose exchange was left out without a test.
    untested: BTreeSet<(NodeId, NodeId)>,
    /// Whether the test was stopped before it had any result.
    is_stopped: bool,
    /// The share of the work that computing images may take, or `None` if searches always use the
    /// largest group.
    share: Option<SymmetryShare>,
}

impl<P: Process> Symmetry<P> {
    /// Finds the symmetry of `system`. `observer` sees the steps that are taken during the test.
    /// With a `quotient`, stored values that no longer matter do not distinguish processes. No
    /// symmetry is found if there are Byzantine nodes, or if `goes_on`, which is called regularly
    /// with the memory in use, stops the test.
    pub fn new(
        system: &System<P>,
        quotient: Option<&Bisimulation<P>>,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> Self {
        let (mut cache, initial) = TransitionCache::new(system);
        if let Some(quotient) = quotient {
            cache.use_quotient(quotient);
        }
        cache.enable_action_caching();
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
        if let Some(candidates) =
            candidates::list_candidates(&cache, &initial, &mut || goes_on(bytes))
            && let Some(mut cache) = with_first_steps(cache, &initial, observer, goes_on)
        {
            symmetry.is_stopped = false;
            symmetry.untested.extend(candidates.omitted);
            symmetry.orbits.automorphisms = candidates.automorphisms;
            for it in &mut symmetry.orbits.automorphisms {
                it.begin_search(&initial);
            }
            symmetry.test_candidates(&mut cache, observer, goes_on);
        }
        symmetry
    }

    /// Limits the group that searches use, so that computing images takes no more than `share` of
    /// their work.
    #[must_use]
    pub fn with_share(self, share: SymmetryShare) -> Self {
        Self { share: Some(share), ..self }
    }

    /// Tests the candidate automorphisms on the steps in `cache`, and selects a group from those
    /// that pass.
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
        while !orbits.map_steps(FIRST_STEPS, cache, observer) && may_go_on(orbits, cache) {}
        orbits.use_group(ORDER_MAX);
        let images_max = orbits.pace.image_count() + TRIED_IMAGES;
        while !orbits.map_steps(usize::MAX, cache, observer) {
            // Only a complete test is sure to leave a group.
            let is_enough = orbits.pace.image_count() > images_max && orbits.forms_group();
            if is_enough || !may_go_on(orbits, cache) {
                break;
            }
        }
        while !orbits.forms_group() {
            orbits.use_group(orbits.group_order() - 1);
        }
        self.record_rejections(cache);
    }

    /// Extends the automorphisms to all steps and components that the search has computed, or until
    /// the next pause is due.
    pub(crate) fn extend_automorphisms(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
        observer: &mut dyn Observer<P>,
    ) -> Learned {
        let learned = self.orbits.extend_automorphisms(cache, collapsed, observer);
        if learned == Learned::Refuted {
            self.record_rejections(cache);
        }
        learned
    }

    /// Returns the work spent on computing images, as an equivalent number of states.
    pub(crate) fn work_done(&self) -> u64 {
        self.orbits.pace.image_count() / IMAGES_FOR_STATE
    }

    /// Returns whether a search that has taken `transitions` transitions has grown enough to choose
    /// its symmetry group again.
    pub(crate) fn is_regroup_due(&self, transitions: u64) -> bool {
        let is_due =
            |share: SymmetryShare| share.is_due(self.orbits.pace.image_count(), transitions);
        self.share.is_some_and(is_due) && !self.orbits.has_rejected()
    }

    /// Chooses the symmetry group again from the costs measured so far. `parts` is the number of
    /// local steps and components of the search, and `sample` contains some of its latest states.
    /// Returns whether the group has changed.
    pub(crate) fn regroup(&mut self, transitions: u64, parts: u64, sample: &[Vec<u32>]) -> bool {
        let share = self.share.as_mut().expect("a choice is due");
        let order = self.orbits.group_order();
        let images = self.orbits.pace.image_count();
        let orbits: usize = sample.iter().map(|row| self.orbits.images.orbit_size(row)).sum();
        let orbit = orbits.div_ceil(sample.len());
        let measured = Measured { order, images, parts, transitions, orbit };
        let chosen = share.choose_group_order(measured, &self.orbits.available_group_orders());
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

    /// Returns the nodes that `automorphism` moves, each with its image.
    fn moved_nodes(&self, automorphism: &Automorphism) -> impl Iterator<Item = (NodeId, NodeId)> {
        let pairs = self.locs.ids().map(|node| (node, automorphism.node_image(node)));
        pairs.filter(|(node, image)| node != image)
    }

    /// Records an obstacle for each rejected automorphism. Also discards the spare automorphisms,
    /// because they no longer form a group with the remaining ones.
    fn record_rejections(&mut self, cache: &TransitionCache<'_, P>) {
        for automorphism in std::mem::take(&mut self.orbits.spare) {
            let moves = Vec::from_iter(self.moved_nodes(&automorphism));
            self.untested.extend(moves);
        }
        let loc = |node: NodeId| self.locs[node];
        for (automorphism, rejection) in self.orbits.take_rejected() {
            // An automorphism that only exchanges messages says nothing about locations.
            let Some(moved) = self.moved_nodes(&automorphism).next() else { continue };
            let obstacle = || match rejection {
                Rejection::Step(step) => {
                    let (_, message) = cache.step_inputs(step);
                    let node = cache.destination(message);
                    let image = automorphism.message_image(message).expect("the image was handled");
                    let other = (loc(automorphism.node_image(node)), cache.message(image));
                    Obstacle::Step { one: (loc(node), cache.message(message)), other }
                }
                Rejection::Message => Obstacle::Network,
                Rejection::Offer { node, processes } => Obstacle::Offer {
                    one: loc(node),
                    other: loc(automorphism.node_image(node)),
                    actions: processes.map(|process| {
                        let actions = cache.cached_offers(process).actions.iter();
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
    pub fn interchangeable_locations(&self) -> Vec<Vec<Loc>> {
        let locs: Vec<Loc> = self.locs.iter().copied().collect();
        self.nontrivial_orbits(0, &locs)
    }

    /// The interchangeable initial messages, in groups of at least two.
    pub fn interchangeable_messages(&self) -> Vec<Vec<P::Msg>> {
        self.nontrivial_orbits(self.locs.len(), &self.messages)
    }

    /// Partitions `elements` into orbits, and returns the orbits with at least two members. The
    /// elements are either nodes, represented by their boot messages, or initial messages. Their
    /// message IDs start at `first`.
    fn nontrivial_orbits<T: Clone>(&self, first: usize, elements: &[T]) -> Vec<Vec<T>> {
        let images = |at: usize| -> BTreeSet<MessageId> {
            let message = MessageId::new(at as u32);
            let images = self
                .orbits
                .automorphisms
                .iter()
                .map(|automorphism| automorphism.initial_images()[message]);
            images.chain([message]).collect()
        };
        let groups: BTreeSet<_> = (first..first + elements.len()).map(images).collect();
        let element = |message: MessageId| elements[message.index() - first].clone();
        let groups = groups.into_iter().filter(|group| group.len() > 1);
        groups.map(|group| group.into_iter().map(element).collect()).collect()
    }

    /// Returns a reason why not all locations are interchangeable, or why searches use a smaller
    /// group than they could. Returns `None` if neither is the case.
    pub fn obstacle(&self) -> Option<Obstacle<P::Msg>> {
        if self.has_larger_group() {
            return Some(Obstacle::Costly);
        }
        let groups = self.interchangeable_locations();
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

/// Explores the first states from `initial`, and returns `cache` filled with their process steps.
/// Returns `None` if `goes_on` asks to stop.
fn with_first_steps<'s, P: Process>(
    cache: TransitionCache<'s, P>,
    initial: &PackedState,
    observer: &mut dyn Observer<P>,
    goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
) -> Option<TransitionCache<'s, P>> {
    let (mut expander, first) = StateExpander::from_cache(cache, initial);
    let mut rows = StateTable::new(first.len());
    let mut found = Successors::default();
    rows.intern(&first);
    for state in 0..TRIED_STATES {
        if u64::from(state) == rows.len() || expander.cache.step_count() > TRIED_STEPS {
            break;
        }
        if goes_on(expander.bytes()).is_break() {
            return None;
        }
        let row = rows.get(state).to_vec();
        expander.compute_successors(&row, observer, &mut found);
        for row in found.rows.chunks_exact(first.len().max(1)) {
            rows.intern(row);
        }
    }
    Some(expander.cache)
}
