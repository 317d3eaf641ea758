//! Access to the files of one directory.

use std::fs::TryLockError;
use std::io::{self, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::direct::Direct;
use crate::fs::{self, File, Geometry};

/// The file that a program locks while it uses the data folder.
const LOCK: &str = "lock";

/// A handle to the files of a data folder that only one program uses. Clones may be used at the
/// same time.
#[derive(Debug)]
pub struct Disk {
    folder: PathBuf,
    pub(crate) geometry: Geometry,
    /// The file that is being written.
    open: Option<(String, File)>,
    /// The open file for writes of whole blocks.
    direct: Option<(String, Direct)>,
    /// Whether the file system does not support direct writes; the same for all clones.
    is_indirect: Arc<AtomicBool>,
    /// The lock, which is held while this value or a clone lives; `None` for readers.
    lock: Option<Arc<std::fs::File>>,
}

impl Clone for Disk {
    fn clone(&self) -> Self {
        Self {
            folder: self.folder.clone(),
            geometry: self.geometry,
            open: None,
            direct: None,
            is_indirect: Arc::clone(&self.is_indirect),
            lock: self.lock.clone(),
        }
    }
}

impl Disk {
    /// Opens and locks `folder` for this program alone, and creates it if necessary.
    ///
    /// # Errors
    /// [`io::ErrorKind::WouldBlock`] if another program uses the folder, and otherwise the
    /// operating system's error.
    pub fn open(folder: &Path) -> io::Result<Self> {
        create_dir_durably(folder)?;
        if fs::is_simulated() {
            return Ok(Self::reader(folder));
        }
        let lock = folder.join(LOCK);
        let lock = fs::private_options().truncate(false).open(lock)?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(io::ErrorKind::WouldBlock.into()),
            Err(TryLockError::Error(error)) => return Err(error),
        }
        Ok(Self { lock: Some(Arc::new(lock)), ..Self::reader(folder) })
    }

    /// Opens `folder` for reading, even while another program uses it.
    pub fn reader(folder: &Path) -> Self {
        let folder = folder.to_owned();
        let is_indirect = Arc::default();
        Self { folder, geometry: fs::geometry(), open: None, direct: None, is_indirect, lock: None }
    }

    fn path_of(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    /// Returns the file `name`, open for writing. The most recently used file is kept open.
    fn open_for_writing(&mut self, name: &str) -> io::Result<&mut File> {
        let open = match self.open.take().filter(|(open, _)| open == name) {
            Some(open) => open,
            None => (name.to_owned(), File::open_for_writing(&self.path_of(name))?),
        };
        Ok(&mut self.open.insert(open).1)
    }

    /// Writes `blocks` to the file `name` at the offset `place`, bypassing the system's cache.
    /// Returns `false` if that is not possible.
    fn try_write_direct(&mut self, name: &str, place: u64, blocks: &[u8]) -> io::Result<bool> {
        let direct = match self.direct.take().filter(|(open, _)| open == name) {
            Some((_, direct)) => direct,
            None => match Direct::open(&self.path_of(name)) {
                Ok(direct) => direct,
                // The buffered write reports errors of the file itself.
                Err(_) => return Ok(false),
            },
        };
        let (_, direct) = self.direct.insert((name.to_owned(), direct));
        match direct.write(place, blocks) {
            Ok(()) => Ok(true),
            Err(error) if error.kind() == io::ErrorKind::InvalidInput => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Returns the path of the file `name`, for error messages.
    pub(crate) fn display_path(&self, name: &str) -> String {
        self.path_of(name).display().to_string()
    }

    pub(crate) fn file_names(&self) -> io::Result<Vec<String>> {
        fs::names(&self.folder)
    }

    pub(crate) fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        fs::read(&self.path_of(name))
    }

    pub(crate) fn create(&mut self, name: &str) -> io::Result<()> {
        let file = File::create(&self.path_of(name))?;
        self.open = Some((name.to_owned(), file));
        Ok(())
    }

    pub(crate) fn truncate(&mut self, name: &str, length: u64) -> io::Result<()> {
        self.open_for_writing(name)?.set_len(length)
    }

    pub(crate) fn write(&mut self, name: &str, place: u64, bytes: &[u8]) -> io::Result<()> {
        let file = self.open_for_writing(name)?;
        file.seek(SeekFrom::Start(place))?;
        file.write_all(bytes)
    }

    pub(crate) fn sync(&mut self, name: &str) -> io::Result<()> {
        self.open_for_writing(name)?.sync()
    }

    /// Writes whole `blocks` at the offset `place` of the file `name`, which does not grow, and
    /// waits until they would survive a crash. Clones may write other blocks at the same time.
    pub(crate) fn write_blocks_durably(
        &mut self,
        name: &str,
        place: u64,
        blocks: &[u8],
    ) -> io::Result<()> {
        if !self.is_indirect.load(Ordering::Relaxed) {
            if self.try_write_direct(name, place, blocks)? {
                return Ok(());
            }
            self.is_indirect.store(true, Ordering::Relaxed);
        }
        self.write(name, place, blocks)?;
        self.sync(name)
    }

    pub(crate) fn rename(&mut self, from: &str, to: &str) -> io::Result<()> {
        // Some systems do not rename open files.
        (self.open, self.direct) = (None, None);
        fs::rename(&self.path_of(from), &self.path_of(to))
    }

    pub(crate) fn remove(&mut self, name: &str) -> io::Result<()> {
        self.open.take_if(|(open, _)| open == name);
        fs::remove_file(&self.path_of(name))
    }

    pub(crate) fn sync_folder(&mut self) -> io::Result<()> {
        fs::sync_folder(&self.folder)
    }
}

/// Creates the directory `folder` and its parents, and syncs them so that they survive a crash.
fn create_dir_durably(folder: &Path) -> io::Result<()> {
    if fs::exists(folder) {
        return Ok(());
    }
    let above = match folder.parent() {
        Some(above) if !above.as_os_str().is_empty() => above,
        _ => Path::new("."),
    };
    create_dir_durably(above)?;
    fs::create_dir_all(folder)?;
    fs::sync_folder(above)
}
