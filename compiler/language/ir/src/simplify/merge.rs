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

/// Merges the machines of a system.
pub fn run(system: &mut System) {
    let plain: Vec<Machine> = system.machines.iter().map(plain).collect();
    // Partition refinement: first, all machines are in one class. Two machines stay in one class if
    // they are equal up to the classes of the machines that they spawn and step.
    let mut same = vec![0; plain.len()];
    loop {
        let kinds: Vec<Machine> = plain.iter().map(|machine| under(machine, &same)).collect();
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
    pass_hints_on(system, &same);
    let mut index = 0;
    system.machines.retain(|_| {
        index += 1;
        kept.contains(&(index - 1))
    });
    system.machines.iter_mut().for_each(|machine| renumber(machine, &place));
    system.root = place(system.root);
}

/// Gives the hints of each machine to the first machine of its class, which replaces it.
fn pass_hints_on(system: &mut System, same: &[usize]) {
    for (index, first) in same.iter().copied().enumerate().filter(|(index, first)| index != first) {
        let both = system.machines.get_disjoint_mut([first, index]);
        let [kept, merged] = both.expect("these are two machines of the system");
        for (group, other) in kept.groups.iter_mut().zip(&mut merged.groups) {
            group.hints.add_all(std::mem::take(&mut other.hints));
        }
    }
}

/// Renumbers the machines that a machine refers to.
fn renumber(machine: &mut Machine, place: &dyn Fn(MachineId) -> MachineId) {
    for group in &mut machine.groups {
        let mut kinds = Vec::new();
        for id in &group.machines {
            let id = place(*id);
            if !kinds.contains(&id) {
                kinds.push(id);
            }
        }
        group.machines = kinds;
        group.hints.renumber(|id| Some(place(id)));
    }
    for action in &mut machine.actions {
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::Spawn { machine, .. } = &mut stmt.kind {
                *machine = place(*machine);
            }
        });
    }
}

/// A machine whose references to others are replaced by their classes.
fn under(machine: &Machine, same: &[usize]) -> Machine {
    let mut machine = machine.clone();
    renumber(&mut machine, &|id| {
        MachineId(same.get(id.index()).copied().unwrap_or_default() as u32)
    });
    machine
}

/// A machine without names and source locations.
fn plain(machine: &Machine) -> Machine {
    let mut machine = machine.clone();
    machine.name = SmolStr::default();
    machine.class = SmolStr::default();
    machine.locals.iter_mut().for_each(|local| local.name = SmolStr::default());
    visit::each_mut(&mut machine.placement, &mut unplace);
    for var in &mut machine.vars {
        var.name = SmolStr::default();
        var.parts.clear();
        var.fields.clear();
        (var.doc, var.span) = (None, nowhere());
        var.init.iter_mut().for_each(|init| visit::each_mut(init, &mut unplace));
    }
    for group in &mut machine.groups {
        group.name = SmolStr::default();
        group.parts.clear();
        group.hints = Hints::default();
    }
    machine.actions = machine.actions.iter().map(unnamed).collect();
    machine
}

/// An action without names and source locations.
pub(super) fn unnamed(action: &Action) -> Action {
    let mut action = action.clone();
    action.locals.iter_mut().for_each(|local| local.name = SmolStr::default());
    visit::each_in_action_mut(&mut action, &mut unplace);
    visit::each_stmt_mut(&mut action.body, &mut |stmt| stmt.span = nowhere());
    action
}

/// Removes the source location of an expression, unless a fault may report it.
fn unplace(expr: &mut Expr) {
    expr.origin = Origin::Derived;
    if !expr.may_fault() {
        expr.span = nowhere();
    }
}

fn nowhere() -> Span {
    Span::new(FileId(0), 0, 0)
}
