//! Digests of values. A digest can replace its value where only equality matters.
//!
//! A digest is the SHA-256 (FIPS 180-4) of the [canonical form](crate::canonical) of a value. All
//! engines compute the same one, and it is infeasible to find two values with equal digests.

use std::fmt;
use std::sync::Arc;

/// The length of a digest in bytes.
pub const DIGEST_BYTES: usize = 32;

/// The number of hexadecimal digits in [`Digest::short`].
const SHORT: usize = 8;

/// The digest of a value: `Digest` in evml.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Digest(Arc<[u8; DIGEST_BYTES]>);

impl Digest {
    /// Returns the raw bytes of the digest.
    pub fn bytes(&self) -> &[u8; DIGEST_BYTES] {
        &self.0
    }

    /// Returns the first eight hexadecimal digits of the digest, for charts.
    pub fn short(&self) -> String {
        self.hexadecimal().chars().take(SHORT).collect()
    }

    /// Returns the whole digest in lower-case hexadecimal.
    pub fn hexadecimal(&self) -> String {
        hexadecimal(&*self.0)
    }
}

/// Formats `bytes` as lower-case hexadecimal digits.
pub fn hexadecimal(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

impl From<[u8; DIGEST_BYTES]> for Digest {
    fn from(bytes: [u8; DIGEST_BYTES]) -> Self {
        Self(Arc::new(bytes))
    }
}

impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "digest {}", self.hexadecimal())
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Digest({})", self.hexadecimal())
    }
}
