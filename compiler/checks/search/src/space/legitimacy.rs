//! The test of each visited state by a [`StateJudge`].
//!
//! The judge observes each process once, and is asked about each combination of observations once.
//! So a step that changes no observation costs only a few look-ups.

use evc_runtime::Process;
use foldhash::fast::FixedState;
use hashbrown::{HashMap, HashSet};

use crate::ids::{ComponentId, Id as _, MessageId, NodeId, NodeState, ProcessId};
use crate::observer::{Observation, StateJudge};
use crate::report::Violation;
use crate::space::collapse::CollapsedStates;
use crate::space::steps::TransitionCache;

/// A cache of a `StateJudge`'s answers during one search.
#[derive(Default)]
pub(crate) struct Legitimacy {
    observations: HashMap<(NodeId, ProcessId), Option<u32>, FixedState>,
    /// The observations of the states known to be legitimate. Each has an entry for each node,
    /// followed by the IDs of the undelivered messages.
    legitimate: HashSet<Vec<Option<u32>>, FixedState>,
    /// The observations of the last state.
    last: Vec<Option<u32>>,
}

impl Legitimacy {
    /// Returns a violation if `judge` rejects the state with these `components` and `undelivered`
    /// messages.
    pub(crate) fn check_state<P: Process>(
        &mut self,
        components: impl Iterator<Item = (NodeId, ComponentId)>,
        undelivered: impl Iterator<Item = MessageId> + Clone,
        cache: &TransitionCache<'_, P>,
        collapsed: &CollapsedStates,
        judge: &mut dyn StateJudge<P>,
    ) -> Option<Violation> {
        self.last.clear();
        for (node, component) in components {
            let process = NodeState::from_component(collapsed.component(node, component)).process();
            let observe = || judge.observe(cache.loc(node), cache.known_process(process)?);
            self.last.push(*self.observations.entry((node, process)).or_insert_with(observe));
        }
        self.last.extend(undelivered.clone().map(|message| Some(message.number())));
        if self.legitimate.contains(&self.last) {
            return None;
        }
        let nodes = cache.system().initial().nodes.iter().zip(&self.last);
        let observation = Observation {
            nodes: nodes.filter_map(|(node, it)| Some((node.loc, (*it)?))).collect(),
            undelivered: undelivered.map(|message| cache.receiver_and_content(message)).collect(),
        };
        if !judge.is_legitimate(&observation) {
            return Some(Violation::Illegitimate);
        }
        self.legitimate.insert(self.last.clone());
        None
    }

    /// Returns the memory in use, in bytes, doubled to account for the judge's own cache.
    pub(crate) fn bytes(&self) -> u64 {
        let state = size_of_val(&self.last) + size_of_val(&self.last[..]);
        2 * (self.observations.allocation_size() + self.legitimate.capacity() * state) as u64
    }
}
