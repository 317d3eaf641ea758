//! Frames delimit messages on a connection.
//!
//! ```text
//! offset  bytes  what
//!      0      4  length of the payload, big-endian, at most 16 777 216
//!      4      n  payload: one message in the encoding of `evc_runtime::wire`, or a signed one
//! ```
//!
//! The documentation of [`signing`](crate::signing) describes payloads with a signature.
//!
//! A *gap* stands for messages that a node with a data folder has lost, so that later messages keep
//! the numbers that they have in the folder. Its payload is 0x81 0, with which no message begins,
//! and their count in 8 bytes.
//!
//! A frame that is too long is rejected as soon as its length is read.

#[cfg(test)]
mod tests;

use evc_runtime::Loc;
use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncRead, AsyncReadExt, BufReader};

/// The maximum length of a payload in bytes: 16 MiB.
pub const PAYLOAD_BYTES_MAX: usize = 16 << 20;

/// The maximum buffer capacity that is kept for later frames.
const KEPT_BYTES_MAX: usize = 1 << 18;

/// The number of bytes before the payload.
const LENGTH_BYTES: usize = 4;

/// The first bytes of a gap's payload.
const GAP: [u8; 2] = [0x81, 0];

/// Why a frame cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum FrameError {
    /// The connection failed.
    #[error("the connection was cut: {0}")]
    Cut(#[from] std::io::Error),
    /// The peer ended the connection within a frame.
    #[error("the connection ended within a frame")]
    Truncated,
    /// The frame claims to be longer than [`PAYLOAD_BYTES_MAX`].
    #[error("a frame of {0} bytes; at most {PAYLOAD_BYTES_MAX} are allowed")]
    TooLong(usize),
}

/// Reads one frame and stores its payload in `payload`; `false` if the peer ended the connection
/// between two frames.
///
/// # Errors
/// If the connection fails or ends within a frame, or the frame is too long.
pub async fn read(
    input: &mut (impl AsyncBufRead + Unpin),
    payload: &mut Vec<u8>,
) -> Result<bool, FrameError> {
    reset_buffer(payload);
    if input.fill_buf().await?.is_empty() {
        return Ok(false);
    }
    let length = read_length(input).await?;
    read_more(input, length, payload).await?;
    Ok(true)
}

/// Reads the length with which a frame starts.
pub(crate) async fn read_length(input: &mut (impl AsyncRead + Unpin)) -> Result<usize, FrameError> {
    let length = input.read_u32().await.map_err(to_frame_error)? as usize;
    if length > PAYLOAD_BYTES_MAX { Err(FrameError::TooLong(length)) } else { Ok(length) }
}

/// Appends the next `count` bytes of a frame to its payload.
pub(crate) async fn read_more(
    input: &mut (impl AsyncRead + Unpin),
    count: usize,
    payload: &mut Vec<u8>,
) -> Result<(), FrameError> {
    let read = input.take(count as u64).read_to_end(payload).await?;
    if read < count { Err(FrameError::Truncated) } else { Ok(()) }
}

/// Moves the payload of the next frame to `payload` and returns `true`, if the whole frame is
/// already buffered in `input`. Almost all frames are short and arrive like that.
pub(crate) fn take_buffered(
    input: &mut BufReader<impl AsyncRead + Unpin>,
    payload: &mut Vec<u8>,
) -> bool {
    let Some((whole, _)) = split_first_frame(input.buffer()) else { return false };
    payload.clear();
    payload.extend_from_slice(whole);
    input.consume(LENGTH_BYTES + payload.len());
    true
}

/// Clears `buffer` for the next frame. Frees a large buffer, because few frames are long.
#[inline]
pub(crate) fn reset_buffer(buffer: &mut Vec<u8>) {
    if buffer.capacity() > KEPT_BYTES_MAX {
        *buffer = Vec::new();
    }
    buffer.clear();
}

