//! Interns the [tracked](crate::Tracking) messages, and finds how each step changes them.

use evc_runtime::{Loc, Process, Send};

use super::TransitionCache;
use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::MessageId;
use crate::space::addition::Addition;
use crate::space::interned::Pending;

impl<P: Process> TransitionCache<'_, P> {
    /// Returns the tracked messages that are undelivered before any step, sorted.
    pub(super) fn initially_undelivered(&mut self) -> Vec<MessageId> {
        let Some(tracking) = self.system.tracking.clone() else { return Vec::new() };
        let first = tracking.initially_undelivered();
        let mut numbers: Vec<_> =
            first.filter_map(|(to, msg)| self.intern_message_to(to, msg)).collect();
        numbers.sort_unstable();
        numbers
    }

    /// Returns how the tracked undelivered messages change when the node at `loc` handles `msg` and
    /// sends `sends`.
    pub(super) fn tracked_message_changes(
        &mut self,
        loc: Loc,
        msg: &P::Msg,
        sends: &[Send<P::Msg>],
    ) -> Vec<Addition> {
        let Some(form) = self.system.tracking.as_ref().map(|it| it.form.clone()) else {
            return Vec::new();
        };
        let mut changes = Vec::new();
        changes.extend(
            form(msg).and_then(|msg| self.intern_message_to(loc, msg)).map(Addition::received),
        );
        for Send { to, msg, .. } in sends {
            changes.extend(
                form(msg).and_then(|msg| self.intern_message_to(*to, msg)).map(Addition::sent),
            );
        }
        changes
    }

    /// Interns `msg` as a message to `to`, regardless of how it travels, and returns its ID.
    /// Returns `None` if `to` is not a node.
    fn intern_message_to(&mut self, to: Loc, msg: P::Msg) -> Option<MessageId> {
        let flight = Flight::new(to, msg, false, DeliveryConstraint::Free);
        Some(self.intern_input(Pending::Flight(self.node_at(to)?, flight)))
    }

    /// Returns the receiver and the content of a message.
    pub(crate) fn receiver_and_content(&self, message: MessageId) -> (Loc, P::Msg) {
        (self.loc(self.destination(message)), self.message(message))
    }
}
