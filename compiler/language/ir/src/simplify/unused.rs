//! Removes unnecessary machines, variables and actions.
//!
//! Lowering writes an action for each message, steps the machines of a group at every event, and
//! gives a machine everything that its class refers to. This pass analyses the system as a whole.
//!
//! *After this* every machine can be spawned, a group is stepped only at events at which one of its
//! machines has an effect, every variable is read or set, every action has an effect, and no action
//! for a specific message equals the machine's action for any other message.

use std::collections::BTreeSet;

use super::merge;
use crate::expr::{Expr, ExprKind, Pat};
use crate::hints::CapturedValue;
use crate::locals;
use crate::system::{
    Action, GroupId, Local, Machine, MachineId, Stmt, StmtKind, System, Trigger, VarId,
};
use crate::ty::Ty;
use crate::visit;

/// Removes the steps, actions, machines and variables of `system` that have no effect or are never
/// used.
pub fn remove_unused_parts(system: &mut System) {
    remove_idle_steps(system);
    for machine in &mut system.machines {
        remove_redundant_actions(machine);
    }
    remove_unspawned_machines(system);
    while remove_unused_vars(system) {}
    for machine in &mut system.machines {
        remove_unused_init_locals(machine);
    }
}

/// Removes the statements that step a group at an event at which none of its machines has an
/// effect.
fn remove_idle_steps(system: &mut System) {
    let mut changed = true;
    while std::mem::take(&mut changed) {
        for index in 0..system.machines.len() {
            let id = MachineId(index as u32);
            let actions = system[id].actions.iter();
            let idle: Vec<_> =
                actions.map(|action| idle_groups(system, id, action.trigger)).collect();
            let machine = system.machines.get_mut(index).expect("the index is in range");
            for (action, idle) in machine.actions.iter_mut().zip(idle) {
                changed |= prune_idle_steps(&mut action.body, &action.locals, &|group| {
                    idle.contains(&group)
                });
            }
        }
    }
}

/// Returns the groups of the machine `id` in which no machine has an effect at `trigger`. A machine
/// that spawns its own kind is assumed to have an effect.
fn idle_groups(system: &System, id: MachineId, trigger: Trigger) -> BTreeSet<GroupId> {
    let parent = &system[id];
    let rests = |kind: &MachineId| {
        *kind != id && system[*kind].actions_when_stepped(parent, trigger).into_iter().all(is_idle)
    };
    let groups = (0..parent.groups.len() as u32).map(GroupId);
    groups.filter(|group| parent[*group].machines.iter().all(rests)).collect()
}

/// Removes the statements that step `idle` groups from `block`, and the conditionals that are
/// empty. Returns whether it changed anything.
fn prune_idle_steps(
    block: &mut Vec<Stmt>,
    locals: &[Local],
    idle: &dyn Fn(GroupId) -> bool,
) -> bool {
    let mut changed = false;
    block.retain_mut(|stmt| {
        for inner in visit::blocks_mut(stmt) {
            changed |= prune_idle_steps(inner, locals, idle);
        }
        if let StmtKind::Step { group, message: None, into: Some(id) } = stmt.kind
            && idle(group)
        {
            // Idle groups yield nothing.
            let ty = locals.get(id.index()).map_or(Ty::Unit, |local| local.ty.clone());
            let none = Expr::new(ExprKind::Bag(Vec::new()), ty, stmt.span);
            stmt.kind = StmtKind::Let(Pat::Local(id), none);
            changed = true;
        }
        let is_idle = match &stmt.kind {
            StmtKind::Step { group, message: None, into: None } => idle(*group),
            StmtKind::If(condition, yes, no) => {
                yes.is_empty() && no.is_empty() && !condition.may_fault()
            }
            _ => false,
        };
        changed |= is_idle;
        !is_idle
    });
    changed
}

/// Removes the actions of `machine` that have no effect, and those that equal its fallback action
/// for all other messages.
pub(super) fn remove_redundant_actions(machine: &mut Machine) {
    let other = machine.action_with_trigger(Trigger::Other).filter(|action| !is_idle(action));
    let other = other.map(merge::anonymised_action);
    machine.actions.retain(|action| match (&other, action.trigger) {
        (Some(other), Trigger::Receive(_)) => {
            *other != Action { trigger: Trigger::Other, ..merge::anonymised_action(action) }
        }
        _ => !is_idle(action),
    });
}

/// Returns whether `action` has no effect and cannot fail.
fn is_idle(action: &Action) -> bool {
    action.body.is_empty() && !action.guard.as_ref().is_some_and(Expr::may_fault)
}

/// Removes the machines that are never spawned.
fn remove_unspawned_machines(system: &mut System) {
    let mut reached = BTreeSet::new();
    let mut next = vec![system.root];
    while let Some(id) = next.pop() {
        if reached.insert(id) {
            for action in &system[id].actions {
                visit::each_stmt(&action.body, &mut |stmt| {
                    if let StmtKind::Spawn { machine, .. } = stmt.kind {
                        next.push(machine);
                    }
                });
            }
        }
    }
    let new_id = |id: MachineId| {
        reached.iter().position(|old| *old == id).map(|place| MachineId(place as u32))
    };
    let mut index = 0;
    system.machines.retain(|_| {
        index += 1;
        reached.contains(&MachineId(index - 1))
    });
    system.root = new_id(system.root).unwrap_or(system.root);
    for machine in &mut system.machines {
        for group in &mut machine.groups {
            group.machines = group.machines.iter().filter_map(|id| new_id(*id)).collect();
            group.hints.renumber_machines(new_id);
        }
        for action in &mut machine.actions {
            visit::each_stmt_mut(&mut action.body, &mut |stmt| {
                if let StmtKind::Spawn { machine, .. } = &mut stmt.kind {
                    *machine = new_id(*machine).unwrap_or(*machine);
                }
            });
        }
    }
}

