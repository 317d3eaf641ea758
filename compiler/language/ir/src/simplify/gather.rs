//! Brings the statements of a [process](crate::processes) together, where that costs nothing.
//!
//! An update moves up to the previous statement of its process, and a definition moves down past
//! code that all messages have in common. Sends and run-time errors keep their order. No update
//! moves before a statement that may fail or that reads the old value.

use std::collections::BTreeSet;
use std::slice;

use super::order::updated_variables;
use crate::expr::{Expr, ExprKind};
use crate::hazards::Hazards;
use crate::processes::{self, is_common_to_all_messages, is_placement, owning_class};
use crate::system::{Action, Stmt, StmtKind, System, VarId};
use crate::{frames, locals, visit};

/// Reorders the actions of the installed machine so that the statements of each process are
/// adjacent, where possible.
pub fn gather_process_statements(system: &mut System) {
    if !processes::has_several_processes(system) {
        return;
    }
    let hazards = &Hazards::analyse(system);
    let gathered = |action| Gathering { system, hazards, action }.gathered_block(&action.body);
    let bodies: Vec<_> = system[system.root].actions.iter().map(gathered).collect();
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for (action, body) in root.actions.iter_mut().zip(bodies) {
        action.body = body;
    }
}

struct Gathering<'a> {
    system: &'a System,
    hazards: &'a Hazards,
    action: &'a Action,
}

impl Gathering<'_> {
    /// Returns `block` reordered so that the statements of each process are adjacent, where
    /// possible.
    fn gathered_block(&self, block: &[Stmt]) -> Vec<Stmt> {
        let mut ordered = Vec::new();
        for stmt in block {
            ordered.insert(ordered.len() - self.distance_to_move_up(stmt, &ordered), stmt);
        }
        let rebuilt = ordered.into_iter().map(|stmt| match &stmt.kind {
            StmtKind::If(test, yes, _) if is_placement(stmt) => Stmt {
                kind: StmtKind::If(test.clone(), self.gathered_block(yes), Vec::new()),
                ..*stmt
            },
            _ => stmt.clone(),
        });
        rebuilt.collect()
    }

    /// Returns how many of the `earlier` statements `stmt` moves up past.
    fn distance_to_move_up(&self, stmt: &Stmt, earlier: &[&Stmt]) -> usize {
        let earlier = earlier.iter().rev().copied();
        if is_common_to_all_messages(stmt) && !is_placement(stmt) {
            let is_definition = |other: &Stmt| matches!(other.kind, StmtKind::Let(..));
            return earlier.take_while(|it| is_definition(it) && self.can_swap(it, stmt)).count();
        }
        let Some(process) = updated_variables(stmt).and_then(|_| owning_class(self.system, stmt))
        else {
            return 0;
        };
        let distance =
            earlier.clone().position(|other| owning_class(self.system, other) == Some(process));
        distance.filter(|it| earlier.take(*it).all(|other| self.can_swap(other, stmt))).unwrap_or(0)
    }

    /// Returns whether `second` can move before `first`: they are independent, and `first` cannot
    /// fail.
    fn can_swap(&self, first: &Stmt, second: &Stmt) -> bool {
        let mut is_bound = frames::tests_group_changed_by(first, second)
            || frames::tests_group_changed_by(second, first);
        locals::bound_in_block(slice::from_ref(first), &mut |id| {
            is_bound |= visit::reads_local(slice::from_ref(second), id);
        });
        visit::each_stmt(slice::from_ref(first), &mut |stmt| {
            is_bound |= self.hazards.may_fault(stmt)
        });
        !is_bound
            && !self.sets_variable_used_by(first, second)
            && !self.sets_variable_used_by(second, first)
    }

    /// Returns whether `setter` sets a variable that `user` sets or reads.
    fn sets_variable_used_by(&self, setter: &Stmt, user: &Stmt) -> bool {
        let used = self.variables_used_in(slice::from_ref(user));
        let mut found = false;
        visit::each_stmt(slice::from_ref(setter), &mut |stmt| {
            found |= matches!(&stmt.kind, StmtKind::Set(var, _) if used.contains(var));
        });
        found
    }

    /// Returns the state variables that `block` sets or reads, including reads through locals that
    /// are bound to their components.
    fn variables_used_in(&self, block: &[Stmt]) -> BTreeSet<VarId> {
        let mut found = BTreeSet::new();
        visit::each_stmt(block, &mut |stmt| {
            if let StmtKind::Set(var, _) = stmt.kind {
                found.insert(var);
            }
        });
        visit::each_expr(block, &mut |part| {
            if let ExprKind::When(var) | ExprKind::After(var) = part.kind {
                found.insert(var);
            }
        });
        for stmt in &self.action.body {
            if let StmtKind::Let(pat, Expr { kind: ExprKind::When(var), .. }) = &stmt.kind {
                visit::each_bound_local(pat, &mut |id| {
                    found.extend(visit::reads_local(block, id).then_some(*var))
                });
            }
        }
        found
    }
}
