//! Classifies file errors by their cause, which decides how a caller reacts.

use std::io::{self, ErrorKind};

/// The system's codes for bytes that a disk cannot deliver: `EIO`, in Linux also `EBADMSG` and
/// `EUCLEAN`, and in Windows `ERROR_CRC`, `ERROR_IO_DEVICE` and `ERROR_FILE_CORRUPT`.
pub const UNREADABLE_CODES: &[i32] = if cfg!(windows) {
    &[23, 1117, 1392]
} else if cfg!(target_os = "linux") {
    &[5, 74, 117]
} else {
    &[5]
};

/// The system's codes for too many open files: `ENFILE` and `EMFILE`, and in Windows
/// `ERROR_TOO_MANY_OPEN_FILES`.
pub const SHORTAGE_CODES: &[i32] = if cfg!(windows) { &[4] } else { &[23, 24] };

/// The cause of a file error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The bytes are wrong, or end early. A crash can leave such bytes at the end of a file.
    Corrupt,
    /// The disk cannot deliver the bytes, because of a bad sector or a checksum of the file system.
    /// They may have been synced, so they never count as a torn write.
    Unreadable,
    /// There is no such file.
    Missing,
    /// The program or the system has too many open files. This is temporary, and says nothing about
    /// this file.
    Shortage,
    /// The disk is full.
    Full,
    /// Any other cause, such as a failed write or sync.
    Other,
}

impl Cause {
    /// Classifies an `error` of [`fs`](crate::fs) or of a decoder.
    pub fn of(error: &io::Error) -> Self {
        match error.kind() {
            _ if has_code(error, SHORTAGE_CODES) => Self::Shortage,
            _ if error.get_ref().is_some_and(|inner| inner.is::<Unreadable>()) => Self::Unreadable,
            ErrorKind::InvalidData | ErrorKind::UnexpectedEof => Self::Corrupt,
            ErrorKind::NotFound => Self::Missing,
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => Self::Full,
            _ => Self::Other,
        }
    }

    /// Returns whether the file is damaged, and so has to be replaced.
    pub fn is_damage(self) -> bool {
        matches!(self, Self::Corrupt | Self::Unreadable)
    }
}

#[derive(Debug, thiserror::Error)]
#[error("the disk cannot read it: {0}")]
struct Unreadable(io::Error);

fn has_code(error: &io::Error, codes: &[i32]) -> bool {
    error.raw_os_error().is_some_and(|code| codes.contains(&code))
}

/// Marks the `error` of a read as `Cause::Unreadable`, if its code says that the disk cannot
/// deliver the bytes. A failed write or sync has the same code but is not damage, because a new
/// file on that disk would not help.
pub(crate) fn mark_read_error(error: io::Error) -> io::Error {
    if has_code(&error, UNREADABLE_CODES) { io::Error::other(Unreadable(error)) } else { error }
}
