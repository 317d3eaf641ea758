//! A specification that has been loaded and checked without errors.

use std::path::Path;
use std::sync::Arc;

use evc_base::unknown_name_hint;
use evc_deployment::Reading;
use evc_driver::config::Override;
use evc_driver::{Analysis, Files};
use evc_ir::System;
use evc_runtime::stack;

use crate::deployment::{self, Deployment};
use crate::error::{Diagnostics, Error, Result};

/// A specification that has no errors, with the file system from which it was loaded.
#[derive(Clone)]
pub struct Specification {
    pub(crate) files: Arc<dyn Files>,
    pub(crate) analysis: Analysis,
    /// The parameter values that override those in the specification's configurations.
    pub(crate) overrides: Vec<Override>,
    warnings: Diagnostics,
}

impl Specification {
    /// Loads and checks a specification. Its configurations, its proof and all other files will
    /// also be read from `files`. The path may name a Rust file that calls `event_class!`, as
    /// `src/main.rs` and `src/main.rs:lock` do.
    ///
    /// # Errors
    /// If the source cannot be read, or has errors.
    pub fn load(files: impl Files + 'static, path: &str) -> Result<Self> {
        if [".toml", ".emlc"].iter().any(|ending| path.ends_with(ending)) {
            return Err(Error::input(format!(
                "`{path}` is a configuration: name the specification first, and this file after \
                 `--config`"
            )));
        }
        stack::ample_once(|| {
            let analysis = evc_driver::analyse(&files, path)?;
            let found = Diagnostics::new(&analysis.sources, evc_driver::warnings_to_run(&analysis));
            Ok(Self { warnings: found.into_warnings()?, ..Self::analysed(files, analysis) })
        })
    }

    /// Wraps an existing `analysis`, whose diagnostics the caller has already reported.
    pub fn analysed(files: impl Files + 'static, analysis: Analysis) -> Self {
        let files = Arc::new(files);
        Self { files, analysis, overrides: Vec::new(), warnings: Diagnostics::default() }
    }

    /// Overrides the parameter `name` with `value` in all configurations of this specification.
    /// `value` is evml source, and is checked together with each configuration.
    ///
    /// # Errors
    /// If the specification has no parameter with this name.
    pub fn with(mut self, name: &str, value: &str) -> Result<Self> {
        let names = self.analysis.hir.parameter_names();
        if !names.contains(&name) {
            let help = unknown_name_hint(name, "parameter", "parameters", &names);
            let error = Error::input(format!("the specification has no parameter `{name}`"));
            return Err(error.help(help));
        }
        self.overrides.push(Override { name: name.to_owned(), value: value.to_owned() });
        Ok(self)
    }

    /// Returns the warnings about the specification.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// Returns the source files and the typed tree.
    pub fn analysis(&self) -> &Analysis {
        &self.analysis
    }

    /// Returns the source files and the typed tree, and drops the file system.
    pub fn into_analysis(self) -> Analysis {
        self.analysis
    }

    /// The path from which the specification can be loaded again.
    pub fn path(&self) -> &str {
        self.analysis.sources.source(self.analysis.file).path()
    }

    /// Loads a configuration, and checks it against the specification.
    ///
    /// # Errors
    /// If the configuration cannot be read, or has errors.
    pub fn configure(&self, path: impl AsRef<Path>) -> Result<Deployment> {
        let path = path.as_ref();
        let configure = || Deployment::new(self.files.clone(), self.read_configuration(path)?);
        stack::ample_once(configure).map_err(|error| match &error {
            // If a value cannot be computed, the error names only the file, although an override
            // may be the cause.
            Error::Input(_) if !self.overrides.is_empty() => {
                error.help("check the values given with `--with`, which may cause this error")
            }
            _ => error,
        })
    }

    /// Loads a configuration like [`Self::configure`], but returns its errors as data.
    ///
    /// # Errors
    /// If the configuration cannot be read.
    pub fn read_configuration(&self, path: &Path) -> Result<Reading> {
        deployment::load_configuration(&*self.files, self.analysis.clone(), path, &self.overrides)
    }
}

/// Lowers a specification to message automata.
pub(crate) fn lower_to_automata(analysis: &Analysis) -> Result<System> {
    evc_driver::lower(analysis).map_err(|found| Diagnostics::new(&analysis.sources, found).into())
}
