//! Reads the files that accompany a specification: directories with configurations, logs and
//! traces.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use crate::loader::{Disk, LoadError, Loader, Memory, normalise_path, read_text};

/// A read-only file system: the [`Disk`], or files in [`Memory`].
pub trait Files: Loader + Send + Sync {
    /// Reads the whole file at `path` as bytes, with no limit on its size.
    ///
    /// # Errors
    /// If there is no such file, or it cannot be read.
    fn bytes(&self, path: &Path) -> io::Result<Vec<u8>>;

    /// Opens the file at `path` for buffered reading, since it may be too large for memory.
    ///
    /// # Errors
    /// As [`Self::bytes`].
    fn reader(&self, path: &Path) -> io::Result<Box<dyn BufRead>> {
        Ok(Box::new(io::Cursor::new(self.bytes(path)?)))
    }

    /// Whether a path names a regular file, which can be read more than once.
    fn is_file(&self, path: &Path) -> bool;

    /// Whether `path` names a directory.
    fn is_folder(&self, path: &Path) -> bool;

    /// Returns the paths of the entries of the directory `folder`, in any order. Each begins with
    /// `folder`.
    ///
    /// # Errors
    /// If there is no such folder, or it cannot be read.
    fn entries(&self, folder: &Path) -> io::Result<Vec<PathBuf>>;

    /// Returns the canonical form of `path`, without `.`, `..` and symbolic links.
    ///
    /// # Errors
    /// If the path cannot be followed.
    fn canonical(&self, path: &Path) -> io::Result<PathBuf>;

    /// Reads the whole file at `path` as text, with no limit on its size.
    ///
    /// # Errors
    /// If the file cannot be read, or contains no text.
    fn text(&self, path: &Path) -> Result<String, LoadError> {
        read_text(&path.to_string_lossy(), self.reader(path), u64::MAX)
    }
}

impl Files for Disk {
    fn bytes(&self, path: &Path) -> io::Result<Vec<u8>> {
        if path != Path::new("-") {
            return fs::read(path);
        }
        let mut bytes = Vec::new();
        io::stdin().read_to_end(&mut bytes).map(|_| bytes)
    }

    fn reader(&self, path: &Path) -> io::Result<Box<dyn BufRead>> {
        if path == Path::new("-") {
            Ok(Box::new(io::stdin().lock()))
        } else {
            Ok(Box::new(BufReader::new(File::open(path)?)))
        }
    }

    fn is_file(&self, path: &Path) -> bool {
        path.is_file()
    }

    fn is_folder(&self, path: &Path) -> bool {
        path.is_dir()
    }

    fn entries(&self, folder: &Path) -> io::Result<Vec<PathBuf>> {
        fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
    }

    fn canonical(&self, path: &Path) -> io::Result<PathBuf> {
        path.canonicalize()
    }
}

impl Files for Memory {
    fn bytes(&self, path: &Path) -> io::Result<Vec<u8>> {
        Ok(self.get(path).ok_or(io::ErrorKind::NotFound)?.into())
    }

    fn is_file(&self, path: &Path) -> bool {
        self.get(path).is_some()
    }

    fn is_folder(&self, path: &Path) -> bool {
        self.entries(path).is_ok()
    }

    fn entries(&self, folder: &Path) -> io::Result<Vec<PathBuf>> {
        let prefix = normalise_path(folder);
        let entry =
            |path: &Path| Some(folder.join(path.strip_prefix(&prefix).ok()?.iter().next()?));
        let mut entries: Vec<_> = self.paths().filter_map(entry).collect();
        entries.dedup();
        if entries.is_empty() { Err(io::ErrorKind::NotFound.into()) } else { Ok(entries) }
    }

    fn canonical(&self, path: &Path) -> io::Result<PathBuf> {
        Ok(normalise_path(path))
    }
}
