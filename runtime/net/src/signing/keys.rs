//! Ed25519 keys, and batch verification.

#[cfg(test)]
mod tests;

use curve25519_dalek::constants::ED25519_BASEPOINT_POINT;
use curve25519_dalek::edwards::{CompressedEdwardsY, EdwardsPoint};
use curve25519_dalek::scalar::{HalfWidthScalar, Scalar};
use curve25519_dalek::traits::VartimeMultiscalarMul;
use ed25519_dalek::pkcs8::spki::der::pem::LineEnding;
use ed25519_dalek::pkcs8::{DecodePrivateKey, EncodePrivateKey, KeypairBytes};
use ed25519_dalek::{Signer, SigningKey, VerifyingKey};
use evc_runtime::signed::{HASH_BYTES, SALT_BYTES, SIGNATURE_BYTES};
use sha2::{Digest, Sha256, Sha512};

/// A private key.
pub(super) struct PrivateKey(SigningKey);

impl PrivateKey {
    /// Parses a PKCS#8 key in PEM format.
    pub fn from_pem(text: &str) -> Result<Self, String> {
        let key = SigningKey::from_pkcs8_pem(text);
        key.map(Self).map_err(|error| format!("it is not an Ed25519 private key: {error}"))
    }

    /// Encodes the key as PEM in version 1 of PKCS#8 (RFC 5208). Version 2 also contains the public
    /// key, but OpenSSL reads it only from 3.2 on.
    pub fn to_pem(&self) -> Result<String, String> {
        let key = KeypairBytes { secret_key: self.0.to_bytes(), public_key: None };
        let text = key.to_pkcs8_pem(LineEnding::LF);
        text.map(|text| text.to_string()).map_err(|error| error.to_string())
    }

    pub fn public_key_bytes(&self) -> [u8; 32] {
        self.0.verifying_key().to_bytes()
    }

    /// Returns the salt for the Merkle-tree leaf of the value with the digest `content`. Only the
    /// owner of the key can compute it.
    pub fn salt(&self, content: &[u8; HASH_BYTES]) -> [u8; SALT_BYTES] {
        let hash = Sha256::new().chain_update(b"evml salt 1").chain_update(self.0.as_bytes());
        let hash = hash.chain_update(content).finalize();
        *hash.first_chunk().expect("a hash is longer")
    }

    pub fn sign(&self, bytes: &[u8]) -> [u8; SIGNATURE_BYTES] {
        self.0.sign(bytes).to_bytes()
    }
}

/// A public key, prepared for checks of many signatures.
///
/// A signature of the key `A` is a point `R` and a scalar `s`. It is accepted if `8R = 8(sB - kA)`,
/// where `k` is a hash of `R`, `A` and the message. This is the equation of RFC 8032. Without the
/// factor 8, checking a signature alone could give another result than checking [several
/// together](all_hold).
pub(super) struct PreparedKey {
    bytes: [u8; 32],
    /// The point of the key and 2^128 times that point, both negated.
    low: EdwardsPoint,
    high: EdwardsPoint,
}

impl PreparedKey {
    /// Prepares the public key `bytes`. Returns `None` if they are not a key, or are a weak key for
    /// which anyone can sign.
    pub fn new(bytes: &[u8; 32]) -> Option<Self> {
        let key = VerifyingKey::from_bytes(bytes).ok().filter(|key| !key.is_weak())?;
        let low = -key.to_edwards();
        let high = (0..128).fold(low, |point, _| point + point);
        Some(Self { bytes: *bytes, low, high })
    }

    /// Returns whether `signature` is a valid signature of `message` by this key.
    pub fn is_valid_signature(&self, message: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> bool {
        let Some(Terms { point, scalar, hash }) = self.equation_terms(message, signature) else {
            return false;
        };
        // `k` is split into halves for `A` and `2^128 A`, so the sum takes half as many steps.
        let (low, high) = split_in_halves(&hash.to_bytes());
        let low = HalfWidthScalar::from_bytes(low);
        let high = HalfWidthScalar::from_bytes(high);
        let sum = EdwardsPoint::vartime_triple_scalar_mul_basepoint(
            &low, &self.low, &high, &self.high, &scalar,
        );
        let is_local = |point: EdwardsPoint| (sum - point).is_small_order();
        sum.compress() == point || point.decompress().is_some_and(is_local)
    }

    /// Returns the terms of the verification equation, or `None` if `signature` contains no
    /// canonical scalar.
    fn equation_terms(&self, message: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> Option<Terms> {
        let (point, scalar) = split_in_halves(signature);
        let scalar = Option::from(Scalar::from_canonical_bytes(scalar))?;
        let hash = Sha512::new().chain_update(point).chain_update(self.bytes);
        let hash = hash.chain_update(message).finalize().into();
        let hash = Scalar::from_bytes_mod_order_wide(&hash);
        Some(Terms { point: CompressedEdwardsY(point), scalar, hash })
    }
}

/// The terms `R`, `s` and `k` of Ed25519's verification equation (RFC 8032).
struct Terms {
    point: CompressedEdwardsY,
    scalar: Scalar,
    hash: Scalar,
}

/// A message with a signature by the owner of a key.
pub(super) struct SignedMessage<'s> {
    pub key: &'s PreparedKey,
    pub message: Vec<u8>,
    pub signature: &'s [u8; SIGNATURE_BYTES],
}

/// Returns whether all signatures in `batch` are valid. For sixteen signatures, this takes little
/// more than half as long as checking them one by one.
///
/// It adds up the equations, each multiplied by a different number. If an equation does not hold,
/// the sum does not either, except for one in 2^128 choices of the numbers. The numbers are derived
/// from everything that is checked, so an attacker cannot choose signatures to fit them.
pub(super) fn verify_batch(batch: &[SignedMessage<'_>]) -> bool {
    if let [SignedMessage { key, message, signature }] = batch {
        return key.is_valid_signature(message, signature);
    }
    let terms = batch.iter().map(|SignedMessage { key, message, signature }| {
        let Terms { point, scalar, hash } = key.equation_terms(message, signature)?;
        Some((point.decompress()?, scalar, hash, key.low))
    });
    let Some(terms) = terms.collect::<Option<Vec<_>>>() else { return false };
    let seed = terms.iter().fold(Sha256::new(), |seed, (_, scalar, hash, _)| {
        // The hash covers the point, the key and the message.
        seed.chain_update(scalar.as_bytes()).chain_update(hash.as_bytes())
    });
    let mut of_base = Scalar::ZERO;
    let mut scalars = Vec::new();
    let mut points = Vec::new();
    for (number, (point, scalar, hash, key)) in (0_u64..).zip(terms) {
        let factor = seed.clone().chain_update(number.to_be_bytes()).finalize();
        let factor = factor.first_chunk().expect("a hash is longer");
        let factor = Scalar::from(u128::from_be_bytes(*factor));
        of_base += factor * scalar;
        scalars.extend([factor, factor * hash]);
        points.extend([-point, key]);
    }
    scalars.push(of_base);
    points.push(ED25519_BASEPOINT_POINT);
    EdwardsPoint::vartime_multiscalar_mul(scalars, points).is_small_order()
}

/// Splits `bytes` into their first and second half.
fn split_in_halves<const ALL: usize, const HALF: usize>(
    bytes: &[u8; ALL],
) -> ([u8; HALF], [u8; HALF]) {
    const { assert!(ALL == 2 * HALF) };
    let both = bytes.first_chunk().zip(bytes.last_chunk());
    both.map(|(first, second)| (*first, *second)).expect("half of the bytes are fewer")
}
