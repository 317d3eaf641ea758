//! The choices of the environment for the messages and nodes that a search has found.

use evc_runtime::{Loc, Process};

use super::{Route, TransitionCache};
use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::{MessageId, NodeId};
use crate::space::interned::Pending;
use crate::space::kind::Kind;
use crate::system::System;

impl<P: Process> TransitionCache<'_, P> {
    /// The system.
    pub(crate) fn system(&self) -> &System<P> {
        &self.system
    }

    /// Whether a node may crash while the budget lasts.
    pub(crate) fn may_crash(&self, node: NodeId) -> bool {
        self.initial_node_state(node).is_some() && self.system.may_crash(self.loc(node))
    }

    /// Whether the network can lose a message.
    pub(crate) fn can_be_lost(&self, pending: MessageId) -> bool {
        self.routes[pending].can_be_lost()
    }

    /// Returns the kind of choice that loses the message `pending`: `Cut` on a lossy link, and
    /// otherwise `Lose`.
    pub(crate) fn loss_kind(&self, pending: MessageId) -> Kind {
        self.routes[pending].loss_kind()
    }

    /// Whether the network cannot lose or duplicate a message, because its node sent it to itself.
    pub(crate) fn is_local(&self, pending: MessageId) -> bool {
        self.routes[pending].is_local
    }

    /// Whether a message stays in flight after it is delivered.
    pub(crate) fn stays_in_flight(&self, pending: MessageId) -> bool {
        let Route { is_local, turn, .. } = self.routes[pending];
        self.system.network.keeps_after_delivery(is_local, turn)
    }

    /// Returns how many copies of the message `pending` can be in flight at once.
    pub(crate) fn max_copies(&self, pending: MessageId) -> u32 {
        let Route { is_local, turn, .. } = self.routes[pending];
        self.system.network.max_copies(is_local, turn)
    }

    /// Returns the constraint on when the message `pending` can be delivered.
    pub(crate) fn delivery_constraint(&self, pending: MessageId) -> DeliveryConstraint {
        self.routes[pending].turn
    }

    /// Returns the sender of the message `pending`, if the message is on a FIFO link.
    pub(crate) fn link_sender(&self, pending: MessageId) -> Option<Loc> {
        self.routes[pending].link_sender()
    }

    /// Interns the message `pending` with the delivery constraint `turn` instead of its own, and
    /// returns the ID.
    pub(crate) fn intern_with_constraint(
        &mut self,
        pending: MessageId,
        turn: DeliveryConstraint,
    ) -> MessageId {
        if self.delivery_constraint(pending) == turn {
            return pending;
        }
        let flight = Flight { turn, ..self.flight(pending).clone() };
        self.intern_input(Pending::Flight(self.destination(pending), flight))
    }

    /// If the message `pending` stays in flight after delivery, interns the form that it then has,
    /// and returns the ID.
    pub(crate) fn intern_delivered_form(&mut self, pending: MessageId) -> Option<MessageId> {
        let turn = self.system.network.turn_after_delivery(self.delivery_constraint(pending));
        self.stays_in_flight(pending).then(|| self.intern_with_constraint(pending, turn))
    }

    /// Returns the ID of the form that the message `pending` has after its first delivery. Returns
    /// `None` if the message does not stay in flight, keeps its form, or has not been delivered in
    /// any state.
    pub(crate) fn find_delivered_form(&self, pending: MessageId) -> Option<MessageId> {
        let turn = self.system.network.turn_after_delivery(self.delivery_constraint(pending));
        if turn == self.delivery_constraint(pending) || !self.stays_in_flight(pending) {
            return None;
        }
        let flight = Flight { turn, ..self.flight(pending).clone() };
        self.pending.find(&Pending::Flight(self.destination(pending), flight))
    }
}
