//! The errors and warnings of a data folder.

use std::io;

use crate::format;

/// The reason why a data folder cannot be used. Nothing in it has been changed, except after a
/// failed write.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// An operating-system call failed.
    #[error("cannot {action} `{path}`: {source}")]
    System {
        /// The operation that failed.
        action: &'static str,
        /// The file or folder.
        path: String,
        /// The operating system's error.
        source: io::Error,
    },
    /// The contents of a file differ from what was written.
    #[error(
        "`{path}` is damaged at byte {place}. Something other than evc has changed it, or the disk \
         is failing: restore exactly this file if you can. Without it, remove the folder; the node \
         has then lost its state"
    )]
    Damaged {
        /// The file.
        path: String,
        /// The offset of the first damaged byte.
        place: usize,
    },
    /// A file is not there.
    #[error(
        "`{path}` is missing, or a `log-*` beside it is missing or cut: restore exactly that file if \
         you can. Without it, remove the folder; the node has then lost its state"
    )]
    Missing {
        /// The file.
        path: String,
    },
    /// Another version of evc has written the file.
    #[error(
        "`{path}` has version {found} of the format, and this program reads versions up to {}: use the \
         version of evc that wrote it, or a newer one",
        format::VERSION
    )]
    Version {
        /// The file.
        path: String,
        /// Its version.
        found: u8,
    },
    /// A batch is longer than a file can contain.
    #[error("{0} bytes are too long for `{1}`")]
    TooLong(usize, String),
}

/// A warning for the user about a store that can still be used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Notice {
    /// The last batches were incomplete, and were cut off.
    Cut {
        /// The file.
        path: String,
        /// How many bytes were removed.
        bytes: usize,
    },
    /// The disk is full. The reserve file was deleted, and the store continues in the space that
    /// this freed.
    Full {
        /// The path of the reserve file.
        path: String,
        /// Its length in MiB.
        megabytes: usize,
    },
    /// There is no space for the reserve.
    NoReserve {
        /// The path of the reserve file.
        path: String,
        /// Its length in MiB.
        megabytes: usize,
    },
}

impl std::fmt::Display for Notice {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Cut { path, bytes } => write!(
                f,
                "`{path}` ends in an incomplete write of {bytes} bytes, which is ignored: the \
                 node has sent no message that depends on it"
            ),
            Self::Full { path, megabytes } => write!(
                f,
                "the disk is full: the node now uses its reserve of {megabytes} MiB, `{path}`. \
                 Free some space now, or the node will stop"
            ),
            Self::NoReserve { path, megabytes } => write!(
                f,
                "the disk is nearly full: there is no space for the reserve of {megabytes} MiB, \
                 `{path}`"
            ),
        }
    }
}

/// Returns a function that wraps an I/O error as a failure of `action` on `path`.
pub(crate) fn system_error(
    action: &'static str,
    path: String,
) -> impl FnOnce(io::Error) -> StoreError {
    move |source| StoreError::System { action, path, source }
}
