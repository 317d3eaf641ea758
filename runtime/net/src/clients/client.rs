//! Clients: programs that act as external locations.
//!
//! A client listens at its own address for the outputs of nodes; a guest connects to the nodes
//! instead. A client sends each message over a separate connection and then closes its side, and
//! the node confirms the message with a final byte.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use evc_runtime::upgrade::Table;
use evc_runtime::{Header, Loc, Schema, Value};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::config::{Config, ConfigError};
use crate::connection::{Connection, LocalDialer};
use crate::directory::{Address, Directory};
use crate::frame::{self, FrameError};
use crate::handshake::{AcceptPolicy, Hello, MessageId, Negotiated, RestartGuard, TAKEN, Terms};
use crate::inbox::{Delivery, Inbox, inbox};
use crate::inputs::{InputError, InputRule};
use crate::report::counters::Counters;
use crate::report::observe::{DialError, Loss, Reporter, Silent};
use crate::signing::{LazySigner, PublicKeys, SignatureError, Verifier};
use crate::socket::Acceptor;
use crate::stop::{Stopper, Stopping};
use crate::transport::link::{BACK_OFF, Congestion, LinkContext, Route, dial};
use crate::transport::listener::{ConnectionSource, Listener};
use crate::transport::security::Security;
use crate::versions::translator::Translator;
use crate::versions::{Purpose, VersionInfo, Versions};

/// Why a client failed.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// A location is not in the configuration.
    #[error("{0}")]
    Config(#[from] ConfigError),
    /// The location is internal, and only its own node may act as an internal location.
    #[error("`{0}` is not external: only an external location can be a client")]
    Internal(Loc),
    /// A client cannot belong to a node of another program.
    #[error("`{0}` does not run in this program, so no client can belong to it")]
    NotHere(Loc),
    /// The client cannot listen at its own address.
    #[error(
        "cannot listen for the client `{loc}` at {address}: {source}; \
         is another client running?"
    )]
    Bind {
        /// The client's location.
        loc: Loc,
        /// Its address.
        address: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// The destination cannot be reached, or rejects the client.
    #[error("cannot reach `{to}` at {address}: {source}")]
    Unreached {
        /// The destination.
        to: Loc,
        /// Its address.
        address: String,
        /// The last error.
        source: DialError,
    },
    /// The message exceeds the maximum frame length.
    #[error("{0}")]
    TooLong(FrameError),
    /// An external location must not send the message.
    #[error(
        "the message is not sent: {0}; `only-inputs = false` in the configuration would allow that"
    )]
    Input(#[from] InputError),
    /// A signed value in the message has no valid signature.
    #[error("the message cannot be sent: {0}")]
    Signature(#[from] SignatureError),
    /// The destination runs a version that cannot receive the message.
    #[error("the message is not sent to `{to}`: {source}")]
    NotSent {
        /// The destination.
        to: Loc,
        /// The reason.
        source: Loss,
    },
    /// The connection ended before the destination confirmed the message.
    #[error("`{to}` did not accept the message: {source}")]
    NotTaken {
        /// The destination.
        to: Loc,
        /// The operating system's error.
        source: std::io::Error,
    },
}

impl ClientError {
    /// Returns the exit status for this error: 1 for invalid input, and 2 for usage, system and
    /// network errors.
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::Config(
                ConfigError::Invalid { .. }
                | ConfigError::At { .. }
                | ConfigError::MissingParameter { .. }
                | ConfigError::Unprotected { .. }
                | ConfigError::Several(_),
            )
            | Self::TooLong(_)
            | Self::Input(_)
            | Self::Signature(_) => 1,
            Self::Config(
                ConfigError::Read { .. }
                | ConfigError::Format { .. }
                | ConfigError::MissingLocation { .. }
                | ConfigError::MissingNumber { .. }
                | ConfigError::Certificate { .. }
                | ConfigError::WithoutInputs { .. }
                | ConfigError::WithoutTls { .. }
                | ConfigError::Key { .. }
                | ConfigError::NoSigner { .. }
                | ConfigError::WithoutSigning { .. },
            )
            | Self::Internal(_)
            | Self::NotHere(_)
            | Self::Bind { .. }
            | Self::Unreached { .. }
            | Self::NotSent { .. }
            | Self::NotTaken { .. } => 2,
        }
    }
}

