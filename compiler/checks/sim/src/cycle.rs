//! Unrolls the cycle of a trace, because one pass does not show what the next one fulfils.

use std::collections::BTreeSet;

use evc_runtime::trace::{Cause, Incident, Record, Trace};

/// Returns `trace` with a second pass through its steps from the number `first` on.
pub(crate) fn with_second_pass(trace: &Trace, first: u64) -> Trace {
    let length = (trace.records().len() + trace.incidents().len()) as u64 - first;
    let (stem, cycle) =
        trace.records().split_at(trace.records().partition_point(|it| it.step < first));
    let events = cycle.len() as u64;
    let mut received: BTreeSet<Cause> = cycle.iter().filter_map(|record| record.cause).collect();
    let mut records = trace.records().to_vec();
    for record in cycle {
        let cause = record.cause.map(|cause| {
            if cause.event >= stem.len() as u64 {
                return Cause { event: cause.event + events, ..cause };
            }
            // The first pass has replaced the message from before the cycle, or else duplicated it.
            let mut replacements = equal_sends(cycle, record);
            replacements.find(|send| received.insert(*send)).unwrap_or(cause)
        });
        let step = record.step + length;
        records.push(Record { step, event: record.event + events, cause, ..record.clone() });
    }
    let repeated = trace.incidents().iter().filter(|incident| incident.step >= first);
    let repeated = repeated.map(|it| Incident { step: it.step + length, ..it.clone() });
    let incidents = trace.incidents().iter().cloned().chain(repeated).collect();
    Trace::new(records, trace.summary())
        .with_incidents(incidents)
        .with_liars(trace.liars().to_vec())
}

/// Returns the sends among `events` of the message that `receipt` receives.
fn equal_sends(events: &[Record], receipt: &Record) -> impl Iterator<Item = Cause> {
    events.iter().flat_map(move |record| {
        let equal = record.sends.iter().enumerate().filter(move |(_, send)| {
            send.to == receipt.loc && send.header == receipt.header && send.value == receipt.value
        });
        equal.map(|(send, _)| Cause { event: record.event, send })
    })
}
