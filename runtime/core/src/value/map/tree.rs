//! A B-tree with its entries in the leaves, as in Bayer and McCreight, "Organization and
//! maintenance of large ordered indexes" (1972). Its nodes are shared as in Driscoll et al.,
//! "Making data structures persistent" (1989).

use std::sync::Arc;

use super::node::{self, FULL, Node, Split, unshared};
use crate::value::equality::{is_same, order};

/// A persistent B-tree. The root is `None` if the tree has never had entries. A leaf at the root
/// may be empty.
#[derive(Debug)]
pub struct Tree<K, V>(pub Option<Arc<Node<K, V>>>);

impl<K, V> Clone for Tree<K, V> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<K, V> Tree<K, V> {
    pub const EMPTY: Self = Self(None);

    /// Creates a tree with a single leaf from at most [`FULL`] `entries`, which must be sorted by
    /// key.
    #[inline(always)]
    pub fn of_leaf(entries: Vec<(K, V)>) -> Self {
        Self(Some(Arc::new(Node::Leaf(entries))))
    }

    /// Whether two trees have the same root.
    pub fn is_shared_with(&self, other: &Self) -> bool {
        self.0.as_ref().map(Arc::as_ptr) == other.0.as_ref().map(Arc::as_ptr)
    }

    /// The entries of the last leaf.
    pub fn last_leaf(&self) -> &[(K, V)] {
        let mut next = self.0.as_deref();
        loop {
            match next {
                None => return &[],
                Some(Node::Leaf(entries)) => return entries,
                Some(Node::Branch(children)) => next = children.last().map(|(_, last)| &**last),
            }
        }
    }
}

impl<K: Ord + 'static, V> Tree<K, V> {
    /// Returns the value for `key`, if any.
    #[inline]
    pub fn get(&self, key: &K) -> Option<&V> {
        match self.0.as_deref()? {
            Node::Leaf(entries) if entries.len() <= node::SHORT => {
                entries.iter().find(|(other, _)| is_same(other, key)).map(|(_, value)| value)
            }
            root => root.get(key),
        }
    }

    /// Returns the stored key that compares equal to `key`, if any.
    pub fn get_key(&self, key: &K) -> Option<&K> {
        self.0.as_deref()?.entry(key).map(|(own, _)| own)
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Tree<K, V> {
    /// Sets the value for `key`, and returns the old value.
    #[inline(never)]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let Some(root) = &mut self.0 else {
            let mut entries = Vec::with_capacity(4);
            entries.push((key, value));
            *self = Self::of_leaf(entries);
            return None;
        };
        match unshared(root) {
            // This fast path appends to the root leaf, because most new keys are larger than all
            // others.
            Node::Leaf(entries)
                if entries.len() < FULL
                    && entries.last().is_none_or(|(last, _)| order(last, &key).is_lt()) =>
            {
                entries.push((key, value));
                None
            }
            // This fast path replaces a value, because small maps mostly update existing keys.
            Node::Leaf(entries)
                if entries.len() <= node::SHORT
                    && let Some(at) =
                        entries.iter().position(|(other, _)| is_same(other, &key)) =>
            {
                entries.get_mut(at).map(|old| std::mem::replace(old, (key, value)).1)
            }
            _ => insert_anywhere(root, key, value),
        }
    }

    /// Returns a mutable reference to the value for `key`, and copies the shared nodes on its path.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        unshared(self.0.as_mut()?).get_mut(key)
    }

    /// Appends the sorted `entries` of one leaf. Their keys must be greater than all keys in the
    /// tree.
    pub fn append(&mut self, entries: Vec<(K, V)>) {
        let is_empty = self.last_leaf().is_empty();
        match &mut self.0 {
            Some(root) if entries.len() > FULL / 2 && !is_empty => {
                let split = unshared(root).append(entries);
                grow_root_if_split(root, split);
            }
            _ => {
                for (key, value) in entries {
                    drop(self.insert(key, value));
                }
            }
        }
    }

    /// Removes a key and returns its value.
    #[inline(never)]
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let root = self.0.as_mut()?;
        let removed = unshared(root).remove(key);
        while let Some(only) = root.only_child() {
            *root = only;
        }
        removed
    }
}

/// Inserts an entry below `root`, and adds a level if the root is split. Returns the old value.
#[inline(never)]
fn insert_anywhere<K: Ord + Clone + 'static, V: Clone>(
    root: &mut Arc<Node<K, V>>,
    key: K,
    value: V,
) -> Option<V> {
    let (before, split) = unshared(root).insert(key, value);
    grow_root_if_split(root, split);
    before
}

/// If the root was `split`, replaces it with a branch above the old root and its new sibling.
#[inline]
fn grow_root_if_split<K: Clone, V>(root: &mut Arc<Node<K, V>>, split: Split<K, V>) {
    if let Some((bound, right)) = split {
        *root = Arc::new(Node::above(Arc::clone(root), bound, right));
    }
}
