//! The version of a specification from which nodes are upgraded.

use std::path::Path;

use evc_base::codes;
use evc_deployment::{Deployment, Reading};
use evc_driver::config::{self, Override};
use evc_driver::{Analysis, Files};
use evc_ir::System;

use crate::error::{Diagnostics, Result};

/// The old version of a specification.
pub struct OldVersion {
    /// The analysed source of the old version.
    pub analysis: Analysis,
    /// Its message automata.
    pub system: System,
}

impl OldVersion {
    /// Loads and lowers the old version at `path`. Its warnings are dropped, because they are of no
    /// use for an old version.
    ///
    /// # Errors
    /// If the source cannot be read, or has errors.
    pub fn load(files: &dyn Files, path: &str) -> Result<Self> {
        let analysis = evc_driver::analyse(files, path)?;
        match evc_driver::lower(&analysis) {
            Ok(system) => Ok(Self { analysis, system }),
            Err(mut found) => {
                found.retain(|diagnostic| diagnostic.is_error());
                Err(Diagnostics::new(&analysis.sources, found).into())
            }
        }
    }

    /// Returns the file name that identifies the old version in reports.
    pub fn file(&self) -> &str {
        &self.system.file
    }

    /// Reads the old version's parameters from the new version's configuration at `path`. The
    /// result contains any errors in those parameters.
    ///
    /// # Errors
    /// If the configuration cannot be read.
    pub fn read_configuration(&self, files: &dyn Files, path: &Path) -> Result<Reading> {
        self.read_parameters(files, path, &[])
    }

    /// Reads the old version's parameters like [`Self::read_configuration`], using the
    /// configuration file and the overrides of the deployment `new`.
    ///
    /// # Errors
    /// If the configuration cannot be read.
    pub fn read_like(&self, files: &dyn Files, new: &Deployment) -> Result<Reading> {
        self.read_parameters(files, Path::new(&new.config.file), &new.configuration.overrides)
    }

    /// Reads the configuration at `path` for the old version, and keeps only the errors about
    /// parameters.
    fn read_parameters(
        &self,
        files: &dyn Files,
        path: &Path,
        overrides: &[Override],
    ) -> Result<Reading> {
        let name = path.to_string_lossy();
        let text = files.load(&name)?;
        let mut sources = self.analysis.sources.clone();
        let (mut configuration, mut found) =
            config::read_with(&mut sources, &self.analysis.hir, &name, &text, overrides);
        let values = configuration.parameters.iter().map(|(_, value)| value.text.span());
        let values: Vec<_> = values.collect();
        found.retain(|finding| {
            let is_value = values.iter().any(|value| value.contains(finding.primary.span));
            finding.is_error() && (is_value || finding.code == codes::MISSING_PARAMETER)
        });
        configuration.messages.clear();
        configuration.only.clear();
        Ok(Deployment::prepare(self.analysis.clone(), configuration, sources, found))
    }

    /// Deploys the old version with the parameters of a configuration of the new version.
    ///
    /// # Errors
    /// If the configuration cannot be read, or these parameters have errors.
    pub fn configure(&self, files: &dyn Files, path: &Path) -> Result<Deployment> {
        self.deployment_from_reading(self.read_configuration(files, path)?)
    }

    /// Deploys the old version like [`Self::configure`], using the configuration file and the
    /// overrides of the deployment `new`.
    ///
    /// # Errors
    /// Those of [`Self::configure`].
    pub fn configure_like(&self, files: &dyn Files, new: &Deployment) -> Result<Deployment> {
        self.deployment_from_reading(self.read_like(files, new)?)
    }

    /// Returns the deployment in a reading. If the reading has errors, fails with a note that they
    /// concern the old version.
    fn deployment_from_reading(
        &self,
        Reading { sources, mut findings, deployment }: Reading,
    ) -> Result<Deployment> {
        for finding in &mut findings {
            finding.notes.push(format!("this concerns the old version `{}`", self.file()));
        }
        Diagnostics { sources, all: findings }.into_warnings()?;
        Ok(deployment?)
    }
}
