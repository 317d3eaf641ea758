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

/// Runs the pass on an action's body.
pub fn run(body: &mut Vec<Stmt>) {
    let mut parts = BTreeMap::new();
    visit::each_stmt(body, &mut |stmt| {
        if let StmtKind::Let(pat, value) = &stmt.kind {
            note(pat, value, &mut parts);
        }
        visit::exprs(stmt).into_iter().for_each(|expr| {
            visit::each(expr, &mut |part| {
                if let ExprKind::Let(pat, value, _) = &part.kind {
                    note(pat, value, &mut parts);
                }
            });
        });
    });
    block(body, &parts);
}

/// The locals that hold a component of a variable's old value.
type Parts = BTreeMap<LocalId, (VarId, usize)>;

fn note(pat: &Pat, value: &Expr, parts: &mut Parts) {
    if let (Pat::Tuple(pats), ExprKind::When(var)) = (pat, &value.kind) {
        for (index, pat) in pats.iter().enumerate() {
            if let Pat::Local(id) = pat {
                parts.insert(*id, (*var, index));
            }
        }
    }
}

fn block(stmts: &mut Vec<Stmt>, parts: &Parts) {
    let mut rest: Vec<Stmt> = stmts.drain(..).rev().collect();
    while let Some(mut stmt) = rest.pop() {
        let span = stmt.span;
        let StmtKind::Set(id, value) = stmt.kind else {
            visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| block(inner, parts));
            stmts.push(stmt);
            continue;
        };
        if is_old(id, &value, parts) {
            continue;
        }
        let set = |value| Stmt { kind: StmtKind::Set(id, value), span };
        let branch = |value| {
            let mut branch = vec![set(value)];
            block(&mut branch, parts);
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

/// Whether a value equals that of a variable before the event.
fn is_old(id: VarId, value: &Expr, parts: &Parts) -> bool {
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
