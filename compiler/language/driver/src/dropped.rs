//! Warns about processes whose state the compiled program does not keep.

use evc_base::{Diagnostic, codes};
use evc_hir::ty::{Con, View};
use evc_hir::{DefKind, ExprKind, Hir};
use evc_ir::System;

/// Returns a warning for each process of `main` whose state changes but is optimised away in
/// `system`, because no message and no action depends on it. A process whose state a claim reads is
/// exempt, since it may exist only for that claim.
pub(crate) fn warn_of_dropped_state(hir: &Hir, system: &System) -> Vec<Diagnostic> {
    let properties = hir.properties.iter().map(|property| &property.body);
    let guarantees = hir.guarantees.iter().map(|guarantee| &guarantee.proposition);
    let claimed = hir.definitions_used_by(properties.chain(guarantees));
    let running = hir.definitions_used_by(&hir.main);
    let mut found = Vec::new();
    for process in running.iter().map(|id| &hir[*id]) {
        if process.kind != DefKind::Process
            || process.include.is_some()
            || !hir.refinements.is_empty()
        {
            continue;
        }
        // The state classes of a process share the source location of its name.
        let memory = hir
            .defs
            .iter()
            .find(|def| def.kind == DefKind::ProcessState && def.span == process.span);
        let (state, _) = memory.expect("a process has a memory").body.strip_lambdas();
        let changes = matches!(&state.kind, ExprKind::State(_, _, pairs, _) if !pairs.is_empty())
            && !matches!(hir.types.view(hir.value_type(state)), View::Con(Con::Unit, _));
        let mut variables = system.machines.iter().flat_map(|machine| &machine.vars);
        let is_kept = variables.any(|variable| {
            variable.span.file == state.span.file && state.span.to(variable.span) == state.span
        });
        let is_claimed = claimed
            .iter()
            .any(|id| hir[*id].span == process.span && hir[*id].kind == DefKind::ProcessState);
        if changes && !is_kept && !is_claimed {
            let title = format!("the state of `{}` is not kept", process.name);
            found.push(
                Diagnostic::warning(codes::DROPPED_STATE, process.span, title)
                    .here("no message and no action depends on it")
                    .help("add a handler that sends a part of the state, or remove the state"),
            );
        }
    }
    found
}
