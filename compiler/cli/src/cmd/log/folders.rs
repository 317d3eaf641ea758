//! The folders of the nodes in a data folder.

use std::fs;
use std::path::{Path, PathBuf};

use crate::failure::{Outcome, environment_error, input_error};

/// Returns the folders of the nodes in the data folder `data`, sorted by name. Fails if there are
/// none.
pub fn node_folders(data: &Path) -> Outcome<Vec<PathBuf>> {
    let mut folders = entries(data)?;
    // Each node has a folder of its own, which it locks.
    folders.retain(|folder| folder.join("lock").exists());
    folders.sort();
    if folders.is_empty() {
        return Err(input_error(format!("`{}` is not a folder for `--data`", data.display())));
    }
    Ok(folders)
}

/// Returns the paths of all entries in `folder`.
pub fn entries(folder: &Path) -> Outcome<Vec<PathBuf>> {
    let paths = fs::read_dir(folder).and_then(|all| all.map(|entry| Ok(entry?.path())).collect());
    paths.map_err(|error| {
        environment_error(format!("cannot read the folder `{}`: {error}", folder.display()))
    })
}
