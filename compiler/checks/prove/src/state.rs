//! Symbolic global states, and the steps between them.

use std::collections::BTreeMap;

use evc_ir::{MachineId, MessageId};

use crate::effects::Send;
use crate::instances::Instances;
use crate::term::Term;

/// The identity of a symbolic global state.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum When {
    Start,
    /// The pre-state: an arbitrary state.
    Before,
    /// The post-state of the step with this index.
    After(usize),
}

/// A global state: the symbols for the state of the whole system.
#[derive(Clone)]
pub(crate) struct GlobalState {
    pub(crate) when: When,
    /// The number of events so far.
    pub(crate) events: Term,
    /// Whether a location has had an event.
    pub(crate) begun: String,
    /// For each state variable, its value at a location.
    pub(crate) variables: Vec<String>,
    /// The ghost state: the same for the variables of a refined specification, if there is one.
    pub(crate) refined: Vec<String>,
    /// The instances of the spawned machines; none if the theory does not model them.
    pub(crate) instances: BTreeMap<MachineId, Instances>,
    /// For each declared message, whether it was sent to a location with a body.
    pub(crate) sent: Vec<String>,
    /// For each observed class, whether it has produced a value at a location.
    pub(crate) observed: Vec<String>,
    /// For each observed class, whether it has a value at a location while no message is received;
    /// `None` if it never has.
    pub(crate) current: Vec<Option<String>>,
    /// For each observed class, that value, if it always has exactly one.
    pub(crate) values: Vec<Option<String>>,
}

impl GlobalState {
    pub(crate) fn variable(&self, index: usize, loc: &Term) -> Term {
        Term::apply(&self.variables[index], [loc])
    }

    pub(crate) fn sent(&self, message: MessageId, to: &Term, body: &Term) -> Term {
        Term::apply(&self.sent[message.index()], [to, body])
    }

    pub(crate) fn has_begun(&self, loc: &Term) -> Term {
        Term::apply(&self.begun, [loc])
    }

    /// Whether the event with a number has happened.
    pub(crate) fn has_happened(&self, event: &Term) -> Term {
        Term::int(0).at_most(event).and(&event.less(&self.events))
    }

    /// Whether a class has values while no message is received, as a `State` has.
    pub(crate) fn has_current_value(&self, class: usize) -> bool {
        self.current[class].is_some()
    }

    /// Whether a class has a value at a location while no message is received.
    pub(crate) fn current(&self, class: usize, loc: &Term, value: &Term) -> Term {
        match &self.current[class] {
            Some(symbol) => Term::apply(symbol, [loc, value]),
            None => Term::new(false),
        }
    }
}

/// The receipt of one kind of message by any process or client.
pub(crate) struct Step {
    /// The message; `None` for the boot message.
    pub(crate) message: Option<MessageId>,
    /// Whether the receiver may be a client.
    pub(crate) may_be_at_client: bool,
    pub(crate) loc: Term,
    pub(crate) body: Option<Term>,
    /// The condition under which it can happen.
    pub(crate) guard: Term,
    /// The formula that fixes the location of its event, and the values of the classes there.
    pub(crate) event: Term,
    /// A formula that constrains nothing, but mentions the values of the classes at its event.
    /// Without these ground terms, the solver does not try the event as a witness.
    pub(crate) values: Term,
    /// The observations of classes that it makes.
    pub(crate) observations: Vec<Send>,
    /// The messages that it is known to send.
    pub(crate) sends: Vec<Send>,
    pub(crate) after: GlobalState,
}

/// The transition relation, with the initial state.
pub(crate) struct Transitions {
    pub(crate) start: GlobalState,
    /// The pre-state, which is arbitrary.
    pub(crate) before: GlobalState,
    /// The steps from that state.
    pub(crate) steps: Vec<Step>,
}
