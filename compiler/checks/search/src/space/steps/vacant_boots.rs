//! Postpones the boots of vacant nodes: those whose process exists only for the observer.
//!
//! Each boot can happen at any time, so it doubles the number of states. If a boot sends nothing,
//! is not observed and enables no action, it only lets the node receive messages. In every run it
//! can then wait until a message is in flight to the node, or be left out. This makes no run
//! longer.

use evc_runtime::Process;

use super::{Effect, Outcome, TransitionCache};
use crate::ids::{MessageId, NodeId, NodeState, component_messages};
use crate::model::Delays;
use crate::observer::Observer;

impl<P: Process> TransitionCache<'_, P> {
    /// Postpones the boots of vacant nodes, whose process exists only for the observer. Has no
    /// effect if something else waits for these boots: time, a Byzantine message, or the end of a
    /// run.
    pub(crate) fn postpone_vacant_boots(&mut self) {
        let network = self.system.network;
        self.postpones_vacant_boots = network.delays == Delays::Any
            && !network.expects
            && !self.has_deadlines()
            && !self.has_lies();
    }

    /// Returns whether the boot of `component`, which has yet to boot, is left out of its
    /// transitions. That applies to a vacant node without messages, if its boot has no visible
    /// effect.
    pub(crate) fn is_boot_postponed(
        &mut self,
        node: NodeId,
        component: &[u32],
        observer: &mut dyn Observer<P>,
    ) -> bool {
        let is_vacant = self.postpones_vacant_boots && self.system.is_vacant(self.loc(node));
        if !is_vacant || component_messages(component).next().is_some() {
            return false;
        }
        let before = NodeState::from_component(component).process();
        let step = self.step_outcome(before, MessageId::boot(node), observer);
        let Outcome { process, effect } = self.outcome(step.expect("a node that boots listens"));
        let Effect { flights, facts, labels, fault, .. } = &**effect;
        let is_silent = flights.is_empty() && facts.is_empty() && labels.is_empty();
        // A crash could follow the boot without any message, and must then find the same process.
        let may_crash = self.system.network.crash > 0 && self.may_crash(node);
        is_silent
            && fault.is_none()
            && (*process == before || !may_crash)
            && self.action_count(node, *process) == Ok(0)
    }
}
