//! The headroom of a disk: the free space that snapshots and backups must leave.
//!
//! A member stops if it cannot append a batch. A large file that does not fit would take the last
//! byte before it fails, so it has to fail earlier.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use evc_store::fs;

use crate::base::files;

/// The headroom of a disk that has at least twice as much free space.
const HEADROOM_BYTES_MAX: u64 = 16 << 20;

/// The free space that one growing file must leave.
pub(crate) struct Headroom {
    folder: PathBuf,
    bytes: u64,
}

impl Headroom {
    /// Returns the headroom for the file at `path`, which has `length` bytes so far. A small file
    /// still fits a disk that is nearly full, because it may always take half of the free space.
    pub fn for_file(path: &Path, length: u64) -> Self {
        let folder = files::parent_folder(path).to_owned();
        let bytes = free_bytes(&folder).map_or(0, |free| free.saturating_add(length) / 2);
        Self { folder, bytes: bytes.min(HEADROOM_BYTES_MAX) }
    }

    /// Fails if `count` more bytes would take some of the headroom.
    pub fn check(&self, count: usize) -> io::Result<()> {
        match free_bytes(&self.folder) {
            Some(free) if self.bytes > 0 && free < self.bytes + count as u64 => {
                let kept = self.bytes.div_ceil(1 << 20);
                let reason = format!("it does not fit the disk, whose last {kept} MiB stay free");
                Err(io::Error::new(ErrorKind::StorageFull, reason))
            }
            Some(_) | None => Ok(()),
        }
    }
}

/// Returns the free space of the disk with `folder`, or `None` if its file system does not report
/// that. Only a failed write can then show that the disk is full.
fn free_bytes(folder: &Path) -> Option<u64> {
    if fs::is_simulated() { None } else { fs4::available_space(folder).ok() }
}
