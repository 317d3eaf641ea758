//! The processes to which liars send messages.
//!
//! If a process does the same with two messages, whatever its state is, and claims observe the
//! same, it makes no difference which of them a liar sends.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use evc_deployment::{Deployment, DeploymentError, machines};
use evc_interp::{Memoized, Message, Reaction, Response, Responses};
use evc_ir::{MessageId, System};
use evc_runtime::{Loc, Value};
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::observations;

/// Processes with everything that claims need to know.
pub(super) struct Listeners<'a> {
    /// The processes without the observations of claims.
    nodes: Vec<(Loc, Memoized)>,
    /// The messages about which claims can say something although a process ignores them.
    told: BTreeSet<usize>,
    /// The responses of the processes, with the observations.
    responses: Responses<'a>,
    /// The different responses of each node, numbered.
    numbers: RefCell<BTreeMap<(Loc, Response), usize>>,
    /// The numbers of the responses to messages.
    answers: RefCell<Answers>,
}

/// For each message to a node, the number of its response; `None` if it is not known.
/// Certificates differ only deep inside, so one hash is faster than many comparisons.
type Answers = IndexMap<(Loc, Message), Option<usize>, FixedState>;

impl<'a> Listeners<'a> {
    /// The processes of a specification that was lowered with the observations of claims; `None` if
    /// it is not known what the processes ignore.
    pub fn new(
        deployment: &'a Deployment,
        system: &System,
    ) -> Result<Option<Self>, DeploymentError> {
        let declared = deployment.analysis.hir.messages.len();
        // An observed class may have no initial state, which only concerns the claims that read it.
        let program = deployment.program(&observations::without(system, declared));
        let installed =
            program.and_then(|program| machines(&program, deployment.config.internal()));
        let Ok(installed) = installed else { return Ok(None) };
        let mut nodes = Vec::new();
        for (loc, machine) in installed {
            let Some(machine) = machine.as_ref().and_then(Memoized::new) else { return Ok(None) };
            nodes.push((loc, machine));
        }
        let program = deployment.program(system)?;
        let sources = &deployment.analysis.sources;
        let watching =
            Responses::new(&program, observations::of_ignored(system, declared), sources);
        let is_told = |index: &usize| {
            nodes.iter().any(|(loc, _)| watching.look_at(*loc, MessageId(*index as u32)))
        };
        let told = (0..declared).filter(is_told).collect();
        let responses = Responses::new(&program, system.clone(), sources);
        let numbers = RefCell::default();
        let answers = RefCell::default();
        Ok(Some(Self { nodes, told, responses, numbers, answers }))
    }

    /// A number for what a process does with a message in any state, which is the same for messages
    /// with the same effect; `None` if it is not known.
    pub fn response(&self, to: Loc, message: &Message) -> Option<usize> {
        let mut numbers = self.numbers.borrow_mut();
        *self.answers.borrow_mut().entry((to, message.clone())).or_insert_with(|| {
            let next = numbers.len();
            let response = self.responses.of(to, message)?;
            Some(*numbers.entry((to, response)).or_insert(next))
        })
    }

    /// The process at a node, as the receiver of the message `index`; `None` if it is not known
    /// what the process ignores.
    pub fn at(&self, to: Loc, index: usize) -> Option<impl Listener> {
        let (_, process) = self.nodes.iter().find(|(loc, _)| *loc == to)?;
        let listener = ListeningNode { listeners: self, process, to, index: index as u32 };
        (!self.told.contains(&index)).then_some(listener)
    }
}

/// A process that receives bodies of one message.
pub(super) trait Listener {
    /// Whether it reacts to a body of which only parts may be known.
    fn reaction_to(&self, body: Value) -> Reaction;

    /// A number for what it does with a body in any state; `None` if it is not known.
    fn response(&self, body: &Value) -> Option<usize>;
}

struct ListeningNode<'l, 'a> {
    listeners: &'l Listeners<'a>,
    process: &'l Memoized,
    to: Loc,
    index: u32,
}

impl ListeningNode<'_, '_> {
    fn message(&self, body: Value) -> Message {
        Message { index: Some(self.index), body, authentic: false }
    }
}

impl Listener for ListeningNode<'_, '_> {
    fn reaction_to(&self, body: Value) -> Reaction {
        self.process.reaction_to(&self.message(body))
    }

    fn response(&self, body: &Value) -> Option<usize> {
        self.listeners.response(self.to, &self.message(body.clone()))
    }
}
