//! The compiled form of a system.

use std::collections::BTreeMap;

use evc_ir::Pat;
use evc_runtime::dynamic::Message;
use evc_runtime::{Header, Value};

use super::Code;
use super::plan::Plan;
use crate::stored::Stored;

/// A compiled system with the values of its parameters.
pub(crate) struct Compiled {
    pub params: Vec<Value>,
    /// The parameters for code whose values may be [open](super::open). Their functions reject open
    /// arguments.
    pub guarded: Vec<Value>,
    /// The header of each declared message.
    pub headers: Vec<Header>,
    /// The declared messages by their headers.
    pub by_header: BTreeMap<Header, u32>,
    pub functions: Vec<Function>,
    pub kinds: Vec<Kind>,
    /// The machine that is installed at locations.
    pub root: usize,
    /// Whether any action tests for the first event.
    pub asks_first: bool,
    /// How states are stored, if they are.
    pub stored: Option<Stored>,
    /// The actions of the root machine, divided into slices whose results a search can cache.
    pub plan: Option<Plan>,
}

/// A function.
pub(crate) struct Function {
    pub locals: usize,
    pub body: Code<Value>,
}

/// A kind of machine.
pub(crate) struct Kind {
    pub name: String,
    /// The number of locals in its placement and initial values.
    pub locals: usize,
    pub placement: Code<bool>,
    /// The names of its variables, with the initial values of those that are not arguments.
    pub vars: Vec<(String, Option<Code<Value>>)>,
    pub groups: Vec<GroupKind>,
    /// The action for each declared message.
    pub actions: Vec<Option<Action>>,
    /// The action for any other message.
    pub other: Option<Action>,
    /// The code that offers actions between events.
    pub offers: Option<Action>,
}

/// A group of machines.
pub(crate) struct GroupKind {
    pub name: String,
    /// The kinds of machines in it.
    pub kinds: Vec<usize>,
    /// The indexes by which machines are looked up: each has a kind, and the arguments that form
    /// the key.
    pub indexes: Vec<(usize, Vec<usize>)>,
}

/// The compiled form of an action.
pub(crate) struct Action {
    pub pattern: Pat,
    /// The number of its locals.
    pub locals: usize,
    pub guard: Option<Code<bool>>,
    /// A necessary condition for any effect: these arguments equal these values.
    pub key: Option<(Vec<usize>, Vec<Code<Value>>)>,
    /// Whether it has an effect only at the first event of its machine.
    pub only_begins: bool,
    pub body: Code<()>,
}

impl Kind {
    /// Returns the action that handles `message`: its own action if there is one, and otherwise the
    /// action for any other message.
    pub fn action_for(&self, message: &Message) -> Option<&Action> {
        let action = message.index.and_then(|index| self.actions.get(index as usize)?.as_ref());
        action.or(self.other.as_ref())
    }
}

impl Compiled {
    /// Returns the kind of machine with this `index`.
    pub fn kind(&self, index: usize) -> &Kind {
        self.kinds.get(index).expect("verified IR names machines of its own")
    }

    /// Converts a message value to the form that machines receive, in which the header is replaced
    /// by its index.
    pub fn to_received_message(&self, message: &evc_runtime::value::Msg) -> Message {
        let index = self.by_header.get(&message.header).copied();
        Message { index, body: message.body.clone(), authentic: message.authentic }
    }
}

impl std::fmt::Debug for Compiled {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Compiled").finish_non_exhaustive()
    }
}
