//! The elements of the history of a node.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use evc_interp::{Machine, Message};
use evc_runtime::Fault;
use evc_runtime::trace::Recovery;

use super::envelope::{Envelope, fingerprint};
use super::late::LateSends;
use crate::line::Line;

/// The cause of an event.
#[derive(Clone)]
pub enum Trigger {
    Boot,
    Receipt(Rc<Envelope>),
    /// A message from outside.
    Input(Message),
    Action(Message),
    Restart(Recovery),
}

impl Trigger {
    /// The message that the node handles, if there is one.
    pub fn message(&self) -> Option<&Message> {
        match self {
            Self::Receipt(envelope) => Some(&envelope.message),
            Self::Input(message) | Self::Action(message) => Some(message),
            Self::Boot | Self::Restart(_) => None,
        }
    }
}

/// An event, with the messages that it has sent.
#[derive(Clone)]
pub struct Event {
    pub trigger: Trigger,
    pub sent: Vec<Rc<Envelope>>,
    /// The run-time error of the event, if any. An event that fails has no effect.
    pub fault: Option<Rc<Fault>>,
}

/// A snapshot of a process. Consecutive entries share it while their events leave the state
/// unchanged.
pub struct Snapshot {
    /// The process; `None` at a node without one.
    pub machine: Option<Machine>,
    fingerprint: OnceCell<u64>,
}

impl Snapshot {
    pub fn new(machine: Option<Machine>) -> Rc<Self> {
        Rc::new(Self { machine, fingerprint: OnceCell::new() })
    }

    fn fingerprint(&self) -> u64 {
        *self.fingerprint.get_or_init(|| fingerprint(&self.machine))
    }
}

/// The state of a node, with everything that is needed to explain its next log line.
#[derive(Clone)]
pub struct NodeState {
    /// The process before its latest event.
    pub before: Rc<Snapshot>,
    pub after: Rc<Snapshot>,
    /// The parts of the state whose new values a line has logged since the latest event, each as a
    /// variable index and a path of components. Later lines may not match their old values.
    pub shown: BTreeSet<(usize, Vec<usize>)>,
    /// The sends of its latest event that no line has matched yet.
    pub unlogged: Vec<Rc<Envelope>>,
    /// The sends of earlier events that lines may still match.
    pub late: LateSends,
    /// The number of restarts in which the node has lost its state.
    pub incarnation: u32,
    /// The actions that have failed at run time in this state. The node no longer offers them in
    /// this state.
    pub faulted: Vec<Message>,
}

impl Hash for NodeState {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (self.before.fingerprint(), self.after.fingerprint(), self.incarnation, &self.faulted)
            .hash(hasher);
        (&self.shown, self.unlogged.len()).hash(hasher);
        for sent in self.unlogged.iter().chain(&self.late.waiting) {
            sent.fingerprint().hash(hasher);
        }
    }
}

/// A line, an event, or both, with the state of the node afterwards.
#[derive(Clone)]
pub struct Entry {
    pub line: Option<Rc<Line>>,
    pub event: Option<Event>,
    pub state: NodeState,
}

impl Entry {
    /// Returns the messages that the entry's event has sent.
    pub fn sent(&self) -> &[Rc<Envelope>] {
        self.event.as_ref().map_or(&[], |event| &event.sent)
    }

    /// Returns the message that the entry's event receives, if another event sent it or the
    /// configuration lists it as initially in flight.
    pub fn received(&self) -> Option<&Rc<Envelope>> {
        match &self.event.as_ref()?.trigger {
            Trigger::Receipt(envelope) => Some(envelope),
            _ => None,
        }
    }

    /// Returns the run-time error of the entry's event, if the event handles a message or an action
    /// and fails.
    pub fn fault(&self) -> Option<&Fault> {
        self.event.as_ref().filter(|event| event.trigger.message().is_some())?.fault.as_deref()
    }

    /// Returns the trigger of the entry's event, if the event handles a message or an action and
    /// has no log line.
    pub fn inferred_trigger(&self) -> Option<&Trigger> {
        if self.line.is_some() {
            return None;
        }
        let trigger = &self.event.as_ref()?.trigger;
        trigger.message().map(|_| trigger)
    }
}
