//! The requests of a connection to the part that has the data, and their answers.

use tokio::sync::oneshot;

use crate::budget::Share;
use crate::resp::Version;

/// How many orders of connections are taken at a time.
pub const ORDERS_MAX: usize = 64;

/// How many bytes the replies to one order may have.
pub const REPLIES_BYTES_MAX: usize = 64 << 20;

/// The request of one connection.
pub struct Order {
    /// Requests in the form of [`put_request`](crate::resp::put_request), with commands on the
    /// data. They have as many bytes as one request may have, at most.
    pub requests: Vec<u8>,
    /// The version of the protocol in which the replies are written.
    pub version: Version,
    /// Where the replies go.
    pub answer: Answer,
}

/// The way back to a connection that waits.
pub struct Answer {
    /// It is closed when the connection has given up.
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

    /// Says why there are none.
    pub fn fail(self, failure: Failure) {
        // The client may be gone.
        drop(self.sender.send(Err(failure)));
    }
}

/// The replies to an order, which hold their share of the memory until they are dropped.
pub struct Replies {
    /// One reply for each request.
    pub bytes: Vec<u8>,
    _share: Share,
}

impl Replies {
    /// Replies whose memory a share covers.
    pub fn new(bytes: Vec<u8>, share: Share) -> Self {
        Self { bytes, _share: share }
    }
}

/// Why an order has no replies. The text is the error for each of its commands: after `UNKNOWN` the
/// command may take effect, and after `UNAVAILABLE` or `BUSY` it never does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Failure {
    /// The time limit is over.
    #[error("UNKNOWN no quorum has answered in time; the outcome of the command is unknown")]
    Timeout,
    /// The replica has dropped out while the order was on its way.
    #[error(
        "UNKNOWN this server has dropped out of its cluster; the outcome of the command is unknown"
    )]
    Abandoned,
    /// The replica is left behind.
    #[error("UNAVAILABLE this server is left behind and performs no commands; use another one")]
    LeftBehind,
    /// The node has lost its data folder, or has an old copy.
    #[error("UNAVAILABLE this server has lost its state and performs no commands; use another one")]
    LostState,
    /// The member of a log has not sent the command.
    #[error("UNAVAILABLE this server reaches no quorum; the command is not performed")]
    NoQuorum,
    /// The server is removed from its cluster, has lost its data, or stops.
    #[error("UNAVAILABLE this server is no longer a member of its cluster; use another one")]
    NoMember,
    /// The members have not agreed on the version of commands that lifetimes need.
    #[error(
        "UNAVAILABLE the first lifetime needs all servers; start, upgrade or remove the others"
    )]
    NotUpgraded,
    /// The member has too many open calls.
    #[error("BUSY this server has too many open commands; the command is not performed")]
    Busy,
    /// The replies have come, but do not fit the budget.
    #[error("OOM the command is performed, but the server has no memory for the reply")]
    NoMemory,
}
