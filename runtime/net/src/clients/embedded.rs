//! Long-lived clients for use in servers. They run in the same program as the nodes, or in a
//! program of their own.
//!
//! A server that applies commands in the order of a protocol is such a client: it forwards requests
//! to the nodes, and applies what the node beside it delivers. Unlike a [`Client`](crate::Client),
//! which sends one message at a time, it has links like a node.
//!
//! Messages from nodes of the same program are passed without encoding and in order, and are never
//! lost or rejected, no matter how many are queued. For other connections, the guarantees of a
//! lossy [link](crate::link) apply.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::{Arc, Mutex};

use evc_runtime::upgrade::Table;
use evc_runtime::{Loc, Schema};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::clients::client::{ClientError, Listening, client_security, create_client_listener};
use crate::config::Config;
use crate::connection::LocalDialer;
use crate::directory::Directory;
use crate::frame;
use crate::handshake::{Hello, MessageId, Terms};
use crate::inbox::{Delivery, Inbox, LocalSender};
use crate::inputs::InputRule;
use crate::report::counters::Counters;
use crate::report::metrics::{Gauge, MetricSources};
use crate::report::observe::{Loss, Reporter, Silent};
use crate::signing::{PublicKeys, Signer, Verifier};
use crate::stop::{Stopper, Stopping};
use crate::transport::link::{Link, LinkContext, LinkStatus, Route};
use crate::transport::security::Security;
use crate::versions::Versions;

/// An external location or a guest, with links to all nodes.
/// [`Cluster::client`](crate::Cluster::client) creates one within the program of running nodes.
pub struct EmbeddedClient<S: Schema> {
    sender: Sender<S>,
    receiver: Receiver<S::Msg>,
}

/// The receiving half of an embedded client.
pub(crate) struct Receiver<M> {
    inbox: Inbox<M>,
    /// The task of the listener; it ends with the client.
    _listening: JoinSet<()>,
    /// A channel without messages, which closes when a guest has tried to reach each node once.
    first_attempts: mpsc::Receiver<Infallible>,
}

/// The sending half of an embedded client, with its links to the nodes.
pub(crate) struct Sender<S: Schema> {
    pub schema: Arc<S>,
    pub counters: Arc<Counters>,
    pub at: Loc,
    /// The message types of the client's version.
    pub table: Arc<Table>,
    input_rule: InputRule,
    links: BTreeMap<Loc, Link>,
    /// The keys that verify and create signatures, if the messages contain signed values.
    keys: Option<(Verifier, Option<Signer>)>,
    /// The last frame that was written; the next one reuses its memory.
    frame: Vec<u8>,
    /// The tasks of the links; they end with the client.
    _tasks: JoinSet<()>,
    /// Keeps the link tasks running if the program has no nodes.
    stopper: Option<Stopper>,
}

/// The data that a client needs to create its links.
pub(crate) struct ClientSetup<'a, S, F> {
    pub config: &'a Config,
    pub schema: &'a Arc<S>,
    pub keys: &'a Arc<PublicKeys>,
    pub reporter: Reporter,
    pub security: Security,
    pub stopping: Stopping,
    pub directory: &'a Directory,
    /// Maps a node to the hello to send to it, and to its dialer if the node runs in this program.
    pub route: F,
}

