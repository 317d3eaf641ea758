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
    /// Its fault, if it has one. It has no effect then.
    pub fault: Option<Rc<Fault>>,
}

/// A process in one state. Entries share it as long as their events stutter.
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

/// The state of a node, with all that is needed to explain its next line.
#[derive(Clone)]
pub struct NodeState {
    /// The process before its latest event.
    pub before: Rc<Snapshot>,
    pub after: Rc<Snapshot>,
    /// The parts of its state whose new values a line has shown since its latest event: the index
    /// of a variable, and a path of components. Their old values no longer fit.
    pub shown: BTreeSet<(usize, Vec<usize>)>,
    /// The sends of its latest event that no line has matched yet.
    pub unlogged: Vec<Rc<Envelope>>,
    /// The sends of earlier events that lines may still match.
    pub late: LateSends,
    /// Its incarnation: the number of restarts in which it has lost its state.
    pub incarnation: u32,
    /// The actions that have faulted in this state. The node no longer offers them in this state.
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
    /// The messages that its event has sent.
    pub fn sent(&self) -> &[Rc<Envelope>] {
        self.event.as_ref().map_or(&[], |event| &event.sent)
    }

    /// The message that it receives, if that comes from another event or from the configuration.
    pub fn received(&self) -> Option<&Rc<Envelope>> {
        match &self.event.as_ref()?.trigger {
            Trigger::Receipt(envelope) => Some(envelope),
            _ => None,
        }
    }

    /// The fault of its event, if that handles a message or an action.
    pub fn fault(&self) -> Option<&Fault> {
        self.event.as_ref().filter(|event| event.trigger.message().is_some())?.fault.as_deref()
    }

    /// The cause of its event, if that is inferred.
    pub fn inferred(&self) -> Option<&Trigger> {
        let trigger = &self.event.as_ref().filter(|_| self.line.is_none())?.trigger;
        trigger.message().map(|_| trigger)
    }
}
