//! Tests. Those of the commands and of mappings are in the package `evc`.

mod driving;
mod probes;
mod random;

use evc_driver::Memory;
use evc_interp::Program;
use evc_ir::System;
use evc_runtime::Value;

use crate::Probes;

/// The automata of a specification, their probes, and the program with them if it can run with the
/// values of `parameters`.
fn compile(
    text: &str,
    parameters: impl FnOnce(&System) -> Vec<Value>,
) -> (System, Probes, Option<Program>) {
    let mut memory = Memory::default();
    memory.insert("s.evml", text);
    let analysis = evc_driver::analyse(&memory, "s.evml").expect("the text is there");
    let system = evc_driver::lower(&analysis).unwrap_or_else(|found| panic!("{found:#?}"));
    let (probed, probes) = Probes::add(&system);
    let program = Program::new(&probed, parameters(&system), &analysis.sources).ok();
    (system, probes, program)
}
