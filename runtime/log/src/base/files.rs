//! File operations that are durable across a crash.

use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use evc_store::Cause;
use evc_store::fs::{self, File};

/// How many bytes are written between two syncs. One long sync would delay the node's own syncs.
pub(crate) const SYNC_BYTES: u64 = 8 << 20;

/// Returns the temporary path at which a file is written before it is renamed to `path`.
pub(crate) fn temporary_path(path: &Path) -> PathBuf {
    path.with_added_extension("new")
}

/// Creates a file that is renamed later, and first removes any file at `path`. A power loss during
/// an earlier rename may have left both names linked to one file, so truncating `path` could empty
/// the final file.
pub(crate) fn create_temporary(path: &Path) -> io::Result<File> {
    remove_if_exists(path)?;
    File::create(path)
}

/// Atomically replaces the file at `path`, in a member's folder, with `text` and a line break.
pub(crate) fn replace_atomically(path: &Path, text: &str) -> io::Result<()> {
    let temporary = temporary_path(path);
    let mut file = create_temporary(&temporary)?;
    file.write_all(format!("{text}\n").as_bytes())?;
    file.sync()?;
    rename_durably(&temporary, path)
}

/// Truncates a file from an earlier run to `length`, and opens it for writing at its new end.
///
/// After a failed sync, Linux keeps the bytes in its cache, but no later sync writes them. So this
/// function rewrites the tail that may be unsynced: [`SYNC_BYTES`] plus one record, which is
/// shorter than that.
pub(crate) fn truncate_and_reopen(path: &Path, length: u64) -> io::Result<File> {
    let start = length.saturating_sub(2 * SYNC_BYTES);
    let mut tail = vec![0; (length - start) as usize];
    let mut reader = File::open(path)?;
    reader.seek(SeekFrom::Start(start))?;
    reader.read_exact(&mut tail)?;
    let mut file = File::open_for_writing(path)?;
    file.set_len(length)?;
    file.seek(SeekFrom::Start(start))?;
    file.write_all(&tail)?;
    Ok(file)
}

/// Renames a synced file, and makes the new name durable.
pub(crate) fn rename_durably(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    sync_parent(to)
}

/// Syncs the parent folder of `path`, which makes the name of the file or folder durable.
pub(crate) fn sync_parent(path: &Path) -> io::Result<()> {
    fs::sync_folder(parent_folder(path))
}

/// The folder that contains `path`.
pub(crate) fn parent_folder(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Creates a folder and its parents, so that they all survive a crash.
pub(crate) fn create_folder(folder: &Path) -> io::Result<()> {
    let is_new = |path: &&Path| !path.as_os_str().is_empty() && !fs::exists(path);
    let parents = folder.ancestors().skip(1).take_while(is_new);
    let unsynced: Vec<&Path> = parents.chain([folder]).collect();
    fs::create_dir_all(folder)?;
    unsynced.into_iter().try_for_each(sync_parent)
}

/// Removes a file, if it exists.
pub(crate) fn remove_if_exists(path: &Path) -> io::Result<()> {
    if_found(fs::remove_file(path)).map(drop)
}

/// Wraps the value of `result` in `Some`, and turns a `NotFound` error into `Ok(None)`.
pub(crate) fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// Returns an `InvalidData` error with the message `what`, for corrupt data.
pub(crate) fn corruption_error(what: impl Into<String>) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, what.into())
}

/// Returns whether the read error `error` means that the data is corrupt, unreadable or truncated.
pub(crate) fn is_damage(error: &io::Error) -> bool {
    Cause::of(error).is_damage()
}
