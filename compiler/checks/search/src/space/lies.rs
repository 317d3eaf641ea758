//! The lies that a search has numbered.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::ids::{MessageId, NodeId, ProcessId};

/// A lie: its number, and its index among those of the system.
pub(crate) type Numbered = (MessageId, usize);

/// The lies to each node.
#[derive(Default)]
pub(crate) struct KnownLies {
    pub(crate) all: BTreeMap<NodeId, Vec<Numbered>>,
    /// For each process at a node, the lies that make a difference to it.
    pub(crate) distinct: BTreeMap<(NodeId, ProcessId), Arc<Vec<Numbered>>>,
}
