//! Storage for the machines of a group, with an index by key.

use std::collections::VecDeque;
use std::collections::hash_map::Entry;
use std::hash::{BuildHasherDefault, Hash, Hasher};

#[cfg(test)]
mod tests;

/// An ordered collection whose items are accessed by position.
///
/// Positions are assigned in increasing order. A removed item leaves a gap, and positions change
/// only when [`Slots::close`] closes the gaps. The oldest items are usually removed first, and
/// leave no gap.
#[derive(Clone, Debug)]
pub struct Slots<T> {
    /// The position of the first slot.
    first: usize,
    items: VecDeque<Option<T>>,
    gaps: usize,
}

/// With fewer positions than this, gaps are not closed.
const FEW: usize = 32;

impl<T> Slots<T> {
    /// Nothing yet.
    pub const fn new() -> Self {
        Self { first: 0, items: VecDeque::new(), gaps: 0 }
    }

    /// The number of items.
    pub fn len(&self) -> usize {
        self.items.len() - self.gaps
    }

    /// Whether it is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The position of the next item.
    pub fn next(&self) -> usize {
        self.first + self.items.len()
    }

    /// Adds an item at the [next](Self::next) position.
    #[inline]
    pub fn push(&mut self, item: T) {
        self.items.push_back(Some(item));
    }

    /// The item at a position.
    #[inline]
    pub fn get_mut(&mut self, place: usize) -> Option<&mut T> {
        self.items.get_mut(place.wrapping_sub(self.first))?.as_mut()
    }

    /// Puts an item back at a position, replacing the one that is there.
    pub fn set(&mut self, place: usize, item: T) {
        if let Some(slot) = self.get_mut(place) {
            *slot = item;
        }
    }

    /// Drops the item at a position.
    #[inline]
    pub fn delete(&mut self, place: usize) {
        let Some(slot) = self.items.get_mut(place.wrapping_sub(self.first)) else { return };
        self.gaps += usize::from(slot.is_some());
        *slot = None;
        while let Some(None) = self.items.front() {
            // A gap has nothing to drop, so it need not be read.
            std::mem::forget(self.items.pop_front());
            self.first += 1;
            self.gaps -= 1;
        }
    }

    /// The index in `items` of the first slot from a position on.
    fn index_from(&self, place: usize) -> usize {
        place.saturating_sub(self.first).min(self.items.len())
    }

    /// Removes the items from a position on; their positions are reused.
    pub fn truncate(&mut self, from: usize) -> impl Iterator<Item = T> {
        let end = self.items.split_off(self.index_from(from));
        self.gaps -= end.iter().filter(|item| item.is_none()).count();
        end.into_iter().flatten()
    }

    /// All items, in order.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.items.iter().flatten()
    }

    /// The items from a position on, each with its position.
    pub fn range_mut(&mut self, from: usize) -> impl Iterator<Item = (usize, &mut T)> {
        let start = self.index_from(from);
        let items = (self.first + start..).zip(self.items.range_mut(start..));
        items.filter_map(|(place, item)| Some((place, item.as_mut()?)))
    }

    /// Whether most positions are gaps.
    pub fn is_sparse(&self) -> bool {
        self.items.len() > FEW && self.gaps > self.items.len() / 2
    }

    /// Closes the gaps if most positions are gaps, and numbers the items from 0; returns whether it
    /// has done so.
    pub fn close(&mut self) -> bool {
        let is_sparse = self.is_sparse();
        if is_sparse {
            self.items.retain(Option::is_some);
            self.first = 0;
            self.gaps = 0;
        }
        is_sparse
    }
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        Self::new()
    }
}

/// The positions of items with the same key.
///
/// It is only used for lookups and never iterated, so its order has no effect.
#[derive(Clone, Debug)]
pub struct Index<K> {
    places: Table<K>,
}

#[expect(clippy::disallowed_types, reason = "nothing goes through it, so its order is not seen")]
type Table<K> = std::collections::HashMap<K, Places, BuildHasherDefault<Mixer>>;

/// Hashes keys, which consist of a few numbers, with one multiplication per number. An attacker
/// that chooses keys can make them collide. Lookups are then as slow as asking every machine, but
/// no slower.
#[derive(Clone, Copy, Debug, Default)]
struct Mixer(u64);

impl Hasher for Mixer {
    #[inline]
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let number = chunk.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
            self.write_u64(number);
        }
    }

    #[inline]
    fn write_u64(&mut self, number: u64) {
        // The golden ratio, as in Knuth's multiplicative hashing.
        self.0 = (self.0.rotate_left(5) ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }

    #[inline]
    fn write_i64(&mut self, number: i64) {
        self.write_u64(number as u64);
    }

    #[inline]
    fn finish(&self) -> u64 {
        // The table uses the lowest bits, but the highest are the best.
        self.0.rotate_left(26)
    }
}

/// Most keys belong to one item.
#[derive(Clone, Debug)]
enum Places {
    One(usize),
    Several(Vec<usize>),
}

impl<K: Eq + Hash> Index<K> {
    /// Nothing yet.
    pub const fn new() -> Self {
        Self { places: Table::with_hasher(BuildHasherDefault::new()) }
    }

    /// Adds the position of an item, which is greater than all earlier ones.
    #[inline(always)]
    pub fn add(&mut self, key: K, place: usize) {
        match self.places.entry(key) {
            Entry::Vacant(entry) => {
                entry.insert(Places::One(place));
            }
            Entry::Occupied(mut entry) => match entry.get_mut() {
                Places::One(first) => {
                    let several = Places::Several(vec![*first, place]);
                    entry.insert(several);
                }
                Places::Several(all) => all.push(place),
            },
        }
    }

    /// Removes the position of an item.
    #[inline(always)]
    pub fn remove(&mut self, key: &K, place: usize) {
        if let Some((key, Places::Several(mut all))) = self.places.remove_entry(key) {
            all.retain(|other| *other != place);
            if !all.is_empty() {
                self.places.insert(key, Places::Several(all));
            }
        }
    }

    /// The positions of the items with a key, in order.
    #[inline]
    pub fn of(&self, key: &K) -> &[usize] {
        match self.places.get(key) {
            None => &[],
            Some(Places::One(place)) => std::slice::from_ref(place),
            Some(Places::Several(all)) => all,
        }
    }

    /// Forgets everything.
    pub fn clear(&mut self) {
        self.places.clear();
    }
}

impl<K: Eq + Hash> Default for Index<K> {
    fn default() -> Self {
        Self::new()
    }
}
