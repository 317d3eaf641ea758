//! Persistent maps with structural sharing.
//!
//! The state of a process changes at every event, and the old state is kept until the event is
//! over, in case of a run-time error. The model checker keeps thousands of similar states. So a
//! changed map shares everything with its clones except the part that has changed, and parts that
//! are not shared are changed in place.
//!
//! The entries are in a B-tree (`tree`). Protocols number slots, rounds and requests consecutively
//! and work on the latest ones, so a large map with such keys keeps its largest keys in an array
//! (`window`). A map that is shared whenever it changes has no window, because a path of the tree
//! is quicker to copy. A map with a few locations as keys is just an array (`roster`).

use std::any::Any;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Index, IndexMut};
use std::sync::Arc;

use super::equality::may_hold_values;
use crate::sum::Sum;

mod equality;
mod iter;
mod node;
mod old_entries;
mod roster;
#[cfg(test)]
mod tests;
mod tree;
mod window;

#[doc(hidden)]
pub use super::equality::Key;
pub use iter::{IntoIter, Iter, Keys, Values};
use node::unshared;
#[doc(hidden)]
pub use old_entries::OldEntries;
use roster::Roster;
use tree::Tree;
use window::Window;

/// The minimum number of entries for which a map may have a window. For fewer entries, the window's
/// slots would take too much memory, and too long to copy.
const WINDOW_FROM: usize = 32;

/// The minimum number of entries for which a comparison of two trees skips shared nodes.
const SKIPS_FROM: usize = 64;

/// A persistent finite map, ordered by key. Cloning takes constant time, and changing an entry at
/// most logarithmic time. Keys are equal if they differ only in the order of bags, even in a
/// [`Value`](crate::Value) nested inside them.
pub struct Map<K, V> {
    len: usize,
    root: Root<K, V>,
}

enum Root<K, V> {
    Tree(Tree<K, V>),
    /// A tree with an array for the largest keys. It is only used for integer keys.
    Window(Arc<Window<K, V>>),
    /// A small array of entries. It is only used for location keys.
    Roster(Arc<Roster<K, V>>),
}

impl<K, V> Map<K, V> {
    /// The map without entries.
    pub const EMPTY: Self = Self { len: 0, root: Root::Tree(Tree::EMPTY) };

    /// An empty map.
    pub const fn new() -> Self {
        Self::EMPTY
    }

    /// Returns the number of entries.
    pub const fn len(&self) -> usize {
        self.len
    }

    /// Returns whether the map has no entries.
    pub const fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Iterates over the entries in the order of their keys.
    #[inline(always)]
    pub fn iter(&self) -> Iter<'_, K, V> {
        match &self.root {
            Root::Tree(tree) => Iter::of_tree(tree),
            Root::Window(window) => Iter::of_window(window),
            Root::Roster(roster) => Iter::of_slots(roster.0.split_at(self.len).0),
        }
    }

    /// Iterates over the keys in ascending order.
    #[inline]
    pub fn keys(&self) -> Keys<'_, K, V> {
        Keys(self.iter())
    }

    /// Iterates over the values in the order of their keys.
    #[inline]
    pub fn values(&self) -> Values<'_, K, V> {
        Values(self.iter())
    }
}

