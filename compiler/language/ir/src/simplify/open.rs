//! Destructures values where they are bound.
//!
//! Lowering binds the argument of a function to a local before the function's pattern destructures
//! it, and the value of a match before the match. Without these locals, engines store less and the
//! IR is easier to read.
//!
//! *After this* no pattern of a loop, fold or function binds a value that is only destructured
//! afterwards, no definition binds a value that only the next match reads, and none binds an
//! instruction literal that is only sent.

use crate::expr::{Expr, ExprKind, FoldKind, Pat};
use crate::system::{LocalId, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// Removes the locals in `system` that are only destructured, matched or sent right after they are
/// bound.
pub fn destructure_at_bindings(system: &mut System) {
    let mut open = |part: &mut Expr| destructure_in_expr(part);
    for function in &mut system.functions {
        visit::each_subexpr_mut(&mut function.body, &mut open);
    }
    for machine in &mut system.machines {
        let starts = machine.vars.iter_mut().filter_map(|var| var.init.as_mut());
        for start in starts {
            visit::each_subexpr_mut(start, &mut open);
        }
        for action in &mut machine.actions {
            visit::each_in_action_mut(action, &mut open);
            destructure_in_block(&mut action.body);
        }
    }
}

/// Moves the destructuring at the start of a loop or lambda into its pattern, or inlines a local
/// that only the following match reads.
fn destructure_in_expr(expr: &mut Expr) {
    match &mut expr.kind {
        ExprKind::Each(pat, _, body) | ExprKind::Lambda(pat, body) => {
            merge_let_into_pattern(pat, body)
        }
        ExprKind::Fold(fold) => {
            merge_let_into_pattern(&mut fold.element, &mut fold.step);
            if fold.kind == FoldKind::Forward {
                merge_let_into_pattern(&mut fold.state, &mut fold.step);
            }
        }
        ExprKind::Let(Pat::Local(id), value, body) => {
            let id = *id;
            let value = &mut **value;
            if let ExprKind::Case(of, _) = &body.kind
                && of.kind == ExprKind::Local(id)
                && count_reads(body, id) == 1
            {
                if let ExprKind::Case(of, _) = &mut body.kind {
                    std::mem::swap(&mut **of, value);
                }
                let choice = take_expr(body);
                *expr = choice;
            }
        }
        _ => {}
    }
}

/// If `body` begins by destructuring the local that `pat` binds, and does not read it otherwise,
/// moves the destructuring into `pat`. For example, `\x. let (a, b) = x in e` becomes `\(a, b). e`.
pub(super) fn merge_let_into_pattern(pat: &mut Pat, body: &mut Expr) {
    while let (Pat::Local(id), ExprKind::Let(inner, value, rest)) = (&*pat, &mut body.kind)
        && value.kind == ExprKind::Local(*id)
        && count_reads(rest, *id) == 0
    {
        *pat = inner.clone();
        let rest = take_expr(rest);
        *body = rest;
    }
}

/// Moves the expression out of `expr` and leaves a placeholder, which the caller must discard.
pub(super) fn take_expr(expr: &mut Expr) -> Expr {
    let unit = Expr::new(ExprKind::Unit, Ty::Unit, expr.span);
    std::mem::replace(expr, unit)
}

/// Inlines each local in `body` that only the next send or match reads, and moves the destructuring
/// at the start of each loop into its pattern.
fn destructure_in_block(body: &mut Vec<Stmt>) {
    let mut index = 0;
    while let Some(stmt) = body.get(index) {
        if let StmtKind::Let(Pat::Local(id), value) = &stmt.kind
            && let Some(Stmt { kind: StmtKind::Perform(what), .. }) = body.get(index + 1)
            && what.kind == ExprKind::Local(*id)
            && count_reads_in_block(body, *id) == 1
            && let Some(send) = as_immediate_send(value)
        {
            body.remove(index);
            if let Some(perform) = body.get_mut(index) {
                perform.kind = send;
            }
            continue;
        }
        if let StmtKind::Let(Pat::Local(id), _) = stmt.kind
            && let Some(Stmt { kind: StmtKind::Case(of, _), .. }) = body.get(index + 1)
            && of.kind == ExprKind::Local(id)
            && count_reads_in_block(body, id) == 1
        {
            let StmtKind::Let(_, value) = body.remove(index).kind else { return };
            if let Some(Stmt { kind: StmtKind::Case(of, _), .. }) = body.get_mut(index) {
                *of = value;
            }
            continue;
        }
        if let Some(stmt) = body.get_mut(index) {
            if let StmtKind::For(pat, _, inner) = &mut stmt.kind {
                merge_let_into_loop_pattern(pat, inner);
            }
            visit::blocks_mut(stmt).into_iter().for_each(destructure_in_block);
        }
        index += 1;
    }
}

/// If `instruction` is a literal `(0, to, message)`, returns the equivalent `Send` without a delay.
fn as_immediate_send(instruction: &Expr) -> Option<StmtKind> {
    let ExprKind::Tuple(parts) = &instruction.kind else { return None };
    let [delay, to, message] = &parts[..] else { return None };
    let ExprKind::Message(id, body, signed) = &message.kind else { return None };
    (delay.kind == ExprKind::Int(0)).then(|| StmtKind::Send {
        delay: None,
        to: to.clone(),
        message: *id,
        body: (**body).clone(),
        signed: *signed,
    })
}

/// Moves the destructuring at the start of the loop body `inner` into the loop's pattern `pat`, as
/// [`merge_let_into_pattern`] does for an expression.
fn merge_let_into_loop_pattern(pat: &mut Pat, inner: &mut Vec<Stmt>) {
    while let (Pat::Local(id), Some(first)) = (&*pat, inner.first())
        && let StmtKind::Let(parts, value) = &first.kind
        && value.kind == ExprKind::Local(*id)
        && count_reads_in_block(inner, *id) == 1
    {
        *pat = parts.clone();
        inner.remove(0);
    }
}

/// Returns how often `expr` reads the local `id`.
fn count_reads(expr: &Expr, id: LocalId) -> usize {
    let mut count = 0;
    visit::each_subexpr(expr, &mut |part| count += usize::from(is_read_of(part, id)));
    count
}

fn count_reads_in_block(block: &[Stmt], id: LocalId) -> usize {
    let mut count = 0;
    visit::each_expr(block, &mut |part| count += usize::from(is_read_of(part, id)));
    count
}

fn is_read_of(expr: &Expr, id: LocalId) -> bool {
    matches!(expr.kind, ExprKind::Local(local) | ExprKind::Lazy(local) if local == id)
}
