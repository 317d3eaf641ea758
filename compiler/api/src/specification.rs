//! A specification whose text has no errors.

use std::path::Path;
use std::sync::Arc;

use evc_base::alternatives;
use evc_deployment::Reading;
use evc_driver::config::Override;
use evc_driver::{Analysis, Files};
use evc_ir::System;
use evc_runtime::stack;

use crate::deployment::{self, Deployment};
use crate::error::{Diagnostics, Error, Result};

/// A specification whose text has no errors, with the files around it.
#[derive(Clone)]
pub struct Specification {
    pub(crate) files: Arc<dyn Files>,
    pub(crate) analysis: Analysis,
    /// The values that replace those in its configurations.
    pub(crate) overrides: Vec<Override>,
    warnings: Diagnostics,
}

impl Specification {
    /// Loads and checks a specification. Its configurations, its proof and all other files will
    /// also be read from `files`. The path may name a Rust file that calls `event_class!`, as
    /// `src/main.rs` and `src/main.rs:lock` do.
    ///
    /// # Errors
    /// If the text cannot be read, or has errors.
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

    /// A specification that the caller has analysed, and whose diagnostics it has reported.
    pub fn analysed(files: impl Files + 'static, analysis: Analysis) -> Self {
        let files = Arc::new(files);
        Self { files, analysis, overrides: Vec::new(), warnings: Diagnostics::default() }
    }

    /// The same specification, whose configurations give a parameter this value instead of their
    /// own. The value is evml text, and is checked together with each configuration.
    ///
    /// # Errors
    /// If the specification has no parameter with this name.
    pub fn with(mut self, name: &str, value: &str) -> Result<Self> {
        let names = self.analysis.hir.parameter_names();
        if !names.contains(&name) {
            let help = alternatives(name, "parameter", "parameters", &names);
            let error = Error::input(format!("the specification has no parameter `{name}`"));
            return Err(error.help(help));
        }
        self.overrides.push(Override { name: name.to_owned(), value: value.to_owned() });
        Ok(self)
    }

    /// The warnings about the text.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// The texts and the typed tree.
    pub fn analysis(&self) -> &Analysis {
        &self.analysis
    }

    /// The texts and the typed tree, without the files.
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
            // The error of a value that cannot be computed names only the file.
            Error::Input(_) if !self.overrides.is_empty() => {
                error.help("the cause may be a value of `--with`")
            }
            _ => error,
        })
    }

    /// Like [`Self::configure`], but returns the errors of the configuration as data.
    ///
    /// # Errors
    /// If the configuration cannot be read.
    pub fn read_configuration(&self, path: &Path) -> Result<Reading> {
        deployment::read(&*self.files, self.analysis.clone(), path, &self.overrides)
    }
}

/// A specification as message automata.
pub(crate) fn lower(analysis: &Analysis) -> Result<System> {
    evc_driver::lower(analysis).map_err(|found| Diagnostics::new(&analysis.sources, found).into())
}
