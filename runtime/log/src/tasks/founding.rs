//! The guard against a second cluster, which founders create by accident if they all lose their
//! folders and bootstrap again.
//!
//! Only the members that have joined the first cluster know of that, and they keep connecting. If
//! they are still a majority there, they outnumber the founders. Fewer members than founders may be
//! strays of a cluster that an operator has given up, and stop nobody. Nor does a single stray
//! stop a restored cluster.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_store::fs;
use tracing::error;

use crate::base::blocking::retry_during_shortage;
use crate::base::error::Failure;
use crate::base::files;
use crate::transfer::serve::Server;

fn second_cluster_path(folder: &Path) -> PathBuf {
    folder.join("second-cluster")
}

/// Returns whether the operator has created the file `intended`, which confirms that the new
/// cluster is wanted.
fn is_intended(folder: &Path) -> bool {
    fs::exists(&folder.join("intended"))
}

/// Fails if an earlier run has detected a previous cluster, unless the operator has confirmed the
/// new cluster.
pub(crate) fn check_not_second_cluster(folder: &Path) -> Result<(), Failure> {
    let path = second_cluster_path(folder);
    match files::if_found(fs::read(&path)).map_err(Failure::for_file(path))? {
        Some(peer) if !is_intended(folder) => {
            let peer = String::from_utf8_lossy(&peer).trim().to_owned();
            Err(Failure::SecondCluster { folder: folder.to_owned(), peer })
        }
        Some(_) | None => Ok(()),
    }
}

/// Waits until another cluster claims the member. If the member's own cluster still consists of its
/// founders and is not marked as intended, records this on disk and fails.
pub(crate) async fn guard_against_second_cluster(server: Arc<Server>) -> Result<(), Failure> {
    let identity = server.identity().clone();
    let founders = identity.founders.len();
    // A member that was down during a restore may come back at any time. Alone, it has no majority.
    let claimants = if identity.is_restored() { founders.max(2) } else { founders };
    let peer = server.directory.claimant(claimants).await.to_string();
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
    let path = second_cluster_path(&folder);
    // This blocks the task, so that a stop cannot release the folder in between.
    let store = || files::replace_atomically(&path, &peer).map_err(Failure::for_file(&path));
    if let Err(failure) = retry_during_shortage(store).await {
        error!("the member could start again, because it cannot store its verdict: {failure}");
    }
    Err(Failure::SecondCluster { folder, peer })
}
