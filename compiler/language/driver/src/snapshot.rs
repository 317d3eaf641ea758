//! Keeps the files of an analysis, so that it can be repeated after they have changed or are gone.

use evc_spec::Analysis;

use crate::loader::Memory;
use crate::rust::{self, Address};

/// Returns the path and contents of each file that `analysis` has read. The first path is the one
/// to analyse.
pub fn capture_files(analysis: &Analysis) -> Vec<(String, String)> {
    let files = std::iter::once(&analysis.file).chain(&analysis.included);
    let sources = files.map(|file| analysis.sources.source(*file));
    let texts =
        sources.map(|source| (source.path().to_owned(), source.original_file().text.clone()));
    // Only the location of a manifest matters, not its contents.
    let manifest = rust::manifest_path(analysis).map(|path| (path, "[package]".to_owned()));
    texts.chain(manifest).collect()
}

/// Builds an in-memory loader from the files that [`capture_files`] returned.
pub fn loader_from_files(texts: &[(String, String)]) -> Memory {
    texts.iter().map(|(path, text)| (Address::file_of(path), text)).collect()
}
