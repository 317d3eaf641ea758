//! Tracks the running calls of `Log::open`, which their callers may cancel.
//!
//! Starting a member involves other threads, which dropping the future would not stop. So a task
//! completes a cancelled start, and then stops that member. The next start with the same folder
//! waits for that task.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use evc_net::host;
use tokio::sync::oneshot;

use crate::base::error::Failure;
use crate::handle::Handle;

/// The per-folder lock that a start holds until its caller has received the member, or the member
/// has stopped.
type Turn = Arc<tokio::sync::Mutex<()>>;

/// The lock of each folder that is being opened.
static TURNS: Mutex<BTreeMap<PathBuf, Turn>> = Mutex::new(BTreeMap::new());

/// Returns the lock for `folder`, creating it if necessary, and removes unused locks.
fn lock_for_folder(folder: PathBuf) -> Turn {
    let mut turns = host::lock(&TURNS);
    turns.retain(|_, turn| Arc::strong_count(turn) > 1);
    Arc::clone(turns.entry(folder).or_default())
}

/// Runs `start`, which opens the member in `folder`, to completion, even if this future is dropped.
/// In that case the member is stopped again.
pub(crate) async fn run_start_to_completion(
    folder: PathBuf,
    start: impl Future<Output = Result<Arc<Handle>, Failure>> + Send + 'static,
) -> Result<Arc<Handle>, Failure> {
    let turn = lock_for_folder(folder).lock_owned().await;
    let (sender, result) = oneshot::channel();
    let (confirm, receipt) = oneshot::channel();
    tokio::spawn(async move {
        let opened = start.await;
        let end = opened.as_ref().ok().map(|member| Arc::clone(&member.end));
        // If the caller is gone, this drops the handle, which stops the member.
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
