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

/// The time after which a search counts as slow, and the user is told whether some state grows.
const PATIENCE: Duration = Duration::from_secs(3);

/// The time that evc may spend on finding out which state grows, after the time limit or a signal.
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
    /// Creates the supervisor for `bounds`, and starts the clock of their time limit.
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
        self.limits.reached_limit().is_some()
    }

    fn has_deadline(&self) -> bool {
        self.limits.seconds_left().is_some()
    }

    fn suspect(&self, what: Option<String>) {
        self.limits.set_suspected_claim(what);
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
        self.limits.mark_finished();
    }
}

/// Shows the progress of a search on standard error, and ends the search at a limit.
struct Meter {
    /// When the first round for the current question began.
    began: Instant,
    /// The number of rounds so far.
    rounds: u32,
    /// The states of all rounds, including abandoned rounds.
    states: Total,
    /// The transitions of all local analyses.
    local_transitions: Total,
    told: Option<Instant>,
    form: Form,
    memory_max_bytes: u64,
    /// When the program's memory use was last measured.
    measured: Instant,
    limits: Arc<Limits>,
    /// The limit that ended the search.
    ended: Option<Limit>,
    /// When the extra time began in which evc finds out which state grows, after the search has
    /// reached a limit.
    lingers: Option<Instant>,
}

/// The sum of a counter that restarts from zero with each search.
#[derive(Default)]
struct Total {
    sum: u64,
    /// The last value of the counter.
    last: u64,
}

impl Total {
    /// Records `count`, the counter's current value. A value below the previous value means that a
    /// new search has begun.
    fn record(&mut self, count: u64) {
        self.sum += count.checked_sub(self.last).unwrap_or(count);
        self.last = count;
    }
}

/// The form of the progress report.
enum Form {
    /// No progress is shown.
    Nothing,
    /// A single line that is updated, for people.
    OneLine,
    /// A sequence of lines, for programs.
    Lines,
}

impl Meter {
    /// Starts measuring a search.
    fn new(Watch { memory_max_bytes, limits, tells_progress }: &Watch) -> Self {
        let form = match terminal::can_rewrite_lines() {
            true => Form::OneLine,
            false if *tells_progress => Form::Lines,
            false => Form::Nothing,
        };
        interruption::install_handlers();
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

    /// Returns whether it is time to print the progress again.
    fn is_update_due(&self) -> bool {
        self.told.is_none_or(|told| now().duration_since(told) >= PERIOD)
    }

    /// Returns the memory limit if the program exceeds it. Measuring the memory is slow, so calls
    /// between two measurements return `None`.
    fn exceeded_memory_limit(&mut self) -> Option<Limit> {
        if now().duration_since(self.measured) < limits::PERIOD {
            return None;
        }
        self.measured = now();
        self.limits.is_over_memory_limit().then_some(Limit::Memory(self.memory_max_bytes))
    }

    /// The elapsed seconds.
    fn elapsed_seconds(&self) -> f64 {
        now().duration_since(self.began).as_secs_f64()
    }

    /// Prints a line that stays above the progress.
    fn print_note(&self, text: &str) {
        let start = if matches!(self.form, Form::OneLine) { "\r\x1b[K" } else { "" };
        // If standard error is closed, progress is not shown; the search continues.
        let _ = writeln!(std::io::stderr(), "{start}note: {text}");
    }

    /// Prints a line of progress.
    fn print_progress_line(&self, line: &str) {
        let (start, end) = match self.form {
            Form::OneLine => ("\r\x1b[K", ""),
            Form::Lines => ("", "\n"),
            Form::Nothing => return,
        };
        // If standard error is closed, progress is not shown; the search continues.
        let _ = write!(std::io::stderr(), "{start}{line}{end}");
    }

    /// Prints the current progress.
    fn print_progress(&self, progress: &Progress) {
        let bytes = System::local().resident_bytes().unwrap_or(progress.memory_bytes);
        self.print_progress_line(&progress_line(
            progress,
            self.elapsed_seconds(),
            bytes,
            self.limits.seconds_left(),
        ));
    }
}

/// Formats the progress line for a search that has run for `seconds` and may run for `left` more.
/// `bytes` is its memory, or 0 if that is unknown.
///
/// The remaining time comes only from the time limit. It cannot be estimated, because the speed and
/// the memory per state vary too much, and further rounds can follow.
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
            self.print_progress_line(&format!(
                "all rounds: about {states} states, {local} local transitions"
            ));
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
        if self.is_update_due() {
            self.print_progress(progress);
            self.told = Some(now());
        }
        self.states.record(progress.states);
        self.limits.record_progress(progress);
        self.poll()
    }

    fn analysis(&mut self, steps: u64) {
        self.local_transitions.record(steps);
        if self.is_update_due() && now().duration_since(self.began) >= PERIOD {
            self.print_progress_line(&format!(
                "{steps} local transitions: analysing each process alone"
            ));
            self.told = Some(now());
        }
    }

    fn runs(&mut self, RunCounts { runs, steps, .. }: &RunCounts) {
        if self.is_update_due() {
            self.print_progress_line(&format!("{runs} mixed runs, {steps} steps"));
            self.told = Some(now());
        }
    }

    fn poll(&mut self) -> ControlFlow<()> {
        self.ended = self
            .ended
            .or_else(|| self.limits.reached_limit())
            .or_else(|| self.exceeded_memory_limit());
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
            let seconds = self.elapsed_seconds();
            let rate = coverage.states as f64 / seconds.max(0.001);
            let rate = (coverage.states > 0).then(|| format!(", {rate:.0} states/s"));
            self.print_progress_line(&format!("{seconds:.1} s{}\n", rate.unwrap_or_default()));
        }
        self.began = now();
        // The next search may need less memory.
        self.ended = None;
    }

    fn is_slow(&self) -> bool {
        !matches!(self.form, Form::Nothing) && self.elapsed_seconds() > PATIENCE.as_secs_f64()
    }

    fn may_linger(&mut self) -> bool {
        self.limits.reached_limit().is_none()
            || now().duration_since(*self.lingers.get_or_insert_with(now)) < LINGERING
    }

    fn grows(&mut self, sentence: &str) {
        self.print_note(&format!("the search may never end: {sentence}"));
    }

    fn stalls(&mut self) {
        self.print_note(
            "a mixed run seems to stall. The search goes on; Ctrl-C ends it and shows the run",
        );
    }
}
