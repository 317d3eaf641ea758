//! A sliding window over the largest keys of a map with integer keys.
//!
//! The window is a ring buffer with a slot for each integer in a range, so it finds an entry
//! without a search. A key beyond its end moves it forward, a page at a time, and the entries of a
//! page that leaves the window become a leaf of a tree. So a window has a constant size, however
//! far apart the keys are.

use std::any::{Any, TypeId};
use std::mem;

use super::node::FULL;
use super::tree::Tree;

/// How many slots a page has.
const PAGE: i64 = FULL as i64;

/// How many slots a window has.
pub const SLOTS: usize = 8 * FULL;

/// The slot for one key, which is `None` if the key has no entry.
pub type Slot<K, V> = Option<(K, V)>;

/// A map with integer keys, stored as a ring buffer for the largest keys and a tree for the rest.
#[derive(Clone, Debug)]
pub struct Window<K, V> {
    /// The smallest key that has a slot. It is the start of a page.
    pub first: i64,
    /// The slots. The index of a key's slot is the key modulo the number of slots.
    slots: Box<[Slot<K, V>; SLOTS]>,
    /// The entries whose keys are less than `first`.
    pub older: Tree<K, V>,
}

/// Returns whether the key type `K` is `i64`. The test costs nothing at run time.
#[inline(always)]
pub fn is_integer<K: 'static>() -> bool {
    TypeId::of::<K>() == TypeId::of::<i64>()
}

/// Returns `key` as an integer, if its type is `i64`.
#[inline(always)]
pub fn integer<K: 'static>(key: &K) -> Option<i64> {
    (key as &dyn Any).downcast_ref().copied()
}

/// Returns the first key of the window whose last page contains `key`.
fn window_start_for(key: i64) -> i64 {
    (key - key.rem_euclid(PAGE)).saturating_sub(SLOTS as i64 - PAGE)
}

/// Returns the index of the slot for `key` in the ring buffer.
const fn ring_index(key: i64) -> usize {
    key as usize % SLOTS
}

impl<K, V> Window<K, V> {
    /// Returns the slots in the order of their keys, as the two slices of the ring buffer.
    pub fn slots(&self) -> [&[Slot<K, V>]; 2] {
        let (later, earlier) = self.slots.split_at(ring_index(self.first));
        [earlier, later]
    }

    /// Splits the window into the tree of older entries and the sorted entries of its slots.
    pub fn into_parts(mut self) -> (Tree<K, V>, Vec<(K, V)>) {
        self.slots.rotate_left(ring_index(self.first));
        (self.older, self.slots.iter_mut().filter_map(Option::take).collect())
    }
}

impl<K: Ord + 'static, V> Window<K, V> {
    /// Returns the index of the slot for `key`, if the key is within the window.
    #[inline(always)]
    fn slot_index(&self, key: &K) -> Option<usize> {
        let key = integer(key)?;
        ((key.wrapping_sub(self.first) as u64) < SLOTS as u64).then(|| ring_index(key))
    }

    /// Returns the slot for `key`, if the key is within the window.
    #[inline(always)]
    pub fn slot(&self, key: &K) -> Option<&Slot<K, V>> {
        self.slots.get(self.slot_index(key)?)
    }

    /// Looks up `key`, which must be outside the window, in the tree of older entries.
    #[inline(always)]
    pub fn get_outside(&self, key: &K) -> Option<&V> {
        if integer(key)? < self.first { self.older.get(key) } else { None }
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Window<K, V> {
    /// Moves all entries of `tree` into a new window, if the tree's last leaf is full and its
    /// integer keys all fit into one window. Otherwise returns `None`, and leaves the tree
    /// unchanged.
    pub fn take_from(tree: &mut Tree<K, V>) -> Option<Self> {
        let mut keys = tree.last_leaf().iter().rev().map(|(key, _)| integer(key));
        let first = window_start_for(keys.next()??);
        if keys.nth(FULL - 2)?? < first {
            return None;
        }
        let mut older = mem::replace(tree, Tree::EMPTY);
        let mut slots: Box<[Slot<K, V>]> = std::iter::repeat_n(None, SLOTS).collect();
        while let Some((key, _)) = older.last_leaf().last()
            && let Some(number) = integer(key).filter(|number| *number >= first)
        {
            let key = key.clone();
            let slot = slots.get_mut(ring_index(number)).expect("a position is that of a slot");
            *slot = older.remove(&key).map(|value| (key, value));
        }
        let Ok(slots) = slots.try_into() else { unreachable!("there are that many slots") };
        Some(Self { first, slots, older })
    }

    /// Returns a mutable reference to the value for `key`, if any.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        match self.slot_index(key).and_then(|at| self.slots.get_mut(at)) {
            Some(slot) => slot.as_mut().map(|(_, value)| value),
            None => self.older.get_mut(key),
        }
    }

    /// Returns a tree with copies of all entries of the window.
    pub fn to_tree(&self) -> Tree<K, V> {
        let mut tree = self.older.clone();
        for page in self.slots().into_iter().flat_map(|part| part.chunks(FULL)) {
            tree.append(page.iter().flatten().cloned().collect());
        }
        tree
    }

    /// Sets the value for `key`, and returns the old value.
    #[inline(always)]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.slot_index(&key).and_then(|at| self.slots.get_mut(at)) {
            Some(slot) => slot.replace((key, value)).map(|(_, before)| before),
            None => self.insert_outside(key, value),
        }
    }

    /// Inserts a key that has no slot. A smaller key goes into the tree. A larger key slides the
    /// window forward, which moves the oldest pages into the tree.
    #[inline(never)]
    fn insert_outside(&mut self, key: K, value: V) -> Option<V> {
        let number = integer(&key).expect("only maps with integer keys have a window");
        if number < self.first {
            return self.older.insert(key, value);
        }
        let first = window_start_for(number);
        let pages = (mem::replace(&mut self.first, first)..first).step_by(FULL);
        for start in pages.take(SLOTS / FULL) {
            let page = self.slots.chunks_exact_mut(FULL).nth(ring_index(start) / FULL);
            let page = page.expect("a position is that of a slot");
            if page.iter().any(Option::is_some) {
                let mut entries = Vec::with_capacity(FULL);
                entries.extend(page.iter_mut().filter_map(Option::take));
                self.older.append(entries);
            }
        }
        self.insert(key, value)
    }

    /// Removes a key and returns its value.
    #[inline(always)]
    pub fn remove(&mut self, key: &K) -> Option<V> {
        match self.slot_index(key).and_then(|at| self.slots.get_mut(at)) {
            Some(slot) => slot.take().map(|(_, value)| value),
            None => self.older.remove(key),
        }
    }
}
