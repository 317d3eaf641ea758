//! The processes that receive Byzantine messages.
//!
//! Two messages are interchangeable if a process handles them in the same way in every state, and
//! claims observe the same. It then makes no difference which of them a Byzantine node sends.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use evc_deployment::{Deployment, DeploymentError, install_interpreted};
use evc_interp::{Memoized, Message, Reaction, Response, Responses};
use evc_ir::{MessageId, System};
use evc_runtime::{Loc, Value};
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::observations;

/// The receivers of Byzantine messages, used to find out which messages they ignore or treat alike.
pub(super) struct Listeners<'a> {
    /// The processes without the observations of claims.
    nodes: Vec<(Loc, Memoized)>,
    /// The indices of the messages that claims can observe even if a process ignores them.
    told: BTreeSet<usize>,
    /// The responses of the processes, with the observations.
    responses: Responses<'a>,
    /// The ID of each distinct response of each node.
    numbers: RefCell<BTreeMap<(Loc, Response), usize>>,
    /// The cached response ID for each message to a node.
    answers: RefCell<Answers>,
}

/// For each message to a node, the ID of its response, or `None` if that is unknown. Certificates
/// differ only deep inside, so one hash is faster than many comparisons.
type Answers = IndexMap<(Loc, Message), Option<usize>, FixedState>;

impl<'a> Listeners<'a> {
    /// Creates the receivers for `system`, a specification that was lowered with the observations
    /// of claims. Returns `None` if it cannot be determined what the processes ignore.
    pub fn new(
        deployment: &'a Deployment,
        system: &System,
    ) -> Result<Option<Self>, DeploymentError> {
        let declared = deployment.analysis.hir.messages.len();
        // An observed class may have no initial state, which only concerns the claims that read it.
        let program = deployment.program(&observations::without_observations(system, declared));
        let installed =
            program.and_then(|program| install_interpreted(&program, deployment.config.internal()));
        let Ok(installed) = installed else { return Ok(None) };
        let mut nodes = Vec::new();
        for (loc, machine) in installed {
            let Some(machine) = machine.as_ref().and_then(Memoized::new) else { return Ok(None) };
            nodes.push((loc, machine));
        }
        let program = deployment.program(system)?;
        let sources = &deployment.analysis.sources;
        let watching = Responses::new(
            &program,
            observations::observations_if_ignored(system, declared),
            sources,
        );
        let is_told = |index: &usize| {
            nodes.iter().any(|(loc, _)| watching.depends_on_body(*loc, MessageId(*index as u32)))
        };
        let told = (0..declared).filter(is_told).collect();
        let responses = Responses::new(&program, system.clone(), sources);
        let numbers = RefCell::default();
        let answers = RefCell::default();
        Ok(Some(Self { nodes, told, responses, numbers, answers }))
    }

    /// Returns an ID for what the process at `to` does with `message` in any state, or `None` if
    /// that is unknown. Messages with the same effect have the same ID.
    pub fn response_id(&self, to: Loc, message: &Message) -> Option<usize> {
        let mut numbers = self.numbers.borrow_mut();
        *self.answers.borrow_mut().entry((to, message.clone())).or_insert_with(|| {
            let next = numbers.len();
            let response = self.responses.response_to(to, message)?;
            Some(*numbers.entry((to, response)).or_insert(next))
        })
    }

    /// Returns the process at `to` as a receiver of the message with this `index`. Returns `None`
    /// if `to` has no process, or if claims can observe the message even when it is ignored.
    pub fn listener_at(&self, to: Loc, index: usize) -> Option<impl Listener> {
        let (_, process) = self.nodes.iter().find(|(loc, _)| *loc == to)?;
        let listener = ListeningNode { listeners: self, process, to, index: index as u32 };
        (!self.told.contains(&index)).then_some(listener)
    }
}

/// A process that receives bodies of one message.
pub(super) trait Listener {
    /// Returns whether the process reacts to `body`, which may be only partly known.
    fn reaction_to(&self, body: Value) -> Reaction;

    /// Returns an ID for what the process does with `body` in any state, or `None` if that is
    /// unknown.
    fn response_id(&self, body: &Value) -> Option<usize>;
}

struct ListeningNode<'l, 'a> {
    listeners: &'l Listeners<'a>,
    process: &'l Memoized,
    to: Loc,
    index: u32,
}

impl ListeningNode<'_, '_> {
    fn message_with_body(&self, body: Value) -> Message {
        Message { index: Some(self.index), body, authentic: false }
    }
}

impl Listener for ListeningNode<'_, '_> {
    fn reaction_to(&self, body: Value) -> Reaction {
        self.process.reaction_to(&self.message_with_body(body))
    }

    fn response_id(&self, body: &Value) -> Option<usize> {
        self.listeners.response_id(self.to, &self.message_with_body(body.clone()))
    }
}
