//! Reassembly of frames that arrive in pieces, with limits on memory and time.
//!
//! All connections of a listener share a budget of bytes. A long frame reserves its length from the
//! budget before any of its payload is read. Each location has one long frame at a time, so that it
//! cannot exhaust the budget alone. A peer that stops within a frame is disconnected.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, PoisonError};

use evc_runtime::Loc;
use tokio::io::{AsyncBufReadExt, AsyncRead, BufReader};
use tokio::sync::{Mutex, OwnedMutexGuard, Semaphore, SemaphorePermit};
use tokio::time::timeout;

use crate::frame::{self, FrameError, PAYLOAD_BYTES_MAX};
use crate::socket::PEER_TIMEOUT;

/// The maximum total length of the long frames that a listener reads at one time.
const BUDGET_BYTES: usize = 4 * PAYLOAD_BYTES_MAX;

/// How much of a frame has to arrive within [`PEER_TIMEOUT`]. Frames beyond this length are long.
const PIECE_BYTES: usize = 1 << 16;

/// The memory for the long frames of one listener.
pub(crate) struct Budget {
    bytes: Semaphore,
    /// The lock that a location holds for its long frame.
    locations: std::sync::Mutex<BTreeMap<Loc, Arc<Mutex<()>>>>,
}

/// The part of the memory budget that a frame occupies until this value is dropped. A short frame
/// occupies none.
#[derive(Default)]
pub(crate) struct Share<'b> {
    _held: Option<(OwnedMutexGuard<()>, SemaphorePermit<'b>)>,
}

impl Budget {
    pub fn new() -> Self {
        Self { bytes: Semaphore::new(BUDGET_BYTES), locations: std::sync::Mutex::default() }
    }

    fn lock_for_location(&self, loc: Loc) -> Arc<Mutex<()>> {
        let mut locations = self.locations.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(locations.entry(loc).or_default())
    }

    /// Waits until the budget has room for a frame of `length` bytes from `from`, and reserves it.
    /// A short frame needs no reservation.
    async fn reserve_share(&self, from: Loc, length: usize) -> Share<'_> {
        if length <= PIECE_BYTES {
            return Share::default();
        }
        let location = self.lock_for_location(from).lock_owned().await;
        let length = u32::try_from(length).expect("the length of a frame has 32 bits");
        let bytes = self.bytes.acquire_many(length).await.expect("a budget is never closed");
        Share { _held: Some((location, bytes)) }
    }
}

/// The reader of the frames of one connection.
pub(crate) struct Reassembly<'b> {
    pub budget: &'b Budget,
    pub from: Loc,
    /// Whether the peer is a node of this program, which pauses during the steps of any node.
    pub is_local: bool,
}

impl<'b> Reassembly<'b> {
    /// Reads one frame and stores its payload in `payload`; `None` if the peer ended the connection
    /// between two frames.
    ///
    /// # Errors
    /// If the connection fails, ends or falls silent within a frame, or the frame is too long.
    pub async fn read_frame(
        &self,
        input: &mut BufReader<impl AsyncRead + Unpin>,
        payload: &mut Vec<u8>,
    ) -> Result<Option<Share<'b>>, FrameError> {
        if input.fill_buf().await?.is_empty() {
            return Ok(None);
        }
        if frame::take_buffered(input, payload) {
            return Ok(Some(Share::default()));
        }
        let length = self.with_read_timeout(frame::read_length(input)).await?;
        let share = self.budget.reserve_share(self.from, length).await;
        payload.clear();
        payload.reserve_exact(length);
        while payload.len() < length {
            let piece = PIECE_BYTES.min(length - payload.len());
            self.with_read_timeout(frame::read_more(input, piece, payload)).await?;
        }
        Ok(Some(share))
    }

    /// Waits for `read`, and fails if a remote peer stalls for `PEER_TIMEOUT`.
    async fn with_read_timeout<T>(
        &self,
        read: impl Future<Output = Result<T, FrameError>>,
    ) -> Result<T, FrameError> {
        if self.is_local {
            return read.await;
        }
        timeout(PEER_TIMEOUT, read).await.unwrap_or_else(|_| {
            let why =
                format!("the peer has stalled within a frame for {} s", PEER_TIMEOUT.as_secs());
            Err(io::Error::new(io::ErrorKind::TimedOut, why).into())
        })
    }
}
