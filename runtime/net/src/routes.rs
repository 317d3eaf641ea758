//! The routes of a node to the locations of its directory.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_runtime::Loc;

use crate::connection::LocalDialer;
use crate::directory::{Address, Directory, Peer, Source};
use crate::handshake::{Hello, MessageId};
use crate::link::{Route, Speaker};
use crate::security::Security;
use crate::standing::Standing;

/// The data that all routes of a node have in common.
pub(crate) struct Routes {
    pub directory: Directory,
    /// The introduction of the node.
    pub hello: Hello,
    pub security: Security,
    pub speaker: Speaker,
    pub standing: Arc<Standing>,
    /// Whether peers have to meet the node early: only then can they notice a loss of its state.
    pub is_lasting: bool,
    /// For each location, the number of the first message of a new link.
    pub numbers: BTreeMap<Loc, u64>,
    /// The connections to the nodes of this program.
    pub local_dialers: BTreeMap<Loc, LocalDialer>,
}

impl Routes {
    /// The routes to all other locations of the directory.
    pub fn all(&self) -> Vec<(Peer, Route)> {
        let others = self.directory.peers().into_iter().filter(|peer| peer.loc != self.hello.from);
        others
            .filter_map(|peer| Some((peer, self.to(peer, self.directory.follow(peer.loc)?))))
            .collect()
    }

    /// The route to a location at an address.
    fn to(&self, peer: Peer, address: Address) -> Route {
        let number = self.numbers.get(&peer.loc).copied().unwrap_or(0);
        let first = MessageId { number, ..self.hello.first };
        // A location that has only said hello may never become a member.
        let stays_connected = !peer.external && peer.source != Source::Met;
        Route {
            hello: Hello { to: peer.loc, first, ..self.hello },
            speaker: self.speaker.clone(),
            address,
            security: self.security.clone(),
            local_dialer: self.local_dialers.get(&peer.loc).cloned(),
            at_once: self.is_lasting && stays_connected,
            stays_connected,
            standing: (!peer.external).then(|| Arc::clone(&self.standing)),
        }
    }
}
