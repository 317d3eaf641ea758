//! Gives an operand a local if it would otherwise borrow a place while that changes.

use super::body::{self, Binding};
use crate::borrows::{mentions, mutated};
use crate::expr::{Expr, ExprKind, Primitive};
use crate::simplify::ANONYMOUS;
use crate::system::{Edit, InPlace, Local, LocalId, Save, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// Separates such operands from their statements.
pub(super) fn separate(system: &mut System) {
    let before = system.clone();
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        separate_in(&before, &mut action.body, &mut action.locals);
    }
    for procedure in &mut system.procedures {
        separate_in(&before, &mut procedure.body, &mut procedure.locals);
    }
}

fn separate_in(system: &System, block: &mut Vec<Stmt>, locals: &mut Vec<Local>) {
    for mut stmt in std::mem::take(block) {
        visit::blocks_mut(&mut stmt).into_iter().for_each(|it| separate_in(system, it, locals));
        let changed = mutated(&system.procedures, &stmt);
        let clashes = |expr: &Expr| mentions(expr).iter().any(|place| place.overlaps(&changed));
        let mut bind = |name: &str, operand: &mut Expr| {
            let binding = Binding::new(locals, name.into(), operand.clone());
            *operand = binding.read;
            block.push(binding.definition);
        };
        match &mut stmt.kind {
            StmtKind::For(_, list, _) if clashes(list) && !is_range(system, list) => {
                bind(ANONYMOUS, list)
            }
            StmtKind::InPlace(InPlace::Write { place, edit, operands, save }) => {
                // A method of a partial place borrows it before the operands are evaluated. The
                // undo log gets it after them.
                let is_early = *save != Save::Logged && body::place(place).is_partial();
                let is_borrowed = match edit {
                    // The functions that cut a list take that list last.
                    Edit::Assign | Edit::Take | Edit::Drop => false,
                    Edit::Prepend if matches!(place.ty, Ty::Bag(_)) => true,
                    Edit::Insert | Edit::Prepend => is_early,
                    Edit::Remove | Edit::ReplaceKey | Edit::Append => true,
                };
                for (index, operand) in operands.iter_mut().enumerate() {
                    let is_key = index == 0
                        && matches!(edit, Edit::Insert | Edit::Remove | Edit::ReplaceKey);
                    if is_borrowed && clashes(operand) {
                        bind(if is_key { "key" } else { ANONYMOUS }, operand);
                    }
                }
            }
            StmtKind::InPlace(InPlace::Run(id, args)) => {
                let function = &system[system[*id].function];
                for (index, (arg, param)) in args.iter_mut().zip(&function.locals).enumerate() {
                    // The arguments of a recursion count from the depth of its caller.
                    let is_early = function.is_recursive && !arg.is_atomic();
                    let is_place = system[*id].is_place(LocalId(index as u32));
                    if !is_place && (is_early || (!arg.ty.is_plain() && clashes(arg))) {
                        bind(&param.name, arg);
                    }
                }
            }
            _ => {}
        }
        block.push(stmt);
    }
}

fn is_range(system: &System, list: &Expr) -> bool {
    match &list.bare().kind {
        ExprKind::Invoke(id, _) => system[*id].is_range(),
        kind => matches!(kind, ExprKind::Primitive(Primitive::FromUpto, _)),
    }
}
