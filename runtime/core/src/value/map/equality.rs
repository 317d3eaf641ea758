//! Equality of trees that share most of their nodes, such as two versions of a log.

use std::sync::Arc;

use super::node::Node;
use super::tree::Tree;

/// Adjacent nodes of one level of a tree.
type Level<'t, K, V> = Vec<&'t Arc<Node<K, V>>>;

/// Whether two trees have the same entries. It descends both level by level, and skips the shared
/// nodes at either end. So it takes logarithmic time if they differ only around one key.
#[inline(never)]
pub fn are_equal<K: PartialEq, V: PartialEq>(one: &Tree<K, V>, other: &Tree<K, V>) -> bool {
    let mut left: Level<'_, K, V> = one.0.iter().collect();
    let mut right: Level<'_, K, V> = other.0.iter().collect();
    loop {
        let prefix = shared_prefix_len(left.iter().zip(&right));
        left.drain(..prefix);
        right.drain(..prefix);
        let suffix = shared_prefix_len(left.iter().rev().zip(right.iter().rev()));
        left.truncate(left.len() - suffix);
        right.truncate(right.len() - suffix);
        match [&left, &right].map(|level| level.first().map(|first| height(first))) {
            [None | Some(0), None | Some(0)] => {
                return leaf_entries(&left).eq(leaf_entries(&right));
            }
            [higher, lower] if higher >= lower => left = all_children(&left),
            _ => right = all_children(&right),
        }
    }
}

/// Counts the leading `pairs` in which both sides point to the same node.
fn shared_prefix_len<'l, 't: 'l, T: 't>(
    pairs: impl Iterator<Item = (&'l &'t Arc<T>, &'l &'t Arc<T>)>,
) -> usize {
    pairs.take_while(|(one, other)| Arc::ptr_eq(one, other)).count()
}

/// Returns the height of `node`, which is 0 for a leaf.
fn height<K, V>(node: &Node<K, V>) -> usize {
    match node {
        Node::Leaf(_) => 0,
        Node::Branch(children) => 1 + height(&children.first().expect("a branch has a child").1),
    }
}

fn all_children<'t, K, V>(branches: &[&'t Arc<Node<K, V>>]) -> Level<'t, K, V> {
    let below = |node: &&'t Arc<Node<K, V>>| match &***node {
        Node::Branch(children) => children.iter().map(|(_, child)| child),
        Node::Leaf(_) => unreachable!("all leaves are equally deep"),
    };
    branches.iter().flat_map(below).collect()
}

fn leaf_entries<'l, K, V>(leaves: &'l [&'l Arc<Node<K, V>>]) -> impl Iterator<Item = &'l (K, V)> {
    leaves.iter().flat_map(|node| match &***node {
        Node::Leaf(entries) => entries,
        Node::Branch(_) => unreachable!("all leaves are equally deep"),
    })
}
