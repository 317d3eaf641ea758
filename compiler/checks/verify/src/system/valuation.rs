//! Valuations: the values of a process that global invariants read.
//!
//! A process has its valuation as part of its state, so a restart needs no special rule: the
//! initial process has the initial values. A step sends the observation of an invariant only if it
//! changes these values, and then without a body. That makes the step visible to the reductions.

use std::sync::Arc;

use evc_claims::GlobalInvariant;
use evc_interp::Message;
use evc_reference::{Claim, NodeValues};
use evc_runtime::{Effects, Fixed, Loc, Send, Value};

/// Global invariants, each with the index of the message that observes its first class. Its other
/// classes have the following indices.
pub(crate) type ObservedInvariants = Vec<(GlobalInvariant, u32)>;

/// Assigns consecutive message indices, starting at `first`, to the classes of `invariants`.
pub(crate) fn number_invariants<'i>(
    first: usize,
    invariants: impl Iterator<Item = &'i GlobalInvariant>,
) -> ObservedInvariants {
    let mut next = first;
    let mut numbered = Vec::new();
    for invariant in invariants {
        numbered.push((invariant.clone(), next as u32));
        next += invariant.observed.len();
    }
    numbered
}

/// The current values at a node, for each global invariant.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Valuation {
    invariants: Fixed<ObservedInvariants>,
    node: Loc,
    values: Vec<NodeValues>,
}

impl Valuation {
    /// The valuation of a node before any event.
    pub(crate) fn initial(invariants: ObservedInvariants, node: Loc) -> Self {
        let values =
            invariants.iter().map(|(invariant, _)| invariant.initial_values(node)).collect();
        Self { invariants: Fixed::new(invariants), node, values }
    }

    /// Returns the values that the invariant `claim` reads at this node.
    pub(crate) fn values_for(&self, claim: Claim) -> &[Vec<Value>] {
        let index = self.invariants.iter().position(|(invariant, _)| invariant.claim == claim);
        &self.values[index.expect("the process observes the invariant")]
    }

    /// Updates the valuation from the observations in `fx` and removes them. For each class whose
    /// values have changed, sends an observation without a body instead.
    pub(crate) fn update(self: &mut Arc<Self>, fx: &mut Effects<Message>) {
        for number in self.take_values(fx) {
            fx.send(
                self.node,
                Message { index: Some(number), body: Value::Unit, authentic: false },
            );
        }
    }

    /// Updates the valuation from the observations in `fx` and removes them. Returns the message
    /// indices of the observations whose values have changed.
    pub(crate) fn take_values(self: &mut Arc<Self>, fx: &mut Effects<Message>) -> Vec<u32> {
        let mut changed = Vec::new();
        let mut sends: Vec<_> = fx.drain().collect();
        for at in 0..self.values.len() {
            for binder in 0..self.values[at].len() {
                let (invariant, first_number) = &self.invariants[at];
                let number = first_number + binder as u32;
                let observed = sends.extract_if(.., |send| send.msg.index == Some(number));
                let observed = observed.map(|send| send.msg.body).collect();
                let values = invariant.project_values(binder, self.node, observed);
                if values != self.values[at][binder] {
                    Arc::make_mut(self).values[at][binder] = values;
                    changed.push(number);
                }
            }
        }
        for Send { delay_ms, to, msg } in sends {
            fx.send_after(delay_ms, to, msg);
        }
        changed
    }
}
