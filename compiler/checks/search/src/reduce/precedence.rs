//! Computes which labels always occur before others.
//!
//! If every way in which a process can get into a state, or a message can be sent, includes an
//! event, then that event has always happened before. So a claim that one event never occurs
//! without another before it can often be proved on the [`LocalReachability`], without exploring
//! orders of messages. This is a data-flow analysis that computes the greatest solution, starting
//! with all labels (G. Kildall, "A unified approach to global program optimization", 1973).

use std::collections::BTreeSet;

use evc_runtime::Process;
use fixedbitset::FixedBitSet;

use crate::ids::{IdVec, LabelId, NodeId};
use crate::reduce::reachability::LocalReachability;

/// Returns the labels of `requirements` that are always preceded by one of their required
/// predecessors. Each requirement pairs a label with its possible predecessors. A predecessor
/// counts if it occurs earlier at the same location, or has led to the sending of the handled
/// message.
pub fn always_preceded<P: Process>(
    reachability: &LocalReachability<P>,
    requirements: &[(LabelId, &BTreeSet<LabelId>)],
) -> BTreeSet<LabelId> {
    // For each process of a node and each message, the requirements that are met on all paths to
    // it, by index.
    let mut all = FixedBitSet::with_capacity(requirements.len());
    all.insert_range(..);
    let mut processes: IdVec<NodeId, _> =
        reachability.processes.iter().map(|own| vec![all.clone(); own.len()]).collect();
    for own in processes.iter_mut() {
        own[0].clear();
    }
    let mut messages: IdVec<_, _> = reachability.cache.message_ids().map(|_| all.clone()).collect();
    for message in &reachability.origins {
        messages[*message].clear();
    }

    let mut preceded: BTreeSet<LabelId> = requirements.iter().map(|(label, _)| *label).collect();
    let mut is_changed = true;
    while std::mem::take(&mut is_changed) {
        for (node, own) in reachability.processes.entries() {
            for (index, process) in own.iter().enumerate() {
                for message in &reachability.messages[node] {
                    let Some(outcome) = reachability.outcome(*process, *message) else { continue };
                    let mut met = &processes[node][index] | &messages[*message];
                    update_met_requirements(
                        &outcome.effect.labels,
                        requirements,
                        &mut met,
                        &mut preceded,
                    );
                    let next = reachability.next_process_index(node, outcome);
                    is_changed |= intersect_in_place(&mut processes[node][next], &met);
                    for sent in &outcome.effect.flights {
                        is_changed |= intersect_in_place(&mut messages[*sent], &met);
                    }
                }
            }
        }
    }
    preceded
}

/// Adds to `met` the requirements that the `labels` of a step meet. A label whose own requirement
/// was not met is removed from `preceded` permanently, because the sets only shrink.
fn update_met_requirements(
    labels: &[LabelId],
    requirements: &[(LabelId, &BTreeSet<LabelId>)],
    met: &mut FixedBitSet,
    preceded: &mut BTreeSet<LabelId>,
) {
    for (at, (label, predecessors)) in requirements.iter().enumerate() {
        if labels.contains(label) && !met.contains(at) {
            preceded.remove(label);
        }
        if labels.iter().any(|label| predecessors.contains(label)) {
            met.insert(at);
        }
    }
}

/// Intersects `set` with `other`. Returns whether `set` changed.
fn intersect_in_place(set: &mut FixedBitSet, other: &FixedBitSet) -> bool {
    let is_changed = !set.is_subset(other);
    set.intersect_with(other);
    is_changed
}
