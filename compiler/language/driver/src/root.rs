//! Holds the source of a specification before it is parsed, whether it comes from an evml file or a
//! Rust file.

use evc_base::{Diagnostic, FileId, SourceMap};

use crate::loader::{LoadError, Loader};

/// The loaded but unparsed source file at which an analysis starts.
pub struct Root {
    pub sources: SourceMap,
    pub file: FileId,
    /// The errors that explain why a Rust file yields no specification. If there are any, the
    /// source is empty.
    pub refusals: Vec<Diagnostic>,
}

impl Root {
    /// Loads the evml file at `path` into a new source map.
    pub fn load(loader: &dyn Loader, path: &str) -> Result<Self, LoadError> {
        let mut sources = SourceMap::new();
        let file = sources.add(path, loader.load(path)?);
        Ok(Self { sources, file, refusals: Vec::new() })
    }
}
