//! The build cache, in which the packages of all projects share their compiled runtime.
//!
//! Cargo knows a crate by its path and by the times of its files, so it would compile the copy of
//! the runtime in each package again. Instead, a cache has one *entry* for each version of the
//! runtime: a folder into which evc copies one package at a time, without touching equal files.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::fs::{self, File, TryLockError};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use walkdir::WalkDir;

/// The size to which a cache shrinks before a build. An entry begins with about 150 MB.
pub const BYTES_MAX: u64 = 2 << 30;

/// The file in an entry that each successful build writes.
const USED: &str = "used";

/// The name of an entry while it is being removed, so that no build finds half of it.
const EVICTED: &str = "evicted";

/// The users of a cache.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// All projects. They would overwrite each other's files without a lock.
    Shared,
    /// One project, which has to be built even on a file system without locks.
    Private,
}

/// A cache that no other evc uses until this value is dropped.
pub struct Cache {
    folder: PathBuf,
    _lock: File,
}

impl Cache {
    /// Creates the cache in a folder if necessary, and waits until no other evc uses it.
    pub fn lock(folder: &Path, sharing: Sharing) -> io::Result<Self> {
        fs::create_dir_all(folder)?;
        let lock = File::create(folder.join("lock"))?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                writeln!(io::stderr(), "note: waiting for another evc that compiles a package")?;
                lock.lock()?;
            }
            Err(TryLockError::Error(_)) if sharing == Sharing::Private => {}
            Err(TryLockError::Error(error)) => return Err(error),
        }
        Ok(Self { folder: std::path::absolute(folder)?, _lock: lock })
    }

    /// The folder of the entry for a runtime with this digest.
    pub fn entry(&self, runtime: u128) -> PathBuf {
        self.folder.join(format!("{runtime:032x}"))
    }

    /// Whether a build has succeeded in that entry.
    pub fn has(&self, runtime: u128) -> bool {
        self.entry(runtime).join(USED).exists()
    }

    /// Records a successful build in that entry.
    pub fn record_use(&self, runtime: u128) -> io::Result<()> {
        fs::write(self.entry(runtime).join(USED), "\n")
    }

    /// Removes the least recently used entries until the rest has at most `bytes_max`. The entry
    /// for `runtime` goes last.
    pub fn shrink(&self, runtime: u128, bytes_max: u64) -> io::Result<()> {
        let evicted = self.folder.join(EVICTED);
        if evicted.exists() {
            fs::remove_dir_all(&evicted)?;
        }
        let paths = fs::read_dir(&self.folder)?.map(|file| Ok(file?.path()));
        let mut entries = paths.collect::<io::Result<Vec<_>>>()?;
        entries.retain(|path| is_entry(path));
        entries.sort_by_cached_key(|entry| {
            let last_use = fs::metadata(entry.join(USED)).and_then(|file| file.modified()).ok();
            Reverse((*entry == self.entry(runtime), last_use))
        });
        let mut room = bytes_max;
        for entry in entries {
            if let Some(left) = room.checked_sub(size(&entry)?) {
                room = left;
            } else {
                fs::rename(&entry, &evicted)?;
                fs::remove_dir_all(&evicted)?;
            }
        }
        Ok(())
    }
}

/// Whether evc has made a folder. The cache may be a link to a disk with other data.
fn is_entry(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str());
    path.is_dir() && name.is_some_and(|it| it.len() == 32 && u128::from_str_radix(it, 16).is_ok())
}

fn size(folder: &Path) -> io::Result<u64> {
    WalkDir::new(folder).into_iter().map(|file| Ok(share(&file?.metadata()?))).sum()
}

/// The bytes that one name of a file accounts for. Cargo gives each program two hard links.
fn share(file: &fs::Metadata) -> u64 {
    #[cfg(unix)]
    let links = std::os::unix::fs::MetadataExt::nlink(file).max(1);
    #[cfg(not(unix))]
    let links = 1;
    file.len() / links
}
