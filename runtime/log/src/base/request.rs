//! Request identifiers, and the replies that members keep for retries.
//!
//! An index means nothing in another cluster, such as a cluster restored from a backup. So a random
//! key identifies its cluster. It has three parts: 24 bits of [`MARK`], 24 bits of the cluster ID,
//! and 80 random bits. The keys that version 0.1.1 has stored are fully random.

use std::fmt::{self, Display};
use std::str::FromStr;

use evc_net::handshake::MessageId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::base::nesting;

/// The first bits of a key that identifies its cluster.
const MARK: u128 = 0xe7_c1d5;
const CLUSTER_BITS: u32 = 24;
const RANDOM_BITS: u32 = 80;

/// An index that no cluster reaches. It is not `u64::MAX`, which means "no index" in an item.
const UNREACHABLE: u64 = u64::MAX - 1;

/// Returns the bits with which all random keys of `cluster` begin.
fn key_prefix(cluster: u64) -> u128 {
    MARK << CLUSTER_BITS | u128::from(cluster >> (u64::BITS - CLUSTER_BITS))
}

/// The identifier of a request, which all its attempts pass to
/// [`Log::propose_once`](crate::Log::propose_once). A client can keep it as text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct RequestId {
    pub(crate) key: u128,
    /// The index of a command that was applied before the first attempt, if one is known.
    pub(crate) after: Option<u64>,
}

/// The error for a string that is not a valid [`RequestId`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected a request identifier as a member has printed it, found `{0}`")]
pub struct ParseRequestIdError(String);

impl RequestId {
    /// Derives an identifier from a unique `key` that a client has chosen, such as a UUID.
    ///
    /// Such an identifier does not record when it was created. So if the members have
    /// [forgotten](crate::Settings::requests_max) its request, they treat a retry as a new request.
    /// Identifiers from [`Log::request_id`](crate::Log::request_id) do not have this weakness.
    pub fn from_key(key: impl AsRef<[u8]>) -> Self {
        let digest = Sha256::digest(key);
        let key = u128::from_be_bytes(*digest.first_chunk().expect("a digest has 32 bytes"));
        Self { key, after: None }
    }

    /// Generates a random identifier for a request that is made in `cluster` after the command with
    /// index `after`.
    pub(crate) fn random(cluster: u64, after: u64) -> Self {
        let half = || u128::from(MessageId::begin().run);
        let random = (half() << 64 | half()) % (1 << RANDOM_BITS);
        Self { key: key_prefix(cluster) << RANDOM_BITS | random, after: Some(after) }
    }

    /// Returns whether the identifier records the cluster that created it.
    pub(crate) fn has_cluster(self) -> bool {
        self.after.is_some() && self.key >> (CLUSTER_BITS + RANDOM_BITS) == MARK
    }

    /// Returns the identifier as a member of `cluster` must propose it. An identifier from another
    /// cluster is given an unreachable index, so that the ledgers of all releases either recognise
    /// the request as a duplicate or reject it.
    pub(crate) fn adapted_to_cluster(self, cluster: u64) -> Self {
        let is_foreign = self.has_cluster() && self.key >> RANDOM_BITS != key_prefix(cluster);
        if is_foreign { Self { after: Some(UNREACHABLE), ..self } } else { self }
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
    /// Members keep no replies.
    pub const DROPPED: Self = Self { encode: |_| None, decode: |_| None };
}

impl<R: Serialize + DeserializeOwned + PartialEq> Replies<R> {
    /// Members keep the last 16 MiB of replies, and include them in snapshots. They drop a reply
    /// that encoding would change, such as `Some(())`, or that is [too
    /// deep](crate::COMMAND_DEPTH_MAX).
    pub const KEPT: Self = Self {
        encode: |reply| {
            let bytes = nesting::encode_with_depth_limit(reply).ok()?;
            (rmp_serde::from_slice::<R>(&bytes).ok()? == *reply).then_some(bytes)
        },
        decode: |bytes| rmp_serde::from_slice(bytes).ok(),
    };
}
