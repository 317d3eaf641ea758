//! Separates the observations that claims make at a process from the process's own effects.

use evc_ir::slices::filter_effects;
use evc_ir::{ExprKind, MessageId, StmtKind, System, visit};

/// Returns whether `stmt` sends an observation, that is, a message whose index is `declared` or
/// higher.
fn is_observation(stmt: &StmtKind, declared: usize) -> bool {
    matches!(stmt, StmtKind::Send { message: MessageId(id), .. } if *id as usize >= declared)
}

/// Returns a copy of `system` that sends no observations, which are the messages with an index of
/// `declared` or higher.
pub(super) fn without_observations(system: &System, declared: usize) -> System {
    let mut system = system.clone();
    for action in &mut system.machines[system.root.index()].actions {
        action.body = filter_effects(&action.body, &|stmt| !is_observation(stmt, declared));
    }
    system
}

/// Returns a copy of `system` whose only effects are its observations, evaluated as if the event
/// left the state unchanged.
pub(super) fn observations_if_ignored(system: &System, declared: usize) -> System {
    let mut system = system.clone();
    for action in &mut system.machines[system.root.index()].actions {
        action.body = filter_effects(&action.body, &|stmt| is_observation(stmt, declared));
        visit::each_in_action_mut(action, &mut |expr| {
            if let ExprKind::After(var) = expr.kind {
                expr.kind = ExprKind::When(var);
            }
        });
    }
    system
}
