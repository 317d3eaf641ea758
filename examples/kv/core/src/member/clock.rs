//! The clock of a member, which counts on from the [time](super::time) of its table.
//!
//! The count advances with the monotonic clock of the machine. It is never behind the time that
//! the member has applied, and waits when it is [`LEAD`] ahead. It is not stored: after a restart
//! it begins at the time of the table.

#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use tokio::time::Instant;

use super::table::Table;
use super::time::LEAD;

/// The clock of a member. Clones share it.
#[derive(Clone)]
pub struct Clock {
    state: Arc<Mutex<State>>,
    monotonic: Arc<dyn Fn() -> Duration + Send + Sync>,
    wall: Arc<dyn Fn() -> Duration + Send + Sync>,
}

#[derive(Default)]
struct State {
    /// The count. It keeps the fractions of milliseconds, so that rounding errors do not add up.
    count: Duration,
    /// The reading of the monotonic clock up to which the member has counted.
    reading: Duration,
    /// The count at which the member waits; none before the table's first report.
    limit: Option<Duration>,
    has_expiries: bool,
}

/// A count in whole milliseconds, rounded down.
fn milliseconds(count: Duration) -> u64 {
    u64::try_from(count.as_millis()).unwrap_or(u64::MAX)
}

impl Clock {
    /// A clock that counts with a monotonic clock. Only timestamps need the wall clock.
    pub fn new(
        monotonic: impl Fn() -> Duration + Send + Sync + 'static,
        wall: impl Fn() -> Duration + Send + Sync + 'static,
    ) -> Self {
        let state = State { reading: monotonic(), ..State::default() };
        Self {
            state: Arc::new(Mutex::new(state)),
            monotonic: Arc::new(monotonic),
            wall: Arc::new(wall),
        }
    }

    /// A clock that counts with the monotonic clock of this machine.
    #[expect(clippy::disallowed_methods, reason = "old members count from their wall clocks")]
    pub fn of_machine() -> Self {
        let start = Instant::now();
        let wall = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Self::new(move || start.elapsed(), wall)
    }

    /// The state, counted up to this moment.
    fn current(&self) -> MutexGuard<'_, State> {
        let mut state = self.state.lock().expect("no holder of the lock panics");
        let reading = (self.monotonic)();
        let count = state.count + reading.saturating_sub(state.reading);
        state.count = state.limit.map_or(count, |limit| count.min(limit));
        state.reading = reading;
        state
    }

    /// The count for a report; none before the member has applied the table's first report.
    pub fn count(&self) -> Option<u64> {
        let state = self.current();
        state.limit.map(|_| milliseconds(state.count))
    }

    /// The count for a [timestamp](super::timestamps), which needs no limit.
    pub fn timestamp(&self) -> u64 {
        milliseconds(self.current().count)
    }

    /// The reading of the wall clock, in milliseconds since 1970.
    pub fn wall(&self) -> u64 {
        milliseconds((self.wall)())
    }

    /// Whether a key had a lifetime after the last script that the member has applied.
    pub fn has_expiries(&self) -> bool {
        self.current().has_expiries
    }

    /// Follows the table after a script or a snapshot.
    pub fn follow(&self, table: &Table) {
        let mut state = self.current();
        let time = Duration::from_millis(table.time.now);
        let limit = table.time.is_counted().then(|| time + Duration::from_millis(LEAD));
        // Lifetimes from before the first report have no margin, so the count begins with no lead.
        let begins = limit.is_some() && state.limit.is_none();
        state.count = if begins { time } else { state.count.max(time) };
        state.limit = limit;
        state.has_expiries = table.has_expiries();
    }
}
