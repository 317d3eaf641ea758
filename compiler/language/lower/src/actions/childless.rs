//! Tests whether a group had machines before the event.
//!
//! A class is evaluated at an event unless it had halted before, which may depend on whether a
//! group is empty. But [`ExprKind::Childless`] tests the group as it is now. A shared class steps
//! its group before the classes that use it, and the last machine may halt in that step, with a
//! value that they still have to get. So a test after a change of its group reads a local from the
//! beginning.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Expr, ExprKind, GroupId, LocalId, Pat, Stmt, StmtKind, Ty, visit};

use crate::Block;
use crate::program::builder::ActionBuilder;

/// Makes all tests for machines in the body of an action refer to the time before the event.
pub(super) fn test_before(body: &mut Block, action: &mut ActionBuilder) {
    let mut tests = Tests { action, changed: BTreeSet::new(), early: BTreeMap::new() };
    tests.block(body);
    let definitions = tests.early.into_values().map(|(id, test)| {
        let span = test.span;
        Stmt { kind: StmtKind::Let(Pat::Local(id), test), span }
    });
    body.splice(..0, definitions);
}

struct Tests<'b> {
    action: &'b mut ActionBuilder,
    /// The groups that may have changed so far.
    changed: BTreeSet<GroupId>,
    /// The tests that move to the beginning, each with its local.
    early: BTreeMap<GroupId, (LocalId, Expr)>,
}

impl Tests<'_> {
    fn block(&mut self, block: &mut Block) {
        for stmt in block {
            for expr in visit::exprs_mut(stmt) {
                visit::each_mut(expr, &mut |part| self.test(part));
            }
            match &stmt.kind {
                // Each turn of a loop comes after the changes of the turn before.
                StmtKind::For(_, _, body) => {
                    visit::each_stmt(body, &mut |inner| self.changed.extend(changed_by(inner)));
                }
                _ => self.changed.extend(changed_by(stmt)),
            }
            visit::blocks_mut(stmt).into_iter().for_each(|inner| self.block(inner));
        }
    }

    fn test(&mut self, expr: &mut Expr) {
        if let ExprKind::Childless(group) = expr.kind
            && self.changed.contains(&group)
        {
            let define = || (self.action.local("was_childless", Ty::Bool), expr.clone());
            let (id, _) = self.early.entry(group).or_insert_with(define);
            expr.kind = ExprKind::Local(*id);
        }
    }
}

fn changed_by(stmt: &Stmt) -> Option<GroupId> {
    match stmt.kind {
        StmtKind::Spawn { group, .. } | StmtKind::Step { group, .. } => Some(group),
        _ => None,
    }
}
