//! The files of the host.

use std::io;
use std::path::{Path, PathBuf};

use evc_driver::{Files, LoadError, Loader};
use evc_lsp::{Entry, Stamp, Storage};

use crate::abi::{self, Service};

/// The file system that the host offers.
#[derive(Clone, Copy)]
pub struct HostFiles;

/// Lists the entries of the host's directory `folder`, or returns `None` if it does not exist.
fn list_directory(folder: &Path) -> Option<Vec<Entry>> {
    let names = abi::ask_text(Service::List, &folder.to_string_lossy())?;
    let entry = |name: &str| match name.strip_suffix('/') {
        Some(name) => Entry::Folder(folder.join(name)),
        None => Entry::File(folder.join(name)),
    };
    Some(names.split_terminator('\0').map(entry).collect())
}

impl Loader for HostFiles {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        self.text(Path::new(path))
    }
}

impl Files for HostFiles {
    fn bytes(&self, path: &Path) -> io::Result<Vec<u8>> {
        Ok(abi::ask(Service::Read, &path.to_string_lossy(), &[]).ok_or(io::ErrorKind::NotFound)?)
    }

    fn is_file(&self, path: &Path) -> bool {
        self.stamp(&path.to_string_lossy()).is_some()
    }

    fn is_folder(&self, path: &Path) -> bool {
        list_directory(path).is_some()
    }

    fn entries(&self, folder: &Path) -> io::Result<Vec<PathBuf>> {
        let entries = list_directory(folder).ok_or(io::ErrorKind::NotFound)?;
        Ok(entries.into_iter().map(|(Entry::File(path) | Entry::Folder(path))| path).collect())
    }

    fn canonical(&self, path: &Path) -> io::Result<PathBuf> {
        let resolved = abi::ask_text(Service::Resolve, &path.to_string_lossy());
        Ok(resolved.expect("the host resolves every path").into())
    }
}

impl Storage for HostFiles {
    fn entries(&self, folder: &Path) -> Vec<Entry> {
        list_directory(folder).into_iter().flatten().collect()
    }

    fn stamp(&self, path: &str) -> Option<Stamp> {
        abi::ask_text(Service::Stamp, path)
    }

    fn cache(&self) -> Option<PathBuf> {
        abi::ask_text(Service::Cache, "").map(PathBuf::from)
    }

    fn write(&self, path: &Path, text: &str) -> io::Result<()> {
        match abi::ask(Service::Write, &path.to_string_lossy(), text.as_bytes()) {
            None => Ok(()),
            Some(reason) => Err(io::Error::other(String::from_utf8_lossy(&reason))),
        }
    }
}
