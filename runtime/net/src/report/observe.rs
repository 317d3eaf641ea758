//! Reports of a run: outputs, events and errors.
//!
//! A node reports to an [`Observer`] and, for errors, also to its [`Counters`] and the log. The
//! observer is a trait rather than a channel, so that it costs nothing if it is unused.

use std::net::SocketAddr;
use std::sync::Arc;

use evc_base::count_with_noun;
use evc_runtime::text::Spellings;
use evc_runtime::wire::WireError;
use evc_runtime::{Fault, Header, Loc, Schema, Value};
use tracing::{debug, error, info, warn};

use crate::frame::FrameError;
use crate::handshake::HandshakeError;
use crate::inputs::InputError;
use crate::report::counters::{CAUSES, Counters};
use crate::report::printable::printable;
use crate::report::readiness::Unready;
use crate::report::recorder::Recorder;
use crate::report::streams;
use crate::signing::SignatureError;
use crate::socket::Peer;

pub use crate::queue::Loss;

/// Observes the nodes of a run. The methods are called from the nodes' tasks, so they must return
/// soon and not block. By default they do nothing.
pub trait Observer: Send + Sync + 'static {
    /// Returns whether [`Observer::output`] should be called, which requires converting message
    /// bodies to values.
    fn wants_outputs(&self) -> bool {
        true
    }

    /// Called when the node `from` has sent a message to the external location `to`.
    fn output(&self, from: Loc, to: Loc, header: &Header, body: &Value) {
        let _ = (from, to, header, body);
    }

    /// Returns whether [`Observer::event`] should be called, which requires converting message
    /// bodies to values.
    fn wants_events(&self) -> bool {
        false
    }

    /// Called when the node `at` handles a message. `from` is `None` for boot and initial messages
    /// and for actions, which have no sender.
    fn event(&self, at: Loc, from: Option<Loc>, header: &Header, body: &Value) {
        let _ = (at, from, header, body);
    }

    /// Called when the last event at `at` failed with a run-time error. Its message is consumed,
    /// the state is unchanged, and nothing is sent.
    fn fault(&self, at: Loc, fault: &Fault) {
        let _ = (at, fault);
    }

    /// Called when a message from `from` to `to` is lost.
    fn lost(&self, from: Loc, to: Loc, loss: &Loss) {
        let _ = (from, to, loss);
    }

    /// Called when `from` has connected to `to`.
    fn reached(&self, from: Loc, to: Loc) {
        let _ = (from, to);
    }

    /// Called when an attempt to connect `from` to `to` has failed, or a connection was cut.
    fn unreached(&self, from: Loc, to: Loc, error: &DialError) {
        let _ = (from, to, error);
    }

    /// Called when the node `at` has closed a connection because of what `peer` did. A peer on this
    /// machine that uses a Unix socket has the address `127.0.0.1:0`.
    fn rejected(&self, at: Loc, peer: SocketAddr, rejection: &Rejection) {
        let _ = (at, peer, rejection);
    }
}

/// An observer that ignores everything.
#[derive(Clone, Copy, Debug)]
pub struct Silent;

impl Observer for Silent {
    fn wants_outputs(&self) -> bool {
        false
    }
}

/// Prints one line per output to standard output: `n3 -> client  leader (1, n3)`. If the
/// reader falls far behind, lines are dropped, and the log says how many.
#[derive(Clone, Copy, Debug)]
pub struct Console;

impl Observer for Console {
    fn output(&self, from: Loc, to: Loc, header: &Header, body: &Value) {
        print_output(from, to, header, &format!("{body:#}"));
    }
}

impl Console {
    /// Returns an observer that prints like `Console`, but with values in the syntax of the
    /// specification of `schema`: `some 1` instead of `inl 1`.
    pub fn of(schema: &impl Schema) -> Arc<dyn Observer> {
        Arc::new(Spelled(Spellings::of(schema)))
    }
}

/// A [`Console`] that knows the types of messages.
struct Spelled(Spellings);

impl Observer for Spelled {
    fn output(&self, from: Loc, to: Loc, header: &Header, body: &Value) {
        print_output(from, to, header, &self.0.body(header, body).to_string());
    }
}

fn print_output(from: Loc, to: Loc, header: &Header, body: &str) {
    streams::print_line(&(printable(&format!("{from} -> {to}  {header} {body}")) + "\n"));
}

/// Why a location cannot be reached.
#[derive(Debug, thiserror::Error)]
pub enum DialError {
    /// No connection was established.
    #[error("{0}")]
    Connect(std::io::Error),
    /// The handshake failed.
    #[error("{0}")]
    Handshake(HandshakeError),
    /// A connection was cut. On a lossy link, the last messages may not have arrived.
    #[error("the connection was cut: {0}")]
    Cut(std::io::Error),
}

impl DialError {
    /// Returns the cause under which [`Counters`] counts this error.
    pub fn cause(&self) -> &'static str {
        match self {
            Self::Connect(_) => "unreached: no connection",
            Self::Handshake(_) => "unreached: handshake",
            Self::Cut(_) => "unreached: cut",
        }
    }
}

