//! File access outside the editor: the specifications of the open folders, and the library's texts,
//! which editors can only show as files.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use evc_driver::library_files;

use crate::address::{self, Address};

/// The extensions of evml files.
const ENDINGS: &[&str] = &["evml", "esh", "eml"];

/// The greatest number of specifications that are read from the open folders, so that a server
/// started in a home directory still responds.
const FILES_MAX: usize = 2_000;

/// The greatest number of directory entries that are visited.
const ENTRIES_MAX: usize = 200_000;

/// The specifications in the given folders, in order. Hidden folders and those with build output
/// are skipped.
pub fn specifications(folders: &[String]) -> Vec<Address> {
    let mut left: Vec<PathBuf> =
        folders.iter().filter_map(|uri| Some(PathBuf::from(address::path(uri)?))).collect();
    let mut found = Vec::new();
    let mut entries = 0;
    while let Some(folder) = left.pop() {
        // Unreadable folders are skipped.
        let Ok(inside) = std::fs::read_dir(&folder) else { continue };
        for entry in inside.flatten() {
            entries += 1;
            if entries > ENTRIES_MAX || found.len() >= FILES_MAX {
                left.clear();
                break;
            }
            let path = entry.path();
            let name = entry.file_name();
            let name = name.to_string_lossy();
            let is_foreign = name.starts_with('.') || name == "target" || name == "node_modules";
            match entry.file_type() {
                Ok(kind) if kind.is_dir() && !is_foreign => left.push(path),
                Ok(kind) if kind.is_file() && is_specification(&path) => {
                    found.push(Address::of_path(&path));
                }
                _ => {}
            }
        }
    }
    found.sort();
    found
}

/// Identifies the state of a file: its modification time and its length.
pub type Stamp = (SystemTime, u64);

/// The stamp of the file at a URI; `None` if it does not exist.
pub fn stamp(uri: &str) -> Option<Stamp> {
    let file = std::fs::metadata(address::path(uri)?).ok()?;
    Some((file.modified().ok()?, file.len()))
}

fn is_specification(path: &Path) -> bool {
    let ending = path.extension().and_then(|ending| ending.to_str());
    ending.is_some_and(|ending| ENDINGS.iter().any(|known| known.eq_ignore_ascii_case(ending)))
}

/// Whether a text belongs to the library.
pub fn is_library(text: &str) -> bool {
    library_files().iter().any(|(_, source)| *source == text)
}

/// The address of a file that contains a text of the library. If necessary, writes the file to the
/// user's cache, because editors can only open files. `None` if there is no such text, or it cannot
/// be written.
pub fn library(name: &str) -> Option<Address> {
    let (_, text) = library_files().iter().find(|(file, _)| *file == name)?;
    let version = env!("CARGO_PKG_VERSION");
    let folder = cache()?.join("evc").join(version).join("library");
    let path = folder.join(name);
    if std::fs::read_to_string(&path).ok().as_deref() != Some(*text) {
        std::fs::create_dir_all(&folder).ok()?;
        std::fs::write(&path, text).ok()?;
    }
    Some(Address::of_path(&path))
}

/// The user's cache folder.
fn cache() -> Option<PathBuf> {
    let folder =
        |name: &str| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    folder("XDG_CACHE_HOME")
        .or_else(|| folder("LOCALAPPDATA"))
        .or_else(|| folder("HOME").map(|home| home.join(".cache")))
}
