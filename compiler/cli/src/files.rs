//! Writes the user's files. Each is replaced in one step, or stays as it was.

#[cfg(test)]
mod tests;

use std::fs::{self, File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

use crate::failure::{Failure, Outcome, environment_error};

/// Who may read a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Readers {
    /// Those who could read the earlier file, or else those whom the user's umask allows.
    Usual,
    /// Only the owner.
    Owner,
}

/// Writes `text` to the file `path`, and creates its directory if necessary.
pub fn write(path: &Path, text: &(impl AsRef<[u8]> + ?Sized)) -> Outcome {
    write_with(path, Readers::Usual, |out| out.write_all(text.as_ref()))
}

/// Like [`write()`], for a file that only its owner may read.
pub fn write_private(path: &Path, text: &str) -> Outcome {
    write_with(path, Readers::Owner, |out| out.write_all(text.as_bytes()))
}

/// Like [`write()`], for contents that a function writes piece by piece.
pub fn write_with(
    path: &Path,
    readers: Readers,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> Outcome {
    replace(path, readers, write).map_err(|error| cannot_write(path, &error))
}

/// Writes two files that belong together. Neither changes until both are written.
pub fn write_pair(files: [(&Path, Readers, &str); 2]) -> Outcome {
    let prepared = files.map(|(path, readers, text)| {
        let prepared = prepare(path, readers, |out| out.write_all(text.as_bytes()));
        prepared.map(|prepared| (path, prepared)).map_err(|error| cannot_write(path, &error))
    });
    for (path, prepared) in prepared.into_iter().collect::<Outcome<Vec<_>>>()? {
        put_in_place(prepared).map_err(|error| cannot_write(path, &error))?;
    }
    Ok(())
}

fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    environment_error(format!("cannot write `{}`: {error}", path.display()))
}

/// Writes a new file beside `path`, and renames it.
pub fn replace(
    path: &Path,
    readers: Readers,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    prepare(path, readers, write).and_then(put_in_place)
}

/// A new file with the path that it is to get; `None` if nothing has to be renamed.
type Prepared = Option<(NamedTempFile, PathBuf)>;

fn put_in_place(prepared: Prepared) -> io::Result<()> {
    prepared.map_or(Ok(()), |(file, path)| Ok(file.persist(path).map(drop)?))
}

/// Writes the new contents of `path` to a file beside it.
fn prepare(
    path: &Path,
    readers: Readers,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<Prepared> {
    let earlier = match fs::metadata(path) {
        // A pipe or a terminal has no contents to lose, and must not be replaced.
        Ok(earlier) if !earlier.is_file() => return write(&mut File::create(path)?).map(|()| None),
        Ok(earlier) => Some(earlier),
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(error),
    };
    let path = if earlier.is_some() {
        // A rename would ignore that the file is read-only. But keys often are, and get renewed.
        if readers == Readers::Usual {
            drop(OpenOptions::new().append(true).open(path)?);
        }
        // A link stays a link.
        fs::canonicalize(path)?
    } else {
        std::path::absolute(path)?
    };
    let folder = path.parent().ok_or(ErrorKind::IsADirectory)?;
    fs::create_dir_all(folder)?;
    let mut builder = tempfile::Builder::new();
    #[cfg(unix)]
    if readers == Readers::Usual && earlier.is_none() {
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o666));
    }
    let mut file = builder.prefix(".evc-").tempfile_in(folder)?;
    write(file.as_file_mut())?;
    if let Some(earlier) = earlier {
        if readers == Readers::Usual {
            file.as_file().set_permissions(earlier.permissions())?;
        }
        // Otherwise a power loss could leave an empty file in place of the earlier one.
        file.as_file().sync_all()?;
    }
    Ok(Some((file, path)))
}
