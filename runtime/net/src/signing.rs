//! Signatures of single messages, which prove the sender, and of values inside them.
//!
//! `m'sign` sends a message with an Ed25519 signature (RFC 8032) by the private key of the sending
//! location. The table `[signers]` of the configuration contains the public keys, and `m'verify`
//! recognises a message exactly if it has a valid signature of its sender. The payload of its
//! [frame](crate::frame) is longer than that of other messages:
//!
//! ```text
//! offset  bytes  what
//!      0      2  0x80 0: no message begins so, because that is no number of one
//!      2      n  the message in the encoding of `evc_runtime::wire`
//!    2+n     64  signature
//! ```
//!
//! These bytes are signed:
//!
//! ```text
//! offset  bytes  what
//!      0     22  the characters `evml signed message v1`
//!     22     16  fingerprint of the messages of the connection, big-endian
//!     38      1  length n of the next name
//!     39      n  name of the location that sends, UTF-8
//!   39+n      1  length m of the next name
//!   40+n      m  name of the location it sends to, UTF-8
//! 40+n+m         the message in the encoding of `evc_runtime::wire`
//! ```
//!
//! So a signature is valid for one destination, specification and sender. Anyone who has seen a
//! signed message can send it again to the same location: networks may duplicate messages, and
//! specifications have to tolerate that.
//!
//! An invalid signature is a [rejection](crate::observe::Rejection): the message is not delivered,
//! and its connection is closed. A message *inside* a message has no signature, but values in it
//! may. Signatures need the cargo feature `signing`; without it, a configuration with `[signers]`
//! is refused.

#[cfg(feature = "signing")]
mod keys;
#[cfg(not(feature = "signing"))]
#[path = "signing/absent.rs"]
mod keys;
pub(crate) mod scopes;
mod tree;
pub(crate) mod unverified;
pub(crate) mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Arc, OnceLock};

use evc_runtime::signed::SIGNATURE_BYTES;
use evc_runtime::signed_types::SignedTypes;
use evc_runtime::{Loc, Schema};

use crate::config::{self, Config, ConfigError, Problem, PublicKey, file_name};
use crate::frame::push_name;
use keys::{PreparedKey, PrivateKey};
use scopes::{EVERY_VERSION, Scopes};
use values::ValueVerification;

/// The first two bytes of a signed message's payload.
const MARK: [u8; 2] = [0x80, 0];

/// A prefix of the signed bytes, so that signatures for other purposes are not valid here.
const PURPOSE: &[u8; 22] = b"evml signed message v1";

/// The reason why a signed message is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignatureError {
    /// The configuration has no key of the sender.
    #[error("a message is signed as from `{0}`, which has no key in [signers]")]
    Unknown(Loc),
    /// The signature was not made by the sender, or was made for another destination or
    /// specification.
    #[error("a message has an invalid signature: `{0}` did not sign it")]
    False(Loc),
    /// The configuration has no key of the location that signed a value.
    #[error("a value is signed by `{0}`, which has no key in [signers]")]
    UnknownSigner(Loc),
    /// A signed value comes without a signature.
    #[error("a value of `{0}` has no signature")]
    Unproven(Loc),
    /// The signature of a value was not made by its signer, or was made for another value, type or
    /// specification.
    #[error("a value has an invalid signature: `{0}` did not sign it")]
    Forged(Loc),
}

/// Returns the bytes that the signature of `message` from `from` to `to` covers.
fn message_bytes_to_sign(fingerprint: u128, from: Loc, to: Loc, message: &[u8]) -> Vec<u8> {
    let mut bytes = PURPOSE.to_vec();
    bytes.extend(fingerprint.to_be_bytes());
    push_name(&mut bytes, from);
    push_name(&mut bytes, to);
    bytes.extend_from_slice(message);
    bytes
}

/// The signing key of a location.
pub(crate) struct Signer {
    at: Loc,
    fingerprint: u128,
    private_key: PrivateKey,
}

impl Signer {
    /// Loads the signing key of the location `at`, for messages with this `fingerprint`. Returns
    /// `None` if `at` does not sign.
    ///
    /// # Errors
    /// If its private key cannot be read, or is not that of the public key in the configuration.
    pub fn load(config: &Config, at: Loc, fingerprint: u128) -> Result<Option<Self>, ConfigError> {
        let Some(public) = config.signers.iter().find(|signer| signer.loc == at) else {
            return Ok(None);
        };
        let path = config::of(&config.keys, &file_name(at));
        let private_key = read_private_key(&path)?;
        if private_key.public_key_bytes() != public.bytes {
            let problem = format!("its public key is not the one of `{at}` in [signers]");
            return Err(ConfigError::Key { path: path.display().to_string(), problem });
        }
        Ok(Some(Self { at, fingerprint, private_key }))
    }

    /// Appends to `out` the payload of a signed message for the location `to`. `encode` appends the
    /// message itself.
    pub fn sign_message(&self, to: Loc, out: &mut Vec<u8>, encode: impl FnOnce(&mut Vec<u8>)) {
        self.sign_message_for(self.fingerprint, to, out, encode);
    }

    /// Appends to `out` the payload of a signed message for `to`, signed for the version whose
    /// messages have this `fingerprint`.
    pub fn sign_message_for(
        &self,
        fingerprint: u128,
        to: Loc,
        out: &mut Vec<u8>,
        encode: impl FnOnce(&mut Vec<u8>),
    ) {
        out.extend(MARK);
        let start = out.len();
        encode(out);
        let message = out.get(start..).unwrap_or_default();
        let signature =
            self.private_key.sign(&message_bytes_to_sign(fingerprint, self.at, to, message));
        out.extend(signature);
    }
}

