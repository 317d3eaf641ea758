//! The session of one connection to a gateway.
//!
//! A slow client blocks only its own session. A session takes messages from the backlog only when
//! it has written the previous ones, and it stops reading while too many replies are unwritten.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use evc_runtime::{Loc, Schema};
use tokio::io::{AsyncWriteExt, ReadHalf, WriteHalf, split};
use tokio::sync::watch;
use tokio::task::yield_now;
use tokio::time::timeout;
use tracing::{info, warn};

use super::backlog::Backlog;
use super::lines::{Line, Lines};
use super::reply::Reply;
use super::request::{Parser, Request};
use crate::clients::embedded::Sender;
use crate::clients::value::truncate_for_error;
use crate::connection::Connection;
use crate::handshake::HANDSHAKE_TIME_MAX;
use crate::report::counters::Counters;
use crate::report::observe::{Loss, Suppressed};
use crate::socket::local::Secret;
use crate::socket::{PEER_TIMEOUT, Peer};

/// A session stops adding messages when its output reaches this length, and stops reading requests
/// when its pending replies do.
const BATCH_BYTES: usize = 64 << 10;

/// The number of lines after which a session yields to the nodes, which share its thread.
const LINES_IN_A_ROW: u64 = 32;

/// The data that all sessions of one gateway share.
pub(super) struct Shared<S: Schema> {
    /// The location of the gateway.
    pub at: Loc,
    pub parser: Parser<S>,
    /// The secret that the first line of each connection has to show, if any.
    pub secret: Option<Secret>,
    pub state: Mutex<State<S>>,
    /// The signal that tells sessions that the state has changed.
    pub changes: watch::Sender<()>,
    /// The counters of the gateway's location, which also rate-limit the log.
    pub counters: Arc<Counters>,
}

/// The state of a gateway.
pub(super) struct State<S: Schema> {
    pub sender: Sender<S>,
    pub backlog: Backlog,
    /// The number of subscriptions so far. Only the latest subscription is active.
    pub subscriptions: u64,
    /// Whether the nodes have stopped, so that the backlog gets no more messages.
    pub has_stopped: bool,
}

impl<S: Schema> Shared<S> {
    pub fn lock(&self) -> MutexGuard<'_, State<S>> {
        // No code under the lock can panic and leave an inconsistent state.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Counts `problem` under `cause` and logs a warning, less and less often while the cause
    /// persists.
    pub fn count_and_warn(&self, cause: &'static str, problem: std::fmt::Arguments<'_>) {
        if let Some(suppressed) = self.counters.count_error(cause, None) {
            warn!("{}: {problem}{}", self.at, Suppressed(suppressed));
        }
    }
}

/// The state of one client's connection to a gateway.
pub(super) struct Session<S: Schema> {
    shared: Arc<Shared<S>>,
    peer: Peer,
    lines: Lines<ReadHalf<Connection>>,
    writer: WriteHalf<Connection>,
    /// The number of lines read.
    line: u64,
    /// Whether a line has begun like a JSON object. Until then, the peer may be a browser.
    speaks_json: bool,
    /// The sequence number of this session's subscription, if it has subscribed.
    subscription: Option<u64>,
    /// The lines for the client.
    output: Vec<u8>,
    /// The number of bytes of `output` that have been written to the socket.
    written: usize,
    /// The length of the replies in `output`.
    replies: usize,
}

impl<S: Schema> Session<S> {
    pub fn new(shared: Arc<Shared<S>>, stream: Connection, peer: Peer) -> Self {
        let (reader, writer) = split(stream);
        Self {
            shared,
            peer,
            lines: Lines::new(reader),
            writer,
            line: 0,
            speaks_json: false,
            subscription: None,
            output: Vec::new(),
            written: 0,
            replies: 0,
        }
    }

    /// Serves the client until one side ends the connection.
    pub async fn run(mut self) {
        let ended = match self.serve().await {
            Ok(()) => timeout(PEER_TIMEOUT, self.close()).await.unwrap_or_else(|e| Err(e.into())),
            Err(error) => Err(error),
        };
        let at = self.shared.at;
        match ended {
            Ok(()) if self.subscription.is_none() => {}
            Ok(()) => info!("{at}: the subscription of {} has ended", self.peer),
            Err(error) => self.shared.count_and_warn(
                "rejected: cut",
                format_args!(
                    "the gateway's connection from {} is cut; the last lines may be lost: {error}",
                    self.peer
                ),
            ),
        }
    }

    /// Answers requests and writes pending output until the input ends or the connection must be
    /// closed.
    async fn serve(&mut self) -> io::Result<()> {
        if !self.check_secret().await? {
            return Ok(());
        }
        let mut changes = self.shared.changes.subscribe();
        loop {
            if let Some(reason) = self.refill_from_backlog() {
                self.queue_reply(&Reply::Closed { reason });
                return Ok(());
            }
            let unwritten = self.output.get(self.written..).unwrap_or_default();
            tokio::select! {
                biased;
                line = self.lines.next(), if self.replies < BATCH_BYTES => {
                    let Some(line) = line? else { return Ok(()) };
                    if !self.handle_line(&line) {
                        return Ok(());
                    }
                    if self.line.is_multiple_of(LINES_IN_A_ROW) {
                        yield_now().await;
                    }
                }
                count = self.writer.write(unwritten), if !unwritten.is_empty() => {
                    self.advance_output(count?)?;
                }
                changed = changes.changed() => changed.expect("the session keeps the sender alive"),
            }
        }
    }

