//! Refinement mappings: which state variable holds the memory of each class.
//!
//! They are guessed from spans, names and types; the group of a `>>=` comes from the hints. The
//! solver checks the guess, so a wrong one can only make a comparison fail.

use std::collections::BTreeMap;

use evc_ir::{FunctionId, GroupId, Machine, StateVar, System, Ty, VarId};

use crate::same::graph::{Graph, Memory, Node, NodeId};

/// The maximum number of mappings that are tried.
const MAPPINGS_MAX: usize = 32;

/// Maps each class with a memory to where the compiled machine stores that memory.
pub(super) type Mapping = BTreeMap<NodeId, Place>;

/// Where the compiled machine stores the memory of a class.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Place {
    Variable(VarId),
    /// The memory needs no storage, because it is always `{()}`, as in a process without a state.
    Unit,
    /// The sub-processes of a `>>=` are the machines of a group.
    Group(GroupId),
    /// The memory is a flag that is never set while the process runs, a bag without an effect, or
    /// the sub-processes of a `>>=` that starts none.
    Nowhere,
}

/// Returns the element type of `memory` if it is a bag.
pub(super) fn bag_element_type<'a>(
    memory: Memory,
    lowered: &'a System,
    functions: &[FunctionId],
) -> Option<&'a Ty> {
    match memory {
        Memory::Flag | Memory::SubProcesses => None,
        Memory::Bag(identity) => Some(&lowered[functions[identity.0]].body.ty),
    }
}

/// Returns how many singleton bags must be wrapped around a value of type `variable` to obtain a
/// bag of `element`. Returns `None` if the variable cannot represent such a bag.
pub(super) fn singleton_wrap_depth(element: &Ty, variable: &Ty) -> Option<usize> {
    let bag = Ty::Bag(element.clone().into());
    let mut types = std::iter::successors(Some(&bag), |ty| match ty {
        Ty::Bag(inner) => Some(inner),
        _ => None,
    });
    types.position(|ty| ty == variable)
}

/// Returns the plausible mappings from the memories of `graph` to the state of `machine`; there is
/// at least one. `lowered` contains the `functions` of the graph.
pub(super) fn plausible_mappings(
    graph: &Graph,
    lowered: &System,
    functions: &[FunctionId],
    machine: &Machine,
) -> Vec<Mapping> {
    let mut mappings = vec![Mapping::new()];
    for (id, node) in graph.nodes.iter().enumerate() {
        let Some(memory) = node.memory else { continue };
        let mut candidates = match memory {
            Memory::SubProcesses => candidate_groups(node, machine),
            Memory::Flag | Memory::Bag(_) => {
                candidate_places(node, bag_element_type(memory, lowered, functions), machine)
            }
        };
        // The copies of a class have the same span, as in a file that is included twice. Their
        // variables are usually in the same order.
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

/// Returns the groups of `machine` that may hold the sub-processes of the `>>=` `node`. A
/// definition that is used twice has one group for each use.
fn candidate_groups(node: &Node, machine: &Machine) -> Vec<Place> {
    let all = (0..).map(GroupId).zip(&machine.groups);
    let hinted = all.filter(|(_, group)| group.hints.delegations.contains(&node.span));
    let places: Vec<Place> = hinted.map(|(id, _)| Place::Group(id)).collect();
    if places.is_empty() { vec![Place::Nowhere] } else { places }
}

/// Returns where `machine` may plausibly store the memory of `node`, which is a bag of `element`,
/// or a flag if `element` is `None`. Matches by span first, then by name, then by type.
fn candidate_places(node: &Node, element: Option<&Ty>, machine: &Machine) -> Vec<Place> {
    let fits = |var: &StateVar| match element {
        Some(element) => singleton_wrap_depth(element, &var.ty).is_some(),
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
