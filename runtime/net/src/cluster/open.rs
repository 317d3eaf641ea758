//! A node with an open directory, and the application that belongs to it.

use std::collections::BTreeMap;

use evc_runtime::{Loc, Process, Schema};
use tokio::sync::mpsc;

use super::{Cluster, Prepared};
use crate::clients::companion::{Companion, Outbound};
use crate::inbox::inbox;
use crate::transport::bulk::{Dialer, Incoming};

/// How many bulk connections may wait for the application.
const INCOMING_MAX: usize = 16;

/// A node with an [open directory](crate::directory).
pub struct OpenNode<P> {
    /// Its location.
    pub at: Loc,
    /// Its process.
    pub process: P,
    /// The ID of the node's cluster, or 0 until [`join`](crate::directory::Directory::join) sets
    /// it.
    pub cluster: u64,
    /// Whether the node is a founding member. With a new data folder, a founder handles nothing
    /// until all nodes of the configuration have recorded its run ID, so that each of them would
    /// notice the loss of that folder.
    pub is_founder: bool,
}

/// The application's side of an [`OpenNode`].
pub struct Application<S: Schema> {
    /// The messages from and to the node. They are neither encoded nor checked, and never lost.
    pub companion: Companion<S>,
    /// Opens bulk connections to peers.
    pub dialer: Dialer,
    /// The bulk connections from peers.
    pub incoming: Incoming,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Cluster<P, S> {
    /// Returns the process of the only node, in the state restored from its data folder.
    ///
    /// # Panics
    /// If the cluster has no [open node](super::ClusterBuilder::open_node).
    pub fn restored(&self) -> &P {
        self.only_node().node.process.as_ref().expect("an open node has a process")
    }

    /// Returns the run IDs of the only node and of `peers`; a run ID is the random number of a data
    /// folder. The future completes when the peers have confirmed the node's folder and the node
    /// has recorded theirs. No other cluster has these IDs. All founders get the same result,
    /// unless a founder lost its folder before they had all recorded it.
    ///
    /// # Panics
    /// If the cluster has no [open node](super::ClusterBuilder::open_node).
    pub fn runs(&self, peers: Vec<Loc>) -> impl Future<Output = BTreeMap<Loc, u64>> + use<P, S> {
        let prepared = self.only_node();
        let own = (prepared.node.reporter.at, prepared.node.message_id.run);
        let guard = prepared.listener.policy.restart_guard.clone();
        async move { guard.wait_for_peer_runs(&peers).await.into_iter().chain([own]).collect() }
    }

    fn only_node(&self) -> &Prepared<P, S> {
        assert!(self.directory.is_open(), "only an open cluster has one node");
        self.nodes.first().expect("an open cluster has one node")
    }

    /// Creates an application that acts as the external location `at` and belongs to the only node.
    /// Unlike a [companion](Cluster::companion), it needs neither an address nor a certificate, and
    /// sends only to that node.
    ///
    /// # Panics
    /// If the cluster has no [open node](super::ClusterBuilder::open_node).
    pub fn application(&mut self, at: Loc) -> Application<S> {
        assert!(self.directory.is_open(), "only an open node has an application");
        let prepared = self.nodes.first_mut().expect("an open cluster has one node");
        let (sender, incoming) = mpsc::channel(INCOMING_MAX);
        prepared.listener.bulk = Some(sender);
        let dialer = Dialer::from_routes(&prepared.node.routes);
        let node = prepared.node.reporter.at;
        let next = (at, self.first);
        let outbound =
            Outbound::Inbox { node, inbox: prepared.listener.inbox.local_sender(), next };
        let (inbox_sender, inbox) = inbox();
        let companion = prepared.attach_companion(at, outbound, inbox_sender, inbox);
        Application { companion, dialer, incoming }
    }
}
