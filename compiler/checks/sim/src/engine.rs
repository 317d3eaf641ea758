//! Runs a simulation with one of the engines: the interpreter, generated Rust, or the reference
//! interpreter.

use evc_deployment::{install_interpreted, install_processes};
use evc_hir::{Hir, MessageId};
use evc_interp::Message;
use evc_ir::System;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::erased::{AnyProcess, AnySchema};
use evc_runtime::remote::Remote;
use evc_runtime::trace::Trace;
use evc_runtime::{Fault, FaultKind, Header, Loc, Record, Site};

use crate::error::{Outcome, SimError};
use crate::simulation::{Run, Simulation};

// These functions are not generic, so the scheduler is compiled with the settings of this crate.
impl Simulation<'_> {
    /// Runs the simulation with the IR interpreter.
    pub fn run_interpreted(&self, system: &System) -> Outcome<Run> {
        let program = self.deployment.program(system)?;
        self.run(program.schema(), install_interpreted(&program, self.process_locations())?)
    }

    /// Runs the simulation with the processes of a generated program.
    pub fn run_generated(&self, program: &Remote) -> Outcome<Run> {
        let schema = program.schema().with_ranges(self.action_headers_where(Hir::has_delay_range)?);
        let schema = schema.with_deadlines(self.action_headers_where(Hir::is_deadline)?);
        self.run_boxed(AnySchema::new(schema), &|loc| AnyProcess::installed(program.at(loc)))
    }

    /// Returns the headers of the actions that satisfy `is_meant`.
    fn action_headers_where(&self, is_meant: fn(&Hir, MessageId) -> bool) -> Outcome<Vec<Header>> {
        let analysis = &self.deployment.analysis;
        let ids = analysis.hir.enables.iter().map(|enable| enable.action);
        let ids: Vec<_> = ids.filter(|id| is_meant(&analysis.hir, *id)).collect();
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let reference = Reference::new(&analysis.hir, &analysis.sources, &self.deployment.values)?;
        Ok(ids.into_iter().map(|id| reference.header(id).clone()).collect())
    }

    /// Runs the simulation with the reference interpreter.
    pub fn run_reference(&self) -> Outcome<Run> {
        let analysis = &self.deployment.analysis;
        let reference = Reference::new(&analysis.hir, &analysis.sources, &self.deployment.values)?;
        let at = |loc| AnyProcess::installed(ReferenceProcess::<Message>::at(&reference, loc));
        self.run_boxed(AnySchema::new(reference.schema()), &at)
    }

    /// Runs the simulation with an engine whose steps take far longer than a box, so that the slow
    /// engines share one copy of the scheduler.
    fn run_boxed(
        &self,
        schema: AnySchema,
        at: &dyn Fn(Loc) -> Result<Option<AnyProcess>, Fault>,
    ) -> Outcome<Run> {
        self.run(schema, install_processes(self.process_locations(), at)?)
    }

    /// Runs the simulation with both the IR interpreter and the reference interpreter. Fails at the
    /// first event on which they disagree.
    pub fn run_and_compare_engines(&self, system: &System) -> Outcome<Run> {
        let run = self.run_interpreted(system)?;
        let reference = self.run_reference()?;
        let ours = comparable_trace_text(&run.trace);
        let theirs = comparable_trace_text(&reference.trace);
        let Some(line) = ours.lines().zip(theirs.lines()).position(|(a, b)| a != b) else {
            return Ok(run);
        };
        // The lines as each engine would print them on its own.
        let shown =
            |trace: &Trace| trace.to_json_lines().lines().nth(line).unwrap_or_default().to_owned();
        Err(SimError::Disagreement {
            interpreted: shown(&run.trace),
            defined: shown(&reference.trace),
        })
    }
}

/// Returns `trace` as JSON Lines without the details of run-time errors. Engines need not agree on
/// these: if several parts of an event fail, the language does not define which error is reported.
fn comparable_trace_text(trace: &Trace) -> String {
    let hidden = Fault::new(FaultKind::IllTyped, Site::UNKNOWN);
    let record = |record: &Record| Record {
        fault: record.fault.as_ref().map(|_| hidden.clone()),
        offer_fault: record.offer_fault.as_ref().map(|_| hidden.clone()),
        ..record.clone()
    };
    let records = trace.records().iter().map(record).collect();
    let comparable = Trace::new(records, trace.summary());
    comparable.with_incidents(trace.incidents().to_vec()).to_json_lines()
}
