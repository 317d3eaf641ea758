//! Regroups the statements of a slice, so that more of its work is an expression that can become a
//! factor.

use super::{binds_local_read_by, vars_read_by_block};
use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{Action, Stmt, StmtKind};
use crate::ty::Ty;
use crate::visit;

/// Moves each `let` in `block` that only one other `let` reads into the value of that reader. The
/// reader's value can then become a factor, because it no longer needs a local from outside.
pub(super) fn nest_single_use_bindings(block: &mut Vec<Stmt>) {
    for at in (0..block.len()).rev() {
        let rest = block.get_mut(at..).and_then(<[Stmt]>::split_first_mut);
        let (binding, later) = rest.expect("the place is in the block");
        let StmtKind::Let(pat, value) = &binding.kind else { continue };
        let mut readers = later
            .iter_mut()
            .filter(|stmt| binds_local_read_by(binding, std::slice::from_ref(stmt)));
        if !value.may_fault()
            && let Some(Stmt { kind: StmtKind::Let(_, reader), .. }) = readers.next()
            && readers.next().is_none()
        {
            let nested = ExprKind::Let(pat.clone(), value.clone().into(), reader.clone().into());
            *reader = Expr::new(nested, reader.ty.clone(), reader.span);
            block.remove(at);
        }
    }
}

/// If `stmt` is a nest of loops around a condition, replaces it by one loop over the list of the
/// loop values that satisfy the condition. This is done only if the condition reads fewer variables
/// than the statements that it guards.
pub(super) fn collect_choices(action: &Action, stmt: &mut Stmt) {
    if !matches!(stmt.kind, StmtKind::For(..)) {
        return;
    }
    let mut loops = stmt.clone();
    let Some(guarded) = guarded_block_mut(&mut loops) else { return };
    let guarded = std::mem::take(guarded);
    let vars = vars_read_by_block(std::slice::from_ref(&loops));
    if vars.is_empty() || vars == vars_read_by_block(std::slice::from_ref(stmt)) {
        return;
    }
    let mut locals = Vec::new();
    visit::each_stmt(std::slice::from_ref(&loops), &mut |stmt| {
        if let StmtKind::For(pat, ..) | StmtKind::Let(pat, _) = &stmt.kind {
            visit::each_bound_local(pat, &mut |local| locals.push(local));
        }
    });
    locals.retain(|local| visit::reads_local(&guarded, *local));
    let span = stmt.span;
    // The unit comes last, because a tuple would be joined with a tuple in that place.
    let values = locals.iter().map(|id| {
        let local = action.locals.get(id.index()).expect("an action declares its locals");
        Expr::new(ExprKind::Local(*id), local.ty.clone(), span)
    });
    let values: Vec<Expr> = values.chain([Expr::new(ExprKind::Unit, Ty::Unit, span)]).collect();
    if values.len() == 1 {
        return;
    }
    let ty = Ty::Tuple(values.iter().map(|value| value.ty.clone()).collect());
    let choice = Expr::new(ExprKind::Tuple(values), ty, span);
    let pat = Pat::Tuple(locals.into_iter().map(Pat::Local).chain([Pat::Wild]).collect());
    stmt.kind =
        StmtKind::For(pat, choices_comprehension(std::slice::from_ref(&loops), &choice), guarded);
}

/// Returns the body of the first `if` inside `stmt`, if only loops and bindings lead to it and it
/// has no `else`.
fn guarded_block_mut(stmt: &mut Stmt) -> Option<&mut Vec<Stmt>> {
    match &mut stmt.kind {
        StmtKind::For(_, _, body) => {
            let (last, before) = body.split_last_mut()?;
            let are_bindings =
                before.iter().all(|earlier| matches!(earlier.kind, StmtKind::Let(..)));
            are_bindings.then(|| guarded_block_mut(last))?
        }
        StmtKind::If(_, yes, no) if no.is_empty() => Some(yes),
        _ => None,
    }
}

/// Builds a comprehension that yields `choice` for each iteration of the loops in `block` that
/// satisfies the condition inside them.
fn choices_comprehension(block: &[Stmt], choice: &Expr) -> Expr {
    let list = |kind| Expr::new(kind, Ty::List(choice.ty.clone().into()), choice.span);
    let (first, rest) = block.split_first().expect("a condition comes last");
    list(match &first.kind {
        StmtKind::Let(pat, value) => ExprKind::Let(
            pat.clone(),
            value.clone().into(),
            choices_comprehension(rest, choice).into(),
        ),
        StmtKind::For(pat, elements, body) => ExprKind::Each(
            pat.clone(),
            elements.clone().into(),
            choices_comprehension(body, choice).into(),
        ),
        StmtKind::If(condition, ..) => ExprKind::If(
            condition.clone().into(),
            list(ExprKind::List(vec![choice.clone()])).into(),
            list(ExprKind::List(Vec::new())).into(),
        ),
        _ => panic!("only loops and bindings lead to the condition"),
    })
}
