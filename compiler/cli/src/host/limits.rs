//! Ends a search that has reached its limits, whatever it is doing.
//!
//! A search checks its limits after every few steps. But a single step of a process, or the
//! evaluation of a single run, can take more time and memory than all others together. So a
//! separate thread also checks the limits, and ends the program if the search does not end in time.

use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use evc_search::{Limit, Progress};

use super::memory;
use crate::interruption;

/// How long a search may continue after it has reached a limit.
const GRACE: Duration = Duration::from_secs(5);

/// The interval between the thread's checks.
const PERIOD: Duration = Duration::from_millis(50);

/// By how much the program may exceed the search's memory limit: for data other than states, and
/// for the program itself.
const ALLOWANCE: u64 = 256 << 20;

#[expect(clippy::disallowed_methods, reason = "people want to know how fast it is")]
pub fn now() -> Instant {
    Instant::now()
}

/// The limits of a search, and its progress.
#[derive(Debug)]
pub struct Limits {
    seconds_max: Option<u64>,
    memory_max_bytes: u64,
    state: Mutex<State>,
    /// Wakes the thread when the search is over.
    is_over: Condvar,
}

/// The mutable part of [`Limits`].
#[derive(Debug)]
struct State {
    /// When the clock was last started; `None` while it is paused.
    since: Option<Instant>,
    /// The time before that.
    spent: Duration,
    /// When the search reached a limit.
    is_due: Option<Instant>,
    /// The progress of the round that has got furthest.
    progress: Option<Progress>,
    /// The claim that the run being evaluated seems to violate.
    suspect: Option<String>,
    is_over: bool,
}

/// The progress of a search that did not end in time.
pub struct Forced {
    /// The limit that it had reached.
    pub limit: Limit,
    /// The number of visited states, and of those whose successors were not explored.
    pub states: (u64, u64),
    /// The claim that the unevaluated run seems to violate.
    pub suspect: Option<String>,
}

impl Limits {
    /// Creates the limits of a search, and starts the clock.
    pub fn new(seconds_max: Option<u64>, memory_max_bytes: u64) -> Self {
        let state = State {
            since: Some(now()),
            spent: Duration::ZERO,
            is_due: None,
            progress: None,
            suspect: None,
            is_over: false,
        };
        Self { seconds_max, memory_max_bytes, state: Mutex::new(state), is_over: Condvar::new() }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The reached limit, if a signal has come or the time is over.
    pub fn reached(&self) -> Option<Limit> {
        self.reached_in(&self.state())
    }

    fn reached_in(&self, state: &State) -> Option<Limit> {
        if interruption::is_asked() {
            return Some(Limit::Stopped);
        }
        let max = self.seconds_max?;
        (state.elapsed() >= Duration::from_secs(max)).then_some(Limit::Time(max))
    }

    /// The remaining seconds, if there is a time limit.
    pub fn seconds_left(&self) -> Option<f64> {
        let left = Duration::from_secs(self.seconds_max?).saturating_sub(self.state().elapsed());
        Some(left.as_secs_f64())
    }

    /// Whether the program uses more memory than a search may.
    pub fn is_too_large(&self) -> bool {
        let max = self.memory_max_bytes.saturating_add(ALLOWANCE);
        memory::resident().is_some_and(|memory| memory > max)
    }

    /// Records the progress of the search, unless an earlier round has got further.
    pub fn note(&self, progress: &Progress) {
        let known = &mut self.state().progress;
        *known = known.filter(|known| known.states > progress.states).or(Some(*progress));
    }

    /// Records the claim that the next run seems to violate, or `None` after its evaluation.
    pub fn suspect(&self, what: Option<String>) {
        self.state().suspect = what;
    }

    /// Pauses the clock between two searches. Until it continues, the thread does not end the
    /// program.
    pub fn pause(&self) {
        let mut state = self.state();
        state.spent = state.elapsed();
        state.since = None;
        // The next search gets its own time to end, and has its own progress.
        state.is_due = None;
        state.progress = None;
    }

    /// Continues the clock.
    pub fn resume(&self) {
        self.state().since.get_or_insert_with(now);
    }

    /// Records that the search is over, so that the thread no longer ends it.
    pub fn end(&self) {
        self.state().is_over = true;
        self.is_over.notify_all();
    }

    /// Starts the thread. It calls `force`, which ends the program, if the search does not end in
    /// time.
    pub fn enforce(self: &Arc<Self>, force: impl FnOnce(Forced) + Send + 'static) {
        let limits = Arc::clone(self);
        let thread = std::thread::Builder::new().name("limits".to_owned());
        // Without the thread, the search still checks its limits itself.
        let _ = thread.spawn(move || limits.watch(force));
    }

    fn watch(&self, force: impl FnOnce(Forced)) {
        let mut state = self.state();
        loop {
            let waited = self.is_over.wait_timeout(state, PERIOD);
            state = waited.unwrap_or_else(PoisonError::into_inner).0;
            if state.is_over {
                return;
            }
            if let Some(limit) = self.overdue(&mut state) {
                let far = |progress: &Progress| (progress.states, progress.waiting);
                let states = state.progress.as_ref().map_or((0, 0), far);
                let suspect = state.suspect.take();
                // The lock is still held, so a search that ends now cannot print anything.
                return force(Forced { limit, states, suspect });
            }
        }
    }

    /// The limit that the search has exceeded for too long, if there is one.
    fn overdue(&self, state: &mut State) -> Option<Limit> {
        state.since?;
        let max = self.memory_max_bytes;
        let most = max.saturating_add(max / 16).saturating_add(2 * ALLOWANCE);
        if memory::resident().is_some_and(|memory| memory > most) {
            return Some(Limit::Memory(max));
        }
        let limit = self.reached_in(state)?;
        let since = *state.is_due.get_or_insert_with(now);
        (now().duration_since(since) > GRACE).then_some(limit)
    }
}

impl State {
    fn elapsed(&self) -> Duration {
        let now = self.since.map_or(Duration::ZERO, |since| now().duration_since(since));
        self.spent + now
    }
}
