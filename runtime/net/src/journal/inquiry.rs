//! The inquiry: before a node with a data folder handles anything, it asks its peers whether that
//! folder contains everything that they have seen of the node.
//!
//! An inquiry changes nothing at a peer that knows the node, so the newest folder still works after
//! an old copy was tried. A node does not wait for peers that are down, unless its folder is known
//! to be a copy, or is the new folder of a founder: then the missing peer may be the only one that
//! can tell.

use std::time::Duration;

use evc_store::Note;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::warn;

use crate::cluster::stop::Stopping;
use crate::host::BoxFuture;
use crate::journal::admission::{Admission, DataFolder, Unconfirmed};
use crate::report::observe::DialError;
use crate::transport::link::{BACK_OFF, Route, dial};
use crate::transport::listener::report_panic;
use crate::versions::Purpose;

/// How long a node waits for a peer that neither answers nor refuses the connection.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(3);

/// Asks the peers on these routes, and admits the node unless they exclude it.
pub(crate) fn inquire(
    admission: &Admission,
    peers: Vec<Route>,
    mut stopping: Stopping,
) -> BoxFuture<'_, ()> {
    Box::pin(async move {
        let Some(folder) = admission.folder().filter(|_| !admission.is_excluded()) else { return };
        let mut asking = JoinSet::new();
        for route in peers {
            match folder.unconfirmed {
                Some((unconfirmed, _)) => {
                    asking.spawn(ask_until_answered(route, unconfirmed, origin(folder)))
                }
                None => {
                    asking.spawn(async move { drop(timeout(ANSWER_TIME_MAX, ask(&route)).await) })
                }
            };
        }
        let answers = async {
            while let Some(ended) = asking.join_next().await {
                report_panic(ended);
            }
        };
        tokio::select! {
            () = admission.exclusion() => {}
            () = stopping.wait() => {}
            () = answers => admission.admit().await,
        }
        // The tasks keep the folder locked.
        asking.shutdown().await;
    })
}

/// The path of the note that says that a folder is a copy.
fn origin(folder: &DataFolder) -> String {
    folder.path.join(Note::Origin.name()).display().to_string()
}

/// Asks a peer once. [`dial`] records the answer in the route's [`Admission`].
async fn ask(route: &Route) -> Result<(), DialError> {
    dial(route, Purpose::Inquiry).await.map(drop)
}

/// Asks a peer until it accepts the node or reports a lost state.
async fn ask_until_answered(route: Route, unconfirmed: Unconfirmed, origin: String) {
    let (mut pause, pause_max) = BACK_OFF;
    let mut has_warned = false;
    while let Err(error) = ask(&route).await {
        if matches!(&error, DialError::Handshake(error) if error.lost_state().is_some()) {
            return;
        }
        // Founders are rarely started at the same moment.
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
