//! A folder of the file system.

use std::fs::{OpenOptions, TryLockError};
use std::io::{self, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::direct::Direct;
use crate::fs::{self, File, Geometry};

/// The file whose lock says that a program uses the folder.
const LOCK: &str = "lock";

/// The files of a folder that only one program uses. Clones may be used at the same time.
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
    /// Opens a folder for this program alone, and creates it if necessary.
    ///
    /// # Errors
    /// [`io::ErrorKind::WouldBlock`] if another program uses it, otherwise what the system says.
    pub fn open(folder: &Path) -> io::Result<Self> {
        create(folder)?;
        if fs::is_simulated() {
            return Ok(Self::reader(folder));
        }
        let lock = folder.join(LOCK);
        let lock = OpenOptions::new().write(true).create(true).truncate(false).open(lock)?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(io::ErrorKind::WouldBlock.into()),
            Err(TryLockError::Error(error)) => return Err(error),
        }
        Ok(Self { lock: Some(Arc::new(lock)), ..Self::reader(folder) })
    }

    /// Opens a folder for reading, also while a program uses it.
    pub fn reader(folder: &Path) -> Self {
        let folder = folder.to_owned();
        let is_indirect = Arc::default();
        Self { folder, geometry: fs::geometry(), open: None, direct: None, is_indirect, lock: None }
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    /// That file, open for writing.
    fn file(&mut self, name: &str) -> io::Result<&mut File> {
        let open = match self.open.take().filter(|(open, _)| open == name) {
            Some(open) => open,
            None => (name.to_owned(), File::edit(&self.at(name))?),
        };
        Ok(&mut self.open.insert(open).1)
    }

    /// Writes blocks, bypassing the system's cache; `false` if that is not possible.
    fn bypass(&mut self, name: &str, place: u64, blocks: &[u8]) -> io::Result<bool> {
        let direct = match self.direct.take().filter(|(open, _)| open == name) {
            Some((_, direct)) => direct,
            None => match Direct::open(&self.at(name)) {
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

    /// The path of a file, for messages.
    pub(crate) fn path(&self, name: &str) -> String {
        self.at(name).display().to_string()
    }

    pub(crate) fn names(&self) -> io::Result<Vec<String>> {
        fs::names(&self.folder)
    }

    pub(crate) fn read(&self, name: &str) -> io::Result<Vec<u8>> {
        fs::read(&self.at(name))
    }

    pub(crate) fn create(&mut self, name: &str) -> io::Result<()> {
        let file = File::create(&self.at(name))?;
        self.open = Some((name.to_owned(), file));
        Ok(())
    }

    pub(crate) fn cut(&mut self, name: &str, length: u64) -> io::Result<()> {
        self.file(name)?.set_len(length)
    }

    pub(crate) fn write(&mut self, name: &str, place: u64, bytes: &[u8]) -> io::Result<()> {
        let file = self.file(name)?;
        file.seek(SeekFrom::Start(place))?;
        file.write_all(bytes)
    }

    pub(crate) fn sync(&mut self, name: &str) -> io::Result<()> {
        self.file(name)?.sync()
    }

    /// Writes whole blocks into a file, which does not grow, and waits until they would survive a
    /// crash. At the same time, clones may write other blocks.
    pub(crate) fn fill(&mut self, name: &str, place: u64, blocks: &[u8]) -> io::Result<()> {
        if !self.is_indirect.load(Ordering::Relaxed) {
            if self.bypass(name, place, blocks)? {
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
        fs::rename(&self.at(from), &self.at(to))
    }

    pub(crate) fn remove(&mut self, name: &str) -> io::Result<()> {
        self.open.take_if(|(open, _)| open == name);
        fs::remove_file(&self.at(name))
    }

    pub(crate) fn sync_folder(&mut self) -> io::Result<()> {
        fs::sync_folder(&self.folder)
    }
}

/// Creates a folder and its parents, so that they all survive a crash.
fn create(folder: &Path) -> io::Result<()> {
    if fs::exists(folder) {
        return Ok(());
    }
    let above = match folder.parent() {
        Some(above) if !above.as_os_str().is_empty() => above,
        _ => Path::new("."),
    };
    create(above)?;
    fs::create_dir_all(folder)?;
    fs::sync_folder(above)
}