impl<K: Ord + 'static, V> Map<K, V> {
    /// Returns the value for `key`, if any.
    #[inline(always)]
    pub fn get(&self, key: &K) -> Option<&V> {
        match &self.root {
            Root::Window(window)
                if window::is_integer::<K>()
                    && let Some(slot) = window.slot(key) =>
            {
                slot.as_ref().map(|(_, value)| value)
            }
            Root::Roster(roster) if roster::is_location::<K>() => roster.get(key),
            Root::Tree(Tree(None)) => None,
            _ if let Some(number) = window::integer(key) => self.get_integer_from_tree(number),
            Root::Tree(tree) => tree.get(key),
            _ => unreachable!("the root suits the type of the keys"),
        }
    }

    /// Returns whether the map has an entry for `key`.
    #[inline(always)]
    pub fn contains_key(&self, key: &K) -> bool {
        match &self.root {
            Root::Window(window)
                if window::is_integer::<K>()
                    && let Some(slot) = window.slot(key) =>
            {
                slot.is_some()
            }
            _ if let Some(number) = window::integer(key) => {
                self.get_integer_from_tree(number).is_some()
            }
            _ => self.get(key).is_some(),
        }
    }

    /// Looks up the integer key `number`, which has no slot in a window. This slow path is separate
    /// so that a caller of [`get`](Self::get) stays small, and can keep its key in a register.
    #[cold]
    #[inline(never)]
    fn get_integer_from_tree(&self, number: i64) -> Option<&V> {
        let key = (&number as &dyn Any).downcast_ref().expect("the keys are integers");
        match &self.root {
            Root::Tree(tree) => tree.get(key),
            Root::Window(window) => window.get_outside(key),
            Root::Roster(_) => unreachable!("integers have no roster"),
        }
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Map<K, V> {
    /// Sets the value for `key`, and returns the old value. `key` replaces an equal stored key.
    #[inline(always)]
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        let before = match &mut self.root {
            Root::Window(window) if window::is_integer::<K>() => match Arc::get_mut(window) {
                Some(window) => window.insert(key, value),
                None => self.insert_into_large(key, value),
            },
            _ if roster::is_location::<K>() => self.insert_location(key, value),
            Root::Tree(tree) if !window::is_integer::<K>() || self.len < WINDOW_FROM => {
                tree.insert(key, value)
            }
            _ => self.insert_into_large(key, value),
        };
        self.len += usize::from(before.is_none());
        before
    }

    /// Inserts an entry into a map with location keys. Such a map is a small array (a roster) until
    /// that is full, and then becomes a tree.
    #[inline(never)]
    fn insert_location(&mut self, key: K, value: V) -> Option<V> {
        match &mut self.root {
            Root::Roster(roster) if self.len < roster::SLOTS || roster.get(&key).is_some() => {
                unshared(roster).insert(key, value)
            }
            Root::Roster(roster) => {
                let mut tree = std::mem::take(unshared(roster)).into_tree();
                tree.insert(key, value);
                self.root = Root::Tree(tree);
                None
            }
            Root::Tree(Tree(None)) => {
                let mut roster = Roster::default();
                roster.insert(key, value);
                self.root = Root::Roster(Arc::new(roster));
                None
            }
            Root::Tree(tree) => tree.insert(key, value),
            Root::Window(_) => unreachable!("locations have no window"),
        }
    }

    /// Inserts an entry into a large tree with integer keys, or into a shared window, which becomes
    /// a tree. If the tree is not shared and its largest keys are dense, they move to a window
    /// first.
    #[inline(never)]
    fn insert_into_large(&mut self, key: K, value: V) -> Option<V> {
        let tree = match &mut self.root {
            Root::Tree(tree) => tree,
            Root::Window(window) => {
                let mut tree = window.to_tree();
                let before = tree.insert(key, value);
                self.root = Root::Tree(tree);
                return before;
            }
            Root::Roster(_) => unreachable!("integers have no roster"),
        };
        let is_shared = tree.0.as_ref().is_some_and(|root| Arc::strong_count(root) > 1);
        let window = if is_shared { None } else { Window::take_from(tree) };
        let Some(mut window) = window else { return tree.insert(key, value) };
        let before = window.insert(key, value);
        self.root = Root::Window(Arc::new(window));
        before
    }

    /// Removes a key and returns its value.
    #[inline(always)]
    pub fn remove(&mut self, key: &K) -> Option<V> {
        // Nothing is copied for a missing key.
        self.get(key)?;
        self.len -= 1;
        match &mut self.root {
            Root::Tree(tree) => tree.remove(key),
            Root::Window(window) if window::is_integer::<K>() => unshared(window).remove(key),
            Root::Roster(roster) if roster::is_location::<K>() => unshared(roster).remove(key),
            _ => unreachable!("the root suits the type of the keys"),
        }
    }

    /// Removes the entries for which `keeps` returns false.
    pub fn retain(&mut self, mut keeps: impl FnMut(&K, &V) -> bool) {
        let gone = self.iter().filter(|(key, value)| !keeps(key, value));
        let gone: Vec<K> = gone.map(|(key, _)| key.clone()).collect();
        for key in &gone {
            drop(self.remove(key));
        }
    }
}

