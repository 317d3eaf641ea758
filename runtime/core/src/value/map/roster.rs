//! A sorted array for a map with a few locations as keys.
//!
//! Protocols collect a vote from each member for each round, and then discard the votes. The array
//! takes one allocation where a tree takes two, and searching it takes only a few address
//! comparisons.

use std::any::TypeId;
use std::mem;

use super::tree::Tree;
use super::window::Slot;
use crate::loc::Loc;

/// How many slots a roster has. Most clusters have three to five members.
pub const SLOTS: usize = 5;

/// The entries of a map in the order of their keys, followed by the free slots.
#[derive(Clone, Debug)]
pub struct Roster<K, V>(pub [Slot<K, V>; SLOTS]);

/// Returns whether the key type `K` is `Loc`. The test costs nothing at run time.
#[inline(always)]
pub fn is_location<K: 'static>() -> bool {
    TypeId::of::<K>() == TypeId::of::<Loc>()
}

impl<K, V> Default for Roster<K, V> {
    #[inline(always)]
    fn default() -> Self {
        Self([const { None }; SLOTS])
    }
}

impl<K: Ord + 'static, V> Roster<K, V> {
    /// Returns the value for `key`, if any.
    #[inline(always)]
    pub fn get(&self, key: &K) -> Option<&V> {
        let mut slots: &[_] = &self.0;
        while let [Some((other, value)), rest @ ..] = slots {
            if *other == *key {
                return Some(value);
            }
            slots = rest;
        }
        None
    }

    /// Returns a mutable reference to the value for `key`, if any.
    #[inline]
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.0.iter_mut().flatten().find(|(other, _)| other == key).map(|(_, value)| value)
    }

    /// Sets the value for `key`, and returns the old value. If the key is new, there must be a free
    /// slot.
    #[inline(always)]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let mut entry = (key, value);
        for slot in &mut self.0 {
            match slot {
                None => {
                    *slot = Some(entry);
                    return None;
                }
                Some((key, old)) if *key == entry.0 => return Some(mem::replace(old, entry.1)),
                // Each greater entry moves to the next slot.
                Some(other) if other.0 > entry.0 => mem::swap(other, &mut entry),
                Some(_) => {}
            }
        }
        unreachable!("a full roster becomes a tree before it gets a new key")
    }

    /// Removes a key and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let at = self.0.iter().flatten().position(|(other, _)| other == key)?;
        let (_, rest) = self.0.split_at_mut(at);
        rest.rotate_left(1);
        rest.last_mut()?.take().map(|(_, value)| value)
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Roster<K, V> {
    /// Converts the roster to a tree with the same entries.
    #[cold]
    pub fn into_tree(self) -> Tree<K, V> {
        let mut entries = Vec::with_capacity(2 * SLOTS);
        entries.extend(self.0.into_iter().flatten());
        Tree::of_leaf(entries)
    }
}
