//! The components of one node, interned.
//!
//! A *component* is the state of a node's process together with the messages in flight to it.
//! Systems have far fewer components than states, and what can happen next at a node depends only
//! on its component. So each component has a number, and its local transitions are computed once.

use crate::ids::{ComponentId, EventId, Id as _, IdVec};
use crate::space::addition::Addition;
use crate::space::hash_index::{self, HashIndex, hash_row};
use crate::space::interner::Pairs;

/// A local transition of a component.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LocalTransition {
    /// The component after the transition.
    pub(crate) after: ComponentId,
    /// The event of the transition. Many components share the same event.
    pub(crate) event: EventId,
}

/// Marks a component whose local transitions have not been computed.
const UNKNOWN: (u32, u32) = (0, u32::MAX);

/// A sentinel that is not the ID of any component.
const NONE: u32 = u32::MAX;

/// The distinct components of a node: rows of numbers of any length.
#[derive(Default)]
pub(crate) struct ComponentTable {
    rows: Vec<u32>,
    /// For each component, the index in `rows` at which it ends.
    ends: IdVec<ComponentId, u32>,
    slots: HashIndex,
    /// For each `NodeState`, the ID of its component without messages, or `NONE` if there is none.
    /// Such components are found without hashing.
    bare: Vec<u32>,
    /// Cached results of adding something to a component.
    added: Pairs,
    local_transitions: Vec<LocalTransition>,
    /// For each component, the start and the number of its local transitions.
    cache: IdVec<ComponentId, (u32, u32)>,
}

impl ComponentTable {
    /// Interns the component `row`, and returns its ID.
    pub(crate) fn intern(&mut self, row: &[u32]) -> ComponentId {
        if let Some(known) = self.find(row) {
            return known;
        }
        self.rows.extend_from_slice(row);
        let component = self.ends.push(self.rows.len() as u32);
        self.cache.push(UNKNOWN);
        if let [node] = row {
            let at = *node as usize;
            self.bare.resize(self.bare.len().max(at + 1), NONE);
            self.bare[at] = component.number();
            return component;
        }
        let rows = &self.rows;
        let ends = &self.ends;
        let hash_of =
            |number| hash_index::hash_row(component_slice(rows, ends, ComponentId::new(number)));
        self.slots.insert(hash_row(row), component.number(), hash_of);
        component
    }

    /// Returns the ID of the component `row`, if it is interned.
    pub(crate) fn find(&self, row: &[u32]) -> Option<ComponentId> {
        if let [node] = row {
            let number = self.bare.get(*node as usize).filter(|number| **number != NONE);
            return number.copied().map(ComponentId::new);
        }
        let is_it = |number| self.row(ComponentId::new(number)) == row;
        self.slots.find(hash_row(row), is_it).map(ComponentId::new)
    }

    /// The contents of a component.
    pub(crate) fn row(&self, component: ComponentId) -> &[u32] {
        component_slice(&self.rows, &self.ends, component)
    }

    /// The number of components.
    pub(crate) fn len(&self) -> usize {
        self.ends.len()
    }

    /// Whether there is room for `more` further components and local transitions.
    pub(crate) fn has_room(&self, more: usize) -> bool {
        let fits = |len: usize, max: u32| len.saturating_add(more) < max as usize;
        fits(self.ends.len(), hash_index::CAPACITY)
            && fits(self.rows.len(), u32::MAX)
            && fits(self.local_transitions.len(), u32::MAX)
    }

    /// The cached result of adding `what` to a component.
    pub(crate) fn cached_addition(
        &self,
        component: ComponentId,
        what: Addition,
    ) -> Option<ComponentId> {
        self.added.get((component.number(), what.number())).map(ComponentId::new)
    }

    /// Caches the result of adding `what` to `component`.
    pub(crate) fn cache_addition(
        &mut self,
        component: ComponentId,
        what: Addition,
        after: ComponentId,
    ) {
        self.added.insert((component.number(), what.number()), after.number());
    }

    /// The local transitions of a component in their fixed order, if they have been computed.
    pub(crate) fn local_transitions(&self, component: ComponentId) -> Option<&[LocalTransition]> {
        let known = self.cache[component];
        let first = known.0 as usize;
        let count = known.1 as usize;
        (known != UNKNOWN).then(|| &self.local_transitions[first..first + count])
    }

    /// Caches the local transitions of `component`.
    pub(crate) fn cache_transitions(
        &mut self,
        component: ComponentId,
        local_transitions: &[LocalTransition],
    ) {
        let known = (self.local_transitions.len() as u32, local_transitions.len() as u32);
        self.local_transitions.extend_from_slice(local_transitions);
        self.cache[component] = known;
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let numbers = self.bare.capacity()
            + self.rows.capacity()
            + self.ends.capacity()
            + self.cache.capacity() * 2;
        let local_transitions = self.local_transitions.capacity() * size_of::<LocalTransition>();
        (numbers * size_of::<u32>() + local_transitions) as u64
            + self.slots.bytes()
            + self.added.bytes()
    }
}

/// Returns the slice of `rows` that belongs to `component`, given where each component `ends`.
fn component_slice<'a>(
    rows: &'a [u32],
    ends: &IdVec<ComponentId, u32>,
    component: ComponentId,
) -> &'a [u32] {
    let before = component.number().checked_sub(1).map(ComponentId::new);
    let start = before.map_or(0, |before| ends[before] as usize);
    &rows[start..ends[component] as usize]
}
