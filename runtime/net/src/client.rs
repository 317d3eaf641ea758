//! Clients: a program that plays an external location.
//!
//! A client listens at its own address for the outputs of nodes; a guest connects to the nodes
//! instead. It sends each message over a separate connection and then ends it, so that the node's
//! last byte confirms the message.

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
use crate::counters::Counters;
use crate::dialect::Dialect;
use crate::directory::{Address, Directory};
use crate::frame::{self, FrameError};
use crate::handshake::{self, AcceptPolicy, Hello, MessageId, Met, RestartGuard, TAKEN};
use crate::inbox::{Delivery, Inbox, inbox};
use crate::inputs::{InputError, InputRule};
use crate::link::{BACK_OFF, Route, Speaker, dial};
use crate::listener::{Intake, Listener};
use crate::observe::{DialError, Loss, Silent, Watch};
use crate::security::Security;
use crate::signing::{LazySigner, PublicKeys, SignatureError, Signers};
use crate::socket::Acceptor;
use crate::stop::{Stopper, Stopping};
use crate::versions::{Introduction, Purpose, Versions};

/// Why a client failed.
#[derive(Debug, thiserror::Error)]
pub enum ClientError {
    /// A location is not in the configuration.
    #[error("{0}")]
    Config(#[from] ConfigError),
    /// Only its node may act as an internal location.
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
    /// The destination cannot be reached, or refuses the client.
    #[error("cannot reach `{to}` at {address}: {source}")]
    Unreached {
        /// The destination.
        to: Loc,
        /// Its address.
        address: String,
        /// The last error.
        source: DialError,
    },
    /// The message is longer than the greatest frame.
    #[error("{0}")]
    TooLong(FrameError),
    /// An external location must not send the message.
    #[error("the message is not sent: {0}; the configuration has `only-inputs = true`")]
    Input(#[from] InputError),
    /// A signed value in the message has no valid signature.
    #[error("the message cannot be sent: {0}")]
    Signature(#[from] SignatureError),
    /// The destination runs a version that cannot get the message.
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
    /// The exit status for this error: 1 if the input is wrong, 2 for usage, system and network.
    pub fn exit_code(&self) -> u8 {
        match self {
            Self::Config(
                ConfigError::Invalid { .. }
                | ConfigError::At { .. }
                | ConfigError::MissingParameter { .. }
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

/// One connection of a client to a node.
#[derive(Clone, Copy)]
pub(crate) struct Errand<'e> {
    pub to: Loc,
    pub versions: &'e Arc<Versions>,
    pub purpose: Purpose,
    /// How long the client tries to reach the node, and how long it then waits for a confirmation.
    pub patience: Duration,
}

/// An external location that sends and receives.
pub struct Client<S: Schema> {
    at: Loc,
    pub(crate) config: Config,
    versions: Arc<Versions>,
    /// Its private key.
    signer: LazySigner,
    /// The public keys of all signers.
    signers: Arc<Signers>,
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
        let watch = Watch {
            at,
            counters: Arc::clone(&counters),
            observer: Arc::new(Silent),
            recorder: None,
        };
        let keys = PublicKeys::of(config, schema.fingerprint())?;
        let security = client_security(config, at)?;
        // Never used: the task ends when the client is dropped.
        let stopping = stopper.stopping();
        let Listening { listener, inbox, mut tries } =
            listen(config, &schema, &keys, &security, watch, stopping).await?;
        let input_rule = Arc::clone(&listener.input_rule);
        let signers = Arc::clone(&listener.signers);
        let versions = Arc::clone(&listener.versions);
        let mut listening = JoinSet::new();
        listening.spawn(listener.run());
        tries.recv().await;
        Ok(Self {
            at,
            config: config.clone(),
            versions,
            signer: LazySigner::of(config, at, schema.fingerprint()),
            signers,
            security,
            input_rule,
            schema,
            inbox,
            counters,
            _stopper: stopper,
            _listening: listening,
        })
    }

    /// Its counters.
    pub fn counters(&self) -> &Counters {
        &self.counters
    }

    /// Sends `msg` to the node `to` and waits until the node has accepted it. Signed values in it
    /// whose signer is this client are signed with its private key. Tries to reach an
    /// absent node for `patience`; the node then has the same time to accept the message.
    ///
    /// # Errors
    /// If `to` is not in the configuration, is not reached in time, refuses the client, or ends the
    /// connection without accepting the message; or if a signed value in it has no valid signature.
    pub async fn send(&self, to: Loc, msg: &S::Msg, patience: Duration) -> Result<(), ClientError> {
        let errand = Errand { to, versions: &self.versions, purpose: Purpose::Messages, patience };
        self.deliver(errand, msg, false).await
    }

    /// Sends a message that is signed with the private key of the client's location.
    ///
    /// # Errors
    /// If the location does not sign, or its key cannot be used, or as for [`Client::send`].
    pub async fn send_signed(
        &self,
        to: Loc,
        msg: &S::Msg,
        patience: Duration,
    ) -> Result<(), ClientError> {
        let errand = Errand { to, versions: &self.versions, purpose: Purpose::Messages, patience };
        self.deliver(errand, msg, true).await
    }

    /// Checks that the client may send `msg`, and adds signatures to the signed values in it whose
    /// signer is this client. If `is_signed`, also checks that the client has its private key.
    pub(crate) fn prepare(&self, msg: &S::Msg, is_signed: bool) -> Result<(), ClientError> {
        self.input_rule.enforce(&*self.schema, msg)?;
        is_signed.then(|| self.signer.get()).transpose()?;
        self.signers.prove(&*self.schema, msg, || self.signer.get().map_err(ClientError::from))
    }

    /// Sends a message, and waits until the node has accepted it.
    pub(crate) async fn deliver(
        &self,
        errand: Errand<'_>,
        msg: &S::Msg,
        is_signed: bool,
    ) -> Result<(), ClientError> {
        let to = errand.to;
        self.prepare(msg, is_signed)?;
        let signer = is_signed.then(|| self.signer.get()).transpose()?;
        let encode = |out: &mut Vec<u8>| self.schema.encode(msg, out);
        let framed = || match signer {
            Some(signer) => frame::frame(|out| signer.seal(to, out, encode)),
            None => frame::frame(encode),
        };
        let mut frame = framed().map_err(ClientError::TooLong)?;
        let (stream, met) = self.connect(errand).await?;
        if met.is_plain
            && self.schema.has_signed_values()
            && let Ok(signer) = self.signer.get()
        {
            signer.prove_own(met.table.fingerprint, &self.schema.body(msg));
            frame = framed().map_err(ClientError::TooLong)?;
        }
        let own = &errand.versions.table;
        if let Some(dialect) = Dialect::new(own, &met.table, &own.codecs, to, signer) {
            let mut lost = None;
            frame = dialect.translate(&frame, false, &mut |loss| lost = Some(loss));
            if let Some(source) = lost {
                hand_over(errand, stream, &[]).await?;
                return Err(ClientError::NotSent { to, source });
            }
        }
        hand_over(errand, stream, &frame).await
    }

    /// Connects to a node without a message, and returns the node's introduction.
    pub(crate) async fn ask(&self, errand: Errand<'_>) -> Result<Introduction, ClientError> {
        let (stream, met) = self.connect(errand).await?;
        hand_over(errand, stream, &[]).await.map(|()| met.introduction)
    }

    async fn connect(&self, errand: Errand<'_>) -> Result<(Connection, Met), ClientError> {
        let keys = Arc::clone(&self.signers.keys);
        connect(&self.config, self.at, &self.security, keys, &*self.schema, errand).await
    }

    /// The next message for the client, with its sender, header and body; `None` if none arrives
    /// within `patience`. Messages that arrive in between are queued, up to twice
    /// [`INBOX_MAX`](crate::INBOX_MAX).
    pub async fn receive(&mut self, patience: Duration) -> Option<(Loc, Header, Value)> {
        let Delivery { from, msg, .. } = timeout(patience, self.inbox.next()).await.ok()??;
        let header = self.schema.header(&msg).clone();
        let body = self.schema.body(&msg);
        // A listener always knows the sender.
        from.map(|(from, _)| (from, header, body))
    }
}

/// Asks the node `to` for its messages, as the external location `at`, and tries to reach it for
/// `patience`. A node of an older evc only confirms those of `schema`.
///
/// # Errors
/// If `to` is not in the configuration, is not reached in time, or refuses the client.
pub async fn messages_of(
    config: &Config,
    at: Loc,
    to: Loc,
    schema: &impl Schema,
    patience: Duration,
) -> Result<Arc<Table>, ClientError> {
    let keys = PublicKeys::of(config, schema.fingerprint())?;
    let security = Security::of(config, at)?;
    let versions = Arc::new(Versions::of_probe(Table::of(schema)));
    let errand = Errand { to, versions: &versions, purpose: Purpose::Messages, patience };
    let (stream, met) = connect(config, at, &security, keys, schema, errand).await?;
    hand_over(errand, stream, &[]).await.map(|()| met.table)
}

/// Connects from the location `at` to a node, and tries again while the node is absent.
async fn connect(
    config: &Config,
    at: Loc,
    security: &Security,
    keys: Arc<PublicKeys>,
    schema: &impl Schema,
    errand: Errand<'_>,
) -> Result<(Connection, Met), ClientError> {
    let Errand { to, versions, purpose, patience } = errand;
    let place = config.named(to.name())?;
    let started = Instant::now();
    let fingerprint = schema.fingerprint();
    let version = handshake::version(schema.has_signed_values());
    let route = Route {
        hello: Hello { version, fingerprint, from: at, to, first: MessageId::begin() },
        speaker: Speaker { versions: Arc::clone(versions), keys, signer: None },
        address: Address::fixed(&place.address),
        security: security.clone(),
        local_dialer: None,
        at_once: false,
        stays_connected: false,
        standing: None,
    };
    let (mut pause, pause_max) = BACK_OFF;
    loop {
        let source = match dial(&route, purpose).await {
            Ok(connection) => return Ok(connection),
            Err(error) => error,
        };
        if !may_pass(&source) || started.elapsed() + pause > patience {
            return Err(ClientError::Unreached { to, address: place.address.clone(), source });
        }
        sleep(pause).await;
        pause = pause_max.min(pause * 2);
    }
}

/// The security of a client, after a check that its location is external or a guest.
pub(crate) fn client_security(config: &Config, at: Loc) -> Result<Security, ClientError> {
    if config.guest_pattern(at).is_none() && !config.named(at.name())?.external {
        return Err(ClientError::Internal(at));
    }
    Ok(Security::of(config, at)?)
}

/// The listener of a client, which does not run yet.
pub(crate) struct Listening<S: Schema> {
    pub listener: Listener<S>,
    pub inbox: Inbox<S::Msg>,
    /// A channel without messages, which closes when a guest has tried to reach each node once.
    pub tries: mpsc::Receiver<Infallible>,
}

/// Creates the listener of the external location of `watch`, and binds its address if it has one.
pub(crate) async fn listen<S: Schema>(
    config: &Config,
    schema: &Arc<S>,
    keys: &Arc<PublicKeys>,
    security: &Security,
    watch: Watch,
    stopping: Stopping,
) -> Result<Listening<S>, ClientError> {
    let at = watch.at;
    let input_rule = Arc::new(InputRule::of(config, &**schema)?);
    let (trying, tries) = mpsc::channel(1);
    let intake = match config.guest_pattern(at) {
        Some(_) => Intake::Visits(trying),
        None => {
            let address = &config.named(at.name())?.address;
            let failed = |source| ClientError::Bind { loc: at, address: address.clone(), source };
            Intake::Socket(Acceptor::bind(address).await.map_err(failed)?, Address::fixed(address))
        }
    };
    let version = handshake::version(schema.has_signed_values());
    let fingerprint = schema.fingerprint();
    let signers = Arc::new(Signers::new(at, Arc::clone(keys)));
    let (slot, inbox) = inbox();
    let known = config.locations();
    let listener = Listener {
        intake,
        arrivals: Arc::default(),
        local: LocalDialer::new().1,
        policy: AcceptPolicy {
            version,
            fingerprint,
            at,
            known,
            restart_guard: RestartGuard::default(),
        },
        directory: Directory::of(config),
        bulk: None,
        versions: Arc::new(Versions::of_client(Table::of(&**schema), None)),
        security: security.clone(),
        signers,
        schema: Arc::clone(schema),
        input_rule,
        inbox: slot,
        watch,
        stopping,
        defers_verification: false,
    };
    Ok(Listening { listener, inbox, tries })
}

/// Whether another attempt may succeed.
fn may_pass(error: &DialError) -> bool {
    match error {
        DialError::Connect(_) | DialError::Cut(_) => true,
        DialError::Handshake(error) => error.is_passing(),
    }
}

/// Sends frames, ends the connection, and waits until the node has accepted them.
async fn hand_over(
    errand: Errand<'_>,
    stream: Connection,
    frames: &[u8],
) -> Result<(), ClientError> {
    let sent = timeout(errand.patience, send_last(stream, frames)).await;
    sent.unwrap_or_else(|_| Err(std::io::ErrorKind::TimedOut.into()))
        .map_err(|source| ClientError::NotTaken { to: errand.to, source })
}

async fn send_last(mut stream: Connection, frame: &[u8]) -> std::io::Result<()> {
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
