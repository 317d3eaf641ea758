//! Numbers the [tracked](crate::Tracking) messages, and finds how each step changes them.

use evc_runtime::{Loc, Process, Send};

use super::TransitionCache;
use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::MessageId;
use crate::space::addition::Addition;
use crate::space::interned::Pending;

impl<P: Process> TransitionCache<'_, P> {
    /// Returns the tracked messages that are undelivered before any step, sorted.
    pub(super) fn first_undelivered(&mut self) -> Vec<MessageId> {
        let Some(tracking) = self.system.tracking.clone() else { return Vec::new() };
        let first = tracking.first_undelivered();
        let mut numbers: Vec<_> = first.filter_map(|(to, msg)| self.number_to(to, msg)).collect();
        numbers.sort_unstable();
        numbers
    }

    /// Returns the changes of the undelivered messages if the node at `loc` handles `msg`.
    pub(super) fn traffic(
        &mut self,
        loc: Loc,
        msg: &P::Msg,
        sends: &[Send<P::Msg>],
    ) -> Vec<Addition> {
        let Some(form) = self.system.tracking.as_ref().map(|it| it.form.clone()) else {
            return Vec::new();
        };
        let mut changes = Vec::new();
        changes.extend(form(msg).and_then(|msg| self.number_to(loc, msg)).map(Addition::received));
        for Send { to, msg, .. } in sends {
            changes.extend(form(msg).and_then(|msg| self.number_to(*to, msg)).map(Addition::sent));
        }
        changes
    }

    /// Returns the number of a message to a location, however it travels. Returns `None` if the
    /// location is not a node.
    fn number_to(&mut self, to: Loc, msg: P::Msg) -> Option<MessageId> {
        let flight = Flight::new(to, msg, false, DeliveryConstraint::Free);
        Some(self.intern_input(Pending::Flight(self.node(to)?, flight)))
    }

    /// Returns the receiver and the content of a message.
    pub(crate) fn addressed(&self, message: MessageId) -> (Loc, P::Msg) {
        (self.loc(self.destination(message)), self.message(message))
    }
}
