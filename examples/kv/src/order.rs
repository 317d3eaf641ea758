//! The requests of a connection to the part that has the data.

use tokio::sync::oneshot;

use crate::resp::Version;

/// How many orders of connections are taken at a time.
pub const ORDERS_MAX: usize = 64;

/// The request of one connection.
pub struct Order {
    /// Requests in the form of a [`Script`](crate::script::Script), with commands on the data. They
    /// have as many bytes as one request may have, at most.
    pub requests: Vec<u8>,
    /// The version of the protocol in which the replies are written.
    pub version: Version,
    /// Where the replies go.
    pub answer: oneshot::Sender<Vec<u8>>,
}
