//! Orders: the batches of requests that a connection sends to the back end, and their replies.

use tokio::sync::oneshot;

use crate::budget::Share;
use crate::resp::Version;

/// How many orders the back end takes from its queue at a time.
pub const ORDERS_MAX: usize = 64;

/// How many bytes the replies to one order may have.
pub const REPLIES_BYTES_MAX: usize = 64 << 20;

/// A batch of requests from one connection.
pub struct Order {
    /// Data commands, encoded by [`put_request`](crate::resp::put_request). Together they are no
    /// longer than the limit for a single request.
    pub requests: Vec<u8>,
    /// The version of the protocol in which the replies are written.
    pub version: Version,
    /// Where the replies go.
    pub answer: Answer,
}

/// The reply channel to a waiting connection.
pub struct Answer {
    /// The channel for the result. It is closed when the connection has given up.
    pub sender: oneshot::Sender<Result<Replies, Failure>>,
    /// The memory for the replies.
    pub share: Share,
}

impl Answer {
    /// Sends the replies.
    pub fn reply(self, bytes: Vec<u8>) {
        // The client may be gone.
        drop(self.sender.send(Ok(Replies::new(bytes, self.share))));
    }

    /// Sends `failure` to the connection instead of replies.
    pub fn fail(self, failure: Failure) {
        // The client may be gone.
        drop(self.sender.send(Err(failure)));
    }
}

/// The replies to an order, which hold their share of the memory until they are dropped.
pub struct Replies {
    /// One reply for each request.
    pub bytes: Vec<u8>,
    /// Whether all writes were refused, because one would add to data that have reached the quota.
    pub is_over_quota: bool,
    _share: Share,
}

impl Replies {
    /// Wraps the reply `bytes` together with the `share` of the memory budget that covers them.
    pub fn new(bytes: Vec<u8>, share: Share) -> Self {
        Self { bytes, is_over_quota: false, _share: share }
    }
}

/// The reason why an order has no replies. Its message is the error for each command of the order:
/// after `UNKNOWN` the command may take effect, and after `UNAVAILABLE` or `BUSY` it never does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// The time limit has passed.
    #[error("UNKNOWN no quorum has answered in time; the outcome of the command is unknown")]
    Timeout,
    /// The replica dropped out of its cluster while the order was in flight.
    #[error(
        "UNKNOWN this server has dropped out of its cluster; the outcome of the command is unknown"
    )]
    Abandoned,
    /// The replica lags so far that the other servers have discarded the messages that it needs.
    #[error("UNAVAILABLE this server is left behind and performs no commands; use another one")]
    LeftBehind,
    /// The node has lost its data folder, or has an old copy.
    #[error("UNAVAILABLE this server has lost its state and performs no commands; use another one")]
    LostState,
    /// The Raft member has reached no quorum, and has not sent the command.
    #[error("UNAVAILABLE this server reaches no quorum; the command is not performed")]
    NoQuorum,
    /// The member has begun to stop.
    #[error("UNAVAILABLE this server is stopping; the command is not performed")]
    Stopping,
    /// The server is removed from its cluster, or has lost its data.
    #[error("UNAVAILABLE this server is no longer a member of its cluster; use another one")]
    NoMember,
    /// The members have not agreed on the command version that TTLs need.
    #[error(
        "UNAVAILABLE the first lifetime needs all servers; start, upgrade or remove the others"
    )]
    NotUpgraded,
    /// The member has too many pending calls.
    #[error("BUSY this server has too many open commands; the command is not performed")]
    Busy,
    /// The replies have arrived, but do not fit the memory budget.
    #[error("OOM the command is performed, but the server has no memory for the reply")]
    NoMemory,
}
