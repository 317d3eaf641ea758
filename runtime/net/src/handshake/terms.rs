//! The part of a handshake in version 7, with which two nodes agree on how their link works.
//!
//! The connecting side appends its *terms* to the hello:
//!
//! ```text
//! bytes  what
//!     1  the sum of 1 if it asks for acknowledgements, and 2 if an inquiry is to record its run
//!     8  the number below which it has dropped messages, because the other side was away
//!     2  the count of its parameters. Each has the length of its name in 2 bytes, the name, and
//!        the digest of its value in 16 bytes
//! ```
//!
//! The accepting side appends 9 bytes to its acceptance: 1 if it will acknowledge messages and
//! otherwise 0, and then its own run. An acknowledgement is the number of the first message that
//! the sender still has to keep, in 8 bytes. A connection with acknowledgements has no
//! [`TAKEN`](super::TAKEN).

use tokio::io::{AsyncRead, AsyncReadExt};

use super::error::{HandshakeError, escape_peer_text};
use super::{push_text, read_reason};
use crate::versions::parameters::Parameters;

const WANTS_ACKNOWLEDGEMENTS: u8 = 1;
const INTRODUCES: u8 = 2;

/// What a node asks of the node to which it connects.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Terms {
    /// Whether the link is reliable, so that the sender keeps each message until it is
    /// acknowledged.
    pub wants_acknowledgements: bool,
    /// Whether an inquiry makes the run of the sender known, as a connection for messages does.
    pub introduces: bool,
    /// The sender has dropped the unacknowledged messages with lower numbers.
    pub dropped_before: u64,
}

impl Terms {
    /// Appends the terms to a hello, together with the sender's `parameters`.
    pub(super) fn push(self, parameters: &Parameters, bytes: &mut Vec<u8>) {
        bytes.push(
            u8::from(self.wants_acknowledgements) * WANTS_ACKNOWLEDGEMENTS
                + u8::from(self.introduces) * INTRODUCES,
        );
        bytes.extend(self.dropped_before.to_be_bytes());
        let count = u16::try_from(parameters.iter().len()).unwrap_or(u16::MAX);
        bytes.extend(count.to_be_bytes());
        for (name, digest) in parameters.iter().take(count.into()) {
            push_text(bytes, name);
            bytes.extend(digest.to_be_bytes());
        }
    }

    /// Reads the terms of a hello. Also returns the first parameter whose value differs from that
    /// in `ours`, if there is one.
    pub(super) async fn read(
        stream: &mut (impl AsyncRead + Unpin),
        ours: &Parameters,
    ) -> Result<(Self, Option<String>), HandshakeError> {
        let flags = stream.read_u8().await?;
        let terms = Self {
            wants_acknowledgements: flags & WANTS_ACKNOWLEDGEMENTS != 0,
            introduces: flags & INTRODUCES != 0,
            dropped_before: stream.read_u64().await?,
        };
        let mut different = None;
        for _ in 0..stream.read_u16().await? {
            let name = read_reason(stream).await?;
            if !ours.agree_on(&name, stream.read_u128().await?) {
                different.get_or_insert_with(|| escape_peer_text(&name));
            }
        }
        Ok((terms, different))
    }
}

/// Appends the answer to the terms: the run of this side, if it will acknowledge messages.
pub(super) fn push_acknowledging_run(bytes: &mut Vec<u8>, run: Option<u64>) {
    bytes.push(run.is_some().into());
    bytes.extend(run.unwrap_or(0).to_be_bytes());
}

/// Reads what [`push_acknowledging_run`] has written.
pub(super) async fn read_acknowledging_run(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<Option<u64>, HandshakeError> {
    let acknowledges = stream.read_u8().await? != 0;
    let run = stream.read_u64().await?;
    Ok(acknowledges.then_some(run))
}
