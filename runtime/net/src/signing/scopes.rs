//! The scopes of signed values: the 16 bytes in a signature that say where it is valid.
//!
//! A signed value outlives the version that has signed it, so nodes sign for [`EVERY_VERSION`].
//! Stored states may have values that an evc before 0.1.0 has signed for the fingerprint of the
//! messages. So nodes also accept the fingerprints that they know.

use std::sync::{Mutex, MutexGuard, PoisonError};

/// The scope of values that are valid for all versions of a specification.
pub(crate) const EVERY_VERSION: u128 = 0;

/// The signature scopes that the nodes of a program accept.
pub(crate) struct Scopes(Mutex<Vec<u128>>);

impl Scopes {
    /// Creates the scopes for a specification whose messages have this `fingerprint`.
    pub fn new(fingerprint: u128) -> Self {
        Self(Mutex::new(vec![EVERY_VERSION, fingerprint]))
    }

    fn lock(&self) -> MutexGuard<'_, Vec<u128>> {
        // No code under the lock can panic.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Accepts from now on the values that were signed for the earlier version with this
    /// `fingerprint`.
    pub fn accept_fingerprint(&self, fingerprint: u128) {
        let mut accepted = self.lock();
        if !accepted.contains(&fingerprint) {
            accepted.push(fingerprint);
        }
    }

    /// Returns the accepted scopes, starting with [`EVERY_VERSION`].
    pub fn accepted(&self) -> Vec<u128> {
        self.lock().clone()
    }
}
