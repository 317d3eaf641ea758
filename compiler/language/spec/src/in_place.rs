//! The system from which Rust is generated: it keeps the functions of the text, so that these
//! can update its records in place.

use evc_ir::storage::Storage;
use evc_ir::{Machine, System, in_place};
use evc_lower::lower_as_written;
use smol_str::SmolStr;

use crate::Analysis;

/// Returns a system that does what `usual`, the result of [`lower`](crate::lower), does. Any engine
/// can run it.
///
/// A kept function may read a variable that its inlined code would not, and so change the stored
/// states. The result then has the functions of `usual`.
pub fn as_written(analysis: &Analysis, usual: &System) -> System {
    let lowered = lower_as_written(&analysis.hir, &usual.file, &kept_records(usual));
    // An error means that a function has to be inlined, for example to show who signs in it.
    let kept = lowered.ok().map(|it| with_public_names(it, usual));
    let kept = kept.filter(|system| has_same_interface(analysis, system, usual));
    kept.unwrap_or_else(|| usual.clone())
}

/// Lists the records whose functions [`as_written`] keeps, each by the names of its fields. They
/// are the records in the variables that are updated in place.
pub fn kept_records(usual: &System) -> Vec<Vec<SmolStr>> {
    let mut records = Vec::new();
    for var in in_place::variables(usual) {
        usual.any_type(&usual[usual.root][var].ty, &mut |part| {
            records.extend(part.fields().map(<[_]>::to_vec));
            false
        });
    }
    records
}

/// A system with the version of `usual`, and with its names for the components of tuples. These
/// come from the names of locals, in which the two systems differ.
fn with_public_names(mut system: System, usual: &System) -> System {
    for (machine, usual) in system.machines.iter_mut().zip(&usual.machines) {
        let vars = machine.vars.iter_mut().zip(&usual.vars);
        vars.for_each(|(var, usual)| var.fields.clone_from(&usual.fields));
    }
    System { version: usual.version, ..system }
}

fn has_same_interface(analysis: &Analysis, one: &System, other: &System) -> bool {
    let [one, other] = [one, other].map(|system| {
        let Storage { shape, description, .. } = Storage::of(system, &analysis.sources);
        let names = |machine: &Machine| {
            let vars = machine.vars.iter().map(|var| (var.name.clone(), var.fields.clone()));
            (machine.name.clone(), Vec::from_iter(vars))
        };
        let names: Vec<_> = system.machines.iter().map(names).collect();
        (shape, description, names, system.authenticates())
    });
    one == other
}
