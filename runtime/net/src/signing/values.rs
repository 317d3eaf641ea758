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
//! A signature is valid for one signer and value, wherever it is received from and in every version
//! of the specification; the digest covers the form of each part of the value. Several signatures
//! that arrive together are verified together, which takes less time. Nodes that disagreed about a
//! signature would close the connections of the peers that pass it on, so the rule is the same for
//! one signature and for several.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::available_parallelism;

use evc_runtime::canonical::each_signed;
use evc_runtime::digest::Digest;
use evc_runtime::signed::{HASH_BYTES, Proof, SIGNATURE_BYTES};
use evc_runtime::{Loc, Schema, Signed, Value};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use super::keys::{Statement, all_hold};
use super::{SignatureError, Signer, Signers, tree};
use crate::handshake::push_name;

/// The subject of a signature.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
enum Subject {
    /// The digest of a value.
    Value([u8; HASH_BYTES]),
    /// The root of a tree of values.
    Tree([u8; HASH_BYTES]),
}

/// How many valid signatures a node remembers at least. It remembers at most twice as many.
const REMEMBERED: usize = 1 << 13;

/// How many signatures are verified together: more take longer, because of the processor's memory.
const TOGETHER: usize = 16;

/// The fewest signatures that are verified before they are needed.
const AHEAD_MIN: usize = 4;

/// The fewest signatures for which another thread is used.
const SHARE_MIN: usize = 16;

/// Whether the signatures are few enough to verify at once: split among threads, each would take
/// longer.
pub(crate) fn is_few(signatures: usize) -> bool {
    signatures < SHARE_MIN
}

/// The claim that a location has signed something.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Claim {
    signature: [u8; SIGNATURE_BYTES],
    signer: Loc,
    subject: Subject,
}

impl Hash for Claim {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Different claims have different signatures, unless the claims are false.
        self.signature.hash(state);
    }
}

impl Claim {
    /// The claim of a signed value with that digest; `None` if it has no signature.
    fn of(value: &Signed<()>, content: &Digest) -> Option<Self> {
        let Proof { signature, place } = value.proof()?;
        let subject = match place {
            None => Subject::Value(*content.bytes()),
            Some(place) => Subject::Tree(tree::root(content, &place)),
        };
        Some(Self { signature, signer: *value.signer(), subject })
    }
}

#[expect(clippy::disallowed_types, reason = "nobody asks for their order")]
type Claims = std::collections::HashSet<Claim>;

/// The signatures of values that were most recently found valid.
#[derive(Default)]
struct Remembered {
    recent: Claims,
    older: Claims,
}

impl Remembered {
    fn insert(&mut self, claim: Claim) {
        if self.recent.len() >= REMEMBERED {
            self.older = std::mem::take(&mut self.recent);
        }
        self.recent.insert(claim);
    }

    /// Whether the signature is remembered. A claim that is used again stays in the cache for
    /// longer.
    fn contains(&mut self, claim: &Claim) -> bool {
        if self.recent.contains(claim) {
            return true;
        }
        let claim = self.older.take(claim);
        claim.map(|claim| self.insert(claim)).is_some()
    }
}

/// The verification of signed values at one location.
pub(super) struct Values {
    remembered: Mutex<Remembered>,
    /// One permit for each processor.
    threads: Arc<Semaphore>,
    threads_max: usize,
}

impl Values {
    pub fn new() -> Self {
        let threads_max = available_parallelism().map_or(1, usize::from);
        let threads = Arc::new(Semaphore::new(threads_max));
        Self { remembered: Mutex::default(), threads, threads_max }
    }

    fn is_valid(&self, claim: &Claim) -> bool {
        self.remembered.lock().unwrap_or_else(PoisonError::into_inner).contains(claim)
    }

    fn remember(&self, claim: Claim) {
        self.remembered.lock().unwrap_or_else(PoisonError::into_inner).insert(claim);
    }
}