/// Why a connection from a peer is closed.
#[derive(Debug, thiserror::Error)]
pub enum Rejection {
    /// There are too many connections.
    #[error("there are already {0} connections")]
    TooManyConnections(usize),
    /// The handshake failed.
    #[error("{0}")]
    Handshake(HandshakeError),
    /// The received bytes are not a valid frame.
    #[error("{0}")]
    Frame(FrameError),
    /// The payload of a frame is not a message of the specification.
    #[error("not a message of this specification: {0}")]
    Message(WireError),
    /// The message is an action, which only the process itself can take.
    #[error("`{0}` is an action, which cannot be sent")]
    Action(Header),
    /// The peer is an external location, which must not send the message.
    #[error("{0}; `only-inputs = false` in the configuration would allow that")]
    Input(InputError),
    /// The peer is a guest, which must not send the message.
    #[error("{0}; a guest sends only inputs")]
    Guest(InputError),
    /// A message has an invalid signature.
    #[error("{0}")]
    Signature(SignatureError),
}

impl Rejection {
    /// Returns the cause under which [`Counters`] counts this rejection.
    pub fn cause(&self) -> &'static str {
        match self {
            Self::TooManyConnections(_) => "rejected: too many connections",
            Self::Handshake(error) => match error {
                HandshakeError::Cut(_) => "rejected: cut in handshake",
                HandshakeError::TimedOut => "rejected: no handshake in time",
                HandshakeError::Magic | HandshakeError::Answer => "rejected: garbage",
                HandshakeError::Version { .. } => "rejected: protocol version",
                HandshakeError::Fingerprint { .. } => "rejected: fingerprint",
                HandshakeError::Incompatible(_) => "rejected: version",
                HandshakeError::Parameter(_) => "rejected: parameters",
                HandshakeError::UnknownPeer(_)
                | HandshakeError::Retired(_)
                | HandshakeError::OtherCluster(_) => "rejected: unknown peer",
                HandshakeError::WrongPlace { .. } => "rejected: wrong location",
                HandshakeError::Refused { .. } => "rejected: refused",
                HandshakeError::Tls(_)
                | HandshakeError::UnwantedTls
                | HandshakeError::WithoutTls => "rejected: TLS",
                HandshakeError::NotCertified(_) => "rejected: certificate",
                HandshakeError::Restarted(_)
                | HandshakeError::FolderLost(_)
                | HandshakeError::StaleFolder(_) => "rejected: restarted",
            },
            Self::Frame(FrameError::Cut(_)) => "rejected: cut",
            Self::Frame(FrameError::Truncated) => "rejected: truncated frame",
            Self::Frame(FrameError::TooLong(_)) => "rejected: oversized frame",
            Self::Message(_) | Self::Action(_) => "rejected: message",
            Self::Input(_) | Self::Guest(_) => "rejected: only-inputs",
            Self::Signature(_) => "rejected: signature",
        }
    }
}

/// The reporter of one node: it updates the counters, writes the log and calls the observer.
#[derive(Clone)]
pub(crate) struct Reporter {
    pub at: Loc,
    pub counters: Arc<Counters>,
    pub observer: Arc<dyn Observer>,
    /// The recorder of the trace, if there is one.
    pub recorder: Option<Arc<Recorder>>,
}

impl Reporter {
    /// Returns whether the trace or the observer needs every event.
    pub fn wants_events(&self) -> bool {
        self.recorder.is_some() || self.observer.wants_events()
    }

    /// Waits briefly until the trace is written. This is called before messages leave the program.
    pub fn flush_trace(&self) {
        if let Some(recorder) = &self.recorder {
            recorder.flush();
        }
    }

    /// Counts an error with this `cause`. If it should be logged now, returns the number of log
    /// lines suppressed since the last one.
    fn count_error(&self, cause: &'static str, of: Option<Loc>) -> Option<u64> {
        debug_assert!(CAUSES.iter().any(|(known, _)| *known == cause), "`{cause}` is no cause");
        self.counters.count_error(cause, of)
    }

    /// Reports that the system cannot accept connections.
    pub fn report_accept_failure(&self, error: &std::io::Error) {
        if let Some(suppressed) = self.count_error("rejected: cannot accept", None) {
            warn!("{}: cannot accept connections: {error}{}", self.at, Suppressed(suppressed));
        }
    }

    pub fn report_loss(&self, to: Loc, loss: &Loss) {
        self.report_loss_with_header(to, None, loss);
    }

    /// Reports a lost message, with its header if that is known.
    pub fn report_loss_with_header(&self, to: Loc, header: Option<&Header>, loss: &Loss) {
        if let Some(suppressed) = self.count_error(loss.cause(), Some(to)) {
            let suppressed = Suppressed(suppressed);
            let named = header.map(|header| format!(" `{header}`")).unwrap_or_default();
            match loss {
                // These losses are expected: the run stops, an upgrade is under way, or a guest has
                // left.
                Loss::Stopped | Loss::Version(_) | Loss::Value(_) | Loss::Absent => {
                    info!("{}: a message to {to} is not sent: {loss}{suppressed}", self.at)
                }
                _ => warn!("{}: a message{named} to {to} is lost: {loss}{suppressed}", self.at),
            }
        }
        self.observer.lost(self.at, to, loss);
    }

