//! Accesses the files outside the editor: the specifications in the open folders, and the library's
//! sources, which editors can only show as files.

use std::io;
use std::path::{Path, PathBuf};

use evc_driver::{Loader, library_files};

use crate::address::{self, Address};

/// The extensions of evml files.
const ENDINGS: &[&str] = &["evml", "esh", "eml", "proof"];

/// The maximum number of specifications that are read from the open folders, so that a server
/// started in a home directory still responds.
const FILES_MAX: usize = 2_000;

/// The maximum number of directory entries that are visited.
const ENTRIES_MAX: usize = 200_000;

/// A file system, as the server uses it.
pub trait Storage: Loader {
    /// Lists the files and directories in `folder`, without symbolic links. The list is empty if
    /// `folder` cannot be read.
    fn entries(&self, folder: &Path) -> Vec<Entry>;

    /// Returns a stamp that changes whenever the file at `path` changes, or `None` if the file does
    /// not exist.
    fn stamp(&self, path: &str) -> Option<Stamp>;

    /// Returns the user's cache directory, if there is one.
    fn cache(&self) -> Option<PathBuf>;

    /// Writes `text` to the file at `path`, and creates its directory if necessary.
    ///
    /// # Errors
    /// If the directory cannot be created or the file cannot be written.
    fn write(&self, path: &Path, text: &str) -> io::Result<()>;
}

/// An entry of a directory, with its full path.
pub enum Entry {
    /// A regular file.
    File(PathBuf),
    /// A directory.
    Folder(PathBuf),
}

/// A string that changes whenever a file changes, such as its modification time and its length.
pub type Stamp = String;

/// Returns the addresses of the specifications under the directories `folders`, sorted. Hidden
/// directories and directories with build output are skipped.
pub fn find_specifications(storage: &dyn Storage, folders: &[String]) -> Vec<Address> {
    let mut left: Vec<PathBuf> =
        folders.iter().filter_map(|uri| Some(PathBuf::from(address::uri_to_path(uri)?))).collect();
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
                Entry::Folder(path) if !is_ignored_directory(&path) => left.push(path),
                Entry::File(path) if has_evml_extension(&path) => {
                    found.push(Address::from_path(&path))
                }
                Entry::Folder(_) | Entry::File(_) => {}
            }
        }
    }
    found.sort();
    found
}

/// Returns the modification stamp of the file at `uri`, or `None` if it does not exist.
pub fn stamp_of_uri(storage: &dyn Storage, uri: &str) -> Option<Stamp> {
    storage.stamp(&address::uri_to_path(uri)?)
}

fn is_ignored_directory(folder: &Path) -> bool {
    let name = folder.file_name().expect("an entry has a name").to_string_lossy();
    name.starts_with('.') || name == "target" || name == "node_modules"
}

fn has_evml_extension(path: &Path) -> bool {
    let ending = path.extension().and_then(|ending| ending.to_str());
    ending.is_some_and(|ending| ENDINGS.iter().any(|known| known.eq_ignore_ascii_case(ending)))
}

/// Returns whether `text` is the content of one of the library's files.
pub fn is_library_source(text: &str) -> bool {
    library_files().iter().any(|(_, source)| *source == text)
}

/// Returns the address of a file with the source of the library file `name`. If necessary, writes
/// that file to the user's cache, because editors can only open files. Returns `None` if the
/// library has no such file, or it cannot be written.
pub fn cached_library_file(storage: &dyn Storage, name: &str) -> Option<Address> {
    let (_, text) = library_files().iter().find(|(file, _)| *file == name)?;
    let version = env!("CARGO_PKG_VERSION");
    let path = storage.cache()?.join("evc").join(version).join("library").join(name);
    if storage.load(path.to_str()?).ok().as_deref() != Some(*text) {
        storage.write(&path, text).ok()?;
    }
    Some(Address::from_path(&path))
}
