//! The sends that a program may log after later events: those of the kinds in a mapping's `late`.

use std::collections::BTreeSet;
use std::rc::Rc;

use super::envelope::Envelope;
use crate::model::Kind;

/// The greatest number of sends of one node that wait for their lines. Each entry of a history has
/// a copy of them, so a kind that is never logged would otherwise take quadratic memory.
pub const WAITING_MAX: usize = 256;

/// The late sends of one node.
#[derive(Clone, Default)]
pub struct LateSends {
    /// The sends of events before the latest one that no line has matched yet, the oldest first.
    pub waiting: Vec<Rc<Envelope>>,
    /// The kinds of the sends that a line has logged late.
    pub logged: BTreeSet<Kind>,
    /// The kinds of the sends that have stopped waiting without a line.
    pub abandoned: BTreeSet<Kind>,
    /// Whether a send has stopped waiting because there were too many. A refusal is uncertain then.
    pub has_overflowed: bool,
}

impl LateSends {
    /// Returns the late sends after a further event. `unlogged` are the sends of the previous event
    /// that have no line. A restart ends all waiting, because it empties the program's queues.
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

    /// Notes that a line has logged the waiting send at a position.
    pub fn log(&mut self, position: usize) {
        let sent = self.waiting.remove(position);
        self.logged.insert(kind_of(&sent));
    }

    /// Whether some send of a kind has no line, if the log ends here. `unlogged` are such sends of
    /// the latest event.
    pub fn lacks_line(&self, kind: Kind, unlogged: &[Rc<Envelope>]) -> bool {
        self.abandoned.contains(&kind)
            || self.waiting.iter().chain(unlogged).any(|sent| kind_of(sent) == kind)
    }
}

fn kind_of(sent: &Envelope) -> Kind {
    Kind::of(&sent.message).expect("no process sends the boot message")
}
