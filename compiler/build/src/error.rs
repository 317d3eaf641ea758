//! The errors that can occur when a specification is compiled to a module.

use std::fmt::Display;
use std::path::PathBuf;

use evc_driver::LoadError;
use evc_driver::report::Finding;
use miette::Diagnostic;

/// An error in compiling a specification to a module. As a [`Diagnostic`], it reports each error in
/// the specification with its location and a suggested fix.
#[derive(Debug, thiserror::Error)]
pub enum BuildError {
    /// The specification's path does not name a file, or is not UTF-8.
    #[error("`{}` cannot name a specification: expected the UTF-8 path of a file", .0.display())]
    Path(PathBuf),
    /// The specification's source cannot be loaded.
    #[error("{0}")]
    Load(#[from] LoadError),
    /// The specification has errors.
    #[error("{rendered}")]
    Specification {
        /// All errors and warnings of the compiler, rendered with the source text around them.
        rendered: String,
        /// The same diagnostics as structured data.
        findings: Vec<Finding>,
    },
    /// The module cannot be written.
    #[error("cannot write `{}`: {source}", path.display())]
    Write {
        /// The module's file.
        path: PathBuf,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// `OUT_DIR` is not set, so the program is not a build script.
    #[error("OUT_DIR is not set: `evc_build::compile` works only in build scripts")]
    NoOutDir,
    /// The instructions for cargo cannot be written.
    #[error("cannot write the instructions for cargo: {0}")]
    Cargo(std::io::Error),
}

impl Diagnostic for BuildError {
    fn help(&self) -> Option<Box<dyn Display + '_>> {
        match self {
            Self::Load(error) => error.help(),
            Self::NoOutDir => {
                Some(Box::new("outside a build script, call `evc_build::try_compile`"))
            }
            Self::Path(_) | Self::Specification { .. } | Self::Write { .. } | Self::Cargo(_) => {
                None
            }
        }
    }

    fn related(&self) -> Option<Box<dyn Iterator<Item = &dyn Diagnostic> + '_>> {
        let Self::Specification { findings, .. } = self else { return None };
        Some(Box::new(findings.iter().map(|finding| finding as &dyn Diagnostic)))
    }
}