/// Removes the variables and arguments that no machine reads or sets. Returns whether there were
/// any.
fn remove_unused_vars(system: &mut System) -> bool {
    let mut changed = false;
    for index in 0..system.machines.len() {
        let id = MachineId(index as u32);
        let unread = unused_vars(&system[id]);
        if unread.is_empty() {
            continue;
        }
        changed = true;
        let args: Vec<usize> = (0..system[id].argument_count()).collect();
        let dropped: Vec<usize> =
            args.into_iter().filter(|arg| unread.contains(&VarId(*arg as u32))).collect();
        if let Some(machine) = system.machines.get_mut(index) {
            drop_vars(machine, &unread);
        }
        let renumbered = |argument: VarId| {
            let earlier = unread.range(..argument).count() as u32;
            (!unread.contains(&argument))
                .then(|| CapturedValue::Argument(VarId(argument.0 - earlier)))
        };
        for machine in &mut system.machines {
            for group in &mut machine.groups {
                group.hints.replace_arguments(id, renumbered);
            }
            for action in &mut machine.actions {
                visit::each_stmt_mut(&mut action.body, &mut |stmt| {
                    if let StmtKind::Spawn { machine, args, .. } = &mut stmt.kind
                        && *machine == id
                    {
                        let mut place = 0;
                        args.retain(|_| {
                            place += 1;
                            !dropped.contains(&(place - 1))
                        });
                    }
                });
            }
        }
    }
    changed
}

/// Returns the variables of `machine` that nothing reads or sets. A variable that an action only
/// sets is kept, because states can be inspected from outside.
fn unused_vars(machine: &Machine) -> BTreeSet<VarId> {
    let mut kept: BTreeSet<VarId> = BTreeSet::new();
    let mut see = |part: &Expr| {
        if let ExprKind::When(id) | ExprKind::After(id) = part.kind {
            kept.insert(id);
        }
    };
    visit::each_subexpr(&machine.placement, &mut see);
    for e in machine.vars.iter().filter_map(|var| var.init.as_ref()) {
        visit::each_subexpr(e, &mut see);
    }
    for action in &machine.actions {
        if let Some(expr) = &action.guard {
            visit::each_subexpr(expr, &mut see);
        }
        visit::each_expr(&action.body, &mut see);
    }
    for action in &machine.actions {
        kept.extend(action.key.iter().map(|(arg, _)| *arg));
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Set(id, _) = stmt.kind {
                kept.insert(id);
            }
        });
    }
    // A run-time error in an initial value is part of the meaning, so such a variable stays.
    let total = |id: &VarId| !machine[*id].init.as_ref().is_some_and(Expr::may_fault);
    let all = (0..machine.vars.len() as u32).map(VarId);
    all.filter(|id| !kept.contains(id) && total(id)).collect()
}

/// Removes the variables `dropped` from `machine`, and renumbers the others.
fn drop_vars(machine: &mut Machine, dropped: &BTreeSet<VarId>) {
    let kept: Vec<VarId> =
        (0..machine.vars.len() as u32).map(VarId).filter(|id| !dropped.contains(id)).collect();
    let new_id = |id: VarId| {
        let place = kept.iter().position(|old| *old == id);
        place.map_or(id, |place| VarId(place as u32))
    };
    let mut rename = |part: &mut Expr| {
        if let ExprKind::When(id) | ExprKind::After(id) = &mut part.kind {
            *id = new_id(*id);
        }
    };
    let mut index = 0;
    machine.vars.retain(|_| {
        index += 1;
        !dropped.contains(&VarId(index - 1))
    });
    visit::each_subexpr_mut(&mut machine.placement, &mut rename);
    let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
    for init in inits {
        visit::each_subexpr_mut(init, &mut rename);
    }
    for action in &mut machine.actions {
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::Set(id, _) = &mut stmt.kind {
                *id = new_id(*id);
            }
        });
        visit::each_in_action_mut(action, &mut rename);
        for (id, _) in &mut action.key {
            *id = new_id(*id);
        }
    }
}

/// Removes the locals of `machine` that belonged to removed initial values, or that its initial
/// values and placement never read.
fn remove_unused_init_locals(machine: &mut Machine) {
    let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
    inits.chain([&mut machine.placement]).for_each(super::dead::prune_unread);
    let mut kept = BTreeSet::new();
    let inits = machine.vars.iter().filter_map(|var| var.init.as_ref());
    for expr in inits.chain([&machine.placement]) {
        locals::bound_in_expr(expr, &mut |id| {
            kept.insert(id);
        });
    }
    let new_id =
        |id| crate::system::LocalId(kept.iter().take_while(|old| **old < id).count() as u32);
    let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
    for expr in inits.chain([&mut machine.placement]) {
        locals::rename_expr(expr, &new_id);
    }
    let mut index = 0;
    machine.locals.retain(|_| {
        index += 1;
        kept.contains(&crate::system::LocalId(index - 1))
    });
}
