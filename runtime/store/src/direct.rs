//! Direct writes, which bypass the system's cache.
//!
//! The system syncs a file by writing its changed pages and then having the disk empty its cache.
//! If the file does not grow, one write can do both, which is faster. Such a write has to consist
//! of whole blocks.

use std::io::{self, Seek, SeekFrom, Write};
use std::path::Path;

use crate::fs::{BLOCK, File};

/// The maximum buffer size that is kept for later writes.
const KEPT_BYTES_MAX: usize = 1 << 18;

/// A file that is written in whole blocks.
#[derive(Debug)]
pub(crate) struct Direct {
    file: File,
    /// The memory of the last write, which the next one reuses.
    buffer: Vec<u8>,
}

impl Direct {
    /// Opens the file at `path` for direct writes.
    ///
    /// # Errors
    /// If the file cannot be opened, or the file system does not support direct writes.
    pub fn open(path: &Path) -> io::Result<Self> {
        Ok(Self { file: File::open_direct(path)?, buffer: Vec::new() })
    }

    /// Writes `blocks` at the offset `place`, and waits until they would survive a crash.
    ///
    /// # Errors
    /// [`io::ErrorKind::InvalidInput`] if the disk has longer blocks, and otherwise the operating
    /// system's error.
    pub fn write(&mut self, place: u64, blocks: &[u8]) -> io::Result<()> {
        let room = blocks.len() + BLOCK;
        if self.buffer.len() < room {
            self.buffer = vec![0; room];
        }
        let skipped = self.buffer.as_ptr().align_offset(BLOCK);
        let aligned = self.buffer.get_mut(skipped..).and_then(|rest| rest.get_mut(..blocks.len()));
        let aligned = aligned.ok_or(io::ErrorKind::InvalidInput)?;
        aligned.copy_from_slice(blocks);
        self.file.seek(SeekFrom::Start(place))?;
        self.file.write_all(aligned)?;
        if self.buffer.len() > KEPT_BYTES_MAX {
            self.buffer = Vec::new();
        }
        Ok(())
    }
}
