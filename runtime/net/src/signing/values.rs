//! Signatures of values inside messages, which can be passed on.
//!
//! `sign slf v` makes a value that carries an Ed25519 signature between nodes. The location signs
//! values with the same key as messages. These bytes are signed:
//!
//! ```text
//! offset  bytes  what
//!      0     20  the characters `evml signed value v1`
//!     20     16  [scope](super::scopes), big-endian: zeros
//!     36      1  length n of the next name
//!     37      n  name of the location that signs, UTF-8
//!   37+n     32  digest of the value (`evc_runtime::canonical`)
//! ```
//!
//! If a process sends several new values at an event, its node makes one signature for all. Then
//! the first characters are `evml signed values 1`, and the last 32 bytes are the root of a [hash
//! tree](tree). Each value carries its place in the tree. So a receiver also checks only one
//! signature, however many of these values it gets.
//!
//! A signature is valid for one signer, value and [type](evc_runtime::signed_types), wherever it is
//! received from and in every version of the specification. The digest covers only the form of the
//! value. If another signed type has that form too, the signer puts the tag of the type into the
//! tree, and a receiver rejects the value where another type is expected. A receiver need not
//! demand a tag, because a Byzantine node cannot remove one. So the signatures of an older evc stay
//! valid.
//!
//! Several signatures that arrive together are verified together, which takes less time. Nodes that
//! disagreed about a signature would close the connections of the peers that pass it on, so the
//! rule is the same for one signature and for several.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::available_parallelism;

use evc_runtime::digest::Digest;
use evc_runtime::signed::{HASH_BYTES, Proof, SIGNATURE_BYTES};
use evc_runtime::signed_types::{SignedTypes, TypeTag};
use evc_runtime::{Loc, Schema, Signed};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use super::keys::{SignedMessage, verify_batch};
use super::scopes::EVERY_VERSION;
use super::{SignatureError, Signer, Verifier, tree};
use crate::frame::push_name;

/// The hash that a signature covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
enum Subject {
    /// The digest of a value.
    Value([u8; HASH_BYTES]),
    /// The root of a tree of values.
    Tree([u8; HASH_BYTES]),
}

/// The minimum number of valid signatures that a node caches. It caches at most twice as many.
const CACHE_MIN: usize = 1 << 13;

/// The maximum size of a batch of signatures. A larger batch takes longer per signature, because of
/// the processor's memory.
const BATCH_MAX: usize = 16;

/// The minimum number of signatures that are worth verifying before they are needed.
const AHEAD_MIN: usize = 4;

/// The minimum number of signatures for which another thread is used.
const SHARE_MIN: usize = 16;

/// Returns whether `signatures` is a number small enough to verify on the current thread, since
/// splitting so few among threads would take longer.
pub(crate) fn is_small_batch(signatures: usize) -> bool {
    signatures < SHARE_MIN
}

/// A signature with its alleged signer and its subject. It may be invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ValueSignature {
    signature: [u8; SIGNATURE_BYTES],
    signer: Loc,
    subject: Subject,
}

impl Hash for ValueSignature {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Valid signatures differ if their signers or subjects do.
        self.signature.hash(state);
    }
}

impl ValueSignature {
    /// Extracts the signature from the `proof` of a value whose digest is `content`.
    fn from_proof(signer: Loc, content: &Digest, proof: &Proof) -> Self {
        let subject = match &proof.place {
            None => Subject::Value(*content.bytes()),
            Some(place) => Subject::Tree(tree::compute_root(content, place)),
        };
        Self { signature: proof.signature, signer, subject }
    }
}

/// Returns the tag of the type that `proof` covers, if it has one.
fn type_tag_of_proof(proof: &Proof) -> Option<TypeTag> {
    proof.place.as_deref().and_then(tree::type_tag_in_path)
}

#[expect(clippy::disallowed_types, reason = "the set is never iterated")]
type SignatureSet = std::collections::HashSet<ValueSignature>;

/// The signatures of values that were most recently found valid.
#[derive(Default)]
struct SignatureCache {
    recent: SignatureSet,
    older: SignatureSet,
}

impl SignatureCache {
    fn insert(&mut self, value_signature: ValueSignature) {
        if self.recent.len() >= CACHE_MIN {
            self.older = std::mem::take(&mut self.recent);
        }
        self.recent.insert(value_signature);
    }

    /// Returns whether `value_signature` is cached. A hit keeps the signature in the cache for
    /// longer.
    fn contains(&mut self, value_signature: &ValueSignature) -> bool {
        if self.recent.contains(value_signature) {
            return true;
        }
        let value_signature = self.older.take(value_signature);
        value_signature.map(|value_signature| self.insert(value_signature)).is_some()
    }
}

