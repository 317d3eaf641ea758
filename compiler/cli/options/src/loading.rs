//! Loads specifications and configurations, and shows their warnings.

use std::path::{Path, PathBuf};

use evc_api::{Deployment, Host, Result, Specification};
use evc_driver::Analysis;

use crate::frontend::Frontend;

/// Loads a specification that is to be run.
pub fn load(path: &str, frontend: &impl Frontend) -> Result<Specification> {
    Specification::load(frontend.files(), path).inspect(|loaded| frontend.warn(loaded.warnings()))
}

/// Loads a configuration, and checks it against a specification.
pub fn configure(
    specification: &Specification,
    path: &Path,
    host: &dyn Host,
) -> Result<Deployment> {
    specification.configure(path).inspect(|deployment| host.warn(deployment.warnings()))
}

/// Returns the paths of the files that a command reads: the specification, its includes, and
/// `others`.
pub fn input_paths<'a>(
    analysis: &Analysis,
    others: impl IntoIterator<Item = &'a PathBuf>,
) -> Vec<PathBuf> {
    analysis.file_paths().map(PathBuf::from).chain(others.into_iter().cloned()).collect()
}
