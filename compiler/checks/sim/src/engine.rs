//! Runs a simulation with one of the engines: the interpreter, generated Rust, or the definition.

use evc_deployment::{installed, machines};
use evc_hir::{Hir, MessageId};
use evc_interp::Message;
use evc_ir::System;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::remote::Remote;
use evc_runtime::trace::Trace;
use evc_runtime::{Fault, FaultKind, Header, Record, Site};

use crate::error::{Outcome, SimError};
use crate::simulation::{Run, Simulation};

// These functions are not generic, so the scheduler is compiled with the settings of this crate.
impl Simulation<'_> {
    /// Runs interpreted processes.
    pub fn interpreted(&self, system: &System) -> Outcome<Run> {
        let program = self.deployment.program(system)?;
        self.run(program.schema(), machines(&program, self.places())?)
    }

    /// Runs the processes of a generated program.
    pub fn generated(&self, program: &Remote) -> Outcome<Run> {
        let schema = program.schema().with_ranges(self.actions(Hir::has_range)?);
        let schema = schema.with_deadlines(self.actions(Hir::is_deadline)?);
        self.run(schema, installed(self.places(), |loc| program.at(loc))?)
    }

    /// The headers of the actions that pass a test.
    fn actions(&self, is_meant: fn(&Hir, MessageId) -> bool) -> Outcome<Vec<Header>> {
        let analysis = &self.deployment.analysis;
        let ids = analysis.hir.enables.iter().map(|enable| enable.action);
        let ids: Vec<_> = ids.filter(|id| is_meant(&analysis.hir, *id)).collect();
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let reference = Reference::new(&analysis.hir, &analysis.sources, &self.deployment.values)?;
        Ok(ids.into_iter().map(|id| reference.header(id).clone()).collect())
    }

    /// Runs the definition of the language.
    pub fn defined(&self) -> Outcome<Run> {
        let analysis = &self.deployment.analysis;
        let reference = Reference::new(&analysis.hir, &analysis.sources, &self.deployment.values)?;
        let at = |loc| ReferenceProcess::<Message>::at(&reference, loc);
        self.run(reference.schema(), installed(self.places(), at)?)
    }

    /// Runs the interpreter and the definition. Fails at the first event on which they disagree.
    pub fn compared(&self, system: &System) -> Outcome<Run> {
        let run = self.interpreted(system)?;
        let reference = self.defined()?;
        let ours = comparable(&run.trace);
        let theirs = comparable(&reference.trace);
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

/// The part of a trace on which engines must agree. If several parts of an event fault, the
/// language does not define which fault is reported.
fn comparable(trace: &Trace) -> String {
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
