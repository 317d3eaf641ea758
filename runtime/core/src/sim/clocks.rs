//! Simulates clock drift: the clock of each node runs at its own constant rate.

use super::places::NodeId;
use crate::rng::Rng;

/// A constant that is mixed into the seed, so that clock rates are independent of the other random
/// choices.
const SALT: u64 = 0x636c_6f63_6b73;

/// The clocks of all nodes.
#[derive(Clone)]
pub(super) struct Clocks {
    /// The maximum percentage by which one clock may be slower than another.
    pub drift: u32,
    /// For each node, the percentage by which its clock is slower than virtual time.
    slowness: Vec<u64>,
}

impl Clocks {
    /// Picks a random clock rate for each of the `nodes`. The fastest and the slowest rate are the
    /// most likely, because they expose the most bugs.
    pub fn new(nodes: usize, drift: u32, seed: u64) -> Self {
        let mut rng = Rng::new(seed ^ SALT);
        let draw = |_| match rng.below(3) {
            0 => 0,
            1 => drift.into(),
            _ => rng.within(0, drift.into()),
        };
        Self { drift, slowness: (0..nodes).map(draw).collect() }
    }

    /// Converts `counted_ms`, a duration on the clock of `node`, to virtual milliseconds.
    pub fn duration_ms(&self, node: NodeId, counted_ms: u64) -> u64 {
        let slowness = self.slowness.get(node.index()).expect("each node has a clock");
        let ms = u128::from(counted_ms) * u128::from(100 + slowness) / 100;
        u64::try_from(ms).unwrap_or(u64::MAX)
    }
}
