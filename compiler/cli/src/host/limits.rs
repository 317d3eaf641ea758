//! Ends a search that has reached its limits, whatever it is doing.
//!
//! A search checks its limits after every few steps. But a single step of a process, or the
//! evaluation of a single run, can take more time and memory than all others together. So a
//! separate thread also checks the limits, and ends the program if the search does not end in time.
//! One allocation can still exceed `ulimit` before the thread notices. That ends the program with
//! the same status, but without a report.

use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError, Weak};
use std::time::{Duration, Instant};

use evc_search::{Limit, Progress};
use evc_verify::Bounds;

use super::memory::System;
use crate::interruption;

/// How long a search may continue after it has reached a limit.
const GRACE: Duration = Duration::from_secs(5);

/// The interval between two checks of the program's memory.
pub const PERIOD: Duration = Duration::from_millis(20);

/// By how much the program may exceed the search's memory limit: for data other than states, and
/// for the program itself. Beyond that, the search ends.
const ALLOWANCE: u64 = 128 << 20;

/// By how much the program may exceed the memory limit plus a tenth before the watchdog thread ends
/// it. The manual promises 256 MiB, and the program goes on allocating between two checks.
const FORCED_ALLOWANCE: u64 = 224 << 20;

/// The limits of the most recent search that has a watchdog thread.
static ENFORCED: Mutex<Weak<Limits>> = Mutex::new(Weak::new());

/// If a search is running and has reported progress, prints its report for the memory limit and
/// exits. Otherwise does nothing.
pub fn end_for_lack_of_memory() {
    let limits = ENFORCED.lock().unwrap_or_else(PoisonError::into_inner).upgrade();
    let Some(limits) = limits else { return };
    let mut state = limits.lock_state();
    if !state.is_over && state.progress.is_some() {
        state.report_and_exit(Limit::Memory(limits.memory_max_bytes));
    }
}

#[expect(clippy::disallowed_methods, reason = "people want to know how fast it is")]
pub fn now() -> Instant {
    Instant::now()
}

/// The limits of a search, and its progress.
pub struct Limits {
    seconds_max: Option<u64>,
    memory_max_bytes: u64,
    /// The resident memory of the program at which a search has to end.
    resident_max_bytes: u64,
    /// The resident memory at which the watchdog thread ends the program.
    forced_at_bytes: u64,
    state: Mutex<State>,
    /// Wakes the watchdog thread when the search is over.
    is_over: Condvar,
}

/// The mutable part of [`Limits`].
struct State {
    /// When the clock was last started; `None` while it is paused.
    since: Option<Instant>,
    /// The time that had elapsed before `since`.
    spent: Duration,
    /// When the search reached a limit.
    is_due: Option<Instant>,
    /// The progress of the round that has got furthest.
    progress: Option<Progress>,
    /// The claim that the run being evaluated seems to violate.
    suspect: Option<String>,
    /// The function that ends the program, if the limits are enforced.
    ending: Option<Box<dyn FnOnce(Forced) + Send>>,
    is_over: bool,
}

/// The progress of a search that did not end in time.
pub struct Forced {
    /// The limit that it had reached.
    pub limit: Limit,
    /// The number of visited states, and the number of states whose successors were not explored.
    pub states: (u64, u64),
    /// The claim that the unevaluated run seems to violate.
    pub suspect: Option<String>,
}

impl Limits {
    /// Creates the limits of a search, and starts the clock.
    pub fn new(bounds: &Bounds) -> Self {
        let max = bounds.memory_max_bytes;
        let room = System::local().usable_memory(bounds.threads).unwrap_or(u64::MAX);
        let most = max.saturating_add(max / 10).saturating_add(FORCED_ALLOWANCE);
        let state = State {
            since: Some(now()),
            spent: Duration::ZERO,
            is_due: None,
            progress: None,
            suspect: None,
            ending: None,
            is_over: false,
        };
        Self {
            seconds_max: bounds.seconds_max,
            memory_max_bytes: max,
            resident_max_bytes: max.saturating_add(ALLOWANCE).min(room / 10 * 8),
            forced_at_bytes: most.min(room / 10 * 9),
            state: Mutex::new(state),
            is_over: Condvar::new(),
        }
    }

    fn lock_state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the limit that has been reached, if a signal has arrived or the time is up.
    pub fn reached_limit(&self) -> Option<Limit> {
        self.reached_limit_in(&self.lock_state())
    }

