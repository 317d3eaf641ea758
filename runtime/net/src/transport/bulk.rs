//! Bulk connections carry raw bytes between the applications of two nodes, separately from the
//! nodes' messages.
//!
//! Data that are too large for a message, such as a snapshot, pass through neither the memory nor
//! the log of a node. A bulk connection has the address, the TLS and the handshake of a link. After
//! that, the applications speak a protocol of their own. Only nodes with an
//! [open directory](crate::directory) have such connections.

use std::io;
use std::sync::{Arc, Weak};

use evc_runtime::Loc;
use tokio::sync::mpsc;

use crate::directory::Address;
use crate::handshake::{Hello, Terms};
use crate::report::observe::DialError;
use crate::transport::link::{LinkContext, Route, dial};
use crate::transport::routes::Routes;
use crate::transport::security::Security;
use crate::versions::{Purpose, Versions};

pub use crate::connection::Stream;

/// The bulk connections that peers have opened, with their locations.
pub type Incoming = mpsc::Receiver<(Loc, Box<dyn Stream>)>;

/// Opens the bulk connections of one node.
#[derive(Clone)]
pub struct Dialer {
    hello: Hello,
    security: Security,
    /// A weak reference, because the versions keep the node's data folder locked and must be
    /// dropped with the node.
    versions: Weak<Versions>,
}

impl Dialer {
    pub(crate) fn from_routes(Routes { hello, security, link_context, .. }: &Routes) -> Self {
        let versions = Arc::downgrade(&link_context.versions);
        Self { hello: *hello, security: security.clone(), versions }
    }

    /// Opens a bulk connection to the node `to` at `address`. `to` may also be the name of the
    /// node's machine.
    ///
    /// # Errors
    /// If the node cannot be reached, or refuses.
    pub async fn open(&self, to: Loc, address: &str) -> Result<Box<dyn Stream>, DialError> {
        let stopped = || DialError::Connect(io::Error::other("the node has stopped"));
        let versions = self.versions.upgrade().ok_or_else(stopped)?;
        let route = Route {
            hello: Hello { to, ..self.hello },
            link_context: LinkContext { versions, signer: None },
            address: Address::fixed(address),
            security: self.security.clone(),
            local_dialer: None,
            at_once: false,
            stays_connected: false,
            // A wrong address says nothing about whether peers accept this node.
            admission: None,
            terms: Terms::default(),
            repeated: 0,
        };
        let (connection, _) = dial(&route, Purpose::Bulk).await?;
        Ok(Box::new(connection))
    }
}
