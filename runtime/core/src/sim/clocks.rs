//! The clocks of nodes, which drift: each has a constant rate of its own.

use super::places::NodeId;
use crate::rng::Rng;

/// Keeps the rates independent of the other choices of a seed.
const SALT: u64 = 0x636c_6f63_6b73;

/// The clocks of all nodes.
#[derive(Clone)]
pub(super) struct Clocks {
    /// By how many percent one clock may be slower than another.
    pub drift: u32,
    /// By how many percent the clock of each node is slower than virtual time.
    slowness: Vec<u64>,
}

impl Clocks {
    /// Draws the clocks of some nodes. The fastest and the slowest rate are the most likely,
    /// because they show most mistakes.
    pub fn new(nodes: usize, drift: u32, seed: u64) -> Self {
        let mut rng = Rng::new(seed ^ SALT);
        let draw = |_| match rng.below(3) {
            0 => 0,
            1 => drift.into(),
            _ => rng.within(0, drift.into()),
        };
        Self { drift, slowness: (0..nodes).map(draw).collect() }
    }

    /// The virtual time in which the clock of a node counts some milliseconds.
    pub fn duration_ms(&self, node: NodeId, counted_ms: u64) -> u64 {
        let slowness = self.slowness.get(node.index()).expect("each node has a clock");
        let ms = u128::from(counted_ms) * u128::from(100 + slowness) / 100;
        u64::try_from(ms).unwrap_or(u64::MAX)
    }
}
