//! Removes updates that do not change a variable.
//!
//! A transition is a function of the old state and often returns it unchanged, because classes
//! ignore many messages.
//!
//! *After this* no update sets a variable to a conditional or to its own old value, and definitions
//! inside an update come before it.

use std::collections::BTreeMap;

use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{LocalId, Stmt, StmtKind, VarId};
use crate::visit;

/// Pushes each update in `body` into the branches of its value, and removes the updates that store
/// the old value. For example, `X := if c then a else X` becomes `if c { X := a }`.
pub fn remove_idle_updates(body: &mut Vec<Stmt>) {
    let mut parts = BTreeMap::new();
    visit::each_stmt(body, &mut |stmt| {
        if let StmtKind::Let(pat, value) = &stmt.kind {
            record_old_components(pat, value, &mut parts);
        }
        for expr in visit::exprs(stmt) {
            visit::each_subexpr(expr, &mut |part| {
                if let ExprKind::Let(pat, value, _) = &part.kind {
                    record_old_components(pat, value, &mut parts);
                }
            });
        }
    });
    simplify_updates_in_block(body, &parts);
}

/// Maps each local that holds a component of a variable's old value to that variable and the
/// component's index.
type Parts = BTreeMap<LocalId, (VarId, usize)>;

/// If `let pat = value` destructures the old value of a variable, adds its locals to `parts`.
fn record_old_components(pat: &Pat, value: &Expr, parts: &mut Parts) {
    if let (Pat::Tuple(pats), ExprKind::When(var)) = (pat, &value.kind) {
        for (index, pat) in pats.iter().enumerate() {
            if let Pat::Local(id) = pat {
                parts.insert(*id, (*var, index));
            }
        }
    }
}

fn simplify_updates_in_block(stmts: &mut Vec<Stmt>, parts: &Parts) {
    let mut rest: Vec<Stmt> = stmts.drain(..).rev().collect();
    while let Some(mut stmt) = rest.pop() {
        let span = stmt.span;
        let StmtKind::Set(id, value) = stmt.kind else {
            for inner in visit::blocks_mut(&mut stmt) {
                simplify_updates_in_block(inner, parts);
            }
            stmts.push(stmt);
            continue;
        };
        if is_old_value(id, &value, parts) {
            continue;
        }
        let set = |value| Stmt { kind: StmtKind::Set(id, value), span };
        let branch = |value| {
            let mut branch = vec![set(value)];
            simplify_updates_in_block(&mut branch, parts);
            branch
        };
        let kind = match value.kind {
            ExprKind::Let(pat, first, value) => {
                stmts.push(Stmt { kind: StmtKind::Let(pat, *first), span });
                rest.push(set(*value));
                continue;
            }
            ExprKind::If(condition, yes, no) => StmtKind::If(*condition, branch(*yes), branch(*no)),
            ExprKind::Case(value, arms) => {
                let arms = arms.into_iter().map(|(shape, arm)| (shape, branch(arm)));
                StmtKind::Case(*value, arms.collect())
            }
            kind => StmtKind::Set(id, Expr { kind, ..value }),
        };
        stmts.push(Stmt { kind, span });
    }
}

/// Returns whether `value` is the value that the variable `id` had before the event, or a tuple of
/// its unchanged components.
fn is_old_value(id: VarId, value: &Expr, parts: &Parts) -> bool {
    match &value.kind {
        ExprKind::When(var) => *var == id,
        ExprKind::Tuple(values) => values.iter().enumerate().all(|(index, value)| {
            let local = match value.kind {
                ExprKind::Local(local) => parts.get(&local),
                _ => None,
            };
            local == Some(&(id, index))
        }),
        _ => false,
    }
}
