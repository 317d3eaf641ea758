//! Measures deadlines with both the monotonic clock and the wall clock.
//!
//! The monotonic clock of most systems stands still while the machine is suspended, and the wall
//! clock can be set back. A deadline is allowed to fire early, so it is due as soon as either clock
//! says so.

use std::time::{Duration, SystemTime};

use tokio::time::Instant;

/// A reading of both the monotonic clock and the wall clock.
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

    /// Returns the time elapsed since `earlier`, according to whichever clock has advanced more.
    pub fn elapsed_since(self, earlier: Self) -> Duration {
        let wall = self.wall.duration_since(earlier.wall).unwrap_or(Duration::ZERO);
        wall.max(self.monotonic.saturating_duration_since(earlier.monotonic))
    }
}
