//! Selects the order of steps in a block where the specification leaves it open.
//!
//! Spawned machines neither read nor change the state of the machine that steps them. So they can
//! be stepped before the state changes, and their faults then need no rollback. Their messages are
//! kept until their turn.

use evc_ir::{ExprKind, GroupId, Stmt, StmtKind, Trigger, visit};

use super::machine_context::MachineContext;

/// The next step of a block.
#[derive(Clone, Copy)]
pub enum Next<'s> {
    /// A statement.
    Do(&'s Stmt),
    /// Steps the machines of a group, and keeps what they send.
    Ahead(GroupId),
    /// Sends what was kept.
    Append,
}

impl MachineContext<'_> {
    /// The steps of a block in order, for the action of a trigger. At most one group is stepped
    /// ahead.
    pub fn in_order(self, block: &[Stmt], trigger: Trigger) -> Vec<Next<'_>> {
        let step = block.iter().enumerate().find_map(|(place, stmt)| match stmt.kind {
            StmtKind::Step { group, message: None, into: None } => {
                let from = self.ahead(block.get(..place)?, group, trigger)?;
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

    /// If a group is stepped after some statements, returns the earliest position where it can be
    /// stepped instead, if that is useful.
    fn ahead(self, before: &[Stmt], group: GroupId, trigger: Trigger) -> Option<usize> {
        let faults = |message| self.group_faults(group, message, &mut Vec::new());
        if self.machine.yields.is_some() || !self.messages_at(trigger).into_iter().any(faults) {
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
