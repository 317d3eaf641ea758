//! The folders for visited states and for long traces.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_search::{Disk, File};

use crate::failure::{Outcome, environment_error};

/// A directory for unnamed temporary files, which disappear however the program ends.
#[derive(Debug)]
struct Folder(PathBuf);

impl Disk for Folder {
    fn create(&self) -> io::Result<Box<dyn File>> {
        Ok(Box::new(tempfile::tempfile_in(&self.0)?))
    }
}

/// Returns disk storage in the system's temporary directory.
pub fn temporary() -> Arc<dyn Disk> {
    Arc::new(Folder(std::env::temp_dir()))
}

/// Returns disk storage in the directory `path`. Tests that it is writable now, rather than hours
/// later when memory runs out.
pub fn open(path: &Path) -> Outcome<Arc<dyn Disk>> {
    let folder = Folder(path.to_owned());
    match folder.create() {
        Ok(_) => Ok(Arc::new(folder)),
        Err(error) => Err(environment_error(format!(
            "cannot create a file in `{}`: {}",
            path.display(),
            error.kind()
        ))
        .help("give `--disk` a folder that exists and is writable")),
    }
}
