//! The cluster ID, by which nodes with an open directory reject the nodes of other clusters.
//!
//! The founders of a cluster first know only a provisional ID, which a later cluster with the same
//! names would have, too. It is valid only for their inquiries, in which they record each other's
//! run IDs. All other connections need the final cluster ID, so founders that disagree on it never
//! exchange a message.

use std::io;

use evc_runtime::Loc;
use tokio::time::timeout;

use super::error::{HANDSHAKE_TIME_MAX, HandshakeError};
use crate::directory::Directory;
use crate::versions::Purpose;

/// Returns the cluster ID that this node puts in a hello for `purpose`: the provisional ID for a
/// founder's inquiry, and otherwise the final ID.
pub(super) async fn id_for_hello(
    directory: &Directory,
    purpose: Purpose,
) -> Result<u64, HandshakeError> {
    match directory.provisional_cluster_id() {
        Some(founding) if purpose == Purpose::Inquiry && directory.is_founding() => Ok(founding),
        _ => wait_for_cluster_id(directory).await,
    }
}

/// Checks the cluster ID `theirs` in the hello of the peer `from`. A node that waits to be added
/// sends 0, which every cluster accepts.
pub(super) async fn check_peer_id(
    directory: &Directory,
    from: Loc,
    purpose: Purpose,
    theirs: u64,
) -> Result<(), HandshakeError> {
    let is_inquiry = purpose == Purpose::Inquiry;
    if theirs == 0 || is_inquiry && directory.provisional_cluster_id() == Some(theirs) {
        return Ok(());
    }
    // Reject at once, since founders with different names or backups would otherwise wait for each
    // other.
    let is_other_founding = is_inquiry && directory.is_founding();
    if is_other_founding || ![0, theirs].contains(&wait_for_cluster_id(directory).await?) {
        return Err(HandshakeError::OtherCluster(from));
    }
    Ok(())
}

/// Returns the final cluster ID. A founder may have to wait for it, and fails after half the
/// handshake's time limit.
async fn wait_for_cluster_id(directory: &Directory) -> Result<u64, HandshakeError> {
    let mut changes = directory.subscribe_to_changes();
    let founded = async {
        while directory.is_founding() {
            changes.changed().await.expect("the directory has the sender");
        }
    };
    let late = |_| io::Error::other("this founder has not met all other founders yet");
    timeout(HANDSHAKE_TIME_MAX / 2, founded).await.map_err(late)?;
    Ok(directory.cluster_id().expect("the directory is open"))
}
