//! The start-up inquiry. Before a node handles anything, it asks its peers whether its state has
//! everything that they have seen of the node.
//!
//! An inquiry changes nothing at a peer that knows the node, so the newest folder still works after
//! a stale copy was tried. A node does not wait for peers that are down, unless it has no state, or
//! its folder is known to be a copy. In those cases, the missing peer may be the only one that can
//! detect lost state.
//!
//! A node without a state asks twice. Only the second inquiry makes its run known, so a node that
//! is stopped while it waits can start again. It repeats that inquiry at a peer that is down,
//! because that peer may be the only witness at its next start.

use std::time::Duration;

use evc_store::Note;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::{info, warn};

use crate::admission::{Admission, Inquiry, Unconfirmed};
use crate::handshake::RestartGuard;
use crate::host::BoxFuture;
use crate::report::observe::DialError;
use crate::stop::Stopping;
use crate::transport::link::{BACK_OFF, Route, dial};
use crate::transport::listener::report_panic;
use crate::versions::Purpose;

/// How long a node waits for a peer that neither answers nor refuses the connection.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(3);

/// The peers that a starting node asks.
pub(crate) struct Witnesses {
    pub routes: Vec<Route>,
    /// The guard of the node's listener, which notices when a peer starts.
    pub guard: RestartGuard,
    /// Whether a node without a state goes on without the peers that are down.
    pub may_be_missing: bool,
}

/// Asks the `witnesses` to confirm the node's state, and then admits the node unless they have
/// excluded it.
pub(crate) fn confirm_state_with_peers(
    admission: &Admission,
    witnesses: Witnesses,
    mut stopping: Stopping,
) -> BoxFuture<'_, ()> {
    Box::pin(async move {
        if admission.is_excluded() || admission.inquiry() == Inquiry::None {
            return;
        }
        let mut asking = JoinSet::new();
        tokio::select! {
            () = admission.wait_until_excluded() => {}
            () = stopping.wait() => {}
            strangers = ask_all(admission, witnesses, &mut asking) => {
                admission.admit().await;
                for route in strangers {
                    asking.spawn(introduce_until_known(route));
                }
                tokio::select! {
                    () = admission.wait_until_excluded() => {}
                    () = stopping.wait() => {}
                    _ = wait_for_answers(&mut asking) => {}
                }
            }
        }
        // Wait for the tasks to end, because they keep the data folder locked.
        asking.shutdown().await;
    })
}

/// The tasks that ask peers. Each returns its route if the peer does not know the new node yet.
type Asking = JoinSet<Option<Route>>;

/// Asks all `witnesses` side by side, in tasks that are added to `asking`. If the node is new,
/// returns the routes of those that have not recorded its run.
async fn ask_all(admission: &Admission, witnesses: Witnesses, asking: &mut Asking) -> Vec<Route> {
    let Witnesses { routes, guard, may_be_missing } = witnesses;
    let is_new = admission.is_new();
    if let Inquiry::All(unconfirmed) = admission.inquiry()
        && !(is_new && may_be_missing)
    {
        for route in &routes {
            let answered = request_until_answered(route.clone(), unconfirmed, guard.clone());
            asking.spawn(async move {
                answered.await;
                None
            });
        }
        wait_for_answers(asking).await;
        if !is_new {
            return Vec::new();
        }
    }
    for mut route in routes {
        route.terms.introduces = is_new;
        asking
            .spawn(async move { (!is_confirmed_in_time(&route).await && is_new).then_some(route) });
    }
    wait_for_answers(asking).await
}

/// Waits for all tasks, and returns their routes.
async fn wait_for_answers(asking: &mut Asking) -> Vec<Route> {
    let mut routes = Vec::new();
    while let Some(ended) = asking.join_next().await {
        report_panic(ended.map(|route| routes.extend(route)));
    }
    routes
}

/// Asks the peer on `route` once, and returns whether it has confirmed the node's state.
async fn is_confirmed_in_time(route: &Route) -> bool {
    matches!(timeout(ANSWER_TIME_MAX, request_confirmation(route)).await, Ok(Ok(())))
}

/// Repeats the inquiry on `route` until the peer has recorded the node's run.
async fn introduce_until_known(route: Route) -> Option<Route> {
    let (mut pause, pause_max) = BACK_OFF;
    while !is_confirmed_in_time(&route).await {
        sleep(pause).await;
        pause = pause_max.min(pause * 2);
    }
    info!("{}: is known to {} now", route.hello.from, route.hello.to);
    None
}

/// Asks the peer on `route` once to confirm the node's state. [`dial`] records the answer in the
/// route's [`Admission`].
async fn request_confirmation(route: &Route) -> Result<(), DialError> {
    dial(route, Purpose::Inquiry).await.map(drop)
}

/// Asks the peer on `route` to confirm the node's state, retrying until the peer accepts the node
/// or reports that it has lost state.
async fn request_until_answered(route: Route, unconfirmed: Unconfirmed, guard: RestartGuard) {
    let (mut pause, pause_max) = BACK_OFF;
    let mut reported = None;
    loop {
        let inquiry = guard.next_inquiry();
        let Err(error) = request_confirmation(&route).await else { return };
        let refusal = match &error {
            DialError::Handshake(error) => Some(error).filter(|error| !error.is_passing()),
            DialError::Connect(_) | DialError::Cut(_) => None,
        };
        if refusal.is_some_and(|refusal| refusal.lost_state_reason().is_some()) {
            return;
        }
        // New nodes rarely start at the same moment, so a missing one is worth a warning only once
        // the back-off has reached its maximum.
        let is_due = refusal.is_some() || unconfirmed == Unconfirmed::Copy || pause == pause_max;
        if is_due && reported.replace(refusal.is_some()) != Some(refusal.is_some()) {
            warn!("{}: {}", route.hello.from, describe_wait(&route, unconfirmed, &error));
        }
        tokio::select! {
            () = sleep(pause) => pause = pause_max.min(pause * 2),
            // The peer may have started. It goes on as soon as it has its own answers, so this node
            // must not fall behind. After a refusal, two nodes would wake each other for ever.
            () = inquiry, if unconfirmed == Unconfirmed::New && refusal.is_none() => {}
        }
    }
}

/// Says why a node waits for the peer on `route`, and how to go on without it.
fn describe_wait(route: &Route, unconfirmed: Unconfirmed, error: &DialError) -> String {
    let peer = route.hello.to;
    match unconfirmed {
        Unconfirmed::New => format!(
            "has no earlier state, so it waits until {peer} has confirmed that it never had one: \
             {error}. If this is the first start, and that node stays down, add `--without-peers`"
        ),
        Unconfirmed::Founder => format!(
            "waits for the founder {peer}: {error}. If that node is gone for good, remove it from \
             the configuration and start again; it can then come back only as a new member"
        ),
        Unconfirmed::Copy => {
            let folder = route.admission.as_ref().and_then(|admission| admission.folder());
            let origin = folder.expect("only a folder is a copy").path.join(Note::Origin.name());
            format!(
                "its data folder is a copy, so the node waits until {peer} has confirmed the copy: \
                 {error}. If that node is gone for good, and this is the newest copy, remove `{}` \
                 and start again",
                origin.display()
            )
        }
    }
}
