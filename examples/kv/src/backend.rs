//! The interface through which a connection reaches the replicated data.

use std::io;

use kv_core::member::machine::Watch;
use kv_core::member::{Member, command};
use kv_core::order::{Answer, Failure, Order, Replies};
use kv_core::resp::Version;
use kv_core::store::Command;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use crate::limits::Limits;

/// The back end that executes a connection's data commands.
#[derive(Clone)]
pub enum Backend {
    /// A task that takes orders: a replica of Aneris, or a client of PBFT.
    Orders(mpsc::Sender<Order>),
    /// A member of a replicated log.
    Log(Member),
}

impl Backend {
    /// Returns whether `request` is a command that reads or writes keys.
    ///
    /// # Errors
    /// The error message for the client, if the arguments are wrong.
    pub fn is_data_command(&self, request: &[&[u8]]) -> Result<bool, String> {
        Ok(match self {
            Self::Orders(_) => Command::read(request)?.is_some(),
            Self::Log(_) => command::Command::read(request)?.is_some(),
        })
    }

    /// Executes `requests` on the back end within the time limit, and returns their replies. The
    /// replies are `None` if a watched key has changed; only the Raft back end supports watches.
    ///
    /// # Errors
    /// If the replica has stopped.
    pub async fn execute_requests(
        &self,
        requests: Vec<u8>,
        watches: Vec<Watch>,
        version: Version,
        limits: &Limits,
    ) -> io::Result<Result<Option<Replies>, Failure>> {
        let orders = match self {
            Self::Orders(orders) => orders,
            Self::Log(member) => return Ok(member.perform(requests, watches, version).await),
        };
        let (sender, replies) = oneshot::channel();
        let answer = Answer { sender, share: limits.replies.share() };
        let answered = async {
            orders.send(Order { requests, version, answer }).await.ok()?;
            replies.await.ok()
        };
        match timeout(limits.timeout, answered).await {
            Ok(Some(answer)) => Ok(answer.map(Some)),
            Ok(None) => Err(io::Error::other("the replica has stopped")),
            Err(_) => Ok(Err(Failure::Timeout)),
        }
    }

    /// Waits until the replica has stopped. Never returns for a Raft member, which ends with the
    /// program.
    pub async fn closed(&self) {
        match self {
            Self::Orders(orders) => orders.closed().await,
            Self::Log(_) => std::future::pending().await,
        }
    }
}
