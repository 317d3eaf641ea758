//! Implements the server's storage with the local file system.

use std::path::{Path, PathBuf};
use std::{fs, io};

pub use evc_driver::Disk;

use crate::storage::{Entry, Stamp, Storage};

impl Storage for Disk {
    fn entries(&self, folder: &Path) -> Vec<Entry> {
        let readable = fs::read_dir(folder).into_iter().flatten().flatten();
        let known = readable.filter_map(|entry| match entry.file_type() {
            Ok(kind) if kind.is_dir() => Some(Entry::Folder(entry.path())),
            Ok(kind) if kind.is_file() => Some(Entry::File(entry.path())),
            _ => None,
        });
        known.collect()
    }

    fn stamp(&self, path: &str) -> Option<Stamp> {
        let file = fs::metadata(path).ok()?;
        Some(format!("{:?} {}", file.modified().ok()?, file.len()))
    }

    fn cache(&self) -> Option<PathBuf> {
        cache_folder()
    }

    fn write(&self, path: &Path, text: &str) -> io::Result<()> {
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::write(path, text)
    }
}

/// Returns the user's cache directory: `XDG_CACHE_HOME`, `LOCALAPPDATA` or `~/.cache`.
pub fn cache_folder() -> Option<PathBuf> {
    let folder =
        |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    folder("XDG_CACHE_HOME")
        .or_else(|| folder("LOCALAPPDATA"))
        .or_else(|| folder("HOME").map(|home| home.join(".cache")))
}
