//! The work of one thread: the successors of some states, with their marks.

use std::ops::Range;

use crate::ids::{EventId, LabelId, MessageId};
use crate::observer::Monitor;
use crate::property::Faults;
use crate::reduce::saturation::prune_by_saturation;
use crate::reduce::symmetry::orbits::Orbits;
use crate::reduce::transactions::{Transactions, View};
use crate::report::{Coverage, Violation};
use crate::search::partition::Partition;
use crate::search::shard::{Batch, StateId, StateSize, append_marks};
use crate::search::visited::{SHARDS, Visited, split_state_id};
use crate::search::witness::{Goal, WitnessSearch};
use crate::space::collapse::{
    CollapsedStates, Missing, MissingEntry, Successors, retain_choices_for,
};

/// A state to expand.
#[derive(Clone, Copy)]
pub(crate) struct Source {
    pub(crate) state: StateId,
    /// The message whose choices are an ample set; `None` if all choices are needed.
    pub(crate) only: Option<MessageId>,
}

/// The read-only data with which a thread expands states.
#[derive(Clone, Copy)]
pub(crate) struct ExpansionContext<'a> {
    pub(crate) collapsed: &'a CollapsedStates,
    pub(crate) visited: &'a Visited,
    pub(crate) rules: &'a Monitor,
    pub(crate) faults: Faults,
    /// The number of states in each shard before the current depth, and including it.
    pub(crate) level: &'a ([u32; SHARDS], [u32; SHARDS]),
    /// The violation that a witness search looks for.
    pub(crate) witness_search: Option<&'a WitnessSearch>,
    /// The automorphisms, if symmetry reduction is used.
    pub(crate) orbits: Option<&'a Orbits>,
    /// The transactions, if each counts as one step.
    pub(crate) transactions: Option<&'a Transactions>,
    /// Whether saturation prunes the steps that only add or remove messages.
    pub(crate) saturates: bool,
}

impl ExpansionContext<'_> {
    /// Returns the marks of the state `source`, or its stage in a witness search.
    pub(crate) fn marks_or_stage(&self, source: StateId) -> View {
        match self.witness_search {
            Some(_) => {
                self.visited.row(source).last().map(|stage| u64::from(*stage)).into_iter().collect()
            }
            None => self.visited.marks(source).to_vec(),
        }
    }
}

/// The successors of some states. Each thread writes to its own batch all the time, so no two
/// batches share a cache line.
#[derive(Default)]
#[repr(align(128))]
pub(crate) struct SuccessorBatch {
    pub(crate) found: Successors,
    from: Vec<StateId>,
    marks: Vec<u64>,
    pub(super) partition: Partition,
    /// The states in which only an ample subset of the choices was taken.
    pub(crate) reduced: Vec<StateId>,
    /// Whether saturation has left out a step.
    pub(crate) is_saturated: bool,
    /// The numbers of transitions, run-time errors and quiescent states, counted only for states
    /// that are explored for the first time.
    pub(crate) tally: Coverage,
    /// The first violation: its state and event.
    pub(crate) bad_step: Option<(StateId, EventId, Violation)>,
    /// A buffer for a row, or for stages.
    buffer: Vec<u32>,
    /// A buffer for the marks after an event.
    followed: Vec<u64>,
}

impl SuccessorBatch {
    /// Removes everything but keeps the memory.
    pub(crate) fn clear(&mut self) {
        self.found.rows.clear();
        self.found.events.clear();
        self.found.missing.clear();
        self.from.clear();
        self.marks.clear();
        self.partition.clear();
        self.reduced.clear();
        self.is_saturated = false;
        self.tally = Coverage::default();
        self.bad_step = None;
    }

    /// The number of successors.
    pub(crate) fn len(&self) -> usize {
        self.from.len()
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        // The partition has a copy of all but the events.
        let numbers = 2 * (self.found.rows.len() + self.from.len()) + self.found.events.len();
        // Vectors double when they grow.
        2 * (numbers * size_of::<u32>() + 2 * size_of_val(&self.marks[..])) as u64
    }

