//! Patterns: the nodes that occur as values in a message, without its other data.

use crate::ids::NodeId;

/// The nodes that occur in a message, as sorted pairs of a [position](crate::Mention::place) and a
/// node.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Pattern(Box<[(u64, NodeId)]>);

impl Pattern {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The pattern in which each node is replaced by its image.
    pub(crate) fn renamed(&self, image: impl Fn(NodeId) -> NodeId) -> Self {
        self.0.iter().map(|(place, node)| (*place, image(*node))).collect()
    }
}

impl FromIterator<(u64, NodeId)> for Pattern {
    fn from_iter<I: IntoIterator<Item = (u64, NodeId)>>(nodes: I) -> Self {
        let mut nodes = Box::<[_]>::from_iter(nodes);
        nodes.sort_unstable();
        Self(nodes)
    }
}
