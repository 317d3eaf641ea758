//! Loads source files from the disk or from memory.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};

use evc_config::encoding::decode_file;

/// A source of files, such as the disk, from which specifications are loaded by path.
pub trait Loader {
    /// Returns the whole text of the file at `path`.
    ///
    /// # Errors
    /// If there is no file ([`LoadError::is_not_found`]), or it cannot be read, has an unknown
    /// encoding, or is too large.
    fn load(&self, path: &str) -> Result<String, LoadError>;
}

/// Why a source file cannot be loaded.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// An I/O error, or bytes that are no text.
    #[error("cannot read `{path}`: {source}")]
    Io {
        /// The path as it was given.
        path: String,
        /// The operating system's error.
        source: io::Error,
    },
    /// The file is larger than a source file may be.
    #[error("`{path}` is too large: a source file may have at most {MIB_MAX} MiB")]
    TooLarge {
        /// The path as it was given.
        path: String,
    },
}

impl LoadError {
    /// Whether no file exists at the path, so that the caller may try another one.
    pub fn is_not_found(&self) -> bool {
        match self {
            Self::Io { source, .. } => source.kind() == io::ErrorKind::NotFound,
            Self::TooLarge { .. } => false,
        }
    }
}

/// The maximum size of a source file, in MiB. The compiler needs about 200 times as much memory.
const MIB_MAX: u64 = 16;

/// Reads and decodes the text file at `path`. It is for files other than specifications, so its
/// size is not limited.
///
/// # Errors
/// As [`Loader::load`].
pub fn read(path: &Path) -> Result<String, LoadError> {
    read_text(&path.to_string_lossy(), File::open(path), u64::MAX)
}

/// Reads the text of the file `path` from `input`. Stops at the first byte beyond `bytes_max`,
/// because a pipe may never end.
pub(crate) fn read_text(
    path: &str,
    input: io::Result<impl Read>,
    bytes_max: u64,
) -> Result<String, LoadError> {
    let failed = |source| LoadError::Io { path: path.to_owned(), source };
    let mut bytes = Vec::new();
    let mut input = input.map_err(failed)?.take(bytes_max.saturating_add(1));
    if input.read_to_end(&mut bytes).map_err(failed)? as u64 > bytes_max {
        return Err(LoadError::TooLarge { path: path.to_owned() });
    }
    decode_file(&bytes).map_err(failed)
}

/// The file system; the path `-` is standard input.
#[derive(Clone, Copy, Debug)]
pub struct Disk;

impl Loader for Disk {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        if path == "-" {
            read_text(path, Ok(io::stdin()), MIB_MAX << 20)
        } else {
            read_text(path, File::open(path), MIB_MAX << 20)
        }
    }
}

/// Files kept in memory, for editors, browsers and tests. `a/../b` is the same path as `b`.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    texts: BTreeMap<PathBuf, String>,
}

impl Memory {
    /// Stores `text` as the file at `path`, replacing any previous contents.
    pub fn insert(&mut self, path: impl Into<String>, text: impl Into<String>) {
        self.texts.insert(normalise_path(Path::new(&path.into())), text.into());
    }

    /// Returns the contents of the file at `path`.
    pub(crate) fn get(&self, path: &Path) -> Option<&str> {
        self.texts.get(&normalise_path(path)).map(String::as_str)
    }

    /// Returns the paths of all files, sorted.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &Path> {
        self.texts.keys().map(PathBuf::as_path)
    }
}

impl<P: Into<String>, T: Into<String>> FromIterator<(P, T)> for Memory {
    fn from_iter<I: IntoIterator<Item = (P, T)>>(texts: I) -> Self {
        let mut memory = Self::default();
        for (path, text) in texts {
            memory.insert(path, text);
        }
        memory
    }
}

impl Loader for Memory {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        self.get(Path::new(path)).map(str::to_owned).ok_or_else(|| LoadError::Io {
            path: path.to_owned(),
            source: io::ErrorKind::NotFound.into(),
        })
    }
}

/// Removes `.` and resolves `..` in `path` without accessing the file system, so that `..` remains
/// only at the start. For example, `a/./../b` becomes `b`.
pub(crate) fn normalise_path(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for component in path.components() {
        match component {
            Component::CurDir => {}
            Component::ParentDir if normal.file_name().is_some() => {
                normal.pop();
            }
            component => normal.push(component),
        }
    }
    normal
}

#[cfg(test)]
mod tests;
