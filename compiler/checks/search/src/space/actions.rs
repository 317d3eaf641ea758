//! Actions of processes that have no messages in flight.
//!
//! If one process holds the whole state of an algorithm, nearly every state of the system has a
//! different process, which takes each of its actions only once. Caching these steps would only
//! cost memory and time. So they are computed together, on any thread, and only the local
//! transitions are stored.

use evc_runtime::{Effects, Fault, Process};

use crate::ids::{ComponentId, NodeId, NodeState, ProcessId};
use crate::offers::offered_actions;
use crate::space::collapse::CollapsedStates;
use crate::space::component::LocalTransition;
use crate::space::digest::digest;
use crate::space::interned::{Interned, Pending, Sent, Taken};

/// Computes the steps of actions. It only reads the tables of a search.
pub(crate) struct Actions<'a, P: Process> {
    pub(crate) cache: Interned<'a, P>,
    pub(crate) collapsed: &'a CollapsedStates,
}

/// The steps of all actions that a process offers, in order, or the run-time error that occurred
/// while it computed its actions.
pub(crate) type Steps<P> = Result<Vec<Step<P>>, Fault>;

/// A step that an action takes.
pub(crate) enum Step<P: Process> {
    /// The step leads to a known component, by a known event.
    Known(LocalTransition),
    /// The step's event or resulting component has not been interned yet.
    New(Box<NewStep<P>>),
}

/// An action with the result of its step.
pub(crate) struct NewStep<P: Process> {
    pub(crate) action: Pending<P::Msg>,
    pub(crate) taken: Result<Taken<P>, Fault>,
}

impl<P: Process> Actions<'_, P> {
    /// Computes the steps of all offered actions for each of `components`.
    pub(crate) fn steps_of_components(
        &self,
        components: &[(NodeId, ComponentId)],
    ) -> Vec<Steps<P>> {
        let steps = |&(node, component): &(NodeId, ComponentId)| {
            self.steps_of_process(
                node,
                NodeState::from_component(self.collapsed.component(node, component)).process(),
            )
        };
        components.iter().map(steps).collect()
    }

    /// Computes the steps of all actions that a process offers.
    pub(crate) fn steps_of_process(&self, node: NodeId, process: ProcessId) -> Steps<P> {
        let before = self.cache.process(process);
        let actions = offered_actions(before, self.cache.locs[node])?;
        Ok(actions.into_iter().map(|action| self.run_action(node, before, action)).collect())
    }

    /// Runs `action` on a copy of the process `before`, and looks up the result among the known
    /// transitions.
    fn run_action(&self, node: NodeId, before: &P, action: P::Msg) -> Step<P> {
        let mut process = before.clone();
        let mut fx = Effects::new();
        let done = process.step(action.clone(), &mut fx);
        let action = Pending::Act(node, action);
        let taken = done.map(|()| {
            let digest = digest(&Some(&process));
            Taken { process, digest, sends: fx.drain().collect() }
        });
        let known =
            taken.as_ref().ok().and_then(|taken| self.find_known_transition(node, &action, taken));
        known.map_or_else(|| Step::New(Box::new(NewStep { action, taken })), Step::Known)
    }

    /// Returns the local transition for the result `taken` of `action`, if both its event and its
    /// resulting component are already interned.
    fn find_known_transition(
        &self,
        node: NodeId,
        action: &Pending<P::Msg>,
        taken: &Taken<P>,
    ) -> Option<LocalTransition> {
        let Taken { process, digest: hashed, sends } = taken;
        let message = self.cache.pending.find(action)?;
        let is_same = |known: &Sent<_>| known.0 == message && known.1 == *sends;
        let effect = self.cache.effects.find_by_digest(digest(&(message, sends)), is_same)?;
        let process = self
            .cache
            .processes
            .find_by_digest(*hashed, |known| known.as_ref() == Some(process))?;
        self.collapsed.find_action_transition(node, process, effect)
    }
}
