//! The challenge: a node confirms that it remembers what a peer has seen of it.
//!
//! It follows the acceptance from version 5 on. The accepting side first reads its older
//! connections from that node to their end. Then it sends:
//!
//! ```text
//! offset  bytes  what
//!      0     17  the last start of the node that it has seen
//!     17      8  number of the next message
//! ```
//!
//! The node answers with its current start, or with none if its folder is an old copy. A start is
//! the byte 1, its index and its random number in 8 bytes each; none is 17 zeros.

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::timeout;

use super::error::{HANDSHAKE_TIME_MAX, HandshakeError};
use crate::starts::{StartId, Witnessed};

/// Sends the peer what this side has `witnessed` of it. Returns the peer's current start, or `None`
/// if the peer answers that its data folder is stale.
pub(crate) async fn challenge_peer(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    witnessed: Witnessed,
) -> Result<Option<StartId>, HandshakeError> {
    let mut bytes = encode_start_id(witnessed.start);
    bytes.extend(witnessed.next.to_be_bytes());
    let exchange = async {
        stream.write_all(&bytes).await?;
        stream.flush().await?;
        read_start_id(stream).await
    };
    timeout(HANDSHAKE_TIME_MAX, exchange).await.unwrap_or(Err(HandshakeError::TimedOut))
}

/// Reads the challenge at the connecting side.
pub(super) async fn read_challenge(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<Witnessed, HandshakeError> {
    Ok(Witnessed { start: read_start_id(stream).await?, next: stream.read_u64().await? })
}

/// Encodes `start` in 17 bytes. The same encoding is the answer to a challenge.
pub(super) fn encode_start_id(start: Option<StartId>) -> Vec<u8> {
    let StartId { index, nonce } = start.unwrap_or(StartId { index: 0, nonce: 0 });
    [&[u8::from(start.is_some())][..], &index.to_be_bytes(), &nonce.to_be_bytes()].concat()
}

async fn read_start_id(
    stream: &mut (impl AsyncRead + Unpin),
) -> Result<Option<StartId>, HandshakeError> {
    let is_present = stream.read_u8().await?;
    let start = StartId { index: stream.read_u64().await?, nonce: stream.read_u64().await? };
    match is_present {
        0 => Ok(None),
        1 => Ok(Some(start)),
        _ => Err(HandshakeError::Magic),
    }
}
