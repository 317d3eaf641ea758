//! Finds the partitions that took place during a run.
//!
//! A partition is not a step: it only determines which messages are lost. So traces do not contain
//! partitions, and charts derive them from the network.

use evc_deployment::history::{Deed, Incident};
use evc_runtime::Loc;
use evc_runtime::sim::{Effect, Network};
use evc_runtime::trace::Trace;

/// Returns an incident for the start and for the healing of each partition of `network` that began
/// during `trace`.
pub fn partition_incidents(network: &Network, trace: &Trace) -> Vec<Incident> {
    let events = trace.records().iter().map(|record| (record.step, record.time_ms));
    let incidents = trace.incidents().iter().map(|incident| (incident.step, incident.time_ms));
    let mut steps: Vec<(u64, u64)> = events.chain(incidents).collect();
    steps.sort_unstable();
    // A message that is sent exactly when a partition begins is lost.
    let first_from = |ms| steps.iter().find(|(_, time_ms)| *time_ms >= ms).map(|(step, _)| *step);
    let mut drawn = Vec::new();
    for layer in network.layers() {
        let Effect::Partition(sides) = &layer.effect else { continue };
        let Some(step) = first_from(layer.begins_ms) else { continue };
        let sides: Vec<Vec<Loc>> =
            sides.iter().map(|side| side.iter().copied().collect()).collect();
        let heals = layer.ends_ms.and_then(first_from);
        drawn.push(Incident { step, deed: Deed::Partition(sides.clone()) });
        drawn.extend(heals.map(|step| Incident { step, deed: Deed::Heal(sides) }));
    }
    drawn
}
