//! Switches: a two-phase commit that gives all nodes a message, but only when all of them run the
//! new version.
//!
//! A client takes these steps with every node, each on a connection of its own:
//!
//! 1. It asks for the node's version. If a node does not answer or has another version, nothing has
//!    changed.
//! 2. It asks the node to *agree*: to reject older versions, even after a restart with its data
//!    folder. If a node does not agree, the others withdraw.
//! 3. It sends the message. The node's agreement becomes final before the node receives the
//!    message.
//!
//! So a node that has received the message never exchanges messages with an old one. If the client
//! ends between two steps, it can begin again; nodes that have the message then get it once more.

use std::sync::Arc;
use std::time::Duration;

use evc_runtime::upgrade::Table;
use evc_runtime::{Loc, Schema};

use crate::clients::client::{Client, ClientError, ConnectOptions};
use crate::versions::lineage::{ANY, Stage};
use crate::versions::{Purpose, Versions};

/// Why a switch has failed.
#[derive(Debug, thiserror::Error)]
pub enum SwitchError {
    /// A node runs another version. No node has changed.
    #[error("`{0}` runs another version of the specification, so the message is not sent")]
    Version(Loc),
    /// A node has not answered, or has not agreed.
    #[error("{source}; so the message is not sent{}", describe_refusing_nodes(agreed))]
    NotAgreed {
        /// The error of the client.
        source: Box<ClientError>,
        /// The nodes that may still reject older versions.
        agreed: Vec<Loc>,
    },
    /// All nodes have agreed, but some have not confirmed the message.
    #[error("{0}; all nodes have agreed, so send the message again when this node is back")]
    NotDelivered(Box<ClientError>),
}

/// Returns the end of an error message that lists the `nodes` that may still reject older versions,
/// or an empty string.
fn describe_refusing_nodes(nodes: &[Loc]) -> String {
    let names: Vec<_> = nodes.iter().map(|loc| format!("`{loc}`")).collect();
    if names.is_empty() {
        String::new()
    } else {
        format!("; older versions may still be refused by {}", names.join(", "))
    }
}

impl<S: Schema> Client<S> {
    /// Sends `msg` to all nodes if all of them run the specification with the digest `version`, and
    /// otherwise to none. From then on, the nodes reject older versions. Each step waits at most
    /// `time_limit`.
    ///
    /// # Errors
    /// If a node does not answer, runs another version, or does not accept the message.
    pub async fn switch(
        &self,
        version: u128,
        msg: &S::Msg,
        is_signed: bool,
        time_limit: Duration,
    ) -> Result<(), SwitchError> {
        let versions = Arc::new(Versions::for_coordinator(Table::of(&*self.schema), version));
        let nodes: Vec<Loc> = self.config.internal().collect();
        let unchanged = |source| SwitchError::NotAgreed { source, agreed: Vec::new() };
        self.check_and_sign(msg, is_signed).map_err(|error| unchanged(error.into()))?;
        let options = |to, purpose| ConnectOptions { to, versions: &versions, purpose, time_limit };
        let ask =
            async |to, purpose| self.query_version(options(to, purpose)).await.map_err(Box::new);
        let mut has_switched = false;
        for to in &nodes {
            let peer = ask(*to, Purpose::Messages).await.map_err(unchanged)?;
            if ![version, ANY].contains(&peer.version) {
                return Err(SwitchError::Version(*to));
            }
            has_switched |= peer.stage == Stage::Switched;
        }
        for to in &nodes {
            let Err(source) = ask(*to, Purpose::Agree).await else { continue };
            let mut agreed = Vec::new();
            for node in &nodes {
                if has_switched || ask(*node, Purpose::Withdraw).await.is_err() {
                    agreed.push(*node);
                }
            }
            return Err(SwitchError::NotAgreed { source, agreed });
        }
        let mut delivered = Ok(());
        for to in nodes {
            let sent = self.deliver(options(to, Purpose::Switch), msg, is_signed).await;
            delivered = delivered.and(sent);
        }
        delivered.map_err(|error| SwitchError::NotDelivered(error.into()))
    }
}
