//! Partial-order reduction: of several orders of independent choices, a search explores one.
//!
//! A message can be handled first if it commutes with everything that may still reach its node:
//! every run can then be reordered so that this message comes first, and the other choices need not
//! be explored now (persistent sets, P. Godefroid, "Partial-Order Methods for the Verification of
//! Concurrent Systems", 1996). Independence is computed from the [`LocalReachability`], which
//! contains all steps that a process can take, and needs no declarations.
//!
//! - Messages *commute* at a node if, in each state of its process, both orders lead to the same
//!   state, with the same sends and the same labels.
//! - The messages that *may still arrive* in a state are those in flight and all that can result
//!   from them. Actions count as messages: they result from the steps after which a process offers
//!   them. An action that another message or action withdraws does not commute with it.
//! - With FIFO links, two messages do not commute if both make the node send over the same link.
//!   The first message of a link stays first, and the messages after it follow in every run.
//! - If a reduced set of choices leads back to a state that the search has left, the search
//!   explores all choices, so that none is postponed for ever.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::rc::Rc;
use std::sync::Arc;

use evc_runtime::Process;
use fixedbitset::FixedBitSet;

use crate::ids::{Id, IdVec, LabelId, MessageId, NodeId, ProcessId};
use crate::model::{Delays, Links, Network};
use crate::observer::{Observer, Visibility};
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::reachability::LocalReachability;
use crate::space::collapse::CollapsedStates;
use crate::space::steps::{Outcome, TransitionCache};
use crate::threads::{for_each_in_parallel, useful_thread_count};
use selection::{Buffers, Dependencies, Selection, Unknown};

mod selection;
#[cfg(test)]
mod tests;

/// The maximum number of messages for which the reduction is worth its cost.
const MESSAGES_MAX: usize = 3_000;

/// The number of states that a thread takes at a time.
const PART: usize = 64;

/// The number of states whose missing steps are computed together.
const BULK: usize = 256;

/// The partial-order reduction, which finds a message whose delivery can be explored alone in a
/// state (an ample set).
pub struct Ample<P: Process> {
    reachability: Rc<LocalReachability<P>>,
    /// The bisimulation quotient of the processes, if it was computed.
    quotient: Option<Rc<Bisimulation<P>>>,
    links: Links,
    dependencies: Dependencies,
    /// For each label of the local analysis, its visibility.
    order: IdVec<LabelId, Visibility>,
    buffers: Buffers,
}

impl<P: Process> Ample<P> {
    /// Prepares the reduction. `order` gives the visibility of each label of the local analysis. A
    /// `quotient` of the same local analysis lets more messages commute.
    ///
    /// Returns `None` if there are too many messages, if there are Byzantine nodes, or if delays
    /// are timed. With timed delays, all messages on their way must arrive before time passes.
    pub fn new(
        reachability: &Rc<LocalReachability<P>>,
        quotient: Option<Rc<Bisimulation<P>>>,
        order: Vec<Visibility>,
    ) -> Option<Self> {
        let count = reachability.cache.message_ids().len();
        let Network { links, delays, .. } = reachability.cache.system().network;
        if count > MESSAGES_MAX || delays == Delays::Timed || reachability.cache.has_lies() {
            return None;
        }
        let mut descendants = vec![FixedBitSet::with_capacity(count); count];
        for (node, processes) in reachability.processes.entries() {
            for message in &reachability.messages[node] {
                for outcome in
                    processes.iter().filter_map(|process| reachability.outcome(*process, *message))
                {
                    let offered = &reachability.cache.cached_offers(outcome.process).actions;
                    for next in outcome.effect.flights.iter().chain(offered) {
                        descendants[message.index()].insert(next.index());
                    }
                }
            }
        }
        close_transitively(&mut descendants);
        let dependencies = Dependencies {
            descendants: descendants.into_iter().collect(),
            conflicts: reachability.cache.message_ids().map(|_| None).collect(),
            numbers: IdVec::default(),
            has_actions: reachability.has_actions,
        };
        let order = order.into_iter().collect();
        let reachability = reachability.clone();
        let buffers = Buffers::default();
        Some(Self { reachability, quotient, links, dependencies, order, buffers })
    }

    /// Resets the reduction for another search, which may assign different IDs to messages.
    pub(crate) fn begin_search(&mut self) {
        self.dependencies.numbers = IdVec::default();
    }