/// The cache and the thread budget for verifying signed values.
pub(super) struct ValueVerification {
    cache: Mutex<SignatureCache>,
    /// One permit for each processor.
    threads: Arc<Semaphore>,
    threads_max: usize,
}

impl ValueVerification {
    pub fn new() -> Self {
        let threads_max = available_parallelism().map_or(1, usize::from);
        let threads = Arc::new(Semaphore::new(threads_max));
        Self { cache: Mutex::default(), threads, threads_max }
    }

    fn is_cached_as_valid(&self, value_signature: &ValueSignature) -> bool {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner).contains(value_signature)
    }

    fn cache_as_valid(&self, value_signature: ValueSignature) {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner).insert(value_signature);
    }
}

/// Returns the bytes that the signature of a value, or of a tree of values, covers.
fn value_bytes_to_sign(scope: u128, signer: Loc, subject: Subject) -> Vec<u8> {
    // The prefixes are different, so that a signature for another purpose is not valid here.
    let (purpose, hash) = match subject {
        Subject::Value(hash) => (b"evml signed value v1", hash),
        Subject::Tree(hash) => (b"evml signed values 1", hash),
    };
    let mut bytes = purpose.to_vec();
    bytes.extend(scope.to_be_bytes());
    push_name(&mut bytes, signer);
    bytes.extend(hash);
    bytes
}

/// The values to be signed, grouped by the digest of their content and the type tag that they need.
type Unsigned = BTreeMap<(Digest, Option<TypeTag>), Vec<Signed<()>>>;

impl Signer {
    fn sign_subject(&self, scope: u128, subject: Subject) -> ValueSignature {
        let signature = self.private_key.sign(&value_bytes_to_sign(scope, self.at, subject));
        ValueSignature { signature, signer: self.at, subject }
    }

    /// Signs one `value` of this location, covering the `tag` of its type if there is one, and
    /// attaches the signature to it.
    fn sign_value(
        &self,
        scope: u128,
        value: &Signed<()>,
        content: &Digest,
        tag: Option<TypeTag>,
    ) -> ValueSignature {
        if tag.is_some() {
            return self.sign_tree(scope, &[((content.clone(), tag), vec![value.clone()])].into());
        }
        let value_signature = self.sign_subject(scope, Subject::Value(*content.bytes()));
        value.prove(value_signature.signature);
        value_signature
    }

    /// Signs the root of a Merkle tree over `values`, and attaches to each value the signature and
    /// its path in the tree.
    fn sign_tree(&self, scope: u128, values: &Unsigned) -> ValueSignature {
        let leaves = values.keys().map(|(content, tag)| {
            (content, tree::single_value_path(self.private_key.salt(content.bytes()), *tag))
        });
        let (root, places) = tree::build_merkle_tree(leaves.collect());
        let value_signature = self.sign_subject(scope, Subject::Tree(root));
        for (same, place) in values.values().zip(places) {
            let proof =
                Proof { signature: value_signature.signature, place: Some(Arc::new(place)) };
            for value in same {
                value.prove(proof.clone());
            }
        }
        value_signature
    }

    /// Signs the values in `msg` whose signer is this location.
    pub fn sign_own_values<S: Schema>(&self, scope: u128, schema: &S, msg: &S::Msg) {
        SignedTypes::of(schema).each_to_sign(schema, msg, self.at, |value, content, tag| {
            if *value.signer() == self.at {
                self.sign_value(scope, value, content, tag);
            }
        });
    }
}

impl Verifier {
    /// Returns the error for an attempt to sign at this location without a private key.
    pub fn missing_key_error(&self) -> SignatureError {
        SignatureError::UnknownSigner(self.at)
    }

