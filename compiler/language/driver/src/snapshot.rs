//! Keeps the files of an analysis, so that it can be repeated after they have changed or are gone.

use evc_spec::Analysis;

use crate::loader::Memory;
use crate::rust::{self, Address};

/// Lists the paths and the texts of the files that an analysis has read. The first path is the one
/// to analyse.
pub fn texts(analysis: &Analysis) -> Vec<(String, String)> {
    let files = std::iter::once(&analysis.file).chain(&analysis.included);
    let sources = files.map(|file| analysis.sources.source(*file));
    let texts = sources.map(|source| (source.path().to_owned(), source.written().text.clone()));
    // Of a manifest, only its place matters.
    let manifest = rust::manifest(analysis).map(|path| (path, "[package]".to_owned()));
    texts.chain(manifest).collect()
}

/// Puts such [`texts`] into a loader.
pub fn memory(texts: &[(String, String)]) -> Memory {
    texts.iter().map(|(path, text)| (Address::file_of(path), text)).collect()
}
