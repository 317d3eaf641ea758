//! Request identifiers, and the replies that members keep for retries.
//!
//! An index means nothing in another cluster, such as the one after a restore. So a random key has
//! three parts: 24 bits of [`MARK`], 24 bits of the cluster ID, and 80 random bits. Version 0.1.1
//! makes keys that are all random, and takes a marked key like any other.

use std::fmt::{self, Display};
use std::str::FromStr;

use evc_net::handshake::MessageId;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::nesting;

/// The beginning of a key that names its cluster.
const MARK: u128 = 0xe7_c1d5;
const CLUSTER_BITS: u32 = 24;
const RANDOM_BITS: u32 = 80;

/// An index that no cluster reaches. In an item, `u64::MAX` stands for no index.
const UNREACHABLE: u64 = u64::MAX - 1;

/// The bits that all random keys of a cluster begin with.
fn prefix(cluster: u64) -> u128 {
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

    /// A random identifier for a request that follows the command with this index in a cluster.
    pub(crate) fn random(cluster: u64, after: u64) -> Self {
        let half = || u128::from(MessageId::begin().run);
        let random = (half() << 64 | half()) % (1 << RANDOM_BITS);
        Self { key: prefix(cluster) << RANDOM_BITS | random, after: Some(after) }
    }

    /// Whether it names the cluster that has made it.
    pub(crate) fn has_cluster(self) -> bool {
        self.after.is_some() && self.key >> (CLUSTER_BITS + RANDOM_BITS) == MARK
    }

    /// The identifier as a member of a cluster proposes it. One of another cluster gets an index in
    /// the future, so that the ledgers of all releases either know the request or refuse it.
    pub(crate) fn in_cluster(self, cluster: u64) -> Self {
        let is_foreign = self.has_cluster() && self.key >> RANDOM_BITS != prefix(cluster);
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
