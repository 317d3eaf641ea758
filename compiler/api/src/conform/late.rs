//! Handles sends that a program logged late, that is, after events that happened later.

use evc_conform::LoggedLate;
use evc_runtime::Header;
use evc_runtime::trace::Trace;
use evc_sim::Run;

use crate::left_out::{Omission, OmissionKind};

/// Returns the omission that names each message with some sends logged late and others not logged
/// at all. The lines of such a message prove too little: a stale answer may appear where the
/// missing answer was due.
pub(super) fn unlogged_sends_omission(logged_late: &[LoggedLate]) -> Omission {
    let incomplete = logged_late.iter().filter(|late| late.lacks_line);
    let reason = "some sends are logged late and others never, so a line with a stale value could \
                  match an older, unlogged send";
    Omission::named(OmissionKind::Message, incomplete.map(|late| &late.name), reason)
}

/// Returns a copy of `trace` for evaluating claims, in which each output with a header in `late`
/// has a delay. The delay is needed because the time of such an event does not say when a client
/// received the output. Returns `None` if `late` is empty.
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
