//! Interned values, and a map from pairs of numbers to numbers.

use std::hash::Hash;
use std::sync::Arc;

use crate::ids::{Id, IdVec};
use crate::space::digest::{Digest, digest};
use crate::space::hash_index::{self, HashIndex};

#[cfg(test)]
mod tests;

/// Distinct values, numbered in the order in which they were added.
pub(crate) struct Interner<I, T> {
    all: IdVec<I, Arc<T>>,
    /// The hash of each value.
    hashes: IdVec<I, u64>,
    slots: HashIndex,
    bytes: u64,
}

/// The overhead of an interned value: a reference, its hash, an allocation and its slot in the
/// index, which grows ahead of the values.
const AROUND: u64 = 64;

impl<I: Id, T: Eq + Hash> Interner<I, T> {
    /// Creates an empty interner.
    pub(crate) fn new() -> Self {
        Self {
            all: IdVec::default(),
            hashes: IdVec::default(),
            slots: HashIndex::default(),
            bytes: 0,
        }
    }

    /// Interns `value`. Returns its ID and whether it is new.
    pub(crate) fn intern(&mut self, value: T) -> (I, bool) {
        self.intern_with_digest(digest(&value), value)
    }

    /// Interns `value`, whose `digest` is already computed. Returns its ID and whether it is new.
    pub(crate) fn intern_with_digest(&mut self, digest: Digest, value: T) -> (I, bool) {
        if let Some(number) = self.find_by_digest(digest, |known| *known == value) {
            return (number, false);
        }
        self.bytes += AROUND + size_of::<T>() as u64 + digest.bytes();
        let number = self.all.push(Arc::new(value));
        self.hashes.push(digest.hash());
        let hashes = &self.hashes;
        self.slots.insert(digest.hash(), number.number(), |number| hashes[I::new(number)]);
        (number, true)
    }

    /// Returns the ID of `value`, if it is interned.
    pub(crate) fn find(&self, value: &T) -> Option<I> {
        self.find_by_digest(digest(value), |known| known == value)
    }

    /// Returns the ID of the interned value that has this `digest` and for which `is_it` returns
    /// true.
    pub(crate) fn find_by_digest(&self, digest: Digest, is_it: impl Fn(&T) -> bool) -> Option<I> {
        let is_it = |number| is_it(&self.all[I::new(number)]);
        self.slots.find(digest.hash(), is_it).map(I::new)
    }

    /// Whether there is room for `more` further values.
    pub(crate) fn has_room(&self, more: usize) -> bool {
        self.all.len() + more < hash_index::CAPACITY as usize
    }

    /// Returns the estimated memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the IDs of all interned values.
    pub(crate) fn ids(&self) -> impl ExactSizeIterator<Item = I> + use<I, T> {
        self.all.ids()
    }

    /// Returns the value with the ID `number`.
    pub(crate) fn get(&self, number: I) -> &Arc<T> {
        &self.all[number]
    }
}

/// The key of a free slot. No real key is a pair of two `u32::MAX`.
const FREE: u64 = u64::MAX;

const FIRST_SLOTS: usize = 1 << 10;

/// An open-addressed map from pairs of numbers to numbers. A search reads it for every choice that
/// it takes.
pub(crate) struct Pairs {
    /// The length is a power of two, and at least twice the number of pairs.
    slots: Vec<(u64, u32)>,
    count: usize,
}

impl Default for Pairs {
    fn default() -> Self {
        Self { slots: vec![(FREE, 0); FIRST_SLOTS], count: 0 }
    }
}

impl Pairs {
    /// Returns the value stored for `pair`, if any.
    pub(crate) fn get(&self, pair: (u32, u32)) -> Option<u32> {
        let key = pack_key(pair);
        let (stored, number) = self.slots[self.find_slot(key)];
        (stored == key).then_some(number)
    }

    /// Adds a pair that the map does not contain.
    pub(crate) fn insert(&mut self, pair: (u32, u32), number: u32) {
        self.count += 1;
        if self.count * 2 > self.slots.len() {
            let larger = vec![(FREE, 0); self.slots.len() * 2];
            for (key, number) in std::mem::replace(&mut self.slots, larger) {
                if key != FREE {
                    self.store(key, number);
                }
            }
        }
        self.store(pack_key(pair), number);
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.slots.len() * size_of::<(u64, u32)>()) as u64
    }

    /// Writes `key` and `number` to their slot, without growing the table.
    fn store(&mut self, key: u64, number: u32) {
        let slot = self.find_slot(key);
        self.slots[slot] = (key, number);
    }

    /// The slot of a key, or the free slot where it would be inserted.
    fn find_slot(&self, key: u64) -> usize {
        let mask = self.slots.len() - 1;
        // Fibonacci hashing: the high bits of the product depend on all bits of the key.
        let mut slot = (key.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) as usize & mask;
        while self.slots[slot].0 != key && self.slots[slot].0 != FREE {
            slot = (slot + 1) & mask;
        }
        slot
    }
}

/// Packs two 32-bit numbers into one 64-bit key.
fn pack_key((one, other): (u32, u32)) -> u64 {
    u64::from(one) << 32 | u64::from(other)
}
