//! The nodes of a map's tree.

use std::cmp::Ordering;
use std::sync::Arc;

use crate::value::equality::order;

/// The maximum number of entries in a leaf, and of children in a branch. A change of a shared map
/// copies one node of each level, so larger nodes would cost more in copying than they save in
/// levels.
pub const FULL: usize = 16;

/// The number of entries up to which a linear search is faster than a binary one.
pub const SHORT: usize = 8;

/// A node of the B-tree. All leaves have the same depth.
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

/// The clone has room for an insertion, because a node is only cloned when it is about to change.
impl<K: Clone, V: Clone> Clone for Node<K, V> {
    fn clone(&self) -> Self {
        match self {
            Self::Leaf(entries) => Self::Leaf(copy_with_spare_capacity(entries)),
            Self::Branch(children) => Self::Branch(copy_with_spare_capacity(children)),
        }
    }
}

/// Copies `items` into a vector with the capacity of a full node, or with room for one more item if
/// there are few.
fn copy_with_spare_capacity<T: Clone>(items: &[T]) -> Vec<T> {
    let mut copy = Vec::with_capacity(if items.len() < SHORT { items.len() + 1 } else { FULL });
    copy.extend_from_slice(items);
    copy
}

/// Returns a mutable reference to `value`, and copies it first if it is shared. Unlike
/// [`Arc::make_mut`], this needs no call if the value is not shared.
#[inline(always)]
pub fn unshared<T: Clone>(value: &mut Arc<T>) -> &mut T {
    #[cold]
    #[inline(never)]
    fn replace_with_copy<T: Clone>(value: &mut Arc<T>) {
        *value = Arc::new(T::clone(value));
    }
    if Arc::strong_count(value) > 1 {
        replace_with_copy(value);
    }
    Arc::get_mut(value).expect("maps have no weak references")
}

/// Returns `Ok` with the index of `key` among a leaf's `entries`, or `Err` with the index at which
/// it would be inserted.
#[inline]
fn search_leaf<K: Ord + 'static, V>(entries: &[(K, V)], key: &K) -> Result<usize, usize> {
    let Some(((last, _), others)) = entries.split_last() else { return Err(0) };
    match order(last, key) {
        Ordering::Less => Err(entries.len()),
        Ordering::Equal => Ok(others.len()),
        Ordering::Greater => others.binary_search_by(|(other, _)| order(other, key)),
    }
}

/// Sets the value for `key` in a leaf. Returns the old value, and the new sibling if the leaf was
/// split.
fn insert_into_leaf<K: Ord + Clone + 'static, V>(
    entries: &mut Vec<(K, V)>,
    key: K,
    value: V,
) -> (Option<V>, Split<K, V>) {
    let place = match search_leaf(entries, &key) {
        Ok(place) => {
            let entry = entries.get_mut(place);
            return (entry.map(|old| std::mem::replace(old, (key, value)).1), None);
        }
        Err(place) => place,
    };
    let split = insert_or_split(entries, place, (key, value));
    (None, split.map(|(bound, rest)| (bound, Node::Leaf(rest))))
}

/// Removes `key` from a leaf, and returns its value.
fn remove_from_leaf<K: Ord + 'static, V>(entries: &mut Vec<(K, V)>, key: &K) -> Option<V> {
    let place = search_leaf(entries, key).ok()?;
    Some(entries.remove(place).1)
}

/// Inserts `item` at the index `place` of a node's `items`. If the node is full, splits it, and
/// returns the right half with its first key.
fn insert_or_split<K: Clone, T>(
    items: &mut Vec<(K, T)>,
    place: usize,
    item: (K, T),
) -> Option<(K, Vec<(K, T)>)> {
    if items.len() < FULL {
        items.insert(place, item);
        return None;
    }
    // An append splits off only the new item, so that keys inserted in ascending order leave full
    // nodes.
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
    /// Creates a branch with the children `left` and `right`, which the key `bound` separates.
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

/// Returns the index of the only child in `children` that can contain `key`.
fn child_index_for_key<K: Ord + 'static, T>(children: &[(K, T)], key: &K) -> usize {
    match children {
        // The last child is tested first, because protocols mostly work on their largest keys.
        [rest @ .., (last, _)] if rest.is_empty() || order(last, key).is_le() => rest.len(),
        [_, middle @ .., _] => middle.partition_point(|(bound, _)| order(bound, key).is_le()),
        _ => unreachable!("a branch has children"),
    }
}

