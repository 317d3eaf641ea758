//! The states at clients: the external locations, at which no process runs.
//!
//! The theory has a process there, too. But when a client gets a message, only the classes that
//! contain the base of that message have values. So a machine whose inputs depend on another state
//! may miss a transition there, and reach a state that no process has.

use evc_hir::{Component, Direction, ExprKind};
use evc_solver::Refusal;

use crate::outline::{Machine, Outline, refusal};
use crate::theory::Theory;
use crate::words::{each_outside_states, each_reached};

/// Whether the lemmas about states hold only if no internal message goes to a client.
///
/// # Errors
/// A state that a lemma is about, and that an output may lead astray at a client.
pub(crate) fn needs_internal_to_nodes(
    outline: &Outline<'_>,
    theory: &Theory,
) -> Result<bool, Refusal> {
    let hir = outline.hir;
    let mut is_needed = false;
    for (machine, is_tracked) in outline.machines.iter().zip(&theory.is_tracked) {
        if !is_tracked || reads_only_messages(outline, machine) {
            continue;
        }
        let mut heard = Vec::new();
        each_reached(hir, machine.class, &mut |part| {
            if let ExprKind::Component(id, Component::Base) = part.kind {
                heard.push(&hir[id]);
            }
        });
        if let Some(output) = heard.iter().find(|it| it.direction == Direction::Output) {
            let reason = format!(
                "at a client that gets `{}`, this state may miss an input: let its inputs depend \
                 only on messages",
                output.name
            );
            return Err(refusal(machine.class.span, reason));
        }
        is_needed |= heard.iter().any(|it| it.direction == Direction::Internal);
    }
    Ok(is_needed)
}

/// Whether the inputs of a machine have values only where the base of a message has one, and read
/// no state.
fn reads_only_messages<'h>(outline: &Outline<'h>, machine: &Machine<'h>) -> bool {
    let mut reads_more = false;
    for (_, input) in machine.transitions {
        each_outside_states(outline.hir, input, &mut |part| {
            reads_more |= match &part.kind {
                ExprKind::State(..) | ExprKind::At(..) | ExprKind::ComposeBags(..) => true,
                ExprKind::Compose(_, inputs, _) => inputs.is_empty(),
                _ => false,
            };
        });
    }
    !reads_more
}
