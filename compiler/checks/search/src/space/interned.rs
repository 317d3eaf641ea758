//! The interned values of a search, for threads that only read them.

use evc_runtime::{Loc, Process, Send};

use crate::flight::Flight;
use crate::ids::{EffectId, IdVec, MessageId, NodeId, ProcessId};
use crate::lies::Lie;
use crate::space::digest::Digest;
use crate::space::interner::Interner;
use crate::space::step_table::StepTable;

/// An input of a node: its boot message, a message in flight, an action of its process, or a
/// Byzantine message.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Pending<M> {
    Boot(NodeId),
    Flight(NodeId, Flight<M>),
    Act(NodeId, M),
    Lie(NodeId, Lie<M>),
}

/// An action with the messages that it sends.
pub(crate) type Sent<M> = (MessageId, Vec<Send<M>>);

/// The result of a process step that is not interned.
pub(crate) struct Taken<P: Process> {
    pub(crate) process: P,
    /// The digest of the process, as an `Option`.
    pub(crate) digest: Digest,
    pub(crate) sends: Vec<Send<P::Msg>>,
}

/// A read-only view of the interned processes, messages and effects.
pub(crate) struct Interned<'a, P: Process> {
    /// `None` stands for locations without a process.
    pub(crate) processes: &'a Interner<ProcessId, Option<P>>,
    pub(crate) pending: &'a Interner<MessageId, Pending<P::Msg>>,
    /// The distinct effects of actions that are not cached.
    pub(crate) effects: &'a Interner<EffectId, Sent<P::Msg>>,
    pub(crate) locs: &'a IdVec<NodeId, Loc>,
    /// The pairs of a process and a message whose steps are cached.
    pub(crate) steps: &'a StepTable,
    pub(crate) boot: Option<&'a P::Msg>,
}

impl<P: Process> Interned<'_, P> {
    /// Returns the process with the ID `number`. Panics if the ID stands for a location without a
    /// process.
    pub(crate) fn process(&self, number: ProcessId) -> &P {
        Option::as_ref(self.processes.get(number)).expect("only processes take steps")
    }

    /// The content of a pending message.
    pub(crate) fn message(&self, pending: MessageId) -> P::Msg {
        match &**self.pending.get(pending) {
            Pending::Boot(_) => self.boot.expect("nodes boot with a message").clone(),
            Pending::Flight(_, flight) => flight.msg.clone(),
            Pending::Act(_, action) => action.clone(),
            Pending::Lie(_, lie) => lie.msg.clone(),
        }
    }
}
