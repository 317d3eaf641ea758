//! The nodes of a map's tree.

use std::sync::Arc;

/// How many entries a leaf has at most, and how many children a branch.
pub const FULL: usize = 32;

/// A node. All leaves are equally deep.
#[derive(Debug)]
pub enum Node<K, V> {
    /// Entries in the order of their keys.
    Leaf(Vec<(K, V)>),
    /// Children, each with a key that separates it from the one before: all keys in it are greater
    /// or equal, all keys before it are smaller. The key of the first child is unused.
    Branch(Vec<(K, Arc<Node<K, V>>)>),
}

/// The remaining children of a branch.
pub type Children<'a, K, V> = std::slice::Iter<'a, (K, Arc<Node<K, V>>)>;

/// A node that was split off, with the key that separates it from the rest.
pub type Split<K, V> = Option<(K, Node<K, V>)>;

/// Leaves room for an insertion: the copy is about to be changed.
impl<K: Clone, V: Clone> Clone for Node<K, V> {
    fn clone(&self) -> Self {
        match self {
            Self::Leaf(entries) => Self::Leaf(copied(entries)),
            Self::Branch(children) => Self::Branch(copied(children)),
        }
    }
}

/// A copy with room for a full node.
pub fn copied<T: Clone>(items: &[T]) -> Vec<T> {
    let mut copy = Vec::with_capacity(FULL);
    copy.extend_from_slice(items);
    copy
}

/// The value of a key in a leaf.
pub fn value<'e, K: Ord, V>(entries: &'e [(K, V)], key: &K) -> Option<&'e V> {
    let place = entries.binary_search_by(|(own, _)| own.cmp(key)).ok()?;
    entries.get(place).map(|(_, value)| value)
}

/// Sets the value of a key in a leaf; returns the old value and the node that was split off.
pub fn insert<K: Ord + Clone, V>(
    entries: &mut Vec<(K, V)>,
    key: K,
    value: V,
) -> (Option<V>, Split<K, V>) {
    let place = match entries.binary_search_by(|(own, _)| own.cmp(&key)) {
        Ok(place) => {
            let own = entries.get_mut(place);
            return (own.map(|(_, own)| std::mem::replace(own, value)), None);
        }
        Err(place) => place,
    };
    let split = added(entries, place, (key, value));
    (None, split.map(|(bound, rest)| (bound, Node::Leaf(rest))))
}

/// Removes a key of a leaf.
pub fn remove<K: Ord, V>(entries: &mut Vec<(K, V)>, key: &K) -> Option<V> {
    let place = entries.binary_search_by(|(own, _)| own.cmp(key)).ok()?;
    Some(entries.remove(place).1)
}

/// Adds an item to a node, and splits the node if it is too large.
fn added<K: Clone, T>(
    items: &mut Vec<(K, T)>,
    place: usize,
    item: (K, T),
) -> Option<(K, Vec<(K, T)>)> {
    if items.len() < FULL {
        items.insert(place, item);
        return None;
    }
    // Keys that are inserted in order leave full nodes behind.
    let half = if place == FULL { FULL } else { FULL / 2 };
    let mut rest = Vec::with_capacity(FULL);
    rest.extend(items.drain(half..));
    match place.checked_sub(half) {
        Some(place) => rest.insert(place, item),
        None => items.insert(place, item),
    }
    rest.first().map(|(key, _)| key.clone()).map(|key| (key, rest))
}

impl<K, V> Node<K, V> {
    /// The branch above two nodes.
    pub fn above(left: Arc<Self>, bound: K, right: Self) -> Self
    where
        K: Clone,
    {
        let mut children = Vec::with_capacity(FULL);
        children.extend([(bound.clone(), left), (bound, Arc::new(right))]);
        Self::Branch(children)
    }

    /// Replaces a branch with one child by that child.
    pub fn take_only(&mut self) -> Option<Arc<Self>> {
        match self {
            Self::Branch(children) if children.len() == 1 => children.pop().map(|(_, only)| only),
            _ => None,
        }
    }

    fn len(&self) -> usize {
        match self {
            Self::Leaf(entries) => entries.len(),
            Self::Branch(children) => children.len(),
        }
    }
}

/// Which child of a branch has a key, if any.
fn child_of<K: Ord, T>(children: &[(K, T)], key: &K) -> usize {
    let rest = children.get(1..).unwrap_or_default();
    rest.partition_point(|(bound, _)| bound <= key)
}

impl<K: Ord, V> Node<K, V> {
    /// The value of a key.
    pub fn get(&self, key: &K) -> Option<&V> {
        let mut node = self;
        loop {
            match node {
                Self::Leaf(entries) => return value(entries, key),
                Self::Branch(children) => node = &children.get(child_of(children, key))?.1,
            }
        }
    }
}

impl<K: Ord + Clone, V: Clone> Node<K, V> {
    /// Sets the value of a key; returns the old value and the node that was split off.
    pub fn insert(&mut self, key: K, value: V) -> (Option<V>, Split<K, V>) {
        let children = match self {
            Self::Leaf(entries) => return insert(entries, key, value),
            Self::Branch(children) => children,
        };
        let place = child_of(children, &key);
        let Some((_, child)) = children.get_mut(place) else { return (None, None) };
        let (before, split) = Arc::make_mut(child).insert(key, value);
        let split = split.and_then(|(bound, node)| {
            let (bound, rest) = added(children, place + 1, (bound, Arc::new(node)))?;
            Some((bound, Self::Branch(rest)))
        });
        (before, split)
    }

    /// Removes a key; the value it had.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let children = match self {
            Self::Leaf(entries) => return remove(entries, key),
            Self::Branch(children) => children,
        };
        let place = child_of(children, key);
        let (_, child) = children.get_mut(place)?;
        let removed = Arc::make_mut(child).remove(key);
        if child.len() < FULL / 4 {
            join(children, place);
            join(children, place.saturating_sub(1));
        }
        removed
    }
}

/// Merges a child with the next one if both fit into one node.
fn join<K: Clone, V: Clone>(children: &mut Vec<(K, Arc<Node<K, V>>)>, place: usize) {
    let pair = children.get(place).zip(children.get(place + 1));
    if pair.is_none_or(|((_, left), (_, right))| left.len() + right.len() > FULL) {
        return;
    }
    let (bound, right) = children.remove(place + 1);
    let Some((_, left)) = children.get_mut(place) else { return };
    match (Arc::make_mut(left), Arc::unwrap_or_clone(right)) {
        (Node::Leaf(left), Node::Leaf(right)) => left.extend(right),
        (Node::Branch(left), Node::Branch(mut right)) => {
            // The key that separated the two now separates their first children.
            if let Some((first, _)) = right.first_mut() {
                *first = bound;
            }
            left.extend(right);
        }
        _ => {}
    }
}
