//! Hashes and sizes of values.
//!
//! A value feeds all its parts to its hasher, wherever they are stored. So hashing also yields an
//! estimate of its size.

use std::hash::{Hash, Hasher};

use crate::space::hash_index::{finalise_hash, mix_word};

/// The hash of a value, and the number of bytes that it writes when hashed: an estimate of its size
/// including everything that it owns.
#[derive(Clone, Copy)]
pub(crate) struct Digest {
    hash: u64,
    bytes: u64,
}

/// Hashes `value`, and estimates its size from the bytes hashed.
pub(crate) fn digest(value: &impl Hash) -> Digest {
    // With 0, a sequence of zeros would have the same hash as a longer one.
    let mut digest = Digest { hash: 1, bytes: 0 };
    value.hash(&mut digest);
    digest
}

impl Digest {
    /// Returns the final hash. It only needs an even distribution, because values are compared in
    /// full.
    pub(crate) fn hash(self) -> u64 {
        finalise_hash(self.hash)
    }

    /// The estimated size, in bytes.
    pub(crate) fn bytes(self) -> u64 {
        self.bytes
    }

    /// Mixes `word` into the hash, and adds `bytes` to the estimated size.
    fn add_word(&mut self, word: u64, bytes: usize) {
        self.hash = mix_word(self.hash ^ word);
        self.bytes += bytes as u64;
    }
}

impl Hasher for Digest {
    fn write(&mut self, bytes: &[u8]) {
        for part in bytes.chunks(size_of::<u64>()) {
            let word = part.iter().rev().fold(0, |word, byte| word << 8 | u64::from(*byte));
            self.add_word(word, part.len());
        }
    }

    // Without these overrides, each number would be written as a slice of bytes.

    fn write_u8(&mut self, number: u8) {
        self.add_word(number.into(), size_of::<u8>());
    }

    fn write_u32(&mut self, number: u32) {
        self.add_word(number.into(), size_of::<u32>());
    }

    fn write_u64(&mut self, number: u64) {
        self.add_word(number, size_of::<u64>());
    }

    fn write_usize(&mut self, number: usize) {
        self.add_word(number as u64, size_of::<usize>());
    }

    fn finish(&self) -> u64 {
        finalise_hash(self.hash)
    }
}
