//! The part of a member's state that its node has restored, and that the archive has to match.

use evc_net::Companion;
use evc_net::companion::Turn;

use crate::batch::Batch;
use crate::protocol::{Messages, Msg, Node, natural};

/// The progress of a node that has not begun to run yet.
pub(crate) struct Recovery {
    /// The position of the last batch that it has applied.
    pub position: u64,
    /// Whether it has heard of a term, or has begun one.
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

    /// Takes the batches that the node has repeated. Its other old outputs are void.
    pub async fn take_batches(&mut self, node: &mut Companion<Messages>) {
        while node.forgotten() > 0 {
            if let Some(Turn::Message(Msg::Applied(position, batch, ()))) = node.next().await {
                self.batches.push((natural(position), batch));
            }
        }
    }

    /// The position up to which the archive was synced. The node has all later batches, but none
    /// before its last stored state, or before a snapshot that it has installed since.
    pub fn synced(&self) -> u64 {
        let newest_first = self.batches.iter().rev().zip((1..=self.position).rev());
        let repeated = newest_first.take_while(|((found, _), expected)| found == expected);
        self.position - repeated.count() as u64
    }
}
