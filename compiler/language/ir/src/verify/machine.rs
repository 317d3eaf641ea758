//! The rules for machines.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use super::{Checker, Path, Reads, are_unique, body_type, require};
use crate::expr::ExprKind;
use crate::system::{Action, Machine, StateVar, System, Trigger};
use crate::ty::Ty;
use crate::visit;

/// Checks `machine`, and calls `report` with the name and the result of each part that it checks.
pub(super) fn check_machine(
    system: &System,
    machine: &Machine,
    report: &mut dyn FnMut(String, Result<(), String>),
) {
    let args = machine.argument_count();
    // The placement and the initial values share one table of locals.
    let mut path = Path::default();
    let placement = Checker::new(system, Some(machine), &machine.locals, Reads::Before(args));
    report(
        format!("{} placement", machine.name),
        placement.check_expr(&machine.placement, &Ty::Bool, &mut path),
    );
    for (index, var) in machine.vars.iter().enumerate() {
        report(
            format!("{} variable {}", machine.name, var.name),
            check_variable(system, machine, index, var, &mut path),
        );
    }
    for group in &machine.groups {
        let known = group.machines.iter().map(|id| system.machines.get(id.index()));
        let yields: BTreeSet<_> = known.map(|kind| kind.map(|kind| &kind.yields)).collect();
        let place = format!("{} group {}", machine.name, group.name);
        let agree = yields.len() <= 1 && !yields.contains(&None);
        report(place, require(agree, "its machines are none, or yield different things"));
    }
    report(format!("{} parts", machine.name), check_group_names(machine));
    let mut triggers = BTreeSet::new();
    for action in &machine.actions {
        let place = format!("{} on {}", machine.name, self::trigger_name(system, action.trigger));
        let fresh = triggers.insert(action.trigger);
        report(place.clone(), require(fresh, "a second action"));
        report(place, self::check_action(system, machine, action));
    }
}

/// Checks that the groups of `machine` have distinct names (rule 1).
fn check_group_names(machine: &Machine) -> Result<(), String> {
    let groups = are_unique(machine.groups.iter().map(|group| &group.name));
    require(groups, "two groups of one name")
}

/// Returns the name of `trigger`, for error messages.
fn trigger_name(system: &System, trigger: Trigger) -> String {
    let name = match trigger {
        Trigger::Receive(id) => system.messages.get(id.index()).map(|message| &message.name),
        Trigger::Other => return "other".to_owned(),
        Trigger::Offer => return "offering".to_owned(),
    };
    name.map_or_else(|| format!("{trigger:?}"), ToString::to_string)
}

/// Checks the name, the component names and the initial value of `var`, the variable at `index` in
/// `machine`.
fn check_variable(
    system: &System,
    machine: &Machine,
    index: usize,
    var: &StateVar,
    path: &mut Path,
) -> Result<(), String> {
    check_component_names(&var.ty, &var.fields)?;
    let mut before = machine.vars.iter().take(index);
    require(before.all(|other| other.name != var.name), "a second variable of that name")?;
    let Some(init) = &var.init else {
        return require(index < machine.argument_count(), "an argument behind other variables");
    };
    let scope = Checker::new(system, Some(machine), &machine.locals, Reads::Before(index));
    scope.check_expr(init, &var.ty, path)
}

/// Checks that `fields` is empty, or has one distinct name for each component of the tuple type
/// `ty`.
fn check_component_names(ty: &Ty, fields: &[SmolStr]) -> Result<(), String> {
    let wanted = match ty {
        Ty::Tuple(components) => components.len(),
        _ => 0,
    };
    let distinct: BTreeSet<_> = fields.iter().collect();
    require(
        fields.is_empty() || (fields.len() == wanted && distinct.len() == wanted),
        "its fields are not one name for each component",
    )
}

/// Checks the pattern, the guard, the key and the body of `action`.
fn check_action(system: &System, machine: &Machine, action: &Action) -> Result<(), String> {
    let mut path = Path::default();
    let (guarding, acting) = match action.trigger {
        Trigger::Offer => (Reads::Offer, Reads::Offer),
        Trigger::Receive(_) | Trigger::Other => (Reads::When, Reads::All),
    };
    let before = Checker::new(system, Some(machine), &action.locals, guarding);
    before.bind_pattern(&action.pattern, &body_type(system, action.trigger)?, &mut path)?;
    let root = system.machines.get(system.root.index());
    let is_root = root.is_none_or(|root| root.name == machine.name);
    require(action.trigger != Trigger::Offer || is_root, "an offer of a machine that is spawned")?;
    if let Some(guard) = &action.guard {
        before.check_expr(guard, &Ty::Bool, &mut path)?;
    }
    for (arg, value) in &action.key {
        let var = machine.vars.get(arg.index()).filter(|var| var.init.is_none());
        let var = var.ok_or_else(|| "a key that is no argument".to_owned())?;
        let reads = |kind: &ExprKind| matches!(kind, ExprKind::When(_) | ExprKind::First);
        require(!value.may_fault(), "a key that may fault")?;
        require(!visit::any_subexpr(value, &reads), "a key that reads the state")?;
        before.check_expr(value, &var.ty, &mut path)?;
    }
    let scope = Checker::new(system, Some(machine), &action.locals, acting);
    scope.check_block(&action.body, &mut path)
}
