//! The properties of local transitions that transactions need.

use super::{CollapsedStates, Event, Successors};
use crate::ids::{ColumnId, ComponentId, EventId, Id as _, NodeId, component_at};
use crate::lies::Fact;
use crate::space::addition::{Addition, Change};
use crate::space::component::LocalTransition;
use crate::space::environment;

impl CollapsedStates {
    /// The component of each node in a state.
    pub(crate) fn nodes_of(&self, row: &[u32]) -> impl Iterator<Item = (NodeId, ComponentId)> {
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

    /// Appends the state after the last step of a transaction, for which the budgets must suffice.
    pub(crate) fn end(
        &self,
        node: NodeId,
        step: LocalTransition,
        row: &[u32],
        found: &mut Successors,
    ) {
        if self.events[step.event].needs & !self.left(row) == 0 {
            self.reach(node.column(), step, row, found);
        }
    }

    /// Appends the successors of a state by the local transitions of one node, as far as these
    /// transitions are known.
    pub(crate) fn successors_at(&self, node: NodeId, row: &[u32], found: &mut Successors) {
        let steps = self.known_steps(node, component_at(row, node.column())).unwrap_or_default();
        for step in steps.iter().filter(|step| self.are_known(self.needs(step.event), row)) {
            self.end(node, *step, row, found);
        }
    }

    /// Calls `see` with the facts in the components of the environment from the index `first` on.
    /// Returns the number of these components.
    pub(crate) fn facts_from(&self, first: usize, see: &mut dyn FnMut(Fact)) -> usize {
        let table = &self.columns[self.environment()];
        for component in (first..table.len()).map(|at| ComponentId::new(at as u32)) {
            environment::facts(table.row(component)).for_each(&mut *see);
        }
        table.len() - first
    }

    /// The facts that an event needs if it is a lie, sorted.
    pub(crate) fn needs(&self, event: EventId) -> &[Fact] {
        let (first, end) = self.events[event].facts;
        &self.facts[first as usize..end as usize]
    }

    /// Whether liars know these facts.
    pub(crate) fn are_known(&self, facts: &[Fact], row: &[u32]) -> bool {
        let environment = self.environment();
        let known = || {
            environment::knows(self.columns[environment].row(component_at(row, environment)), facts)
        };
        facts.is_empty() || known()
    }

    /// Whether an event changes nothing outside its node, and does not fault.
    pub(crate) fn stays_inside(&self, event: &Event) -> bool {
        event.additions.0 == event.additions.1 && !event.faults
    }

    /// Whether an event adds nothing outside its node, and does not fault. It may use up a request
    /// that other nodes could have received instead.
    pub(crate) fn sends_nothing(&self, event: &Event) -> bool {
        let (first, end) = event.additions;
        let uses_up_request = |(column, what): &(ColumnId, Addition)| {
            *column != self.environment() && matches!(what.change(), Change::Request(_))
        };
        !event.faults && self.additions[first as usize..end as usize].iter().all(uses_up_request)
    }

    /// Whether two events of a node are for the same message, and have the same effect on others.
    pub(crate) fn are_alike(&self, one: EventId, other: EventId) -> bool {
        let one = &self.events[one];
        let other = &self.events[other];
        let additions = |(first, end): (u32, u32)| &self.additions[first as usize..end as usize];
        (one.kind, one.pending, one.faults) == (other.kind, other.pending, other.faults)
            && additions(one.additions) == additions(other.additions)
            && self.labels(one) == self.labels(other)
    }
}
