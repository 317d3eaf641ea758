//! Abstracts the file system, which is either real or simulated for the current thread.
//!
//! The functions do what those of [`std::fs`] with the same names do. Those that need a file
//! descriptor may [wait for one](crate::shortage). On Unix, new files and folders are private: only
//! their owner can read them.

use std::cell::RefCell;
use std::fmt::Debug;
use std::fs::{self, DirBuilder, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::Path;
use std::sync::Arc;

use crate::cause::mark_read_error;
use crate::shortage::retry;

/// The flags `O_DIRECT` and `O_DSYNC` of Linux.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
const DIRECT_FLAGS: Option<i32> = Some(0o40_000 | 0o10_000);
#[cfg(all(target_os = "linux", target_arch = "aarch64"))]
const DIRECT_FLAGS: Option<i32> = Some(0o200_000 | 0o10_000);
#[cfg(not(all(target_os = "linux", any(target_arch = "x86_64", target_arch = "aarch64"))))]
const DIRECT_FLAGS: Option<i32> = None;

/// The alignment of the offsets, lengths and memory addresses of direct writes. It suffices for all
/// usual disks.
pub(crate) const BLOCK: usize = 4096;

/// The sizes with which a store lays out its files.
#[derive(Clone, Copy, Debug)]
pub struct Geometry {
    /// The length of a block. Writes in different blocks do not affect each other.
    pub block_bytes: usize,
    /// The minimum and the maximum space that is preallocated for a log. Syncing bytes in
    /// preallocated space is cheaper than syncing a file that has grown.
    pub space_bytes: (usize, usize),
    /// The length of the reserve: a file that is removed when the disk is full, so that this many
    /// bytes can still be written.
    pub reserve_bytes: usize,
}

impl Geometry {
    /// The sizes for real disks.
    pub const REAL: Self =
        Self { block_bytes: BLOCK, space_bytes: (1 << 16, 1 << 20), reserve_bytes: 16 << 20 };
}

/// The ways to open a simulated file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// The file keeps its bytes.
    Existing,
    /// The file is new or truncated.
    Create,
    /// The file keeps its bytes, and each write syncs its own blocks.
    Direct,
}

/// A simulated file system. All methods fail as the real one would.
#[allow(missing_docs, reason = "the methods are the functions of this module")]
pub trait FileSystem: Send + Sync {
    fn geometry(&self) -> Geometry;
    /// Opens a file for reading and writing.
    fn open(&self, path: &Path, mode: Mode) -> io::Result<Box<dyn SimulatedFile>>;
    fn exists(&self, path: &Path) -> bool;
    fn names(&self, folder: &Path) -> io::Result<Vec<String>>;
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()>;
    fn create_dir_all(&self, folder: &Path) -> io::Result<()>;
    /// Removes a file, or a directory with all its contents.
    fn remove(&self, path: &Path) -> io::Result<()>;
    fn sync_folder(&self, folder: &Path) -> io::Result<()>;
}

/// An open file of a [`FileSystem`].
pub trait SimulatedFile: Read + Write + Seek + Debug + Send {
    /// Truncates or extends the file to `length` bytes.
    fn set_len(&mut self, length: u64) -> io::Result<()>;

    /// Waits until the file's bytes would survive a crash.
    fn sync(&mut self) -> io::Result<()>;
}

thread_local! {
    static SIMULATED: RefCell<Option<Arc<dyn FileSystem>>> = const { RefCell::new(None) };
}

/// Makes this thread use the simulated file system `files`, or the real one again if `files` is
/// `None`.
pub fn simulate(files: Option<Arc<dyn FileSystem>>) {
    SIMULATED.set(files);
}

fn simulated_file_system() -> Option<Arc<dyn FileSystem>> {
    SIMULATED.with_borrow(Clone::clone)
}

/// Whether this thread has a simulated file system, which has no locks or times.
pub fn is_simulated() -> bool {
    simulated_file_system().is_some()
}

/// Returns the block, preallocation and reserve sizes for this thread's file system.
pub(crate) fn geometry() -> Geometry {
    simulated_file_system().map_or(Geometry::REAL, |files| files.geometry())
}

