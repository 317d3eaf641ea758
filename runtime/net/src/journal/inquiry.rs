//! The start-up inquiry. Before a node with a data folder handles anything, it asks its peers
//! whether that folder contains everything that they have seen of the node.
//!
//! An inquiry changes nothing at a peer that knows the node, so the newest folder still works after
//! a stale copy was tried. A node does not wait for peers that are down, unless its folder is known
//! to be a copy, or is the new folder of a founder. In those cases, the missing peer may be the
//! only one that can detect lost state.

use std::time::Duration;

use evc_store::Note;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::warn;

use crate::admission::{Admission, DataFolder, Unconfirmed};
use crate::host::BoxFuture;
use crate::report::observe::DialError;
use crate::stop::Stopping;
use crate::transport::link::{BACK_OFF, Route, dial};
use crate::transport::listener::report_panic;
use crate::versions::Purpose;

/// How long a node waits for a peer that neither answers nor refuses the connection.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(3);

/// Asks `peers` to confirm the node's data folder, and then admits the node unless they have
/// excluded it.
pub(crate) fn confirm_folder_with_peers(
    admission: &Admission,
    peers: Vec<Route>,
    mut stopping: Stopping,
) -> BoxFuture<'_, ()> {
    Box::pin(async move {
        if admission.is_excluded() {
            return;
        }
        let Some(folder) = admission.folder() else { return };
        let mut asking = JoinSet::new();
        for route in peers {
            match folder.unconfirmed {
                Some((unconfirmed, _)) => asking.spawn(request_until_answered(
                    route,
                    unconfirmed,
                    origin_note_path(folder),
                )),
                None => asking.spawn(async move {
                    drop(timeout(ANSWER_TIME_MAX, request_confirmation(&route)).await)
                }),
            };
        }
        let answers = async {
            while let Some(ended) = asking.join_next().await {
                report_panic(ended);
            }
        };
        tokio::select! {
            () = admission.wait_until_excluded() => {}
            () = stopping.wait() => {}
            () = answers => admission.admit().await,
        }
        // Wait for the tasks to end, because they keep the data folder locked.
        asking.shutdown().await;
    })
}

/// Returns the path of the file `origin`, which reveals whether `folder` is a copy.
fn origin_note_path(folder: &DataFolder) -> String {
    folder.path.join(Note::Origin.name()).display().to_string()
}

/// Asks the peer on `route` once to confirm the data folder. [`dial`] records the answer in the
/// route's [`Admission`].
async fn request_confirmation(route: &Route) -> Result<(), DialError> {
    dial(route, Purpose::Inquiry).await.map(drop)
}

/// Asks the peer on `route` to confirm the data folder, retrying until the peer accepts the node or
/// reports that it has lost state.
async fn request_until_answered(route: Route, unconfirmed: Unconfirmed, origin: String) {
    let (mut pause, pause_max) = BACK_OFF;
    let mut has_warned = false;
    while let Err(error) = request_confirmation(&route).await {
        if matches!(&error, DialError::Handshake(error) if error.lost_state_reason().is_some()) {
            return;
        }
        // Founders rarely start at the same moment, so warn only once the back-off has reached its
        // maximum.
        if unconfirmed == Unconfirmed::New
            && pause == pause_max
            && !std::mem::replace(&mut has_warned, true)
        {
            warn!(
                "{}: waits for the founder {}: {error}. If that node is gone for good, remove it \
                 from the configuration and start again; it can then come back only as a new member",
                route.hello.from, route.hello.to
            );
        }
        if unconfirmed == Unconfirmed::Copy && pause == BACK_OFF.0 {
            warn!(
                "{}: its data folder is a copy, so the node waits until {} has confirmed the \
                 copy: {error}. If that node is gone for good, and this is the newest copy, \
                 remove `{origin}` and start again",
                route.hello.from, route.hello.to
            );
        }
        sleep(pause).await;
        pause = pause_max.min(pause * 2);
    }
}
