//! Refinement mappings: which state variable holds the memory of each class.
//!
//! They are guessed from spans, names and types; the group of a `>>=` comes from the hints. The
//! solver checks the guess, so a wrong one can only make a comparison fail.

use std::collections::BTreeMap;

use evc_ir::{FunctionId, GroupId, Machine, StateVar, System, Ty, VarId};

use crate::same::graph::{Graph, Memory, Node, NodeId};

/// The maximum number of mappings that are tried.
const MAPPINGS_MAX: usize = 32;

/// The place of each class's memory in the system.
pub(super) type Mapping = BTreeMap<NodeId, Place>;

/// The place of a memory in the system.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Variable(VarId),
    /// The memory needs none, because it is always `{()}`, as in a process without a state.
    Unit,
    /// The sub-processes of a `>>=` are the machines of a group.
    Group(GroupId),
    /// The memory is a flag that is never set while the process runs, a bag without an effect, or
    /// the sub-processes of a `>>=` that starts none.
    Nowhere,
}

/// The type of the values of a class with a bag as its memory.
pub(super) fn element<'a>(
    memory: Memory,
    lowered: &'a System,
    functions: &[FunctionId],
) -> Option<&'a Ty> {
    match memory {
        Memory::Flag | Memory::SubProcesses => None,
        Memory::Bag(identity) => Some(&lowered[functions[identity.0]].body.ty),
    }
}

/// The number of singleton bags that must be wrapped around the type `variable` to give a bag of
/// `element`; `None` if the variable cannot stand for such a bag.
pub(super) fn singletons(element: &Ty, variable: &Ty) -> Option<usize> {
    let bag = Ty::Bag(element.clone().into());
    let mut types = std::iter::successors(Some(&bag), |ty| match ty {
        Ty::Bag(inner) => Some(inner),
        _ => None,
    });
    types.position(|ty| ty == variable)
}

/// The plausible mappings: at least one. `lowered` has the `functions` of the graph.
pub(super) fn mappings(
    graph: &Graph,
    lowered: &System,
    functions: &[FunctionId],
    machine: &Machine,
) -> Vec<Mapping> {
    let mut mappings = vec![Mapping::new()];
    for (id, node) in graph.nodes.iter().enumerate() {
        let Some(memory) = node.memory else { continue };
        let mut candidates = match memory {
            Memory::SubProcesses => groups(node, machine),
            Memory::Flag | Memory::Bag(_) => {
                candidates(node, element(memory, lowered, functions), machine)
            }
        };
        // The copies of a class have one span, as in a text that is included twice. Their variables
        // are usually in the same order.
        let is_copy = |other: &&Node| other.memory.is_some() && other.span == node.span;
        let copy = graph.nodes[..id].iter().filter(is_copy).count() % candidates.len();
        candidates.rotate_left(copy);
        let extended = mappings.iter().flat_map(|mapping| {
            candidates.iter().map(|candidate| {
                let mut mapping = mapping.clone();
                mapping.insert(id, *candidate);
                mapping
            })
        });
        mappings = extended.take(MAPPINGS_MAX).collect();
    }
    mappings
}

/// The groups that a `>>=` may have. A definition that is used twice has one for each use.
fn groups(node: &Node, machine: &Machine) -> Vec<Place> {
    let all = (0..).map(GroupId).zip(&machine.groups);
    let hinted = all.filter(|(_, group)| group.hints.delegations.contains(&node.span));
    let places: Vec<Place> = hinted.map(|(id, _)| Place::Group(id)).collect();
    if places.is_empty() { vec![Place::Nowhere] } else { places }
}

/// The plausible places for the memory of a class: a bag of `element`, or a flag if that is
/// `None`.
fn candidates(node: &Node, element: Option<&Ty>, machine: &Machine) -> Vec<Place> {
    let fits = |var: &StateVar| match element {
        Some(element) => singletons(element, &var.ty).is_some(),
        None => var.ty == Ty::Bool,
    };
    let select = |is_likely: &dyn Fn(&StateVar) -> bool| -> Vec<Place> {
        let vars = (0..).map(VarId).zip(&machine.vars);
        vars.filter(|(_, var)| var.init.is_some() && fits(var) && is_likely(var))
            .map(|(id, _)| Place::Variable(id))
            .collect()
    };
    let by_span = select(&|var| var.span == node.span);
    if !by_span.is_empty() {
        return by_span;
    }
    let by_name = select(&|var| var.name == node.name);
    if !by_name.is_empty() && element.is_some() {
        return by_name;
    }
    let mut by_type = select(&|_| true);
    if by_type.is_empty() || element.is_none() {
        by_type.insert(0, Place::Nowhere);
    }
    if element == Some(&Ty::Unit) {
        by_type.insert(0, Place::Unit);
    }
    by_type
}
