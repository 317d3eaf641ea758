//! A host gives a node its clock, its storage and its transport.

use evc_runtime::Loc;

pub trait Host {
    /// Reads a clock that never goes back while the node runs.
    fn now_ms(&self) -> u64;
    /// Returns the bytes that were stored last, or `None` at the first start.
    fn load(&self) -> Option<Vec<u8>>;
    /// Replaces the stored bytes atomically, and returns only when the new ones are durable.
    fn store(&mut self, bytes: Vec<u8>);
    /// Sends one message after a delay. The message may get lost, but must not arrive twice.
    fn send(&mut self, to: Loc, bytes: Vec<u8>, delay_ms: u64);
}
