//! The queue of messages that wait for a link to write them, and the reasons why messages are lost.

use std::future::poll_fn;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Poll, Waker};

use crate::frame::{self, FrameError};
use crate::inputs::InputError;
use crate::signing::SignatureError;

/// How many messages may wait for one destination, besides those being written.
pub const QUEUE_MAX: usize = 1024;

/// The maximum total size of the unwritten messages for one destination, in bytes. A single message
/// may be longer. A link may need twice as much memory, because messages that are written together
/// are kept until all are written.
pub const QUEUE_BYTES_MAX: usize = 64 << 20;

/// Why a message is lost.
#[derive(Debug, thiserror::Error)]
pub enum Loss {
    /// The queue for that location is full.
    #[error(
        "the queue to that location is full ({QUEUE_MAX} messages or {} MiB)",
        QUEUE_BYTES_MAX >> 20
    )]
    QueueFull,
    /// The receiver is away or far too slow, so that a reliable link cannot keep the message.
    #[error(
        "that node is away or too slow, and at least {} MiB of newer messages wait for it",
        QUEUE_BYTES_MAX >> 20
    )]
    Away,
    /// The receiver has restarted without its state, and may have handled the message before.
    #[error("that node has restarted without its state")]
    Restarted,
    /// The message exceeds the maximum frame length.
    #[error("{0}")]
    TooLong(FrameError),
    /// The configuration has no such location.
    #[error("the configuration has no such location")]
    NoPlace,
    /// A signed value in the message has no valid signature.
    #[error("{0}")]
    Signature(SignatureError),
    /// The receiver's version has no message with this header.
    #[error("the receiver's version has no message `{0}`")]
    Version(evc_runtime::Header),
    /// The receiver's version lacks a constructor or a field that the message with this header
    /// uses.
    #[error("the receiver's version lacks a constructor or field of this `{0}`")]
    Value(evc_runtime::Header),
    /// The destination is a guest that is not connected, or the node of a call cannot be reached.
    #[error("there is no connection to that location")]
    Absent,
    /// The sender is an external location, which must not send this message.
    #[error("{0}; `only-inputs = false` in the configuration would allow that")]
    Input(InputError),
    /// The node stopped before the message could be sent.
    #[error("the node stops")]
    Stopped,
}

impl Loss {
    /// Returns the cause under which [`Counters`](crate::Counters) counts this loss.
    pub fn cause(&self) -> &'static str {
        match self {
            Self::QueueFull => "lost: queue full",
            Self::Away => "lost: peer away",
            Self::TooLong(_) => "lost: too long",
            Self::NoPlace => "lost: no such location",
            Self::Signature(_) => "lost: signature",
            Self::Version(_) | Self::Value(_) => "lost: version",
            Self::Absent => "lost: not connected",
            Self::Input(_) => "lost: only-inputs",
            Self::Stopped | Self::Restarted => "lost: stopped",
        }
    }
}

/// An amount of space in a queue.
#[derive(Clone, Copy)]
pub(crate) struct Room {
    pub messages: usize,
    pub bytes: usize,
}

impl Room {
    pub const NONE: Self = Self { messages: 0, bytes: 0 };
    pub const UNLIMITED: Self = Self { messages: usize::MAX, bytes: usize::MAX };
}

/// The queue of a link, shared by its two ends.
#[derive(Debug, Default)]
pub(crate) struct Queue {
    waiting: Mutex<Waiting>,
}

#[derive(Debug, Default)]
struct Waiting {
    /// Encoded frames, one after the other.
    frames: Vec<u8>,
    messages: usize,
    /// The number of messages lost after the last frame, which a gap frame will stand for.
    lost: u64,
    /// How many bytes have been taken from here but not written.
    in_writing: usize,
    /// Whether one of the two ends is closed.
    closed: bool,
    /// The writer, if it waits for messages or for the end of the link.
    writer: Option<Waker>,
}

impl Waiting {
    /// Returns the total length of the messages that are not written yet.
    fn unwritten_bytes(&self) -> usize {
        self.in_writing + self.frames.len()
    }

    fn append(&mut self, frames: &[u8], messages: usize) {
        if self.lost > 0 {
            frame::append_gap(&mut self.frames, std::mem::take(&mut self.lost));
        }
        self.frames.extend_from_slice(frames);
        self.messages += messages;
    }
}

/// Releases the lock, and then wakes the writer.
fn wake_writer(mut waiting: MutexGuard<'_, Waiting>) {
    if let Some(writer) = waiting.writer.take() {
        drop(waiting);
        writer.wake();
    }
}

impl Queue {
    fn lock(&self) -> MutexGuard<'_, Waiting> {
        // No code under the lock can panic and leave an inconsistent state.
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn close(&self) {
        let mut waiting = self.lock();
        waiting.closed = true;
        wake_writer(waiting);
    }

    /// Waits until there is something to write; `false` if the link has ended.
    pub fn wait_for_messages(&self) -> impl Future<Output = bool> {
        poll_fn(|context| {
            let mut waiting = self.lock();
            if waiting.messages > 0 || waiting.closed {
                return Poll::Ready(waiting.messages > 0);
            }
            waiting.writer = Some(context.waker().clone());
            Poll::Pending
        })
    }

    /// Adds a frame, unless the queue is full.
    pub fn push(&self, frame: &[u8]) -> Result<(), Loss> {
        let mut waiting = self.lock();
        if waiting.closed {
            return Err(Loss::Stopped);
        }
        let bytes = waiting.unwritten_bytes();
        let too_long = bytes > 0 && bytes + frame.len() > QUEUE_BYTES_MAX;
        if too_long || waiting.messages >= QUEUE_MAX {
            return Err(Loss::QueueFull);
        }
        waiting.append(frame, 1);
        wake_writer(waiting);
        Ok(())
    }

    /// Returns the free capacity of the queue.
    pub fn remaining_room(&self) -> Room {
        let waiting = self.lock();
        let bytes = QUEUE_BYTES_MAX.saturating_sub(waiting.unwritten_bytes());
        Room { messages: QUEUE_MAX - waiting.messages, bytes }
    }

    /// Adds frames for which there is [room](Self::remaining_room); `false` if the link has ended.
    pub fn append(&self, frames: &[u8], messages: usize) -> bool {
        let mut waiting = self.lock();
        if waiting.closed {
            return false;
        }
        waiting.append(frames, messages);
        wake_writer(waiting);
        true
    }

    /// Skips `count` sequence numbers; a gap frame will stand for them.
    pub fn skip_sequence_numbers(&self, count: u64) {
        self.lock().lost += count;
    }

    /// Returns how many messages are queued.
    pub fn message_count(&self) -> usize {
        self.lock().messages
    }

    /// Moves all queued messages into the empty `batch`, to be written together. The memory of
    /// `batch` is reused for later messages.
    pub fn take_all(&self, batch: &mut Vec<u8>) {
        let mut waiting = self.lock();
        std::mem::swap(&mut waiting.frames, batch);
        waiting.in_writing = batch.len();
        waiting.messages = 0;
    }

    /// Records the new length of the messages that were taken but are not written yet.
    pub fn set_bytes_in_writing(&self, bytes: usize) {
        self.lock().in_writing = bytes;
    }

    /// Records that `bytes` have been written, which frees that much capacity.
    pub fn record_written(&self, bytes: usize) {
        self.lock().in_writing -= bytes;
    }
}
