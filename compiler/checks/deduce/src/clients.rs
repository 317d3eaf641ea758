//! Checks that the theory covers the states at clients, which are external locations without a
//! process.
//!
//! The theory runs a process at clients, too. But when a client receives a message, only the
//! classes that contain the base class of that message produce values. So a state machine whose
//! inputs depend on another state may miss a transition there, and reach a state that no process
//! can reach.
//!
//! A client that signs counts as Byzantine, so it takes no step in the theory. Each output to such
//! a client is a separate proof unit, and an assumption excludes internal messages to it.

use std::collections::BTreeSet;

use evc_hir::{Component, Direction, Expr, ExprKind, Hir, MessageId};
use evc_solver::Refusal;

use crate::outline::{Machine, Outline, refusal};
use crate::theory::Theory;
use crate::words::{each_outside_states, each_reached};

/// Returns whether the claims hold only under the assumption that no internal message goes to a
/// client.
///
/// # Errors
/// Fails if a lemma is about a state machine that may miss an input when a client receives an
/// output.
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
        if let Some(output) = received_messages(hir, machine.class, Direction::Output).first() {
            let reason = format!(
                "at a client that gets `{}`, this state may miss an input: let its inputs depend \
                 only on messages",
                hir[*output].name
            );
            return Err(refusal(machine.class.span, reason));
        }
        is_needed |= !received_messages(hir, machine.class, Direction::Internal).is_empty();
    }
    Ok(is_needed)
}

/// Returns the messages with the given `direction` whose base classes occur in `class`.
pub(crate) fn received_messages<'h>(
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

/// Returns whether the inputs of `machine` read no state, and produce values only when the base
/// class of a message does.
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
