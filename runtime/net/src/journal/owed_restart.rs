//! Tracks whether a node still owes the handling of a restart. A node with
//! [barriers](super::barriers) may lose events when it is killed, so its state is valid only after
//! it has handled the restart message.
//!
//! Every start handles that message, except for a takeover. So a data folder must show whether it
//! owes a restart, which three rules ensure:
//!
//! - A log that has an entry owes a restart. A node sends nothing before its log has a barrier.
//! - A node that is stopped before its admission has not handled the restart, and keeps its log.
//! - A takeover [handles](handle_owed_restart) the restart before it replaces the log by a
//!   snapshot.
//!
//! So no snapshot owes a restart, except one written by evc 0.1.1, which lacked the second rule.

use evc_runtime::wire::WireError;
use evc_runtime::{Header, Process, Schema, schema};
use evc_store::{Kept, Note};

use super::entry::Entry;
use super::replay::Replay;
use super::snapshot::Stored;
use crate::starts::Starts;

/// Returns whether a data folder still needs the restart message although its logs are empty. This
/// happens if evc 0.1.1 stored the snapshot before the first event of a start. The snapshot is then
/// still in the epoch that this start began, because a barrier follows the first event. Later
/// versions close the epoch when they stop.
pub(super) fn is_owed_by_snapshot(kept: &Kept) -> Result<bool, WireError> {
    let (Some(state), Some(starts)) = (&kept.state, kept.notes.get(&Note::Starts)) else {
        return Ok(false);
    };
    if kept.logs.iter().any(|log| !log.batches.is_empty()) {
        return Ok(false);
    }
    let Stored { counts, own, .. } = Stored::from_bytes(state)?;
    let is_of_takeover = own.front().is_some_and(|msg| msg.header == Header::upgraded());
    // If the node never sent a message, no peer can have observed a lost event.
    let may_lack_events = counts.epoch.is_open() && !counts.sent.is_empty() && !is_of_takeover;
    Ok(may_lack_events
        && Starts::from_bytes(starts)?.has_begun_at(&counts.next_numbers_in(counts.epoch)))
}

/// Delivers the restart message to the replayed process of a killed node, if its specification
/// handles restarts.
pub(super) fn handle_owed_restart<P: Process, S: Schema<Msg = P::Msg>>(
    replay: &mut Replay<'_, '_, P, S>,
) {
    if replay.snapshot.events > 0
        && let Some(restart) = schema::restart(replay.schema)
    {
        // The callback shows only the events of the log.
        replay.on_event = None;
        replay.replay_entry(Entry::Initial(restart)).expect("the entry contains its message");
    }
}
