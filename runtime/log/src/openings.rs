//! The calls of `open` in this program, which their callers may cancel.
//!
//! A start works on other threads, and dropping its future would not end these. So a task completes
//! a cancelled start, and stops that member. The next start with the same folder waits for it.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use evc_net::host;
use tokio::sync::oneshot;

use crate::error::Failure;
use crate::handle::Handle;

/// The lock that a start holds until its caller has the member, or the member has stopped.
type Turn = Arc<tokio::sync::Mutex<()>>;

/// The turns of the folders that are being opened.
static TURNS: Mutex<BTreeMap<PathBuf, Turn>> = Mutex::new(BTreeMap::new());

fn turn_of(folder: PathBuf) -> Turn {
    let mut turns = host::lock(&TURNS);
    turns.retain(|_, turn| Arc::strong_count(turn) > 1);
    Arc::clone(turns.entry(folder).or_default())
}

/// Runs the start of the member in a folder to its end, also if this future is dropped.
pub(crate) async fn complete(
    folder: PathBuf,
    start: impl Future<Output = Result<Arc<Handle>, Failure>> + Send + 'static,
) -> Result<Arc<Handle>, Failure> {
    let turn = turn_of(folder).lock_owned().await;
    let (sender, result) = oneshot::channel();
    let (confirm, receipt) = oneshot::channel();
    tokio::spawn(async move {
        let opened = start.await;
        let end = opened.as_ref().ok().map(|member| Arc::clone(&member.end));
        // Without a caller, this drops the handle, which stops the member.
        drop(sender.send(opened));
        if let (Some(end), Err(_)) = (end, receipt.await) {
            end.wait().await;
        }
        drop(turn);
    });
    let opened = result.await.map_err(|_| Failure::Panicked)?;
    // The task is gone only if the runtime shuts down.
    _ = confirm.send(());
    opened
}
