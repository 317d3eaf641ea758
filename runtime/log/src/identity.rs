//! The identity of a member: its name and its cluster, in the file `member.json` of its folder.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use evc_runtime::Loc;
use serde::{Deserialize, Serialize};

use crate::batch::tag;
use crate::error::Failure;
use crate::files::{self, damaged, if_found};
use crate::snapshot::Head;

/// The version of all files in a member's folder, apart from those of its node.
///
/// In format 1, `member.json` lacks `backup`, `founding` and the checksum, and a state machine with
/// a disk of its own may have fetched commands that the archive has lost in a crash.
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
    /// The path at which the member has found that backup; format 1 does not have it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<String>,
    /// The [number of the founding](founding); 0 for a member that has joined.
    #[serde(default)]
    pub founding: u64,
    /// The [number of its cluster](Self::cluster_of); 0 until it has met all founders, or a member
    /// has added it. In a cluster that was founded with format 1, it is that of the founding.
    pub cluster: u64,
    /// Whether its node has made a folder.
    pub has_run: bool,
}

/// The content of the file.
#[derive(Serialize, Deserialize)]
struct Checked {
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

/// The number by which founders make sure that they have the same names and the same backup.
pub(crate) fn founding(founders: &[String], backup: Option<Head>) -> u64 {
    let mut bytes = founders.join("\n").into_bytes();
    bytes.extend(backup.into_iter().flat_map(Head::bytes));
    tag(&bytes)
}

impl Identity {
    pub fn loc(&self) -> Loc {
        Loc::new(&self.name)
    }

    pub fn is_founder(&self) -> bool {
        !self.founders.is_empty()
    }

    /// The number of the cluster whose founders have these runs. Runs are random, so a cluster that
    /// is founded again with the same names gets another number.
    pub fn cluster_of(runs: &BTreeMap<Loc, u64>) -> u64 {
        let mut runs: Vec<u64> = runs.values().copied().collect();
        runs.sort_unstable();
        tag(&runs.into_iter().flat_map(u64::to_be_bytes).collect::<Vec<_>>())
    }

    fn checksum(&self) -> io::Result<u32> {
        Ok(crc32fast::hash(&serde_json::to_vec(self)?))
    }

    /// The identity in a member's folder, if there is one.
    pub fn read(folder: &Path) -> Result<Option<Self>, Failure> {
        let bytes = if_found(fs::read(path(folder)));
        let read = bytes.and_then(|bytes| bytes.as_deref().map(Self::parse).transpose());
        read.map_err(Failure::of_own_file(path(folder)))
    }

    fn parse(bytes: &[u8]) -> io::Result<Self> {
        let malformed = |error| damaged(format!("it is damaged: {error}"));
        let Format { format } = serde_json::from_slice(bytes).map_err(malformed)?;
        if format > FORMAT {
            return Err(io::Error::other(format!(
                "expected a format up to {FORMAT}, found {format}; use the newer program that has \
                 written it"
            )));
        }
        let Checked { identity, checksum } = serde_json::from_slice(bytes).map_err(malformed)?;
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
            let checked = Checked { identity: self.clone(), checksum: Some(self.checksum()?) };
            let unfinished = files::unfinished(&path);
            let mut file = File::create(&unfinished)?;
            file.write_all(format!("{}\n", serde_json::to_string_pretty(&checked)?).as_bytes())?;
            file.sync_all()?;
            files::rename(&unfinished, &path)
        };
        write().map_err(Failure::of_file(&path))
    }
}
