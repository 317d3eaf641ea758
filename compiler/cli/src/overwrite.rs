//! Protects the files that a command reads from those that it writes.

use std::path::{Path, PathBuf};

use evc_driver::Analysis;

use crate::failure::{Outcome, environment};

/// The files that a command reads, as canonical paths.
#[derive(Clone, Debug, Default)]
pub struct Inputs(Vec<PathBuf>);

impl Inputs {
    /// A specification and the files that it includes.
    pub fn of(analysis: &Analysis) -> Self {
        Self::default().and(analysis.files())
    }

    /// Adds files. One that does not exist, such as `-`, cannot be overwritten.
    pub fn and(mut self, files: impl IntoIterator<Item = impl AsRef<Path>>) -> Self {
        self.0.extend(files.into_iter().filter_map(|file| file.as_ref().canonicalize().ok()));
        self
    }

    /// Checks that no output is an input, also by another path or a symbolic link.
    pub fn protect(&self, outputs: impl IntoIterator<Item = impl AsRef<Path>>) -> Outcome {
        let is_read = |path: &Path| path.canonicalize().is_ok_and(|path| self.0.contains(&path));
        match outputs.into_iter().find(|output| is_read(output.as_ref())) {
            Some(output) => Err(environment(format!(
                "`{}` is read by this run: write to another file",
                output.as_ref().display()
            ))),
            None => Ok(()),
        }
    }
}
