//! The front end of the module: output, diagnostics, progress, and the time limit of a search.

use std::ops::ControlFlow;
use std::path::Path;

use evc_api::{Diagnostics, Error, Files, Host, Palette, Result, Style};
use evc_lsp::Storage;
use evc_options::Frontend;
use evc_options::output::{Color, MessageFormat, Options};
use evc_search::{Coverage, Limit, Progress};
use evc_verify::{Bounds, Meter, Round, RunCounts, Supervisor};

use crate::abi::{self, Service};
use crate::files::HostFiles;

/// The memory limit of a search. A WebAssembly module has at most 4 GiB, and a table that doubles
/// needs its old and its new size at once.
const MEMORY_BYTES: u64 = 1 << 30;

/// The interval between two lines of progress.
const PERIOD_MS: f64 = 200.0;

/// How long after the time limit evc may keep working to find out what makes the state space grow.
const LINGERING_MS: f64 = 1000.0;

/// The host services of the WebAssembly module, configured by a command's options.
#[derive(Clone, Copy)]
pub struct Module {
    is_coloured: bool,
    format: MessageFormat,
    /// Whether progress goes to standard error.
    tells_progress: bool,
}

impl Module {
    /// Creates the host for a command with `options`. The module has no terminal, so colours are
    /// used only on request.
    pub fn new(options: &Options) -> Self {
        let is_coloured = options.color == Color::Always;
        Self { is_coloured, format: options.message_format, tells_progress: false }
    }

    /// Sets whether progress is printed to standard error.
    pub fn with_progress(self, tells_progress: bool) -> Self {
        Self { tells_progress, ..self }
    }
}

impl Frontend for Module {
    fn files(&self) -> impl Files + 'static {
        HostFiles
    }

    fn style(&self) -> Style {
        Style { palette: Palette::new(self.is_coloured), columns: None }
    }

    fn print(&self, text: &str) -> Result {
        abi::tell(Service::Output, text);
        Ok(())
    }

    fn write(&self, path: &Path, text: &str) -> Result {
        HostFiles.write(path, text).map_err(|error| {
            Error::environment(format!("cannot write `{}`: {error}", path.display()))
        })
    }
}

impl Host for Module {
    fn memory(&self, asked: Option<u64>) -> u64 {
        asked.map_or(MEMORY_BYTES, |asked| asked.min(MEMORY_BYTES))
    }

    fn supervisor(&self, bounds: &Bounds) -> Box<dyn Supervisor + '_> {
        Box::new(Watch {
            service: if self.tells_progress { Service::Errors } else { Service::Progress },
            began_ms: abi::now_ms(),
            seconds_max: bounds.seconds_max,
            told_ms: abi::now_ms(),
            reserved_bytes: 0,
        })
    }

    fn warn(&self, Diagnostics { sources, all }: &Diagnostics) {
        abi::tell(Service::Errors, &self.format.render(sources, all, self.is_coloured));
    }

    fn note(&self, note: &str) {
        abi::tell(Service::Errors, &format!("note: {note}\n"));
    }

    fn runs_started(&self, started: u64, runs: u64) {
        abi::tell(Service::Progress, &format!("{started} of {runs} runs\n"));
    }
}

/// The supervisor of a verification, and the meter of each of its searches.
#[derive(Clone)]
struct Watch {
    /// Where progress goes.
    service: Service,
    began_ms: f64,
    seconds_max: Option<u64>,
    /// The time of the last line of progress.
    told_ms: f64,
    /// How much memory the module has requested in advance.
    reserved_bytes: u64,
}

impl Watch {
    /// Returns the milliseconds since the time limit passed, or `None` if it has not passed.
    fn overtime_ms(&self) -> Option<f64> {
        let end_ms = self.began_ms + self.seconds_max? as f64 * 1000.0;
        Some(abi::now_ms() - end_ms).filter(|overtime| *overtime >= 0.0)
    }

    /// Prints the progress line that `line` returns, unless one was printed within the last
    /// `PERIOD_MS`.
    fn report_progress(&mut self, line: impl FnOnce() -> String) {
        if abi::now_ms() - self.told_ms >= PERIOD_MS {
            abi::tell(self.service, &line());
            self.told_ms = abi::now_ms();
        }
    }

    /// Doubles the memory of the module before the search needs it. The allocator would grow it by
    /// 64 KiB at a time, which takes longer than the search.
    fn reserve_memory(&mut self, used_bytes: u64) {
        if used_bytes * 2 > self.reserved_bytes && self.reserved_bytes < MEMORY_BYTES / 4 {
            self.reserved_bytes = (used_bytes * 4).clamp(16 << 20, MEMORY_BYTES / 4);
            let mut room = Vec::<u8>::new();
            // If the reservation fails, the search is only slower.
            let _ = room.try_reserve_exact(self.reserved_bytes as usize);
            std::hint::black_box(room);
        }
    }
}

impl Supervisor for Watch {
    fn begin(&self) -> Box<dyn Meter + '_> {
        Box::new(self.clone())
    }

    fn is_over(&self) -> bool {
        self.overtime_ms().is_some()
    }

    fn has_deadline(&self) -> bool {
        self.seconds_max.is_some()
    }

    fn suspect(&self, _: Option<String>) {}
}

impl Meter for Watch {
    fn round(&mut self, _: &Round) {}

    fn watch(&mut self, progress: &Progress) -> ControlFlow<()> {
        let Progress { states, waiting, depth, memory_bytes, .. } = progress;
        self.reserve_memory(*memory_bytes);
        let mib = memory_bytes >> 20;
        self.report_progress(|| {
            format!("{states} states, {waiting} waiting, depth {depth}, {mib} MiB\n")
        });
        self.poll()
    }

    fn analysis(&mut self, steps: u64) {
        self.report_progress(|| {
            format!("{steps} local transitions: analysing each process alone\n")
        });
    }

    fn runs(&mut self, RunCounts { runs, steps, .. }: &RunCounts) {
        self.report_progress(|| format!("{runs} mixed runs, {steps} steps\n"));
    }

    fn poll(&mut self) -> ControlFlow<()> {
        if self.is_over() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    }

    fn reason(&self, limit: Limit) -> Limit {
        match (limit, self.seconds_max) {
            (Limit::Stopped, Some(seconds)) if self.is_over() => Limit::Time(seconds),
            (limit, _) => limit,
        }
    }

    fn end(&mut self, _: &Coverage) {}

    fn is_slow(&self) -> bool {
        false
    }

    fn may_linger(&mut self) -> bool {
        self.overtime_ms().is_none_or(|overtime| overtime < LINGERING_MS)
    }

    fn grows(&mut self, sentence: &str) {
        abi::tell(Service::Errors, &format!("note: the search may never end: {sentence}\n"));
    }
}
