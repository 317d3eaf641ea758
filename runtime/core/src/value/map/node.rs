//! The nodes of a map's tree.

use std::cmp::Ordering;
use std::sync::Arc;

use crate::value::equality::order;

/// How many entries a leaf has at most, and how many children a branch. A change of a shared map
/// copies one node of each level, so larger nodes would cost more in copying than they save in
/// levels.
pub const FULL: usize = 16;

/// The number of entries up to which a linear search is faster than a binary one.
pub const SHORT: usize = 8;

/// A node. All leaves are equally deep.
#[derive(Debug)]
pub enum Node<K, V> {
    /// Entries in the order of their keys.
    Leaf(Vec<(K, V)>),
    /// Children, each with a separator key: all keys in the child are at least the separator, and
    /// all keys in earlier children are smaller. The key of the first child is unused.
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

/// A copy with room for a full node, or for one more item if there are few.
fn copied<T: Clone>(items: &[T]) -> Vec<T> {
    let mut copy = Vec::with_capacity(if items.len() < SHORT { items.len() + 1 } else { FULL });
    copy.extend_from_slice(items);
    copy
}

/// A mutable reference to a value, which is copied first if it is shared. Unlike [`Arc::make_mut`],
/// this needs no call if the value is not shared.
#[inline(always)]
pub fn unshared<T: Clone>(value: &mut Arc<T>) -> &mut T {
    #[cold]
    #[inline(never)]
    fn copy<T: Clone>(value: &mut Arc<T>) {
        *value = Arc::new(T::clone(value));
    }
    if Arc::strong_count(value) > 1 {
        copy(value);
    }
    Arc::get_mut(value).expect("maps have no weak references")
}

/// The position of a key in a leaf, or where it would be inserted.
#[inline]
fn search<K: Ord + 'static, V>(entries: &[(K, V)], key: &K) -> Result<usize, usize> {
    let Some(((last, _), others)) = entries.split_last() else { return Err(0) };
    match order(last, key) {
        Ordering::Less => Err(entries.len()),
        Ordering::Equal => Ok(others.len()),
        Ordering::Greater => others.binary_search_by(|(other, _)| order(other, key)),
    }
}

/// Sets the value of a key in a leaf; returns the old value and the node that was split off.
fn insert<K: Ord + Clone + 'static, V>(
    entries: &mut Vec<(K, V)>,
    key: K,
    value: V,
) -> (Option<V>, Split<K, V>) {
    let place = match search(entries, &key) {
        Ok(place) => {
            let entry = entries.get_mut(place);
            return (entry.map(|old| std::mem::replace(old, (key, value)).1), None);
        }
        Err(place) => place,
    };
    let split = added(entries, place, (key, value));
    (None, split.map(|(bound, rest)| (bound, Node::Leaf(rest))))
}

/// Removes a key of a leaf.
fn remove<K: Ord + 'static, V>(entries: &mut Vec<(K, V)>, key: &K) -> Option<V> {
    let place = search(entries, key).ok()?;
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

    /// The only child of a branch, if it has exactly one.
    pub fn only_child(&self) -> Option<Arc<Self>> {
        match self {
            Self::Branch(children) if let [(_, only)] = &children[..] => Some(Arc::clone(only)),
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

/// The index of the only child of a branch that can contain `key`.
fn child_of<K: Ord + 'static, T>(children: &[(K, T)], key: &K) -> usize {
    match children {
        // Protocols work on their greatest keys.
        [rest @ .., (last, _)] if rest.is_empty() || order(last, key).is_le() => rest.len(),
        [_, middle @ .., _] => middle.partition_point(|(bound, _)| order(bound, key).is_le()),
        _ => unreachable!("a branch has children"),
    }
}

impl<K: Ord + 'static, V> Node<K, V> {
    /// The value of a key.
    #[inline(never)]
    pub fn get(&self, key: &K) -> Option<&V> {
        self.entry(key).map(|(_, value)| value)
    }

    /// The entry of a key.
    #[inline(always)]
    pub fn entry(&self, key: &K) -> Option<&(K, V)> {
        let mut node = self;
        loop {
            match node {
                Self::Leaf(entries) => return entries.get(search(entries, key).ok()?),
                Self::Branch(children) => node = &children.get(child_of(children, key))?.1,
            }
        }
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Node<K, V> {
    /// Sets the value of a key; returns the old value and the node that was split off.
    pub fn insert(&mut self, key: K, value: V) -> (Option<V>, Split<K, V>) {
        let children = match self {
            Self::Leaf(entries) => return insert(entries, key, value),
            Self::Branch(children) => children,
        };
        let place = child_of(children, &key);
        let Some((_, child)) = children.get_mut(place) else { return (None, None) };
        let (before, split) = unshared(child).insert(key, value);
        (before, adopt(children, place + 1, split))
    }

    /// The value of a key, to be changed in place.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        match self {
            Self::Leaf(entries) => {
                let place = search(entries, key).ok()?;
                entries.get_mut(place).map(|(_, value)| value)
            }
            Self::Branch(children) => {
                let place = child_of(children, key);
                unshared(&mut children.get_mut(place)?.1).get_mut(key)
            }
        }
    }

    /// Adds a leaf behind all others; returns the node that was split off.
    pub fn append(&mut self, entries: Vec<(K, V)>) -> Split<K, V> {
        let Self::Branch(children) = self else {
            return Some((entries.first()?.0.clone(), Self::Leaf(entries)));
        };
        let (_, last) = children.last_mut().expect("a branch has children");
        let split = unshared(last).append(entries);
        let end = children.len();
        adopt(children, end, split)
    }

    /// Removes a key; the value it had.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let children = match self {
            Self::Leaf(entries) => return remove(entries, key),
            Self::Branch(children) => children,
        };
        let place = child_of(children, key);
        let (_, child) = children.get_mut(place)?;
        let removed = unshared(child).remove(key);
        if child.len() == 0 {
            children.remove(place);
        } else if child.len() < FULL / 4 {
            join(children, place);
            join(children, place.saturating_sub(1));
        }
        removed
    }
}

/// Adds to a branch the node that was split off one of its children, and splits the branch if it is
/// too large.
fn adopt<K: Clone, V>(
    children: &mut Vec<(K, Arc<Node<K, V>>)>,
    place: usize,
    split: Split<K, V>,
) -> Split<K, V> {
    let (bound, node) = split?;
    let (bound, rest) = added(children, place, (bound, Arc::new(node)))?;
    Some((bound, Node::Branch(rest)))
}

/// Merges a child with the next one if both fit into one node.
fn join<K: Clone, V: Clone>(children: &mut Vec<(K, Arc<Node<K, V>>)>, place: usize) {
    let pair = children.get(place).zip(children.get(place + 1));
    if pair.is_none_or(|((_, left), (_, right))| left.len() + right.len() > FULL) {
        return;
    }
    let (bound, right) = children.remove(place + 1);
    let Some((_, left)) = children.get_mut(place) else { return };
    match (unshared(left), Arc::unwrap_or_clone(right)) {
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
