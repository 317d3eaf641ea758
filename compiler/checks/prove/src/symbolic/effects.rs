//! The effects of an action, each with the condition under which it happens.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_ir::{MachineId, MessageId};

use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::value::Generator;
use crate::symbolic::instances::Key;

/// A family of messages that an action sends: one message for each assignment to `variables` that
/// satisfies `guard`.
pub(crate) struct Send {
    pub(crate) variables: Vec<Variable>,
    pub(crate) guard: Term,
    pub(crate) message: MessageId,
    pub(crate) to: Term,
    pub(crate) body: Term,
    /// Whether each assignment to the variables is known to send at most once.
    pub(crate) is_once: bool,
}

/// The messages that an action sends.
#[derive(Default)]
pub(crate) struct Sends {
    pub(crate) known: Vec<Send>,
    /// The span of a statement that may also send unknown messages, such as those of spawned
    /// machines that the theory does not model.
    pub(crate) unknown: Option<Span>,
}

impl Sends {
    pub(crate) fn extend(&mut self, other: Self) {
        self.known.extend(other.known);
        self.unknown = self.unknown.or(other.unknown);
    }

    /// Returns the body of the send of kind `message`, if there is exactly one such send and it is
    /// unconditional.
    pub(crate) fn sole_unconditional_body(&self, message: MessageId) -> Option<&Term> {
        let mut sends = self.known.iter().filter(|send| send.message == message);
        let first =
            sends.next().filter(|send| send.variables.is_empty() && send.guard.is_literal(true))?;
        sends.next().is_none().then_some(&first.body)
    }

    /// Returns the formula that one of the known sends has the kind `message`, the destination `to`
    /// and this `body`.
    pub(crate) fn includes_message(&self, message: MessageId, to: &Term, body: &Term) -> Term {
        let sends = self.known.iter().filter(|send| send.message == message);
        Term::any(sends.map(|send| {
            let is_it = Term::all([send.guard.clone(), send.to.equals(to), send.body.equals(body)]);
            Term::exists(&send.variables, &is_it)
        }))
    }
}

/// A family of instances that an action spawns: one instance for each assignment to `variables`
/// that satisfies `guard`.
pub(crate) struct Spawn {
    pub(crate) variables: Vec<Variable>,
    pub(crate) guard: Term,
    pub(crate) machine: MachineId,
    pub(crate) arguments: Vec<Term>,
    /// Whether each assignment to the variables is known to spawn at most once.
    pub(crate) is_once: bool,
}

impl Spawn {
    /// Returns the condition that this spawn happens with the arguments of `key`. The spawn's
    /// variables are free in the result.
    pub(crate) fn happens_with_key(&self, key: &Key) -> Term {
        let equal =
            self.arguments.iter().zip(variable_names(&key.arguments)).map(|(a, b)| a.equals(b));
        self.guard.and(&Term::all(equal))
    }
}

/// For each spawned machine: the variables for the key of an instance, and the values that all
/// instances yield.
pub(crate) type Yields<'a> = BTreeMap<MachineId, (Vec<Variable>, Vec<Generator<'a>>)>;

/// The effects of an action, besides those on its state variables.
pub(crate) struct Effects<'a> {
    pub(crate) sends: Sends,
    pub(crate) spawns: Vec<Spawn>,
    pub(crate) yields: Vec<Generator<'a>>,
    pub(crate) halts: Term,
}

impl Default for Effects<'_> {
    fn default() -> Self {
        let halts = Term::new(false);
        Self { sends: Sends::default(), spawns: Vec::new(), yields: Vec::new(), halts }
    }
}

impl Effects<'_> {
    /// Generalises these effects of one instance to the effects of all instances whose `key`
    /// satisfies `condition`.
    pub(crate) fn for_all_instances(mut self, key: &[Variable], condition: &Term) -> Self {
        let sends = self.sends.known.iter_mut().map(|send| (&mut send.variables, &mut send.guard));
        let spawns = self.spawns.iter_mut().map(|spawn| (&mut spawn.variables, &mut spawn.guard));
        let yields =
            self.yields.iter_mut().map(|yielded| (&mut yielded.variables, &mut yielded.guard));
        for (variables, guard) in sends.chain(spawns).chain(yields) {
            variables.splice(..0, key.iter().cloned());
            *guard = condition.and(guard);
        }
        self.halts = condition.and(&self.halts);
        self
    }
}
