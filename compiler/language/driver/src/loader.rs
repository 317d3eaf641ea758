//! Loads source files from the disk or from memory.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Component, Path, PathBuf};

use evc_runtime::encoding::{NotText, Saved, decode};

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
    /// An I/O error.
    #[error("cannot read `{path}`: {source}")]
    Io {
        /// The path as it was given.
        path: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// The file's contents are not valid text.
    #[error("cannot read `{path}`: {source}")]
    NotText {
        /// The path as it was given.
        path: String,
        /// The position of the first invalid byte.
        source: NotText,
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
            Self::Io { source, .. } => source.kind() == std::io::ErrorKind::NotFound,
            Self::NotText { .. } | Self::TooLarge { .. } => false,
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
    decode_file(&path.to_string_lossy(), std::fs::read(path)).map(|saved| saved.text)
}

/// Decodes `bytes`, the result of reading the file `path`, as text, and converts failures to a
/// `LoadError`.
pub(crate) fn decode_file(path: &str, bytes: std::io::Result<Vec<u8>>) -> Result<Saved, LoadError> {
    let bytes = bytes.map_err(|source| LoadError::Io { path: path.to_owned(), source })?;
    decode(bytes).map_err(|source| LoadError::NotText { path: path.to_owned(), source })
}

/// Reads and decodes a source file from `input`. Stops at the first byte beyond the size limit,
/// because a pipe may never end.
fn read_source(path: &str, input: std::io::Result<impl Read>) -> Result<Saved, LoadError> {
    let bytes_max = MIB_MAX << 20;
    let mut bytes = Vec::new();
    let read = input.and_then(|input| input.take(bytes_max + 1).read_to_end(&mut bytes));
    if bytes.len() as u64 > bytes_max {
        return Err(LoadError::TooLarge { path: path.to_owned() });
    }
    decode_file(path, read.map(|_| bytes))
}

/// The file system; the path `-` is standard input.
#[derive(Clone, Copy, Debug)]
pub struct Disk;

impl Disk {
    /// Loads the source file at `path`, or standard input for `-`, and returns its text with its
    /// encoding.
    ///
    /// # Errors
    /// As [`Loader::load`].
    pub fn open(self, path: &str) -> Result<Saved, LoadError> {
        if path == "-" {
            read_source(path, Ok(std::io::stdin()))
        } else {
            read_source(path, std::fs::File::open(path))
        }
    }
}

impl Loader for Disk {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        self.open(path).map(|saved| saved.text)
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
            source: std::io::ErrorKind::NotFound.into(),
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
