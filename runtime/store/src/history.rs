//! The history of a data folder consists of all its logs, including those that stored states have
//! replaced.
//!
//! While a folder has the empty file `history`, a replaced log stays as it is. Nothing is written
//! twice or renamed, so no crash can leave a gap.

use std::io;
use std::path::Path;

use crate::fs::{self, File};
use crate::reading::log_file_name;

/// The file whose presence says that replaced logs are kept.
pub(crate) const MARKER: &str = "history";

/// Makes the data folder `folder` keep the logs that stored states replace, until its file
/// `history` is removed. Returns whether the folder still has its first log.
///
/// # Errors
/// If the file `history` cannot be created.
pub fn keep_history(folder: &Path) -> io::Result<bool> {
    let marker = folder.join(MARKER);
    if !fs::exists(&marker) {
        File::create(&marker)?;
    }
    // A program that was killed may have created the file without a sync.
    fs::sync_folder(folder)?;
    Ok(fs::exists(&folder.join(log_file_name(0))))
}