    /// Reads the first line if the gateway has a secret, and returns whether that line shows it.
    async fn check_secret(&mut self) -> io::Result<bool> {
        let Some(secret) = &self.shared.secret else { return Ok(true) };
        let Some(line) = timeout(HANDSHAKE_TIME_MAX, self.lines.next()).await?? else {
            return Ok(false);
        };
        self.line += 1;
        // An error of the parser would show the messages of the specification.
        let reason = match self.shared.parser.parse(&line) {
            Ok(Request::Hello { secret: shown }) if secret.matches(shown.as_bytes()) => {
                self.queue_reply(&Reply::Welcome { line: self.line });
                return Ok(true);
            }
            Ok(Request::Hello { .. }) => "the secret is wrong",
            _ => r#"expected the secret in the first line, as in {"type":"hello","secret":"…"}"#,
        };
        self.queue_reply(&Reply::Closed { reason });
        let problem =
            format_args!("the gateway closes the connection from {}: {reason}", self.peer);
        self.shared.count_and_warn("rejected: unknown peer", problem);
        Ok(false)
    }

    /// Moves messages from the backlog to the output, if this session is subscribed and its output
    /// is empty. Returns the reason why the session must end, if there is one.
    fn refill_from_backlog(&mut self) -> Option<&'static str> {
        let mut state = self.shared.lock();
        if self.subscription.is_some_and(|number| number != state.subscriptions) {
            return Some("another connection has subscribed");
        }
        if self.subscription.is_some() && self.output.is_empty() {
            while self.output.len() < BATCH_BYTES
                && let Some(line) = state.backlog.pop()
            {
                self.output.extend(line.as_bytes());
            }
        }
        (state.has_stopped && self.output.is_empty()).then_some("the nodes have stopped")
    }

    /// Records that `count` more bytes of the output were written, and clears the output once all
    /// of it is.
    fn advance_output(&mut self, count: usize) -> io::Result<()> {
        if count == 0 {
            return Err(io::ErrorKind::WriteZero.into());
        }
        self.written += count;
        if self.written == self.output.len() {
            self.output = Vec::new();
            self.written = 0;
            self.replies = 0;
        }
        Ok(())
    }

    /// Executes the request in `line` and queues the reply. Returns `false` if the connection must
    /// be closed.
    fn handle_line(&mut self, line: &Line) -> bool {
        self.line += 1;
        if line.is_blank() {
            return true;
        }
        self.speaks_json |= line.begins_an_object();
        if !self.speaks_json {
            self.reject_non_json_peer(line);
            return false;
        }
        match self.shared.parser.parse(line) {
            Ok(Request::Hello { .. }) => self.queue_reply(&Reply::Welcome { line: self.line }),
            Ok(Request::Subscribe) => self.subscribe(),
            Ok(Request::Send { to, msg }) => self.forward_to_node(to, &msg),
            Err(reason) => {
                self.queue_reply(&Reply::Error { line: self.line, retry: false, reason: &reason });
            }
        }
        true
    }

    /// Rejects a peer whose `first` line is not JSON. A web page can make a browser send arbitrary
    /// lines in the body of an HTTP request, but cannot choose the first line.
    fn reject_non_json_peer(&mut self, first: &Line) {
        let found = truncate_for_error(String::from_utf8_lossy(&first.bytes).trim());
        let reason = format!("expected a JSON object as the first line, found `{found}`");
        self.queue_reply(&Reply::Error { line: self.line, retry: false, reason: &reason });
        self.queue_reply(&Reply::Closed {
            reason: "a gateway speaks JSON lines over TCP, not HTTP",
        });
        let peer = &self.peer;
        self.shared.count_and_warn(
            "rejected: garbage",
            format_args!("the gateway closes the connection from {peer}: it does not speak JSON"),
        );
    }

    /// Makes this session the gateway's only subscriber, and queues the confirmation.
    fn subscribe(&mut self) {
        let mut state = self.shared.lock();
        state.subscriptions += 1;
        let earlier = self.subscription.replace(state.subscriptions);
        drop(state);
        self.shared.changes.send_replace(());
        if earlier.is_none() {
            info!("{}: {} has subscribed at the gateway", self.shared.at, self.peer);
        }
        self.queue_reply(&Reply::Subscribed { line: self.line, location: self.shared.at });
    }

    /// Queues `msg` for the node `to`, and replies to the client with `queued` or an error.
    fn forward_to_node(&mut self, to: Loc, msg: &S::Msg) {
        let sent = self.shared.lock().sender.send(to, msg);
        match sent {
            Ok(()) => self.queue_reply(&Reply::Queued { line: self.line }),
            Err(loss) => {
                let retry = matches!(loss, Loss::QueueFull);
                let reason = format!("the message is not sent to `{to}`: {loss}");
                self.queue_reply(&Reply::Error { line: self.line, retry, reason: &reason });
            }
        }
    }

    fn queue_reply(&mut self, reply: &Reply<'_>) {
        let text = reply.to_json_line();
        self.replies += text.len();
        self.output.extend(text.as_bytes());
    }

    /// Writes the rest of the output, and waits until the client closes its end: a socket that is
    /// closed with unread input resets the connection, which may discard the last lines.
    async fn close(&mut self) -> io::Result<()> {
        self.writer.write_all(self.output.get(self.written..).unwrap_or_default()).await?;
        self.writer.shutdown().await?;
        self.lines.discard_rest().await
    }
}
