//! Tracks the sends that a program may log after later events. The mapping's key `late` lists their
//! kinds.

use std::collections::BTreeSet;
use std::rc::Rc;

use super::envelope::Envelope;
use crate::model::Kind;

/// The maximum number of a node's sends that may be waiting to be logged. Each history entry has a
/// copy of them, so a kind that is never logged would otherwise take quadratic memory.
pub const WAITING_MAX: usize = 256;

/// The sends of one node that may be logged after later events.
#[derive(Clone, Default)]
pub struct LateSends {
    /// The sends of events before the latest one that no line has matched yet, the oldest first.
    pub waiting: Vec<Rc<Envelope>>,
    /// The kinds of the sends that a line has logged late.
    pub logged: BTreeSet<Kind>,
    /// The kinds of the sends that were dropped from `waiting` without being logged.
    pub abandoned: BTreeSet<Kind>,
    /// Whether a send was dropped because too many were waiting. A rejection of the log is then
    /// inconclusive.
    pub has_overflowed: bool,
}

impl LateSends {
    /// Returns the late sends after one more event. `unlogged` holds the previous event's sends
    /// that no line has matched. A restart drops all waiting sends, because it empties the
    /// program's queues.
    pub fn after_event(
        &self,
        unlogged: &[Rc<Envelope>],
        late_kinds: &BTreeSet<Kind>,
        is_restart: bool,
    ) -> Self {
        let mut next = self.clone();
        let is_late = |sent: &&Rc<Envelope>| late_kinds.contains(&kind_of(sent));
        next.waiting.extend(unlogged.iter().filter(is_late).cloned());
        next.has_overflowed |= !is_restart && next.waiting.len() > WAITING_MAX;
        let kept = if is_restart { 0 } else { WAITING_MAX };
        let excess = next.waiting.len().saturating_sub(kept);
        next.abandoned.extend(next.waiting.drain(..excess).map(|sent| kind_of(&sent)));
        next
    }

    /// Records that a line has logged the waiting send at `position`.
    pub fn mark_logged(&mut self, position: usize) {
        let sent = self.waiting.remove(position);
        self.logged.insert(kind_of(&sent));
    }

    /// Returns whether some send of `kind` would remain unlogged if the log ended here. `unlogged`
    /// holds the unlogged sends of the latest event.
    pub fn has_unlogged_send(&self, kind: Kind, unlogged: &[Rc<Envelope>]) -> bool {
        self.abandoned.contains(&kind)
            || self.waiting.iter().chain(unlogged).any(|sent| kind_of(sent) == kind)
    }
}

fn kind_of(sent: &Envelope) -> Kind {
    Kind::of(&sent.message).expect("no process sends the boot message")
}
