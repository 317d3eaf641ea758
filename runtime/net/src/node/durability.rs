//! Finds the events that a node must not lose, if its specification handles restarts.
//!
//! After a crash, such a node first handles the restart message, which resets its volatile state.
//! If that leads to the same state and the same messages with and without an event, then it does
//! not matter whether the log has the event. So the event's messages need not wait for the disk.

use evc_runtime::{Effects, Process, Send};

/// The effect of a restart on a process.
#[derive(PartialEq)]
struct Restarted<P: Process> {
    process: P,
    sends: Vec<Send<P::Msg>>,
}

/// A tracker of the part of a process that survives a restart.
pub(crate) struct Durability<P: Process> {
    /// The message that tells the process of a restart.
    restart: P::Msg,
    /// The effect of a restart after the last event; `None` before the first event, or if a restart
    /// would fail at run time.
    restarted: Option<Restarted<P>>,
}

impl<P: Process> Durability<P> {
    /// Creates a tracker for a process that has not handled an event since the node started.
    pub fn new(restart: P::Msg) -> Self {
        Self { restart, restarted: None }
    }

    /// Simulates a restart of `process` after an event, and returns whether the outcome differs
    /// from that of a restart before the event. Remembers the outcome for the next call.
    pub fn update_and_detect_change(&mut self, process: &P) -> bool {
        let mut process = process.clone();
        let mut fx = Effects::new();
        let is_done = process.halted() || process.step(self.restart.clone(), &mut fx).is_ok();
        let restarted = is_done.then(|| Restarted { process, sends: fx.drain().collect() });
        let has_changed = restarted.is_none() || restarted != self.restarted;
        self.restarted = restarted;
        has_changed
    }
}
