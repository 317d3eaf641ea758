//! Keeps a command from overwriting the files that it reads.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use evc_driver::{Analysis, loader, rust};
use same_file::is_same_file;

use crate::failure::{Outcome, environment_error};

/// The files that a command reads.
#[derive(Clone, Debug, Default)]
pub struct Inputs(Vec<PathBuf>);

impl Inputs {
    /// Returns the input files of `analysis`: the specification, its includes, and the package
    /// manifest if the specification is in a Rust file.
    pub fn from_analysis(analysis: &Analysis) -> Self {
        Self::default().with_files(analysis.file_paths()).with_files(rust::manifest_path(analysis))
    }

    /// Adds `files` to the inputs. Only regular files are kept, because `-`, a pipe or a terminal
    /// cannot be overwritten.
    pub fn with_files(mut self, files: impl IntoIterator<Item = impl AsRef<Path>>) -> Self {
        let paths = files.into_iter().map(|file| file.as_ref().to_owned());
        self.0.extend(paths.filter(|path| path.is_file()));
        self
    }

    /// Fails if one of `outputs` is an input, even under another path or through a link. Also fails
    /// if an output is any other specification or proof, because a command may read it later, such
    /// as the next specification in a directory.
    pub fn check_outputs(&self, outputs: impl IntoIterator<Item = impl AsRef<Path>>) -> Outcome {
        let outputs = outputs.into_iter().map(|output| output.as_ref().to_owned());
        // The comparison opens the file, which would block on a pipe.
        for output in outputs.filter(|path| path.is_file()) {
            // A file that cannot be opened is not an input.
            let is_same = |input: &PathBuf| is_same_file(input, &output).is_ok_and(|is| is);
            let what = if self.0.iter().any(is_same) {
                "an input of this command"
            } else if output.extension().is_some_and(is_source_extension) || has_macro_call(&output)
            {
                "a specification or a proof"
            } else {
                continue;
            };
            let output = output.display();
            return Err(environment_error(format!("`{output}` is {what}: write to another file")));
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
fn is_source_extension(extension: &OsStr) -> bool {
    ["evml", "esh", "eml", "proof"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}
