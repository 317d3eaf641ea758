//! Both ends of the connection on which a guest receives its outputs.
//!
//! A guest has no address. It connects to each node, and the node writes the outputs for the guest
//! to that connection, encoded with the node's own message table. Outputs for a guest that is not
//! connected are lost.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;

use evc_runtime::{Loc, Schema};
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::{Shared, report_panic};
use crate::connection::Connection;
use crate::frame::{self, FrameError};
use crate::handshake::{HANDSHAKE_TIME_MAX, Hello, MessageId, Negotiated, TAKEN, Terms};
use crate::queue::Queue;
use crate::report::observe::{DialError, Rejection};
use crate::transport::link::{BACK_OFF, Link, LinkContext, PEER_TIMEOUT, Route, dial};
use crate::versions::Purpose;

/// The maximum number of guest connections to one node. Each guest uses two. They do not count
/// towards the limit for other locations.
pub const GUEST_CONNECTIONS_MAX: usize = 512;

/// A token that a guest drops when it has tried to reach a node for the first time.
pub(crate) type FirstAttempt = mpsc::Sender<Infallible>;

/// A guard that closes a queue when its writer ends, even if the writer's task is aborted.
struct Closing(Arc<Queue>);

impl Drop for Closing {
    fn drop(&mut self) {
        self.0.close();
    }
}

impl<S: Schema> Shared<S> {
    /// Serves a connection of a guest.
    pub(super) async fn serve_guest(
        &self,
        stream: BufReader<Connection>,
        hello: Hello,
        negotiated: &Negotiated,
        is_local: bool,
    ) -> Result<(), Rejection> {
        let full = |_| Rejection::TooManyConnections(GUEST_CONNECTIONS_MAX);
        let _place = self.guest_permits.try_acquire().map_err(full)?;
        match negotiated.purpose {
            Purpose::Outputs => {
                let written = self.write_outputs(stream, hello.from).await;
                written.map_err(|error| Rejection::Frame(FrameError::Cut(error)))
            }
            _ => self.receive_frames(stream, hello, negotiated, is_local).await,
        }
    }

    /// Writes the outputs for a guest, until it leaves or connects again.
    async fn write_outputs(&self, mut stream: BufReader<Connection>, guest: Loc) -> io::Result<()> {
        let Closing(queue) = &Closing(Arc::default());
        self.guest_links.add(guest, Link::from_queue(queue));
        let mut frames = vec![TAKEN];
        let mut count = 0;
        loop {
            let written = async {
                stream.write_all(&frames).await?;
                stream.flush().await
            };
            timeout(PEER_TIMEOUT, written).await??;
            self.reporter.counters.count_sent(count);
            tokio::select! {
                biased;
                // A guest sends nothing here.
                _ = stream.read_u8() => return Ok(()),
                more = queue.wait_for_messages() => if !more {
                    return Ok(());
                },
            }
            frame::reset_buffer(&mut frames);
            queue.take_all(&mut frames);
            count = frame::count_complete_frames(&frames).messages;
        }
    }

    /// Receives the outputs of all nodes, as a guest. Never completes.
    pub(super) async fn receive_all_outputs(self: &Arc<Self>, first_attempt: FirstAttempt) {
        let mut subscriptions = JoinSet::new();
        for peer in self.directory.peers().into_iter().filter(|peer| !peer.external) {
            let Some(address) = self.directory.watch_address(peer.loc) else { continue };
            let route = Route {
                hello: Hello { to: peer.loc, ..self.policy.outgoing_hello(MessageId::begin()) },
                link_context: LinkContext { versions: Arc::clone(&self.versions), signer: None },
                address,
                security: self.security.clone(),
                local_dialer: None,
                at_once: true,
                stays_connected: true,
                admission: None,
                terms: Terms::default(),
                repeated: 0,
            };
            subscriptions.spawn(Arc::clone(self).receive_outputs(route, first_attempt.clone()));
        }
        drop(first_attempt);
        while let Some(ended) = subscriptions.join_next().await {
            report_panic(ended);
        }
        std::future::pending().await
    }

    /// Receives the outputs of one node, and connects again whenever the connection ends.
    async fn receive_outputs(self: Arc<Self>, route: Route, first_attempt: FirstAttempt) {
        let node = route.hello.to;
        let mut first_attempt = Some(first_attempt);
        let mut failing = None;
        let mut pause = BACK_OFF.0;
        loop {
            let address = route.address.current();
            let subscribed = subscribe_to_outputs(&route).await;
            drop(first_attempt.take());
            match subscribed {
                Ok((stream, negotiated)) => {
                    self.reporter.report_connected(node, &address, failing.take().is_some());
                    pause = BACK_OFF.0;
                    let hello = Hello { from: node, to: self.reporter.at, ..route.hello };
                    if let Err(rejection) =
                        self.receive_frames(stream, hello, &negotiated, false).await
                    {
                        let error = DialError::Cut(io::Error::other(rejection));
                        failing = Some(error.cause());
                        self.reporter.report_unreachable(node, &address, &error, true);
                    }
                }
                Err(error) => {
                    let has_changed = failing.replace(error.cause()) != failing;
                    self.reporter.report_unreachable(node, &address, &error, has_changed);
                }
            }
            sleep(pause).await;
            pause = BACK_OFF.1.min(pause * 2);
        }
    }
}

/// Connects to a node as a guest, and waits until the node confirms that it will send the guest's
/// outputs on this connection.
async fn subscribe_to_outputs(
    route: &Route,
) -> Result<(BufReader<Connection>, Negotiated), DialError> {
    let (connection, negotiated) = dial(route, Purpose::Outputs).await?;
    let mut stream = BufReader::new(connection);
    let confirmed = async {
        match timeout(HANDSHAKE_TIME_MAX, stream.read_u8()).await?? {
            TAKEN => Ok(()),
            _ => Err(io::ErrorKind::InvalidData.into()),
        }
    };
    confirmed.await.map_err(DialError::Cut)?;
    Ok((stream, negotiated))
}
