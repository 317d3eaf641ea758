//! Byzantine messages as local transitions of components.

use evc_runtime::Process;
use fixedbitset::FixedBitSet;

use super::CollapsedStates;
use crate::ids::{NodeId, NodeState, component_at};
use crate::observer::Observer;
use crate::space::component::LocalTransition;
use crate::space::environment;
use crate::space::kind::Kind;
use crate::space::steps::TransitionCache;

impl CollapsedStates {
    /// Appends the local transitions in which the process of the component `row` handles a
    /// Byzantine message.
    pub(super) fn append_lie_transitions<P: Process>(
        &mut self,
        node: NodeId,
        row: &[u32],
        found: &mut Vec<LocalTransition>,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) {
        if !cache.has_lies() {
            return;
        }
        for (lie, needs) in
            cache.distinct_lies(node, NodeState::from_component(row).process(), observer)
        {
            let transition =
                self.step_transition(node, Kind::Lie, row.to_vec(), lie, cache, observer);
            let first = self.facts.len() as u32;
            let event = &mut self.events[transition.event];
            if event.facts == (0, 0) && !needs.is_empty() {
                self.facts.extend(needs);
                event.facts = (first, self.facts.len() as u32);
            }
            found.push(transition);
        }
    }

    /// Replaces `known_facts` by the facts that Byzantine nodes know in the state `row`.
    pub(super) fn read_facts(&self, row: &[u32], known_facts: &mut FixedBitSet) {
        known_facts.clear();
        if !self.facts.is_empty() {
            let environment = self.environment_column();
            let component = self.columns[environment].row(component_at(row, environment));
            environment::known_facts(component)
                .for_each(|fact| known_facts.grow_and_insert(fact as usize));
        }
    }
}
