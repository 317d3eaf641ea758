//! The files with which an operator tells a service how to start without data.
//!
//! An option in a service file holds for every start, so a service with `--found` would found a
//! second cluster if all its disks were lost. A file in the data folder is used only once.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::time::Duration;

use evc_log::Start;
use evc_net::{Signal, Signals};
use tokio::time::sleep;
use tracing::warn;

/// The name of each file, with the start that it asks for.
const FILES: [(&str, Start); 2] = [("found", Start::Found), ("join", Start::Join)];

/// The time between two looks at the folder.
const INTERVAL: Duration = Duration::from_millis(100);

/// Waits until one of the files is in the folder `data`, and returns its start. Returns `None` if
/// the program is stopped first.
pub async fn wait_for_one(data: &Path, signals: &mut Signals) -> Option<Start> {
    let find = || FILES.into_iter().find(|(name, _)| data.join(name).is_file());
    if find().is_none() {
        warn!(
            "there are no data yet. Create the file `{}` to found a cluster, or `{}` to wait for \
             `MEMBER ADD`",
            data.join("found").display(),
            data.join("join").display()
        );
    }
    loop {
        if let Some((_, start)) = find() {
            return Some(start);
        }
        tokio::select! {
            () = sleep(INTERVAL) => {}
            signal = signals.next() => if let Signal::Stop(_) = signal {
                return None;
            },
        }
    }
}

/// Removes the files from the folder `data`, whose members have their own folders now.
///
/// # Errors
/// If a file is there, and cannot be removed.
pub fn remove_all(data: &Path) -> io::Result<()> {
    let mut files = FILES.iter().map(|(name, _)| data.join(name)).filter(|path| path.is_file());
    files.try_for_each(|path| match std::fs::remove_file(path) {
        // Another member with the same folder may have been faster.
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    })
}
