//! Rejects volatile state inside `Local`, whose machines never receive a restart.
//!
//! The check reads the machines rather than the source, so no function or include can hide the
//! state.

use evc_base::{Diagnostic, Span, codes};
use evc_ir::{StateVar, StmtKind, System, storage, visit};

/// Returns an error for each volatile variable at a simulated location. `system` must not be
/// simplified yet.
pub(crate) fn check_volatile_in_local(system: &System) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for action in system.machines.iter().flat_map(|machine| &machine.actions) {
        visit::each_stmt(&action.body, &mut |stmt| {
            let StmtKind::Spawn { machine, at: Some(_), .. } = stmt.kind else { return };
            let inside = storage::reachable_machines(system, machine).into_iter();
            for var in inside.flat_map(|id| &system[id].vars).filter(|var| var.is_volatile) {
                let refusal = volatile_in_local_error(stmt.span, var);
                if !found.contains(&refusal) {
                    found.push(refusal);
                }
            }
        });
    }
    found
}

/// Returns the error for a volatile variable in the `Local` class at `class`.
fn volatile_in_local_error(class: Span, StateVar { name, .. }: &StateVar) -> Diagnostic {
    let title = format!("a restart cannot reset `{name}` inside `Local`");
    Diagnostic::error(codes::BAD_VOLATILE, class, title)
        .here("this class gets only the wrapped messages")
        .expected("a class without volatile state", format!("the volatile state `{name}`"))
        .help(format!("remove `{name}` from `volatile`"))
}
