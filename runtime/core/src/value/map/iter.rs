//! Iterators over the entries of a map: those of its tree, then those of its window.

use std::sync::Arc;

use super::node::{self, Node};
use super::tree::Tree;
use super::window::{Slot, Window};

/// The entries of a [`Map`](super::Map) in the order of their keys, by reference.
#[derive(Debug)]
pub struct Iter<'a, K, V> {
    /// The remaining entries of a leaf.
    entries: std::slice::Iter<'a, (K, V)>,
    /// The remaining parts of the branches above it, the lowest last.
    path: Vec<node::Children<'a, K, V>>,
    /// The remaining slots of the window.
    slots: [&'a [Slot<K, V>]; 2],
}

impl<'a, K, V> Iter<'a, K, V> {
    #[inline(always)]
    pub(super) fn of_tree(tree: &'a Tree<K, V>) -> Self {
        let mut iter = Self { entries: [].iter(), path: Vec::new(), slots: [&[], &[]] };
        match tree.0.as_deref() {
            None => {}
            Some(Node::Leaf(entries)) => iter.entries = entries.iter(),
            Some(root) => iter.descend(root),
        }
        iter
    }

    pub(super) fn of_window(window: &'a Window<K, V>) -> Self {
        Self { slots: window.slots(), ..Self::of_tree(&window.older) }
    }

    /// Goes to the first leaf below a node.
    #[inline(never)]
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

    /// The first entry behind the current leaf.
    #[inline(never)]
    fn behind_leaf(&mut self) -> Option<&'a (K, V)> {
        while let Some(children) = self.path.last_mut() {
            match children.next() {
                Some((_, node)) => self.descend(node),
                None => drop(self.path.pop()),
            }
            if let Some(entry) = self.entries.next() {
                return Some(entry);
            }
        }
        let first_entry = |slots: &mut &'a [Slot<K, V>]| {
            std::iter::from_fn(|| slots.split_off_first()).flatten().next()
        };
        self.slots.iter_mut().find_map(first_entry)
    }
}

impl<'a, K, V> Iterator for Iter<'a, K, V> {
    type Item = (&'a K, &'a V);

    #[inline(always)]
    fn next(&mut self) -> Option<Self::Item> {
        let (key, value) = match self.entries.next() {
            Some(entry) => entry,
            None if self.path.is_empty() && self.slots.iter().all(|slot| slot.is_empty()) => {
                return None;
            }
            None => self.behind_leaf()?,
        };
        Some((key, value))
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        (self.entries.len(), None)
    }
}

/// The remaining part of a branch: each node with its smallest key.
type Rest<K, V> = std::vec::IntoIter<(K, Arc<Node<K, V>>)>;

/// The entries of a [`Map`](super::Map) in the order of their keys. Shared entries are copied.
#[derive(Debug)]
pub struct IntoIter<K, V> {
    /// The remaining entries of a leaf.
    entries: std::vec::IntoIter<(K, V)>,
    /// The remaining parts of the branches above it, the lowest last.
    path: Vec<Rest<K, V>>,
    /// The remaining entries of the window.
    newest: std::vec::IntoIter<(K, V)>,
}

impl<K: Clone, V: Clone> IntoIter<K, V> {
    /// The entries of a tree, and others behind them.
    pub(super) fn new(tree: Tree<K, V>, newest: Vec<(K, V)>) -> Self {
        let entries = Vec::new().into_iter();
        let mut iter = Self { entries, path: Vec::new(), newest: newest.into_iter() };
        tree.0.into_iter().for_each(|root| iter.descend(root));
        iter
    }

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
            let Some(children) = self.path.last_mut() else { return self.newest.next() };
            match children.next() {
                Some((_, node)) => self.descend(node),
                None => drop(self.path.pop()),
            }
        }
    }
}
