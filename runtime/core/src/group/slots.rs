//! Storage for the machines of a group, with an index by key.

use std::collections::hash_map::Entry;
use std::hash::{BuildHasherDefault, Hash, Hasher};

#[cfg(test)]
mod tests;

/// An ordered collection whose items are accessed by position.
///
/// Positions are assigned in increasing order. A removed item leaves a gap, and positions change
/// only when [`Slots::close`] closes the gaps.
#[derive(Clone, Debug)]
pub struct Slots<T> {
    items: Vec<Option<T>>,
    gaps: usize,
}

/// With fewer positions than this, gaps are not closed.
const FEW: usize = 32;

impl<T> Slots<T> {
    /// Nothing yet.
    pub const fn new() -> Self {
        Self { items: Vec::new(), gaps: 0 }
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
        self.items.len()
    }

    /// Adds an item at the [next](Self::next) position.
    pub fn push(&mut self, item: T) {
        self.items.push(Some(item));
    }

    /// The entry at a place.
    pub fn get_mut(&mut self, place: usize) -> Option<&mut T> {
        self.items.get_mut(place)?.as_mut()
    }

    /// Puts an item back at a position, replacing the one that is there.
    pub fn set(&mut self, place: usize, item: T) {
        if let Some(slot) = self.get_mut(place) {
            *slot = item;
        }
    }

    /// Removes the item at a position.
    pub fn remove(&mut self, place: usize) -> Option<T> {
        let item = self.items.get_mut(place)?.take();
        self.gaps += usize::from(item.is_some());
        item
    }

    /// Removes the items from a position on; their positions are reused.
    pub fn truncate(&mut self, from: usize) -> impl Iterator<Item = T> {
        let end = self.items.split_off(from.min(self.items.len()));
        self.gaps -= end.iter().filter(|item| item.is_none()).count();
        end.into_iter().flatten()
    }

    /// All things, in order.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.items.iter().flatten()
    }

    /// The items from a position on, each with its position.
    pub fn range_mut(&mut self, from: usize) -> impl Iterator<Item = (usize, &mut T)> {
        let items = self.items.iter_mut().enumerate().skip(from);
        items.filter_map(|(place, item)| Some((place, item.as_mut()?)))
    }

    /// Closes the gaps if most positions are gaps; returns whether positions have changed.
    pub fn close(&mut self) -> bool {
        let sparse = self.items.len() > FEW && self.gaps > self.items.len() / 2;
        if sparse {
            self.items.retain(Option::is_some);
            self.gaps = 0;
        }
        sparse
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
    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let number = chunk.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
            self.write_u64(number);
        }
    }

    fn write_u64(&mut self, number: u64) {
        // The golden ratio, as in Knuth's multiplicative hashing.
        self.0 = (self.0.rotate_left(5) ^ number).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }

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
    pub fn remove(&mut self, key: &K, place: usize) {
        let Some(places) = self.places.get_mut(key) else { return };
        if let Places::Several(all) = places {
            all.retain(|other| *other != place);
            if !all.is_empty() {
                return;
            }
        }
        self.places.remove(key);
    }

    /// The positions of the items with a key, in order.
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
