//! An open-addressed hash index of rows of numbers.
//!
//! The rows are stored elsewhere, one after the other. A slot takes four bytes: the low bits are
//! the number of a row, and the others its *tag*, a part of its hash that avoids most needless
//! comparisons. The smaller the numbers, the longer the tags. Rows are always compared in full, so
//! hash collisions cannot merge two of them.

#[cfg(test)]
mod tests;

/// The maximum number of bits of a slot that hold the index of a row.
const NUMBER_BITS: u32 = 26;

/// The maximum number of rows.
pub(crate) const CAPACITY: u32 = (1 << NUMBER_BITS) - 1;

/// The value of a free slot. No row has this index.
const FREE: u32 = u32::MAX;

const FIRST_SLOTS: usize = 16;

/// The number of consecutive slots that `guess_row` reads.
const GUESSED: usize = 8;

/// The free slot at which an unsuccessful look-up ended, and where the row can be inserted.
pub(crate) struct Vacancy {
    slot: usize,
    tag: u32,
}

/// An open-addressed hash table of row indices.
pub(crate) struct HashIndex {
    all: Vec<u32>,
    count: usize,
    /// The mask of the slot bits that hold the row index. No row has the index with all these bits
    /// set.
    numbers: u32,
}

impl Default for HashIndex {
    /// Creates an empty index that accepts any row indices up to `CAPACITY`.
    fn default() -> Self {
        Self { all: vec![FREE; FIRST_SLOTS], count: 0, numbers: CAPACITY }
    }
}

impl HashIndex {
    /// Returns the index of the row that has this `hash` and for which `is_it` returns true.
    #[inline(always)]
    pub(crate) fn find(&self, hash: u64, is_it: impl Fn(u32) -> bool) -> Option<u32> {
        self.find_or_vacancy(hash, is_it).ok()
    }

    /// Looks up a row like [`Self::find`], but returns the free slot for it if it is missing.
    #[inline(always)]
    pub(crate) fn find_or_vacancy(
        &self,
        hash: u64,
        is_it: impl Fn(u32) -> bool,
    ) -> Result<u32, Vacancy> {
        let tag = self.tag(hash);
        let mut slot = self.home_slot(hash);
        loop {
            let entry = self.all[slot];
            if entry == FREE {
                return Err(Vacancy { slot, tag });
            }
            if entry ^ tag < self.numbers && is_it(entry ^ tag) {
                return Ok(entry ^ tag);
            }
            slot = self.next_slot(slot);
        }
    }

    /// Reads the first slot that a look-up of `hash` will probe, to prefetch it into the
    /// processor's cache.
    #[inline(always)]
    pub(crate) fn prefetch_slot(&self, hash: u64) -> u32 {
        self.all[self.home_slot(hash)]
    }

    /// Guesses the index of the row with `hash` from the tags in its first slots, and returns 0 if
    /// no tag matches. The code has no branches, so the processor overlaps the reads of several
    /// guesses.
    #[inline(always)]
    pub(crate) fn guess_row(&self, hash: u64) -> u32 {
        let tag = self.tag(hash);
        let start = self.home_slot(hash).min(self.all.len() - GUESSED);
        let numbers = self.all[start..start + GUESSED].iter().map(|entry| entry ^ tag);
        // The mask is all ones for a match and zero otherwise. In this form, the slots are compared
        // with vector instructions.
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
                    self.insert_without_growing(hash_of(number), number);
                }
            }
        }
        self.insert_without_growing(hash, number);
    }

    /// Returns whether one more row would make the table more than three quarters full, so that
    /// look-ups would probe many slots.
    pub(crate) fn is_full(&self) -> bool {
        (self.count + 1) * 4 > self.all.len() * 3
    }

    /// Adds a row that is not in the index. The index must not be full.
    #[inline]
    pub(crate) fn insert_without_growing(&mut self, hash: u64, number: u32) {
        let mut slot = self.home_slot(hash);
        while self.all[slot] != FREE {
            slot = self.next_slot(slot);
        }
        self.fill_vacancy(Vacancy { slot, tag: self.tag(hash) }, number);
    }

    /// Stores the row index `number` in the free slot that the last look-up returned. The index
    /// must not be full.
    #[inline]
    pub(crate) fn fill_vacancy(&mut self, Vacancy { slot, tag }: Vacancy, number: u32) {
        assert!(number < self.numbers && !self.is_full(), "there is room for the row");
        self.count += 1;
        self.all[slot] = tag | number;
    }

    /// Frees this index, and returns an empty one that is half as large again. The new index
    /// requires rows that are numbered from 0 without gaps.
    pub(crate) fn emptied_and_enlarged(self) -> Self {
        let slots = self.all.len() / 2 * 3;
        drop(self);
        let numbers = (slots.next_power_of_two() - 1).min(CAPACITY as usize) as u32;
        Self { all: vec![FREE; slots], count: 0, numbers }
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.all.len() * size_of::<u32>()) as u64
    }

    /// The additional memory in use while the table grows, in bytes.
    pub(crate) fn bytes_grown(&self) -> u64 {
        self.bytes() / 2
    }

    /// Returns the tag bits of `hash`, in their position within a slot. The tag is independent of
    /// [`Self::home_slot`], and of the choice of a shard, which depends on the lowest bits. Short
    /// tags leave bits 6 to 21 to the fingerprints of states on disk.
    fn tag(&self, hash: u64) -> u32 {
        hash as u32 & !self.numbers
    }

    /// Returns the first slot to probe for `hash`. It scales the upper half of the hash to the
    /// length of the table, which need not be a power of two.
    fn home_slot(&self, hash: u64) -> usize {
        (((hash >> 32) * self.all.len() as u64) >> 32) as usize
    }

    /// Returns the slot to probe after `slot`, wrapping around at the end.
    fn next_slot(&self, slot: usize) -> usize {
        if slot + 1 == self.all.len() { 0 } else { slot + 1 }
    }
}

/// Appends `row` to `rows`. Most rows are short, and a copy of constant length needs no function
/// call.
#[inline(always)]
pub(crate) fn append_row(rows: &mut Vec<u32>, row: &[u32]) {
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

/// Calls `act` with the row length `width`, which is passed as a constant for short rows. An
/// inlined `act` then copies, hashes and compares such rows without loops.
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
pub(crate) fn hash_row(row: &[u32]) -> u64 {
    let mut hash = row.len() as u64;
    let mut pairs = row.chunks_exact(2);
    for pair in &mut pairs {
        if let [low, high] = pair {
            hash = mix_word(hash ^ (u64::from(*low) | u64::from(*high) << 32));
        }
    }
    for last in pairs.remainder() {
        hash = mix_word(hash ^ u64::from(*last));
    }
    finalise_hash(hash)
}

/// Finalises `hash` so that every output bit depends on all input bits, using the last steps of S.
/// Vigna's SplitMix64.
pub(crate) fn finalise_hash(hash: u64) -> u64 {
    let hash = (hash ^ hash >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    hash ^ hash >> 31
}

/// Performs one mixing round on `word`, which is the hash so far XORed with the next input word.
pub(crate) fn mix_word(word: u64) -> u64 {
    let product = word.wrapping_mul(0xbf58_476d_1ce4_e5b9);
    product ^ product >> 32
}
