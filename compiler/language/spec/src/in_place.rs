//! Builds the system from which Rust is generated. It keeps the specification's functions instead
//! of inlining them, so that they can update its records in place.

use evc_ir::storage::Storage;
use evc_ir::{Machine, System, in_place};
use evc_lower::lower_as_written;
use smol_str::SmolStr;

use crate::Analysis;

/// Lowers the specification again, without inlining the functions on the records that are updated
/// in place. The result behaves like `usual`, the result of [`lower`](crate::lower), and any engine
/// can run it.
///
/// A kept function may read a variable that its inlined code would not, and so change the stored
/// states. In that case, the result is a copy of `usual`.
pub fn lower_keeping_functions(analysis: &Analysis, usual: &System) -> System {
    let lowered = lower_as_written(&analysis.hir, &usual.file, &kept_records(usual));
    // An error means that a function has to be inlined, for example to show which location signs a
    // value in it.
    let kept = lowered.ok().map(|it| with_public_names(it, usual));
    let kept = kept.filter(|system| has_same_interface(analysis, system, usual));
    kept.unwrap_or_else(|| usual.clone())
}

/// Lists the records whose functions [`lower_keeping_functions`] keeps, each by the names of its
/// fields. They are the records in the variables that are updated in place.
pub fn kept_records(usual: &System) -> Vec<Vec<SmolStr>> {
    let mut records = Vec::new();
    for var in in_place::in_place_variables(usual) {
        usual.any_nested_type(&usual[usual.root][var].ty, &mut |part| {
            records.extend(part.field_names().map(<[_]>::to_vec));
            false
        });
    }
    records
}

/// Returns `system` with the version of `usual`, and with its names for the components of tuples.
/// These names come from the names of locals, which differ between the two systems.
fn with_public_names(mut system: System, usual: &System) -> System {
    for (machine, usual) in system.machines.iter_mut().zip(&usual.machines) {
        let vars = machine.vars.iter_mut().zip(&usual.vars);
        for (var, usual) in vars {
            var.fields.clone_from(&usual.fields);
        }
    }
    System { version: usual.version, ..system }
}

/// Returns whether the two systems store the same states, have the same names for machines and
/// variables, and agree on whether they use authentication.
fn has_same_interface(analysis: &Analysis, one: &System, other: &System) -> bool {
    let [one, other] = [one, other].map(|system| {
        let Storage { shape, description, .. } = Storage::describe(system, &analysis.sources);
        let names = |machine: &Machine| {
            let vars = machine.vars.iter().map(|var| (var.name.clone(), var.fields.clone()));
            (machine.name.clone(), Vec::from_iter(vars))
        };
        let names: Vec<_> = system.machines.iter().map(names).collect();
        (shape, description, names, system.uses_authentication())
    });
    one == other
}
