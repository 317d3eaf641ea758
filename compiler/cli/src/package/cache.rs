//! The build cache, in which the packages of all projects share their compiled runtime.
//!
//! Cargo identifies a crate by its path and the modification times of its files, so it would
//! recompile the copy of the runtime in each package. Instead, a cache has one *entry* for each
//! version of the runtime: a directory into which evc copies one package at a time, without
//! touching unchanged files.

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

/// Who uses a cache, which decides whether a lock is required.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Sharing {
    /// All projects use the cache. They would overwrite each other's files without a lock.
    Shared,
    /// One project uses the cache. It has to be built even on a file system without locks.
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

    /// Returns the directory of the cache entry for the runtime with the digest `runtime`.
    pub fn entry_path(&self, runtime: u128) -> PathBuf {
        self.folder.join(format!("{runtime:032x}"))
    }

    /// Returns whether a build has succeeded in the entry for the digest `runtime`.
    pub fn has_built(&self, runtime: u128) -> bool {
        self.entry_path(runtime).join(USED).exists()
    }

    /// Records a successful build in the entry for the digest `runtime`.
    pub fn record_use(&self, runtime: u128) -> io::Result<()> {
        fs::write(self.entry_path(runtime).join(USED), "\n")
    }

    /// Removes the least recently used entries until the rest has at most `bytes_max`. The entry
    /// for `runtime` is removed last.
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
            Reverse((*entry == self.entry_path(runtime), last_use))
        });
        let mut room = bytes_max;
        for entry in entries {
            if let Some(left) = room.checked_sub(directory_size(&entry)?) {
                room = left;
            } else {
                fs::rename(&entry, &evicted)?;
                fs::remove_dir_all(&evicted)?;
            }
        }
        Ok(())
    }
}

/// Returns whether `path` is a directory with the name of a cache entry. The cache may be a link to
/// a disk with other data.
fn is_entry(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str());
    path.is_dir() && name.is_some_and(|it| it.len() == 32 && u128::from_str_radix(it, 16).is_ok())
}

fn directory_size(folder: &Path) -> io::Result<u64> {
    WalkDir::new(folder).into_iter().map(|file| Ok(size_per_link(&file?.metadata()?))).sum()
}

/// Returns the size of `file` divided by its number of hard links. Cargo gives each program two
/// hard links, which must not count twice.
fn size_per_link(file: &fs::Metadata) -> u64 {
    #[cfg(unix)]
    let links = std::os::unix::fs::MetadataExt::nlink(file).max(1);
    #[cfg(not(unix))]
    let links = 1;
    file.len() / links
}
