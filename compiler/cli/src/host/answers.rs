//! A cache of the SMT solver's answers, in a file in the user's cache directory.
//!
//! Each line has the SHA-256 digest of a query, and then its answer. The file only saves time, so a
//! proof goes on without it if it cannot be read or written.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use evc_runtime::digest::hexadecimal;
use evc_solver::Cache;
use sha2::{Digest, Sha256};

/// The size above which the file is emptied. A proof of Raft adds about 160 kB.
const BYTES_MAX: usize = 8 << 20;

/// The cache file, with the answers that it had when it was opened.
pub struct Answers {
    known: BTreeMap<String, String>,
    file: File,
}

impl Answers {
    /// Opens the cache file in `folder` and loads its answers. Empties the file if it is too large
    /// or ends in an incomplete line.
    pub fn open(folder: &Path) -> io::Result<Self> {
        fs::create_dir_all(folder)?;
        let path = folder.join("solver-answers");
        let file = File::options().create(true).append(true).open(&path)?;
        let text = String::from_utf8_lossy(&fs::read(&path)?).into_owned();
        // A last line without a line break may be truncated, and the next line would be appended to
        // it.
        let (lines, rest) = text.rsplit_once('\n').unwrap_or(("", &text));
        if text.len() > BYTES_MAX || !rest.is_empty() {
            file.set_len(0)?;
        }
        let entries = lines.lines().filter_map(|line| line.split_once(' '));
        let known = entries.map(|(digest, answer)| (digest.to_owned(), answer.to_owned()));
        Ok(Self { known: known.collect(), file })
    }
}

impl Cache for Answers {
    fn get(&self, query: &[&str]) -> Option<String> {
        self.known.get(&sha256_hex(query)).cloned()
    }

    fn put(&self, query: &[&str], answer: &str) {
        // If the write fails, the solver only has to answer the query again.
        let _ = (&self.file).write_all(format!("{} {answer}\n", sha256_hex(query)).as_bytes());
    }
}

fn sha256_hex(texts: &[&str]) -> String {
    hexadecimal(&texts.iter().fold(Sha256::new(), Digest::chain_update).finalize())
}
