//! The scopes of signed values: the 16 bytes in a signature that say where it is valid.
//!
//! A signed value outlives the version that has signed it, so nodes sign for [`EVERY_VERSION`]. An
//! older evc signs for the fingerprint of its messages, and accepts nothing else. So nodes also
//! accept the fingerprints that they know, and while a peer runs an older evc, they sign for that
//! peer's fingerprint.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use evc_runtime::Loc;

/// The scope of values that are valid for all versions of a specification.
pub(crate) const EVERY_VERSION: u128 = 0;

/// The signature scopes that the nodes of a program sign for and accept.
pub(crate) struct Scopes(Mutex<Known>);

struct Known {
    accepted: Vec<u128>,
    /// The peers that run an older evc, with their fingerprints.
    older: BTreeMap<Loc, u128>,
}

impl Scopes {
    /// Creates the scopes for a specification whose messages have this `fingerprint`.
    pub fn new(fingerprint: u128) -> Self {
        Self(Mutex::new(Known {
            accepted: vec![EVERY_VERSION, fingerprint],
            older: BTreeMap::new(),
        }))
    }

    fn lock_known(&self) -> MutexGuard<'_, Known> {
        // No code under the lock can panic.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Accepts from now on the values that were signed for the earlier version with this
    /// `fingerprint`.
    pub fn accept_fingerprint(&self, fingerprint: u128) {
        let accepted = &mut self.lock_known().accepted;
        if !accepted.contains(&fingerprint) {
            accepted.push(fingerprint);
        }
    }

    /// Records whether a peer runs an older evc. If it does, `older` is its fingerprint.
    pub fn set_older_peer(&self, peer: Loc, older: Option<u128>) {
        match older {
            Some(fingerprint) => self.lock_known().older.insert(peer, fingerprint),
            None => self.lock_known().older.remove(&peer),
        };
    }

    /// Returns the scope for which values are signed now.
    pub fn current(&self) -> u128 {
        self.lock_known().older.values().next().copied().unwrap_or(EVERY_VERSION)
    }

    /// Returns the accepted scopes, starting with the current one.
    pub fn accepted(&self) -> Vec<u128> {
        let current = self.current();
        let others =
            self.lock_known().accepted.iter().copied().filter(|scope| *scope != current).collect();
        [vec![current], others].concat()
    }
}
