//! Stubs for the key types in a build without signatures, where nothing can be signed or verified.

use evc_runtime::signed::{HASH_BYTES, SALT_BYTES, SIGNATURE_BYTES};

/// An uninhabited stub for a private key.
pub(super) enum PrivateKey {}

impl PrivateKey {
    pub fn from_pem(_text: &str) -> Result<Self, String> {
        Err("this program was built without signatures".to_owned())
    }

    pub fn to_pem(&self) -> Result<String, String> {
        match *self {}
    }

    pub fn public_key_bytes(&self) -> [u8; 32] {
        match *self {}
    }

    pub fn salt(&self, _content: &[u8; HASH_BYTES]) -> [u8; SALT_BYTES] {
        match *self {}
    }

    pub fn sign(&self, _bytes: &[u8]) -> [u8; SIGNATURE_BYTES] {
        match *self {}
    }
}

/// An uninhabited stub for a public key.
pub(super) enum PreparedKey {}

impl PreparedKey {
    pub fn new(_bytes: &[u8; 32]) -> Option<Self> {
        None
    }

    pub fn is_valid_signature(&self, _bytes: &[u8], _signature: &[u8; SIGNATURE_BYTES]) -> bool {
        match *self {}
    }
}

/// A message with a signature by the owner of a key.
pub(super) struct SignedMessage<'s> {
    pub key: &'s PreparedKey,
    pub message: Vec<u8>,
    pub signature: &'s [u8; SIGNATURE_BYTES],
}

/// Returns whether all signatures in `batch` are valid.
pub(super) fn verify_batch(batch: &[SignedMessage<'_>]) -> bool {
    batch
        .iter()
        .all(|SignedMessage { key, message, signature }| key.is_valid_signature(message, signature))
}
