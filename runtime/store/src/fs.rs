//! The file system: the real one, or the one that a simulation has given to this thread.
//!
//! The functions do what those of [`std::fs`] with the same names do. Those that need a file
//! descriptor may [wait for one](crate::shortage).

use std::cell::RefCell;
use std::fmt::Debug;
use std::fs::{self, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::Arc;

use crate::cause::of_read;
use crate::shortage::retry;

/// A simulated file system. All methods fail as the real one would.
#[allow(missing_docs, reason = "the methods are the functions of this module")]
pub trait FileSystem: Send + Sync {
    /// Opens a file for reading and writing. With `creates`, the file is new or truncated.
    fn open(&self, path: &Path, creates: bool) -> io::Result<Box<dyn SimulatedFile>>;
    fn exists(&self, path: &Path) -> bool;
    fn names(&self, folder: &Path) -> io::Result<Vec<String>>;
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()>;
    fn create_dir_all(&self, folder: &Path) -> io::Result<()>;
    /// Removes a file, or a folder with all that it contains.
    fn remove(&self, path: &Path) -> io::Result<()>;
    fn sync_folder(&self, folder: &Path) -> io::Result<()>;
}

/// An open file of a [`FileSystem`].
pub trait SimulatedFile: Read + Write + Seek + Debug + Send {
    /// Shortens or extends it.
    fn set_len(&mut self, length: u64) -> io::Result<()>;

    /// Waits until its bytes would survive a crash.
    fn sync(&mut self) -> io::Result<()>;
}

thread_local! {
    static SIMULATED: RefCell<Option<Arc<dyn FileSystem>>> = const { RefCell::new(None) };
}

/// Gives this thread a simulated file system, or the real one again.
pub fn simulate(files: Option<Arc<dyn FileSystem>>) {
    SIMULATED.set(files);
}

fn simulated() -> Option<Arc<dyn FileSystem>> {
    SIMULATED.with_borrow(Clone::clone)
}

/// Whether this thread has a simulated file system, which has no locks, direct writes or times.
pub fn is_simulated() -> bool {
    simulated().is_some()
}

/// An open file.
#[derive(Debug)]
pub struct File(Handle);

#[derive(Debug)]
enum Handle {
    Real(fs::File),
    Simulated(Box<dyn SimulatedFile>),
}

impl File {
    fn with(path: &Path, options: &OpenOptions, creates: bool) -> io::Result<Self> {
        Ok(Self(match simulated() {
            Some(files) => Handle::Simulated(retry(|| files.open(path, creates))?),
            None => Handle::Real(retry(|| options.open(path))?),
        }))
    }

    /// Opens a file for reading.
    pub fn open(path: &Path) -> io::Result<Self> {
        Self::with(path, OpenOptions::new().read(true), false).map_err(of_read)
    }

    /// Opens a file for writing, at its beginning.
    pub fn edit(path: &Path) -> io::Result<Self> {
        Self::with(path, OpenOptions::new().write(true), false)
    }

    /// Creates an empty file for writing, in place of an older one.
    pub fn create(path: &Path) -> io::Result<Self> {
        Self::with(path, OpenOptions::new().write(true).create(true).truncate(true), true)
    }

    /// Shortens or extends it.
    pub fn set_len(&mut self, length: u64) -> io::Result<()> {
        match &mut self.0 {
            Handle::Real(file) => file.set_len(length),
            Handle::Simulated(file) => file.set_len(length),
        }
    }

    /// Waits until its bytes and its length would survive a crash.
    pub fn sync(&mut self) -> io::Result<()> {
        match &mut self.0 {
            Handle::Real(file) => file.sync_data(),
            Handle::Simulated(file) => file.sync(),
        }
    }
}

impl Read for File {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = match &mut self.0 {
            Handle::Real(file) => file.read(buffer),
            Handle::Simulated(file) => file.read(buffer),
        };
        read.map_err(of_read)
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.0 {
            Handle::Real(file) => file.write(bytes),
            Handle::Simulated(file) => file.write(bytes),
        }
    }

    /// A file has no buffer.
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Seek for File {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        match &mut self.0 {
            Handle::Real(file) => file.seek(to),
            Handle::Simulated(file) => file.seek(to),
        }
    }
}

/// The bytes of a file.
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let read = match File::open(path)?.0 {
        Handle::Real(mut file) => file.read_to_end(&mut bytes),
        Handle::Simulated(mut file) => file.read_to_end(&mut bytes),
    };
    read.map_err(of_read)?;
    Ok(bytes)
}

/// The length of a file.
pub fn length(path: &Path) -> io::Result<u64> {
    File::open(path)?.seek(SeekFrom::End(0))
}

/// Whether there is a file or a folder.
pub fn exists(path: &Path) -> bool {
    simulated().map_or_else(|| path.exists(), |files| files.exists(path))
}

/// The names in a folder, without those that are not text.
pub fn names(folder: &Path) -> io::Result<Vec<String>> {
    if let Some(files) = simulated() {
        return retry(|| files.names(folder));
    }
    let entries = retry(|| fs::read_dir(folder))?;
    let names = entries.map(|entry| entry.map(|entry| entry.file_name().into_string().ok()));
    names.filter_map(Result::transpose).collect()
}

/// Renames a file, in place of an older one.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    simulated().map_or_else(|| fs::rename(from, to), |files| files.rename(from, to))
}

/// Creates a folder and its parents, unless they exist.
pub fn create_dir_all(folder: &Path) -> io::Result<()> {
    simulated().map_or_else(|| fs::create_dir_all(folder), |files| files.create_dir_all(folder))
}

/// Removes a file.
pub fn remove_file(path: &Path) -> io::Result<()> {
    simulated().map_or_else(|| fs::remove_file(path), |files| files.remove(path))
}

/// Removes a folder with all that it contains.
pub fn remove_dir_all(folder: &Path) -> io::Result<()> {
    simulated().map_or_else(|| retry(|| fs::remove_dir_all(folder)), |files| files.remove(folder))
}

/// Waits until the names in a folder would survive a crash.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    match simulated() {
        Some(files) => retry(|| files.sync_folder(folder)),
        None if cfg!(unix) => retry(|| fs::File::open(folder))?.sync_all(),
        // Other systems write names in order, and cannot open a folder.
        None => Ok(()),
    }
}
