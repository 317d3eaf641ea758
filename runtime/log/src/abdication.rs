//! The abdication of a leader whose program has too many open files.
//!
//! Such a leader keeps its connections, so no follower gives it up. But it takes no new one, so a
//! member that restarts would stay without a leader.

use std::path::PathBuf;
use std::sync::Weak;
use std::time::Duration;

use evc_net::host;
use evc_store::Cause;
use evc_store::fs::File;
use tokio::time::{Instant, sleep};
use tracing::warn;

use crate::handle::Handle;
use crate::identity;
use crate::members::HANDOVER_TIME_MAX;

/// Looks for a free file after each interval while the member leads, and hands over if it finds
/// none twice in a row.
pub(crate) async fn run(member: Weak<Handle>, interval: Duration) {
    let mut lacked_files = false;
    loop {
        sleep(interval).await;
        let Some(member) = member.upgrade() else { return };
        let is_leader = member.status.borrow().is_leader();
        let lacks_files = is_leader && is_shortage(identity::path(&member.server.folder)).await;
        if lacks_files && lacked_files {
            abdicate(&member).await;
        }
        lacked_files = lacks_files;
    }
}

async fn is_shortage(file: PathBuf) -> bool {
    let opened = host::blocking(move || File::open(&file).map(drop)).await;
    opened.expect("it does not panic").is_err_and(|error| Cause::of(&error) == Cause::Shortage)
}

/// Tries the voters in a circle from this member on, so that two members without files do not hand
/// the leadership back and forth.
async fn abdicate(member: &Handle) {
    let status = member.status();
    let mut voters = status.members;
    voters.retain(|other| other.votes && other.name != status.name);
    voters.sort_by_key(|voter| voter.name < status.name);
    for voter in voters {
        let deadline = Instant::now() + HANDOVER_TIME_MAX;
        if member.status().is_leader() && member.hand_over(&voter, deadline).await.is_ok() {
            warn!("{}: lets {} lead, because it has too many open files", status.name, voter.name);
        }
    }
}
