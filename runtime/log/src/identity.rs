//! The identity of a member: its name and its cluster, in the file `member.json` of its folder.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use evc_runtime::Loc;
use serde::{Deserialize, Serialize};

use crate::error::Failure;
use crate::files::{self, damaged, if_found};

/// The version of all files in a member's folder, apart from those of its node.
pub(crate) const FORMAT: u32 = 1;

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
    /// The number of its cluster; 0 until a member has added it.
    pub cluster: u64,
    /// Whether its node has made a folder.
    pub has_run: bool,
}

/// The part of the file that all formats have.
#[derive(Deserialize)]
struct Format {
    format: u32,
}

fn path(folder: &Path) -> PathBuf {
    folder.join("member.json")
}

impl Identity {
    pub fn loc(&self) -> Loc {
        Loc::new(&self.name)
    }

    /// The identity in a member's folder, if there is one.
    pub fn read(folder: &Path) -> Result<Option<Self>, Failure> {
        let parse = |bytes: Vec<u8>| match serde_json::from_slice(&bytes)? {
            Format { format: FORMAT } => Ok(serde_json::from_slice(&bytes)?),
            Format { format } => Err(damaged(format!(
                "expected the format {FORMAT}, found {format}; a newer program has written it"
            ))),
        };
        let read = if_found(fs::read(path(folder))).and_then(|bytes| bytes.map(parse).transpose());
        read.map_err(Failure::of_file(path(folder)))
    }

    /// Replaces the identity in a member's folder.
    pub fn write(&self, folder: &Path) -> Result<(), Failure> {
        let path = path(folder);
        let write = || -> io::Result<()> {
            let unfinished = files::unfinished(&path);
            let mut file = File::create(&unfinished)?;
            file.write_all(format!("{}\n", serde_json::to_string_pretty(self)?).as_bytes())?;
            file.sync_all()?;
            files::rename(&unfinished, &path)
        };
        write().map_err(Failure::of_file(&path))
    }
}
