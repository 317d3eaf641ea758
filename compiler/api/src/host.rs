//! The services that the library needs from the surrounding program.

use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

use evc_base::{Diagnostic, SourceMap};
use evc_deployment::Deployment;
use evc_ir::System;
use evc_prove::Solver;
use evc_runtime::remote::Remote;
use evc_search::{Coverage, Disk, Limit, Progress};
use evc_verify::{Bounds, Meter, Round, Supervisor};

use crate::error::{Diagnostics, Error, Result};

/// The memory of a search, unless the settings or the host say otherwise.
const MEMORY_BYTES: u64 = 1 << 30;

/// The surrounding program. The defaults of all methods are those of [`Plain`].
pub trait Host: Sync {
    /// The number of threads for searches and for many runs. It does not change a result.
    fn threads(&self) -> usize {
        1
    }

    /// The bytes of memory that a search gets, if it asks for some number or for none.
    fn memory(&self, asked: Option<u64>) -> u64 {
        asked.unwrap_or(MEMORY_BYTES)
    }

    /// Temporary files, for states and traces that do not fit into memory.
    fn disk(&self) -> Option<Arc<dyn Disk>> {
        None
    }

    /// The supervisor of a verification. It receives the progress, and ends the searches at their
    /// time limit or when the user asks for that. The default has no clock, so a search goes on
    /// until it has a verdict or reaches another limit.
    fn supervisor(&self, _bounds: &Bounds) -> Box<dyn Supervisor + '_> {
        Box::new(Plain)
    }

    /// Starts an SMT solver, such as [`Solver::on_path`].
    ///
    /// # Errors
    /// If there is none, or it does not answer.
    fn solver(&self) -> io::Result<Solver> {
        Err(io::Error::new(io::ErrorKind::Unsupported, "this program has no SMT solver"))
    }

    /// The seconds after which the host ends its solver, for the report of a proof that gives up.
    fn solver_seconds(&self) -> Option<u64> {
        None
    }

    /// Builds and starts the generated program of a deployment, calls `step` with its processes,
    /// and stops the program.
    ///
    /// # Errors
    /// If the program cannot be built or run, or `step` fails.
    fn with_generated(
        &self,
        _deployment: &Deployment,
        _system: &System,
        _step: &mut dyn FnMut(&Remote) -> Result,
    ) -> Result {
        Err(Error::environment("this program cannot compile generated Rust")
            .help("use the interpreter, or the command `evc` with a Rust toolchain"))
    }

    /// Receives warnings about a text that a check has read.
    fn warn(&self, _warnings: &Diagnostics) {}

    /// Receives a note that is not part of the report.
    fn note(&self, _note: &str) {}

    /// Receives the number of runs of a series that have been started, and the number of all runs.
    fn runs_started(&self, _started: u64, _runs: u64) {}

    /// Receives what the prover is working on, in a few words; `None` before it reports.
    fn proving(&self, _work: Option<&str>) {}

    /// Receives a line with a result of the prover that still rests on other lemmas.
    fn proving_result(&self, _line: &str) {}
}

/// A host with one thread and 1 GiB of memory for a search. It has no clock, disk, solver or Rust
/// toolchain, and ignores warnings and notes.
#[derive(Clone, Copy, Debug)]
pub struct Plain;

impl Host for Plain {}

impl Supervisor for Plain {
    fn begin(&self) -> Box<dyn Meter + '_> {
        Box::new(Self)
    }

    fn is_over(&self) -> bool {
        false
    }

    fn suspect(&self, _: Option<String>) {}
}

impl Meter for Plain {
    fn round(&mut self, _: &Round) {}

    fn watch(&mut self, _: &Progress) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    fn poll(&mut self) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }

    fn reason(&self, limit: Limit) -> Limit {
        limit
    }

    fn end(&mut self, _: &Coverage) {}

    fn is_slow(&self) -> bool {
        false
    }

    fn may_linger(&mut self) -> bool {
        true
    }

    fn grows(&mut self, _: &str) {}
}

/// Passes warnings to a host. Fails if one of the diagnostics is an error.
pub(crate) fn diagnose(host: &dyn Host, sources: &SourceMap, found: Vec<Diagnostic>) -> Result {
    if !found.is_empty() {
        host.warn(&Diagnostics::new(sources, found).into_warnings()?);
    }
    Ok(())
}

/// Returns the result of a function that steps the generated program of a deployment.
pub(crate) fn with_generated<T>(
    host: &dyn Host,
    deployment: &Deployment,
    system: &System,
    mut step: impl FnMut(&Remote) -> Result<T>,
) -> Result<T> {
    let mut result = None;
    host.with_generated(deployment, system, &mut |remote| {
        result = Some(step(remote)?);
        Ok(())
    })?;
    Ok(result.expect("a host that succeeds has called the function"))
}