impl<K: Ord + 'static, V> Node<K, V> {
    /// Returns the value for `key` in this subtree.
    #[inline(never)]
    pub fn get(&self, key: &K) -> Option<&V> {
        self.entry(key).map(|(_, value)| value)
    }

    /// Returns the stored key and the value for `key` in this subtree.
    #[inline(always)]
    pub fn entry(&self, key: &K) -> Option<&(K, V)> {
        let mut node = self;
        loop {
            match node {
                Self::Leaf(entries) => return entries.get(search_leaf(entries, key).ok()?),
                Self::Branch(children) => {
                    node = &children.get(child_index_for_key(children, key))?.1
                }
            }
        }
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Node<K, V> {
    /// Sets the value for `key`. Returns the old value, and the new sibling if this node was split.
    pub fn insert(&mut self, key: K, value: V) -> (Option<V>, Split<K, V>) {
        let children = match self {
            Self::Leaf(entries) => return insert_into_leaf(entries, key, value),
            Self::Branch(children) => children,
        };
        let place = child_index_for_key(children, &key);
        let Some((_, child)) = children.get_mut(place) else { return (None, None) };
        let (before, split) = unshared(child).insert(key, value);
        (before, insert_split_child(children, place + 1, split))
    }

    /// Returns a mutable reference to the value for `key`, and copies the shared nodes on its path.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        match self {
            Self::Leaf(entries) => {
                let place = search_leaf(entries, key).ok()?;
                entries.get_mut(place).map(|(_, value)| value)
            }
            Self::Branch(children) => {
                let place = child_index_for_key(children, key);
                unshared(&mut children.get_mut(place)?.1).get_mut(key)
            }
        }
    }

    /// Appends a leaf with `entries` after all other leaves. Returns the new sibling of this node,
    /// if one is needed.
    pub fn append(&mut self, entries: Vec<(K, V)>) -> Split<K, V> {
        let Self::Branch(children) = self else {
            return Some((entries.first()?.0.clone(), Self::Leaf(entries)));
        };
        let (_, last) = children.last_mut().expect("a branch has children");
        let split = unshared(last).append(entries);
        let end = children.len();
        insert_split_child(children, end, split)
    }

    /// Removes `key`, and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let children = match self {
            Self::Leaf(entries) => return remove_from_leaf(entries, key),
            Self::Branch(children) => children,
        };
        let place = child_index_for_key(children, key);
        let (_, child) = children.get_mut(place)?;
        let removed = unshared(child).remove(key);
        if child.len() == 0 {
            children.remove(place);
        } else if child.len() < FULL / 4 {
            merge_with_next_child(children, place);
            merge_with_next_child(children, place.saturating_sub(1));
        }
        removed
    }
}

/// Inserts `split`, the new sibling of a child that was split, at the index `place` of a branch. If
/// the branch is then split too, returns its new sibling.
fn insert_split_child<K: Clone, V>(
    children: &mut Vec<(K, Arc<Node<K, V>>)>,
    place: usize,
    split: Split<K, V>,
) -> Split<K, V> {
    let (bound, node) = split?;
    let (bound, rest) = insert_or_split(children, place, (bound, Arc::new(node)))?;
    Some((bound, Node::Branch(rest)))
}

/// Merges the child at the index `place` with the next child, if both fit into one node.
fn merge_with_next_child<K: Clone, V: Clone>(
    children: &mut Vec<(K, Arc<Node<K, V>>)>,
    place: usize,
) {
    let pair = children.get(place).zip(children.get(place + 1));
    if pair.is_none_or(|((_, left), (_, right))| left.len() + right.len() > FULL) {
        return;
    }
    let (bound, right) = children.remove(place + 1);
    let Some((_, left)) = children.get_mut(place) else { return };
    match (unshared(left), Arc::unwrap_or_clone(right)) {
        (Node::Leaf(left), Node::Leaf(right)) => left.extend(right),
        (Node::Branch(left), Node::Branch(mut right)) => {
            // The key that separated the two branches becomes the separator of the right branch's
            // first child.
            if let Some((first, _)) = right.first_mut() {
                *first = bound;
            }
            left.extend(right);
        }
        _ => {}
    }
}
