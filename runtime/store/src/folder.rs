//! A data folder in which files are written atomically, even when the disk is full.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use crate::cause::Cause;
use crate::disk::Disk;
use crate::format::{self, CONTENT_BYTES_MAX, Start};
use crate::problems::{Notice, StoreError, system_error};

/// The reserve file, which is deleted to free space when the disk is full.
const RESERVE: &str = "reserve";

/// The suffix of incomplete files.
pub(crate) const NEW: &str = ".new";

/// A handle to the data folder of one run of a node.
#[derive(Debug)]
pub(crate) struct Folder {
    pub files: Disk,
    pub run: u64,
    /// Notices for the user.
    pub notices: Vec<Notice>,
    /// How many times the reserve was deleted, by this handle or by [`Folder::new_handle`]. `known`
    /// is the count that this handle saw last.
    given_up: Arc<AtomicU64>,
    known: u64,
}

impl Folder {
    pub fn new(files: Disk, run: u64) -> Self {
        Self { files, run, notices: Vec::new(), given_up: Arc::default(), known: 0 }
    }

    /// Returns another handle to the same folder, for writing other files at the same time.
    pub fn new_handle(&self) -> Self {
        let files = self.files.clone();
        let given_up = Arc::clone(&self.given_up);
        Self { files, run: self.run, notices: Vec::new(), given_up, known: self.known }
    }

    pub fn file_names(&self) -> Result<Vec<String>, StoreError> {
        self.files.file_names().map_err(system_error("read", self.files.display_path("")))
    }

    pub fn remove(&mut self, name: &str) -> Result<(), StoreError> {
        self.files.remove(name).map_err(system_error("remove", self.files.display_path(name)))
    }

    /// Atomically writes the file `name` with a single frame that has this `number` and `content`.
    /// Returns the bytes of the file.
    pub fn write_single_frame_file(
        &mut self,
        name: &str,
        number: u64,
        content: &[u8],
    ) -> Result<Vec<u8>, StoreError> {
        if content.len() > CONTENT_BYTES_MAX {
            return Err(StoreError::TooLong(content.len(), self.files.display_path(name)));
        }
        let mut bytes = Start::encode_for_run(self.run);
        format::put(self.run, number, number, content, &mut bytes);
        self.replace_atomically(name, &bytes)?;
        Ok(bytes)
    }

    /// Atomically replaces the file `name` by `bytes`. If the disk is full, deletes the reserve and
    /// retries.
    pub fn replace_atomically(&mut self, name: &str, bytes: &[u8]) -> Result<(), StoreError> {
        while let Err(error) = self.write_and_rename(name, bytes) {
            if !self.try_free_reserve(&error)? {
                return Err(system_error("write", self.files.display_path(name))(error));
            }
        }
        Ok(())
    }

    /// Overwrites the file `name` with `bytes` at the offset `place`, without a sync.
    pub fn overwrite(&mut self, name: &str, place: u64, bytes: &[u8]) -> Result<(), StoreError> {
        while let Err(error) = self.files.write(name, place, bytes) {
            // Some file systems need free space even to overwrite bytes.
            if !self.try_free_reserve(&error)? {
                return Err(system_error("write to", self.files.display_path(name))(error));
            }
        }
        Ok(())
    }

    /// Writes `bytes` to a temporary file, syncs it, and renames it to `name`.
    fn write_and_rename(&mut self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let new = format!("{name}{NEW}");
        self.files.create(&new)?;
        self.files.write(&new, 0, bytes)?;
        self.files.sync(&new)?;
        self.files.rename(&new, name)?;
        self.files.sync_folder()
    }

    /// Deletes the reserve file if `error` says that the disk is full. Returns whether a retry may
    /// now succeed.
    pub fn try_free_reserve(&mut self, error: &io::Error) -> Result<bool, StoreError> {
        if Cause::of(error) != Cause::Full {
            return Ok(false);
        }
        if self.given_up.load(Ordering::Acquire) == self.known {
            if !self.file_names()?.iter().any(|name| name == RESERVE) {
                return Ok(false);
            }
            // Count before removing the reserve, so that other handles do not miss the removal.
            self.given_up.fetch_add(1, Ordering::AcqRel);
        }
        self.known = self.given_up.load(Ordering::Acquire);
        let path = self.files.display_path(RESERVE);
        match self.files.remove(RESERVE) {
            Ok(()) => {
                let megabytes = self.files.geometry.reserve_bytes >> 20;
                self.notices.push(Notice::Full { path: path.clone(), megabytes });
            }
            // Another handle has removed the reserve first.
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(system_error("remove", path)(error)),
        }
        self.files.sync_folder().map_err(system_error("sync", path))?;
        Ok(true)
    }

    /// Creates the reserve file if it is missing and there is space.
    pub fn ensure_reserve(&mut self) -> Result<(), StoreError> {
        if self.file_names()?.iter().any(|name| name == RESERVE) {
            return Ok(());
        }
        let path = self.files.display_path(RESERVE);
        match self
            .write_and_rename(RESERVE, &incompressible_bytes(self.files.geometry.reserve_bytes))
        {
            Ok(()) => Ok(()),
            Err(error) if Cause::of(&error) == Cause::Full => {
                // There may have been no space even for an empty file.
                let new = format!("{RESERVE}{NEW}");
                if self.file_names()?.contains(&new) {
                    self.remove(&new)?;
                }
                let megabytes = self.files.geometry.reserve_bytes >> 20;
                self.notices.push(Notice::NoReserve { path, megabytes });
                Ok(())
            }
            Err(error) => Err(system_error("write", path)(error)),
        }
    }
}

/// Returns `length` pseudo-random bytes from a xorshift generator. They take their full space even
/// on a file system that compresses or shares blocks.
fn incompressible_bytes(length: usize) -> Vec<u8> {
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
