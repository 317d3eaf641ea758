//! The consequences of sends that a program has logged after later events.

use evc_conform::LoggedLate;
use evc_runtime::Header;
use evc_runtime::trace::Trace;
use evc_sim::Run;

use crate::left_out::{Omission, OmissionKind};

/// Names the messages that are logged late, although some of their sends have no line. Their lines
/// prove too little: a stale answer may stand where the missing one was due.
pub(super) fn unlogged_sends(logged_late: &[LoggedLate]) -> Omission {
    let incomplete = logged_late.iter().filter(|late| late.lacks_line);
    let reason = "some sends are logged late and others not at all, so a stale one could pass";
    Omission::named(OmissionKind::Message, incomplete.map(|late| &late.name), reason)
}

/// Returns the run on which claims are judged, if sends with some headers may be logged late. Such
/// outputs have a delay there, because the times of their events do not say when a client got them.
pub(super) fn with_delayed_outputs(trace: &Trace, late: &[&Header]) -> Option<Run> {
    if late.is_empty() {
        return None;
    }
    let mut records = trace.records().to_vec();
    for send in records.iter_mut().flat_map(|record| &mut record.sends) {
        if send.external && late.contains(&&send.header) {
            send.delay_ms = send.delay_ms.max(1);
        }
    }
    let delayed = Trace::new(records, trace.summary())
        .with_incidents(trace.incidents().to_vec())
        .with_posted(trace.posted().to_vec())
        .with_cut(trace.is_cut());
    Some(Run::recorded(delayed, None))
}
