//! Request identifiers, and the replies that members keep for retries.

use std::fmt::{self, Display};
use std::str::FromStr;

use evc_net::handshake::MessageId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::nesting;

/// The identifier of a request, which all its attempts pass to
/// [`Log::propose_once`](crate::Log::propose_once). A client can keep it as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct RequestId {
    pub(crate) key: u128,
    /// The index of a command that was applied before the first attempt, if one is known.
    pub(crate) after: Option<u64>,
}

/// The error for a text that is no [`RequestId`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected a request identifier as a member has printed it, found `{0}`")]
pub struct ParseRequestIdError(String);

impl RequestId {
    /// The identifier for a unique key that a client has chosen, such as a UUID.
    ///
    /// It has no age. So if the members have [forgotten](crate::Settings::requests_max) its
    /// request, they take a retry for a new one. [`Log::request_id`](crate::Log::request_id) has no
    /// such gap.
    pub fn from_key(key: impl AsRef<[u8]>) -> Self {
        let digest = Sha256::digest(key);
        let key = u128::from_be_bytes(*digest.first_chunk().expect("a digest has 32 bytes"));
        Self { key, after: None }
    }

    /// A random identifier for a request that follows the command with this index.
    pub(crate) fn random(after: u64) -> Self {
        let half = || u128::from(MessageId::begin().run);
        Self { key: half() << 64 | half(), after: Some(after) }
    }
}

impl Display for RequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:032x}", self.key)?;
        self.after.map_or(Ok(()), |after| write!(f, "-{after}"))
    }
}

impl FromStr for RequestId {
    type Err = ParseRequestIdError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = || {
            let (key, rest) = text.split_at_checked(32)?;
            let after = match rest {
                "" => None,
                _ => Some(rest.strip_prefix('-')?.parse().ok()?),
            };
            Some(Self { key: u128::from_str_radix(key, 16).ok()?, after })
        };
        parse().ok_or_else(|| ParseRequestIdError(text.to_owned()))
    }
}

impl From<RequestId> for String {
    fn from(id: RequestId) -> Self {
        id.to_string()
    }
}

impl TryFrom<String> for RequestId {
    type Error = ParseRequestIdError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

/// Whether members keep the replies `R` of requests, to answer retries with them. A retry without
/// a kept reply gets [`AlreadyApplied`](crate::CallError::AlreadyApplied).
#[derive(Debug)]
pub struct Replies<R> {
    pub(crate) encode: fn(&R) -> Option<Vec<u8>>,
    pub(crate) decode: fn(&[u8]) -> Option<R>,
}

impl<R> Replies<R> {
    /// They keep none.
    pub const DROPPED: Self = Self { encode: |_| None, decode: |_| None };
}

impl<R: Serialize + DeserializeOwned + PartialEq> Replies<R> {
    /// They keep the last 16 MiB of replies, also in snapshots. They drop a reply that its
    /// encoding would change, such as `Some(())`, or that is [too deep](crate::COMMAND_DEPTH_MAX).
    pub const KEPT: Self = Self {
        encode: |reply| {
            let bytes = nesting::encode(reply).ok()?;
            (rmp_serde::from_slice::<R>(&bytes).ok()? == *reply).then_some(bytes)
        },
        decode: |bytes| rmp_serde::from_slice(bytes).ok(),
    };
}
