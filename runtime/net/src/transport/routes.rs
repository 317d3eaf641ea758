//! The routes of a node to the locations of its directory.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_runtime::Loc;

use crate::admission::Admission;
use crate::connection::LocalDialer;
use crate::directory::{Address, Directory, Peer, Source};
use crate::handshake::{Hello, MessageId, Terms};
use crate::transport::link::{Backpressure, LinkContext, Route};
use crate::transport::security::Security;

/// The data that all routes of a node have in common.
pub(crate) struct Routes {
    pub directory: Directory,
    /// The hello of the node, still without a destination.
    pub hello: Hello,
    pub security: Security,
    pub link_context: LinkContext,
    pub admission: Arc<Admission>,
    /// Whether links connect at once. Peers can notice that the node has lost its state only if
    /// they have seen its earlier run.
    pub connects_early: bool,
    /// For each location, the number of the first message of a new link.
    pub numbers: BTreeMap<Loc, u64>,
    /// How the links to other nodes limit their backlog, if they are reliable.
    pub backpressure: Option<Backpressure>,
    /// For each peer, what its link has to repeat from earlier starts.
    pub repetitions: BTreeMap<Loc, Repetition>,
    /// The connections to the nodes of this program.
    pub local_dialers: BTreeMap<Loc, LocalDialer>,
}

/// What a reliable link takes over from the earlier starts of its node.
#[derive(Clone, Copy, Default)]
pub(crate) struct Repetition {
    /// How many of the last messages the node sends again.
    pub count: u64,
    /// The number below which the link has dropped messages.
    pub dropped_before: u64,
}

impl Routes {
    /// Returns the routes to all other locations in the directory.
    pub fn to_all_peers(&self) -> Vec<(Peer, Route)> {
        let others = self.directory.peers().into_iter().filter(|peer| peer.loc != self.hello.from);
        others
            .filter_map(|peer| {
                Some((peer, self.route_to(peer, self.directory.watch_address(peer.loc)?)))
            })
            .collect()
    }

    /// Builds the route to `peer` at `address`.
    fn route_to(&self, peer: Peer, address: Address) -> Route {
        let Repetition { count: repeated, dropped_before } =
            self.repetitions.get(&peer.loc).copied().unwrap_or_default();
        let number = self.numbers.get(&peer.loc).copied().unwrap_or(0) - repeated;
        let wants_acknowledgements = self.backpressure.is_some() && !peer.external;
        let first = MessageId { number, ..self.hello.first };
        // A location that is known only from its hello may never become a member.
        let stays_connected = !peer.external && peer.source != Source::Hello;
        let local_dialer = self.local_dialers.get(&peer.loc).cloned();
        // Without a folder, a node of the same program cannot outlive this one.
        let is_witness = local_dialer.is_none() || self.admission.folder().is_some();
        Route {
            hello: Hello { to: peer.loc, first, ..self.hello },
            link_context: self.link_context.clone(),
            address,
            security: self.security.clone(),
            local_dialer,
            at_once: self.connects_early && stays_connected && is_witness,
            stays_connected,
            admission: (!peer.external).then(|| Arc::clone(&self.admission)),
            terms: Terms { wants_acknowledgements, introduces: false, dropped_before },
            repeated,
        }
    }
}