    /// Returns the limit that has been reached, given the already locked `state`.
    fn reached_limit_in(&self, state: &State) -> Option<Limit> {
        if interruption::is_requested() {
            return Some(Limit::Stopped);
        }
        let max = self.seconds_max?;
        (state.elapsed() >= Duration::from_secs(max)).then_some(Limit::Time(max))
    }

    /// The remaining seconds, if there is a time limit.
    pub fn seconds_left(&self) -> Option<f64> {
        let left =
            Duration::from_secs(self.seconds_max?).saturating_sub(self.lock_state().elapsed());
        Some(left.as_secs_f64())
    }

    /// Returns whether the program's resident memory exceeds what a search may use.
    pub fn is_over_memory_limit(&self) -> bool {
        System::local().resident_bytes().is_some_and(|memory| memory > self.resident_max_bytes)
    }

    /// Records the progress of the search, unless an earlier round has got further.
    pub fn record_progress(&self, progress: &Progress) {
        let known = &mut self.lock_state().progress;
        *known = known.filter(|known| known.states > progress.states).or(Some(*progress));
    }

    /// Records `what`, the claim that the run about to be evaluated seems to violate. `None` clears
    /// it after the evaluation.
    pub fn set_suspected_claim(&self, what: Option<String>) {
        self.lock_state().suspect = what;
    }

    /// Pauses the clock between two searches. While it is paused, the watchdog thread does not end
    /// the program.
    pub fn pause(&self) {
        let mut state = self.lock_state();
        state.spent = state.elapsed();
        state.since = None;
        // The next search gets its own time to end, and has its own progress.
        state.is_due = None;
        state.progress = None;
    }

    /// Resumes the clock after a pause.
    pub fn resume(&self) {
        self.lock_state().since.get_or_insert_with(now);
    }

    /// Records that the search is over, so that the watchdog thread no longer ends the program.
    pub fn mark_finished(&self) {
        evc_allocator::set_exit_status(evc_allocator::USUAL_STATUS);
        self.lock_state().is_over = true;
        self.is_over.notify_all();
    }

    /// Starts the watchdog thread. If the search does not end in time, the thread calls `report`
    /// and exits the program with `status`.
    pub fn start_watchdog(
        self: &Arc<Self>,
        status: u8,
        report: impl FnOnce(Forced) + Send + 'static,
    ) {
        evc_allocator::set_exit_status(status);
        self.lock_state().ending = Some(Box::new(move |forced| {
            report(forced);
            std::process::exit(status.into());
        }));
        *ENFORCED.lock().unwrap_or_else(PoisonError::into_inner) = Arc::downgrade(self);
        let limits = Arc::clone(self);
        let thread = std::thread::Builder::new().name("limits".to_owned());
        // Without the thread, the search still checks its limits itself.
        let _ = thread.spawn(move || limits.run_watchdog());
    }

    /// Checks the limits once per `PERIOD` until the search is over, and ends the program if a
    /// limit is overdue.
    fn run_watchdog(&self) {
        let mut state = self.lock_state();
        loop {
            let waited = self.is_over.wait_timeout(state, PERIOD);
            state = waited.unwrap_or_else(PoisonError::into_inner).0;
            if state.is_over {
                return;
            }
            if let Some(limit) = self.overdue_limit(&mut state) {
                return state.report_and_exit(limit);
            }
        }
    }

    /// The limit that the search has exceeded for too long, if there is one.
    fn overdue_limit(&self, state: &mut State) -> Option<Limit> {
        state.since?;
        if System::local().resident_bytes().is_some_and(|memory| memory > self.forced_at_bytes) {
            return Some(Limit::Memory(self.memory_max_bytes));
        }
        let limit = self.reached_limit_in(state)?;
        let since = *state.is_due.get_or_insert_with(now);
        (now().duration_since(since) > GRACE).then_some(limit)
    }
}

impl State {
    /// Reports that `limit` was exceeded, and exits the program. The lock is held, so a search that
    /// ends now cannot print anything.
    fn report_and_exit(&mut self, limit: Limit) {
        let far = |progress: &Progress| (progress.states, progress.waiting);
        let states = self.progress.as_ref().map_or((0, 0), far);
        let ending = self.ending.take().expect("only limits that are enforced end the program");
        ending(Forced { limit, states, suspect: self.suspect.take() });
    }

    fn elapsed(&self) -> Duration {
        let now = self.since.map_or(Duration::ZERO, |since| now().duration_since(since));
        self.spent + now
    }
}
