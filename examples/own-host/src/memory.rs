//! This host keeps everything in memory, so it needs no operating system.

use evc_runtime::Loc;

use crate::host::Host;

/// A message has left the node.
pub struct Packet {
    pub to: Loc,
    pub bytes: Vec<u8>,
    pub leaves_ms: u64,
}

#[derive(Default)]
pub struct Memory {
    pub clock_ms: u64,
    pub disk: Option<Vec<u8>>,
    pub sent: Vec<Packet>,
}

impl Host for Memory {
    fn now_ms(&self) -> u64 {
        self.clock_ms
    }

    fn load(&self) -> Option<Vec<u8>> {
        self.disk.clone()
    }

    fn store(&mut self, bytes: Vec<u8>) {
        self.disk = Some(bytes);
    }

    fn send(&mut self, to: Loc, bytes: Vec<u8>, delay_ms: u64) {
        self.sent.push(Packet { to, bytes, leaves_ms: self.clock_ms + delay_ms });
    }
}
