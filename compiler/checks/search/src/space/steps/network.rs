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
        self.fresh(node).is_some() && self.system.may_crash(self.loc(node))
    }

    /// Whether the network can lose a message.
    pub(crate) fn can_be_lost(&self, pending: MessageId) -> bool {
        self.routes[pending].can_be_lost()
    }

    /// The kind of the choice that loses a message.
    pub(crate) fn loss(&self, pending: MessageId) -> Kind {
        self.routes[pending].loss()
    }

    /// Whether the network cannot lose or duplicate a message, because its node sent it to itself.
    pub(crate) fn is_local(&self, pending: MessageId) -> bool {
        self.routes[pending].is_local
    }

    /// Whether a message stays in flight after it is delivered.
    pub(crate) fn keeps(&self, pending: MessageId) -> bool {
        let Route { is_local, turn, .. } = self.routes[pending];
        self.system.network.keeps_such(is_local, turn)
    }

    /// The maximum number of messages in flight that are equal to this one.
    pub(crate) fn copies(&self, pending: MessageId) -> u32 {
        let Route { is_local, turn, .. } = self.routes[pending];
        self.system.network.copies_of(is_local, turn)
    }

    /// When a message can be delivered.
    pub(crate) fn turn(&self, pending: MessageId) -> DeliveryConstraint {
        self.routes[pending].turn
    }

    /// The sender of a message on a FIFO link.
    pub(crate) fn link(&self, pending: MessageId) -> Option<Loc> {
        self.routes[pending].link()
    }

    /// The number of the same message with another delivery constraint.
    pub(crate) fn with_turn(&mut self, pending: MessageId, turn: DeliveryConstraint) -> MessageId {
        if self.turn(pending) == turn {
            return pending;
        }
        let flight = Flight { turn, ..self.flight(pending).clone() };
        self.intern_input(Pending::Flight(self.destination(pending), flight))
    }

    /// The number of a message after its delivery, if it stays in flight.
    pub(crate) fn delivered(&mut self, pending: MessageId) -> Option<MessageId> {
        let turn = self.system.network.turn_after_delivery(self.turn(pending));
        self.keeps(pending).then(|| self.with_turn(pending, turn))
    }

    /// The number of the same message after its first delivery, if it stays in flight and has been
    /// delivered in some state.
    pub(crate) fn again(&self, pending: MessageId) -> Option<MessageId> {
        let turn = self.system.network.turn_after_delivery(self.turn(pending));
        if turn == self.turn(pending) || !self.keeps(pending) {
            return None;
        }
        let flight = Flight { turn, ..self.flight(pending).clone() };
        self.pending.find(&Pending::Flight(self.destination(pending), flight))
    }
}
