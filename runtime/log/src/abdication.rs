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

/// How many looks in a row must find no free file, at first and at most.
const FAILURES_MIN: u32 = 2;
const FAILURES_MAX: u32 = 256;

/// Looks for a free file after each interval, and hands over if the member leads and finds none.
/// All members may lack files, so each further abdication in one shortage waits twice as long.
pub(crate) async fn run(member: Weak<Handle>, interval: Duration) {
    let mut failures = 0;
    let mut limit = FAILURES_MIN;
    loop {
        sleep(interval).await;
        let Some(member) = member.upgrade() else { return };
        let is_leader = member.status.borrow().is_leader();
        let is_watched = is_leader || limit > FAILURES_MIN;
        if !is_watched || !is_shortage(identity::path(&member.server.folder)).await {
            failures = 0;
            limit = FAILURES_MIN;
        } else if is_leader {
            failures += 1;
        }
        if failures >= limit && abdicate(&member).await {
            failures = 0;
            limit = FAILURES_MAX.min(2 * limit);
        }
    }
}

async fn is_shortage(file: PathBuf) -> bool {
    let opened = host::blocking(move || File::open(&file).map(drop)).await;
    opened.expect("it does not panic").is_err_and(|error| Cause::of(&error) == Cause::Shortage)
}

/// Tries the voters in a circle from this member on, so that two members without files do not hand
/// the leadership back and forth. Returns whether one of them leads.
async fn abdicate(member: &Handle) -> bool {
    let status = member.status();
    let mut voters = status.members;
    voters.retain(|other| other.votes && other.name != status.name);
    voters.sort_by_key(|voter| voter.name < status.name);
    for voter in voters {
        let deadline = Instant::now() + HANDOVER_TIME_MAX;
        if member.status().is_leader() && member.hand_over(&voter, deadline).await.is_ok() {
            warn!("{}: lets {} lead, because it has too many open files", status.name, voter.name);
            return true;
        }
    }
    false
}
