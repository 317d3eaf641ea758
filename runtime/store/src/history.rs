//! The history of a folder: all its logs, also those that states have replaced.
//!
//! While a folder has the empty file `history`, a replaced log stays as it is. Nothing is written
//! twice or renamed, so no crash can leave a gap.

use std::io;
use std::path::Path;

use crate::fs::{self, File};
use crate::reading::log;

/// The file whose presence says that replaced logs are kept.
pub(crate) const MARKER: &str = "history";

/// Makes a folder keep the logs that states replace, until its file `history` is removed.
/// Returns whether the folder still has its first log.
///
/// # Errors
/// If the system refuses to create that file.
pub fn keep_history(folder: &Path) -> io::Result<bool> {
    let marker = folder.join(MARKER);
    if !fs::exists(&marker) {
        File::create(&marker)?;
    }
    // A program that was killed may have created the file without a sync.
    fs::sync_folder(folder)?;
    Ok(fs::exists(&folder.join(log(0))))
}
