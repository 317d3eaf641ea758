//! The state that a member's node has recovered from its folder. The archive has to match it.

use evc_net::Companion;
use evc_net::companion::Turn;

use crate::batch::Batch;
use crate::protocol::{Messages, Msg, Node, natural};

/// The progress of a node after recovery, before it handles new events.
pub(crate) struct Recovery {
    /// The position of the last batch that it has applied.
    pub position: u64,
    /// Whether its term is above 0.
    pub has_term: bool,
    /// The batches that it has applied since its last stored state, with their positions.
    pub batches: Vec<(u64, Batch)>,
}

impl Recovery {
    /// The progress of a process, without its batches.
    pub fn of(process: &Node) -> Self {
        let server = process.state_of_server();
        Self {
            position: natural(server.machine.count),
            has_term: server.term > 0,
            batches: Vec::new(),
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
        let newest_first = self.batches.iter().rev().zip((1..=self.position).rev());
        let repeated = newest_first.take_while(|((found, _), expected)| found == expected);
        self.position - repeated.count() as u64
    }
}
