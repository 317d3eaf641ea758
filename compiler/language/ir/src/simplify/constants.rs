//! Replaces arguments that are always the same literal.
//!
//! Machines receive everything that they depend on as arguments, including literals, so that one
//! machine serves all places that spawn it. If every spawn passes the same literal, the argument is
//! not needed.
//!
//! *After this* no machine has an argument for which every spawn passes the same literal.

use std::collections::BTreeMap;

use crate::expr::{Expr, ExprKind};
use crate::hints::CapturedValue;
use crate::system::{MachineId, StmtKind, System, VarId};
use crate::visit;

/// Substitutes the literal for each machine argument to which every spawn passes the same literal.
pub fn inline_constant_arguments(system: &mut System) {
    // The value that every spawn so far passes for an argument; `None` if they differ.
    let mut given: BTreeMap<(MachineId, VarId), Option<Expr>> = BTreeMap::new();
    for (index, machine) in system.machines.iter().enumerate() {
        for action in &machine.actions {
            visit::each_stmt(&action.body, &mut |stmt| {
                let StmtKind::Spawn { machine: id, args, .. } = &stmt.kind else { return };
                for (arg, value) in args.iter().enumerate() {
                    let var = VarId(arg as u32);
                    // A machine that passes on its own argument adds no new value.
                    if *id == MachineId(index as u32) && value.kind == ExprKind::When(var) {
                        continue;
                    }
                    let known = given.entry((*id, var)).or_insert_with(|| Some(value.clone()));
                    if !known.as_ref().is_some_and(|known| known.is_same(value))
                        || !value.is_literal()
                    {
                        *known = None;
                    }
                }
            });
        }
    }
    for ((id, var), value) in given {
        let (Some(value), Some(machine)) = (value, system.machines.get_mut(id.index())) else {
            continue;
        };
        let mut fix = |part: &mut Expr| {
            if part.kind == ExprKind::When(var) {
                part.kind = value.kind.clone();
            }
        };
        visit::each_subexpr_mut(&mut machine.placement, &mut fix);
        let inits = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
        for init in inits {
            visit::each_subexpr_mut(init, &mut fix);
        }
        for action in &mut machine.actions {
            visit::each_in_action_mut(action, &mut fix);
        }
        for group in system.machines.iter_mut().flat_map(|machine| &mut machine.groups) {
            group.hints.replace_arguments(id, |argument| {
                let fixed = (argument == var).then(|| CapturedValue::Fixed(value.clone()));
                Some(fixed.unwrap_or(CapturedValue::Argument(argument)))
            });
        }
    }
}
