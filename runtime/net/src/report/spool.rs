//! Spools: bounded buffers of lines, each with a thread that writes them.
//!
//! A pipe without a reader or a disk that hangs then blocks that thread, not the nodes. A slow
//! reader slows the nodes down when the buffer is full. If the reader takes less than a chunk
//! within [`WAIT_MAX`], the spool drops lines until its buffer is empty.

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{io, thread};

/// The capacity of a spool in bytes. A single line may be longer.
const BUFFER_BYTES_MAX: usize = 8 << 20;

/// The length at which a chunk is full: further lines go into the next write.
const CHUNK_BYTES: usize = 1 << 16;

/// The longest time for which a spool blocks the nodes.
const WAIT_MAX: Duration = Duration::from_millis(250);

/// The destination of a spool.
pub(crate) trait Sink: Send + 'static {
    /// Writes complete lines, and reports its own errors.
    fn write(&mut self, lines: &[u8]);

    /// Reports the number of lines that were dropped after the written ones.
    fn report_dropped(&mut self, lines: u64);
}

/// A bounded buffer of lines that a background thread writes to a sink. When it is dropped, the
/// thread writes the rest and ends.
pub(crate) struct Spool(Arc<Shared>);

/// The error for a line that a full spool has dropped.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Dropped {
    /// Whether this is the first dropped line, that is, the previous line was accepted.
    pub is_first: bool,
}

#[derive(Default)]
struct Shared {
    buffer: Mutex<Buffer>,
    /// Notifies the thread of work.
    filled: Condvar,
    /// Notifies the producers of a finished write.
    written: Condvar,
}

#[derive(Default)]
struct Buffer {
    chunks: VecDeque<Vec<u8>>,
    /// The length of the chunks, including the one that is being written.
    bytes: usize,
    /// The number of lines that were dropped after the chunks.
    dropped: u64,
    /// Whether the thread waits for work.
    is_idle: bool,
    /// Whether a wait has timed out since the thread was last idle.
    is_behind: bool,
    is_closed: bool,
}

impl Buffer {
    fn has_room(&self, line: &[u8]) -> bool {
        self.bytes == 0 || self.bytes + line.len() <= BUFFER_BYTES_MAX
    }
}

impl Spool {
    /// Creates a spool, and starts a thread called `name` that writes its lines to `sink`.
    ///
    /// # Errors
    /// If the system provides no thread.
    pub fn start(name: &str, sink: impl Sink) -> io::Result<Self> {
        let shared = Arc::new(Shared::default());
        let writer = Arc::clone(&shared);
        thread::Builder::new().name(name.to_owned()).spawn(move || writer.run_writer(sink))?;
        Ok(Self(shared))
    }

    /// Appends a line, which includes its line break.
    ///
    /// # Errors
    /// If the buffer stays full, or has not become empty since it was last full.
    pub fn push(&self, line: &[u8]) -> Result<(), Dropped> {
        let mut buffer = self.0.lock();
        if buffer.dropped == 0 && !buffer.has_room(line) {
            buffer = self.0.wait_briefly_until(buffer, |buffer| buffer.has_room(line));
        }
        if buffer.dropped > 0 || !buffer.has_room(line) {
            buffer.dropped += 1;
            return Err(Dropped { is_first: buffer.dropped == 1 });
        }
        buffer.bytes += line.len();
        match buffer.chunks.back_mut().filter(|last| last.len() < CHUNK_BYTES) {
            Some(last) => last.extend_from_slice(line),
            None => buffer.chunks.push_back(line.to_vec()),
        }
        let was_idle = std::mem::take(&mut buffer.is_idle);
        drop(buffer);
        if was_idle {
            self.0.filled.notify_one();
        }
        Ok(())
    }

    /// Waits briefly until all lines are written, unless the sink is known to be slow.
    pub fn flush(&self) {
        let buffer = self.0.lock();
        if !buffer.is_behind {
            drop(self.0.wait_briefly_until(buffer, |buffer| buffer.bytes == 0));
        }
    }

    /// Whether the sink was too slow, and has not caught up.
    pub fn is_behind(&self) -> bool {
        self.0.lock().is_behind
    }

    /// Waits until the thread has nothing left to do, however long that takes.
    pub fn drain(&self) {
        drop(self.0.written.wait_while(self.0.lock(), |buffer| !buffer.is_idle));
    }
}

impl Drop for Spool {
    fn drop(&mut self) {
        self.0.lock().is_closed = true;
        self.0.filled.notify_one();
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Buffer> {
        // No code under the lock can panic and leave an inconsistent state.
        self.buffer.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until the condition `holds`, for at most [`WAIT_MAX`]. On a timeout, marks the sink as
    /// slow.
    fn wait_briefly_until<'s>(
        &self,
        buffer: MutexGuard<'s, Buffer>,
        holds: impl Fn(&Buffer) -> bool,
    ) -> MutexGuard<'s, Buffer> {
        let waited = self.written.wait_timeout_while(buffer, WAIT_MAX, |buffer| !holds(buffer));
        let (mut buffer, wait) = waited.unwrap_or_else(PoisonError::into_inner);
        buffer.is_behind |= wait.timed_out();
        buffer
    }

    /// Writes the buffered lines to `sink` until the spool is closed and empty.
    fn run_writer(&self, mut sink: impl Sink) {
        let mut buffer = self.lock();
        loop {
            if let Some(chunk) = buffer.chunks.pop_front() {
                drop(buffer);
                sink.write(&chunk);
                buffer = self.lock();
                buffer.bytes -= chunk.len();
                self.written.notify_all();
            } else if buffer.dropped > 0 {
                let lines = std::mem::take(&mut buffer.dropped);
                drop(buffer);
                sink.report_dropped(lines);
                buffer = self.lock();
            } else if buffer.is_closed {
                return;
            } else {
                buffer.is_idle = true;
                buffer.is_behind = false;
                self.written.notify_all();
                buffer = self.filled.wait(buffer).unwrap_or_else(PoisonError::into_inner);
            }
        }
    }
}
