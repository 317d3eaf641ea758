//! Clients: a program that plays an external location.
//!
//! A client listens at its own address for the outputs of nodes. It sends each message over a
//! separate connection and then ends it, so that the node's last byte confirms the message.

use std::sync::Arc;
use std::time::Duration;

use evc_runtime::{Header, Loc, Schema, Value};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::addresses::Address;
use crate::config::{Config, ConfigError, Place};
use crate::connection::{Connection, Door};
use crate::frame::{self, FrameError};
use crate::handshake::{self, Hello, Lasting, Serial, TAKEN, Welcome};
use crate::inbox::{Delivery, Inbox, inbox};
use crate::link::{BACK_OFF, Route, dial};
use crate::listener::Listener;
use crate::observe::{DialError, Silent, Watch};
use crate::security::Security;
use crate::signing::{LazySigner, PublicKeys, SignatureError, Signers};
use crate::socket::Acceptor;
use crate::stop::{Stopper, Stopping};
use crate::tally::Tally;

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
        /// What the system says.
        source: std::io::Error,
    },
    /// The destination cannot be reached, or refuses the client.
    #[error("cannot reach `{to}` at {address}: {source}")]
    Unreached {
        /// The destination.
        to: Loc,
        /// Its address.
        address: String,
        /// What happened last.
        source: DialError,
    },
    /// The message is longer than the greatest frame.
    #[error("{0}")]
    TooLong(FrameError),
    /// A signed value in the message has no valid signature.
    #[error("the message cannot be sent: {0}")]
    Signature(#[from] SignatureError),
    /// The connection ended before the destination confirmed the message.
    #[error("`{to}` did not accept the message: {source}")]
    NotTaken {
        /// The destination.
        to: Loc,
        /// What happened.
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
            | Self::Signature(_) => 1,
            Self::Config(
                ConfigError::Read { .. }
                | ConfigError::Format { .. }
                | ConfigError::MissingLocation { .. }
                | ConfigError::MissingNumber { .. }
                | ConfigError::Certificate { .. }
                | ConfigError::WithoutTls { .. }
                | ConfigError::Key { .. }
                | ConfigError::NoSigner { .. }
                | ConfigError::WithoutSigning { .. },
            )
            | Self::Internal(_)
            | Self::NotHere(_)
            | Self::Bind { .. }
            | Self::Unreached { .. }
            | Self::NotTaken { .. } => 2,
        }
    }
}

/// An external location that sends and receives.
pub struct Client<S: Schema> {
    at: Loc,
    config: Config,
    /// Its private key.
    signer: LazySigner,
    /// The public keys of all.
    signers: Arc<Signers>,
    security: Security,
    schema: Arc<S>,
    inbox: Inbox<S::Msg>,
    tally: Arc<Tally>,
    /// Keeps the listener running, which ends when its last stopper is dropped.
    _stopper: Stopper,
    /// The listener's task; it ends with the client.
    _listening: JoinSet<()>,
}

impl<S: Schema> Client<S> {
    /// Starts to listen as the external location `at` of `config`. Must be called within a runtime,
    /// such as that of [`block_on`](crate::cluster::block_on).
    ///
    /// # Errors
    /// If `at` is not an external location of the configuration, or its address cannot be bound.
    pub async fn open(config: &Config, at: Loc, schema: S) -> Result<Self, ClientError> {
        let schema = Arc::new(schema);
        let stopper = Stopper::new();
        let tally = Arc::new(Tally::default());
        let watch =
            Watch { at, tally: Arc::clone(&tally), observer: Arc::new(Silent), recorder: None };
        let keys = PublicKeys::of(config, schema.fingerprint())?;
        // Never used: the task ends when the client is dropped.
        let (listener, inbox) = listen(config, &schema, &keys, watch, stopper.stopping()).await?;
        let (security, signers) = (listener.security.clone(), Arc::clone(&listener.signers));
        let mut listening = JoinSet::new();
        listening.spawn(listener.run());
        Ok(Self {
            at,
            config: config.clone(),
            signer: LazySigner::of(config, at, schema.fingerprint()),
            signers,
            security,
            schema,
            inbox,
            tally,
            _stopper: stopper,
            _listening: listening,
        })
    }

    /// Its counters.
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// Sends `msg` to the node `to` and waits until the node has accepted it. Signed values in it
    /// whose signer is this client are signed with its private key. Tries to reach an
    /// absent node for `patience`; the node then has the same time to accept the message.
    ///
    /// # Errors
    /// If `to` is not in the configuration, is not reached in time, refuses the client, or ends the
    /// connection without accepting the message; or if a signed value in it has no valid signature.
    pub async fn send(&self, to: Loc, msg: &S::Msg, patience: Duration) -> Result<(), ClientError> {
        self.prove(msg)?;
        let frame = frame::frame(|out| self.schema.encode(msg, out));
        self.deliver(to, &frame.map_err(ClientError::TooLong)?, patience).await
    }

