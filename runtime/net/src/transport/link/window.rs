//! The window of a reliable link: the frames that the peer has not acknowledged.
//!
//! ```text
//!    acknowledged │ written to this │ written only to an │ never written │
//!     or dropped  │   connection    │ earlier connection │               │
//!               oldest            cursor              written           end
//! ```
//!
//! Frames leave only at the old end. So the window is always the last messages of its sender, and
//! a stored window needs no numbers.

#[cfg(test)]
mod tests;

use std::future::poll_fn;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Poll, Waker};

use tokio::sync::Notify;

use crate::frame;

/// What a message adds to the size of a window, besides its frame. A node that stores a window
/// decodes its messages, and even a short one then takes this much memory.
const MESSAGE_BYTES: usize = 64;

/// The size above which a window is long.
const LONG_BYTES: usize = 8 << 20;

/// The length of the frames that are written together, unless a single frame is longer.
const CHUNK_BYTES: usize = 1 << 17;

/// A position between two frames of a link.
#[derive(Clone, Copy, Debug)]
struct Position {
    /// The total length of the earlier frames.
    bytes: u64,
    /// The number of earlier frames that are messages, not gaps.
    messages: u64,
    /// The sequence number of the next frame.
    number: u64,
}

/// The frames that are written together.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Chunk {
    /// The sequence number of the first frame.
    pub first: u64,
    /// The sequence number after the last frame.
    pub next: u64,
}

/// The unacknowledged frames of a link, shared by its two ends.
#[derive(Debug)]
pub(super) struct Window {
    frames: Mutex<Frames>,
    /// Notifies the link that the window has become long.
    long: Notify,
    /// Notifies the link that the node has dropped its end.
    closed: Notify,
}

#[derive(Debug)]
struct Frames {
    /// The frames up to `end`. Those before `oldest` are removed only now and then.
    bytes: Vec<u8>,
    oldest: Position,
    cursor: Position,
    written: Position,
    end: Position,
    /// The messages with lower numbers that the peer has not received are dropped.
    dropped_before: u64,
    is_closed: bool,
    /// The writer, if it waits for messages or for the end of the link.
    writer: Option<Waker>,
}

impl Frames {
    /// Returns the frames from `position` to the end.
    fn bytes_from(&self, position: Position) -> &[u8] {
        let length = (self.end.bytes - position.bytes) as usize;
        self.bytes.split_at(self.bytes.len() - length).1
    }

    /// Returns the position after the frame at `position`, or `None` at the end.
    fn after(&self, position: Position) -> Option<Position> {
        let frames = self.bytes_from(position);
        let (payload, rest) = frame::split_first_frame(frames)?;
        let gap = frame::parse_gap(payload);
        Some(Position {
            bytes: position.bytes + (frames.len() - rest.len()) as u64,
            messages: position.messages + u64::from(gap.is_none()),
            number: position.number + gap.unwrap_or(1),
        })
    }

    /// Returns the size of the frames from `position` to the end.
    fn size_from(&self, position: Position) -> usize {
        let messages = (self.end.messages - position.messages) as usize;
        self.bytes_from(position).len() + messages * MESSAGE_BYTES
    }

    fn is_long(&self) -> bool {
        self.size_from(self.oldest) > LONG_BYTES
    }

    /// Removes the frames before `position`, and returns how many of them are messages.
    fn remove_before(&mut self, position: Position) -> u64 {
        let removed = position.messages - self.oldest.messages;
        self.oldest = position;
        for later in [&mut self.cursor, &mut self.written] {
            if later.bytes < position.bytes {
                *later = position;
            }
        }
        let kept = self.bytes_from(position).len();
        if kept == 0 {
            frame::reset_buffer(&mut self.bytes);
        } else if 2 * kept < self.bytes.len() {
            self.bytes.drain(..self.bytes.len() - kept);
        }
        removed
    }
}

impl Window {
    /// Creates an empty window whose first frame will have the number `first`.
    pub fn new(first: u64, dropped_before: u64) -> Self {
        let start = Position { bytes: 0, messages: 0, number: first };
        let frames = Frames {
            bytes: Vec::new(),
            oldest: start,
            cursor: start,
            written: start,
            end: start,
            dropped_before,
            is_closed: false,
            writer: None,
        };
        Self { frames: Mutex::new(frames), long: Notify::new(), closed: Notify::new() }
    }

    fn lock(&self) -> MutexGuard<'_, Frames> {
        // No code under the lock can panic and leave an inconsistent state.
        self.frames.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds the frames of `messages` messages. This never fails, not even when the link's task has
    /// ended, because a stopping node stores its windows.
    pub fn append(&self, frames: &[u8], messages: usize) {
        self.append_numbered(frames, messages as u64, messages as u64);
    }

    /// Adds a gap frame that stands for `count` sequence numbers.
    pub fn append_gap(&self, count: u64) {
        let mut gap = Vec::new();
        frame::append_gap(&mut gap, count);
        self.append_numbered(&gap, 0, count);
    }