impl<S: Schema> Sender<S> {
    /// Creates links to all nodes.
    pub fn open<F>(client_setup: &ClientSetup<'_, S, F>) -> Result<Self, ClientError>
    where
        F: Fn(Loc) -> (Hello, Option<LocalDialer>),
    {
        let config = client_setup.config;
        let at = client_setup.reporter.at;
        let fingerprint = client_setup.schema.fingerprint();
        let input_rule = InputRule::from_config(config, &**client_setup.schema)?;
        let keys = if client_setup.schema.has_signed_values() {
            let verifier = Verifier::new(at, Arc::clone(client_setup.keys));
            Some((verifier, Signer::load(config, at, fingerprint)?))
        } else {
            None
        };
        let versions = Arc::new(Versions::for_client(Table::of(&**client_setup.schema)));
        let table = Arc::clone(&versions.table);
        let link_context = LinkContext { versions, signer: None };
        let mut tasks = JoinSet::new();
        let mut links = BTreeMap::new();
        for place in client_setup.config.places.iter().filter(|place| !place.external) {
            let Some(address) = client_setup.directory.watch_address(place.loc) else { continue };
            let (hello, local_dialer) = (client_setup.route)(place.loc);
            let security = client_setup.security.clone();
            let route = Route {
                hello,
                link_context: link_context.clone(),
                address,
                security,
                local_dialer,
                at_once: false,
                stays_connected: false,
                admission: None,
                terms: Terms::default(),
                repeated: 0,
            };
            let (link, work) =
                Link::lossy(route, client_setup.reporter.clone(), client_setup.stopping.clone());
            tasks.spawn(work);
            links.insert(place.loc, link);
        }
        let schema = Arc::clone(client_setup.schema);
        let frame = Vec::new();
        let counters = Arc::clone(&client_setup.reporter.counters);
        Ok(Self {
            schema,
            counters,
            at,
            table,
            input_rule,
            links,
            keys,
            frame,
            _tasks: tasks,
            stopper: None,
        })
    }

    /// Returns the sources of this client's metrics: its counters, inbox, link queues and
    /// certificate expiry times.
    pub fn metric_sources<F>(
        &self,
        client_setup: &ClientSetup<'_, S, F>,
        inbox: Gauge,
    ) -> MetricSources {
        let counters = Arc::clone(&self.counters);
        let queues = self.links.iter().map(|(to, link)| (*to, link.length_gauge())).collect();
        let queues = Arc::new(Mutex::new(queues));
        let expiries = client_setup.security.expiry_source();
        MetricSources { at: client_setup.reporter.at, counters, inbox, queues, expiries }
    }

    /// Queues `msg` for the node `to`. A loss is counted but not logged, since it is returned to
    /// the caller.
    pub fn send(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        self.encode_and_queue(to, msg).inspect_err(|loss| {
            let of = (!matches!(loss, Loss::Input(_))).then_some(to);
            self.counters.count_error(loss.cause(), of);
        })
    }

    /// Encodes `msg` and queues it for the node `to`, without counting a loss.
    fn encode_and_queue(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        self.link_to(to)?;
        self.encode_frame(msg)?;
        self.push_frame(to, &self.frame)
    }

    fn link_to(&self, to: Loc) -> Result<&Link, Loss> {
        self.links.get(&to).ok_or(Loss::NoPlace)
    }

    /// Returns the status of the link to the node `to`.
    pub fn link_status(&self, to: Loc) -> Result<Arc<LinkStatus>, Loss> {
        self.link_to(to).map(Link::status)
    }

    /// Queues `frame` for the node `to`.
    pub fn push_frame(&self, to: Loc, frame: &[u8]) -> Result<(), Loss> {
        self.link_to(to)?.push(frame)
    }

    /// Checks that the client may send `msg`, signs its signed values, and returns its encoded
    /// frame.
    pub fn encode_frame(&mut self, msg: &S::Msg) -> Result<&[u8], Loss> {
        self.input_rule.enforce(&*self.schema, msg).map_err(Loss::Input)?;
        if let Some((verifier, signer)) = &self.keys {
            let signer = || signer.as_ref().ok_or(verifier.missing_key_error());
            let signed = verifier.sign_values(&*self.schema, msg, signer);
            signed.map_err(Loss::Signature)?;
        }
        frame::write(&mut self.frame, |out| self.schema.encode(msg, out)).map_err(Loss::TooLong)?;
        Ok(&self.frame)
    }
}

impl<M> Receiver<M> {
    /// Waits for the next message and its sender, like [`EmbeddedClient::receive`].
    pub async fn receive(&mut self) -> Option<(Loc, M)> {
        let Delivery { from, msg, .. } = self.inbox.next().await?;
        from.map(|(from, _)| (from, msg))
    }
}

impl<S: Schema> EmbeddedClient<S> {
    /// Acts as the external location or guest `at` in a program without nodes. A guest first tries
    /// once to reach each node, so that no early output is lost.
    ///
    /// # Errors
    /// If the configuration neither lists `at` as external nor admits it as a guest, or its address
    /// cannot be bound.
    pub async fn connect(config: &Config, at: Loc, schema: S) -> Result<Self, ClientError> {
        let stopper = Stopper::new();
        let fingerprint = schema.fingerprint();
        let first = MessageId::begin();
        let counters = Arc::new(Counters::for_client(config.others(at)));
        let client_setup = ClientSetup {
            config,
            keys: &PublicKeys::from_config(config, &schema)?,
            schema: &Arc::new(schema),
            reporter: Reporter { at, counters, observer: Arc::new(Silent), recorder: None },
            security: client_security(config, at)?,
            stopping: stopper.stop_signal(),
            directory: &Directory::from_config(config),
            route: |to| (Hello { fingerprint, from: at, to, first }, None),
        };
        let (mut client, _, _) = Self::open(client_setup).await?;
        client.sender.stopper = Some(stopper);
        client.receiver.first_attempts.recv().await;
        Ok(client)
    }

    /// Creates a client, and returns it with the channel on which nodes of this program send to it
    /// and the sources of its metrics.
    pub(crate) async fn open<F>(
        client_setup: ClientSetup<'_, S, F>,
    ) -> Result<(Self, LocalSender<S::Msg>, MetricSources), ClientError>
    where
        F: Fn(Loc) -> (Hello, Option<LocalDialer>),
    {
        let reporter = client_setup.reporter.clone();
        let stopping = client_setup.stopping.clone();
        let Listening { mut listener, inbox, first_attempts } = create_client_listener(
            client_setup.config,
            client_setup.schema,
            client_setup.keys,
            &client_setup.security,
            reporter,
            stopping,
        )
        .await?;
        listener.versions = Arc::new(Versions::for_client(Table::of(&**client_setup.schema)));
        listener.directory = client_setup.directory.clone();
        let local = listener.inbox.local_sender();
        let sender = Sender::open(&client_setup)?;
        let metric_sources = sender.metric_sources(&client_setup, listener.inbox_gauge());
        let mut listening = JoinSet::new();
        listening.spawn(listener.run());
        let receiver = Receiver { inbox, _listening: listening, first_attempts };
        Ok((Self { sender, receiver }, local, metric_sources))
    }

    /// Splits the client into its sending and receiving halves, for use in separate tasks.
    pub(crate) fn split(self) -> (Sender<S>, Receiver<S::Msg>) {
        (self.sender, self.receiver)
    }

    /// Queues `msg` for the node `to`. Like all messages on a link, it may be lost.
    ///
    /// # Errors
    /// If there is no such node, its queue is full, the message is longer than a frame, a signed
    /// value in it has no valid signature, or [`only-inputs`](crate::inputs) forbids it.
    pub fn send(&mut self, to: Loc, msg: &S::Msg) -> Result<(), Loss> {
        self.sender.send(to, msg)
    }

    /// Waits for the next message and returns it with its sender, or `None` when the nodes have
    /// stopped. Cancelling the future loses nothing.
    pub async fn receive(&mut self) -> Option<(Loc, S::Msg)> {
        self.receiver.receive().await
    }
}
