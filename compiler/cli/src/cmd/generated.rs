//! Runs the processes of a generated program from this one.
//!
//! The generated program stores the processes, and steps them on request. So they can be used like
//! interpreted ones.

use std::process::{Command, Stdio};

use evc_deployment::Deployment;
use evc_ir::System;
use evc_net::remote::Remote;

use super::build;
use crate::failure::{Outcome, environment};
use crate::output::Output;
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
    let config = &deployment.config.file;
    let rust = build::rust(system, sources, output)?;
    let modules = build::Modules { system, rust: &rust, old: None, variant: Variant::Default };
    let package = build::package(&modules, file, None, deployment.config.tls.is_some())?;
    let binary = package.compile()?;
    let mut program = Command::new(&binary);
    program.arg("--stepped").arg("--config");
    program.arg(package.configuration(deployment, config.as_ref())?);
    program.stdin(Stdio::piped()).stdout(Stdio::piped());
    let failed = |what: &dyn std::fmt::Display| {
        environment(format!("cannot run `{}`: {what}", binary.display()))
    };
    let mut program = program.spawn().map_err(|error| failed(&error))?;
    let answers = program.stdout.take();
    let questions = program.stdin.take();
    let (answers, questions) = answers.zip(questions).expect("both are pipes");
    let remote = Remote::new(answers, questions);
    let outcome = use_it(&remote);
    let failure = remote.failure();
    // The program ends when its input is closed.
    drop(remote);
    program.wait().map_err(|error| failed(&error))?;
    match failure {
        Some(failure) => Err(failed(&failure)),
        None => outcome,
    }
}
