//! Actions of processes that have no messages in flight.
//!
//! Where one process has the whole state of an algorithm, nearly every state of the system has a
//! different process, which takes each of its actions only once. To store these steps for later use
//! would only cost memory and time. So they are computed together, on any thread, and only the
//! local transitions are stored.

use evc_runtime::{Effects, Fault, Process};

use crate::ids::{ComponentId, NodeId, NodeState, ProcessId};
use crate::offers::offers;
use crate::space::collapse::CollapsedStates;
use crate::space::component::LocalTransition;
use crate::space::digest::digest;
use crate::space::interned::{Interned, Pending, Sent, Taken};

/// Computes the steps of actions. It only reads the tables of a search.
pub(crate) struct Actions<'a, P: Process> {
    pub(crate) cache: Interned<'a, P>,
    pub(crate) collapsed: &'a CollapsedStates,
}

/// The steps of all actions that a process offers, in their order, or the fault of determining
/// them.
pub(crate) type Steps<P> = Result<Vec<Step<P>>, Fault>;

/// A step that an action takes.
pub(crate) enum Step<P: Process> {
    /// It leads to a known component, by a known event.
    Known(LocalTransition),
    /// It is new.
    New(Box<NewStep<P>>),
}

/// An action with the result of its step.
pub(crate) struct NewStep<P: Process> {
    pub(crate) action: Pending<P::Msg>,
    pub(crate) taken: Result<Taken<P>, Fault>,
}

impl<P: Process> Actions<'_, P> {
    /// Computes the steps of the actions of some components.
    pub(crate) fn of_all(&self, components: &[(NodeId, ComponentId)]) -> Vec<Steps<P>> {
        let steps = |&(node, component): &(NodeId, ComponentId)| {
            self.steps(node, NodeState::of(self.collapsed.component(node, component)).process())
        };
        components.iter().map(steps).collect()
    }

    /// Computes the steps of all actions that a process offers.
    pub(crate) fn steps(&self, node: NodeId, process: ProcessId) -> Steps<P> {
        let before = self.cache.process(process);
        let actions = offers(before, self.cache.locs[node])?;
        Ok(actions.into_iter().map(|action| self.step(node, before, action)).collect())
    }

    fn step(&self, node: NodeId, before: &P, action: P::Msg) -> Step<P> {
        let mut process = before.clone();
        let mut fx = Effects::new();
        let done = process.step(action.clone(), &mut fx);
        let action = Pending::Act(node, action);
        let taken = done.map(|()| {
            let digest = digest(&Some(&process));
            Taken { process, digest, sends: fx.drain().collect() }
        });
        let known = taken.as_ref().ok().and_then(|taken| self.known_action(node, &action, taken));
        known.map_or_else(|| Step::New(Box::new(NewStep { action, taken })), Step::Known)
    }

    /// The local transition of a step, if it leads to a known component, by a known event.
    fn known_action(
        &self,
        node: NodeId,
        action: &Pending<P::Msg>,
        taken: &Taken<P>,
    ) -> Option<LocalTransition> {
        let Taken { process, digest: hashed, sends } = taken;
        let message = self.cache.pending.find(action)?;
        let is_same = |known: &Sent<_>| known.0 == message && known.1 == *sends;
        let effect = self.cache.effects.find_by(digest(&(message, sends)), is_same)?;
        let process =
            self.cache.processes.find_by(*hashed, |known| known.as_ref() == Some(process))?;
        self.collapsed.known_action(node, process, effect)
    }
}
