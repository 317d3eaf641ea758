//! The protocols of earlier releases.
//!
//! A member that was killed has logged events after its last stored state. Only the protocol that
//! handled these events can replay them: a later version might make decisions that contradict the
//! messages already sent. So the generated module of each release stays here, unchanged. It replays
//! the events, and the current protocol takes over the resulting state.

#[rustfmt::skip]
mod raft_0_1_0;
#[rustfmt::skip]
mod raft_0_1_1;

use evc_net::{Config, Predecessor};

use crate::base::settings::Settings;
use crate::batch::Batch;
use crate::protocol::{MESSAGES_IN_FLIGHT, process_of};
use crate::storage::identity::Identity;

/// Returns the protocols of earlier releases, for replaying the events that a member logged under
/// them.
pub(crate) fn earlier_protocols(
    config: &Config,
    identity: &Identity,
    settings: &Settings,
) -> Predecessor {
    let first = process_of!(raft_0_1_0, identity, settings);
    let second =
        process_of!(raft_0_1_1, identity, settings, window: MESSAGES_IN_FLIGHT, defers: true);
    let first = Predecessor::new("evc-log 0.1.0", config.clone(), move |_, _| {
        Ok((raft_0_1_0::Messages::<Batch, ()>::new(), Some(first.clone())))
    });
    let second = Predecessor::new("evc-log 0.1.1", config.clone(), move |_, _| {
        Ok((raft_0_1_1::Messages::<Batch, ()>::new(), Some(second.clone())))
    });
    first.released().and(Some(second.released()))
}
