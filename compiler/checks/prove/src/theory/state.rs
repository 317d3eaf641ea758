//! Symbolic global states, and the steps between them.

use std::collections::BTreeMap;

use evc_ir::{MachineId, MessageId};

use crate::logic::term::Term;
use crate::symbolic::effects::Send;
use crate::symbolic::instances::Instances;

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
    /// The predicate that a location has had an event.
    pub(crate) begun: String,
    /// For each state variable, the function from a location to its value.
    pub(crate) variables: Vec<String>,
    /// The ghost state: for each variable of a refined specification, if there is one, the function
    /// from a location to its value.
    pub(crate) refined: Vec<String>,
    /// The instances of the spawned machines; none if the theory does not model them.
    pub(crate) instances: BTreeMap<MachineId, Instances>,
    /// For each declared message, the predicate that it was sent to a given location with a given
    /// body.
    pub(crate) sent: Vec<String>,
    /// For each observed class, the predicate that it has produced a given value at a given
    /// location.
    pub(crate) observed: Vec<String>,
    /// For each observed class, the predicate that it has a given value at a given location while
    /// no message is received; `None` if it never has such a value.
    pub(crate) current: Vec<Option<String>>,
    /// For each observed class, the function from a location to its current value, if it always has
    /// exactly one.
    pub(crate) values: Vec<Option<String>>,
}

impl GlobalState {
    pub(crate) fn variable_at(&self, index: usize, loc: &Term) -> Term {
        Term::apply(&self.variables[index], [loc])
    }

    /// Returns the formula that `message` has been sent to `to` with this `body`.
    pub(crate) fn was_sent(&self, message: MessageId, to: &Term, body: &Term) -> Term {
        Term::apply(&self.sent[message.index()], [to, body])
    }

    /// Returns the formula that the location `loc` has had an event.
    pub(crate) fn has_begun(&self, loc: &Term) -> Term {
        Term::apply(&self.begun, [loc])
    }

    /// Returns the formula that the event with the index `event` has happened.
    pub(crate) fn has_happened(&self, event: &Term) -> Term {
        Term::int(0).at_most(event).and(&event.less(&self.events))
    }

    /// Returns whether `class` has values while no message is received, as a `State` does.
    pub(crate) fn has_current_value(&self, class: usize) -> bool {
        self.current[class].is_some()
    }

    /// Returns the formula that `class` has `value` at `loc` while no message is received.
    pub(crate) fn current_value_formula(&self, class: usize, loc: &Term, value: &Term) -> Term {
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
    /// The formula that fixes the location of the step's event, and the values of the classes at
    /// that event.
    pub(crate) event: Term,
    /// A formula that constrains nothing, but mentions the values of the classes at its event.
    /// Without these ground terms, the solver does not try the event as a witness.
    pub(crate) values: Term,
    /// The values that the observed classes produce at the step.
    pub(crate) observations: Vec<Send>,
    /// The messages that the step is known to send.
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
