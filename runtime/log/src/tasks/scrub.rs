//! The scrubber: it reads a member's archive periodically, and so finds damage before a restart or
//! a peer needs the files. The running state machine is intact, so a new snapshot of it can replace
//! the damaged files.

use std::sync::Arc;
use std::time::Duration;

use evc_net::host;
use evc_runtime::Loc;
use tokio::sync::Notify;
use tokio::time::timeout;
use tracing::warn;

use crate::applier::{Job, Jobs};

/// Checks the archive after each interval, and whenever a transfer suspects damage.
pub(crate) async fn scrub_periodically(
    at: Loc,
    jobs: Jobs,
    interval: Duration,
    suspicion: Arc<Notify>,
) {
    loop {
        // Both a timeout and a notification lead to a check.
        drop(timeout(interval, suspicion.notified()).await);
        let jobs = jobs.clone();
        host::blocking(move || scrub_archive(at, &jobs)).await.expect("a check does not panic");
    }
}

/// Reads all files of the archive, and has the applier replace them with a new snapshot if any is
/// damaged. Blocks.
fn scrub_archive(at: Loc, jobs: &Jobs) {
    // The sync fails only if the member is stopping.
    let Ok(catalog) = jobs.sync_archive() else { return };
    let check = || catalog.check_files(&jobs.progress.is_cancelled);
    let Err(failure) = jobs.progress.waiting_for_files(at, check) else { return };
    // A new snapshot may have removed files during the check, which is not damage.
    if !failure.is_file_shortage()
        && jobs.sync_archive().is_ok_and(|now| now.snapshot == catalog.snapshot)
    {
        warn!("{at}: replaces its damaged archive by a new snapshot: {failure}");
        jobs.progress.incidents.repairs.increment();
        jobs.send(Job::Rewrite);
    }
}
