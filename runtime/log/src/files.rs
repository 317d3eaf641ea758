//! File operations that are durable across a crash.

use std::io::{self, ErrorKind, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};

use evc_store::Cause;
use evc_store::fs::{self, File};

/// How many bytes are written between two syncs. One long sync would delay those of the node.
pub(crate) const SYNC_BYTES: u64 = 8 << 20;

/// The temporary path at which a file is written before it is renamed to `path`.
pub(crate) fn temporary(path: &Path) -> PathBuf {
    path.with_added_extension("new")
}

/// Creates a file that is renamed later. A power loss during an earlier rename may have left both
/// names, so truncating this one could empty the other.
pub(crate) fn create_temporary(path: &Path) -> io::Result<File> {
    remove(path)?;
    File::create(path)
}

/// Replaces a file in a member's folder by a text and a line break, atomically.
pub(crate) fn replace(path: &Path, text: &str) -> io::Result<()> {
    let temporary = temporary(path);
    let mut file = create_temporary(&temporary)?;
    file.write_all(format!("{text}\n").as_bytes())?;
    file.sync()?;
    rename(&temporary, path)
}

/// Truncates a file that an earlier start has written, and opens it for writing at its new end.
///
/// After a failed sync, Linux keeps the bytes in its cache, but no later sync writes them. So this
/// writes all bytes again that may not be synced: [`SYNC_BYTES`], and one record that is shorter.
pub(crate) fn resume(path: &Path, length: u64) -> io::Result<File> {
    let start = length.saturating_sub(2 * SYNC_BYTES);
    let mut tail = vec![0; (length - start) as usize];
    let mut reader = File::open(path)?;
    reader.seek(SeekFrom::Start(start))?;
    reader.read_exact(&mut tail)?;
    let mut file = File::edit(path)?;
    file.set_len(length)?;
    file.seek(SeekFrom::Start(start))?;
    file.write_all(&tail)?;
    Ok(file)
}

/// Renames a synced file, and makes the new name durable.
pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    sync_parent(to)
}

/// Syncs the parent folder of `path`, which makes the name of the file or folder durable.
pub(crate) fn sync_parent(path: &Path) -> io::Result<()> {
    fs::sync_folder(parent(path))
}

/// The folder that contains `path`.
pub(crate) fn parent(path: &Path) -> &Path {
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
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    if_found(fs::remove_file(path)).map(drop)
}

/// The result of an operation on a file; `None` if there is no such file.
pub(crate) fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

/// The error for corrupt data.
pub(crate) fn damaged(what: impl Into<String>) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, what.into())
}

/// Whether an error of a read means that the bytes are wrong, unreadable or end early.
pub(crate) fn is_damage(error: &io::Error) -> bool {
    Cause::of(error).is_damage()
}
