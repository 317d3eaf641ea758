//! The two clocks that end a deadline.
//!
//! The monotonic clock of most systems stands still while the machine is suspended, and the wall
//! clock can be set back. A deadline may be early, so it is due as soon as one of them says so.

use std::time::{Duration, SystemTime};

use tokio::time::Instant;

/// A reading of both clocks.
#[derive(Clone, Copy)]
pub(super) struct Reading {
    pub monotonic: Instant,
    pub wall: SystemTime,
}

impl Reading {
    /// Reads the clocks.
    #[expect(clippy::disallowed_methods, reason = "only this clock goes on during a suspension")]
    pub fn now() -> Self {
        Self { monotonic: Instant::now(), wall: SystemTime::now() }
    }

    /// The longer of the times that the two clocks have counted since an earlier reading.
    pub fn since(self, earlier: Self) -> Duration {
        let wall = self.wall.duration_since(earlier.wall).unwrap_or(Duration::ZERO);
        wall.max(self.monotonic.saturating_duration_since(earlier.monotonic))
    }
}
