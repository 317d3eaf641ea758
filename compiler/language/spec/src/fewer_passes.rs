//! Lowers a system without the optional passes, but so that it stores the same states as with them.
//!
//! Some passes decide the layout of a state: which classes share a variable, whether it is a bag,
//! and whether a halted machine stays. They always run. In most specifications the other passes
//! change only code, but such a pass may remove the last read of a variable. So each is left out in
//! turn, and is restored if the [`Storage`] has changed.

use evc_ir::System;
use evc_ir::storage::Storage;
use evc_lower::Passes;

use crate::Analysis;

/// A switch that turns off one or more optional passes.
struct Switch {
    /// Its name in messages to users.
    name: &'static str,
    off: fn(&mut Passes),
}

/// The switches in the order in which they are tried: those that affect the most code come first.
const SWITCHES: [Switch; 7] = [
    Switch { name: "simplifying statements", off: |passes| passes.simplify.tidy = false },
    Switch { name: "ordering updates", off: |passes| passes.simplify.order = false },
    Switch { name: "indexing sub-processes", off: |passes| passes.simplify.index = false },
    Switch { name: "inlining", off: |passes| passes.inline = false },
    Switch { name: "specialising sub-processes", off: |passes| passes.simplify.spawned = false },
    Switch { name: "unwrapping bags", off: |passes| passes.simplify.single = false },
    Switch { name: "removing unused parts", off: |passes| passes.simplify.unused = false },
];

/// A specification that is lowered with as few passes as its stored states allow.
#[derive(Clone, Debug)]
pub struct FewerPasses {
    /// The message automata.
    pub system: System,
    /// The passes with which the system was lowered.
    pub passes: Passes,
    /// The names of the passes that had to run for this specification.
    pub kept: Vec<&'static str>,
}

impl FewerPasses {
    /// Lowers a specification again, leaving out each optional pass that does not affect its stored
    /// states. `usual` is the result of [`lower`](crate::lower) for it.
    pub fn lower(analysis: &Analysis, usual: &System) -> Self {
        let expected = Storage::describe(usual, &analysis.sources);
        let stores_the_same = |system: &System| {
            let found = Storage::describe(system, &analysis.sources);
            found.shape == expected.shape && found.description == expected.description
        };
        let mut result = Self { system: usual.clone(), passes: Passes::ALL, kept: Vec::new() };
        for Switch { name, off } in SWITCHES {
            let mut fewer = result.passes;
            off(&mut fewer);
            let lowered = evc_lower::lower_with(&analysis.hir, &usual.file, &fewer);
            match lowered.map(|system| System { version: usual.version, ..system }) {
                Ok(system) if stores_the_same(&system) => {
                    result.passes = fewer;
                    result.system = system;
                }
                // An error also means that the pass is needed: a `carry` may match the state only
                // after that pass.
                Ok(_) | Err(_) => result.kept.push(name),
            }
        }
        result
    }
}