    /// Reports that the peer `from` has dropped `count` messages while this node was away.
    pub fn report_missed_messages(&self, from: Loc, count: u64) {
        if let Some(suppressed) = self.counters.count_errors("lost: missed", Some(from), count) {
            warn!(
                "{}: has missed {} from {from}, because it was away or too slow{}",
                self.at,
                count_with_noun(count, "message"),
                Suppressed(suppressed)
            );
        }
    }

    /// Reports that the node's process has said whether it can never catch up with its peers.
    #[cold]
    pub fn report_left_behind(&self, is_behind: bool) {
        if self.counters.readiness().set(Unready::LeftBehind, is_behind) && is_behind {
            error!("{}: is left behind: it has missed more than its peers keep", self.at);
        }
    }

    /// Reports that a message was skipped because this version has no such `header`, and the peer
    /// `from` did not translate it.
    pub fn report_skipped_message(&self, from: Loc, header: &Header) {
        if let Some(suppressed) =
            self.count_error(Loss::Version(header.clone()).cause(), Some(from))
        {
            let at = self.at;
            let suppressed = Suppressed(suppressed);
            info!(
                "{at}: a message from {from} is skipped: this version has no `{header}`{suppressed}"
            );
        }
    }

    /// Reports that `messages` to `to` remain unsent when the node stops. They are logged in one
    /// line, since no later line could report suppressed ones.
    pub fn report_unsent_at_stop(&self, to: Loc, messages: usize) {
        for _ in 0..messages {
            self.count_error(Loss::Stopped.cause(), Some(to));
            self.observer.lost(self.at, to, &Loss::Stopped);
        }
        match messages {
            0 => {}
            1 => info!("{}: a message to {to} is not sent: {}", self.at, Loss::Stopped),
            _ => info!("{}: {messages} messages to {to} are not sent: {}", self.at, Loss::Stopped),
        }
    }

    /// Reports that a message to `to` is sent without a signature, because the node has no key.
    pub fn report_unsigned(&self, to: Loc) {
        if let Some(suppressed) = self.count_error("unsigned", Some(to)) {
            let suppressed = Suppressed(suppressed);
            let why = "[signers] has no key of this node";
            warn!("{}: a message to {to} is sent without a signature: {why}{suppressed}", self.at);
        }
    }

    /// Reports that the connection from `peer` was rejected and closed. `from` is the peer's
    /// location, if the handshake accepted it.
    pub fn report_rejection(&self, peer: &Peer, from: Option<Loc>, rejection: &Rejection) {
        if let Some(suppressed) = self.count_error(rejection.cause(), None) {
            let at = self.at;
            let suppressed = Suppressed(suppressed);
            match from {
                Some(from) => {
                    warn!("{at}: connection from {from} at {peer} closed: {rejection}{suppressed}");
                }
                None => warn!("{at}: connection from {peer} closed: {rejection}{suppressed}"),
            }
        }
        self.observer.rejected(self.at, peer.address(), rejection);
    }

    /// Reports a run-time error of the process.
    pub fn report_fault(&self, fault: &Fault) {
        if let Some(suppressed) = self.count_error("fault", None) {
            error!("{}: {fault}; the message has no effect{}", self.at, Suppressed(suppressed));
        }
        self.observer.fault(self.at, fault);
    }

    /// Reports that `to` cannot be reached at `address`. `has_changed` says whether the previous
    /// attempt had a different result; a repeated failure is logged at a lower level.
    pub fn report_unreachable(&self, to: Loc, address: &str, error: &DialError, has_changed: bool) {
        let line = self.count_error(error.cause(), Some(to));
        match (error, line) {
            (DialError::Handshake(error), Some(suppressed))
                if has_changed && !error.is_passing() =>
            {
                error!(
                    "{}: cannot communicate with {to} at {address}: {error}{}",
                    self.at,
                    Suppressed(suppressed)
                );
            }
            (_, Some(suppressed)) if has_changed => {
                let suppressed = Suppressed(suppressed);
                info!("{}: {to} at {address} is not reached: {error}{suppressed}", self.at);
            }
            (_, Some(_) | None) => {
                debug!("{}: {to} at {address} is not reached: {error}", self.at);
            }
        }
        self.observer.unreached(self.at, to, error);
    }

    /// Reports a successful connection to `to`. `has_changed` says whether `to` was reported as
    /// unreachable before.
    pub fn report_connected(&self, to: Loc, address: &str, has_changed: bool) {
        if has_changed {
            info!("{}: {to} at {address} is reached", self.at);
        } else {
            debug!("{}: {to} at {address} is reached", self.at);
        }
        self.observer.reached(self.at, to);
    }
}

/// The number of suppressed log lines about the same cause, displayed as ` (3 more not shown)`.
pub(crate) struct Suppressed(pub u64);

impl std::fmt::Display for Suppressed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.0 {
            0 => Ok(()),
            suppressed => write!(f, " ({suppressed} more not shown)"),
        }
    }
}
