//! Holds the text of a specification before it is parsed, wherever the text comes from.

use evc_base::{Diagnostic, FileId, SourceMap};

use crate::loader::{LoadError, Loader};

/// The text with which an analysis begins.
pub struct Root {
    pub sources: SourceMap,
    pub file: FileId,
    /// These errors say why a Rust file yields no specification. The text is then empty.
    pub refusals: Vec<Diagnostic>,
}

impl Root {
    /// Loads a file of evml.
    pub fn load(loader: &dyn Loader, path: &str) -> Result<Self, LoadError> {
        let mut sources = SourceMap::new();
        let file = sources.add(path, loader.load(path)?);
        Ok(Self { sources, file, refusals: Vec::new() })
    }
}
