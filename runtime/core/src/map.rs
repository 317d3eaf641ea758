//! Persistent maps with structural sharing.
//!
//! The state of a process changes at every event, and the old state is kept until the event is
//! over, in case of a fault. The model checker keeps thousands of similar states. So a changed map
//! shares everything with its clones except the path to the change: a B-tree with its entries in
//! the leaves, as in Bayer and McCreight, "Organization and maintenance of large ordered indexes"
//! (1972), whose nodes are shared as in Driscoll et al., "Making data structures persistent"
//! (1989). Nodes that are not shared are changed in place.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::sum::Sum;

mod node;
#[cfg(test)]
mod tests;

use node::Node;

/// A finite map, ordered by key. Cloning takes constant time, and changing an entry logarithmic
/// time.
pub struct Map<K, V> {
    len: usize,
    root: Root<K, V>,
}

enum Root<K, V> {
    /// The entries themselves, as in a leaf; `None` if there are none.
    Few(Option<Arc<Vec<(K, V)>>>),
    /// A branch.
    Many(Arc<Node<K, V>>),
}

impl<K, V> Map<K, V> {
    /// The map without entries.
    pub const EMPTY: Self = Self { len: 0, root: Root::Few(None) };

    /// An empty map.
    pub const fn new() -> Self {
        Self::EMPTY
    }

    /// How many entries it has.
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Whether it has no entries.
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Its entries in the order of their keys.
    pub fn iter(&self) -> Iter<'_, K, V> {
        match &self.root {
            Root::Few(entries) => {
                let entries = entries.as_deref().map_or([].iter(), |entries| entries.iter());
                Iter { entries, path: Vec::new() }
            }
            Root::Many(root) => {
                let mut iter = Iter { entries: [].iter(), path: Vec::new() };
                iter.descend(root);
                iter
            }
        }
    }
}

impl<K: Ord, V> Map<K, V> {
    /// The value of a key.
    pub fn get(&self, key: &K) -> Option<&V> {
        match &self.root {
            Root::Few(entries) => node::value(entries.as_deref()?, key),
            Root::Many(root) => root.get(key),
        }
    }

    /// Whether a key has a value.
    pub fn contains_key(&self, key: &K) -> bool {
        self.get(key).is_some()
    }
}

impl<K: Ord + Clone, V: Clone> Map<K, V> {
    /// Sets the value of a key and returns the old one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let (before, split) = match &mut self.root {
            Root::Few(entries) => node::insert(own(entries.get_or_insert_default()), key, value),
            Root::Many(root) => Arc::make_mut(root).insert(key, value),
        };
        if let Some((bound, right)) = split {
            let left = match std::mem::replace(&mut self.root, Root::Few(None)) {
                Root::Few(entries) => {
                    let entries = entries.expect("only a full node is split");
                    Arc::new(Node::Leaf(Arc::unwrap_or_clone(entries)))
                }
                Root::Many(root) => root,
            };
            self.root = Root::Many(Arc::new(Node::above(left, bound, right)));
        }
        self.len += usize::from(before.is_none());
        before
    }

    /// Removes a key and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let removed = match &mut self.root {
            // Nothing is copied for a missing key.
            Root::Few(entries) => {
                let entries = entries.as_mut()?;
                node::value(entries, key)?;
                node::remove(own(entries), key)
            }
            Root::Many(root) => {
                root.get(key)?;
                Arc::make_mut(root).remove(key)
            }
        }?;
        self.len -= 1;
        while let Root::Many(root) = &mut self.root
            && let Some(only) = Arc::get_mut(root).and_then(Node::take_only)
        {
            self.root = match &*only {
                Node::Branch(_) => Root::Many(only),
                Node::Leaf(_) => match Arc::unwrap_or_clone(only) {
                    Node::Leaf(entries) => Root::Few(Some(Arc::new(entries))),
                    branch => Root::Many(Arc::new(branch)),
                },
            };
        }
        Some(removed)
    }
}

impl<K: Ord + Clone, V: Clone> Map<K, V> {
    /// Removes the entries that do not satisfy a condition.
    pub fn retain(&mut self, mut keeps: impl FnMut(&K, &V) -> bool) {
        let gone = self.iter().filter(|(key, value)| !keeps(key, value));
        let gone: Vec<K> = gone.map(|(key, _)| key.clone()).collect();
        gone.iter().for_each(|key| drop(self.remove(key)));
    }
}

/// Entries that are changed next: a copy of them if others share them.
fn own<T: Clone>(entries: &mut Arc<Vec<T>>) -> &mut Vec<T> {
    if Arc::get_mut(entries).is_none() {
        let mut copy = Vec::with_capacity(entries.len() + 1);
        copy.extend_from_slice(entries);
        *entries = Arc::new(copy);
    }
    Arc::get_mut(entries).expect("nobody shares the copy")
}

impl<K, V> Default for Map<K, V> {
    fn default() -> Self {
        Self::EMPTY
    }
}

impl<K: Clone, V: Clone> Clone for Map<K, V> {
    // Most values are no maps. As a part of their `clone`, this would make each take twice as long.
    #[inline(never)]
    fn clone(&self) -> Self {
        let root = match &self.root {
            Root::Few(entries) => Root::Few(entries.clone()),
            Root::Many(root) => Root::Many(Arc::clone(root)),
        };
        Self { len: self.len, root }
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for Map<K, V> {
    fn eq(&self, other: &Self) -> bool {
        match (&self.root, &other.root) {
            (Root::Many(a), Root::Many(b)) if Arc::ptr_eq(a, b) => true,
            (Root::Few(Some(a)), Root::Few(Some(b))) if Arc::ptr_eq(a, b) => true,
            _ => self.len() == other.len() && self.iter().eq(other),
        }
    }
}

impl<K: Eq, V: Eq> Eq for Map<K, V> {}

impl<K: PartialOrd, V: PartialOrd> PartialOrd for Map<K, V> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        self.iter().partial_cmp(other)
    }
}