    /// Prepares a message for sending: signs the values whose signer is this location, with the key
    /// that `signer` returns, and checks that all other values have a valid signature.
    ///
    /// # Errors
    /// If a value has no valid signature.
    pub fn sign_values<'s, S: Schema, E: From<SignatureError>>(
        &self,
        schema: &S,
        msg: &S::Msg,
        signer: impl Fn() -> Result<&'s Signer, E>,
    ) -> Result<(), E> {
        let mut result = Ok(());
        let mut passes_on_tags = false;
        self.keys.types.each_to_sign(schema, msg, self.at, |value, content, needed_tag| {
            if result.is_err() {
                return;
            }
            let author = *value.signer();
            let is_own = author == self.at;
            let proof =
                value.proof().filter(|proof| !is_own || type_tag_of_proof(proof) == needed_tag);
            passes_on_tags |= !is_own && proof.as_ref().and_then(type_tag_of_proof).is_some();
            let value_signature = match proof
                .map(|it| ValueSignature::from_proof(author, content, &it))
            {
                Some(value_signature) if self.keys.values.is_cached_as_valid(&value_signature) => {
                    return;
                }
                _ if is_own => signer()
                    .map(|signer| signer.sign_value(EVERY_VERSION, value, content, needed_tag)),
                Some(value_signature) => self
                    .check_in_any_scope(&value_signature)
                    .map(|()| value_signature)
                    .map_err(E::from),
                None => Err(SignatureError::Unproven(author).into()),
            };
            match value_signature {
                Ok(value_signature) => self.keys.values.cache_as_valid(value_signature),
                Err(error) => result = Err(error),
            }
        });
        if passes_on_tags {
            self.check_type_tags(schema, msg)?;
        }
        result
    }

    /// Checks that no value in `msg` was signed as a value of another signed type with the same
    /// form. Any other tag is ignored: it may be that of the same type in an earlier version, or an
    /// older evc may have accepted and stored it.
    fn check_type_tags<S: Schema>(&self, schema: &S, msg: &S::Msg) -> Result<(), SignatureError> {
        let mut result = Ok(());
        self.keys.types.each(schema.header(msg), &schema.body(msg), &mut |value, declared| {
            let covered = value.proof().as_ref().and_then(type_tag_of_proof);
            if let Some((covered, declared)) = covered.zip(declared)
                && covered != declared
                && self.keys.types.rivals(value.content(), declared).any(|rival| rival == covered)
            {
                result = Err(SignatureError::Forged(*value.signer()));
            }
            true
        });
        result
    }

    /// Signs all new values of this location in `messages` with one shared signature, if there are
    /// several such values.
    pub fn sign_together<'m, S: Schema>(
        &self,
        signer: &Signer,
        schema: &S,
        messages: impl Iterator<Item = &'m S::Msg>,
    ) {
        let mut new = Unsigned::new();
        for msg in messages {
            self.keys.types.each_to_sign(schema, msg, self.at, |value, content, tag| {
                if *value.signer() == self.at && value.proof().is_none() {
                    new.entry((content.clone(), tag)).or_default().push(value.clone());
                }
            });
        }
        // A single value is signed when it is sent.
        if new.len() > 1 {
            self.keys.values.cache_as_valid(signer.sign_tree(EVERY_VERSION, &new));
        }
    }

    /// Returns the signatures in the received `msg` that are not cached, and so have to be
    /// verified.
    ///
    /// # Errors
    /// If a value has no signature, or one for another type, or if its signer has no key.
    pub fn signatures_to_verify<S: Schema>(
        &self,
        schema: &S,
        msg: &S::Msg,
    ) -> Result<Vec<ValueSignature>, SignatureError> {
        let mut signatures = Vec::new();
        let mut missing = None;
        let mut has_tags = false;
        schema.each_signed(msg, &mut |value, content| {
            let signer = *value.signer();
            let proof = value.proof();
            has_tags |= proof.as_ref().and_then(type_tag_of_proof).is_some();
            match proof.map(|proof| ValueSignature::from_proof(signer, content, &proof)) {
                _ if !self.keys.known.contains_key(&signer) => {
                    missing.get_or_insert(SignatureError::UnknownSigner(signer));
                }
                None => {
                    missing.get_or_insert(SignatureError::Unproven(signer));
                }
                Some(value_signature) if self.keys.values.is_cached_as_valid(&value_signature) => {}
                Some(value_signature) => signatures.push(value_signature),
            }
        });
        if has_tags {
            self.check_type_tags(schema, msg)?;
        }
        missing.map_or(Ok(signatures), Err)
    }

    /// Returns the key and the bytes against which `value_signature` is verified for `scope`.
    fn verification_input<'s>(
        &'s self,
        scope: u128,
        value_signature: &'s ValueSignature,
    ) -> Result<SignedMessage<'s>, SignatureError> {
        let ValueSignature { signature, signer, subject } = value_signature;
        let key = self.keys.known.get(signer).ok_or(SignatureError::UnknownSigner(*signer))?;
        Ok(SignedMessage { key, message: value_bytes_to_sign(scope, *signer, *subject), signature })
    }

    /// Checks that `value_signature` is valid for one of the accepted scopes, without using the
    /// cache.
    fn check_in_any_scope(&self, value_signature: &ValueSignature) -> Result<(), SignatureError> {
        for scope in self.keys.scopes.accepted() {
            let SignedMessage { key, message, signature } =
                self.verification_input(scope, value_signature)?;
            if key.is_valid_signature(&message, signature) {
                return Ok(());
            }
        }
        Err(SignatureError::Forged(value_signature.signer))
    }

    /// Verifies `signatures`, which the caller has numbered in ascending order. A few signatures
    /// are verified on the current thread; a larger number is split among other threads.
    ///
    /// # Errors
    /// The first invalid signature, with its number.
    pub async fn verify_in_parallel(
        self: &Arc<Self>,
        signatures: Vec<(usize, ValueSignature)>,
    ) -> Result<(), (usize, SignatureError)> {
        if is_small_batch(signatures.len()) {
            return self.verify_all(signatures);
        }
        let share = signatures.len().div_ceil(self.keys.values.threads_max).max(SHARE_MIN);
        let mut shares = JoinSet::new();
        let mut signatures = signatures.into_iter().peekable();
        while signatures.peek().is_some() {
            let verifier = Arc::clone(self);
            let share = signatures.by_ref().take(share).collect();
            let permit = Arc::clone(&self.keys.values.threads).acquire_owned().await;
            shares.spawn_blocking(move || {
                let _permit = permit;
                verifier.verify_all(share)
            });
        }
        let mut first = None;
        while let Some(share) = shares.join_next().await {
            let false_one = share.expect("verifying does not panic").err();
            first = first.into_iter().chain(false_one).min_by_key(|(number, _)| *number);
        }
        first.map_or(Ok(()), Err)
    }

    /// Verifies `signatures` as a batch on the current thread. If the batch fails, checks them one
    /// by one, and returns the first invalid signature's number and error.
    fn verify_all(
        &self,
        signatures: Vec<(usize, ValueSignature)>,
    ) -> Result<(), (usize, SignatureError)> {
        if self.is_valid_batch(signatures.iter().map(|(_, value_signature)| value_signature)) {
            return Ok(());
        }
        let verify = |(number, value_signature)| {
            self.verify_one(&value_signature).map_err(|error| (number, error))
        };
        signatures.into_iter().try_for_each(verify)
    }

    /// Returns whether all `signatures` are cached as valid.
    pub fn are_cached(&self, signatures: &[ValueSignature]) -> bool {
        signatures
            .iter()
            .all(|value_signature| self.keys.values.is_cached_as_valid(value_signature))
    }

    /// Verifies signatures before they are needed, if there are enough that verifying them together
    /// is faster than one by one.
    pub fn verify_ahead<'c>(&self, signatures: impl Iterator<Item = &'c ValueSignature>) {
        let signatures: Vec<&ValueSignature> = signatures.take(BATCH_MAX).collect();
        if signatures.len() >= AHEAD_MIN && !self.is_valid_batch(signatures.iter().copied()) {
            // The valid ones are remembered. The others are refused when they are needed.
            for value_signature in signatures {
                let _ = self.verify_one(value_signature);
            }
        }
    }

    /// Verifies a few `signatures` on the current thread.
    ///
    /// # Errors
    /// The error of the first invalid signature.
    pub fn verify_on_this_thread(
        &self,
        signatures: &[ValueSignature],
    ) -> Result<(), SignatureError> {
        let signatures = signatures.iter().copied().enumerate().collect();
        self.verify_all(signatures).map_err(|(_, error)| error)
    }

    /// Batch-verifies `signatures` for [`EVERY_VERSION`], and returns whether all are valid. Each
    /// valid batch is added to the cache.
    fn is_valid_batch<'c>(&self, signatures: impl Iterator<Item = &'c ValueSignature>) -> bool {
        // Several values of a message can have the same signature.
        let new = signatures
            .filter(|value_signature| !self.keys.values.is_cached_as_valid(value_signature));
        let new: Vec<&ValueSignature> = new.collect::<BTreeSet<_>>().into_iter().collect();
        new.chunks(BATCH_MAX).all(|signatures| {
            let batch = signatures
                .iter()
                .map(|value_signature| self.verification_input(EVERY_VERSION, value_signature));
            let hold = batch.collect::<Result<Vec<_>, _>>().is_ok_and(|all| verify_batch(&all));
            if hold {
                for value_signature in signatures {
                    self.keys.values.cache_as_valid(**value_signature);
                }
            }
            hold
        })
    }

    /// Verifies `value_signature` unless it is cached, and caches it if it is valid.
    fn verify_one(&self, value_signature: &ValueSignature) -> Result<(), SignatureError> {
        // An identical signature may just have been verified.
        if !self.keys.values.is_cached_as_valid(value_signature) {
            self.check_in_any_scope(value_signature)?;
            self.keys.values.cache_as_valid(*value_signature);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_bounded_and_keeps_what_is_used() {
        let value_signature = |number: u64| {
            let subject = Subject::Value(*Digest::of(&(number as i64)).bytes());
            ValueSignature { signature: [0; SIGNATURE_BYTES], signer: Loc::new("a"), subject }
        };
        let mut cache = SignatureCache::default();
        let used = value_signature(0);
        cache.insert(used);
        for number in 1..4 * CACHE_MIN as u64 {
            cache.insert(value_signature(number));
            if number % 1000 == 0 {
                assert!(cache.contains(&used), "{number}");
            }
        }
        assert!(!cache.contains(&value_signature(1)));
        assert!(cache.recent.len() + cache.older.len() <= 2 * CACHE_MIN);
    }
}
