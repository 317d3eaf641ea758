//! Runs the steps that make a system [update in place](crate::in_place), and validates the result
//! of each.
//!
//! Each function panics if the validator rejects its result, which is a bug in the compiler.

use crate::expr::{Expr, ExprKind, FoldKind, Pat};
use crate::simplify::ANONYMOUS;
use crate::system::{Local, LocalId, StmtKind, System};
use crate::{in_place, verify, visit};

/// Returns `system` in the normal form for updates in place, and panics if the validator rejects
/// the result. The interpreter can still run the normal form.
pub fn normalised(mut system: System) -> System {
    in_place::prepare_sublists(&mut system);
    identify_loops(&mut system);
    let original = system.clone();
    in_place::normalise(&mut system);
    let checked = verify::check_normal_form(&original, &system);
    verify::panic_on_violations(checked, &system, "the normalisation of definitions");
    system
}

/// Returns a version of a [`normalised`] system that updates its state in place, and panics if the
/// validator rejects the result.
pub fn updating_in_place(normalised: &System) -> System {
    let system = in_place::with_in_place_updates(normalised);
    let checked = verify::check_in_place_updates(normalised, &system);
    verify::panic_on_violations(checked, &system, "the change to updates in place");
    system
}

/// Makes each loop bind at least one local, by which the validators distinguish it from the
/// enclosing loops. No code reads the new locals.
fn identify_loops(system: &mut System) {
    for function in &mut system.functions {
        visit::each_subexpr_mut(&mut function.body, &mut |part| {
            identify_loop(part, &mut function.locals)
        });
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        let locals = &mut action.locals;
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::For(element, list, _) = &mut stmt.kind {
                bind_element(element, list, locals);
            }
            for expr in visit::exprs_mut(stmt) {
                visit::each_subexpr_mut(expr, &mut |part| identify_loop(part, locals));
            }
        });
    }
}

/// Makes `expr` bind a local for its element, if it is a flat map or a forward fold.
fn identify_loop(expr: &mut Expr, locals: &mut Vec<Local>) {
    match &mut expr.kind {
        ExprKind::Each(element, list, _) => bind_element(element, list, locals),
        ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
            bind_element(&mut fold.element, &fold.list, locals);
        }
        _ => {}
    }
}

/// Replaces the pattern `element` of a loop over `list` by a new local, if it binds none.
fn bind_element(element: &mut Pat, list: &Expr, locals: &mut Vec<Local>) {
    let mut binds = false;
    visit::each_bound_local(element, &mut |_| binds = true);
    if !binds {
        let ty = list.ty.element_type().expect("a loop goes over elements").clone();
        *element = Pat::Local(LocalId(locals.len() as u32));
        locals.push(Local { name: ANONYMOUS.into(), ty });
    }
}