    fn append_numbered(&self, bytes: &[u8], messages: u64, numbers: u64) {
        let mut frames = self.lock();
        let was_long = frames.is_long();
        frames.bytes.extend_from_slice(bytes);
        frames.end.bytes += bytes.len() as u64;
        frames.end.messages += messages;
        frames.end.number += numbers;
        if !was_long && frames.is_long() {
            self.long.notify_one();
        }
        wake_writer(frames);
    }

    /// Records that the node adds no more frames.
    pub fn close(&self) {
        let mut frames = self.lock();
        frames.is_closed = true;
        self.closed.notify_one();
        wake_writer(frames);
    }

    /// Waits until the node adds no more frames.
    pub async fn wait_until_closed(&self) {
        self.closed.notified().await;
    }

    /// Waits until there is something to write; `false` if the link has ended.
    pub fn wait_for_frames(&self) -> impl Future<Output = bool> {
        poll_fn(|context| {
            let mut frames = self.lock();
            let has_frames = frames.cursor.bytes < frames.end.bytes;
            if has_frames || frames.is_closed {
                return Poll::Ready(has_frames);
            }
            frames.writer = Some(context.waker().clone());
            Poll::Pending
        })
    }

    /// Moves the cursor back for a new connection, and returns all frames that it has to write.
    pub fn rewind(&self) -> Chunk {
        let mut frames = self.lock();
        frames.cursor = frames.oldest;
        Chunk { first: frames.oldest.number, next: frames.end.number }
    }

    /// Replaces `bytes` by the next frames to write, and moves the cursor behind them.
    pub fn take_chunk(&self, bytes: &mut Vec<u8>) -> Chunk {
        let mut frames = self.lock();
        let start = frames.cursor;
        let length = |position: Position| (position.bytes - start.bytes) as usize;
        let mut end = frames.end;
        if length(end) > CHUNK_BYTES {
            end = start;
            while length(end) < CHUNK_BYTES {
                end = frames.after(end).expect("the window is longer than a chunk");
            }
        }
        frame::reset_buffer(bytes);
        bytes.extend_from_slice(frames.bytes_from(start).split_at(length(end)).0);
        frames.cursor = end;
        if frames.written.bytes < end.bytes {
            frames.written = end;
        }
        Chunk { first: start.number, next: end.number }
    }

    /// Removes the frames with numbers below `number`. A peer cannot acknowledge what this
    /// connection has not written.
    pub fn acknowledge(&self, number: u64) {
        let mut frames = self.lock();
        let mut position = frames.cursor;
        if number < position.number {
            position = frames.oldest;
            while let Some(next) = frames.after(position).filter(|next| next.number <= number) {
                position = next;
            }
        }
        frames.remove_before(position);
    }

    /// Removes all frames that any connection has written, and returns how many messages these are.
    pub fn drop_written(&self) -> u64 {
        let mut frames = self.lock();
        let written = frames.written;
        frames.remove_before(written)
    }

    /// Removes the oldest frames until the window has at most `size`, and returns how many messages
    /// these are.
    pub fn drop_oldest(&self, size: usize) -> u64 {
        let mut frames = self.lock();
        let mut position = frames.oldest;
        while frames.size_from(position) > size {
            position = frames.after(position).expect("an empty window has no size");
            frames.dropped_before = position.number;
        }
        frames.remove_before(position)
    }

    /// Waits until the window is long.
    pub async fn wait_until_long(&self) {
        while !self.is_long() {
            self.long.notified().await;
        }
    }

    pub fn is_long(&self) -> bool {
        self.lock().is_long()
    }

    /// The number of the oldest frame, which grows with each acknowledgement.
    pub fn oldest_number(&self) -> u64 {
        self.lock().oldest.number
    }

    /// The total length of the frames that have been acknowledged or dropped.
    pub fn removed_bytes(&self) -> u64 {
        self.lock().oldest.bytes
    }

    pub fn dropped_before(&self) -> u64 {
        self.lock().dropped_before
    }

    /// Returns how many messages the peer has not acknowledged.
    pub fn message_count(&self) -> usize {
        let frames = self.lock();
        (frames.end.messages - frames.oldest.messages) as usize
    }

    /// Returns how many messages no connection has written.
    pub fn unwritten_count(&self) -> usize {
        let frames = self.lock();
        (frames.end.messages - frames.written.messages) as usize
    }

    /// Returns a copy of the frames that the peer has not acknowledged.
    pub fn copy_frames(&self) -> Vec<u8> {
        let frames = self.lock();
        frames.bytes_from(frames.oldest).to_vec()
    }
}

/// Releases the lock, and then wakes the writer.
fn wake_writer(mut frames: MutexGuard<'_, Frames>) {
    if let Some(writer) = frames.writer.take() {
        drop(frames);
        writer.wake();
    }
}
