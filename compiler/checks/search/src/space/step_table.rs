//! A map from pairs of a process and a message to the outcomes of their steps.
//!
//! Searches and analyses look up all steps of one process in succession. So the steps of a process
//! are stored together, and only the first look-up misses the processor's cache.

use crate::ids::{IdVec, MessageId, OutcomeId, ProcessId};

type Steps = Vec<(MessageId, OutcomeId)>;

/// For each process, its known steps, sorted by their messages.
#[derive(Default)]
pub(crate) struct StepTable {
    processes: IdVec<ProcessId, Steps>,
    count: usize,
}

impl StepTable {
    /// The outcome of a step, if it is known.
    pub(crate) fn get(&self, process: ProcessId, message: MessageId) -> Option<OutcomeId> {
        let steps = self.processes.get(process)?;
        let at = steps.binary_search_by_key(&message, |(message, _)| *message).ok()?;
        Some(steps[at].1)
    }

    /// Adds a step that is not known.
    pub(crate) fn insert(&mut self, process: ProcessId, message: MessageId, outcome: OutcomeId) {
        let steps = self.processes.get_or_default(process);
        steps.insert(steps.partition_point(|(other, _)| *other < message), (message, outcome));
        self.count += 1;
    }

    /// Returns the estimated memory in use, in bytes. The estimate allows for vectors doubling when
    /// they grow.
    pub(crate) fn bytes(&self) -> u64 {
        let steps = self.count * size_of::<(MessageId, OutcomeId)>();
        2 * (self.processes.len() * size_of::<Steps>() + steps) as u64
    }
}
