//! Runs a simulation with one of the engines: the interpreter, generated Rust, or the definition.

use evc_deployment::{installed, machines};
use evc_interp::Message;
use evc_ir::System;
use evc_reference::{Reference, ReferenceProcess};
use evc_runtime::trace::Trace;
use evc_runtime::{Fault, FaultKind, Record, Site};

use super::arguments::Engine;
use super::simulation::{Run, Simulation};
use crate::cmd::generated;
use crate::failure::{Outcome, input};
use crate::output::Output;

/// Runs a specification with the selected engine. Only the definition works without a lowered
/// system.
pub fn run(simulation: &Simulation<'_>, system: Option<&System>, output: &Output) -> Outcome<Run> {
    match (simulation.arguments.engine, system) {
        (Engine::Interp, Some(system)) => interpret(simulation, system),
        (Engine::Native, Some(system)) => compile(simulation, system, output),
        (Engine::All, Some(system)) => compare(simulation, system),
        (Engine::Reference, _) | (_, None) => define(simulation),
    }
}

/// Runs interpreted processes.
pub fn interpret(simulation: &Simulation<'_>, system: &System) -> Outcome<Run> {
    let program = simulation.deployment.program(system)?;
    let nodes = machines(&program, simulation.places())?;
    simulation.run(program.schema(), nodes)
}

/// Builds the generated program, and runs its processes.
fn compile(simulation: &Simulation<'_>, system: &System, output: &Output) -> Outcome<Run> {
    let deployment = simulation.deployment;
    generated::with(deployment, system, output, |program| {
        let nodes = installed(simulation.places(), |loc| program.at(loc))?;
        simulation.run(program.schema(), nodes)
    })
}

/// Runs the definition of the language.
fn define(simulation: &Simulation<'_>) -> Outcome<Run> {
    let deployment = simulation.deployment;
    let hir = &deployment.analysis.hir;
    let sources = &deployment.analysis.sources;
    let reference = Reference::new(hir, sources, &deployment.values).map_err(input)?;
    let at = |loc| ReferenceProcess::<Message>::at(&reference, loc);
    let nodes = installed(simulation.places(), at)?;
    simulation.run(reference.schema(), nodes)
}

/// Runs the interpreter and the definition. Fails at the first event on which they disagree.
fn compare(simulation: &Simulation<'_>, system: &System) -> Outcome<Run> {
    let run = interpret(simulation, system)?;
    let reference = define(simulation)?;
    let ours = comparable(&run.trace);
    let theirs = comparable(&reference.trace);
    let Some(line) = ours.lines().zip(theirs.lines()).position(|(a, b)| a != b) else {
        return Ok(run);
    };
    // The lines as each engine would print them on its own.
    let shown =
        |trace: &Trace| trace.to_json_lines().lines().nth(line).unwrap_or_default().to_owned();
    let ours = shown(&run.trace);
    let theirs = shown(&reference.trace);
    let message = format!("the engines disagree\n  interp     {ours}\n  reference  {theirs}");
    Err(input(message).help("this is a bug in evc: report it with the specification and this seed"))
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
