//! Shows the progress of a search: one line on a terminal, or a sequence of lines for programs.

use std::io::Write;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::{Duration, Instant};

use evc_search::{Coverage, Limit, Progress};
use evc_verify::{Bounds, Round, RunCounts, Supervisor};

use super::limits::{Limits, now};
use crate::interruption;
use crate::terminal;

/// The interval between updates.
const PERIOD: Duration = Duration::from_millis(200);

/// The time after which a person who watches the progress wants to know whether something grows.
const PATIENCE: Duration = Duration::from_secs(3);

/// The time that evc may spend on finding out what grows, after the time limit or a signal.
const LINGERING: Duration = Duration::from_secs(1);

/// The supervisor of a verification.
pub struct Watch {
    /// The greatest number of states, and the greatest memory use.
    bounds: (u64, u64),
    /// The limits for time and memory.
    pub limits: Arc<Limits>,
    /// Whether to print progress even if standard error is not a terminal.
    tells_progress: bool,
}

impl Watch {
    /// The supervisor for these bounds. Their time begins now.
    pub fn new(bounds: &Bounds, tells_progress: bool) -> Self {
        Self {
            bounds: (bounds.states_max.unwrap_or(u64::MAX), bounds.memory_max_bytes),
            limits: Arc::new(Limits::new(bounds)),
            tells_progress,
        }
    }
}

impl Supervisor for Watch {
    fn begin(&self) -> Box<dyn evc_verify::Meter + '_> {
        Box::new(Meter::new(self))
    }

    fn is_over(&self) -> bool {
        self.limits.reached().is_some()
    }

    fn has_deadline(&self) -> bool {
        self.limits.seconds_left().is_some()
    }

    fn suspect(&self, what: Option<String>) {
        self.limits.suspect(what);
    }

    fn pause(&self) {
        self.limits.pause();
    }

    fn resume(&self) {
        self.limits.resume();
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.limits.end();
    }
}

/// Shows the progress of a search on standard error, and ends the search at a limit.
struct Meter {
    /// When the first round for the current question began.
    began: Instant,
    /// The number of rounds so far.
    rounds: u32,
    /// The states of all rounds, also of those that were given up.
    states: Total,
    /// The transitions of all local analyses.
    local_transitions: Total,
    told: Option<Instant>,
    form: Form,
    /// The greatest number of states, and the greatest memory use.
    bounds: (u64, u64),
    limits: Arc<Limits>,
    /// The limit that ended the search.
    ended: Option<Limit>,
    /// The start of the extra time in which evc finds out what grows, although the search has to
    /// end.
    lingers: Option<Instant>,
}

/// The sum of a counter that begins again with each search.
#[derive(Default)]
struct Total {
    sum: u64,
    /// The last value of the counter.
    last: u64,
}

impl Total {
    /// Records a value of the counter. A smaller value than the last belongs to a new search.
    fn record(&mut self, count: u64) {
        self.sum += count.checked_sub(self.last).unwrap_or(count);
        self.last = count;
    }
}

/// The form of the progress report.
enum Form {
    /// None.
    Nothing,
    /// A single line that is updated, for people.
    OneLine,
    /// A sequence of lines, for programs.
    Lines,
}

impl Meter {
    /// Starts measuring a search.
    fn new(Watch { bounds, limits, tells_progress }: &Watch) -> Self {
        let form = match terminal::rewrites_lines() {
            true => Form::OneLine,
            false if *tells_progress => Form::Lines,
            false => Form::Nothing,
        };
        interruption::listen();
        Self {
            began: now(),
            rounds: 0,
            states: Total::default(),
            local_transitions: Total::default(),
            told: None,
            form,
            bounds: *bounds,
            limits: Arc::clone(limits),
            ended: None,
            lingers: None,
        }
    }

    fn is_due(&self) -> bool {
        self.told.is_none_or(|told| now().duration_since(told) >= PERIOD)
    }

    /// The estimated seconds until a limit is reached, at most.
    fn seconds_left(&self, progress: &Progress) -> Option<f64> {
        let (states_max, memory_max) = self.bounds;
        let states = progress.states as f64;
        let by_memory = memory_max as f64 / progress.memory_bytes.max(1) as f64 * states;
        let left = by_memory.min(states_max as f64) - states;
        // The speed of the first seconds is not representative.
        let seconds = self.seconds();
        let by_bounds = (seconds > 3.0).then(|| left.max(0.0) * seconds / states.max(1.0));
        let by_time = self.limits.seconds_left();
        by_bounds.into_iter().chain(by_time).reduce(f64::min)
    }

    /// The elapsed seconds.
    fn seconds(&self) -> f64 {
        now().duration_since(self.began).as_secs_f64()
    }

