//! Non-cryptographic fingerprints of texts. They distinguish versions, but do not protect against
//! forgery.

use std::fmt;

/// An incremental 128-bit FNV-1a hash.
pub(crate) struct Fnv(u128);

impl Fnv {
    /// Creates the hash state for empty input.
    pub const fn new() -> Self {
        Self(0x6c62_272e_07bb_0142_62b8_2175_6295_c58d)
    }

    /// Adds `bytes` to the hashed input.
    pub fn feed(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u128::from(*byte))
                .wrapping_mul(0x0000_0000_0100_0000_0000_0000_0000_013b);
        }
    }

    /// Returns the hash of the input so far.
    pub const fn value(&self) -> u128 {
        self.0
    }
}

impl fmt::Write for Fnv {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.feed(text.as_bytes());
        Ok(())
    }
}
