//! The files outside the editor: the specifications of the open folders, and the library's texts,
//! which editors can only show as files.

use std::io;
use std::path::{Path, PathBuf};

use evc_driver::{Loader, library_files};

use crate::address::{self, Address};

/// The extensions of evml files.
const ENDINGS: &[&str] = &["evml", "esh", "eml", "proof"];

/// The greatest number of specifications that are read from the open folders, so that a server
/// started in a home directory still responds.
const FILES_MAX: usize = 2_000;

/// The greatest number of directory entries that are visited.
const ENTRIES_MAX: usize = 200_000;

/// A file system, as the server uses it.
pub trait Storage: Loader {
    /// The files and folders in a folder, without links; none if it cannot be read.
    fn entries(&self, folder: &Path) -> Vec<Entry>;

    /// The stamp of a file; `None` if it does not exist.
    fn stamp(&self, path: &str) -> Option<Stamp>;

    /// The user's cache folder, if there is one.
    fn cache(&self) -> Option<PathBuf>;

    /// Writes a file, and creates its folder if necessary.
    ///
    /// # Errors
    /// If the system refuses either.
    fn write(&self, path: &Path, text: &str) -> io::Result<()>;
}

/// An entry of a folder, with its whole path.
pub enum Entry {
    /// A regular file.
    File(PathBuf),
    /// A folder.
    Folder(PathBuf),
}

/// A text that changes whenever a file does, such as its modification time and its length.
pub type Stamp = String;

/// The specifications in the given folders, in order. Hidden folders and those with build output
/// are skipped.
pub fn specifications(storage: &dyn Storage, folders: &[String]) -> Vec<Address> {
    let mut left: Vec<PathBuf> =
        folders.iter().filter_map(|uri| Some(PathBuf::from(address::path(uri)?))).collect();
    let mut found = Vec::new();
    let mut entries = 0;
    while let Some(folder) = left.pop() {
        for entry in storage.entries(&folder) {
            entries += 1;
            if entries > ENTRIES_MAX || found.len() >= FILES_MAX {
                left.clear();
                break;
            }
            match entry {
                Entry::Folder(path) if !is_foreign(&path) => left.push(path),
                Entry::File(path) if is_specification(&path) => found.push(Address::of_path(&path)),
                Entry::Folder(_) | Entry::File(_) => {}
            }
        }
    }
    found.sort();
    found
}

/// The stamp of the file at a URI; `None` if it does not exist.
pub fn stamp(storage: &dyn Storage, uri: &str) -> Option<Stamp> {
    storage.stamp(&address::path(uri)?)
}

fn is_foreign(folder: &Path) -> bool {
    let name = folder.file_name().expect("an entry has a name").to_string_lossy();
    name.starts_with('.') || name == "target" || name == "node_modules"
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
pub fn library(storage: &dyn Storage, name: &str) -> Option<Address> {
    let (_, text) = library_files().iter().find(|(file, _)| *file == name)?;
    let version = env!("CARGO_PKG_VERSION");
    let path = storage.cache()?.join("evc").join(version).join("library").join(name);
    if storage.load(path.to_str()?).ok().as_deref() != Some(*text) {
        storage.write(&path, text).ok()?;
    }
    Some(Address::of_path(&path))
}
