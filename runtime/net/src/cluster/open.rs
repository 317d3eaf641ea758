//! A node with an open directory, and the application that belongs to it.

use std::collections::BTreeMap;

use evc_runtime::{Loc, Process, Schema};
use tokio::sync::mpsc;

use super::{Cluster, Prepared};
use crate::clients::companion::{Companion, Outbound};
use crate::node::inbox::inbox;
use crate::transport::bulk::{Dialer, Incoming};

/// How many bulk connections may wait for the application.
const INCOMING_MAX: usize = 16;

/// A node with an [open directory](crate::directory).
pub struct OpenNode<P> {
    /// Its location.
    pub at: Loc,
    /// Its process.
    pub process: P,
    /// The number of its cluster, or 0 until [`join`](crate::directory::Directory::join) sets
    /// it.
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
    /// The process of the only node, in the state that its folder has.
    ///
    /// # Panics
    /// If the cluster has no [open node](super::ClusterBuilder::open_node).
    pub fn restored(&self) -> &P {
        self.only_node().node.process.as_ref().expect("an open node has a process")
    }

    /// The runs of the only node and of some peers: the random numbers of their data folders. The
    /// future is ready when the peers have confirmed the node's folder, and it has recorded theirs.
    /// No other cluster has these runs. Its founders all get the same ones, unless a founder has
    /// lost its folder before they had all recorded it.
    ///
    /// # Panics
    /// If the cluster has no [open node](super::ClusterBuilder::open_node).
    pub fn runs(&self, peers: Vec<Loc>) -> impl Future<Output = BTreeMap<Loc, u64>> + use<P, S> {
        let prepared = self.only_node();
        let own = (prepared.node.reporter.at, prepared.node.message_id.run);
        let guard = prepared.listener.policy.restart_guard.clone();
        async move { guard.runs(&peers).await.into_iter().chain([own]).collect() }
    }

    fn only_node(&self) -> &Prepared<P, S> {
        assert!(self.directory.is_open(), "only an open cluster has one node");
        self.nodes.first().expect("an open cluster has one node")
    }

    /// Acts as the external location `at`, as a part of the only node. Unlike a
    /// [companion](Cluster::companion), it needs neither an address nor a certificate, and sends
    /// only to that node.
    ///
    /// # Panics
    /// If the cluster has no [open node](super::ClusterBuilder::open_node).
    pub fn application(&mut self, at: Loc) -> Application<S> {
        assert!(self.directory.is_open(), "only an open node has an application");
        let prepared = self.nodes.first_mut().expect("an open cluster has one node");
        let (sender, incoming) = mpsc::channel(INCOMING_MAX);
        prepared.listener.bulk = Some(sender);
        let dialer = Dialer::of(&prepared.node.routes);
        let node = prepared.node.reporter.at;
        let next = (at, self.first);
        let outbound = Outbound::Inbox { node, inbox: prepared.listener.inbox.local(), next };
        let (inbox_sender, inbox) = inbox();
        let companion = prepared.attach(at, outbound, inbox_sender, inbox);
        Application { companion, dialer, incoming }
    }
}
