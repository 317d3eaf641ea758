//! The interface that a store needs from a file system.

use std::io;

/// The files of one folder. Clones are for the same folder, and may be used at the same time.
///
/// Nothing is certain to survive a crash before it is synced: neither the bytes of a file
/// ([`sync`](Self::sync)) nor its name ([`sync_folder`](Self::sync_folder)).
pub trait Files: Clone + Send + 'static {
    /// The length of the reserve: a file that is removed when the disk is full, so that this many
    /// bytes can still be written.
    const RESERVE_BYTES: usize;

    /// The least and the greatest space that is preallocated for a log. Syncing bytes in
    /// preallocated space is cheaper than syncing a file that has grown.
    const SPACE_BYTES: (usize, usize);

    /// Writes in different blocks of this length do not affect each other.
    const BLOCK_BYTES: usize;

    /// The path of a file, for messages.
    fn path(&self, name: &str) -> String;

    /// The names of all files.
    ///
    /// # Errors
    /// The operating system's error.
    fn names(&self) -> io::Result<Vec<String>>;

    /// The bytes of a file.
    ///
    /// # Errors
    /// The operating system's error.
    fn read(&self, name: &str) -> io::Result<Vec<u8>>;

    /// Creates an empty file, in place of an older one.
    ///
    /// # Errors
    /// The operating system's error.
    fn create(&mut self, name: &str) -> io::Result<()>;

    /// Shortens a file.
    ///
    /// # Errors
    /// The operating system's error.
    fn cut(&mut self, name: &str, length: u64) -> io::Result<()>;

    /// Writes at that place of a file, which may be its end. After an error, the file may contain a
    /// part of the bytes.
    ///
    /// # Errors
    /// The operating system's error.
    fn write(&mut self, name: &str, place: u64, bytes: &[u8]) -> io::Result<()>;

    /// Waits until the bytes of a file would survive a crash.
    ///
    /// # Errors
    /// The operating system's error. It is then unknown what the file contains.
    fn sync(&mut self, name: &str) -> io::Result<()>;

    /// Writes whole blocks into a file, which does not grow, and waits until they would survive a
    /// crash. At the same time, clones may write other blocks.
    ///
    /// # Errors
    /// The operating system's error. It is then unknown what these blocks contain.
    fn fill(&mut self, name: &str, place: u64, blocks: &[u8]) -> io::Result<()>;

    /// Renames a file, in place of an older one.
    ///
    /// # Errors
    /// The operating system's error.
    fn rename(&mut self, from: &str, to: &str) -> io::Result<()>;

    /// Removes a file.
    ///
    /// # Errors
    /// The operating system's error.
    fn remove(&mut self, name: &str) -> io::Result<()>;

    /// Waits until created, renamed and removed names would survive a crash.
    ///
    /// # Errors
    /// The operating system's error.
    fn sync_folder(&mut self) -> io::Result<()>;
}
