//! The protocols of earlier releases.
//!
//! A member that was killed has logged events after its last stored state. Only the protocol that
//! handled these events can replay them: a later version might make decisions that contradict the
//! messages already sent. So the generated module of each release stays here, unchanged. It replays
//! the events, and the current protocol takes over the resulting state.

#[rustfmt::skip]
mod raft_0_1_0;

use evc_net::{Config, Predecessor};

use crate::batch::Batch;
use crate::identity::Identity;
use crate::protocol::process_of;
use crate::settings::Settings;

/// The protocols that a member may have run before.
pub(crate) fn protocols(config: &Config, identity: &Identity, settings: &Settings) -> Predecessor {
    let identity = identity.clone();
    let settings = settings.clone();
    let install = move |_: &Config, _| {
        let process = process_of!(raft_0_1_0, &identity, &settings);
        Ok((raft_0_1_0::Messages::<Batch, ()>::new(), Some(process)))
    };
    Predecessor::new("evc-log 0.1.0", config.clone(), install).released()
}