/// The settings of one connection from a client to a node.
#[derive(Clone, Copy)]
pub(crate) struct ConnectOptions<'e> {
    pub to: Loc,
    pub versions: &'e Arc<Versions>,
    pub purpose: Purpose,
    /// How long the client tries to reach the node, and how long it then waits for a confirmation.
    pub time_limit: Duration,
}

/// An external location that sends messages to nodes and receives their outputs.
pub struct Client<S: Schema> {
    at: Loc,
    pub(crate) config: Config,
    versions: Arc<Versions>,
    /// The client's private key.
    signer: LazySigner,
    /// The public keys of all signers.
    verifier: Arc<Verifier>,
    security: Security,
    input_rule: Arc<InputRule>,
    pub(crate) schema: Arc<S>,
    inbox: Inbox<S::Msg>,
    counters: Arc<Counters>,
    /// Keeps the listener running, which ends when its last stopper is dropped.
    _stopper: Stopper,
    /// The listener's task; it ends with the client.
    _listening: JoinSet<()>,
}

impl<S: Schema> Client<S> {
    /// Starts to listen as the external location or guest `at` of `config`. Must be called within a
    /// runtime, such as that of [`block_on`](crate::cluster::block_on).
    ///
    /// # Errors
    /// If `at` is not an external location of the configuration, or its address cannot be bound.
    pub async fn open(config: &Config, at: Loc, schema: S) -> Result<Self, ClientError> {
        let schema = Arc::new(schema);
        let stopper = Stopper::new();
        let counters = Arc::new(Counters::default());
        let reporter = Reporter {
            at,
            counters: Arc::clone(&counters),
            observer: Arc::new(Silent),
            recorder: None,
        };
        let keys = PublicKeys::from_config(config, &*schema)?;
        let security = client_security(config, at)?;
        // Never used: the task ends when the client is dropped.
        let stopping = stopper.stop_signal();
        let Listening { listener, inbox, mut first_attempts } =
            create_client_listener(config, &schema, &keys, &security, reporter, stopping).await?;
        let input_rule = Arc::clone(&listener.input_rule);
        let verifier = Arc::clone(&listener.verifier);
        let versions = Arc::clone(&listener.versions);
        let mut listening = JoinSet::new();
        listening.spawn(listener.run());
        first_attempts.recv().await;
        Ok(Self {
            at,
            config: config.clone(),
            versions,
            signer: LazySigner::new(config, at, schema.fingerprint()),
            verifier,
            security,
            input_rule,
            schema,
            inbox,
            counters,
            _stopper: stopper,
            _listening: listening,
        })
    }

    /// Returns the client's counters.
    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// Sends `msg` to the node `to` and waits until the node has accepted it. Signed values in it
    /// whose signer is this client are signed with its private key. Tries to reach an
    /// absent node for `time_limit`; the node then has the same time to accept the message.
    ///
    /// # Errors
    /// If `to` is not in the configuration, is not reached in time, refuses the client, or ends the
    /// connection without accepting the message; or if a signed value in it has no valid signature.
    pub async fn send(
        &self,
        to: Loc,
        msg: &S::Msg,
        time_limit: Duration,
    ) -> Result<(), ClientError> {
        let options =
            ConnectOptions { to, versions: &self.versions, purpose: Purpose::Messages, time_limit };
        self.deliver(options, msg, false).await
    }

    /// Sends a message that is signed with the private key of the client's location.
    ///
    /// # Errors
    /// If the location does not sign, or its key cannot be used, or as for [`Client::send`].
    pub async fn send_signed(
        &self,
        to: Loc,
        msg: &S::Msg,
        time_limit: Duration,
    ) -> Result<(), ClientError> {
        let options =
            ConnectOptions { to, versions: &self.versions, purpose: Purpose::Messages, time_limit };
        self.deliver(options, msg, true).await
    }

    /// Checks that the client may send `msg`, and signs the signed values in `msg` whose signer is
    /// this client. If `is_signed`, also checks that the client has its private key.
    pub(crate) fn check_and_sign(&self, msg: &S::Msg, is_signed: bool) -> Result<(), ClientError> {
        self.input_rule.enforce(&*self.schema, msg)?;
        is_signed.then(|| self.signer.get()).transpose()?;
        self.verifier
            .sign_values(&*self.schema, msg, || self.signer.get().map_err(ClientError::from))
    }

