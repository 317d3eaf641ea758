//! The states at clients: the external locations, at which no process runs.
//!
//! The theory has a process there, too. But when a client gets a message, only the classes that
//! contain the base of that message have values. So a machine whose inputs depend on another state
//! may miss a transition there, and reach a state that no process has.
//!
//! A client that signs counts as a liar, so it takes no step in the theory. Each output to it has a
//! unit of its own, and an assumption excludes internal messages.

use std::collections::BTreeSet;

use evc_hir::{Component, Direction, Expr, ExprKind, Hir, MessageId};
use evc_solver::Refusal;

use crate::outline::{Machine, Outline, refusal};
use crate::theory::Theory;
use crate::words::{each_outside_states, each_reached};

/// Whether the claims hold only if no internal message goes to a client.
///
/// # Errors
/// A state that a lemma is about, and that an output may lead astray at a client.
pub(crate) fn needs_internal_to_nodes(
    outline: &Outline<'_>,
    theory: &Theory,
) -> Result<bool, Refusal> {
    let hir = outline.hir;
    let mut is_needed = theory.has_signatures()
        && hir.messages.iter().any(|it| it.direction == Direction::Internal);
    for (machine, is_tracked) in outline.machines.iter().zip(&theory.is_tracked) {
        if !is_tracked || reads_only_messages(outline, machine) {
            continue;
        }
        if let Some(output) = heard(hir, machine.class, Direction::Output).first() {
            let reason = format!(
                "at a client that gets `{}`, this state may miss an input: let its inputs depend \
                 only on messages",
                hir[*output].name
            );
            return Err(refusal(machine.class.span, reason));
        }
        is_needed |= !heard(hir, machine.class, Direction::Internal).is_empty();
    }
    Ok(is_needed)
}

/// The messages of a direction whose bases a class contains.
pub(crate) fn heard<'h>(
    hir: &'h Hir,
    class: &'h Expr,
    direction: Direction,
) -> BTreeSet<MessageId> {
    let mut messages = BTreeSet::new();
    each_reached(hir, class, &mut |part| {
        if let ExprKind::Component(id, Component::Base) = part.kind
            && hir[id].direction == direction
        {
            messages.insert(id);
        }
    });
    messages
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