/// A finite set: its elements are the keys of a map.
pub type Set<T> = Map<T, ()>;

impl<T: Ord + Clone + 'static> Set<T> {
    /// Creates a set from `elements`.
    pub fn of(elements: impl IntoIterator<Item = T>) -> Self {
        elements.into_iter().map(|element| (element, ())).collect()
    }

    /// Returns whether the set contains `element`.
    #[inline(always)]
    pub fn contains(&self, element: &T) -> bool {
        self.contains_key(element)
    }

    /// Adds an element.
    #[inline(always)]
    pub fn add(&mut self, element: T) {
        self.insert(element, ());
    }

    /// Returns the set with `element` added.
    #[must_use]
    pub fn with(mut self, element: T) -> Self {
        self.add(element);
        self
    }
}

impl<K, V> Default for Map<K, V> {
    fn default() -> Self {
        Self::EMPTY
    }
}

impl<K: Clone, V: Clone> Clone for Map<K, V> {
    // This is not inlined, because most values are not maps, and inlining it into their `clone`
    // would double the time of each clone.
    #[inline(never)]
    fn clone(&self) -> Self {
        let root = match &self.root {
            Root::Tree(tree) => Root::Tree(tree.clone()),
            Root::Window(window) => Root::Window(Arc::clone(window)),
            Root::Roster(roster) => Root::Roster(Arc::clone(roster)),
        };
        Self { len: self.len, root }
    }
}

impl<K: PartialEq, V: PartialEq> PartialEq for Map<K, V> {
    fn eq(&self, other: &Self) -> bool {
        match (&self.root, &other.root) {
            (Root::Tree(a), Root::Tree(b)) if a.is_shared_with(b) => true,
            (Root::Window(a), Root::Window(b)) if Arc::ptr_eq(a, b) => true,
            (Root::Roster(a), Root::Roster(b)) => Arc::ptr_eq(a, b) || a.0 == b.0,
            _ if self.len != other.len => false,
            (Root::Tree(a), Root::Tree(b)) if self.len >= SKIPS_FROM => equality::are_equal(a, b),
            _ => self.iter().eq(other),
        }
    }
}

impl<K: Eq, V: Eq> Eq for Map<K, V> {}

/// Indexing returns the value for a key, and panics if the key is absent.
impl<K: Ord + 'static, V> Index<&K> for Map<K, V> {
    type Output = V;

    #[inline]
    fn index(&self, key: &K) -> &V {
        self.get(key).expect("the map has the key")
    }
}

impl<K: Ord + Clone + 'static, V: Clone> IndexMut<&K> for Map<K, V> {
    #[inline]
    fn index_mut(&mut self, key: &K) -> &mut V {
        let value = match &mut self.root {
            Root::Tree(tree) => tree.get_mut(key),
            Root::Window(window) => unshared(window).get_mut(key),
            Root::Roster(roster) => unshared(roster).get_mut(key),
        };
        value.expect("the map has the key")
    }
}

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
        for entry in self {
            entry.hash(state);
        }
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for Map<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self).finish()
    }
}

impl<K: Ord + Clone + 'static, V: Clone> Extend<(K, V)> for Map<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord + Clone + 'static, V: Clone> FromIterator<(K, V)> for Map<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::EMPTY;
        map.extend(entries);
        map
    }
}

