//! Evaluates an operand into a local first, if it would otherwise borrow a place while its
//! statement changes that place.

use super::body::{self, Binding};
use crate::borrows::{mentioned_places, mutably_borrowed_places};
use crate::expr::{Expr, ExprKind, Primitive};
use crate::simplify::ANONYMOUS;
use crate::system::{Edit, InPlace, Local, LocalId, Save, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// Binds each operand that would borrow a place while its statement changes that place to a new
/// local, in all actions and procedures.
pub(super) fn hoist_conflicting_operands(system: &mut System) {
    let before = system.clone();
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        hoist_operands_in_block(&before, &mut action.body, &mut action.locals);
    }
    for procedure in &mut system.procedures {
        hoist_operands_in_block(&before, &mut procedure.body, &mut procedure.locals);
    }
}

/// Binds the operands in `block` that conflict with the mutable borrows of their statements to new
/// locals.
fn hoist_operands_in_block(system: &System, block: &mut Vec<Stmt>, locals: &mut Vec<Local>) {
    for mut stmt in std::mem::take(block) {
        for it in visit::blocks_mut(&mut stmt) {
            hoist_operands_in_block(system, it, locals);
        }
        let changed = mutably_borrowed_places(&system.procedures, &stmt);
        let clashes =
            |expr: &Expr| mentioned_places(expr).iter().any(|place| place.overlaps(&changed));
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
                // A method call on a partial place borrows the place before the operands are
                // evaluated. A logged write borrows it only after them.
                let is_early = *save != Save::Logged && body::expect_place(place).is_partial();
                let is_borrowed = match edit {
                    // The functions that cut a list take the list as their last argument, so they
                    // borrow it after the count is evaluated.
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
                    // The arguments of a recursive call must be evaluated at the recursion depth of
                    // the caller.
                    let is_early = function.is_recursive && !arg.is_atomic();
                    let is_place = system[*id].is_place_param(LocalId(index as u32));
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

/// Returns whether `list` is a range of integers: `from-upto`, or a call of a function that builds
/// a range.
fn is_range(system: &System, list: &Expr) -> bool {
    match &list.without_conversions().kind {
        ExprKind::Invoke(id, _) => system[*id].is_range(),
        kind => matches!(kind, ExprKind::Primitive(Primitive::FromUpto, _)),
    }
}
