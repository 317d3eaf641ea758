//! The identity of a member: its name and its cluster, in the file `member.json` of its folder.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use evc_runtime::Loc;
use evc_store::fs;
use serde::{Deserialize, Serialize};

use crate::batch::hash64;
use crate::error::{Failure, Irreparable};
use crate::files::{self, damaged, if_found};
use crate::snapshot::Header;

/// The version of all files in a member's folder, apart from those of its node.
///
/// In format 1, `member.json` lacks `backup`, `founding` and the checksum. Also, a crash could
/// remove fetched commands from the archive after the state machine had stored them on its own
/// disk.
pub(crate) const FORMAT: u32 = 2;

/// The facts about a member that never change once it belongs to a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Identity {
    pub format: u32,
    /// The name of its location.
    pub name: String,
    /// The founders of its cluster; none for a member that has joined.
    pub founders: Vec<String>,
    /// The position of the backup with which the founders began, or 0.
    pub inherited: u64,
    /// The path from which the member has restored that backup. Format 1 lacks it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<String>,
    /// The [hash of the founders and the backup](founding_hash); 0 for a member that has joined.
    #[serde(default)]
    pub founding: u64,
    /// The [cluster ID](Self::cluster_id). It is 0 until the member has met all founders, or
    /// another member has added it. In a cluster that was founded with format 1, it equals
    /// `founding`.
    pub cluster: u64,
    /// Whether its node has created a data folder.
    pub has_run: bool,
}

/// The content of the file.
#[derive(Serialize, Deserialize)]
struct Checksummed {
    #[serde(flatten)]
    identity: Identity,
    /// The CRC-32 of the other fields, as JSON without blanks.
    checksum: Option<u32>,
}

/// The part of the file that all formats have.
#[derive(Deserialize)]
struct Format {
    format: u32,
}

/// The path of the identity in a member's folder.
pub(crate) fn path(folder: &Path) -> PathBuf {
    folder.join("member.json")
}

/// The hash that founders compare to check that they have the same founders and the same backup.
pub(crate) fn founding_hash(founders: &[String], backup: Option<Header>) -> u64 {
    let mut bytes = founders.join("\n").into_bytes();
    bytes.extend(backup.into_iter().flat_map(Header::bytes));
    hash64(&bytes)
}

impl Identity {
    pub fn loc(&self) -> Loc {
        Loc::new(&self.name)
    }

    pub fn is_founder(&self) -> bool {
        !self.founders.is_empty()
    }

    /// The cluster ID, computed from the run IDs of the founders. A run ID is a random number that
    /// identifies a node's data folder. So a cluster that is founded again with the same names gets
    /// another ID.
    pub fn cluster_id(runs: &BTreeMap<Loc, u64>) -> u64 {
        let mut runs: Vec<u64> = runs.values().copied().collect();
        runs.sort_unstable();
        hash64(&runs.into_iter().flat_map(u64::to_be_bytes).collect::<Vec<_>>())
    }

    fn checksum(&self) -> io::Result<u32> {
        Ok(crc32fast::hash(&serde_json::to_vec(self)?))
    }

    /// The identity in a member's folder, if there is one.
    pub fn read(folder: &Path) -> Result<Option<Self>, Failure> {
        let bytes = if_found(fs::read(&path(folder)));
        let read = bytes.and_then(|bytes| bytes.as_deref().map(Self::parse).transpose());
        read.map_err(Failure::of_unique_file(path(folder)))
    }

    fn parse(bytes: &[u8]) -> io::Result<Self> {
        let malformed = |error| damaged(format!("it is damaged: {error}"));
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
            None | Some(_) => Err(damaged("it is damaged: its checksum is wrong")),
        }
    }

    /// Replaces the identity in a member's folder.
    pub fn write(&self, folder: &Path) -> Result<(), Failure> {
        let path = path(folder);
        let write = || -> io::Result<()> {
            let checked = Checksummed { identity: self.clone(), checksum: Some(self.checksum()?) };
            files::replace(&path, &serde_json::to_string_pretty(&checked)?)
        };
        write().map_err(Failure::of_file(&path))
    }
}