impl<'a, K, V> IntoIterator for &'a Map<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Iter<'a, K, V>;

    #[inline(always)]
    fn into_iter(self) -> Iter<'a, K, V> {
        self.iter()
    }
}

impl<K: Clone, V: Clone> IntoIterator for Map<K, V> {
    type Item = (K, V);
    type IntoIter = IntoIter<K, V>;

    fn into_iter(self) -> IntoIter<K, V> {
        match self.root {
            Root::Tree(tree) => IntoIter::new(tree, Vec::new()),
            Root::Window(window) => {
                let (older, newest) = Arc::unwrap_or_clone(window).into_parts();
                IntoIter::new(older, newest)
            }
            Root::Roster(roster) => {
                let Roster(slots) = Arc::unwrap_or_clone(roster);
                IntoIter::new(Tree::EMPTY, slots.into_iter().flatten().collect())
            }
        }
    }
}

/// Returns `Inl` of the value for `key`, or `Inr(())` if the key is absent.
pub fn find<K: Ord + 'static, V: Clone>(key: &K, map: &Map<K, V>) -> Sum<V, ()> {
    map.get(key).map_or(Sum::Inr(()), |value| Sum::Inl(value.clone()))
}

/// Returns the stored key that is equivalent to `key`, if it differs from `key` in the order of a
/// bag.
#[inline(always)]
fn reordered_key<'m, K: Ord + 'static, V>(map: &'m Map<K, V>, key: &K) -> Option<&'m K> {
    match &map.root {
        Root::Tree(tree) if may_hold_values::<K>() => tree.get_key(key).filter(|own| *own != key),
        Root::Tree(_) | Root::Window(_) | Root::Roster(_) => None,
    }
}

/// Returns a copy of `key` with its bags in the order of the key that `map` stores. An undo log
/// needs it, because an insertion replaces the stored key.
#[doc(hidden)]
#[inline(always)]
pub fn own_key<K: Ord + Clone + 'static, V>(map: &Map<K, V>, key: &K) -> K {
    reordered_key(map, key).unwrap_or(key).clone()
}

/// If the stored key differs from `key` only in the order of a bag, replaces it with `key`, as an
/// insertion does, and returns the old entry.
#[doc(hidden)]
#[inline(always)]
pub fn replace_key<K: Ord + Clone + 'static, V: Clone>(
    map: &mut Map<K, V>,
    key: &K,
) -> Option<(K, V)> {
    let old_key = reordered_key(map, key)?.clone();
    let value = map.remove(key).expect("the map has the key");
    map.insert(key.clone(), value.clone());
    Some((old_key, value))
}

/// Returns `map` with `key` set to `value`.
pub fn put<K: Ord + Clone + 'static, V: Clone>(key: K, value: V, mut map: Map<K, V>) -> Map<K, V> {
    map.insert(key, value);
    map
}

/// Returns `map` without the entry for `key`.
pub fn remove<K: Ord + Clone + 'static, V: Clone>(key: &K, mut map: Map<K, V>) -> Map<K, V> {
    map.remove(key);
    map
}

/// Undoes a change: sets `key` back to the value `before`, or removes it if `before` is `None`.
pub fn restore<K: Ord + Clone + 'static, V: Clone>(
    map: &mut Map<K, V>,
    key: &K,
    before: Option<V>,
) {
    match before {
        Some(value) => map.insert(key.clone(), value),
        None => map.remove(key),
    };
}

/// Returns `map` with only the entries for which `keeps` returns true.
pub fn retained<K: Ord + Clone + 'static, V: Clone>(
    mut map: Map<K, V>,
    keeps: impl FnMut(&K, &V) -> bool,
) -> Map<K, V> {
    map.retain(keeps);
    map
}

/// Returns a copy of all entries of `map`, in ascending order of keys.
pub fn entries<K: Clone, V: Clone>(map: &Map<K, V>) -> Vec<(K, V)> {
    map.iter().map(|(key, value)| (key.clone(), value.clone())).collect()
}
