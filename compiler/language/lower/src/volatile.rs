//! Refuses volatile state inside `Local`, whose machines get no restart.
//!
//! The check reads the machines and not the text, so no function or include can hide the state.

use evc_base::{Diagnostic, Span, codes};
use evc_ir::{StateVar, StmtKind, System, storage, visit};

/// The volatile variables at simulated locations, in a system that is not simplified yet.
pub(crate) fn inside_local(system: &System) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    for action in system.machines.iter().flat_map(|machine| &machine.actions) {
        visit::each_stmt(&action.body, &mut |stmt| {
            let StmtKind::Spawn { machine, at: Some(_), .. } = stmt.kind else { return };
            let inside = storage::kinds(system, machine).into_iter();
            for var in inside.flat_map(|id| &system[id].vars).filter(|var| var.is_volatile) {
                let refusal = refusal(stmt.span, var);
                if !found.contains(&refusal) {
                    found.push(refusal);
                }
            }
        });
    }
    found
}

fn refusal(class: Span, StateVar { name, .. }: &StateVar) -> Diagnostic {
    let title = format!("a restart cannot reset `{name}` inside `Local`");
    Diagnostic::error(codes::BAD_VOLATILE, class, title)
        .here("this class gets only the wrapped messages")
        .expected("a class without volatile state", format!("the volatile state `{name}`"))
        .help(format!("remove `{name}` from `volatile`"))
}
