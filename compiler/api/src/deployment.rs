//! A specification with a configuration that has no errors.

use std::ops::Deref;
use std::path::Path;
use std::sync::Arc;

use evc_deployment::Reading;
use evc_driver::config::{self, Override};
use evc_driver::{Analysis, Files};

use crate::error::{Diagnostics, Result};

/// A specification with its configuration, and the file system from which they were loaded.
#[derive(Clone)]
pub struct Deployment {
    pub(crate) files: Arc<dyn Files>,
    configured: evc_deployment::Deployment,
    warnings: Diagnostics,
}

impl Deployment {
    /// Creates a deployment from a configuration that has been read. Fails if `reading` contains
    /// errors.
    pub(crate) fn new(files: Arc<dyn Files>, reading: Reading) -> Result<Self> {
        let Reading { sources, findings, deployment } = reading;
        let warnings = Diagnostics { sources, all: findings }.into_warnings()?;
        Ok(Self { files, configured: deployment?, warnings })
    }

    /// The warnings about the configuration.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// Returns the deployment in the form that the engines use, without the files.
    pub fn into_inner(self) -> evc_deployment::Deployment {
        self.configured
    }

    /// Returns a copy of the deployment without the configuration's bound on states.
    pub(crate) fn without_bound(&self) -> Self {
        let mut unbounded = self.clone();
        unbounded.configured.configuration.suite.bound = None;
        unbounded
    }

    /// Returns a copy without the settings of `[verify]` that cut or thin out runs to keep a search
    /// finite. A simulation has limits of its own.
    pub(crate) fn without_cuts_of_runs(&self) -> Self {
        let mut whole = self.without_bound();
        let configuration = &mut whole.configured.configuration;
        configuration.only.clear();
        configuration.forget.clear();
        configuration.verify.limits.depth = None;
        configuration.verify.limits.copies = None;
        whole
    }

    /// Returns a copy whose processes compute the states that a search computes, although nothing
    /// reads them. A trace of a search can have a run-time error in such a state.
    pub(crate) fn with_silent_states(&self, named: &[String]) -> Self {
        let mut searched = self.clone();
        let hir = &mut searched.configured.analysis.hir;
        evc_driver::Silent::for_search(hir, named).keep_states(hir);
        searched
    }

    /// Returns a copy of the inner deployment, which a check may modify.
    pub(crate) fn clone_inner(&self) -> evc_deployment::Deployment {
        self.configured.clone()
    }
}

impl Deref for Deployment {
    type Target = evc_deployment::Deployment;

    fn deref(&self) -> &Self::Target {
        &self.configured
    }
}

/// Loads the configuration of `deployment` again, with the same overrides, for the specification
/// `analysis`.
pub(crate) fn reload_configuration(
    files: &dyn Files,
    analysis: Analysis,
    deployment: &evc_deployment::Deployment,
) -> Result<Reading> {
    load_configuration(
        files,
        analysis,
        Path::new(&deployment.config.file),
        &deployment.configuration.overrides,
    )
}

/// Loads a configuration, and checks it against a specification.
pub(crate) fn load_configuration(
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
