//! Paths to states.
//!
//! For each state, a search stores its parent: the state from which it was first reached. The event
//! between them is found by computing the successors of the parent again. Independent events are
//! then sorted by node and message: the path is easier to follow, and does not depend on which of
//! several equivalent paths the search took.

use std::collections::BTreeSet;

use evc_runtime::Process;

use super::Search;
use crate::ids::{EventId, LabelId, NodeId, NodeState, component_at};
use crate::search::shard::StateId;
use crate::search::witness::WitnessSearch;
use crate::space::collapse::Successors;
use crate::system::Choice;

impl<P: Process> Search<'_, P> {
    /// Returns the choices that lead from the initial state to the state `at`, followed by the
    /// choice of the event `last`. Returns `None` if a process turns out not to be deterministic.
    pub(super) fn choices_leading_to(
        &self,
        at: StateId,
        last: Option<EventId>,
    ) -> Option<Vec<Choice<P::Msg>>> {
        let parent = |id: &StateId| (*id != self.first).then(|| self.visited.parent(*id));
        let mut ids: Vec<_> = std::iter::successors(Some(at), parent).collect();
        ids.reverse();
        let steps = ids.iter().zip(ids.iter().skip(1));
        let events =
            steps.map(|(from, to)| self.events_between(*from, *to)).collect::<Option<Vec<_>>>()?;
        let events = events.concat();
        let mut row = self.without_stage(&self.visited.row(self.first)).to_vec();
        let mut choices = Vec::with_capacity(ids.len());
        for event in self.sort_commuting_events(events, &row) {
            let after = self.row_after_event(&row, event)?;
            choices.push(self.confirmed_choice(&row, event, &after)?);
            row = after;
        }
        if let Some(last) = last {
            let event = self.collapsed.event(last);
            if self.transactions.is_some() {
                let node = self.cache.destination(event.pending);
                let before =
                    self.find_transaction_events(node, at, &row, |_, event| event == last)?;
                for event in before.into_iter().filter(|event| *event != last) {
                    let after = self.row_after_event(&row, event)?;
                    choices.push(self.confirmed_choice(&row, event, &after)?);
                    row = after;
                }
            }
            choices.push(self.cache.choice_for(event.kind, event.pending));
        }
        Some(choices)
    }

    /// Returns `row` without the stage that a witness search appends to it.
    fn without_stage<'r>(&self, row: &'r [u32]) -> &'r [u32] {
        if self.witness_search.is_some() { &row[..row.len() - 1] } else { row }
    }

    /// Finds the events that lead from the state `source` to its successor `to`. That is a single
    /// event, unless the search uses transactions.
    fn events_between(&self, source: StateId, to: StateId) -> Option<Vec<EventId>> {
        let from = &*self.visited.row(source);
        let to = &*self.visited.row(to);
        let stage = |row: &[u32]| row[row.len() - 1];
        let has_seen = |event: EventId| {
            let leads = |witness_search: &WitnessSearch| {
                let mut after = Vec::new();
                witness_search.compute_next_stages(
                    stage(from),
                    self.event_labels(event),
                    self.observer.rules(),
                    &mut after,
                );
                after.contains(&stage(to))
            };
            self.witness_search.as_ref().is_none_or(leads)
        };
        let is_it = |row: &[u32], event: EventId| {
            self.without_stage(row) == self.without_stage(to) && has_seen(event)
        };
        if self.transactions.is_some() {
            let mut nodes = self.collapsed.node_components(from);
            return nodes
                .find_map(|(node, _)| self.find_transaction_events(node, source, from, is_it));
        }
        let mut found = Successors::default();
        self.collapsed.append_successors(from, &mut found);
        let mut rows = found.rows.chunks_exact(from.len()).zip(&found.events);
        rows.find(|(row, event)| is_it(row, **event)).map(|(_, event)| vec![*event])
    }

    /// Returns the shortest sequence of events at `node`, from the row `first`, whose final row and
    /// event satisfy `is_last`. Only the last event may change anything outside the node, or the
    /// stage of the state `source`.
    fn find_transaction_events(
        &self,
        node: NodeId,
        source: StateId,
        first: &[u32],
        is_last: impl Fn(&[u32], EventId) -> bool,
    ) -> Option<Vec<EventId>> {
        let component = |row: &[u32]| component_at(row, node.column());
        let keeps_stage = |event: EventId| {
            self.witness_search.as_ref().is_none_or(|witness_search| {
                let stage = *self.visited.row(source).last().expect("a row ends with its stage");
                witness_search.ignores_labels(
                    stage,
                    self.event_labels(event),
                    self.observer.rules(),
                )
            })
        };
        let mut passed = vec![(first.to_vec(), Vec::new())];
        let mut seen = BTreeSet::from([component(first)]);
        let mut at = 0;
        while let Some((row, events)) = passed.get(at).cloned() {
            let mut found = Successors::default();
            self.collapsed.append_successors_at(node, &row, &mut found);
            for (row, event) in found.rows.chunks_exact(row.len()).zip(&found.events) {
                let events = || [&events[..], &[*event]].concat();
                if is_last(row, *event) {
                    return Some(events());
                }
                let is_inside = self.collapsed.is_node_local(self.collapsed.event(*event));
                if is_inside && keeps_stage(*event) && seen.insert(component(row)) {
                    passed.push((row.to_vec(), events()));
                }
            }
            at += 1;
        }
        None
    }

    fn event_labels(&self, event: EventId) -> &[LabelId] {
        self.collapsed.labels(self.collapsed.event(event))
    }

    /// Returns the row that `event` leads to from `row`, or `None` if the event is not enabled
    /// there.
    fn row_after_event(&self, row: &[u32], event: EventId) -> Option<Vec<u32>> {
        let mut found = Successors::default();
        self.collapsed.append_successors(row, &mut found);
        let mut rows = found.rows.chunks_exact(row.len()).zip(&found.events);
        rows.find(|(_, other)| **other == event).map(|(row, _)| row.to_vec())
    }

    /// Sorts `events` by kind and message, swapping only neighbours that commute. `first` is the
    /// row in which the events begin.
    fn sort_commuting_events(&self, mut events: Vec<EventId>, first: &[u32]) -> Vec<EventId> {
        let key = |event: EventId| {
            let event = self.collapsed.event(event);
            (event.kind, event.pending)
        };
        let mut is_done = false;
        while !is_done {
            is_done = true;
            let mut row = first.to_vec();
            for at in 1..events.len() {
                let one = events[at - 1];
                let other = events[at];
                if key(other) < key(one) && self.events_commute(&row, one, other) {
                    events.swap(at - 1, at);
                    is_done = false;
                }
                let after = self.row_after_event(&row, events[at - 1]);
                row = after.expect("these events can happen one after the other");
            }
        }
        events
    }

    /// Returns whether `one` and `other` lead from `row` to the same state in either order. Two
    /// events that both have labels never count as commuting.
    fn events_commute(&self, row: &[u32], one: EventId, other: EventId) -> bool {
        let both = |one, other| {
            self.row_after_event(row, one).and_then(|row| self.row_after_event(&row, other))
        };
        let is_seen = !self.event_labels(one).is_empty() && !self.event_labels(other).is_empty();
        !is_seen && both(other, one).is_some_and(|after| Some(after) == both(one, other))
    }

    /// Returns the choice for the event `number`, which leads from `row` to `after`. Runs the
    /// process step again, and returns `None` if its result differs.
    fn confirmed_choice(
        &self,
        row: &[u32],
        number: EventId,
        after: &[u32],
    ) -> Option<Choice<P::Msg>> {
        let event = self.collapsed.event(number);
        let node = self.cache.destination(event.pending);
        let process = |row| {
            let component = component_at(row, node.column());
            NodeState::from_component(self.collapsed.component(node, component)).process()
        };
        let repeats = || {
            let result = self.collapsed.fault(number).map_or(Ok(process(after)), Err);
            self.cache.is_step_reproducible(process(row), event.pending, result)
        };
        let is_sure = !event.kind.is_step() || repeats();
        is_sure.then(|| self.cache.choice_for(event.kind, event.pending))
    }
}
