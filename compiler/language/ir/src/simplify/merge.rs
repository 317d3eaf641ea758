//! Merges machines with the same behaviour.
//!
//! A class that delegates in several places creates a machine for each, and after simplification
//! these are often equal.
//!
//! *After this* no two machines differ only in their names.

use evc_base::{FileId, Span};
use smol_str::SmolStr;

use crate::expr::{Expr, Origin};
use crate::hints::Hints;
use crate::system::{Action, Machine, MachineId, StmtKind, System};
use crate::visit;

/// Merges the machines of `system` that differ only in their names and source locations.
pub fn merge_equal_machines(system: &mut System) {
    let plain: Vec<Machine> = system.machines.iter().map(anonymised_machine).collect();
    // Partition refinement: first, all machines are in one class. Two machines stay in one class if
    // they are equal up to the classes of the machines that they spawn and step.
    let mut same = vec![0; plain.len()];
    loop {
        let kinds: Vec<Machine> =
            plain.iter().map(|machine| with_ids_as_classes(machine, &same)).collect();
        let first =
            |kind: &Machine| kinds.iter().position(|other| other == kind).unwrap_or_default();
        let next: Vec<usize> = kinds.iter().map(first).collect();
        if next == same {
            break;
        }
        same = next;
    }
    if same.iter().enumerate().all(|(index, first)| index == *first) {
        return;
    }
    let kept: Vec<usize> =
        (0..same.len()).filter(|index| same.get(*index) == Some(index)).collect();
    let place = |id: MachineId| {
        let first = same.get(id.index()).copied().unwrap_or_default();
        MachineId(kept.iter().position(|index| *index == first).unwrap_or_default() as u32)
    };
    transfer_hints(system, &same);
    let mut index = 0;
    system.machines.retain(|_| {
        index += 1;
        kept.contains(&(index - 1))
    });
    for machine in &mut system.machines {
        renumber_machine_refs(machine, &place);
    }
    system.root = place(system.root);
}

/// Moves the hints of each merged machine to the machine that replaces it. `same` maps each machine
/// to the first machine of its equivalence class.
fn transfer_hints(system: &mut System, same: &[usize]) {
    for (index, first) in same.iter().copied().enumerate().filter(|(index, first)| index != first) {
        let both = system.machines.get_disjoint_mut([first, index]);
        let [kept, merged] = both.expect("these are two machines of the system");
        for (group, other) in kept.groups.iter_mut().zip(&mut merged.groups) {
            group.hints.add_all(std::mem::take(&mut other.hints));
        }
    }
}

/// Applies `place` to each machine ID that `machine` refers to, in its groups, hints and spawns.
fn renumber_machine_refs(machine: &mut Machine, place: &dyn Fn(MachineId) -> MachineId) {
    for group in &mut machine.groups {
        let mut kinds = Vec::new();
        for id in &group.machines {
            let id = place(*id);
            if !kinds.contains(&id) {
                kinds.push(id);
            }
        }
        group.machines = kinds;
        group.hints.renumber_machines(|id| Some(place(id)));
    }
    for action in &mut machine.actions {
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::Spawn { machine, .. } = &mut stmt.kind {
                *machine = place(*machine);
            }
        });
    }
}

/// Returns a copy of `machine` in which each machine ID is replaced by its equivalence class in
/// `same`.
fn with_ids_as_classes(machine: &Machine, same: &[usize]) -> Machine {
    let mut machine = machine.clone();
    renumber_machine_refs(&mut machine, &|id| {
        MachineId(same.get(id.index()).copied().unwrap_or_default() as u32)
    });
    machine
}

/// Returns a copy of `machine` without names, hints and source locations, for comparison with other
/// machines.
fn anonymised_machine(machine: &Machine) -> Machine {
    let mut machine = machine.clone();
    machine.name = SmolStr::default();
    machine.class = SmolStr::default();
    for local in &mut machine.locals {
        local.name = SmolStr::default();
    }
    visit::each_subexpr_mut(&mut machine.placement, &mut erase_location);
    for var in &mut machine.vars {
        var.name = SmolStr::default();
        var.parts.clear();
        var.fields.clear();
        (var.doc, var.span) = (None, dummy_span());
        if let Some(init) = &mut var.init {
            visit::each_subexpr_mut(init, &mut erase_location);
        }
    }
    for group in &mut machine.groups {
        group.name = SmolStr::default();
        group.parts.clear();
        group.hints = Hints::default();
    }
    machine.actions = machine.actions.iter().map(anonymised_action).collect();
    machine
}

/// Returns a copy of `action` without names and source locations, for comparison with other
/// actions.
pub(super) fn anonymised_action(action: &Action) -> Action {
    let mut action = action.clone();
    for local in &mut action.locals {
        local.name = SmolStr::default();
    }
    visit::each_in_action_mut(&mut action, &mut erase_location);
    visit::each_stmt_mut(&mut action.body, &mut |stmt| stmt.span = dummy_span());
    action
}

/// Erases the source location of `expr`, unless a run-time error may report it.
fn erase_location(expr: &mut Expr) {
    expr.origin = Origin::Derived;
    if !expr.may_fault() {
        expr.span = dummy_span();
    }
}

fn dummy_span() -> Span {
    Span::new(FileId(0), 0, 0)
}
