//! The owed restart: a node with [barriers](super::barriers) may lose events when it is killed, so
//! its state is valid only after the message of a restart.
//!
//! Each start handles that message, except a takeover. So a folder has to show whether it owes a
//! restart, and three rules see to that:
//!
//! - A log with an entry owes one. A node sends nothing before its log has a barrier.
//! - A node that is stopped before its admission has not handled the restart, and keeps its log.
//! - A takeover [settles](settle) the restart before it replaces the log by a state.
//!
//! So no state owes a restart, except one of evc 0.1.1, which lacked the second rule.

use evc_runtime::wire::WireError;
use evc_runtime::{Header, Process, Schema, schema};
use evc_store::{Kept, Note};

use super::entry::Entry;
use super::replay::Replay;
use super::snapshot::Stored;
use crate::journal::starts::Starts;

/// Whether a folder owes a restart although its logs are empty: evc 0.1.1 has stored the state
/// before the first event of a start. The state is then still in the epoch that this start has
/// begun, because a barrier follows the first event. Later versions close the epoch at a stop.
pub(super) fn is_owed_by_state(kept: &Kept) -> Result<bool, WireError> {
    let (Some(state), Some(starts)) = (&kept.state, kept.notes.get(&Note::Starts)) else {
        return Ok(false);
    };
    if kept.logs.iter().any(|log| !log.batches.is_empty()) {
        return Ok(false);
    }
    let Stored { counts, own, .. } = Stored::read(state)?;
    let is_of_takeover = own.front().is_some_and(|msg| msg.header == Header::upgraded());
    // Without a message, nobody can have seen a lost event.
    let may_lack_events = counts.epoch.is_open() && !counts.sent.is_empty() && !is_of_takeover;
    Ok(may_lack_events && Starts::read(starts)?.has_begun_at(&counts.numbers_in(counts.epoch)))
}

/// Lets a node that was killed handle its restart, if it notices restarts.
pub(super) fn settle<P: Process, S: Schema<Msg = P::Msg>>(replay: &mut Replay<'_, '_, P, S>) {
    if let Some(restart) = schema::restart(replay.schema).filter(|_| replay.snapshot.events > 0) {
        // The callback shows only the events of the log.
        replay.on_event = None;
        replay.event(Entry::Initial(restart)).expect("the entry contains its message");
    }
}
