//! Which signatures are accepted.

use curve25519_dalek::constants::EIGHT_TORSION;
use ed25519_dalek::Signature;

use super::*;

/// The rule of RFC 8032, as it stands there.
fn is_right(key: &VerifyingKey, message: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> bool {
    let (point, scalar) = split_in_halves(signature);
    let Some(scalar) = Option::<Scalar>::from(Scalar::from_canonical_bytes(scalar)) else {
        return false;
    };
    let hash = Sha512::new().chain_update(point).chain_update(key).chain_update(message);
    let hash = Scalar::from_bytes_mod_order_wide(&hash.finalize().into());
    let Some(point) = CompressedEdwardsY(point).decompress() else { return false };
    let eight = Scalar::from(8_u8);
    EdwardsPoint::mul_base(&scalar) * eight == (point + key.to_edwards() * hash) * eight
}

/// Whether a signature is accepted: alone, and together with many others.
fn accepts(key: &VerifyingKey, message: &[u8], signature: &[u8; SIGNATURE_BYTES]) -> bool {
    let prepared = PreparedKey::new(key.as_bytes()).expect("it is a key");
    let alone = prepared.is_valid_signature(message, signature);
    assert_eq!(alone, is_right(key, message, signature), "{signature:?}");
    let secret = SigningKey::from_bytes(&[8; 32]);
    let other = b"another text";
    let right = PreparedKey::new(secret.verifying_key().as_bytes()).expect("it is a key");
    let valid = secret.sign(other).to_bytes();
    for place in 0..3 {
        let mut all: Vec<_> = (0..3)
            .map(|_| SignedMessage { key: &right, message: other.to_vec(), signature: &valid })
            .collect();
        all.insert(place, SignedMessage { key: &prepared, message: message.to_vec(), signature });
        assert_eq!(verify_batch(&all), alone, "{signature:?}");
    }
    alone
}

#[test]
fn only_signatures_of_the_message_are_accepted() {
    let key = SigningKey::from_bytes(&[7; 32]);
    let public = key.verifying_key();
    for text in [&b""[..], b"text", &[0; 300]] {
        let signature = key.sign(text).to_bytes();
        assert!(accepts(&public, text, &signature));
        assert!(!accepts(&public, b"other", &signature));
        for place in 0..SIGNATURE_BYTES {
            let mut other = signature;
            other[place] ^= 1 << (place % 8);
            assert!(!accepts(&public, text, &other));
        }
    }
    assert!(verify_batch(&[]));
}

/// Two wrong signatures whose errors add up to nothing.
#[test]
fn errors_do_not_cancel_out() {
    let key = SigningKey::from_bytes(&[7; 32]);
    let prepared = PreparedKey::new(key.verifying_key().as_bytes()).expect("it is a key");
    let shifted = |by: Scalar| {
        let mut signature = key.sign(b"text").to_bytes();
        let (_, scalar): ([u8; 32], _) = split_in_halves(&signature);
        let scalar = Scalar::from_canonical_bytes(scalar).expect("it is one") + by;
        signature[32..].copy_from_slice(scalar.as_bytes());
        signature
    };
    let signatures = [shifted(Scalar::ONE), shifted(-Scalar::ONE)];
    let statement =
        |signature| SignedMessage { key: &prepared, message: b"text".to_vec(), signature };
    assert!(!verify_batch(&signatures.each_ref().map(statement)));
}

/// Keys and signatures need not be multiples of the base point: the owner of a key can add a point
/// of small order to either. All nodes have to agree on such signatures, too.
#[test]
fn points_of_small_order_change_nothing() {
    let secret = Scalar::from(12_345_u32);
    let random = Scalar::from(67_890_u32);
    for (number, small) in (0_u8..8).flat_map(|number| EIGHT_TORSION.map(|small| (number, small))) {
        for (to_key, to_signature) in [(small, EIGHT_TORSION[0]), (EIGHT_TORSION[0], small)] {
            let key = VerifyingKey::from(EdwardsPoint::mul_base(&secret) + to_key);
            let point = (EdwardsPoint::mul_base(&random) + to_signature).compress().to_bytes();
            let hash = Sha512::new().chain_update(point).chain_update(key).chain_update([number]);
            let hash = Scalar::from_bytes_mod_order_wide(&hash.finalize().into());
            let signature = Signature::from_components(point, (random + hash * secret).to_bytes());
            assert!(accepts(&key, &[number], &signature.to_bytes()));
            assert!(!accepts(&key, &[number + 1], &signature.to_bytes()));
        }
    }
}

#[test]
fn keys_for_which_anyone_can_sign_are_refused() {
    for weak in EIGHT_TORSION {
        assert!(PreparedKey::new(weak.compress().as_bytes()).is_none());
    }
    let key = SigningKey::from_bytes(&[7; 32]).verifying_key();
    assert!(PreparedKey::new(key.as_bytes()).is_some());
}
