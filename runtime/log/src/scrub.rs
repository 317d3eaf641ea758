//! The scrubber: it reads a member's archive from time to time, and so finds damage before a
//! restart or a peer needs the files. The running state machine is intact, so a new snapshot of it
//! replaces them.

use std::sync::Arc;
use std::time::Duration;

use evc_net::host;
use evc_runtime::Loc;
use tokio::sync::Notify;
use tokio::time::timeout;
use tracing::warn;

use crate::applier::{Job, Jobs};

/// Checks the archive after each interval, and whenever a transfer suspects damage.
pub(crate) async fn run(at: Loc, jobs: Jobs, interval: Duration, suspicion: Arc<Notify>) {
    loop {
        // Both ends of the wait lead to a check.
        drop(timeout(interval, suspicion.notified()).await);
        let jobs = jobs.clone();
        host::blocking(move || check(at, &jobs)).await.expect("a check does not panic");
    }
}

fn check(at: Loc, jobs: &Jobs) {
    // Without a catalog, the member is stopping.
    let Ok(catalog) = jobs.sync() else { return };
    let check = || catalog.check(&jobs.progress.is_cancelled);
    let Err(failure) = jobs.progress.waiting_for_files(at, check) else { return };
    // A new snapshot removes files, which is no damage.
    if !failure.is_shortage() && jobs.sync().is_ok_and(|now| now.snapshot == catalog.snapshot) {
        warn!("{at}: replaces its damaged archive by a new snapshot: {failure}");
        jobs.progress.incidents.repairs.increment();
        jobs.send(Job::Rewrite);
    }
}