    /// Returns the successors as a `Batch` of rows, parents and marks.
    pub(crate) fn as_batch(&self, StateSize { width, words }: StateSize) -> Batch<'_> {
        Batch { width, words, rows: &self.found.rows, from: &self.from, marks: &self.marks }
    }

    /// Groups the successors by their shards, so that threads can add them.
    pub(crate) fn group_by_shard(&mut self, size: StateSize) {
        let mut partition = std::mem::take(&mut self.partition);
        partition.fill(self.as_batch(size));
        self.partition = partition;
    }

    /// Appends the successors of a state to this batch, with all reductions applied. If cache
    /// entries are missing, undoes the expansion and returns these entries.
    pub(crate) fn expand_state(
        &mut self,
        Source { state: source, only }: Source,
        context: ExpansionContext<'_>,
    ) -> Vec<Missing> {
        let row = &*context.visited.row(source);
        let width = row.len();
        let start = self.len();
        match context.transactions {
            None => context.collapsed.append_successors(row, &mut self.found),
            Some(known) => known.append_successors(
                context.collapsed,
                row,
                &context.marks_or_stage(source),
                &mut self.found,
            ),
        }
        if context.rules.is_lazy() && self.found.missing.is_empty() {
            self.find_missing_stages(row, start, context);
        }
        if !self.found.missing.is_empty() {
            self.found.rows.truncate(start * width);
            self.found.events.truncate(start);
            return std::mem::take(&mut self.found.missing);
        }
        let (shard, number) = split_state_id(source);
        let is_new = number >= context.level.0[shard];
        if let Some(only) = only {
            let is_ample =
                |batch: &mut Self| !batch.violates_cycle_proviso(start, width, context, only);
            if context.visited.is_reduced(source) || is_new && is_ample(self) {
                retain_choices_for(&mut self.found, start, width, context.collapsed, only);
                self.reduced.push(source);
            }
        }
        let quiescent = u64::from(self.found.events.len() == start);
        if context.saturates {
            let is_ignored = |labels: &[LabelId]| match context.witness_search {
                Some(witness_search) => {
                    witness_search.keeps_stage(row[width - 1], labels, context.rules)
                }
                None => context.rules.ignores_labels(labels, context.visited.marks(source)),
            };
            self.is_saturated |=
                prune_by_saturation(&mut self.found, start, row, context.collapsed, is_ignored);
        }
        match context.witness_search {
            Some(witness_search) => self.propagate_stages(source, start, context, witness_search),
            None => {
                let tally = self.propagate_marks(source, start, context);
                if is_new {
                    self.tally.transitions += tally.transitions;
                    self.tally.faults += tally.faults;
                }
            }
        }
        self.tally.quiescent +=
            if is_new || context.witness_search.is_some() { quiescent } else { 0 };
        Vec::new()
    }

    /// Propagates the marks of `source` to its successors, which begin at index `start`, and stops
    /// at the first violation. Returns the numbers of transitions and of run-time errors.
    fn propagate_marks(
        &mut self,
        source: StateId,
        start: usize,
        context: ExpansionContext<'_>,
    ) -> Coverage {
        let width = context.visited.state_size().width;
        let mut tally = Coverage::default();
        let before = context.visited.marks(source);
        let events = &self.found.events[start..];
        if context.orbits.is_none() && events.iter().all(|event| context.collapsed.is_plain(*event))
        {
            self.from.extend(events.iter().map(|_| source));
            for _ in events {
                append_marks(&mut self.marks, before);
            }
            return Coverage { transitions: events.len() as u64, ..tally };
        }
        let mut marks = std::mem::take(&mut self.followed);
        for at in start..self.found.events.len() {
            let number = self.found.events[at];
            let event = context.collapsed.event(number);
            tally.transitions += 1;
            tally.faults += u64::from(event.faults);
            if event.faults && context.faults == Faults::Violations {
                self.bad_step = Some((source, number, fault_violation(context.collapsed, number)));
            }
            let labels = context.collapsed.labels(event);
            if !labels.is_empty() {
                marks.clear();
                marks.extend_from_slice(before);
                for label in labels {
                    if let Some(bad) = context.rules.bad_transitions(*label, &marks).next() {
                        self.bad_step.get_or_insert((
                            source,
                            number,
                            Violation::BadTransition(bad),
                        ));
                    }
                    context.rules.update_marks(*label, &mut marks);
                }
            }
            if self.bad_step.is_some() {
                self.found.rows.truncate(at * width);
                self.found.events.truncate(at);
                break;
            }
            let marks = if labels.is_empty() { before } else { &marks };
            self.record_successor(at * width..at * width + width, source, marks, context);
        }
        self.followed = marks;
        tally
    }

    /// Reports as missing each automaton step that the successors of `row`, from index `start` on,
    /// need and that the observer has yet to compute.
    fn find_missing_stages(&mut self, row: &[u32], start: usize, context: ExpansionContext<'_>) {
        let stage = row[row.len() - 1];
        let Some((node, component)) = context.collapsed.node_components(row).next() else { return };
        for event in &self.found.events[start..] {
            for label in context.collapsed.labels(context.collapsed.event(*event)) {
                if !context.rules.knows_step(stage, *label) {
                    let what = MissingEntry::Stage(stage, *label);
                    self.found.missing.push(Missing { column: node.column(), component, what });
                }
            }
        }
    }

    /// Records the parent and the marks of the successor that occupies the range `row`. With
    /// symmetry reduction, first replaces the successor by its canonical representative.
    #[inline(always)]
    fn record_successor(
        &mut self,
        row: Range<usize>,
        from: StateId,
        marks: &[u64],
        context: ExpansionContext<'_>,
    ) {
        let row = &mut self.found.rows[row];
        let canonicalize = |orbits: &'_ Orbits| orbits.images.canonicalize(row, &mut self.buffer);
        let automorphism = context.orbits.and_then(canonicalize);
        match context.orbits.zip(automorphism) {
            Some((orbits, automorphism)) => {
                orbits.append_mark_images(automorphism, marks, &mut self.marks)
            }
            None => append_marks(&mut self.marks, marks),
        }
        self.from.push(from);
    }

    /// Sets the stages of the successors from index `start` on for a witness search, with one copy
    /// of a successor for each possible stage. Stops at the step that is the sought violation.
    fn propagate_stages(
        &mut self,
        source: StateId,
        start: usize,
        ExpansionContext { collapsed, rules, orbits, faults, .. }: ExpansionContext<'_>,
        witness_search: &WitnessSearch,
    ) {
        let width = collapsed.witness_width();
        let mut rows = self.found.rows.split_off(start * width);
        if let Some(orbits) = orbits {
            // With stages, automorphisms change no label.
            for row in rows.chunks_exact_mut(width) {
                orbits.images.canonicalize(row, &mut self.buffer);
            }
        }
        let events = self.found.events.split_off(start);
        for (row, number) in rows.chunks_exact(width).zip(events) {
            let event = collapsed.event(number);
            let stage = row[width - 1];
            let row = &row[..width - 1];
            let labels = collapsed.labels(event);
            self.tally.transitions += 1;
            self.tally.faults += u64::from(event.faults);
            let is_fault = event.faults && faults == Faults::Violations && rules.has_stages();
            if is_fault || witness_search.is_goal_step(stage, labels, event.faults, rules) {
                let bad_step = match witness_search.goal {
                    Goal::BadTransition(bad_transition) => Violation::BadTransition(bad_transition),
                    Goal::Refusal if !is_fault => Violation::Refusal,
                    Goal::Fault | Goal::Refusal => fault_violation(collapsed, number),
                    Goal::Illegitimate => unreachable!("that goal is no step"),
                };
                self.bad_step = Some((source, number, bad_step));
                return;
            }
            witness_search.compute_next_stages(stage, labels, rules, &mut self.buffer);
            for index in 0..self.buffer.len() {
                self.found.rows.extend_from_slice(row);
                self.found.rows.push(self.buffer[index]);
                self.found.events.push(number);
                self.from.push(source);
            }
        }
    }

    /// Returns whether a choice for the message `only` leads to a state at the current or an
    /// earlier depth. If so, these choices are not an ample set, because the other choices could be
    /// postponed for ever (the cycle proviso).
    fn violates_cycle_proviso(
        &mut self,
        start: usize,
        width: usize,
        context: ExpansionContext<'_>,
        only: MessageId,
    ) -> bool {
        let rows = self.found.rows.chunks_exact(width).zip(&self.found.events).skip(start);
        let mut chosen = rows.filter(|(_, event)| context.collapsed.event(**event).pending == only);
        chosen.any(|(row, _)| {
            let mut row = row.to_vec();
            context
                .orbits
                .and_then(|orbits| orbits.images.canonicalize(&mut row, &mut self.buffer));
            let (shard, number) = match context.visited.find(&row) {
                Some(id) => split_state_id(id),
                None => return false,
            };
            number < context.level.1[shard]
        })
    }
}

/// Returns the violation for `event`, whose step must have failed at run time.
fn fault_violation(collapsed: &CollapsedStates, event: EventId) -> Violation {
    Violation::Fault(collapsed.fault(event).expect("a step that faults has a fault").clone())
}
