//! A specification with a configuration that has no errors.

use std::ops::Deref;
use std::path::Path;
use std::sync::Arc;

use evc_deployment::Reading;
use evc_driver::config::{self, Override};
use evc_driver::{Analysis, Files};

use crate::error::{Diagnostics, Result};

/// A specification with a configuration, and the files around them.
#[derive(Clone)]
pub struct Deployment {
    pub(crate) files: Arc<dyn Files>,
    configured: evc_deployment::Deployment,
    warnings: Diagnostics,
}

impl Deployment {
    /// The deployment of a configuration, unless the reading has errors.
    pub(crate) fn new(files: Arc<dyn Files>, reading: Reading) -> Result<Self> {
        let Reading { sources, findings, deployment } = reading;
        let warnings = Diagnostics { sources, all: findings }.into_warnings()?;
        Ok(Self { files, configured: deployment?, warnings })
    }

    /// The warnings about the configuration.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// The deployment as the engines take it, without the files.
    pub fn into_inner(self) -> evc_deployment::Deployment {
        self.configured
    }

    /// The same deployment, whose configuration names no bound on states.
    pub(crate) fn without_bound(&self) -> Self {
        let mut unbounded = self.clone();
        unbounded.configured.configuration.suite.bound = None;
        unbounded
    }

    /// A copy that a check may change.
    pub(crate) fn copy(&self) -> evc_deployment::Deployment {
        self.configured.clone()
    }
}

impl Deref for Deployment {
    type Target = evc_deployment::Deployment;

    fn deref(&self) -> &Self::Target {
        &self.configured
    }
}

/// Loads the configuration of a deployment again, for another text.
pub(crate) fn read_again(
    files: &dyn Files,
    analysis: Analysis,
    deployment: &evc_deployment::Deployment,
) -> Result<Reading> {
    read(files, analysis, Path::new(&deployment.config.file), &deployment.configuration.overrides)
}

/// Loads a configuration, and checks it against a specification.
pub(crate) fn read(
    files: &dyn Files,
    analysis: Analysis,
    path: &Path,
    overrides: &[Override],
) -> Result<Reading> {
    let name = path.to_string_lossy();
    let text = files.load(&name)?;
    let mut sources = analysis.sources.clone();
    let (configuration, found) =
        config::read_with(&mut sources, &analysis.hir, &name, &text, overrides);
    Ok(evc_deployment::Deployment::prepare(analysis, configuration, sources, found))
}
