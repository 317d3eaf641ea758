//! Tests whether a group had machines before the event.
//!
//! A class is evaluated at an event unless it had halted before, which may depend on whether a
//! group is empty. But [`ExprKind::Childless`] tests the group as it is now. A shared class steps
//! its group before the classes that use it, and the last machine may halt in that step, yielding a
//! value that those classes must still receive. So a test that follows a change of its group reads
//! a local that is set at the start of the action.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Expr, ExprKind, GroupId, LocalId, Pat, Stmt, StmtKind, Ty, visit};

use crate::Block;
use crate::program::builder::ActionBuilder;

/// Rewrites the `Childless` tests in the action body `body` so that they refer to the time before
/// the event.
pub(super) fn hoist_childless_tests(body: &mut Block, action: &mut ActionBuilder) {
    let mut tests = Tests { action, changed: BTreeSet::new(), early: BTreeMap::new() };
    tests.hoist_in_block(body);
    let definitions = tests.early.into_values().map(|(id, test)| {
        let span = test.span;
        Stmt { kind: StmtKind::Let(Pat::Local(id), test), span }
    });
    body.splice(..0, definitions);
}

/// The state of a traversal that hoists `Childless` tests.
struct Tests<'b> {
    action: &'b mut ActionBuilder,
    /// The groups that may have changed so far.
    changed: BTreeSet<GroupId>,
    /// The tests that are hoisted to the start of the action, each with the local that stores its
    /// result.
    early: BTreeMap<GroupId, (LocalId, Expr)>,
}

impl Tests<'_> {
    /// Hoists the tests in `block` that follow a change of their group.
    fn hoist_in_block(&mut self, block: &mut Block) {
        for stmt in block {
            for expr in visit::exprs_mut(stmt) {
                visit::each_subexpr_mut(expr, &mut |part| self.hoist_if_changed(part));
            }
            match &stmt.kind {
                // Each iteration of a loop sees the changes of the previous iteration.
                StmtKind::For(_, _, body) => {
                    visit::each_stmt(body, &mut |inner| {
                        self.changed.extend(group_changed_by(inner))
                    });
                }
                _ => self.changed.extend(group_changed_by(stmt)),
            }
            for inner in visit::blocks_mut(stmt) {
                self.hoist_in_block(inner);
            }
        }
    }

    /// If `expr` tests a group that may have changed, replaces it by a local that is set at the
    /// start of the action.
    fn hoist_if_changed(&mut self, expr: &mut Expr) {
        if let ExprKind::Childless(group) = expr.kind
            && self.changed.contains(&group)
        {
            let define = || (self.action.add_local("was_childless", Ty::Bool), expr.clone());
            let (id, _) = self.early.entry(group).or_insert_with(define);
            expr.kind = ExprKind::Local(*id);
        }
    }
}

/// Returns the group that `stmt` spawns into or steps, if any.
fn group_changed_by(stmt: &Stmt) -> Option<GroupId> {
    match stmt.kind {
        StmtKind::Spawn { group, .. } | StmtKind::Step { group, .. } => Some(group),
        _ => None,
    }
}