/// Converts an I/O `error` within a frame: an early end of the stream means that the frame is
/// truncated.
fn to_frame_error(error: std::io::Error) -> FrameError {
    match error.kind() {
        std::io::ErrorKind::UnexpectedEof => FrameError::Truncated,
        _ => FrameError::Cut(error),
    }
}

/// Splits `bytes` into the payload of the first frame and the rest, if that frame is complete and
/// has a valid length.
#[inline]
pub(crate) fn split_first_frame(bytes: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = bytes.split_first_chunk()?;
    let length = u32::from_be_bytes(*length) as usize;
    if length > PAYLOAD_BYTES_MAX { None } else { rest.split_at_checked(length) }
}

/// A summary of the complete frames at the start of a buffer.
pub(crate) struct Whole {
    /// The total length of the frames.
    pub bytes: usize,
    pub messages: usize,
    /// The number of lost messages that the gap frames stand for.
    pub lost: u64,
}

/// Counts the complete frames at the start of `bytes`.
pub(crate) fn count_complete_frames(bytes: &[u8]) -> Whole {
    let mut rest = bytes;
    let mut messages = 0;
    let mut lost = 0;
    while let Some((payload, behind)) = split_first_frame(rest) {
        rest = behind;
        match parse_gap(payload) {
            Some(count) => lost += count,
            None => messages += 1,
        }
    }
    Whole { bytes: bytes.len() - rest.len(), messages, lost }
}

/// Returns the number of lost messages, if `payload` is that of a gap frame.
#[inline]
pub(crate) fn parse_gap(payload: &[u8]) -> Option<u64> {
    Some(u64::from_be_bytes(payload.strip_prefix(&GAP)?.try_into().ok()?))
}

/// Appends to `bytes` a gap frame that stands for `lost` messages.
pub(crate) fn append_gap(bytes: &mut Vec<u8>, lost: u64) {
    append_frame(bytes, |payload| payload.extend(GAP.into_iter().chain(lost.to_be_bytes())));
}

/// Appends to `bytes` a frame whose payload `encode` writes. The payload must be known not to be
/// too long.
pub(crate) fn append_frame(bytes: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) {
    let start = bytes.len();
    bytes.extend_from_slice(&[0; LENGTH_BYTES]);
    encode(bytes);
    let length = (bytes.len() - start - LENGTH_BYTES) as u32;
    bytes.splice(start..start + LENGTH_BYTES, length.to_be_bytes());
}

/// Returns a frame whose payload `encode` writes.
///
/// # Errors
/// [`FrameError::TooLong`] if the payload is longer than a peer would take.
pub fn frame(encode: impl FnOnce(&mut Vec<u8>)) -> Result<Vec<u8>, FrameError> {
    let mut bytes = Vec::new();
    write(&mut bytes, encode)?;
    Ok(bytes)
}

/// Replaces `bytes` by the frame whose payload `encode` appends.
///
/// # Errors
/// [`FrameError::TooLong`] if the payload is longer than a peer would take.
#[inline(always)]
pub fn write(bytes: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) -> Result<(), FrameError> {
    reset_buffer(bytes);
    bytes.extend_from_slice(&[0; LENGTH_BYTES]);
    encode(bytes);
    let length = bytes.len() - LENGTH_BYTES;
    if length > PAYLOAD_BYTES_MAX {
        return Err(FrameError::TooLong(length));
    }
    *bytes.first_chunk_mut().expect("`encode` only appends") = (length as u32).to_be_bytes();
    Ok(())
}

/// Appends the name of `loc` with its length, at most 255 bytes. Names in configurations are never
/// longer. A longer name from a program is truncated, and the peer rejects it as unknown.
pub(crate) fn push_name(bytes: &mut Vec<u8>, loc: Loc) {
    let name = loc.name().as_bytes();
    let length = u8::try_from(name.len()).unwrap_or(u8::MAX);
    bytes.push(length);
    bytes.extend(name.iter().take(usize::from(length)));
}
