//! Steps of one process with many messages, computed on several threads before they are needed.

use std::collections::BTreeMap;

use evc_runtime::{Effects, Fault, Process, Send};

use super::TransitionCache;
use crate::ids::{MessageId, ProcessId};
use crate::threads::in_parallel;

/// For fewer steps, waking threads costs more than it saves.
const SHARED_MIN: usize = 16;

/// A process after a step and its messages, or its fault.
pub(super) type Taken<P> = Result<(P, Vec<Send<<P as Process>::Msg>>), Fault>;

/// Steps of one process that were computed and not yet used, by their messages.
pub(super) struct Ahead<P: Process> {
    /// The number of threads that compute them.
    threads: usize,
    taken: BTreeMap<MessageId, Taken<P>>,
}

/// The steps that one thread computes.
struct Part<P: Process> {
    process: P,
    messages: Vec<(MessageId, P::Msg)>,
    taken: Vec<(MessageId, Taken<P>)>,
}

impl<P: Process> Ahead<P> {
    /// No steps. All are computed when they are needed.
    pub(super) fn new() -> Self {
        Self { threads: 1, taken: BTreeMap::new() }
    }

    /// The step with a message, if it was computed.
    pub(super) fn take(&mut self, pending: MessageId) -> Option<Taken<P>> {
        self.taken.remove(&pending)
    }
}

impl<P: Process> Part<P> {
    fn compute(&mut self) {
        let step = |(number, msg)| (number, taken(self.process.clone(), msg));
        self.taken = self.messages.drain(..).map(step).collect();
    }
}

/// Lets a process handle a message.
pub(super) fn taken<P: Process>(mut process: P, msg: P::Msg) -> Taken<P> {
    let mut fx = Effects::new();
    process.step(msg, &mut fx).map(|()| (process, fx.drain().collect()))
}

impl<P: Process> TransitionCache<'_, P> {
    /// From now on, uses `threads` threads where a process handles many messages.
    pub(crate) fn share(&mut self, threads: usize) {
        self.ahead.threads = threads;
    }

    /// Computes the steps of a process with these messages. The caller must use all these steps
    /// before it computes a step of another process.
    pub(super) fn step_ahead(&mut self, process: ProcessId, messages: &[MessageId]) {
        let is_new = |pending: &&MessageId| self.step_known(process, **pending).is_none();
        let new: Vec<MessageId> = messages.iter().filter(is_new).copied().collect();
        let threads = self.ahead.threads;
        if threads < 2 || new.len() < SHARED_MIN || !self.listens(process) {
            return;
        }
        let process = self.process_of(process).expect("a process listens");
        // Similar messages follow each other, and some kinds take longer.
        let part = |first: usize| Part {
            process: process.clone(),
            messages: {
                let share = new.iter().skip(first).step_by(threads);
                share.map(|number| (*number, self.message(*number))).collect()
            },
            taken: Vec::new(),
        };
        let mut parts: Vec<Part<P>> = (0..threads).map(part).collect();
        in_parallel(threads, parts.iter_mut(), Part::compute);
        self.ahead.taken = parts.into_iter().flat_map(|part| part.taken).collect();
    }
}
