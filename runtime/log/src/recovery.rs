//! The state that a member's node has recovered from its folder. The archive has to match it.

use std::collections::BTreeSet;

use evc_net::Companion;
use evc_net::companion::Turn;
use evc_runtime::{Loc, Sum};

use crate::batch::Batch;
use crate::protocol::{Messages, Msg, Node, natural};

/// The progress of a node after recovery, before it handles new events.
pub(crate) struct Recovery {
    /// The position of the last batch that it has applied.
    pub position: u64,
    /// Whether its term is above 0.
    pub has_term: bool,
    /// The batches that it has applied since its last stored state, with their positions. After a
    /// restart, a node applies its last batches again, so positions may repeat.
    pub batches: Vec<(u64, Batch)>,
    /// The batches in its log after `position`. A crash may have lost the commits of some.
    pub uncommitted: Vec<Batch>,
    /// The number of the last batch of its own in its log or its state machine.
    pub own_number: u64,
    /// The other members.
    pub peers: Vec<Loc>,
}

impl Recovery {
    /// The progress of the process at a location, without its applied batches.
    pub fn of(process: &Node, at: Loc) -> Self {
        let server = process.state_of_server();
        let machine = &server.machine;
        let mut own_number = machine.numbers.get(&at).map_or(0, |number| natural(*number));
        let mut uncommitted = Vec::new();
        for (_, entry) in server.log.entries.iter().filter(|(index, _)| **index > machine.index) {
            if let Sum::Inl(proposal) = &entry.content {
                uncommitted.push(proposal.cmd.clone());
                if proposal.origin == at {
                    own_number = natural(proposal.number);
                }
            }
        }
        let members = machine.members.addresses.iter().map(|(loc, _)| *loc);
        Self {
            position: natural(machine.count),
            has_term: server.term > 0,
            batches: Vec::new(),
            uncommitted,
            own_number,
            peers: members.filter(|loc| *loc != at).collect(),
        }
    }

    /// Collects the batches that the node has output again while replaying its log. Discards the
    /// other replayed outputs, which are stale.
    pub async fn take_batches(&mut self, node: &mut Companion<Messages>) {
        while node.forgotten() > 0 {
            if let Some(Turn::Message(Msg::Applied(position, batch, ()))) = node.next().await {
                self.batches.push((natural(position), batch));
            }
        }
    }

    /// The position up to which the archive must have been synced. The node can replay all later
    /// batches. It cannot replay those before its last stored state, or before a snapshot that it
    /// has installed since.
    pub fn synced(&self) -> u64 {
        let replayed: BTreeSet<u64> = self.batches.iter().map(|(position, _)| *position).collect();
        let last = replayed.last().map_or(self.position, |last| self.position.max(*last));
        (1..=last).rev().find(|position| !replayed.contains(position)).unwrap_or(0)
    }
}
