//! The cluster number, by which nodes with an open directory refuse the nodes of other clusters.
//!
//! The founders of a cluster first know only a provisional number, which a later cluster with the
//! same names would have, too. It is valid only for their inquiries, in which they record each
//! other's runs. All other connections need the number of the cluster, so founders that disagree on
//! it never exchange a message.

use std::io;

use evc_runtime::Loc;
use tokio::time::timeout;

use super::error::{HANDSHAKE_TIME_MAX, HandshakeError};
use crate::directory::Directory;
use crate::versions::Purpose;

/// The number in the hello of a node with an open directory.
pub(super) async fn own(directory: &Directory, purpose: Purpose) -> Result<u64, HandshakeError> {
    match directory.founding() {
        Some(founding) if purpose == Purpose::Inquiry && directory.is_founding() => Ok(founding),
        _ => known(directory).await,
    }
}

/// Checks the number in the hello of a peer. A node that waits to be added sends 0, which every
/// cluster accepts.
pub(super) async fn check(
    directory: &Directory,
    from: Loc,
    purpose: Purpose,
    theirs: u64,
) -> Result<(), HandshakeError> {
    let is_inquiry = purpose == Purpose::Inquiry;
    if theirs == 0 || is_inquiry && directory.founding() == Some(theirs) {
        return Ok(());
    }
    // Founders with different names or backups would wait for each other.
    let is_other_founding = is_inquiry && directory.is_founding();
    if is_other_founding || ![0, theirs].contains(&known(directory).await?) {
        return Err(HandshakeError::OtherCluster(from));
    }
    Ok(())
}

/// The number of the cluster, for which a founder may have to wait.
async fn known(directory: &Directory) -> Result<u64, HandshakeError> {
    let mut changes = directory.changes();
    let founded = async {
        while directory.is_founding() {
            changes.changed().await.expect("the directory has the sender");
        }
    };
    let late = |_| io::Error::other("this founder has not met all other founders yet");
    timeout(HANDSHAKE_TIME_MAX / 2, founded).await.map_err(late)?;
    Ok(directory.cluster().expect("the directory is open"))
}
