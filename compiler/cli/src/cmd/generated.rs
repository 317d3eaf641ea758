//! Builds the generated program of a specification, and steps its processes.

use evc_deployment::Deployment;
use evc_ir::System;
use evc_runtime::remote::Remote;

use super::build;
use crate::failure::Outcome;
use crate::output::Output;
use crate::stepped::{Stepped, cannot_run};
use crate::variant::Variant;

/// Builds the program of a specification, starts it, and stops it after `use_it` has returned. The
/// package is the same as that of `evc build`.
pub fn with<T>(
    deployment: &Deployment,
    system: &System,
    output: &Output,
    use_it: impl FnOnce(&Remote) -> Outcome<T>,
) -> Outcome<T> {
    let sources = &deployment.analysis.sources;
    let file = &sources.source(deployment.analysis.file).name;
    let rust = build::rust(system, sources, output)?;
    let modules = build::Modules { system, rust: &rust, old: None, variant: Variant::Default };
    let package = build::package(&modules, file, None, deployment.config.tls.is_some())?;
    let binary = package.compile()?;
    let config = package.configuration(deployment, deployment.config.file.as_ref())?;
    Stepped::start(&binary, &config).map_err(|error| cannot_run(&binary, error))?.with(use_it)
}
