//! The queries that the solver has refuted, as their SHA-256 digests in the user's cache folder.
//!
//! The file only saves time, so a proof goes on without it if it cannot be read or written.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use sha2::{Digest, Sha256};

/// The size at which the file begins anew. A proof of Raft adds about 70 kB.
const BYTES_MAX: usize = 4 << 20;

/// The file, which is read when a proof first needs it.
#[derive(Default)]
pub struct Refuted(OnceLock<Option<Opened>>);

struct Opened {
    digests: BTreeSet<[u8; 32]>,
    file: File,
}

impl Refuted {
    /// Whether an earlier command has added a query.
    pub fn has(&self, query: &str) -> bool {
        self.opened().is_some_and(|opened| opened.digests.contains(&digest(query)))
    }

    /// Adds a query for later commands.
    pub fn add(&self, query: &str) {
        if let Some(mut file) = self.opened().map(|opened| &opened.file) {
            // A digest that is missing or cut only makes the solver answer again.
            let _ = file.write_all(&digest(query));
        }
    }

    fn opened(&self) -> Option<&Opened> {
        self.0.get_or_init(|| open(&folder()?.join("evc")).ok()).as_ref()
    }
}

fn digest(query: &str) -> [u8; 32] {
    Sha256::digest(query).into()
}

fn folder() -> Option<PathBuf> {
    let named = |name| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let usual = || named("HOME").map(|home| home.join(".cache"));
    named("XDG_CACHE_HOME").or_else(|| named("LOCALAPPDATA")).or_else(usual)
}

fn open(folder: &Path) -> io::Result<Opened> {
    fs::create_dir_all(folder)?;
    let path = folder.join("refuted-queries");
    let file = File::options().create(true).append(true).open(&path)?;
    let bytes = fs::read(&path)?;
    let (digests, rest) = bytes.as_chunks();
    if bytes.len() > BYTES_MAX || !rest.is_empty() {
        file.set_len(0)?;
    }
    Ok(Opened { digests: digests.iter().copied().collect(), file })
}