/// Returns the options that open a file for writing, and create it as a private one if necessary.
pub(crate) fn private_options() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.write(true).create(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options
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
    /// Opens `path` with `options` on the real file system, or with `mode` on a simulated one.
    fn open_with(path: &Path, options: &OpenOptions, mode: Mode) -> io::Result<Self> {
        Ok(Self(match simulated_file_system() {
            Some(files) => Handle::Simulated(retry(|| files.open(path, mode))?),
            None => Handle::Real(retry(|| options.open(path))?),
        }))
    }

    /// Opens a file for reading.
    pub fn open(path: &Path) -> io::Result<Self> {
        Self::open_with(path, OpenOptions::new().read(true), Mode::Existing)
            .map_err(mark_read_error)
    }

    /// Opens an existing file for writing, positioned at its beginning.
    pub fn open_for_writing(path: &Path) -> io::Result<Self> {
        Self::open_with(path, OpenOptions::new().write(true), Mode::Existing)
    }

    /// Creates an empty file for writing, replacing any existing file.
    pub fn create(path: &Path) -> io::Result<Self> {
        Self::open_with(path, private_options().truncate(true), Mode::Create)
    }

    /// Opens a file for writes of whole blocks, which bypass the system's cache.
    pub(crate) fn open_direct(path: &Path) -> io::Result<Self> {
        let mut options = OpenOptions::new();
        match DIRECT_FLAGS {
            _ if is_simulated() => {}
            #[cfg(unix)]
            Some(flags) => {
                std::os::unix::fs::OpenOptionsExt::custom_flags(&mut options, flags);
            }
            _ => return Err(io::ErrorKind::Unsupported.into()),
        }
        Self::open_with(path, options.write(true), Mode::Direct)
    }

    /// Truncates or extends the file to `length` bytes.
    pub fn set_len(&mut self, length: u64) -> io::Result<()> {
        match &mut self.0 {
            Handle::Real(file) => file.set_len(length),
            Handle::Simulated(file) => file.set_len(length),
        }
    }

    /// Waits until the file's bytes and length would survive a crash.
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
        read.map_err(mark_read_error)
    }
}

impl Write for File {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.0 {
            Handle::Real(file) => file.write(bytes),
            Handle::Simulated(file) => file.write(bytes),
        }
    }

    /// Does nothing, because a file has no buffer.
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

/// Reads the whole file at `path`.
pub fn read(path: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    let read = match File::open(path)?.0 {
        Handle::Real(mut file) => file.read_to_end(&mut bytes),
        Handle::Simulated(mut file) => file.read_to_end(&mut bytes),
    };
    read.map_err(mark_read_error)?;
    Ok(bytes)
}

/// Returns the length of the file at `path` in bytes.
pub fn length(path: &Path) -> io::Result<u64> {
    File::open(path)?.seek(SeekFrom::End(0))
}

/// Returns whether a file or a directory exists at `path`.
pub fn exists(path: &Path) -> bool {
    simulated_file_system().map_or_else(|| path.exists(), |files| files.exists(path))
}

/// Returns the names of the entries in `folder`, except those that are not valid UTF-8.
pub fn names(folder: &Path) -> io::Result<Vec<String>> {
    if let Some(files) = simulated_file_system() {
        return retry(|| files.names(folder));
    }
    let entries = retry(|| fs::read_dir(folder))?;
    let names = entries.map(|entry| entry.map(|entry| entry.file_name().into_string().ok()));
    names.filter_map(Result::transpose).collect()
}

/// Renames a file, replacing any existing file at `to`.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    simulated_file_system().map_or_else(|| fs::rename(from, to), |files| files.rename(from, to))
}

/// Creates the directory `folder` and its parents, unless they exist.
pub fn create_dir_all(folder: &Path) -> io::Result<()> {
    let mut builder = DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    simulated_file_system()
        .map_or_else(|| builder.create(folder), |files| files.create_dir_all(folder))
}

/// Removes a file.
pub fn remove_file(path: &Path) -> io::Result<()> {
    simulated_file_system().map_or_else(|| fs::remove_file(path), |files| files.remove(path))
}

/// Removes the directory `folder` with all its contents.
pub fn remove_dir_all(folder: &Path) -> io::Result<()> {
    simulated_file_system()
        .map_or_else(|| retry(|| fs::remove_dir_all(folder)), |files| files.remove(folder))
}

/// Waits until the entries of the directory `folder` would survive a crash.
pub fn sync_folder(folder: &Path) -> io::Result<()> {
    match simulated_file_system() {
        Some(files) => retry(|| files.sync_folder(folder)),
        None if cfg!(unix) => retry(|| fs::File::open(folder))?.sync_all(),
        // Other systems write directory entries in order, and cannot open a directory.
        None => Ok(()),
    }
}
