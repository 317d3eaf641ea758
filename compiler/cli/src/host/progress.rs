//! Shows the progress of a search: one line on a terminal, or a sequence of lines for programs.

use std::io::Write;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::{Duration, Instant};

use evc_search::{Coverage, Limit, Progress};
use evc_verify::{Bounds, Round, RunCounts, Supervisor};

use super::limits::{self, Limits, now};
use super::memory::System;
use crate::interruption;
use crate::terminal;

#[cfg(test)]
mod tests;

/// The interval between updates.
const PERIOD: Duration = Duration::from_millis(200);

/// The time after which a person who watches the progress wants to know whether something grows.
const PATIENCE: Duration = Duration::from_secs(3);

/// The time that evc may spend on finding out what grows, after the time limit or a signal.
const LINGERING: Duration = Duration::from_secs(1);

/// The supervisor of a verification.
pub struct Watch {
    memory_max_bytes: u64,
    /// The limits for time and memory.
    pub limits: Arc<Limits>,
    /// Whether to print progress even if standard error is not a terminal.
    tells_progress: bool,
}

impl Watch {
    /// The supervisor for these bounds. Their time begins now.
    pub fn new(bounds: &Bounds, tells_progress: bool) -> Self {
        Self {
            memory_max_bytes: bounds.memory_max_bytes,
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
    memory_max_bytes: u64,
    /// When the memory of the program was last read.
    measured: Instant,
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
    fn new(Watch { memory_max_bytes, limits, tells_progress }: &Watch) -> Self {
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
            memory_max_bytes: *memory_max_bytes,
            measured: now(),
            limits: Arc::clone(limits),
            ended: None,
            lingers: None,
        }
    }

    fn is_due(&self) -> bool {
        self.told.is_none_or(|told| now().duration_since(told) >= PERIOD)
    }

    /// The memory limit, if the program is too large for it. Reading the size takes long, so this
    /// does it only from time to time.
    fn exceeded_memory(&mut self) -> Option<Limit> {
        if now().duration_since(self.measured) < limits::PERIOD {
            return None;
        }
        self.measured = now();
        self.limits.is_too_large().then_some(Limit::Memory(self.memory_max_bytes))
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
        let bytes = System::local().resident().unwrap_or(progress.memory_bytes);
        self.show(&progress_line(progress, self.seconds(), bytes, self.limits.seconds_left()));
    }
}

/// The line for a search that has taken some `seconds`. `bytes` is 0 if its memory is unknown.
///
/// Only a time limit says how long a search may still take. Its speed and its memory for each state
/// change too much, and further rounds can follow.
fn progress_line(progress: &Progress, seconds: f64, bytes: u64, left: Option<f64>) -> String {
    let Progress { states, waiting, depth, .. } = progress;
    let rate = *states as f64 / seconds.max(0.001);
    let mut line = format!("{states} states, {waiting} waiting, depth {depth}, {rate:.0} states/s");
    if bytes > 0 {
        line += &format!(", {} MiB", bytes.div_ceil(1 << 20));
    }
    line.extend(left.map(|left| match left {
        ..120.0 => format!(", at most {} s more", left.ceil()),
        ..7200.0 => format!(", at most {} min more", (left / 60.0).ceil()),
        _ => format!(", at most {} h more", (left / 3600.0).ceil()),
    }));
    line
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
        self.ended =
            self.ended.or_else(|| self.limits.reached()).or_else(|| self.exceeded_memory());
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
