//! Records the events of the nodes of this program to a file.
//!
//! The format is that of [`evc_runtime::trace::live`]. A [`Spool`] writes the lines, and a message
//! leaves the program only when the lines before it are written. So the file contains every message
//! that others have received from the program, even if it was killed. The exception is a disk that
//! hangs: the nodes do not wait for it.

use std::fs::{File, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::SystemTime;

use evc_runtime::trace::live::{self, Origin, Sent};
use evc_runtime::{Fault, Loc, Record};
use tokio::time::Instant;
use tracing::{debug, error};

use crate::report::spool::{Sink, Spool};

/// The first characters of every file of this format.
const START: &[u8] = b"{\"live\":";

/// A writer of a live trace to one file.
pub(crate) struct Recorder {
    file: Arc<File>,
    spool: Spool,
    /// Whether the spool has dropped a line, which ends the trace because it must not have a gap.
    has_ended: AtomicBool,
    began: Instant,
    /// The Byzantine nodes.
    liars: Vec<Loc>,
}

impl Recorder {
    /// Starts to record the run with the ID `run`, appending to the file at `path`. `liars` are the
    /// Byzantine nodes.
    ///
    /// # Errors
    /// If the file cannot be written, is not a trace, or another program is writing to it.
    pub fn open(path: &Path, run: u64, liars: &[Loc]) -> io::Result<Self> {
        let mut options = OpenOptions::new();
        options.read(true).append(true).create(true).truncate(false);
        // A trace has the bodies of all messages.
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let mut file = options.open(path)?;
        file.try_lock().map_err(|_| io::Error::other("another program is writing to it"))?;
        let mut text = String::new();
        let length = file.seek(SeekFrom::End(0))?;
        if length > 0 {
            let mut start = Vec::new();
            file.rewind()?;
            (&mut file).take(START.len() as u64).read_to_end(&mut start)?;
            if start != START {
                let error = "it is not a trace; name another file";
                return Err(io::Error::new(io::ErrorKind::AlreadyExists, error));
            }
            // An incomplete last line stays on a line of its own.
            text.push('\n');
        }
        match liars {
            [] => live::write_start(run, now_ms()?, &mut text),
            _ => live::write_start_with_liars(run, now_ms()?, &mut text),
        }
        file.write_all(text.as_bytes())?;
        let liars = liars.to_vec();
        let file = Arc::new(file);
        let spool = Spool::start("trace", TraceFile(Some(Arc::clone(&file))))?;
        Ok(Self { file, spool, has_ended: AtomicBool::new(false), began: Instant::now(), liars })
    }

    /// Waits briefly until all lines are in the file.
    pub fn flush(&self) {
        self.spool.flush();
    }

    /// Waits until all lines are in the file, however long that takes.
    pub fn drain(&self) {
        self.spool.drain();
    }

    /// Returns how long the run has lasted, in milliseconds.
    pub fn elapsed_ms(&self) -> u64 {
        u64::try_from(self.began.elapsed().as_millis()).unwrap_or(u64::MAX)
    }

    /// Writes the event `record` to the trace.
    pub fn record_event(&self, record: &Record, origin: Origin) {
        self.write_line(|out| {
            if self.liars.contains(&record.loc) {
                live::write_event_of_liar(record, origin, out)
            } else {
                live::write_event(record, origin, out)
            }
        });
    }

    /// Records that the process at `at` failed at run time while computing the offers of its first
    /// state.
    pub fn record_offer_fault(&self, at: Loc, fault: &Fault) {
        self.write_line(|out| live::write_offer_fault(at, self.elapsed_ms(), fault, out));
    }

    /// Records that a delayed message leaves its node.
    pub fn record_departure(&self, at: Loc, sent: Sent) {
        self.write_line(|out| live::write_departed(at, self.elapsed_ms(), sent, out));
    }

    /// Records that a message cannot be sent.
    pub fn record_loss(&self, at: Loc, sent: Sent, why: &str) {
        self.write_line(|out| live::write_lost(at, self.elapsed_ms(), sent, why, out));
    }

    /// Appends the text that `line` writes to the trace. If the spool is full, ends the trace.
    fn write_line(&self, line: impl FnOnce(&mut String)) {
        if self.has_ended.load(Ordering::Relaxed) {
            return;
        }
        let mut text = String::new();
        line(&mut text);
        if self.spool.push(text.as_bytes()).is_err() {
            self.has_ended.store(true, Ordering::Relaxed);
            error!("the trace ends here: its file is written too slowly");
        }
    }
}

impl Drop for Recorder {
    /// Unlocks the file for the next run; the spool's thread closes it later.
    fn drop(&mut self) {
        self.flush();
        if let Err(error) = self.file.unlock() {
            debug!("the trace stays locked until it is closed: {error}");
        }
    }
}

/// The file of a trace; `None` after a write has failed.
struct TraceFile(Option<Arc<File>>);

impl Sink for TraceFile {
    fn write(&mut self, lines: &[u8]) {
        if let Some(Err(error)) = self.0.as_mut().map(|file| file.write_all(lines)) {
            error!("the trace ends here: it can no longer be written: {error}");
            self.0 = None;
        }
    }

    fn report_dropped(&mut self, _: u64) {
        self.0 = None;
    }
}

/// Returns the wall-clock time in milliseconds since 1970.
#[expect(clippy::disallowed_methods, reason = "only this clock is shared by several programs")]
fn now_ms() -> io::Result<u64> {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).map_err(io::Error::other)?;
    u64::try_from(now.as_millis()).map_err(io::Error::other)
}
