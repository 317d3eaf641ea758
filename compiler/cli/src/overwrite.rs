//! Protects the files that a command reads from those that it writes.

use std::path::{Path, PathBuf};

use evc_driver::Analysis;
use same_file::is_same_file;

use crate::failure::{Outcome, environment};

/// The files that a command reads.
#[derive(Clone, Debug, Default)]
pub struct Inputs(Vec<PathBuf>);

impl Inputs {
    /// A specification and the files that it includes.
    pub fn of(analysis: &Analysis) -> Self {
        Self::default().and(analysis.files())
    }

    /// Adds files. Only regular ones can be overwritten: not `-`, a pipe or a terminal.
    pub fn and(mut self, files: impl IntoIterator<Item = impl AsRef<Path>>) -> Self {
        let paths = files.into_iter().map(|file| file.as_ref().to_owned());
        self.0.extend(paths.filter(|path| path.is_file()));
        self
    }

    /// Checks that no output is an input, also by another path or a link.
    pub fn protect(&self, outputs: impl IntoIterator<Item = impl AsRef<Path>>) -> Outcome {
        // The comparison opens the file, which would block on a pipe. A file that cannot be
        // opened is no input.
        let is_read = |path: &Path| {
            path.is_file()
                && self.0.iter().any(|input| is_same_file(input, path).is_ok_and(|is| is))
        };
        match outputs.into_iter().find(|output| is_read(output.as_ref())) {
            Some(output) => Err(environment(format!(
                "`{}` is an input of this command: write to another file",
                output.as_ref().display()
            ))),
            None => Ok(()),
        }
    }
}