    /// The same, signed with the private key of the client's location.
    ///
    /// # Errors
    /// If the location does not sign, or its key cannot be used, or as for [`Client::send`].
    pub async fn send_signed(
        &self,
        to: Loc,
        msg: &S::Msg,
        patience: Duration,
    ) -> Result<(), ClientError> {
        let signer = self.signer.get()?;
        self.prove(msg)?;
        let encode = |out: &mut Vec<u8>| self.schema.encode(msg, out);
        let frame = frame::frame(|out| signer.seal(to, out, encode));
        self.deliver(to, &frame.map_err(ClientError::TooLong)?, patience).await
    }

    /// Signs the values in a message that the client has signed.
    fn prove(&self, msg: &S::Msg) -> Result<(), ClientError> {
        self.signers.prove(&*self.schema, msg, || self.signer.get().map_err(ClientError::from))
    }

    async fn deliver(&self, to: Loc, frame: &[u8], patience: Duration) -> Result<(), ClientError> {
        let place = self.config.named(to.name())?;
        let stream = self.connect(place, patience).await?;
        let sent = timeout(patience, hand_over(stream, frame)).await;
        sent.unwrap_or_else(|_| Err(std::io::ErrorKind::TimedOut.into()))
            .map_err(|source| ClientError::NotTaken { to, source })
    }

    async fn connect(&self, place: &Place, patience: Duration) -> Result<Connection, ClientError> {
        let started = Instant::now();
        let fingerprint = self.schema.fingerprint();
        let version = handshake::version(self.schema.has_signed_values());
        let (to, first) = (place.loc, Serial::begin());
        let hello = Hello { version, fingerprint, from: self.at, to, first };
        let (address, security) = (Address::fixed(&place.address), self.security.clone());
        let route =
            Route { hello, address, security, door: None, at_once: false, stays_connected: false };
        let (mut pause, pause_max) = BACK_OFF;
        loop {
            let source = match dial(&route).await {
                Ok(connection) => return Ok(connection),
                Err(error) => error,
            };
            if !may_pass(&source) || started.elapsed() + pause > patience {
                let (to, address) = (place.loc, place.address.clone());
                return Err(ClientError::Unreached { to, address, source });
            }
            sleep(pause).await;
            pause = pause_max.min(pause * 2);
        }
    }

    /// The next message for the client, with its sender, header and body; `None` if none arrives
    /// within `patience`. Messages that arrive in between are queued, up to twice
    /// [`INBOX_MAX`](crate::INBOX_MAX).
    pub async fn receive(&mut self, patience: Duration) -> Option<(Loc, Header, Value)> {
        let Delivery { from, msg, .. } = timeout(patience, self.inbox.next()).await.ok()??;
        let (header, body) = (self.schema.header(&msg).clone(), self.schema.body(&msg));
        // A listener always knows the sender.
        from.map(|(from, _)| (from, header, body))
    }
}

/// Binds the address of the external location of `watch`, for a listener.
pub(crate) async fn listen<S: Schema>(
    config: &Config,
    schema: &Arc<S>,
    keys: &Arc<PublicKeys>,
    watch: Watch,
    stopping: Stopping,
) -> Result<(Listener<S>, Inbox<S::Msg>), ClientError> {
    let at = watch.at;
    let place = config.named(at.name())?;
    if !place.external {
        return Err(ClientError::Internal(at));
    }
    let security = Security::of(config, at)?;
    let address = &place.address;
    let socket = Acceptor::bind(address).await.map_err(|source| {
        let address = address.clone();
        ClientError::Bind { loc: at, address, source }
    })?;
    let (version, fingerprint) =
        (handshake::version(schema.has_signed_values()), schema.fingerprint());
    let signers = Arc::new(Signers::new(at, Arc::clone(keys)));
    let (slot, inbox) = inbox();
    let known = config.locations();
    let listener = Listener {
        socket,
        address: Address::fixed(address),
        near: Door::new().1,
        welcome: Welcome { version, fingerprint, at, known, lasting: Lasting::default() },
        security,
        signers,
        schema: Arc::clone(schema),
        inbox: slot,
        watch,
        stopping,
        leaves_doubts: false,
    };
    Ok((listener, inbox))
}

/// Whether another attempt may succeed.
fn may_pass(error: &DialError) -> bool {
    match error {
        DialError::Connect(_) | DialError::Cut(_) => true,
        DialError::Handshake(error) => error.is_passing(),
    }
}

async fn hand_over(mut stream: Connection, frame: &[u8]) -> std::io::Result<()> {
    stream.write_all(frame).await?;
    stream.shutdown().await?;
    match stream.read_u8().await {
        Ok(TAKEN) => Ok(()),
        Ok(_) => Err(std::io::ErrorKind::InvalidData.into()),
        Err(error) if error.kind() == std::io::ErrorKind::UnexpectedEof => {
            let why = "it closed the connection; its log says why";
            Err(std::io::Error::new(error.kind(), why))
        }
        Err(error) => Err(error),
    }
}