    /// Returns, for each state in `rows`, the message or action whose choices form an ample set, or
    /// `None` if all choices are needed. Missing cache entries are computed in the order of `rows`,
    /// so their IDs do not depend on the number of threads.
    pub(crate) fn ample_messages(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &CollapsedStates,
        rows: &[Cow<'_, [u32]>],
        observer: &mut dyn Observer<P>,
        threads: usize,
    ) -> Vec<Option<MessageId>> {
        self.map_new_messages(cache);
        let choices = cache.choices_view();
        let dependencies = &self.dependencies;
        let mut selections: Vec<Selection> = vec![Ok(None); rows.len()];
        let parts = rows.chunks(PART).zip(selections.chunks_mut(PART));
        for_each_in_parallel(
            useful_thread_count(threads, parts.len()),
            parts,
            |(rows, selections)| {
                let mut buffers = Buffers::default();
                for (row, selection) in rows.iter().zip(selections) {
                    *selection =
                        dependencies.select_ample_message(&choices, collapsed, row, &mut buffers);
                }
            },
        );
        let mut selected = Vec::with_capacity(rows.len());
        for (rows, selections) in rows.chunks(BULK).zip(selections.chunks(BULK)) {
            let both = || rows.iter().zip(selections);
            let open = both().filter(|(_, selection)| selection.is_err()).map(|(row, _)| row);
            cache.compute_ahead(
                collapsed.jobs_for_components(collapsed.unexplored_components(open), cache),
            );
            selected.extend(both().map(|(row, selection)| match selection {
                Ok(message) => *message,
                Err(_) => self.select_computing_missing(cache, collapsed, row, observer),
            }));
        }
        selected
    }

    /// Selects the message whose choices form an ample set in the state `row`, and computes any
    /// missing table entries on the way.
    fn select_computing_missing(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &CollapsedStates,
        row: &[u32],
        observer: &mut dyn Observer<P>,
    ) -> Option<MessageId> {
        loop {
            self.map_new_messages(cache);
            match self.dependencies.select_ample_message(
                &cache.choices_view(),
                collapsed,
                row,
                &mut self.buffers,
            ) {
                Ok(selected) => return selected,
                Err(Unknown::Cache(entry)) => cache.compute_entry(entry, observer),
                Err(Unknown::Conflicts(message)) => {
                    self.dependencies.conflicts[message] = Some(self.find_conflicts(message));
                }
            }
        }
    }

    /// Maps the messages that are new in `cache` to their IDs in the local analysis.
    fn map_new_messages(&mut self, cache: &TransitionCache<'_, P>) {
        let numbers = &mut self.dependencies.numbers;
        while numbers.len() < cache.message_ids().len() {
            let next = MessageId::new(numbers.len() as u32);
            numbers.push(self.reachability.cache.translate_message_id(cache, next));
        }
    }

    /// Returns the messages that do not commute with `message`. Returns `None` if `message` can
    /// have a globally visible label, so that it can never be the only choice.
    fn find_conflicts(&self, message: MessageId) -> Option<FixedBitSet> {
        let node = self.reachability.cache.destination(message);
        let processes = &self.reachability.processes[node];
        let messages = &self.reachability.messages[node];
        let mut conflicts = FixedBitSet::with_capacity(self.dependencies.descendants.len());
        for process in processes {
            let Some(outcome) = self.reachability.outcome(*process, message) else { continue };
            if outcome.effect.labels.iter().any(|label| self.order[*label] == Visibility::Global) {
                return None;
            }
        }
        for other in messages.iter().filter(|other| **other != message) {
            if !processes.iter().all(|process| self.messages_commute(*process, message, *other)) {
                conflicts.insert(other.index());
            }
        }
        Some(conflicts)
    }

    /// Returns whether handling `one` and `other` in either order has the same result in `process`.
    fn messages_commute(&self, process: ProcessId, one: MessageId, other: MessageId) -> bool {
        let after = |process, message| self.reachability.outcome(process, message);
        let (Some(a), Some(b)) = (after(process, one), after(process, other)) else {
            // The process never has both to choose from.
            return true;
        };
        let (Some(ab), Some(ba)) = (after(a.process, other), after(b.process, one)) else {
            return false;
        };
        let cache = &self.reachability.cache;
        let faults = [a, b, ab, ba].iter().any(|outcome| {
            outcome.effect.fault.is_some() || cache.cached_offers(outcome.process).fault.is_some()
        });
        !faults
            && (ab.process == ba.process
                || self.representative_of(one, ab.process)
                    == self.representative_of(one, ba.process))
            && self.have_same_effects(a, ba)
            && self.have_same_effects(b, ab)
            && !(self.has_ordered_label(a) && self.has_ordered_label(b))
            && !self.share_link(a, b)
    }

    /// Whether two steps of a node send over the same FIFO link, where their order matters.
    fn share_link(&self, one: &Outcome, other: &Outcome) -> bool {
        let cache = &self.reachability.cache;
        let links = |outcome: &Outcome| -> BTreeSet<NodeId> {
            let linked = outcome
                .effect
                .flights
                .iter()
                .filter(|flight| cache.link_sender(**flight).is_some());
            linked.map(|flight| cache.destination(*flight)).collect()
        };
        self.links == Links::Fifo && !links(one).is_disjoint(&links(other))
    }

    /// Returns the representative of the bisimulation class of `process` at the receiver of
    /// `message`. Without a quotient, returns `process`.
    fn representative_of(&self, message: MessageId, process: ProcessId) -> ProcessId {
        let node = self.reachability.cache.destination(message);
        match &self.quotient {
            Some(quotient) => quotient
                .representative_id(node, process)
                .expect("both come from one local analysis"),
            None => process,
        }
    }

    /// Whether two steps send the same messages and have the same visible labels.
    fn have_same_effects(&self, one: &Outcome, other: &Outcome) -> bool {
        if Arc::ptr_eq(&one.effect, &other.effect) {
            return true;
        }
        let sorted = |outcome: &Outcome| {
            let mut flights = outcome.effect.flights.clone();
            if self.links == Links::Unordered {
                flights.sort_unstable();
            }
            flights
        };
        let seen = |outcome: &Outcome| -> Vec<LabelId> {
            let labels = outcome.effect.labels.iter().copied();
            labels.filter(|label| self.order[*label] != Visibility::Unseen).collect()
        };
        sorted(one) == sorted(other) && seen(one) == seen(other)
    }

    /// Returns whether the step has a label whose order relative to other labels matters.
    fn has_ordered_label(&self, outcome: &Outcome) -> bool {
        outcome.effect.labels.iter().any(|label| self.order[*label] >= Visibility::Local)
    }
}

/// Replaces the relation `rows`, given as a bit matrix, by its transitive closure.
fn close_transitively(rows: &mut [FixedBitSet]) {
    // S. Warshall, "A theorem on Boolean matrices", 1962.
    for through in 0..rows.len() {
        let reached = rows[through].clone();
        for row in rows.iter_mut().filter(|row| row.contains(through)) {
            row.union_with(&reached);
        }
    }
}
