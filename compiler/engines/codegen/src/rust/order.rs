//! Selects the order of steps in a block where the specification leaves it open.
//!
//! Spawned machines neither read nor change the state of the machine that steps them. So they can
//! be stepped before the state changes, and their run-time errors then need no rollback. Their
//! messages are buffered until the original position of the step.

use evc_ir::{ExprKind, GroupId, Stmt, StmtKind, Trigger, visit};

use super::machine_context::MachineContext;

/// One item in the execution order of a block.
#[derive(Clone, Copy)]
pub enum Next<'s> {
    /// A statement.
    Do(&'s Stmt),
    /// Steps the machines of a group early, and buffers the messages that they send.
    Ahead(GroupId),
    /// Sends the buffered messages.
    Append,
}

impl MachineContext<'_> {
    /// Returns the statements of `block` in the order in which the action for `trigger` executes
    /// them. At most one group is stepped earlier than in the IR.
    pub fn execution_order(self, block: &[Stmt], trigger: Trigger) -> Vec<Next<'_>> {
        let step = block.iter().enumerate().find_map(|(place, stmt)| match stmt.kind {
            StmtKind::Step { group, message: None, into: None } => {
                let from = self.early_step_index(block.get(..place)?, group, trigger)?;
                Some((place, from, group))
            }
            _ => None,
        });
        let mut order: Vec<_> = block.iter().map(Next::Do).collect();
        if let Some((place, from, group)) = step {
            order.splice(place..=place, [Next::Append]);
            order.insert(from, Next::Ahead(group));
        }
        order
    }

    /// Returns the earliest index in `before` at which `group` can be stepped, instead of after
    /// these statements. Returns `None` unless that moves a step that may fail before a change of
    /// the state.
    fn early_step_index(self, before: &[Stmt], group: GroupId, trigger: Trigger) -> Option<usize> {
        let faults = |message| self.group_may_fault(group, message, &mut Vec::new());
        if self.machine.yields.is_some()
            || !self.messages_handled_by(trigger).into_iter().any(faults)
        {
            return None;
        }
        let touches = |stmt: &Stmt| {
            let stmts = std::slice::from_ref(stmt);
            let mut found = false;
            visit::each_stmt(stmts, &mut |stmt| {
                found |= matches!(stmt.kind, StmtKind::Step { .. })
                    || matches!(stmt.kind, StmtKind::Spawn { group: other, .. } if other == group);
            });
            visit::each_expr(stmts, &mut |part| {
                found |= matches!(part.kind, ExprKind::Childless(other) if other == group);
            });
            found
        };
        let from = before.iter().rposition(touches).map_or(0, |last| last + 1);
        let mut changes = false;
        visit::each_stmt(before.get(from..)?, &mut |stmt| {
            changes |= matches!(stmt.kind, StmtKind::Set(..) | StmtKind::Stop);
        });
        changes.then_some(from)
    }
}
