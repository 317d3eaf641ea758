//! The identity of a member: its name and its cluster, in the file `member.json` of its folder.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use evc_runtime::Loc;
use evc_store::fs;
use serde::{Deserialize, Serialize};

use crate::base::error::{Failure, Irreparable};
use crate::base::files::{self, corruption_error, if_found};
use crate::batch::hash64;
use crate::storage::snapshot::Header;

/// The format version of all files in a member's folder, except for the node's files.
///
/// In format 1, `member.json` lacks `backup`, `founding` and the checksum. Also, a crash could
/// remove fetched commands from the archive after the state machine had stored them on its own
/// disk.
pub(crate) const FORMAT: u32 = 2;

/// The facts about a member that never change once it belongs to a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub format: u32,
    /// The name of the member's location.
    pub name: String,
    /// The founders of the cluster. The list is empty for a member that has joined.
    pub founders: Vec<String>,
    /// The position of the backup with which the founders began, or 0.
    pub inherited: u64,
    /// The path of the backup that the member has restored. Format 1 lacks this field.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<String>,
    /// The [hash of the founders and the backup](founding_hash); 0 for a member that has joined.
    #[serde(default)]
    pub founding: u64,
    /// The [cluster ID](Self::cluster_id). It is 0 until the member has met all founders, or
    /// another member has added it. In a cluster that was founded with format 1, it equals
    /// `founding`.
    pub cluster: u64,
    /// Whether the member's node has created a data folder.
    pub has_run: bool,
}

/// The content of `member.json`.
#[derive(Serialize, Deserialize)]
struct Checksummed {
    #[serde(flatten)]
    identity: Identity,
    /// The CRC-32 of the other fields, serialised as JSON without whitespace.
    checksum: Option<u32>,
}

/// The part of the file that all formats have.
#[derive(Deserialize)]
struct Format {
    format: u32,
}

/// Returns the path of `member.json` in a member's `folder`.
pub(crate) fn path(folder: &Path) -> PathBuf {
    folder.join("member.json")
}

/// Hashes the names of the `founders` and the header of their `backup`. Founders compare this hash
/// to check that they start from the same list and the same backup.
pub(crate) fn founding_hash(founders: &[String], backup: Option<Header>) -> u64 {
    let mut bytes = founders.join("\n").into_bytes();
    bytes.extend(backup.into_iter().flat_map(Header::to_bytes));
    hash64(&bytes)
}

impl Identity {
    pub fn loc(&self) -> Loc {
        Loc::new(&self.name)
    }

    pub fn is_founder(&self) -> bool {
        !self.founders.is_empty()
    }

    /// Returns whether the member has founded its cluster from a backup.
    pub fn is_restored(&self) -> bool {
        self.is_founder() && self.founding != founding_hash(&self.founders, None)
    }

    /// Computes the cluster ID from the run IDs of the founders. A run ID is a random number that
    /// identifies a node's data folder. So a cluster that is founded again with the same names gets
    /// a different ID.
    pub fn cluster_id(runs: &BTreeMap<Loc, u64>) -> u64 {
        let mut runs: Vec<u64> = runs.values().copied().collect();
        runs.sort_unstable();
        hash64(&runs.into_iter().flat_map(u64::to_be_bytes).collect::<Vec<_>>())
    }

    fn checksum(&self) -> io::Result<u32> {
        Ok(crc32fast::hash(&serde_json::to_vec(self)?))
    }

    /// Reads the identity in a member's `folder`, or returns `None` if there is no such file.
    pub fn read(folder: &Path) -> Result<Option<Self>, Failure> {
        let bytes = if_found(fs::read(&path(folder)));
        let read = bytes.and_then(|bytes| bytes.as_deref().map(Self::parse).transpose());
        read.map_err(Failure::for_irreplaceable_file(path(folder)))
    }

    /// Parses the content of `member.json`. Fails if the checksum is wrong or the format is too
    /// new.
    fn parse(bytes: &[u8]) -> io::Result<Self> {
        let malformed = |error| corruption_error(format!("it is damaged: {error}"));
        let Format { format } = serde_json::from_slice(bytes).map_err(malformed)?;
        if format > FORMAT {
            return Err(io::Error::other(Irreparable(format!(
                "expected a format up to {FORMAT}, found {format}; use the newer program that has \
                 written it"
            ))));
        }
        let Checksummed { identity, checksum } =
            serde_json::from_slice(bytes).map_err(malformed)?;
        match checksum {
            None if format == 1 => {
                let founding = if identity.is_founder() { identity.cluster } else { 0 };
                Ok(Self { founding, ..identity })
            }
            Some(checksum) if checksum == identity.checksum()? => Ok(identity),
            None | Some(_) => Err(corruption_error("it is damaged: its checksum is wrong")),
        }
    }

    /// Replaces the identity in a member's folder.
    pub fn write(&self, folder: &Path) -> Result<(), Failure> {
        let path = path(folder);
        let write = || -> io::Result<()> {
            let checked = Checksummed { identity: self.clone(), checksum: Some(self.checksum()?) };
            files::replace_atomically(&path, &serde_json::to_string_pretty(&checked)?)
        };
        write().map_err(Failure::for_file(&path))
    }
}
