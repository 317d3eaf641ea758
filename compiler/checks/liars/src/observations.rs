//! The observations of claims at a process, apart from its effects.

use evc_ir::slices::with_effects;
use evc_ir::{ExprKind, MessageId, StmtKind, System, visit};

fn is_observation(stmt: &StmtKind, declared: usize) -> bool {
    matches!(stmt, StmtKind::Send { message: MessageId(id), .. } if *id as usize >= declared)
}

/// The system without observations, which are the messages numbered `declared` or higher.
pub(super) fn without(system: &System, declared: usize) -> System {
    let mut system = system.clone();
    for action in &mut system.machines[system.root.index()].actions {
        action.body = with_effects(&action.body, &|stmt| !is_observation(stmt, declared));
    }
    system
}

/// The observations at an event that leaves the state as it is.
pub(super) fn of_ignored(system: &System, declared: usize) -> System {
    let mut system = system.clone();
    for action in &mut system.machines[system.root.index()].actions {
        action.body = with_effects(&action.body, &|stmt| is_observation(stmt, declared));
        visit::each_in_action_mut(action, &mut |expr| {
            if let ExprKind::After(var) = expr.kind {
                expr.kind = ExprKind::When(var);
            }
        });
    }
    system
}
