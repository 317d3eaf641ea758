//! Iterators over the entries of a map. They visit its tree first, and then the slots of its window
//! or roster.

use std::sync::Arc;

use super::node::{self, Node};
use super::tree::Tree;
use super::window::{Slot, Window};

/// The entries of a [`Map`](super::Map) in the order of their keys, by reference.
#[derive(Debug)]
pub struct Iter<'a, K, V> {
    /// The remaining entries of a leaf.
    entries: &'a [(K, V)],
    /// The remaining slots of a roster, or of a part of a window.
    slots: &'a [Slot<K, V>],
    /// The rest of a large map. It is boxed, so that a loop keeps the other fields in registers.
    later: Option<Box<Later<'a, K, V>>>,
}

/// The parts of a map that an iterator has not reached yet.
#[derive(Debug)]
struct Later<'a, K, V> {
    /// The root of the tree, until the iterator has entered its first leaf.
    root: Option<&'a Node<K, V>>,
    /// The remaining children of each branch above the current leaf, with the lowest branch last.
    path: Vec<node::Children<'a, K, V>>,
    /// The two slices that hold the slots of the window.
    parts: std::array::IntoIter<&'a [Slot<K, V>], 2>,
}

impl<'a, K, V> Iter<'a, K, V> {
    #[inline(always)]
    pub(super) fn of_tree(tree: &'a Tree<K, V>) -> Self {
        match tree.0.as_deref() {
            None => Self::of_slots(&[]),
            Some(Node::Leaf(entries)) => Self { entries, slots: &[], later: None },
            Some(_) => Self { entries: &[], slots: &[], later: Some(Later::new(tree, None)) },
        }
    }

    #[inline(always)]
    pub(super) fn of_window(window: &'a Window<K, V>) -> Self {
        Self { entries: &[], slots: &[], later: Some(Later::new(&window.older, Some(window))) }
    }

    #[inline(always)]
    pub(super) fn of_slots(slots: &'a [Slot<K, V>]) -> Self {
        Self { entries: &[], slots, later: None }
    }
}

impl<'a, K, V> Later<'a, K, V> {
    #[cold]
    #[inline(never)]
    fn new(tree: &'a Tree<K, V>, window: Option<&'a Window<K, V>>) -> Box<Self> {
        let parts = window.map(|window| window.slots().into_iter()).unwrap_or_default();
        Box::new(Self { root: tree.0.as_deref(), path: Vec::new(), parts })
    }

    /// Advances to the next leaf, and returns its entries.
    #[cold]
    #[inline(never)]
    fn next_leaf(&mut self) -> Option<&'a [(K, V)]> {
        let mut node = self.root.take();
        loop {
            match node {
                Some(Node::Leaf(entries)) => return Some(entries),
                Some(Node::Branch(children)) => self.path.push(children.iter()),
                None => {}
            }
            node = self.path.last_mut()?.next().map(|(_, child)| &**child);
            if node.is_none() {
                self.path.pop();
            }
        }
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let [(key, value), rest @ ..] = self.entries {
                self.entries = rest;
                return Some((key, value));
            }
            while let [slot, rest @ ..] = self.slots {
                self.slots = rest;
                if let Some((key, value)) = slot {
                    return Some((key, value));
                }
            }
            let Some(later) = &mut self.later else { return None };
            match later.next_leaf() {
                Some(entries) => self.entries = entries,
                None => self.slots = later.parts.next()?,
            }
        }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        // Only the slots of a window can be free.
        let in_slots = if self.later.is_none() { self.slots.len() } else { 0 };
        (self.entries.len() + in_slots, None)
    }
}

/// The keys of a [`Map`](super::Map), in order.
#[derive(Debug)]
pub struct Keys<'a, K, V>(pub(super) Iter<'a, K, V>);

impl<'a, K, V> Iterator for Keys<'a, K, V> {
    type Item = &'a K;

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        if let Some((key, _)) = self.0.next() { Some(key) } else { None }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

/// The values of a [`Map`](super::Map), in the order of their keys.
#[derive(Debug)]
pub struct Values<'a, K, V>(pub(super) Iter<'a, K, V>);

impl<'a, K, V> Iterator for Values<'a, K, V> {
    type Item = &'a V;

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        if let Some((_, value)) = self.0.next() { Some(value) } else { None }
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

/// The remaining part of a branch: each node with its smallest key.
type Rest<K, V> = std::vec::IntoIter<(K, Arc<Node<K, V>>)>;

/// The entries of a [`Map`](super::Map) in the order of their keys. Shared entries are copied.
#[derive(Debug)]
pub struct IntoIter<K, V> {
    /// The remaining entries of a leaf.
    entries: std::vec::IntoIter<(K, V)>,
    /// The remaining children of each branch above the current leaf, with the lowest branch last.
    path: Vec<Rest<K, V>>,
    /// The remaining entries of the window or the roster.
    newest: std::vec::IntoIter<(K, V)>,
}

impl<K: Clone, V: Clone> IntoIter<K, V> {
    /// Creates an iterator over the entries of `tree`, followed by `newest`.
    pub(super) fn new(tree: Tree<K, V>, newest: Vec<(K, V)>) -> Self {
        let entries = Vec::new().into_iter();
        let mut iter = Self { entries, path: Vec::new(), newest: newest.into_iter() };
        if let Some(root) = tree.0 {
            iter.descend_to_first_leaf(root);
        }
        iter
    }

    /// Descends from `node` to its first leaf, and records the path.
    fn descend_to_first_leaf(&mut self, mut node: Arc<Node<K, V>>) {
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
            let Some(children) = self.path.last_mut() else { return self.newest.next() };
            match children.next() {
                Some((_, node)) => self.descend_to_first_leaf(node),
                None => drop(self.path.pop()),
            }
        }
    }
}
