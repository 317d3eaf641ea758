//! The properties of local transitions that transactions need.

use super::{CollapsedStates, Event, Successors};
use crate::ids::{ColumnId, ComponentId, EventId, Id as _, NodeId, component_at};
use crate::lies::Fact;
use crate::space::addition::{Addition, Change};
use crate::space::component::LocalTransition;
use crate::space::environment;

impl CollapsedStates {
    /// Returns each node with its component in the state `row`.
    pub(crate) fn node_components(
        &self,
        row: &[u32],
    ) -> impl Iterator<Item = (NodeId, ComponentId)> {
        self.node_columns().map(|(node, _)| (node, component_at(row, node.column())))
    }

    /// The local transitions of a component, if they were computed.
    pub(crate) fn known_steps(
        &self,
        node: NodeId,
        component: ComponentId,
    ) -> Option<&[LocalTransition]> {
        self.columns[node.column()].local_transitions(component)
    }

    /// Appends the state after `step`, the last step of a transaction at `node`, if the budgets of
    /// `row` allow that step.
    pub(crate) fn append_if_in_budget(
        &self,
        node: NodeId,
        step: LocalTransition,
        row: &[u32],
        found: &mut Successors,
    ) {
        if self.events[step.event].needs & !self.remaining_budgets(row) == 0 {
            self.append_successor(node.column(), step, row, found);
        }
    }

    /// Appends the successors of the state `row` by the local transitions of `node`, if these
    /// transitions have been computed.
    pub(crate) fn append_successors_at(&self, node: NodeId, row: &[u32], found: &mut Successors) {
        let steps = self.known_steps(node, component_at(row, node.column())).unwrap_or_default();
        for step in
            steps.iter().filter(|step| self.are_facts_known(self.required_facts(step.event), row))
        {
            self.append_if_in_budget(node, *step, row, found);
        }
    }

    /// Calls `see` with each fact in the environment's components from index `first` on. Returns
    /// the number of components scanned.
    pub(crate) fn scan_facts_from(&self, first: usize, see: &mut dyn FnMut(Fact)) -> usize {
        let table = &self.columns[self.environment_column()];
        for component in (first..table.len()).map(|at| ComponentId::new(at as u32)) {
            environment::known_facts(table.row(component)).for_each(&mut *see);
        }
        table.len() - first
    }

    /// Returns the sorted facts that `event` requires. Only Byzantine messages require any.
    pub(crate) fn required_facts(&self, event: EventId) -> &[Fact] {
        let (first, end) = self.events[event].facts;
        &self.facts[first as usize..end as usize]
    }

    /// Returns whether Byzantine nodes know all `facts` in the state `row`.
    pub(crate) fn are_facts_known(&self, facts: &[Fact], row: &[u32]) -> bool {
        let environment = self.environment_column();
        let known = || {
            environment::has_all_facts(
                self.columns[environment].row(component_at(row, environment)),
                facts,
            )
        };
        facts.is_empty() || known()
    }

    /// Returns whether `event` changes nothing outside its node, and does not fail at run time.
    pub(crate) fn is_node_local(&self, event: &Event) -> bool {
        event.additions.0 == event.additions.1 && !event.faults
    }

    /// Returns whether `event` adds nothing outside its node, and does not fail at run time. It may
    /// still consume a request that other nodes could have received instead.
    pub(crate) fn sends_nothing(&self, event: &Event) -> bool {
        let (first, end) = event.additions;
        let uses_up_request = |(column, what): &(ColumnId, Addition)| {
            *column != self.environment_column()
                && matches!(what.as_node_change(), Change::Request(_))
        };
        !event.faults && self.additions[first as usize..end as usize].iter().all(uses_up_request)
    }

    /// Returns whether two events of a node are for the same message, and have the same labels and
    /// the same effect on other components.
    pub(crate) fn have_same_effects(&self, one: EventId, other: EventId) -> bool {
        let one = &self.events[one];
        let other = &self.events[other];
        let additions = |(first, end): (u32, u32)| &self.additions[first as usize..end as usize];
        (one.kind, one.pending, one.faults) == (other.kind, other.pending, other.faults)
            && additions(one.additions) == additions(other.additions)
            && self.labels(one) == self.labels(other)
    }
}
