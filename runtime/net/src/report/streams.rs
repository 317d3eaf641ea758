//! Standard output and standard error of a program with nodes, each buffered by a [`Spool`].

use std::io::{self, Write};
use std::sync::OnceLock;

use tracing::{error, warn};

use crate::report::spool::{Dropped, Sink, Spool};

static OUTPUT: OnceLock<Spool> = OnceLock::new();
static LOG: OnceLock<Spool> = OnceLock::new();

/// Prints a line, which includes its line break, to standard output.
pub(crate) fn print_line(line: &str) {
    let output = OUTPUT.get_or_init(|| start_spool("output", StandardOutput { has_failed: false }));
    if let Err(Dropped { is_first: true }) = output.push(line.as_bytes()) {
        warn!("standard output is read too slowly: outputs are sent, but not printed");
    }
}

/// Waits briefly until the outputs are printed.
pub(crate) fn flush_output() {
    OUTPUT.get().inspect(|output| output.flush());
}

/// Waits until the outputs and the log are written, however long that takes.
pub(crate) fn drain_output_and_log() {
    [&OUTPUT, &LOG].into_iter().filter_map(OnceLock::get).for_each(Spool::drain);
}

/// Whether a write to standard error would block.
pub(crate) fn is_log_blocked() -> bool {
    LOG.get().is_some_and(Spool::is_behind)
}

fn start_spool(name: &str, sink: impl Sink) -> Spool {
    Spool::start(name, sink).expect("the system provides a thread")
}

/// The writer of the log. Each write is one line.
pub(crate) struct LogWriter;

impl Write for LogWriter {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let log = LOG.get_or_init(|| start_spool("log", StandardError));
        // The log itself says how many lines were dropped.
        if log.push(line).is_ok() {
            // The program may end after any line.
            log.flush();
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

struct StandardOutput {
    /// Whether the last write failed. Only the first error of a series is logged.
    has_failed: bool,
}

impl Sink for StandardOutput {
    fn write(&mut self, lines: &[u8]) {
        let written = io::stdout().write_all(lines).and_then(|()| io::stdout().flush());
        let had_failed = std::mem::replace(&mut self.has_failed, written.is_err());
        if let (Err(error), false) = (written, had_failed) {
            error!("cannot print outputs: {error}");
        }
    }

    fn report_dropped(&mut self, lines: u64) {
        warn!("standard output is read again; outputs that were not printed: {lines}");
    }
}

struct StandardError;

impl Sink for StandardError {
    fn write(&mut self, lines: &[u8]) {
        // An error of the log cannot be reported anywhere.
        drop(io::stderr().write_all(lines));
    }

    fn report_dropped(&mut self, lines: u64) {
        self.write(format!("the log was read too slowly; missing lines: {lines}\n").as_bytes());
    }
}
