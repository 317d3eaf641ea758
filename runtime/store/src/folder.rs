//! A folder in which files appear completely or not at all, also when the disk is full.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::cause::Cause;
use crate::disk::Disk;
use crate::format::{self, CONTENT_BYTES_MAX, Start};
use crate::problems::{Notice, StoreError, system};

/// The file that is given up when the disk is full.
const RESERVE: &str = "reserve";

/// The ending of incomplete files.
pub(crate) const NEW: &str = ".new";

/// A folder of a run.
#[derive(Debug)]
pub(crate) struct Folder {
    pub files: Disk,
    pub run: u64,
    /// Notices for the user.
    pub notices: Vec<Notice>,
    /// How often the reserve was given up, here or by [`Folder::another`]. `known` is the count
    /// that this handle saw last.
    given_up: Arc<AtomicU64>,
    known: u64,
}

impl Folder {
    pub fn new(files: Disk, run: u64) -> Self {
        Self { files, run, notices: Vec::new(), given_up: Arc::default(), known: 0 }
    }

    /// The same folder, to be used at the same time for other files.
    pub fn another(&self) -> Self {
        let files = self.files.clone();
        let given_up = Arc::clone(&self.given_up);
        Self { files, run: self.run, notices: Vec::new(), given_up, known: self.known }
    }

    pub fn names(&self) -> Result<Vec<String>, StoreError> {
        self.files.names().map_err(system("read", self.files.path("")))
    }

    pub fn remove(&mut self, name: &str) -> Result<(), StoreError> {
        self.files.remove(name).map_err(system("remove", self.files.path(name)))
    }

    /// Writes a file with one frame, which is there completely or not at all. Returns its bytes.
    pub fn place(
        &mut self,
        name: &str,
        number: u64,
        content: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        if content.len() > CONTENT_BYTES_MAX {
            return Err(StoreError::TooLong(content.len(), self.files.path(name)));
        }
        let mut bytes = Start::bytes(self.run);
        format::put(self.run, number, number, content, &mut bytes);
        self.replace(name, &bytes)?;
        Ok(bytes)
    }

    /// Writes a file, which is there completely or not at all.
    pub fn replace(&mut self, name: &str, bytes: &[u8]) -> Result<(), StoreError> {
        while let Err(error) = self.write(name, bytes) {
            if !self.makes_room(&error)? {
                return Err(system("write", self.files.path(name))(error));
            }
        }
        Ok(())
    }

    /// Overwrites bytes of a file, without a sync.
    pub fn overwrite(&mut self, name: &str, place: u64, bytes: &[u8]) -> Result<(), StoreError> {
        while let Err(error) = self.files.write(name, place, bytes) {
            // Some file systems need free space even to overwrite bytes.
            if !self.makes_room(&error)? {
                return Err(system("write to", self.files.path(name))(error));
            }
        }
        Ok(())
    }

    fn write(&mut self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let new = format!("{name}{NEW}");
        self.files.create(&new)?;
        self.files.write(&new, 0, bytes)?;
        self.files.sync(&new)?;
        self.files.rename(&new, name)?;
        self.files.sync_folder()
    }

    /// Gives up the reserve if the disk is full; `false` if that cannot help.
    pub fn makes_room(&mut self, error: &io::Error) -> Result<bool, StoreError> {
        if Cause::of(error) != Cause::Full {
            return Ok(false);
        }
        if self.given_up.load(Ordering::Acquire) == self.known {
            if !self.names()?.iter().any(|name| name == RESERVE) {
                return Ok(false);
            }
            // Counted before the reserve is removed, so that other handles do not miss the removal.
            self.given_up.fetch_add(1, Ordering::AcqRel);
        }
        self.known = self.given_up.load(Ordering::Acquire);
        let path = self.files.path(RESERVE);
        match self.files.remove(RESERVE) {
            Ok(()) => {
                let megabytes = self.files.geometry.reserve_bytes >> 20;
                self.notices.push(Notice::Full { path: path.clone(), megabytes });
            }
            // Another handle has removed the reserve first.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(system("remove", path)(error)),
        }
        self.files.sync_folder().map_err(system("sync", path))?;
        Ok(true)
    }

    /// Provides the reserve, if there is space.
    pub fn reserve(&mut self) -> Result<(), StoreError> {
        if self.names()?.iter().any(|name| name == RESERVE) {
            return Ok(());
        }
        let path = self.files.path(RESERVE);
        match self.write(RESERVE, &noise(self.files.geometry.reserve_bytes)) {
            Ok(()) => Ok(()),
            Err(error) if Cause::of(&error) == Cause::Full => {
                // There may have been no space even for an empty file.
                let new = format!("{RESERVE}{NEW}");
                if self.names()?.contains(&new) {
                    self.remove(&new)?;
                }
                let megabytes = self.files.geometry.reserve_bytes >> 20;
                self.notices.push(Notice::NoReserve { path, megabytes });
                Ok(())
            }
            Err(error) => Err(system("write", path)(error)),
        }
    }
}

/// Bytes that take their full space also on a file system that compresses or shares blocks: the
/// numbers of a xorshift generator.
fn noise(length: usize) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(length + size_of::<u64>());
    let mut state = 0x9e37_79b9_7f4a_7c15_u64;
    while bytes.len() < length {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        bytes.extend_from_slice(&state.to_le_bytes());
    }
    bytes.truncate(length);
    bytes
}
