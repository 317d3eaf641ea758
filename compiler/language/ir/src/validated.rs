//! The steps to a system that [updates in place](crate::in_place), each with its validator.
//!
//! Each function panics if the validator refuses its result, which is an error of the compiler.

use crate::expr::{Expr, ExprKind, FoldKind, Pat};
use crate::simplify::ANONYMOUS;
use crate::system::{Local, LocalId, StmtKind, System};
use crate::{in_place, verify, visit};

/// The normal form of a system. The interpreter can still run it.
pub fn normalised(mut system: System, reach: in_place::Reach) -> System {
    in_place::prepare_sublists(&mut system, reach);
    identify_loops(&mut system);
    let original = system.clone();
    in_place::normalise(&mut system, reach);
    let checked = verify::normal_form(&original, &system);
    verify::insist(checked, &system, "the normalisation of definitions");
    system
}

/// The system that does in place what a [`normalised`] one does.
pub fn in_place(normalised: &System, reach: in_place::Reach) -> System {
    let system = in_place::transform(normalised, reach);
    let checked = verify::in_place(normalised, &system);
    verify::insist(checked, &system, "the change to updates in place");
    system
}

/// Makes each loop bind a local, by which the validators tell it from the loops around it. No code
/// reads the new locals.
fn identify_loops(system: &mut System) {
    for function in &mut system.functions {
        visit::each_mut(&mut function.body, &mut |part| identify(part, &mut function.locals));
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        let locals = &mut action.locals;
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            if let StmtKind::For(element, list, _) = &mut stmt.kind {
                bind_element(element, list, locals);
            }
            for expr in visit::exprs_mut(stmt) {
                visit::each_mut(expr, &mut |part| identify(part, locals));
            }
        });
    }
}

fn identify(expr: &mut Expr, locals: &mut Vec<Local>) {
    match &mut expr.kind {
        ExprKind::Each(element, list, _) => bind_element(element, list, locals),
        ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
            bind_element(&mut fold.element, &fold.list, locals);
        }
        _ => {}
    }
}

fn bind_element(element: &mut Pat, list: &Expr, locals: &mut Vec<Local>) {
    let mut binds = false;
    visit::bound(element, &mut |_| binds = true);
    if !binds {
        let ty = list.ty.element().expect("a loop goes over elements").clone();
        *element = Pat::Local(LocalId(locals.len() as u32));
        locals.push(Local { name: ANONYMOUS.into(), ty });
    }
}