/// The bytes that are signed.
fn signed(scope: u128, signer: Loc, subject: Subject) -> Vec<u8> {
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

impl Signer {
    fn claim(&self, scope: u128, subject: Subject) -> Claim {
        let signature = self.secret.sign(&signed(scope, self.at, subject));
        Claim { signature, signer: self.at, subject }
    }

    /// Signs a value of this location.
    fn prove(&self, scope: u128, value: &Signed<()>, content: &Digest) -> Claim {
        let claim = self.claim(scope, Subject::Value(*content.bytes()));
        value.prove(claim.signature);
        claim
    }

    /// Signs the values of this location that are in a value.
    pub fn prove_own(&self, scope: u128, body: &Value) {
        each_signed(body, &mut |value, content| {
            if *value.signer() == self.at {
                self.prove(scope, value, content);
            }
        });
    }
}

impl Signers {
    /// Why a location without a private key cannot sign.
    pub fn nobody(&self) -> SignatureError {
        SignatureError::UnknownSigner(self.at)
    }

    /// Prepares a message for sending: signs the values whose signer is this location, with the key
    /// that `signer` returns, and checks that all other values have a valid signature.
    ///
    /// # Errors
    /// If a value has no valid signature.
    pub fn prove<'s, S: Schema, E: From<SignatureError>>(
        &self,
        schema: &S,
        msg: &S::Msg,
        signer: impl Fn() -> Result<&'s Signer, E>,
    ) -> Result<(), E> {
        let mut result = Ok(());
        schema.each_signed(msg, &mut |value, content| {
            if result.is_err() {
                return;
            }
            let author = *value.signer();
            let claim = Claim::of(value, content);
            if claim.as_ref().is_some_and(|claim| self.keys.values.is_valid(claim)) {
                return;
            }
            let claim = match claim {
                _ if author == self.at => {
                    signer().map(|signer| signer.prove(self.keys.scopes.current(), value, content))
                }
                Some(claim) => self.check(&claim).map(|()| claim).map_err(E::from),
                None => Err(SignatureError::Unproven(author).into()),
            };
            match claim {
                Ok(claim) => self.keys.values.remember(claim),
                Err(error) => result = Err(error),
            }
        });
        result
    }

    /// Makes one signature for all new values in the messages that this location is going to send,
    /// if there are several such values.
    pub fn prove_together<'m, S: Schema>(
        &self,
        signer: &Signer,
        schema: &S,
        messages: impl Iterator<Item = &'m S::Msg>,
    ) {
        let mut new: BTreeMap<Digest, Vec<Signed<()>>> = BTreeMap::new();
        for msg in messages {
            schema.each_signed(msg, &mut |value, content| {
                if *value.signer() == self.at && value.proof().is_none() {
                    new.entry(content.clone()).or_default().push(value.clone());
                }
            });
        }
        if new.len() < 2 {
            // It is signed when it is sent.
            return;
        }
        let values: Vec<_> =
            new.keys().map(|content| (signer.secret.salt(content.bytes()), content)).collect();
        let (root, places) = tree::grow(&values);
        let claim = signer.claim(self.keys.scopes.current(), Subject::Tree(root));
        for (same, place) in new.values().zip(places) {
            let proof = Proof { signature: claim.signature, place: Some(Arc::new(place)) };
            same.iter().for_each(|value| value.prove(proof.clone()));
        }
        self.keys.values.remember(claim);
    }

    /// The signatures in a received message that have to be verified.
    ///
    /// # Errors
    /// If a value has no signature, or its signer has no key.
    pub fn claims<S: Schema>(
        &self,
        schema: &S,
        msg: &S::Msg,
    ) -> Result<Vec<Claim>, SignatureError> {
        let mut claims = Vec::new();
        let mut missing = None;
        schema.each_signed(msg, &mut |value, content| {
            let signer = *value.signer();
            match Claim::of(value, content) {
                _ if !self.keys.known.contains_key(&signer) => {
                    missing.get_or_insert(SignatureError::UnknownSigner(signer));
                }
                None => {
                    missing.get_or_insert(SignatureError::Unproven(signer));
                }
                Some(claim) if self.keys.values.is_valid(&claim) => {}
                Some(claim) => claims.push(claim),
            }
        });
        missing.map_or(Ok(claims), Err)
    }

    /// The signature that a location claims to have made, if it was for that scope.
    fn statement<'s>(
        &'s self,
        scope: u128,
        claim: &'s Claim,
    ) -> Result<Statement<'s>, SignatureError> {
        let Claim { signature, signer, subject } = claim;
        let key = self.keys.known.get(signer).ok_or(SignatureError::UnknownSigner(*signer))?;
        Ok(Statement { key, message: signed(scope, *signer, *subject), signature })
    }

    fn check(&self, claim: &Claim) -> Result<(), SignatureError> {
        for scope in self.keys.scopes.accepted() {
            let Statement { key, message, signature } = self.statement(scope, claim)?;
            if key.accepts(&message, signature) {
                return Ok(());
            }
        }
        Err(SignatureError::Forged(claim.signer))
    }

    /// Verifies signatures, which the caller has numbered in ascending order. A few signatures are
    /// verified at once; a larger number is verified on other threads.
    ///
    /// # Errors
    /// The first invalid signature, with its number.
    pub async fn verify(
        self: &Arc<Self>,
        claims: Vec<(usize, Claim)>,
    ) -> Result<(), (usize, SignatureError)> {
        if is_few(claims.len()) {
            return self.verify_all(claims);
        }
        let share = claims.len().div_ceil(self.keys.values.threads_max).max(SHARE_MIN);
        let mut shares = JoinSet::new();
        let mut claims = claims.into_iter().peekable();
        while claims.peek().is_some() {
            let signers = Arc::clone(self);
            let share = claims.by_ref().take(share).collect();
            let permit = Arc::clone(&self.keys.values.threads).acquire_owned().await;
            shares.spawn_blocking(move || {
                let _permit = permit;
                signers.verify_all(share)
            });
        }
        let mut first = None;
        while let Some(share) = shares.join_next().await {
            let false_one = share.expect("verifying does not panic").err();
            first = first.into_iter().chain(false_one).min_by_key(|(number, _)| *number);
        }
        first.map_or(Ok(()), Err)
    }

    fn verify_all(&self, claims: Vec<(usize, Claim)>) -> Result<(), (usize, SignatureError)> {
        if self.hold_together(claims.iter().map(|(_, claim)| claim)) {
            return Ok(());
        }
        let verify = |(number, claim)| self.verify_one(&claim).map_err(|error| (number, error));
        claims.into_iter().try_for_each(verify)
    }

    /// Whether all these signatures were found valid before.
    pub fn know(&self, claims: &[Claim]) -> bool {
        claims.iter().all(|claim| self.keys.values.is_valid(claim))
    }

    /// Verifies signatures before they are needed, if there are enough that verifying them together
    /// is faster than one by one.
    pub fn verify_ahead<'c>(&self, claims: impl Iterator<Item = &'c Claim>) {
        let claims: Vec<&Claim> = claims.take(TOGETHER).collect();
        if claims.len() >= AHEAD_MIN && !self.hold_together(claims.iter().copied()) {
            // The valid ones are remembered. The others are refused when they are needed.
            for claim in claims {
                let _ = self.verify_one(claim);
            }
        }
    }

    /// Verifies a few signatures.
    ///
    /// # Errors
    /// The first invalid one.
    pub fn verify_here(&self, claims: &[Claim]) -> Result<(), SignatureError> {
        let claims = claims.iter().copied().enumerate().collect();
        self.verify_all(claims).map_err(|(_, error)| error)
    }

    /// Whether several signatures are valid for the current scope; they are then remembered.
    fn hold_together<'c>(&self, claims: impl Iterator<Item = &'c Claim>) -> bool {
        // Several values of a message can have the same signature.
        let new = claims.filter(|claim| !self.keys.values.is_valid(claim));
        let new: Vec<&Claim> = new.collect::<BTreeSet<_>>().into_iter().collect();
        let scope = self.keys.scopes.current();
        new.chunks(TOGETHER).all(|claims| {
            let statements = claims.iter().map(|claim| self.statement(scope, claim));
            let hold = statements.collect::<Result<Vec<_>, _>>().is_ok_and(|all| all_hold(&all));
            if hold {
                claims.iter().for_each(|claim| self.keys.values.remember(**claim));
            }
            hold
        })
    }

    fn verify_one(&self, claim: &Claim) -> Result<(), SignatureError> {
        // It may be the same as one before it.
        if !self.keys.values.is_valid(claim) {
            self.check(claim)?;
            self.keys.values.remember(*claim);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_bounded_and_keeps_what_is_used() {
        let claim = |number: u64| {
            let subject = Subject::Value(*Digest::of(&(number as i64)).bytes());
            Claim { signature: [0; SIGNATURE_BYTES], signer: Loc::new("a"), subject }
        };
        let mut remembered = Remembered::default();
        let used = claim(0);
        remembered.insert(used);
        for number in 1..4 * REMEMBERED as u64 {
            remembered.insert(claim(number));
            if number % 1000 == 0 {
                assert!(remembered.contains(&used), "{number}");
            }
        }
        assert!(!remembered.contains(&claim(1)));
        assert!(remembered.recent.len() + remembered.older.len() <= 2 * REMEMBERED);
    }
}
