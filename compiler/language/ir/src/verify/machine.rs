//! The rules for machines.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use super::{Checker, Path, Reads, body_type, require, unique};
use crate::expr::ExprKind;
use crate::system::{Action, Machine, StateVar, System, Trigger};
use crate::ty::Ty;
use crate::visit;

/// Checks a machine, and calls `report` with the result for each part.
pub(super) fn check(
    system: &System,
    machine: &Machine,
    report: &mut dyn FnMut(String, Result<(), String>),
) {
    let args = machine.arguments();
    // The placement and the initial values have one table of locals.
    let mut path = Path::default();
    let placement = Checker::new(system, Some(machine), &machine.locals, Reads::Before(args));
    report(
        format!("{} placement", machine.name),
        placement.expr(&machine.placement, &Ty::Bool, &mut path),
    );
    for (index, var) in machine.vars.iter().enumerate() {
        report(
            format!("{} variable {}", machine.name, var.name),
            variable(system, machine, index, var, &mut path),
        );
    }
    for group in &machine.groups {
        let known = group.machines.iter().map(|id| system.machines.get(id.index()));
        let yields: BTreeSet<_> = known.map(|kind| kind.map(|kind| &kind.yields)).collect();
        let place = format!("{} group {}", machine.name, group.name);
        let agree = yields.len() <= 1 && !yields.contains(&None);
        report(place, require(agree, "its machines are none, or yield different things"));
    }
    report(format!("{} parts", machine.name), names(machine));
    let mut triggers = BTreeSet::new();
    for action in &machine.actions {
        let place = format!("{} on {}", machine.name, self::trigger(system, action.trigger));
        let fresh = triggers.insert(action.trigger);
        report(place.clone(), require(fresh, "a second action"));
        report(place, self::action(system, machine, action));
    }
}

/// Rule 1 for the parts of a machine except its variables.
fn names(machine: &Machine) -> Result<(), String> {
    let groups = unique(machine.groups.iter().map(|group| &group.name));
    require(groups, "two groups of one name")
}

/// The name of a trigger, for error messages.
fn trigger(system: &System, trigger: Trigger) -> String {
    let name = match trigger {
        Trigger::Receive(id) => system.messages.get(id.index()).map(|message| &message.name),
        Trigger::Other => return "other".to_owned(),
        Trigger::Offer => return "offering".to_owned(),
    };
    name.map_or_else(|| format!("{trigger:?}"), ToString::to_string)
}

fn variable(
    system: &System,
    machine: &Machine,
    index: usize,
    var: &StateVar,
    path: &mut Path,
) -> Result<(), String> {
    fields(&var.ty, &var.fields)?;
    let mut before = machine.vars.iter().take(index);
    require(before.all(|other| other.name != var.name), "a second variable of that name")?;
    let Some(init) = &var.init else {
        return require(index < machine.arguments(), "an argument behind other variables");
    };
    let scope = Checker::new(system, Some(machine), &machine.locals, Reads::Before(index));
    scope.expr(init, &var.ty, path)
}

fn fields(ty: &Ty, fields: &[SmolStr]) -> Result<(), String> {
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

fn action(system: &System, machine: &Machine, action: &Action) -> Result<(), String> {
    let mut path = Path::default();
    let (guarding, acting) = match action.trigger {
        Trigger::Offer => (Reads::Offer, Reads::Offer),
        Trigger::Receive(_) | Trigger::Other => (Reads::When, Reads::All),
    };
    let before = Checker::new(system, Some(machine), &action.locals, guarding);
    before.bind(&action.pattern, &body_type(system, action.trigger)?, &mut path)?;
    let root = system.machines.get(system.root.index());
    let is_root = root.is_none_or(|root| root.name == machine.name);
    require(action.trigger != Trigger::Offer || is_root, "an offer of a machine that is spawned")?;
    if let Some(guard) = &action.guard {
        before.expr(guard, &Ty::Bool, &mut path)?;
    }
    for (arg, value) in &action.key {
        let var = machine.vars.get(arg.index()).filter(|var| var.init.is_none());
        let var = var.ok_or_else(|| "a key that is no argument".to_owned())?;
        let reads = |kind: &ExprKind| matches!(kind, ExprKind::When(_) | ExprKind::First);
        require(!value.may_fault(), "a key that may fault")?;
        require(!visit::any(value, &reads), "a key that reads the state")?;
        before.expr(value, &var.ty, &mut path)?;
    }
    let scope = Checker::new(system, Some(machine), &action.locals, acting);
    scope.block(&action.body, &mut path)
}
