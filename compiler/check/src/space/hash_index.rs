//! An open-addressed hash index of rows of numbers.
//!
//! The rows are stored elsewhere, one after the other. A slot takes four bytes: 26 bits are the
//! number of a row and six are part of its hash, which avoids most needless comparisons. Rows are
//! always compared in full, so hash collisions cannot merge two of them.

use std::hint::select_unpredictable;

#[cfg(test)]
mod tests;

/// The number of bits of a slot that hold the number of a row.
const NUMBER_BITS: u32 = 26;

/// The maximum number of rows.
pub(crate) const CAPACITY: u32 = (1 << NUMBER_BITS) - 1;

/// A free slot: no row has this number.
const FREE: u32 = u32::MAX;

const FIRST_SLOTS: usize = 16;

/// How many slots a guess reads.
const GUESSED: usize = 4;

/// An open-addressed table of row numbers.
pub(crate) struct HashIndex {
    all: Vec<u32>,
    count: usize,
}

impl HashIndex {
    /// Creates an empty index.
    pub(crate) fn new() -> Self {
        Self { all: vec![FREE; FIRST_SLOTS], count: 0 }
    }

    /// The number of the row with that hash for which `is_it` returns true.
    #[inline(always)]
    pub(crate) fn find(&self, hash: u64, is_it: impl Fn(u32) -> bool) -> Option<u32> {
        let tag = tag(hash);
        let mut slot = self.first(hash);
        loop {
            let entry = self.all[slot];
            if entry == FREE {
                return None;
            }
            let number = entry & CAPACITY;
            if entry >> NUMBER_BITS == tag && is_it(number) {
                return Some(number);
            }
            slot = self.after(slot);
        }
    }

    /// Reads the first slot that a search for a hash will read, to prefetch it into the processor's
    /// cache.
    pub(crate) fn touch(&self, hash: u64) -> u32 {
        self.all[self.first(hash)]
    }

    /// The number of the row that probably has a hash, from its first slots; 0 if none has.
    #[inline(always)]
    pub(crate) fn guess(&self, hash: u64) -> u32 {
        let tagged = tag(hash) << NUMBER_BITS;
        let start = self.first(hash).min(self.all.len() - GUESSED);
        let slots = &self.all[start..start + GUESSED];
        let numbers = slots.iter().map(|entry| entry ^ tagged);
        numbers.fold(0, |found, number| found | select_unpredictable(number < CAPACITY, number, 0))
    }

    /// Adds a row that is not in the index. `hash_of` returns the hashes of the rows that are.
    pub(crate) fn insert(&mut self, hash: u64, number: u32, hash_of: impl Fn(u32) -> u64) {
        if self.is_full() {
            let larger = vec![FREE; self.all.len() / 2 * 3];
            for entry in std::mem::replace(&mut self.all, larger) {
                if entry != FREE {
                    self.place(hash_of(entry & CAPACITY), entry);
                }
            }
        }
        self.insert_into_room(hash, number);
    }

    /// Whether one more row would make searches take many steps.
    pub(crate) fn is_full(&self) -> bool {
        (self.count + 1) * 4 > self.all.len() * 3
    }

    /// Adds a row that is not in the index, which is not full.
    #[inline]
    pub(crate) fn insert_into_room(&mut self, hash: u64, number: u32) {
        assert!(number < CAPACITY && !self.is_full(), "there is room for the row");
        self.count += 1;
        self.place(hash, tag(hash) << NUMBER_BITS | number);
    }

    /// An empty index of the next size.
    pub(crate) fn emptied_and_enlarged(self) -> Self {
        let slots = self.all.len() / 2 * 3;
        drop(self);
        Self { all: vec![FREE; slots], count: 0 }
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.all.len() * size_of::<u32>()) as u64
    }

    /// The additional memory in use while the table grows, in bytes.
    pub(crate) fn bytes_grown(&self) -> u64 {
        self.bytes() / 2
    }

    fn place(&mut self, hash: u64, entry: u32) {
        let mut slot = self.first(hash);
        while self.all[slot] != FREE {
            slot = self.after(slot);
        }
        self.all[slot] = entry;
    }

    /// Scales the upper half of the hash to the length of the table, which need not be a power of
    /// two.
    fn first(&self, hash: u64) -> usize {
        (((hash >> 32) * self.all.len() as u64) >> 32) as usize
    }

    fn after(&self, slot: usize) -> usize {
        if slot + 1 == self.all.len() { 0 } else { slot + 1 }
    }
}

/// Six bits of the hash that affect neither [`HashIndex::first`] nor the choice of a shard, which
/// depends on the lowest bits.
fn tag(hash: u64) -> u32 {
    (hash >> 8) as u32 & 0x3f
}

/// The hash of a row. It only needs an even distribution, because rows are compared in full.
pub(crate) fn hash(row: &[u32]) -> u64 {
    let mut hash = row.len() as u64;
    let mut pairs = row.chunks_exact(2);
    for pair in &mut pairs {
        if let [low, high] = pair {
            hash = mixed(hash ^ (u64::from(*low) | u64::from(*high) << 32));
        }
    }
    for last in pairs.remainder() {
        hash = mixed(hash ^ u64::from(*last));
    }
    finished(hash)
}

/// Makes every bit of a hash depend on all its bits, by the last steps of S. Vigna's SplitMix64.
pub(crate) fn finished(hash: u64) -> u64 {
    let hash = (hash ^ hash >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ hash >> 31
}

/// The hash of a row so far, combined with its next word.
pub(crate) fn mixed(word: u64) -> u64 {
    let product = word.wrapping_mul(0xbf58_476d_1ce4_e5b9);
    product ^ product >> 32
}
