//! The index of a group: a hash table with linear probing, as in Knuth, "The art of computer
//! programming", section 6.4.
//!
//! Keys are mostly consecutive numbers, which multiplicative hashing spreads without collisions. So
//! the first probe nearly always decides, with a third of the instructions of a `HashMap`.

use std::hash::{Hash, Hasher};
use std::mem;

#[cfg(test)]
mod tests;

/// A hash table from each key to the positions of the items with that key.
///
/// It is only used for lookups and never iterated, so its order has no effect.
#[derive(Clone, Debug)]
pub struct Index<K> {
    /// The slots of the hash table. At least half of them are free.
    buckets: Vec<Option<(K, Places)>>,
    /// The number of keys.
    len: usize,
}

/// The positions for one key. Most keys belong to a single item, which needs no allocation.
#[derive(Clone, Debug)]
enum Places {
    One(usize),
    Several(Vec<usize>),
}

impl<K: Eq + Hash> Index<K> {
    /// Creates an empty index.
    pub const fn new() -> Self {
        Self { buckets: Vec::new(), len: 0 }
    }

    /// Adds the position `place` under `key`. It must be greater than all positions that were added
    /// before.
    #[inline]
    pub fn add(&mut self, key: K, place: usize) {
        if 2 * self.len == self.buckets.len() {
            self.grow();
        }
        let (at, _) = self.find_bucket(&key);
        match self.bucket_mut(at) {
            free @ None => {
                *free = Some((key, Places::One(place)));
                self.len += 1;
            }
            Some((_, places)) => places.push(place),
        }
    }

    /// Removes the position `place` from the entry for `key`.
    #[inline(always)]
    pub fn remove(&mut self, key: &K, place: usize) {
        let (at, Some(_)) = self.find_bucket(key) else { return };
        match self.bucket_mut(at) {
            Some((_, Places::Several(all))) if *all != [place] => {
                all.retain(|other| *other != place)
            }
            bucket => {
                *bucket = None;
                self.len -= 1;
                self.close_gap(at);
            }
        }
    }

    /// Returns the positions of the items with `key`, in ascending order.
    #[inline(always)]
    pub fn of(&self, key: &K) -> &[usize] {
        match self.find_bucket(key) {
            (_, None) => &[],
            (_, Some(Places::One(place))) => std::slice::from_ref(place),
            (_, Some(Places::Several(all))) => all,
        }
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        *self = Self::new();
    }

    /// Returns the index of the bucket that contains `key`, with its positions. If the key is
    /// absent, returns the free bucket in which it would be inserted.
    #[inline(always)]
    fn find_bucket(&self, key: &K) -> (usize, Option<&Places>) {
        let mut at = self.home_bucket(key);
        while let Some(Some((other, places))) = self.buckets.get(at) {
            if *other == *key {
                return (at, Some(places));
            }
            at = self.wrap_index(at + 1);
        }
        (at, None)
    }

    /// Returns the index of the bucket at which probing for `key` begins. It uses the high bits of
    /// the hash, which are the best distributed.
    #[inline(always)]
    fn home_bucket(&self, key: &K) -> usize {
        let mut mixer = Mixer(0);
        key.hash(&mut mixer);
        ((u128::from(mixer.finish()) * self.buckets.len() as u128) >> u64::BITS) as usize
    }

    /// Returns `number` modulo the number of buckets, which is a power of two.
    #[inline(always)]
    fn wrap_index(&self, number: usize) -> usize {
        number & (self.buckets.len() - 1)
    }

    fn bucket_mut(&mut self, at: usize) -> &mut Option<(K, Places)> {
        self.buckets.get_mut(at).expect("a search ends at a bucket")
    }

    /// Moves later keys back into the freed bucket `gap` if their probe sequence passes through it,
    /// so that lookups still find them.
    #[inline(always)]
    fn close_gap(&mut self, mut gap: usize) {
        let mut at = self.wrap_index(gap + 1);
        while let Some(Some((key, _))) = self.buckets.get(at) {
            let distance = |from: usize| self.wrap_index(at.wrapping_sub(from));
            if distance(self.home_bucket(key)) >= distance(gap) {
                self.buckets.swap(gap, at);
                gap = at;
            }
            at = self.wrap_index(at + 1);
        }
    }

    /// Doubles the number of buckets, and reinserts all keys.
    #[cold]
    fn grow(&mut self) {
        let old = mem::take(&mut self.buckets);
        self.buckets.resize_with(usize::max(4, 2 * old.len()), || None);
        for (key, places) in old.into_iter().flatten() {
            let (at, _) = self.find_bucket(&key);
            *self.bucket_mut(at) = Some((key, places));
        }
    }
}

impl<K: Eq + Hash> Default for Index<K> {
    fn default() -> Self {
        Self::new()
    }
}

impl Places {
    #[cold]
    fn push(&mut self, place: usize) {
        match self {
            Self::One(first) => *self = Self::Several(vec![*first, place]),
            Self::Several(all) => all.push(place),
        }
    }
}

/// Hashes keys, which consist of a few numbers, with one multiplication per number. An attacker who
/// chooses keys can make them collide. Lookups are then as slow as a scan of all machines, but no
/// slower.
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
        self.0
    }
}
