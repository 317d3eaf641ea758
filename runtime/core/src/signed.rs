//! Signed values: values with the location that signed them. They can be passed on.
//!
//! Inside a program, a signed value is only a pair of its signer and its content. The simulator and
//! the checker need no more, because their environment cannot forge a signed value. Between nodes,
//! the value also carries a [`Proof`]: a signature of the [digest](crate::digest) of its content.
//! Nodes sign the values of their own process and verify all others, so an invalid proof never
//! affects a process.

use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use crate::digest::Digest;
use crate::loc::Loc;

/// The length of an Ed25519 signature in bytes.
pub const SIGNATURE_BYTES: usize = 64;

/// The length of a hash in bytes.
pub const HASH_BYTES: usize = 32;

/// The length in bytes of the salt of a value, which prevents guessing the value from its hash.
pub const SALT_BYTES: usize = 16;

/// The proof that a location has signed a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Proof {
    /// The signature.
    pub signature: [u8; SIGNATURE_BYTES],
    /// The Merkle path of the value if the signature covers several values, or `None` if it covers
    /// only this value.
    pub place: Option<Arc<Place>>,
}

/// The path from a value to the root of a Merkle tree. The signature covers that root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The salt, which is hashed with the digest of the value.
    pub salt: [u8; SALT_BYTES],
    /// The sibling hash of each node on the path to the root.
    pub beside: Vec<[u8; HASH_BYTES]>,
}

impl From<[u8; SIGNATURE_BYTES]> for Proof {
    fn from(signature: [u8; SIGNATURE_BYTES]) -> Self {
        Self { signature, place: None }
    }
}

/// A value that a location has signed: `T Signed` in evml.
///
/// Equality, order and hash are those of the signer and the content. Clones share their proof and
/// the digest of their content, and so do conversions to and from a [`Value`](crate::Value). So a
/// value is hashed and signed once, however often it is sent.
pub struct Signed<T>(Arc<Parts<T>>);

struct Parts<T> {
    signer: Loc,
    content: T,
    known: Arc<dyn Known>,
}

/// Gives access to the cached proof and digest of a signed value. Order and equality do not depend
/// on this cache, so signed values can be keys of maps. The cache is hidden behind a trait because
/// lints would otherwise treat it as a mutable part of the key.
trait Known: Send + Sync {
    fn proof(&self) -> MutexGuard<'_, Option<Proof>>;
    fn digest(&self) -> &OnceLock<Digest>;
}

#[derive(Default)]
struct Facts {
    proof: Mutex<Option<Proof>>,
    /// The digest of the content.
    digest: OnceLock<Digest>,
}

impl Known for Facts {
    fn proof(&self) -> MutexGuard<'_, Option<Proof>> {
        // No code under the lock can panic.
        self.proof.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn digest(&self) -> &OnceLock<Digest> {
        &self.digest
    }
}

impl<T> Signed<T> {
    /// Creates a value with `content` that `signer` signs. It has no proof yet.
    pub fn new(signer: Loc, content: T) -> Self {
        Self(Arc::new(Parts { signer, content, known: Arc::new(Facts::default()) }))
    }

    /// Returns the location that has signed the value.
    pub fn signer(&self) -> &Loc {
        &self.0.signer
    }

    /// Returns the value that was signed.
    pub fn content(&self) -> &T {
        &self.0.content
    }

    /// The proof, if there is one.
    pub fn proof(&self) -> Option<Proof> {
        self.0.known.proof().clone()
    }

    /// Attaches `proof` to this value and its clones, replacing any earlier proof.
    pub fn prove(&self, proof: impl Into<Proof>) {
        *self.0.known.proof() = Some(proof.into());
    }

    /// Returns the cached digest of the content, and computes it with `compute` on first use.
    pub(crate) fn digest_or_compute(&self, compute: impl FnOnce(&T) -> Digest) -> &Digest {
        self.0.known.digest().get_or_init(|| compute(self.content()))
    }

    /// Returns this signed value with `content` as another representation of its content. Both
    /// values share their proof and digest.
    pub(crate) fn with_content<U>(&self, content: U) -> Signed<U> {
        let Parts { signer, known, .. } = &*self.0;
        Signed(Arc::new(Parts { signer: *signer, content, known: Arc::clone(known) }))
    }
}

/// The fields of the content can be read directly, as in evml.
impl<T> Deref for Signed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0.content
    }
}

impl<T> Clone for Signed<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T: PartialEq> PartialEq for Signed<T> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
            || self.signer() == other.signer() && self.content() == other.content()
    }
}

impl<T: Eq> Eq for Signed<T> {}

impl<T: Ord> Ord for Signed<T> {
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.0, &other.0) {
            return Ordering::Equal;
        }
        self.signer().cmp(other.signer()).then_with(|| self.content().cmp(other.content()))
    }
}

impl<T: PartialOrd> PartialOrd for Signed<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        match self.signer().cmp(other.signer()) {
            Ordering::Equal => self.content().partial_cmp(other.content()),
            unequal => Some(unequal),
        }
    }
}

impl<T: Hash> Hash for Signed<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.signer().hash(state);
        self.content().hash(state);
    }
}

impl<T: fmt::Debug> fmt::Debug for Signed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Signed").field(self.signer()).field(self.content()).finish()
    }
}
