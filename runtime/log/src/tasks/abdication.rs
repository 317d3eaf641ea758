//! Makes a leader step down when its process has run out of file descriptors.
//!
//! Such a leader keeps its open connections, so no follower starts an election. But it cannot
//! accept new connections, so a member that restarts would stay without a leader.

use std::path::PathBuf;
use std::sync::Weak;
use std::time::Duration;

use evc_net::host;
use evc_store::Cause;
use evc_store::fs::File;
use tokio::time::{Instant, sleep};
use tracing::warn;

use crate::handle::Handle;
use crate::handle::members::HANDOVER_TIME_MAX;
use crate::storage::identity;

/// The initial and the maximum number of consecutive failures to open a file after which the leader
/// steps down.
const FAILURES_MIN: u32 = 2;
const FAILURES_MAX: u32 = 256;

/// Tries to open a file once per `interval`, and transfers the leadership if `member` leads and
/// repeatedly finds no free file descriptor. All members may be short of descriptors, so each
/// further transfer during the same shortage waits twice as long.
pub(crate) async fn step_down_on_file_shortage(member: Weak<Handle>, interval: Duration) {
    let mut failures = 0;
    let mut limit = FAILURES_MIN;
    loop {
        sleep(interval).await;
        let Some(member) = member.upgrade() else { return };
        let is_leader = member.status.borrow().is_leader();
        // After stepping down, keep checking, so that `limit` is reset only when the shortage ends.
        let is_watched = is_leader || limit > FAILURES_MIN;
        if !is_watched || !is_out_of_descriptors(identity::path(&member.server.folder)).await {
            failures = 0;
            limit = FAILURES_MIN;
        } else if is_leader {
            failures += 1;
        }
        if failures >= limit && hand_over_to_next_voter(&member).await {
            failures = 0;
            limit = FAILURES_MAX.min(2 * limit);
        }
    }
}

/// Returns whether opening `file` fails because too many files are open.
async fn is_out_of_descriptors(file: PathBuf) -> bool {
    let opened = host::blocking(move || File::open(&file).map(drop)).await;
    opened.expect("it does not panic").is_err_and(|error| Cause::of(&error) == Cause::Shortage)
}

/// Tries to transfer the leadership to each other voter in turn, and returns whether a transfer
/// succeeded. The order is cyclic and starts after `member`, so that two members without file
/// descriptors do not pass the leadership back and forth.
async fn hand_over_to_next_voter(member: &Handle) -> bool {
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
