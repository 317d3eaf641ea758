//! The services that the library needs from the surrounding program.

use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

use evc_base::{Diagnostic, SourceMap};
use evc_deployment::Deployment;
use evc_ir::System;
use evc_runtime::remote::Remote;
use evc_search::{Coverage, Disk, Limit, Progress};
use evc_solver::Solver;
use evc_verify::{Bounds, Meter, Round, Supervisor};

use crate::error::{Diagnostics, Error, Result};

/// The default memory limit of a search, in bytes. The settings or the host may override it.
const MEMORY_BYTES: u64 = 1 << 30;

/// The services that the embedding program provides to the library. The default methods behave like
/// [`Plain`].
pub trait Host: Sync {
    /// Returns the number of threads for searches and for series of runs. Results do not depend on
    /// it.
    fn threads(&self) -> usize {
        1
    }

    /// Returns the memory limit of a search in bytes. `asked` is the limit that the settings
    /// request, if any.
    fn memory(&self, asked: Option<u64>) -> u64 {
        asked.unwrap_or(MEMORY_BYTES)
    }

    /// Returns the storage for temporary files, which hold states and traces that do not fit into
    /// memory.
    fn disk(&self) -> Option<Arc<dyn Disk>> {
        None
    }

    /// Returns the supervisor of a verification, which receives progress reports and stops the
    /// searches at their time limit or at the user's request. The default supervisor has no clock,
    /// so a search continues until it has a verdict or reaches another limit.
    fn supervisor(&self, _bounds: &Bounds) -> Box<dyn Supervisor + '_> {
        Box::new(Plain)
    }

    /// Starts an SMT solver, such as [`Solver::on_path`].
    ///
    /// # Errors
    /// If no solver is available, or the solver does not respond.
    fn solver(&self) -> io::Result<Solver> {
        Err(io::Error::new(io::ErrorKind::Unsupported, "this program has no SMT solver"))
    }

    /// Returns the number of seconds after which the host kills its solver. It is only used in the
    /// report of a proof that gives up.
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

    /// Receives warnings about a file that a check has read.
    fn warn(&self, _warnings: &Diagnostics) {}

    /// Receives a note that is not part of the report.
    fn note(&self, _note: &str) {}

    /// Receives the progress of a series of runs: how many runs have started, and how many there
    /// are in total.
    fn runs_started(&self, _started: u64, _runs: u64) {}

    /// Receives a short description of what the prover is working on, or `None` before the prover
    /// reports results.
    fn proving(&self, _work: Option<&str>) {}

    /// Receives a line with a provisional result of the prover, which still depends on other
    /// lemmas.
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

/// Passes the diagnostics `found` to `host` as warnings. Fails if any of them is an error.
pub(crate) fn warn_or_fail(host: &dyn Host, sources: &SourceMap, found: Vec<Diagnostic>) -> Result {
    if !found.is_empty() {
        host.warn(&Diagnostics::new(sources, found).into_warnings()?);
    }
    Ok(())
}

/// Has `host` build and start the generated program of `deployment`, calls `step` with it, and
/// returns the result of `step`.
pub(crate) fn with_generated_program<T>(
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