    /// Prints a line that stays above the progress.
    fn note(&self, text: &str) {
        let start = if matches!(self.form, Form::OneLine) { "\r\x1b[K" } else { "" };
        // If standard error is closed, progress is not shown; the search continues.
        let _ = writeln!(std::io::stderr(), "{start}note: {text}");
    }

    /// Prints a line of progress.
    fn show(&self, line: &str) {
        let (start, end) = match self.form {
            Form::OneLine => ("\r\x1b[K", ""),
            Form::Lines => ("", "\n"),
            Form::Nothing => return,
        };
        // If standard error is closed, progress is not shown; the search continues.
        let _ = write!(std::io::stderr(), "{start}{line}{end}");
    }

    /// Prints the current progress.
    fn print(&self, progress: &Progress) {
        let Progress { states, waiting, depth, memory_bytes, .. } = progress;
        let rate = *states as f64 / self.seconds().max(0.001);
        let mib = memory_bytes >> 20;
        let left = self.seconds_left(progress).map(|left| match left {
            ..120.0 => format!(", at most {left:.0} s more"),
            ..7200.0 => format!(", at most {:.0} min more", left / 60.0),
            _ => format!(", at most {:.0} h more", left / 3600.0),
        });
        let left = left.unwrap_or_default();
        self.show(&format!(
            "{states} states, {waiting} waiting, depth {depth}, {rate:.0} states/s, {mib} MiB{left}"
        ));
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        let [states, local] = [self.states.sum, self.local_transitions.sum];
        if matches!(self.form, Form::Lines) && states + local > 0 {
            self.show(&format!("all rounds: about {states} states, {local} local transitions"));
        }
    }
}

impl evc_verify::Meter for Meter {
    fn round(&mut self, round: &Round) {
        self.rounds += 1;
        self.states.record(0);
        self.told = None;
        if matches!(self.form, Form::Lines) {
            // If standard error is closed, progress is not shown; the search continues.
            let _ = writeln!(std::io::stderr(), "round {}: {round}", self.rounds);
        }
    }

    /// Prints the progress. Returns whether the search may continue: it ends if a signal
    /// has come, the time is over, or the program uses too much memory.
    fn watch(&mut self, progress: &Progress) -> ControlFlow<()> {
        if self.is_due() {
            if self.ended.is_none() && self.limits.is_too_large() {
                self.ended = Some(Limit::Memory(self.bounds.1));
            }
            self.print(progress);
            self.told = Some(now());
        }
        self.states.record(progress.states);
        self.limits.note(progress);
        self.poll()
    }

    fn analysis(&mut self, steps: u64) {
        self.local_transitions.record(steps);
        if self.is_due() && now().duration_since(self.began) >= PERIOD {
            self.show(&format!("{steps} local transitions: analysing each process alone"));
            self.told = Some(now());
        }
    }

    fn runs(&mut self, RunCounts { runs, steps, .. }: &RunCounts) {
        if self.is_due() {
            self.show(&format!("{runs} mixed runs, {steps} steps"));
            self.told = Some(now());
        }
    }

    fn poll(&mut self) -> ControlFlow<()> {
        self.ended = self.ended.or_else(|| self.limits.reached());
        self.ended.map_or(ControlFlow::Continue(()), |_| ControlFlow::Break(()))
    }

    fn reason(&self, limit: Limit) -> Limit {
        match (limit, self.ended) {
            (Limit::Stopped, Some(ended)) => ended,
            (limit, _) => limit,
        }
    }

    /// Replaces the progress line by the duration of the search.
    fn end(&mut self, coverage: &Coverage) {
        if matches!(self.form, Form::OneLine) {
            let seconds = self.seconds();
            let rate = coverage.states as f64 / seconds.max(0.001);
            let rate = (coverage.states > 0).then(|| format!(", {rate:.0} states/s"));
            self.show(&format!("{seconds:.1} s{}\n", rate.unwrap_or_default()));
        }
        self.began = now();
        // The next search may need less memory.
        self.ended = None;
    }

    fn is_slow(&self) -> bool {
        !matches!(self.form, Form::Nothing) && self.seconds() > PATIENCE.as_secs_f64()
    }

    fn may_linger(&mut self) -> bool {
        self.limits.reached().is_none()
            || now().duration_since(*self.lingers.get_or_insert_with(now)) < LINGERING
    }

    fn grows(&mut self, sentence: &str) {
        self.note(&format!("the search may never end: {sentence}"));
    }

    fn stalls(&mut self) {
        self.note(
            "a mixed run seems to stall. The search goes on; Ctrl-C ends it and shows the run",
        );
    }
}