/// Splits `payload` into the message and its signature, if it is signed.
#[inline]
pub(crate) fn split_signed(payload: &[u8]) -> Option<(&[u8], &[u8; SIGNATURE_BYTES])> {
    payload.strip_prefix(&MARK)?.split_last_chunk()
}

/// The signing key of a client, which is read when it is needed: clients that never sign have none.
pub(crate) struct LazySigner {
    config: Config,
    at: Loc,
    fingerprint: u128,
    signer: OnceLock<Signer>,
}

impl LazySigner {
    /// Creates a handle to the key of the location `at` for messages with this `fingerprint`,
    /// without reading the key yet.
    pub fn new(config: &Config, at: Loc, fingerprint: u128) -> Self {
        Self { config: config.clone(), at, fingerprint, signer: OnceLock::new() }
    }

    /// Returns the key, and reads it on first use.
    ///
    /// # Errors
    /// If the location does not sign, or its key cannot be used.
    pub fn get(&self) -> Result<&Signer, ConfigError> {
        if let Some(signer) = self.signer.get() {
            return Ok(signer);
        }
        let signer = Signer::load(&self.config, self.at, self.fingerprint)?;
        let missing_key = || ConfigError::NoSigner { file: self.config.file.clone(), loc: self.at };
        let signer = signer.ok_or_else(missing_key)?;
        Ok(self.signer.get_or_init(|| signer))
    }
}

/// Signs the signed values in the initial message `msg`, each with the key of the client that is
/// its signer.
///
/// # Errors
/// If a client does not sign, or its private key cannot be used here.
pub(crate) fn sign_initial_message<S: Schema>(
    config: &Config,
    schema: &S,
    msg: &S::Msg,
) -> Result<(), ConfigError> {
    let mut signers = BTreeSet::new();
    schema.each_signed(msg, &mut |value, _| {
        signers.insert(*value.signer());
    });
    for at in signers {
        let signer = LazySigner::new(config, at, schema.fingerprint());
        signer.get()?.sign_own_values(EVERY_VERSION, schema, msg);
    }
    Ok(())
}

fn read_private_key(path: &Path) -> Result<PrivateKey, ConfigError> {
    let failed = |problem| ConfigError::Key { path: path.display().to_string(), problem };
    let text = config::read_text(path).map_err(|error| failed(error.to_string()))?;
    PrivateKey::from_pem(&text).map_err(failed)
}

/// Reads the private key in the file at `path`, and returns its public key.
///
/// # Errors
/// If the file cannot be read or contains no Ed25519 private key.
pub fn public_key(path: &Path) -> Result<[u8; 32], ConfigError> {
    read_private_key(path).map(|private_key| private_key.public_key_bytes())
}

/// Re-encodes the Ed25519 private key in the PEM `text` in a form that all common tools can read.
///
/// # Errors
/// If the text contains no such key.
pub fn portable(text: &str) -> Result<String, String> {
    PrivateKey::from_pem(text)?.to_pem()
}

/// The public keys of all locations, and a cache of the value signatures that were found valid. The
/// nodes of a program share them.
pub(crate) struct PublicKeys {
    pub scopes: Scopes,
    known: BTreeMap<Loc, PreparedKey>,
    types: SignedTypes,
    values: ValueVerification,
}

impl PublicKeys {
    /// Loads the public keys of `config`, for the messages of `schema`.
    ///
    /// # Errors
    /// If a public key is invalid, or this program was built without signatures.
    pub fn from_config(config: &Config, schema: &impl Schema) -> Result<Arc<Self>, ConfigError> {
        if cfg!(not(feature = "signing")) && !config.signers.is_empty() {
            return Err(ConfigError::WithoutSigning { file: config.file.clone() });
        }
        let key = |PublicKey { loc, bytes, line }: &PublicKey| {
            let problem = || Problem::PublicKey(loc.name().to_owned());
            let key = PreparedKey::new(bytes).ok_or_else(|| config.at(*line, problem()));
            key.map(|key| (*loc, key))
        };
        let known = config.signers.iter().map(key).collect::<Result<_, _>>()?;
        Ok(Arc::new(Self {
            scopes: Scopes::new(schema.fingerprint()),
            known,
            types: SignedTypes::of(schema),
            values: ValueVerification::new(),
        }))
    }
}

/// Verifies signatures at one location.
pub(crate) struct Verifier {
    at: Loc,
    pub keys: Arc<PublicKeys>,
}

impl Verifier {
    /// Creates a verifier for the location `at`.
    pub fn new(at: Loc, keys: Arc<PublicKeys>) -> Self {
        Self { at, keys }
    }

    /// Checks the `signature` of a `message` that `from` sent on a connection with this
    /// `fingerprint`.
    ///
    /// # Errors
    /// If `from` did not make the signature.
    pub fn check_message(
        &self,
        fingerprint: u128,
        from: Loc,
        message: &[u8],
        signature: &[u8; SIGNATURE_BYTES],
    ) -> Result<(), SignatureError> {
        let key = self.keys.known.get(&from).ok_or(SignatureError::Unknown(from))?;
        if key.is_valid_signature(
            &message_bytes_to_sign(fingerprint, from, self.at, message),
            signature,
        ) {
            Ok(())
        } else {
            Err(SignatureError::False(from))
        }
    }
}
