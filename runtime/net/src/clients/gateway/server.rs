//! The server of a gateway: it accepts connections, and moves the messages of nodes to the backlog.

use std::io;
use std::sync::{Arc, Mutex};

use evc_runtime::{Loc, Schema};
use tokio::io::AsyncWriteExt;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tracing::{debug, info, warn};

use super::backlog::{BACKLOG_BYTES_MAX, Backlog};
use super::options::Gateways;
use super::reply::Reply;
use super::request::Parser;
use super::session::{Session, Shared, State};
use crate::clients::embedded::{EmbeddedClient, Receiver};
use crate::config::Config;
use crate::connection::Connection;
use crate::socket::Peer;
use crate::socket::local::{LocalAddress, LocalSocket};
use crate::transport::link::FLUSH_TIME_MAX;
use crate::transport::listener::{ACCEPT_PAUSE, report_panic};

/// The maximum number of connections to one gateway.
pub(super) const CONNECTIONS_MAX: usize = 64;

/// A gateway whose address is bound.
pub(crate) struct Server<S: Schema> {
    socket: LocalSocket,
    schema: Arc<S>,
    receiver: Receiver<S::Msg>,
    shared: Arc<Shared<S>>,
}

impl<S: Schema> Server<S> {
    /// Listens at `address` for programs that act as the location `at` through `client`.
    pub async fn bind(
        config: &Config,
        at: Loc,
        address: &LocalAddress,
        client: EmbeddedClient<S>,
        gateways: &Gateways,
    ) -> io::Result<Self> {
        let socket = LocalSocket::bind(address).await?;
        info!("{at}: the gateway is at {}", socket.address()?);
        let (sender, receiver) = client.split();
        let schema = Arc::clone(&sender.schema);
        let counters = Arc::clone(&sender.counters);
        let state =
            State { sender, backlog: Backlog::default(), subscriptions: 0, has_stopped: false };
        let shared = Shared {
            at,
            parser: Parser::new(Arc::clone(&schema), config, &gateways.type_parameters),
            secret: gateways.secret_at(address),
            state: Mutex::new(state),
            changes: watch::Sender::new(()),
            counters,
        };
        Ok(Self { socket, schema, receiver, shared: Arc::new(shared) })
    }

    /// Serves clients until the nodes have stopped, and then flushes the pending lines to the
    /// clients for at most [`FLUSH_TIME_MAX`].
    pub async fn run(self) {
        let Self { socket, schema, mut receiver, shared } = self;
        let mut sessions = JoinSet::new();
        // The inbox of an embedded client has no limit, so this task waits for nothing else.
        let forward = async {
            while let Some((from, msg)) = receiver.receive().await {
                let value = &schema.body(&msg);
                add_to_backlog(
                    &shared,
                    &Reply::Message { from, header: schema.header(&msg), value },
                );
            }
        };
        tokio::select! {
            () = forward => {}
            () = accept_connections(socket, &shared, &mut sessions) => {}
        }
        shared.lock().has_stopped = true;
        shared.changes.send_replace(());
        let flushed = async {
            while let Some(ended) = sessions.join_next().await {
                report_panic(ended);
            }
        };
        if timeout(FLUSH_TIME_MAX, flushed).await.is_err() {
            info!("{}: the gateway cuts the connections that are still open", shared.at);
        }
        if shared.lock().backlog.pop().is_some() {
            warn!("{}: messages that no client of the gateway has read are lost", shared.at);
        }
    }
}

/// Adds `message` to the backlog and wakes the sessions, or warns if the backlog is full.
fn add_to_backlog<S: Schema>(shared: &Shared<S>, message: &Reply<'_>) {
    if shared.lock().backlog.push(message.to_json_line()) {
        shared.changes.send_replace(());
    } else {
        let limit = BACKLOG_BYTES_MAX >> 20;
        let problem = format_args!(
            "a message is lost: the gateway's client has {limit} MiB of unread messages"
        );
        shared.count_and_warn("lost: backlog full", problem);
    }
}

/// Accepts connections forever, and starts a session for each.
async fn accept_connections<S: Schema>(
    socket: LocalSocket,
    shared: &Arc<Shared<S>>,
    sessions: &mut JoinSet<()>,
) {
    loop {
        let accepted = socket.accept().await;
        while let Some(ended) = sessions.try_join_next() {
            report_panic(ended);
        }
        match accepted {
            Ok((stream, peer)) if sessions.len() >= CONNECTIONS_MAX => {
                reject_excess_connection(shared, stream, peer).await;
            }
            Ok((stream, peer)) => {
                sessions.spawn(Session::new(Arc::clone(shared), stream, peer).run());
            }
            Err(error) => {
                shared.count_and_warn(
                    "rejected: cannot accept",
                    format_args!("the gateway cannot accept connections: {error}"),
                );
                sleep(ACCEPT_PAUSE).await;
            }
        }
    }
}

/// Closes a connection that exceeds the connection limit, and tells the peer why.
async fn reject_excess_connection<S: Schema>(
    shared: &Shared<S>,
    mut stream: Connection,
    peer: Peer,
) {
    let reason = format!("the gateway has {CONNECTIONS_MAX} connections already");
    shared.count_and_warn(
        "rejected: too many connections",
        format_args!("connection from {peer} closed: {reason}"),
    );
    // The buffer of a new socket has room for the line, so this does not wait.
    let line = Reply::Closed { reason: &reason }.to_json_line();
    if let Err(error) = stream.write_all(line.as_bytes()).await {
        debug!("{}: cannot tell {peer} why its connection is closed: {error}", shared.at);
    }
}
