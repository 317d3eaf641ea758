//! Valuations: the values of a process that global invariants read.
//!
//! A process has its valuation as a part of its state. So a restart needs no rule: the initial
//! process has the first values. A step sends the observation of an invariant only if it changes
//! these values, and then without a body. That makes the step visible to the reductions.

use std::sync::Arc;

use evc_claims::GlobalInvariant;
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::{Effects, Fixed, Loc, Send, Value};

/// Global invariants, each with the number of the message that observes its class.
pub(crate) type ObservedInvariants = Vec<(GlobalInvariant, u32)>;

/// The current values at a node, for each global invariant.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Valuation {
    invariants: Fixed<ObservedInvariants>,
    node: Loc,
    values: Vec<Vec<Value>>,
}

impl Valuation {
    /// The valuation of a node before any event.
    pub(crate) fn first(invariants: ObservedInvariants, node: Loc) -> Self {
        let values = invariants.iter().map(|(invariant, _)| invariant.first(node)).collect();
        Self { invariants: Fixed::new(invariants), node, values }
    }

    /// The values that an invariant reads.
    pub(crate) fn of(&self, claim: Claim) -> &[Value] {
        let index = self.invariants.iter().position(|(invariant, _)| invariant.claim == claim);
        &self.values[index.expect("the process observes the invariant")]
    }

    /// Takes the values after an event out of its sends.
    pub(crate) fn update(self: &mut Arc<Self>, fx: &mut Effects<Message>) {
        let mut sends: Vec<_> = fx.drain().collect();
        for at in 0..self.values.len() {
            let (invariant, number) = &self.invariants[at];
            let index = Some(*number);
            let observed = sends.extract_if(.., |send| send.msg.index == index);
            let values = invariant.read(self.node, observed.map(|send| send.msg.body).collect());
            if values != self.values[at] {
                Arc::make_mut(self).values[at] = values;
                let msg = Message { index, body: Value::Unit, authentic: false };
                sends.push(Send { delay_ms: 0, to: self.node, msg });
            }
        }
        sends.into_iter().for_each(|Send { delay_ms, to, msg }| fx.send_after(delay_ms, to, msg));
    }
}
