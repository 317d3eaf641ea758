//! Protects the files that a command reads from those that it writes.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use evc_driver::{Analysis, loader, rust};
use same_file::is_same_file;

use crate::failure::{Outcome, environment};

/// The files that a command reads.
#[derive(Clone, Debug, Default)]
pub struct Inputs(Vec<PathBuf>);

impl Inputs {
    /// A specification, the files that it includes, and the manifest of its package if it is in
    /// Rust.
    pub fn of(analysis: &Analysis) -> Self {
        Self::default().and(analysis.files()).and(rust::manifest(analysis))
    }

    /// Adds files. Only regular ones can be overwritten: not `-`, a pipe or a terminal.
    pub fn and(mut self, files: impl IntoIterator<Item = impl AsRef<Path>>) -> Self {
        let paths = files.into_iter().map(|file| file.as_ref().to_owned());
        self.0.extend(paths.filter(|path| path.is_file()));
        self
    }

    /// Checks that no output is an input, also by another path or a link. Nor may an output replace
    /// any other specification or proof: a command may read those later, such as the next
    /// specification of a folder.
    pub fn protect(&self, outputs: impl IntoIterator<Item = impl AsRef<Path>>) -> Outcome {
        let outputs = outputs.into_iter().map(|output| output.as_ref().to_owned());
        // The comparison opens the file, which would block on a pipe.
        for output in outputs.filter(|path| path.is_file()) {
            // A file that cannot be opened is no input.
            let is_same = |input: &PathBuf| is_same_file(input, &output).is_ok_and(|is| is);
            let what = if self.0.iter().any(is_same) {
                "an input of this command"
            } else if output.extension().is_some_and(is_of_source) || has_macro_call(&output) {
                "a specification or a proof"
            } else {
                continue;
            };
            let output = output.display();
            return Err(environment(format!("`{output}` is {what}: write to another file")));
        }
        Ok(())
    }
}

/// Whether a file is Rust that calls `event_class!`.
fn has_macro_call(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension == "rs")
        && loader::read(file).is_ok_and(|text| rust::has_specification(&text))
}

/// Whether specifications or proofs have this extension.
fn is_of_source(extension: &OsStr) -> bool {
    ["evml", "esh", "eml", "proof"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}
