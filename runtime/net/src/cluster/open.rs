//! A node with an open directory, and the application that belongs to it.

use evc_runtime::{Loc, Process, Schema};
use tokio::sync::mpsc;

use super::{Cluster, Options, RunError, Setup};
use crate::bulk::{Dialer, Incoming};
use crate::companion::{Companion, Outlet};
use crate::config::Config;
use crate::directory::Directory;
use crate::inbox::inbox;

/// How many bulk connections may wait for the application.
const INCOMING_MAX: usize = 16;

/// A node with an [open directory](crate::directory).
pub struct OpenNode<P> {
    /// Its location.
    pub at: Loc,
    /// Its process.
    pub process: P,
    /// The number of its cluster, or 0 until [`Directory::join`] sets it.
    pub cluster: u64,
    /// Whether it is a first member. With a new folder, it handles nothing until all nodes of the
    /// configuration have recorded its run. So each of them would notice the loss of that folder.
    pub is_founder: bool,
}

/// The application's side of an [`OpenNode`].
pub struct Application<S: Schema> {
    /// The messages from and to the node. They are neither encoded nor checked, and never lost.
    pub companion: Companion<S>,
    /// The opener of bulk connections to peers.
    pub dialer: Dialer,
    /// The bulk connections from peers.
    pub incoming: Incoming,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Cluster<P, S> {
    /// Binds the address of one node with an open directory.
    ///
    /// # Errors
    /// As for [`Cluster::bind`].
    ///
    /// # Panics
    /// If the options have no data folder.
    pub async fn bind_open(
        config: &Config,
        schema: S,
        node: OpenNode<P>,
        options: Options,
    ) -> Result<Self, RunError> {
        assert!(options.data.is_some(), "a node with an open directory needs a data folder");
        let OpenNode { at, process, cluster, is_founder } = node;
        let directory = Directory::open(config, cluster);
        let setup = Setup { directory, is_founder, predecessor: None, liars: &[] };
        Self::bind_in(config, schema, vec![(at, Some(process))], options, setup).await
    }

    /// Acts as the external location `at`, as a part of the only node. Unlike a
    /// [companion](Cluster::companion), it needs neither an address nor a certificate, and sends
    /// only to that node.
    ///
    /// # Panics
    /// If the cluster was not bound by [`Cluster::bind_open`].
    pub fn application(&mut self, at: Loc) -> Application<S> {
        assert!(self.directory.is_open(), "only an open node has an application");
        let prepared = self.nodes.first_mut().expect("an open cluster has one node");
        let (sender, incoming) = mpsc::channel(INCOMING_MAX);
        prepared.listener.bulk = Some(sender);
        let dialer = Dialer::of(&prepared.node.routes);
        let node = prepared.node.watch.at;
        let next = (at, self.first);
        let outlet = Outlet::Inbox { node, inbox: prepared.listener.inbox.local(), next };
        Application { companion: prepared.attach(at, outlet, inbox()), dialer, incoming }
    }
}
