//! An open-addressed hash index of rows of numbers.
//!
//! The rows are stored elsewhere, one after the other. A slot takes four bytes: the low bits are
//! the number of a row, and the others its *tag*, a part of its hash that avoids most needless
//! comparisons. The smaller the numbers, the longer the tags. Rows are always compared in full, so
//! hash collisions cannot merge two of them.

#[cfg(test)]
mod tests;

/// The greatest number of bits of a slot that hold the number of a row.
const NUMBER_BITS: u32 = 26;

/// The maximum number of rows.
pub(crate) const CAPACITY: u32 = (1 << NUMBER_BITS) - 1;

/// A free slot: no row has this number.
const FREE: u32 = u32::MAX;

const FIRST_SLOTS: usize = 16;

/// How many slots a guess reads.
const GUESSED: usize = 8;

/// The free slot at which a search has ended.
pub(crate) struct Vacancy {
    slot: usize,
    tag: u32,
}

/// An open-addressed table of row numbers.
pub(crate) struct HashIndex {
    all: Vec<u32>,
    count: usize,
    /// The bits of a slot that hold the number. No row has the number with all these bits set.
    numbers: u32,
}

impl Default for HashIndex {
    /// An empty index for rows with any numbers.
    fn default() -> Self {
        Self { all: vec![FREE; FIRST_SLOTS], count: 0, numbers: CAPACITY }
    }
}

impl HashIndex {
    /// The number of the row with that hash for which `is_it` returns true.
    #[inline(always)]
    pub(crate) fn find(&self, hash: u64, is_it: impl Fn(u32) -> bool) -> Option<u32> {
        self.search(hash, is_it).ok()
    }

    /// Like [`Self::find`], with the free slot for the row if it is missing.
    #[inline(always)]
    pub(crate) fn search(&self, hash: u64, is_it: impl Fn(u32) -> bool) -> Result<u32, Vacancy> {
        let tag = self.tag(hash);
        let mut slot = self.first(hash);
        loop {
            let entry = self.all[slot];
            if entry == FREE {
                return Err(Vacancy { slot, tag });
            }
            if entry ^ tag < self.numbers && is_it(entry ^ tag) {
                return Ok(entry ^ tag);
            }
            slot = self.after(slot);
        }
    }

    /// Reads the first slot that a search for a hash will read, to prefetch it into the processor's
    /// cache.
    #[inline(always)]
    pub(crate) fn touch(&self, hash: u64) -> u32 {
        self.all[self.first(hash)]
    }

    /// Guesses the number of the row with a hash from the first slots for that hash; 0 if no tag
    /// matches. It takes no branch, so the processor overlaps the reads of several guesses.
    #[inline(always)]
    pub(crate) fn guess(&self, hash: u64) -> u32 {
        let tag = self.tag(hash);
        let start = self.first(hash).min(self.all.len() - GUESSED);
        let numbers = self.all[start..start + GUESSED].iter().map(|entry| entry ^ tag);
        // All bits or none. In this form, the slots are compared as vectors.
        let is_match = |number: u32| u32::from(number & !self.numbers == 0).wrapping_neg();
        let matches = numbers.map(|number| number & is_match(number));
        matches.fold(0, |found, number| found | number)
    }

    /// Adds a row that is not in the index. `hash_of` returns the hashes of the rows already in it.
    pub(crate) fn insert(&mut self, hash: u64, number: u32, hash_of: impl Fn(u32) -> u64) {
        if self.is_full() {
            let larger = vec![FREE; self.all.len() / 2 * 3];
            self.count = 0;
            for entry in std::mem::replace(&mut self.all, larger) {
                if entry != FREE {
                    let number = entry & self.numbers;
                    self.insert_into_room(hash_of(number), number);
                }
            }
        }
        self.insert_into_room(hash, number);
    }

    /// Whether one more row would make searches take many steps.
    pub(crate) fn is_full(&self) -> bool {
        (self.count + 1) * 4 > self.all.len() * 3
    }

    /// Adds a row that is not in the index. The index must not be full.
    #[inline]
    pub(crate) fn insert_into_room(&mut self, hash: u64, number: u32) {
        let mut slot = self.first(hash);
        while self.all[slot] != FREE {
            slot = self.after(slot);
        }
        self.occupy(Vacancy { slot, tag: self.tag(hash) }, number);
    }

    /// Adds the row that the last search has missed. The index is not full.
    #[inline]
    pub(crate) fn occupy(&mut self, Vacancy { slot, tag }: Vacancy, number: u32) {
        assert!(number < self.numbers && !self.is_full(), "there is room for the row");
        self.count += 1;
        self.all[slot] = tag | number;
    }

    /// An empty index of the next size, for rows that are numbered from 0 without gaps.
    pub(crate) fn emptied_and_enlarged(self) -> Self {
        let slots = self.all.len() / 2 * 3;
        drop(self);
        let numbers = (slots.next_power_of_two() - 1).min(CAPACITY as usize) as u32;
        Self { all: vec![FREE; slots], count: 0, numbers }
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.all.len() * size_of::<u32>()) as u64
    }

    /// The additional memory in use while the table grows, in bytes.
    pub(crate) fn bytes_grown(&self) -> u64 {
        self.bytes() / 2
    }

    /// The tag of a hash, at its place in a slot. It is independent of [`Self::first`], and of the
    /// choice of a shard, which depends on the lowest bits. Short tags leave bits 6 to 21 to the
    /// fingerprints of states on disk.
    fn tag(&self, hash: u64) -> u32 {
        hash as u32 & !self.numbers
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

/// Appends a row to others. Copies of a constant length need no call, and most rows are short.
#[inline(always)]
pub(crate) fn append(rows: &mut Vec<u32>, row: &[u32]) {
    match row.len() {
        3 => rows.extend_from_slice(&row[..3]),
        4 => rows.extend_from_slice(&row[..4]),
        5 => rows.extend_from_slice(&row[..5]),
        6 => rows.extend_from_slice(&row[..6]),
        7 => rows.extend_from_slice(&row[..7]),
        8 => rows.extend_from_slice(&row[..8]),
        _ => rows.extend_from_slice(row),
    }
}

/// Calls a function with the length of some rows. For short rows the length is a constant, so that
/// an inlined function copies, hashes and compares them without loops.
#[inline(always)]
pub(crate) fn with_width(width: usize, mut act: impl FnMut(usize)) {
    match width {
        3 => act(3),
        4 => act(4),
        5 => act(5),
        6 => act(6),
        7 => act(7),
        8 => act(8),
        _ => act(width),
    }
}

/// The hash of a row. It only needs an even distribution, because rows are compared in full.
#[inline(always)]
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