impl<K: Ord, V: Ord> Ord for Map<K, V> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.iter().cmp(other)
    }
}

impl<K: Hash, V: Hash> Hash for Map<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.len().hash(state);
        self.iter().for_each(|entry| entry.hash(state));
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for Map<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<K: Ord + Clone, V: Clone> Extend<(K, V)> for Map<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord + Clone, V: Clone> FromIterator<(K, V)> for Map<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::EMPTY;
        map.extend(entries);
        map
    }
}

impl<'a, K, V> IntoIterator for &'a Map<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    fn into_iter(self) -> Iter<'a, K, V> {
        self.iter()
    }
}

impl<K: Clone, V: Clone> IntoIterator for Map<K, V> {
    type Item = (K, V);
    type IntoIter = IntoIter<K, V>;

    fn into_iter(self) -> IntoIter<K, V> {
        let mut iter = IntoIter { entries: Vec::new().into_iter(), path: Vec::new() };
        match self.root {
            Root::Few(entries) => {
                iter.entries = entries.map_or_else(Vec::new, Arc::unwrap_or_clone).into_iter();
            }
            Root::Many(root) => iter.descend(root),
        }
        iter
    }
}

/// The entries of a [`Map`] in the order of their keys, by reference.
#[derive(Debug)]
pub struct Iter<'a, K, V> {
    /// The remaining entries of a leaf.
    entries: std::slice::Iter<'a, (K, V)>,
    /// The remaining parts of the branches above it, the lowest last.
    path: Vec<node::Children<'a, K, V>>,
}

impl<'a, K, V> Iter<'a, K, V> {
    /// Goes to the first leaf below a node.
    fn descend(&mut self, mut node: &'a Node<K, V>) {
        loop {
            match node {
                Node::Leaf(entries) => return self.entries = entries.iter(),
                Node::Branch(children) => {
                    let mut children = children.iter();
                    let Some((_, first)) = children.next() else { return };
                    self.path.push(children);
                    node = first;
                }
            }
        }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some((key, value)) = self.entries.next() {
                return Some((key, value));
            }
            match self.path.last_mut()?.next() {
                Some((_, node)) => self.descend(node),
                None => drop(self.path.pop()),
            }
        }
    }
}

/// The remaining part of a branch: each node with its smallest key.
type Rest<K, V> = std::vec::IntoIter<(K, Arc<Node<K, V>>)>;

/// The entries of a [`Map`] in the order of their keys. Shared entries are copied.
#[derive(Debug)]
pub struct IntoIter<K, V> {
    /// The remaining entries of a leaf.
    entries: std::vec::IntoIter<(K, V)>,
    /// The remaining parts of the branches above it, the lowest last.
    path: Vec<Rest<K, V>>,
}

impl<K: Clone, V: Clone> IntoIter<K, V> {
    /// Goes to the first leaf below a node.
    fn descend(&mut self, mut node: Arc<Node<K, V>>) {
        loop {
            match Arc::unwrap_or_clone(node) {
                Node::Leaf(entries) => return self.entries = entries.into_iter(),
                Node::Branch(children) => {
                    let mut children = children.into_iter();
                    let Some((_, first)) = children.next() else { return };
                    self.path.push(children);
                    node = first;
                }
            }
        }
    }
}

impl<K: Clone, V: Clone> Iterator for IntoIter<K, V> {
    type Item = (K, V);

    fn next(&mut self) -> Option<(K, V)> {
        loop {
            if let Some(entry) = self.entries.next() {
                return Some(entry);
            }
            match self.path.last_mut()?.next() {
                Some((_, node)) => self.descend(node),
                None => drop(self.path.pop()),
            }
        }
    }
}

/// The value of a key, as a left value.
pub fn find<K: Ord, V: Clone>(key: &K, map: &Map<K, V>) -> Sum<V, ()> {
    map.get(key).map_or(Sum::Inr(()), |value| Sum::Inl(value.clone()))
}

/// The map with the value of a key set.
pub fn put<K: Ord + Clone, V: Clone>(key: K, value: V, mut map: Map<K, V>) -> Map<K, V> {
    map.insert(key, value);
    map
}

/// The map without a key.
pub fn remove<K: Ord + Clone, V: Clone>(key: &K, mut map: Map<K, V>) -> Map<K, V> {
    map.remove(key);
    map
}

/// Restores the old value of a key, or its absence.
pub fn restore<K: Ord + Clone, V: Clone>(map: &mut Map<K, V>, key: &K, before: Option<V>) {
    match before {
        Some(value) => map.insert(key.clone(), value),
        None => map.remove(key),
    };
}

/// The map of the entries that satisfy a condition.
pub fn retained<K: Ord + Clone, V: Clone>(
    mut map: Map<K, V>,
    keeps: impl FnMut(&K, &V) -> bool,
) -> Map<K, V> {
    map.retain(keeps);
    map
}

/// The keys with their values, ascending.
pub fn entries<K: Clone, V: Clone>(map: &Map<K, V>) -> Vec<(K, V)> {
    map.iter().map(|(key, value)| (key.clone(), value.clone())).collect()
}
