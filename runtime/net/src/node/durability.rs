//! Finds the events that a node must not lose, if it notices its restarts.
//!
//! After a crash, such a node first handles the message of a restart, which resets its volatile
//! state. If that leads to the same state and the same messages with and without an event, then it
//! does not matter whether the log has the event. So its messages need not wait for the disk.

use evc_runtime::{Effects, Process, Send};

/// The effect of a restart on a process.
#[derive(PartialEq)]
struct Restarted<P: Process> {
    process: P,
    sends: Vec<Send<P::Msg>>,
}

/// The durable part of a node's process.
pub(crate) struct Durability<P: Process> {
    /// The message of a restart.
    restart: P::Msg,
    /// The effect of a restart after the last event; `None` before the first one, and if a restart
    /// would fault.
    restarted: Option<Restarted<P>>,
}

impl<P: Process> Durability<P> {
    /// The durable part of a process that has not handled an event since the node started.
    pub fn new(restart: P::Msg) -> Self {
        Self { restart, restarted: None }
    }

    /// Follows a process after an event, and returns whether a restart would show that event.
    pub fn has_changed(&mut self, process: &P) -> bool {
        let mut process = process.clone();
        let mut fx = Effects::new();
        let is_done = process.halted() || process.step(self.restart.clone(), &mut fx).is_ok();
        let restarted = is_done.then(|| Restarted { process, sends: fx.drain().collect() });
        let has_changed = restarted.is_none() || restarted != self.restarted;
        self.restarted = restarted;
        has_changed
    }
}
