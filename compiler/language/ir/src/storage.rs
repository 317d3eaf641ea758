//! The layout of the stored states of a system, for all engines.
//!
//! A stored state consists of: whether the location's machine has handled an event, whether it has
//! halted, the values of its variables in order, and its groups that can have machines. A group is
//! stored as the count of its machines and then, for each machine, the index of its kind in
//! [`Storage::kinds`], its location, its variables and its groups.

mod description;

use std::collections::BTreeSet;

use evc_base::SourceMap;
use smol_str::SmolStr;

use crate::system::{FunctionId, GroupId, MachineId, System, TypeKind};
use crate::ty::Ty;
use description::Description;
pub use description::changed_variables;

/// The description of the stored states of a system, which all engines share.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Storage {
    /// A digest of the specification's source files. It identifies the specification in data
    /// directories that have no description.
    pub behaviour: u128,
    /// The kinds of machine that can exist. A stored state refers to a kind by its index in this
    /// list.
    pub kinds: Vec<MachineId>,
    /// One line for each part of a state, with its type, or the reason why states cannot be stored.
    pub shape: Result<Vec<String>, String>,
    /// The lines that describe the states to other versions of the specification, in the format
    /// that `evc_runtime::upgrade` reads.
    pub description: Vec<String>,
    /// The functions of the `carry` declarations, in the order of the description.
    pub carries: Vec<FunctionId>,
}

impl Storage {
    /// Describes the stored states of `system`, which was lowered from `sources`.
    pub fn describe(system: &System, sources: &SourceMap) -> Self {
        let kinds = reachable_machines(system, system.root);
        let shape = describe_state_shape(system, &kinds);
        let mut description = Description::new(system, &kinds);
        if shape.is_ok() {
            description.add_states();
        }
        let Description { lines: mut description, carries, .. } = description;
        description.extend(system.firsts.iter().map(|(class, _)| format!("first {class}")));
        Self { behaviour: source_digest(sources), kinds, shape, description, carries }
    }

    /// Adapts this description of `system` to `variant`, which has the same variables but different
    /// code. Only the IDs of the `carry` functions change; the description stays, although it
    /// contains digests of code.
    #[must_use]
    pub fn for_variant(&self, system: &System, variant: &System) -> Self {
        let renumbered = |id: &FunctionId| {
            let mut carries = system.carries.iter().zip(&variant.carries);
            let found = carries.find(|(own, _)| own.function == Some(*id));
            found.and_then(|(_, other)| other.function).expect("a variant has each `carry`")
        };
        Self { carries: self.carries.iter().map(renumbered).collect(), ..self.clone() }
    }
}

/// Returns a digest of the specification's own source files. Line ends and indentation do not
/// count.
fn source_digest(sources: &SourceMap) -> u128 {
    evc_base::digest(sources.own_texts().flat_map(|text| text.split_whitespace().chain(["\n"])))
}

/// Returns the machine `first`, followed by all machines that it may spawn, directly or indirectly.
pub fn reachable_machines(system: &System, first: MachineId) -> Vec<MachineId> {
    let mut found = vec![first];
    let mut next = 0;
    while let Some(id) = found.get(next).copied() {
        next += 1;
        for machine in system[id].spawned_machines(None) {
            if !found.contains(&machine) {
                found.push(machine);
            }
        }
    }
    found
}

/// Returns one line for each variable and group of the machines `kinds`, and for each data type
/// that they contain. Returns an error if a variable cannot be stored.
fn describe_state_shape(system: &System, kinds: &[MachineId]) -> Result<Vec<String>, String> {
    let mut lines = Vec::new();
    let mut named = BTreeSet::new();
    for id in kinds {
        let machine = &system[*id];
        let place = if *id == system.root { String::new() } else { format!("{}.", machine.name) };
        for var in &machine.vars {
            let name = format!("{place}{}", var.name);
            if let Some(what) = unstorable_content(system, &var.ty, &mut named) {
                return Err(format!("the state `{name}` contains {what}"));
            }
            lines.push(format!("{name} : {}", var.ty));
        }
        for (index, group) in machine.groups.iter().enumerate() {
            let spawned = machine.spawned_machines(Some(GroupId(index as u32)));
            let names: Vec<_> = spawned.iter().map(|id| system[*id].name.as_str()).collect();
            if names.is_empty() {
                continue;
            }
            lines.push(format!("{place}{} : machines {}", group.name, names.join(", ")));
        }
    }
    for name in named {
        let def = system.types.iter().find(|def| def.name == name);
        if let Some(TypeKind::Data(constructors)) = def.map(|def| &def.kind) {
            let all = constructors.iter().map(|(name, ty)| format!("{name} of {ty}"));
            lines.push(format!("type {name} = {}", all.collect::<Vec<_>>().join(" | ")));
        }
    }
    Ok(lines)
}

/// Returns what prevents storing values of `ty` (`"functions"` or `"messages"`), if anything. Adds
/// the declared types that it encounters to `named`.
fn unstorable_content(
    system: &System,
    ty: &Ty,
    named: &mut BTreeSet<SmolStr>,
) -> Option<&'static str> {
    match ty {
        Ty::Function(..) => return Some("functions"),
        Ty::Msg => return Some("messages"),
        Ty::Named(name) if named.insert(name.clone()) => {
            let def = system.types.iter().find(|def| def.name == *name);
            if let Some(TypeKind::Data(constructors)) = def.map(|def| &def.kind) {
                return constructors
                    .iter()
                    .find_map(|(_, ty)| unstorable_content(system, ty, named));
            }
        }
        _ => {}
    }
    ty.parts().into_iter().find_map(|part| unstorable_content(system, part, named))
}
