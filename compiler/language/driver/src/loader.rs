//! Where source texts come from.

use std::collections::BTreeMap;
use std::io::Read;
use std::path::{Component, Path, PathBuf};

use evc_runtime::encoding::{NotText, Saved, decode};

/// Loads the text at a path.
pub trait Loader {
    /// The whole text.
    ///
    /// # Errors
    /// If there is no file ([`LoadError::is_not_found`]), or it cannot be read, has an unknown
    /// encoding, or is too large.
    fn load(&self, path: &str) -> Result<String, LoadError>;
}

/// Why a text cannot be loaded.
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
    /// The file is not a text.
    #[error("cannot read `{path}`: {source}")]
    NotText {
        /// The path as it was given.
        path: String,
        /// The place of the first invalid byte.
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

/// The largest size of a source file, in MiB. The compiler needs about 200 times as much memory.
const MIB_MAX: u64 = 16;

/// Reads a file that is not a specification. Its size is not limited.
///
/// # Errors
/// As [`Loader::load`].
pub fn read(path: &Path) -> Result<String, LoadError> {
    saved(&path.to_string_lossy(), std::fs::read(path)).map(|saved| saved.text)
}

/// Decodes the bytes of a file.
pub(crate) fn saved(path: &str, bytes: std::io::Result<Vec<u8>>) -> Result<Saved, LoadError> {
    let bytes = bytes.map_err(|source| LoadError::Io { path: path.to_owned(), source })?;
    decode(bytes).map_err(|source| LoadError::NotText { path: path.to_owned(), source })
}

/// Reads a source text. It stops at the first byte above the limit, because a pipe may never end.
fn read_source(path: &str, input: std::io::Result<impl Read>) -> Result<Saved, LoadError> {
    let bytes_max = MIB_MAX << 20;
    let mut bytes = Vec::new();
    let read = input.and_then(|input| input.take(bytes_max + 1).read_to_end(&mut bytes));
    if bytes.len() as u64 > bytes_max {
        return Err(LoadError::TooLarge { path: path.to_owned() });
    }
    saved(path, read.map(|_| bytes))
}

/// The file system; the path `-` is standard input.
#[derive(Clone, Copy, Debug)]
pub struct Disk;

impl Disk {
    /// Loads a text, and returns it with its encoding.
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

/// Texts kept in memory, for editors, browsers and tests. `a/../b` is the same path as `b`.
#[derive(Clone, Debug, Default)]
pub struct Memory {
    texts: BTreeMap<PathBuf, String>,
}

impl Memory {
    /// Stores a text at a path, replacing the previous one.
    pub fn insert(&mut self, path: impl Into<String>, text: impl Into<String>) {
        self.texts.insert(normalized(Path::new(&path.into())), text.into());
    }

    /// The text at a path.
    pub(crate) fn get(&self, path: &Path) -> Option<&str> {
        self.texts.get(&normalized(path)).map(String::as_str)
    }

    /// The paths of all texts, sorted.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &Path> {
        self.texts.keys().map(PathBuf::as_path)
    }
}

impl<P: Into<String>, T: Into<String>> FromIterator<(P, T)> for Memory {
    fn from_iter<I: IntoIterator<Item = (P, T)>>(texts: I) -> Self {
        let mut memory = Self::default();
        texts.into_iter().for_each(|(path, text)| memory.insert(path, text));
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

/// A path without `.`, in which `..` can only come first.
pub(crate) fn normalized(path: &Path) -> PathBuf {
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
