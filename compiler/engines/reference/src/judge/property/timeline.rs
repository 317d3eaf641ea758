//! Computes the sequence of values that each node has for the binders of a global property.
//!
//! A node has the values of its current states: at first the initial values, and then the values
//! after its latest event. A node that is down keeps them until it restarts.

use std::collections::BTreeSet;

use evc_runtime::{Header, Loc};

use super::placed::Placed;
use crate::equality::structure;
use crate::judge::{Decided, Judge, WORK_OF_CLASS};
use crate::meaning::{Bag, Form};
use crate::past::{Here, Past};
use crate::stack;

/// The sequence of values that a node has during a run.
pub(super) struct Timeline {
    pub(super) node: Loc,
    pub(super) changes: Vec<Change>,
}

impl Timeline {
    /// The timeline of a node whose values never change.
    pub(super) fn constant(node: Loc, values: Vec<Bag>) -> Self {
        Self { node, changes: vec![Change { event: None, time: None, values }] }
    }
}

/// The values of a node from some time on.
pub(super) struct Change {
    /// The event that produced the values, or `None` for the values after a start or restart.
    pub(super) event: Option<usize>,
    /// The time of the change, or `None` for the initial values.
    pub(super) time: Option<Time>,
    /// The values for each binder that is about states.
    pub(super) values: Vec<Bag>,
}

/// The time of a change. A log orders only events, and a restart need not be an event.
#[derive(Clone, Copy)]
pub(super) struct Time {
    /// The step in the trace.
    pub(super) step: u64,
    /// `from` is the node's last event at or before the change, and `until` its first event at or
    /// after it.
    pub(super) from: Option<usize>,
    pub(super) until: Option<usize>,
}

impl Judge<'_> {
    /// Returns the timeline of each node that a binder covers. An event counts as a change if it
    /// changes a value, or if it is at one of the `steps` at which undelivered messages change. Any
    /// node can take such a step.
    pub(super) fn build_timelines(
        &mut self,
        placed: &[Placed<'_>],
        steps: &BTreeSet<u64>,
    ) -> Decided<Vec<Timeline>> {
        let mut nodes: BTreeSet<Loc> =
            placed.iter().flat_map(|it| it.nodes.keys()).copied().collect();
        if !steps.is_empty() {
            nodes.extend(self.run.nodes());
        }
        nodes.into_iter().map(|node| self.build_timeline(placed, node, steps)).collect()
    }

    /// Returns the timelines like [`Self::build_timelines`], but with foreign states frozen at
    /// their initial values.
    pub(super) fn timelines_without_foreign_states(
        &mut self,
        placed: &[Placed<'_>],
        steps: &BTreeSet<u64>,
    ) -> Decided<Vec<Timeline>> {
        let freeze = |past: &Past| {
            let placements = placed.iter().filter_map(|it| it.nodes.get(&past.loc));
            let foreign = placements.flat_map(|placement| placement.foreign_states.keys());
            past.with_frozen_states(foreign.copied().collect())
        };
        let frozen = self.pasts.iter().map(freeze).collect();
        let pasts = std::mem::replace(&mut self.pasts, frozen);
        let timelines = self.build_timelines(placed, steps);
        self.pasts = pasts;
        timelines
    }

    /// Returns the timeline of `node`: its initial values, then its values after each event or
    /// restart that counts as a change.
    fn build_timeline(
        &mut self,
        placed: &[Placed<'_>],
        node: Loc,
        steps: &BTreeSet<u64>,
    ) -> Decided<Timeline> {
        let run = self.run;
        let first = self.binder_values_at(placed, node, None)?;
        let start = |time| Change { event: None, time, values: first.clone() };
        let mut changes = vec![start(None)];
        let mut fresh_starts = run.fresh_starts(node).peekable();
        let mut last = None;
        for at in run.events_of(node) {
            let event = run.event(at);
            while let Some(step) = fresh_starts.next_if(|step| *step < event.step) {
                // In a log, one line stands for a restart and its boot.
                let past = self.pasts.get_mut(event.life).expect("each event has a life");
                let order = past.full_order();
                let boots =
                    past.message_at(&order, 0).is_some_and(|msg| msg.header == Header::boot());
                let from = if boots { Some(at) } else { last };
                changes.push(start(Some(Time { step, from, until: Some(at) })));
            }
            let values = self.binder_values_at(placed, node, Some(at))?;
            last = Some(at);
            let time = Time { step: event.step, from: last, until: last };
            changes.push(Change { event: last, time: Some(time), values });
        }
        let late_starts = fresh_starts.map(|step| Time { step, from: last, until: None });
        changes.extend(late_starts.map(|time| start(Some(time))));
        changes.dedup_by(|later, earlier| {
            let changes_messages = later.time.is_some_and(|time| steps.contains(&time.step));
            !changes_messages && earlier.values.iter().zip(&later.values).all(are_equal)
        });
        Ok(Timeline { node, changes })
    }

    /// Returns the values of `node` for each binder after `event`, or its initial values if `event`
    /// is `None`.
    fn binder_values_at(
        &mut self,
        placed: &[Placed<'_>],
        node: Loc,
        event: Option<usize>,
    ) -> Decided<Vec<Bag>> {
        let mut values = Vec::new();
        for Placed { class, nodes, .. } in placed {
            values.push(match event {
                _ if !nodes.contains_key(&node) => [].into(),
                None => self.initial_values(class, node)?,
                Some(at) => {
                    stack::spend_work(WORK_OF_CLASS);
                    let event = self.run.event(at);
                    let past = self.pasts.get_mut(event.life).expect("each event has a life");
                    let order = past.full_order();
                    let mut here = Here { reference: self.reference, past };
                    match &class.form {
                        Form::State(_, state) => {
                            here.states_after(state, class, &order, event.place)?
                        }
                        _ => here.class_values(class, &order, event.place)?,
                    }
                }
            });
        }
        Ok(values)
    }
}

/// Whether two bags are known to have the same values, in the same order.
pub(super) fn are_equal((one, other): (&Bag, &Bag)) -> bool {
    let is_equal = |(one, other)| structure(one).is_some_and(|one| Some(one) == structure(other));
    one.len() == other.len() && one.iter().zip(other.iter()).all(is_equal)
}
