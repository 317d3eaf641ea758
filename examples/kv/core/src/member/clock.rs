//! The clock of a member, which counts forward from the [time](super::time) of its table.
//!
//! The count advances with the machine's monotonic clock. It is never behind the time that the
//! member has applied, and pauses when it is [`LEAD`] ahead of that time. It is not stored: after a
//! restart it begins at the time of the table.

#[cfg(test)]
mod tests;

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use tokio::time::Instant;

use super::table::Table;
use super::time::LEAD;

/// The clock of a member. Clones share it.
#[derive(Clone)]
pub struct Clock {
    state: Arc<Mutex<State>>,
    monotonic: Arc<dyn Fn() -> Duration + Send + Sync>,
}

#[derive(Default)]
struct State {
    /// The clock's current value. It keeps fractions of milliseconds, so that rounding errors do
    /// not add up.
    count: Duration,
    /// The reading of the monotonic clock when `count` was last updated.
    reading: Duration,
    /// The count at which the clock pauses, or `None` before the table's first report.
    limit: Option<Duration>,
    has_expiries: bool,
}

/// Converts `count` to whole milliseconds, rounding down.
fn whole_milliseconds(count: Duration) -> u64 {
    u64::try_from(count.as_millis()).unwrap_or(u64::MAX)
}

impl Clock {
    /// Creates a clock that advances with `monotonic`.
    pub fn new(monotonic: impl Fn() -> Duration + Send + Sync + 'static) -> Self {
        let state = State { reading: monotonic(), ..State::default() };
        Self { state: Arc::new(Mutex::new(state)), monotonic: Arc::new(monotonic) }
    }

    /// Creates a clock that advances with the system's monotonic clock.
    pub fn of_machine() -> Self {
        let start = Instant::now();
        Self::new(move || start.elapsed())
    }

    /// Advances the count to the present, and returns the locked state.
    fn advance_and_lock(&self) -> MutexGuard<'_, State> {
        let mut state = self.state.lock().expect("no holder of the lock panics");
        let reading = (self.monotonic)();
        let count = state.count + reading.saturating_sub(state.reading);
        state.count = state.limit.map_or(count, |limit| count.min(limit));
        state.reading = reading;
        state
    }

    /// Returns the count in milliseconds to put in a report, or `None` until the member has applied
    /// the table's first report.
    pub fn count(&self) -> Option<u64> {
        let state = self.advance_and_lock();
        state.limit.map(|_| whole_milliseconds(state.count))
    }

    /// Returns whether any key had a TTL after the last script that the member applied.
    pub fn has_expiries(&self) -> bool {
        self.advance_and_lock().has_expiries
    }

    /// Synchronises the clock with the time of `table`, after a script is applied or a snapshot is
    /// restored.
    pub fn follow(&self, table: &Table) {
        let mut state = self.advance_and_lock();
        let time = Duration::from_millis(table.time.now);
        let limit = table.time.is_counted().then(|| time + Duration::from_millis(LEAD));
        // TTLs from before the first report have no safety margin, so the count starts exactly at
        // the table's time.
        let begins = limit.is_some() && state.limit.is_none();
        state.count = if begins { time } else { state.count.max(time) };
        state.limit = limit;
        state.has_expiries = table.has_expiries();
    }
}