    /// Sends a message, and waits until the node has accepted it.
    pub(crate) async fn deliver(
        &self,
        options: ConnectOptions<'_>,
        msg: &S::Msg,
        is_signed: bool,
    ) -> Result<(), ClientError> {
        let to = options.to;
        self.check_and_sign(msg, is_signed)?;
        let signer = is_signed.then(|| self.signer.get()).transpose()?;
        let encode = |out: &mut Vec<u8>| self.schema.encode(msg, out);
        let framed = match signer {
            Some(signer) => frame::frame(|out| signer.sign_message(to, out, encode)),
            None => frame::frame(encode),
        };
        let mut frame = framed.map_err(ClientError::TooLong)?;
        let (stream, negotiated) = self.connect(options).await?;
        let own = &options.versions.table;
        if let Some(translator) = Translator::new(own, &negotiated.table, &own.codecs, to, signer) {
            let mut lost = None;
            frame = translator.translate(&frame, false, &mut |loss| lost = Some(loss));
            if let Some(source) = lost {
                send_confirmed(options, stream, &[]).await?;
                return Err(ClientError::NotSent { to, source });
            }
        }
        send_confirmed(options, stream, &frame).await
    }

    /// Connects to a node without sending a message, and returns the node's version.
    pub(crate) async fn query_version(
        &self,
        options: ConnectOptions<'_>,
    ) -> Result<VersionInfo, ClientError> {
        let (stream, negotiated) = self.connect(options).await?;
        send_confirmed(options, stream, &[]).await.map(|()| negotiated.version_info)
    }

    /// Connects to the node `options.to` and performs the handshake, retrying until the time limit.
    async fn connect(
        &self,
        options: ConnectOptions<'_>,
    ) -> Result<(Connection, Negotiated), ClientError> {
        connect_with_retry(&self.config, self.at, &self.security, &*self.schema, options).await
    }

    /// Waits for the next message and returns its sender, header and body, or `None` if none
    /// arrives within `time_limit`. Messages that arrive between calls are queued, up to twice
    /// [`INBOX_MAX`](crate::INBOX_MAX).
    pub async fn receive(&mut self, time_limit: Duration) -> Option<(Loc, Header, Value)> {
        let Delivery { from, msg, .. } = timeout(time_limit, self.inbox.next()).await.ok()??;
        let header = self.schema.header(&msg).clone();
        let body = self.schema.body(&msg);
        // A listener always knows the sender.
        from.map(|(from, _)| (from, header, body))
    }
}

/// Queries the node `to` for its message types, acting as the external location `at`, and tries to
/// reach it for `time_limit`.
///
/// # Errors
/// If `to` is not in the configuration, is not reached in time, or refuses the client.
pub async fn messages_of(
    config: &Config,
    at: Loc,
    to: Loc,
    schema: &impl Schema,
    time_limit: Duration,
) -> Result<Arc<Table>, ClientError> {
    let security = Security::from_config(config, at)?;
    let versions = Arc::new(Versions::for_probe(Table::of(schema)));
    let options =
        ConnectOptions { to, versions: &versions, purpose: Purpose::Messages, time_limit };
    let (stream, negotiated) = connect_with_retry(config, at, &security, schema, options).await?;
    send_confirmed(options, stream, &[]).await.map(|()| negotiated.table)
}

/// Connects from the location `at` to a node. Retries transient errors with exponential back-off
/// until the time limit.
async fn connect_with_retry(
    config: &Config,
    at: Loc,
    security: &Security,
    schema: &impl Schema,
    options: ConnectOptions<'_>,
) -> Result<(Connection, Negotiated), ClientError> {
    let ConnectOptions { to, versions, purpose, time_limit } = options;
    let place = config.named(to.name())?;
    let started = Instant::now();
    let fingerprint = schema.fingerprint();
    let route = Route {
        hello: Hello { fingerprint, from: at, to, first: MessageId::begin() },
        link_context: LinkContext { versions: Arc::clone(versions), signer: None },
        address: Address::fixed(&place.address),
        security: security.clone(),
        local_dialer: None,
        at_once: false,
        stays_connected: false,
        admission: None,
        terms: Terms::default(),
        repeated: 0,
    };
    let (mut pause, pause_max) = BACK_OFF;
    loop {
        let source = match dial(&route, purpose).await {
            Ok(connection) => return Ok(connection),
            Err(error) => error,
        };
        if !is_transient(&source) || started.elapsed() + pause > time_limit {
            return Err(ClientError::Unreached { to, address: place.address.clone(), source });
        }
        sleep(pause).await;
        pause = pause_max.min(pause * 2);
    }
}

