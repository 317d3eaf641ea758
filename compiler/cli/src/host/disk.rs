//! The folders for visited states and for long traces.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_search::{Disk, File};

use crate::failure::{Outcome, environment};

/// A folder for files without names, which vanish however the program ends.
#[derive(Debug)]
struct Folder(PathBuf);

impl Disk for Folder {
    fn create(&self) -> io::Result<Box<dyn File>> {
        Ok(Box::new(tempfile::tempfile_in(&self.0)?))
    }
}

/// The disk in the system's folder for temporary files.
pub fn temporary() -> Arc<dyn Disk> {
    Arc::new(Folder(std::env::temp_dir()))
}

/// The disk in a folder. The folder is tested now, rather than hours later when memory runs out.
pub fn open(path: &Path) -> Outcome<Arc<dyn Disk>> {
    let folder = Folder(path.to_owned());
    match folder.create() {
        Ok(_) => Ok(Arc::new(folder)),
        Err(error) => Err(environment(format!(
            "cannot create a file in `{}`: {}",
            path.display(),
            error.kind()
        ))
        .help("give `--disk` a folder that exists and is writable")),
    }
}
