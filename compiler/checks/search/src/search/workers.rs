//! The work of one thread: the successors of some states, with their marks.

use std::ops::Range;

use crate::ids::{EventId, LabelId, MessageId};
use crate::observer::Monitor;
use crate::property::Faults;
use crate::reduce::saturation::saturate;
use crate::reduce::symmetry::orbits::Orbits;
use crate::reduce::transactions::{Transactions, View};
use crate::report::{Coverage, Violation};
use crate::search::partition::Partition;
use crate::search::shard::{Batch, StateId, StateSize, append_marks};
use crate::search::visited::{SHARDS, Visited, locate};
use crate::search::witness::{Goal, WitnessSearch};
use crate::space::collapse::{CollapsedStates, Missing, MissingEntry, Successors, keep};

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
    /// Whether steps that only add or remove messages are saturated.
    pub(crate) saturates: bool,
}

impl ExpansionContext<'_> {
    /// The marks of the paths to a state.
    pub(crate) fn view(&self, source: StateId) -> View {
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
    /// The states of which only some choices were taken.
    pub(crate) reduced: Vec<StateId>,
    /// Whether saturation has left out a step.
    pub(crate) is_saturated: bool,
    /// The transitions, faults and quiescent states among those explored for the first time.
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

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        // The partition has a copy of all but the events.
        let numbers = 2 * (self.found.rows.len() + self.from.len()) + self.found.events.len();
        // Vectors double when they grow.
        2 * (numbers * size_of::<u32>() + 2 * size_of_val(&self.marks[..])) as u64
    }

    /// The successors.
    pub(crate) fn states(&self, StateSize { width, words }: StateSize) -> Batch<'_> {
        Batch { width, words, rows: &self.found.rows, from: &self.from, marks: &self.marks }
    }

    /// Groups the successors by their shards, so that threads can add them.
    pub(crate) fn partition(&mut self, size: StateSize) {
        let mut partition = std::mem::take(&mut self.partition);
        partition.fill(self.states(size));
        self.partition = partition;
    }

    /// Explores a state. If cache entries are missing, undoes the expansion and returns the missing
    /// entries.
    pub(crate) fn explore(
        &mut self,
        Source { state: source, only }: Source,
        context: ExpansionContext<'_>,
    ) -> Vec<Missing> {
        let row = &*context.visited.row(source);
        let width = row.len();
        let start = self.len();
        match context.transactions {
            None => context.collapsed.successors(row, &mut self.found),
            Some(known) => {
                known.successors(context.collapsed, row, &context.view(source), &mut self.found)
            }
        }
        if context.rules.is_lazy() && self.found.missing.is_empty() {
            self.find_missing_stages(row, start, context);
        }
        if !self.found.missing.is_empty() {
            self.found.rows.truncate(start * width);
            self.found.events.truncate(start);
            return std::mem::take(&mut self.found.missing);
        }
        let (shard, number) = locate(source);
        let is_new = number >= context.level.0[shard];
        if let Some(only) = only {
            let is_ample = |batch: &mut Self| !batch.comes_back(start, width, context, only);
            if context.visited.is_reduced(source) || is_new && is_ample(self) {
                keep(&mut self.found, start, width, context.collapsed, only);
                self.reduced.push(source);
            }
        }
        let quiescent = u64::from(self.found.events.len() == start);
        if context.saturates {
            let is_ignored = |labels: &[LabelId]| match context.witness_search {
                Some(witness_search) => witness_search.keeps(row[width - 1], labels, context.rules),
                None => context.rules.ignores(labels, context.visited.marks(source)),
            };
            self.is_saturated |=
                saturate(&mut self.found, start, row, context.collapsed, is_ignored);
        }
        match context.witness_search {
            Some(witness_search) => self.follow(source, start, context, witness_search),
            None => {
                let tally = self.mark(source, start, context);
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

    /// Passes the marks of a state on to its successors, which begin at `start`, up to a violation.
    /// Counts the transitions and their faults.
    fn mark(&mut self, source: StateId, start: usize, context: ExpansionContext<'_>) -> Coverage {
        let width = context.visited.size().width;
        let mut tally = Coverage::default();
        let before = context.visited.marks(source);
        let events = &self.found.events[start..];
        if context.orbits.is_none() && events.iter().all(|event| context.collapsed.is_plain(*event))
        {
            self.from.extend(events.iter().map(|_| source));
            events.iter().for_each(|_| append_marks(&mut self.marks, before));
            return Coverage { transitions: events.len() as u64, ..tally };
        }
        let mut marks = std::mem::take(&mut self.followed);
        for at in start..self.found.events.len() {
            let number = self.found.events[at];
            let event = context.collapsed.event(number);
            tally.transitions += 1;
            tally.faults += u64::from(event.faults);
            if event.faults && context.faults == Faults::Violations {
                self.bad_step = Some((source, number, fault(context.collapsed, number)));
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
                    context.rules.follow(*label, &mut marks);
                }
            }
            if self.bad_step.is_some() {
                self.found.rows.truncate(at * width);
                self.found.events.truncate(at);
                break;
            }
            let marks = if labels.is_empty() { before } else { &marks };
            self.reach(at * width..at * width + width, source, marks, context);
        }
        self.followed = marks;
        tally
    }

    /// Records for which successors of a state the observer still has to compute the stage.
    fn find_missing_stages(&mut self, row: &[u32], start: usize, context: ExpansionContext<'_>) {
        let stage = row[row.len() - 1];
        let Some((node, component)) = context.collapsed.nodes_of(row).next() else { return };
        for event in &self.found.events[start..] {
            for label in context.collapsed.labels(context.collapsed.event(*event)) {
                if !context.rules.knows_step(stage, *label) {
                    let what = MissingEntry::Stage(stage, *label);
                    self.found.missing.push(Missing { column: node.column(), component, what });
                }
            }
        }
    }

    /// Records a successor, or its representative if symmetry reduction is used.
    #[inline(always)]
    fn reach(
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
            Some((orbits, automorphism)) => orbits.mark(automorphism, marks, &mut self.marks),
            None => append_marks(&mut self.marks, marks),
        }
        self.from.push(from);
    }

    /// For a witness search, adds the stages to the successors.
    fn follow(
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
            if is_fault || witness_search.is_over(stage, labels, event.faults, rules) {
                let bad_step = match witness_search.goal {
                    Goal::BadTransition(bad_transition) => Violation::BadTransition(bad_transition),
                    Goal::Refusal if !is_fault => Violation::Refusal,
                    Goal::Fault | Goal::Refusal => fault(collapsed, number),
                    Goal::Illegitimate => unreachable!("that goal is no step"),
                };
                self.bad_step = Some((source, number, bad_step));
                return;
            }
            witness_search.after(stage, labels, rules, &mut self.buffer);
            for index in 0..self.buffer.len() {
                self.found.rows.extend_from_slice(row);
                self.found.rows.push(self.buffer[index]);
                self.found.events.push(number);
                self.from.push(source);
            }
        }
    }

    /// Whether one of the choices for `only` leads to a state that the search has left. Then these
    /// choices are no ample set (the cycle proviso), because the others could be postponed for
    /// ever.
    fn comes_back(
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
                Some(id) => locate(id),
                None => return false,
            };
            number < context.level.1[shard]
        })
    }
}

/// The violation of an event that faults.
fn fault(collapsed: &CollapsedStates, event: EventId) -> Violation {
    Violation::Fault(collapsed.fault(event).expect("a step that faults has a fault").clone())
}
