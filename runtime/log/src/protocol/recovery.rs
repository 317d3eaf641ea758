//! The state that a member's node has recovered from its folder. The archive has to match it.

use std::collections::{BTreeMap, BTreeSet};

use evc_net::Companion;
use evc_net::companion::Turn;
use evc_runtime::{Loc, Sum};

use crate::batch::Batch;
use crate::protocol::{Messages, Msg, Node, from_protocol_int};

/// The progress of a node after recovery, before it handles new events.
pub(crate) struct Recovery {
    /// The position of the last batch that the node has applied.
    pub position: u64,
    /// Whether the node's term is above 0.
    pub has_term: bool,
    /// The batches that the node has applied since its last stored state, with their positions.
    /// After a restart, a node applies its last batches again, so positions may repeat.
    pub batches: Vec<(u64, Batch)>,
    /// The batches in the node's log after `position`. Some may be committed, because a crash can
    /// lose the record of a commit.
    pub uncommitted: Vec<Batch>,
    /// The number of this member's own last batch in the node's log or applied state.
    pub own_number: u64,
    /// The members in its committed roster, with the addresses there.
    pub roster: BTreeMap<Loc, String>,
    /// The other members.
    pub peers: Vec<Loc>,
    /// Whether that roster says that the member is removed.
    pub is_retired: bool,
}

impl Recovery {
    /// Reads the progress from the restored `process` of the member `at`. Leaves `batches` empty.
    pub fn from_process(process: &Node, at: Loc) -> Self {
        let server = process.state_of_server();
        let machine = &server.machine;
        let mut own_number =
            machine.numbers.get(&at).map_or(0, |number| from_protocol_int(*number));
        let mut uncommitted = Vec::new();
        for (_, entry) in server.log.entries.iter().filter(|(index, _)| **index > machine.index) {
            if let Sum::Inl(proposal) = &entry.content {
                uncommitted.push(proposal.cmd.clone());
                if proposal.origin == at {
                    own_number = from_protocol_int(proposal.number);
                }
            }
        }
        let members = machine.members.addresses.iter();
        let roster: BTreeMap<Loc, String> =
            members.map(|(loc, address)| (*loc, address.clone())).collect();
        Self {
            position: from_protocol_int(machine.count),
            has_term: server.term > 0,
            batches: Vec::new(),
            uncommitted,
            own_number,
            peers: roster.keys().copied().filter(|loc| *loc != at).collect(),
            roster,
            is_retired: machine.members.retired.contains_key(&at),
        }
    }

    /// Collects the batches that the node has output again while replaying its log. Discards the
    /// other replayed outputs, which are stale.
    pub async fn collect_replayed_batches(&mut self, node: &mut Companion<Messages>) {
        while node.forgotten() > 0 {
            if let Some(Turn::Message(Msg::Applied(position, batch, ()))) = node.next().await {
                self.batches.push((from_protocol_int(position), batch));
            }
        }
    }

    /// Returns the position up to which the archive must have been synced, because the node can
    /// replay only later batches. The node cannot replay batches from before its last stored state,
    /// or from before a snapshot that it has installed since.
    pub fn required_synced_position(&self) -> u64 {
        let replayed: BTreeSet<u64> = self.batches.iter().map(|(position, _)| *position).collect();
        let last = replayed.last().map_or(self.position, |last| self.position.max(*last));
        (1..=last).rev().find(|position| !replayed.contains(position)).unwrap_or(0)
    }
}
