//! The threads of a log, in orders that the system rarely chooses.

use std::fs;
use std::sync::atomic::Ordering;

use evc_runtime::Loc;
use evc_store::{Disk, Store};

use super::{Job, Shared, SharedLog};
use crate::stop::Stopper;
use crate::tests::data::Folder;

#[test]
fn no_thread_writes_behind_a_batch_that_has_failed() {
    let folder = Folder::new("gap");
    let [here, away] = ["here", "away"].map(|name| folder.0.join(name));
    let (mut store, _) = Store::open(Disk::open(&here).unwrap(), 1).unwrap();
    store.begin_log(b"head").unwrap();
    let shared = Shared::new(Loc::new("a"), Stopper::new().stop_signal());
    let shared_log = SharedLog::new(store);
    shared.close();

    fs::rename(&here, &away).unwrap();
    shared.push_job(Job::Entries(vec![1], 1));
    shared.run_log_thread(b"head", &shared_log).unwrap_err();
    fs::rename(&away, &here).unwrap();

    // The other thread comes before the first one has reported its error.
    shared.push_job(Job::Entries(vec![2], 2));
    shared.run_log_thread(b"head", &shared_log).unwrap();
    assert_eq!(shared.synced.load(Ordering::Acquire), 0);
}
