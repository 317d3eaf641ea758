//! The guard against a second cluster, which founders make by mistake if they all lose their
//! folders and bootstrap again.
//!
//! Only the members that have joined the first cluster know of that, and they keep connecting. If
//! they are still a majority there, they outnumber the founders. Fewer members than founders may be
//! strays of a cluster that an operator has given up, and stop nobody.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_store::fs;
use tracing::error;

use crate::blocking::outlast_shortage;
use crate::error::Failure;
use crate::files;
use crate::transfer::serve::Server;

fn verdict_path(folder: &Path) -> PathBuf {
    folder.join("second-cluster")
}

/// Whether the operator has declared that the founding was no mistake.
fn is_intended(folder: &Path) -> bool {
    fs::exists(&folder.join("intended"))
}

/// Fails if an earlier start has found the first cluster, and the operator has not overruled that.
pub(crate) fn check(folder: &Path) -> Result<(), Failure> {
    let path = verdict_path(folder);
    match files::if_found(fs::read(&path)).map_err(Failure::of_file(path))? {
        Some(peer) if !is_intended(folder) => {
            let peer = String::from_utf8_lossy(&peer).trim().to_owned();
            Err(Failure::SecondCluster { folder: folder.to_owned(), peer })
        }
        Some(_) | None => Ok(()),
    }
}

/// Waits until another cluster claims the member. If the member is a founder of a cluster that may
/// be a mistake, stores that verdict, and fails.
pub(crate) async fn guard(server: Arc<Server>) -> Result<(), Failure> {
    let founders = server.identity().founders.len();
    let peer = server.directory.claimant(founders).await.to_string();
    let mut status = server.status.clone();
    // An operator who has changed the members wants this cluster.
    let has_only_founders = status
        .wait_for(|status| !status.members.is_empty())
        .await
        .is_ok_and(|status| status.members.len() == founders && status.retired.is_empty());
    let folder = server.folder.clone();
    if !has_only_founders || is_intended(&folder) {
        return Ok(());
    }
    let path = verdict_path(&folder);
    // This blocks the task, so that a stop cannot release the folder in between.
    let store = || files::replace(&path, &peer).map_err(Failure::of_file(&path));
    if let Err(failure) = outlast_shortage(store).await {
        error!("the member could start again, because it cannot store its verdict: {failure}");
    }
    Err(Failure::SecondCluster { folder, peer })
}