/// Checks that `at` is an external location or a guest, and returns its connection security
/// settings.
pub(crate) fn client_security(config: &Config, at: Loc) -> Result<Security, ClientError> {
    if config.guest_pattern(at).is_none() && !config.named(at.name())?.external {
        return Err(ClientError::Internal(at));
    }
    Ok(Security::from_config(config, at)?)
}

/// A client's listener that has been created but does not run yet, with its inbox.
pub(crate) struct Listening<S: Schema> {
    pub listener: Listener<S>,
    pub inbox: Inbox<S::Msg>,
    /// A channel without messages, which closes when a guest has tried to reach each node once.
    pub first_attempts: mpsc::Receiver<Infallible>,
}

/// Creates the listener for the external location `reporter.at`, and binds its address unless it is
/// a guest.
pub(crate) async fn create_client_listener<S: Schema>(
    config: &Config,
    schema: &Arc<S>,
    keys: &Arc<PublicKeys>,
    security: &Security,
    reporter: Reporter,
    stopping: Stopping,
) -> Result<Listening<S>, ClientError> {
    let at = reporter.at;
    let input_rule = Arc::new(InputRule::from_config(config, &**schema)?);
    let (first_attempt, first_attempts) = mpsc::channel(1);
    let connection_source = match config.guest_pattern(at) {
        Some(_) => ConnectionSource::Subscriptions(first_attempt),
        None => {
            let address = &config.named(at.name())?.address;
            let failed = |source| ClientError::Bind { loc: at, address: address.clone(), source };
            ConnectionSource::Socket(
                Acceptor::bind(address).await.map_err(failed)?,
                Address::fixed(address),
            )
        }
    };
    let fingerprint = schema.fingerprint();
    let verifier = Arc::new(Verifier::new(at, Arc::clone(keys)));
    let (inbox_sender, inbox) = inbox();
    let known = config.locations();
    let listener = Listener {
        connection_source,
        guest_links: Arc::default(),
        local: LocalDialer::new().1,
        policy: AcceptPolicy {
            fingerprint,
            at,
            known,
            restart_guard: RestartGuard::default(),
            acknowledging_run: None,
        },
        directory: Directory::from_config(config),
        bulk: None,
        versions: Arc::new(Versions::for_client(Table::of(&**schema))),
        security: security.clone(),
        verifier,
        schema: Arc::clone(schema),
        input_rule,
        inbox: inbox_sender,
        reporter,
        stopping,
        defers_verification: false,
        receipts: Arc::default(),
        congestion: Congestion::default(),
    };
    Ok(Listening { listener, inbox, first_attempts })
}

/// Returns whether another connection attempt may succeed after `error`.
fn is_transient(error: &DialError) -> bool {
    match error {
        DialError::Connect(_) | DialError::Cut(_) => true,
        DialError::Handshake(error) => error.is_passing(),
    }
}

/// Sends `frames`, closes the connection, and waits up to the time limit for the node to confirm
/// them.
async fn send_confirmed(
    options: ConnectOptions<'_>,
    stream: Connection,
    frames: &[u8],
) -> Result<(), ClientError> {
    let sent = timeout(options.time_limit, write_and_await_ack(stream, frames)).await;
    sent.unwrap_or_else(|_| Err(std::io::ErrorKind::TimedOut.into()))
        .map_err(|source| ClientError::NotTaken { to: options.to, source })
}

/// Writes `frame`, closes the writing side of `stream`, and reads the node's confirmation byte.
async fn write_and_await_ack(mut stream: Connection, frame: &[u8]) -> std::io::Result<()> {
    stream.write_all(frame).await?;
    stream.shutdown().await?;
    match stream.read_u8().await {
        Ok(TAKEN) => Ok(()),
        Ok(_) => Err(std::io::ErrorKind::InvalidData.into()),
        Err(error) if error.kind() == std::io::ErrorKind::UnexpectedEof => {
            let why = "the node closed the connection; its log says why";
            Err(std::io::Error::new(error.kind(), why))
        }
        Err(error) => Err(error),
    }
}
