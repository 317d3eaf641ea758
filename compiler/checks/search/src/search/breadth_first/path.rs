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
    /// The choices from the initial state to the state `at`, and the choice of the event `last`
    /// there; `None` if a process is not deterministic.
    pub(super) fn path(&self, at: StateId, last: Option<EventId>) -> Option<Vec<Choice<P::Msg>>> {
        let parent = |id: &StateId| (*id != self.first).then(|| self.visited.parent(*id));
        let mut ids: Vec<_> = std::iter::successors(Some(at), parent).collect();
        ids.reverse();
        let steps = ids.iter().zip(ids.iter().skip(1));
        let events = steps.map(|(from, to)| self.events(*from, *to)).collect::<Option<Vec<_>>>()?;
        let events = events.concat();
        let mut row = self.without_stage(&self.visited.row(self.first)).to_vec();
        let mut choices = Vec::with_capacity(ids.len());
        for event in self.ordered(events, &row) {
            let after = self.after(&row, event)?;
            choices.push(self.choice(&row, event, &after)?);
            row = after;
        }
        if let Some(last) = last {
            let event = self.collapsed.event(last);
            if self.transactions.is_some() {
                let node = self.cache.destination(event.pending);
                let before = self.within(node, at, &row, |_, event| event == last)?;
                for event in before.into_iter().filter(|event| *event != last) {
                    let after = self.after(&row, event)?;
                    choices.push(self.choice(&row, event, &after)?);
                    row = after;
                }
            }
            choices.push(self.cache.chosen(event.kind, event.pending));
        }
        Some(choices)
    }

    /// A row without the stage that a witness search appends.
    fn without_stage<'r>(&self, row: &'r [u32]) -> &'r [u32] {
        if self.witness_search.is_some() { &row[..row.len() - 1] } else { row }
    }

    /// The events that lead from one state to another.
    fn events(&self, source: StateId, to: StateId) -> Option<Vec<EventId>> {
        let from = &*self.visited.row(source);
        let to = &*self.visited.row(to);
        let stage = |row: &[u32]| row[row.len() - 1];
        let has_seen = |event: EventId| {
            let leads = |witness_search: &WitnessSearch| {
                let mut after = Vec::new();
                witness_search.after(
                    stage(from),
                    self.labels(event),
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
            let mut nodes = self.collapsed.nodes_of(from);
            return nodes.find_map(|(node, _)| self.within(node, source, from, is_it));
        }
        let mut found = Successors::default();
        self.collapsed.successors(from, &mut found);
        let mut rows = found.rows.chunks_exact(from.len()).zip(&found.events);
        rows.find(|(row, event)| is_it(row, **event)).map(|(_, event)| vec![*event])
    }

    /// The shortest sequence of events of one node that ends as `is_last` requires. Only the last
    /// event may change anything outside the node, or the stage that the state `source` has.
    fn within(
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
                witness_search.ignores(stage, self.labels(event), self.observer.rules())
            })
        };
        let mut passed = vec![(first.to_vec(), Vec::new())];
        let mut seen = BTreeSet::from([component(first)]);
        let mut at = 0;
        while let Some((row, events)) = passed.get(at).cloned() {
            let mut found = Successors::default();
            self.collapsed.successors_at(node, &row, &mut found);
            for (row, event) in found.rows.chunks_exact(row.len()).zip(&found.events) {
                let events = || [&events[..], &[*event]].concat();
                if is_last(row, *event) {
                    return Some(events());
                }
                let is_inside = self.collapsed.stays_inside(self.collapsed.event(*event));
                if is_inside && keeps_stage(*event) && seen.insert(component(row)) {
                    passed.push((row.to_vec(), events()));
                }
            }
            at += 1;
        }
        None
    }

    fn labels(&self, event: EventId) -> &[LabelId] {
        self.collapsed.labels(self.collapsed.event(event))
    }

    /// The state after an event.
    fn after(&self, row: &[u32], event: EventId) -> Option<Vec<u32>> {
        let mut found = Successors::default();
        self.collapsed.successors(row, &mut found);
        let mut rows = found.rows.chunks_exact(row.len()).zip(&found.events);
        rows.find(|(_, other)| **other == event).map(|(row, _)| row.to_vec())
    }

    /// The same events, where neighbours that commute are sorted.
    fn ordered(&self, mut events: Vec<EventId>, first: &[u32]) -> Vec<EventId> {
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
                if key(other) < key(one) && self.commute(&row, one, other) {
                    events.swap(at - 1, at);
                    is_done = false;
                }
                let after = self.after(&row, events[at - 1]);
                row = after.expect("these events can happen one after the other");
            }
        }
        events
    }

    /// Whether two events commute in a state.
    fn commute(&self, row: &[u32], one: EventId, other: EventId) -> bool {
        let both = |one, other| self.after(row, one).and_then(|row| self.after(&row, other));
        let is_seen = !self.labels(one).is_empty() && !self.labels(other).is_empty();
        !is_seen && both(other, one).is_some_and(|after| Some(after) == both(one, other))
    }

    /// The choice of an event that leads from a state to the state `after`; `None` if the process
    /// does not repeat its step.
    fn choice(&self, row: &[u32], number: EventId, after: &[u32]) -> Option<Choice<P::Msg>> {
        let event = self.collapsed.event(number);
        let node = self.cache.destination(event.pending);
        let process = |row| {
            let component = component_at(row, node.column());
            NodeState::of(self.collapsed.component(node, component)).process()
        };
        let repeats = || {
            let result = self.collapsed.fault(number).map_or(Ok(process(after)), Err);
            self.cache.repeats_step(process(row), event.pending, result)
        };
        let is_sure = !event.kind.is_step() || repeats();
        is_sure.then(|| self.cache.chosen(event.kind, event.pending))
    }
}
