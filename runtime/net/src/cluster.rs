//! Runs some nodes of a configuration in this program, until they are stopped.

mod builder;
mod error;
mod foreground;
mod initial;
mod open;
mod reload;
mod signals;
mod start;
mod upgrade;

use std::collections::{BTreeMap, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;

use evc_runtime::upgrade::Table;
use evc_runtime::{Header, Loc, Process, Schema, Value};
use evc_store::Note;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tracing::{info, warn};

use self::reload::Check;
use self::signals::survive_file_size_limit;
use self::start::{ClientRecovery, Start};
use crate::admission::{Admission, Unconfirmed, liars_max};
use crate::background::Background;
use crate::clients::client::{ClientError, client_security};
use crate::clients::companion::{Companion, Outbound};
use crate::clients::embedded::{ClientSetup, EmbeddedClient, Sender};
use crate::clients::gateway::{self, Gateways};
use crate::config::Config;
use crate::connection::LocalDialer;
use crate::directory::{Address, Directory};
use crate::handshake::{AcceptPolicy, Hello, MessageId, RestartGuard};
use crate::inbox::{Inbox, InboxSender, LocalSender, inbox};
use crate::inputs::InputRule;
use crate::journal::inquiry::{Witnesses, confirm_state_with_peers};
use crate::journal::restart_notes::RestartNotes;
use crate::journal::restore::Restorer;
use crate::journal::{CompanionHandle, DataError, Opening, Predecessor};
use crate::node::actions::Actions;
use crate::node::destination::{Destinations, LocalChannel};
use crate::node::{Durability, Node};
use crate::receipts::Receipts;
use crate::report::counters::Counters;
use crate::report::inspect::{self, Inspector};
use crate::report::metrics::{self, MetricSources};
use crate::report::observe::{Observer, Reporter};
use crate::report::recorder::Recorder;
use crate::report::streams;
use crate::signing::unverified::ProcessCopier;
use crate::signing::{PublicKeys, Signer, Verifier};
use crate::socket::local::{LocalAddress, LocalSocket};
use crate::socket::{Acceptor, bind_tcp};
use crate::stop::{Stopper, Stopping};
use crate::transport::certificates::Certificates;
use crate::transport::link::{Backpressure, Congestion, LinkContext};
use crate::transport::listener::{ConnectionSource, Listener};
use crate::transport::routes::{Repetition, Routes};
use crate::transport::security::Security;
use crate::versions::Versions;
use crate::versions::parameters::Parameters;

pub use builder::ClusterBuilder;
pub use error::RunError;
pub use foreground::block_on;
pub use open::{Application, OpenNode};
pub use signals::{Signal, Signals};

/// The basic settings of a run. [`Cluster::builder`] has a method for each of these, and for all
/// other settings.
#[derive(Clone)]
pub struct Options {
    /// Stops the run when one of its nodes has sent an output with this header.
    pub until: Option<Header>,
    /// The observer of the nodes.
    pub observer: Arc<dyn Observer>,
    /// The address, `host:port`, at which the node listens instead of its address in the
    /// configuration. The run must have only one node, which then does not follow
    /// [changes](Cluster::directory).
    pub listen: Option<String>,
    /// The address for [metrics] over HTTP: `host:port`.
    pub metrics: Option<String>,
    /// The file to which a [live trace](evc_runtime::trace::live) is appended.
    pub trace: Option<PathBuf>,
    /// The folder in which the nodes keep their state, so that they recover after a restart.
    pub data: Option<PathBuf>,
}

impl Options {
    /// Returns options with `observer` and no other setting.
    pub fn watched(observer: Arc<dyn Observer>) -> Self {
        Self { until: None, observer, listen: None, metrics: None, trace: None, data: None }
    }
}

/// Nodes whose addresses are bound: peers can connect, and the nodes start to work with
/// [`Cluster::run`]. [`Cluster::builder`] creates one.
pub struct Cluster<P: Process, S: Schema<Msg = P::Msg>> {
    stopper: Stopper,
    directory: Directory,
    joining: Joining,
    /// The check that a configuration must pass when SIGHUP reloads it.
    check_reload: Check,
    certificates: Certificates,
    nodes: Vec<Prepared<P, S>>,
    schema: Arc<S>,
    keys: Arc<PublicKeys>,
    /// The previous version, whose state the nodes take over.
    predecessor: Option<Predecessor>,
    observer: Arc<dyn Observer>,
    /// Connections to the clients in this program.
    clients: BTreeMap<Loc, LocalSender<P::Msg>>,
    /// The metrics of all clients in this program.
    client_metrics: BTreeMap<Loc, MetricSources>,
    gateways: Vec<(Loc, gateway::Server<S>)>,
    /// The first message ID, which contains the number of this run.
    first: MessageId,
    metrics: Option<metrics::Server>,
    inspector: Inspector<P>,
    /// The thread that serves the states of the nodes over HTTP, if inspection is enabled.
    inspection: Option<Background>,
    recorder: Option<Arc<Recorder>>,
}

/// A node that is ready to run.
struct Prepared<P: Process, S: Schema<Msg = P::Msg>> {
    node: Node<P, S>,
    listener: Listener<S>,
    local_dialer: LocalDialer,
    first: Vec<P::Msg>,
    /// The states and messages that clients in this program have to restore.
    recovery: ClientRecovery<P::Msg>,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Prepared<P, S> {
    /// Makes the external location `at` the companion of the node.
    fn attach_companion(
        &mut self,
        at: Loc,
        outbound: Outbound<S>,
        inbox_sender: InboxSender<P::Msg>,
        inbox: Inbox<P::Msg>,
    ) -> Companion<S> {
        let (ask, requests) = mpsc::unbounded_channel();
        self.node.companion = Some((CompanionHandle { at, ask }, inbox_sender));
        let pause = watch::Sender::new(false);
        self.node.pause = Some(pause.subscribe());
        let ClientRecovery { has_run, sent, states, messages } = &mut self.recovery;
        let forgotten = messages.remove(&at).unwrap_or_default();
        let received = sent.get(&at).copied().unwrap_or(0) - forgotten.len() as u64;
        Companion {
            outbound,
            pause,
            inbox,
            state: states.remove(&at),
            forgotten,
            has_run: *has_run,
            received,
            requests,
            request: None,
        }
    }
}

/// The terms on which the nodes of a run join their peers.
#[derive(Default)]
struct Joining {
    /// Whether the nodes are founding members, so that a new data folder needs the confirmation of
    /// all peers.
    is_founder: bool,
    /// Whether nodes without a state start without the peers that are down.
    without_peers: bool,
    /// The parameters that may have other values at peers and in data folders.
    changing: Vec<String>,
}

/// The settings of a run that [`Options`] does not have.
struct Setup<'l> {
    directory: Directory,
    joining: Joining,
    predecessor: Option<Predecessor>,
    /// The Byzantine nodes.
    liars: &'l [Loc],
    check_reload: Check,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Cluster<P, S> {
    /// Binds the addresses of `nodes`, and reads their data folders.
    async fn bind_nodes(
        config: &Config,
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
        options: Options,
        Setup { directory, joining, predecessor, liars, check_reload }: Setup<'_>,
    ) -> Result<Self, RunError> {
        if nodes.is_empty() {
            return Err(RunError::NoNodes { file: config.file.clone() });
        }
        if nodes.len() > 1
            && let Some(address) = options.listen.as_ref()
        {
            return Err(RunError::Listen(address.clone()));
        }
        if let Some(address) = &options.listen {
            config.check_protection_of(address)?;
        }
        let is_parameter = |name: &String| config.parameters.iter().any(|it| it.name == *name);
        if let Some(name) = joining.changing.iter().find(|name| !is_parameter(name)) {
            return Err(RunError::NoParameter { file: config.file.clone(), name: name.clone() });
        }
        if options.trace.is_some() && options.data.is_some() {
            return Err(RunError::TraceWithData);
        }
        survive_file_size_limit().map_err(RunError::System)?;
        let stopper = Stopper::new();
        let first = MessageId::begin();
        let metrics = match &options.metrics {
            Some(address) => Some(serve_metrics(address, &stopper).await?),
            None => None,
        };
        let record = |path: &PathBuf| {
            let failed = |source| RunError::Trace { path: path.display().to_string(), source };
            Recorder::open(path, first.run, liars).map(Arc::new).map_err(failed)
        };
        let recorder = options.trace.as_ref().map(record).transpose()?;
        let schema = Arc::new(schema);
        let mut cluster = Self {
            stopper,
            directory,
            joining,
            check_reload,
            certificates: Certificates::default(),
            nodes: Vec::new(),
            schema: Arc::clone(&schema),
            keys: PublicKeys::from_config(config, &*schema)?,
            predecessor,
            observer: Arc::clone(&options.observer),
            clients: BTreeMap::new(),
            client_metrics: BTreeMap::new(),
            gateways: Vec::new(),
            first,
            metrics,
            inspector: Inspector::new(),
            inspection: None,
            recorder,
        };
        let here: Vec<Loc> = nodes.iter().map(|(loc, _)| *loc).collect();
        let initial = initial::load_initial_messages(config, &*schema, &here)?;
        for (loc, process) in nodes {
            let boot = config.boot.then(|| schema.boot());
            let posted = initial.iter().filter(|(to, _)| *to == loc).map(|(_, msg)| msg.clone());
            let first = boot.into_iter().chain(posted).collect();
            let prepared = cluster.prepare_node(config, &schema, loc, process, first, &options);
            let prepared = prepared.await?;
            cluster.nodes.push(prepared);
        }
        Ok(cluster)
    }

    /// Returns the starting state of the node `at` and the versions that it works with. The state
    /// is restored from the data folder, if there is one.
    fn load_start_state(
        &mut self,
        config: &Config,
        at: Loc,
        process: Option<P>,
        first: Vec<P::Msg>,
        options: &Options,
        receipts: Option<Arc<Receipts>>,
    ) -> Result<(Start<P>, Arc<Versions>), DataError> {
        let schema = &*self.schema;
        let predecessor = self.predecessor.as_ref();
        let directory = &self.directory;
        let Joining { is_founder, changing, .. } = &self.joining;
        let mut start = match (options.data.as_deref(), process) {
            (Some(folder), Some(process)) => {
                let restorer = Restorer { at, config, schema, process, predecessor };
                let if_new = if directory.is_open() {
                    is_founder.then_some(Unconfirmed::Founder)
                } else {
                    (!config.forgetful.contains(&at)).then_some(Unconfirmed::New)
                };
                // The application of an open node computes its parameters.
                let changing = (!directory.is_open()).then_some(&changing[..]);
                let stopping = self.stopper.stop_signal();
                let opening = Opening { directory, if_new, changing, receipts, stopping };
                Start::open(folder, restorer, first, opening)?
            }
            (_, process) => Start::new(process, first, self.first),
        };
        let table = Table::of(schema);
        let parameters = Parameters::of(config, changing);
        let node = upgrade::Node { at, directory, table, parameters, predecessor };
        let versions = Arc::new(node.resolve_versions(&mut start, &self.keys)?);
        Ok((start, versions))
    }

    /// Binds the address of the node `loc`, loads its state, and builds the node and its listener
    /// without running them.
    async fn prepare_node(
        &mut self,
        config: &Config,
        schema: &Arc<S>,
        loc: Loc,
        process: Option<P>,
        first: Vec<P::Msg>,
        options: &Options,
    ) -> Result<Prepared<P, S>, RunError> {
        if config.named(loc.name())?.external {
            return Err(RunError::External(loc));
        }
        let security = Security::from_config(config, self.directory.certificate_owner(loc))?;
        let fingerprint = schema.fingerprint();
        let verifier = Arc::new(Verifier::new(loc, Arc::clone(&self.keys)));
        let signer = Signer::load(config, loc, fingerprint)?.map(Arc::new);
        let own = self.directory.watch_address(loc).ok_or(RunError::Retired(loc))?;
        let address = options.listen.as_deref().map_or(own, Address::fixed);
        let socket = bind_node_address(loc, address.current()).await?;
        let reporter = self.create_reporter(config, loc, options);
        self.certificates.add(&security, &reporter.counters);
        let (sender, inbox) = inbox();
        let (local_dialer, local) = LocalDialer::new();
        let has_folder = options.data.is_some() && process.is_some();
        let restart = evc_runtime::schema::restart(&**schema).filter(|_| has_folder);
        let is_reliable = self.has_reliable_links(config, restart.is_some());
        let receipts = Arc::new(Receipts::new(has_folder));
        let journal_receipts = is_reliable.then(|| Arc::clone(&receipts));
        let started = self.load_start_state(config, loc, process, first, options, journal_receipts);
        let (mut start, versions) = started.map_err(|source| RunError::Data { loc, source })?;
        if let Some(journal) = &start.journal {
            journal.register_metrics(&reporter.counters);
        }
        let link_context = LinkContext { versions: Arc::clone(&versions), signer: signer.clone() };
        let (admission, restart_guard) = admission_and_restart_guard(config, &reporter, &mut start);
        let policy = AcceptPolicy {
            fingerprint,
            at: loc,
            known: config.locations(),
            restart_guard,
            acknowledging_run: is_reliable.then_some(start.message_id.run),
        };
        // A forgetful peer may have handled a message in an earlier life, and cannot say so.
        start.unacknowledged.retain(|to, window| {
            let is_repeated = is_reliable && !config.forgetful.contains(to);
            if !is_repeated && !window.messages.is_empty() {
                warn!(
                    "{loc}: its last messages to {to} may be lost, because `[environment]` allows \
                     losses, or a restart of that node without its state"
                );
            }
            is_repeated && self.directory.is_node(*to)
        });
        let repetitions = start.unacknowledged.iter().map(|(to, window)| {
            let count = window.messages.len() as u64;
            (*to, Repetition { count, dropped_before: window.dropped_before })
        });
        let congestion = Congestion::default();
        let hello = policy.outgoing_hello(start.message_id);
        // Journals and traces contain every message, so all signatures must be verified at once.
        let keeps_all = start.journal.is_some() || reporter.wants_events();
        let listener = Listener {
            connection_source: ConnectionSource::Socket(socket, address),
            guest_links: Arc::default(),
            local,
            policy,
            directory: self.directory.clone(),
            bulk: None,
            versions,
            security: security.clone(),
            verifier: Arc::clone(&verifier),
            schema: Arc::clone(schema),
            input_rule: Arc::new(InputRule::from_config(config, &**schema)?),
            inbox: sender,
            reporter: reporter.clone(),
            stopping: self.stopper.stop_signal(),
            defers_verification: schema.has_signed_values() && !keeps_all,
            receipts,
            congestion: congestion.clone(),
        };
        let routes = Routes {
            directory: self.directory.clone(),
            hello,
            security,
            link_context,
            admission: Arc::clone(&admission),
            // A node without a process has no state to lose, so its peers need not know its run.
            connects_early: start.process.is_some(),
            backpressure: is_reliable
                .then(|| Backpressure { congestion, has_liars: liars_max(config) > 0 }),
            repetitions: repetitions.collect(),
            numbers: start.counts.next_numbers(),
            local_dialers: BTreeMap::new(),
        };
        let signs = schema.has_signed_values() || !config.signers.is_empty();
        let has_fast_path = !signs && options.data.is_none() && options.trace.is_none();
        let node = Node {
            has_fast_path,
            restart: restart.clone().filter(|_| start.has_restarted),
            durability: restart.filter(|_| !is_reliable).map(Durability::new),
            unacknowledged: start.unacknowledged,
            behind_messages: [false, true]
                .map(|is_behind| schema.message(&Header::behind(), &Value::Bool(is_behind)).ok()),
            reporter,
            process: start.process,
            schema: Arc::clone(schema),
            signer,
            verifier: schema.has_signed_values().then_some(verifier),
            copier: ProcessCopier::default(),
            inbox,
            destinations: Destinations::new(),
            routes,
            guest_links: Arc::clone(&listener.guest_links),
            inspections: self.inspector.add_node(loc),
            changes: self.directory.subscribe_to_changes(),
            link_queues: Arc::default(),
            links: JoinSet::new(),
            stopper: self.stopper.clone(),
            stopping: self.stopper.stop_signal(),
            admission,
            actions: Actions::new(loc, start.message_id.run),
            postponed: None,
            is_stuck: false,
            message_id: start.message_id,
            events: start.events,
            until: options.until.clone(),
            last: false,
            queues: start.queues,
            frame: Vec::new(),
            is_buffering: false,
            unflushed: VecDeque::new(),
            journal: start.journal,
            companion: None,
            pause: None,
        };
        let first = start.first;
        let recovery = start.recovery;
        Ok(Prepared { node, listener, local_dialer, first, recovery })
    }

    /// Returns whether the links between the nodes of `config` are reliable. A single node has
    /// none, so if it `handles_restarts` with a data folder, it need not store every event.
    fn has_reliable_links(&self, config: &Config, handles_restarts: bool) -> bool {
        let keeps_barriers = handles_restarts && config.internal().count() == 1;
        !config.has_lossy_links && !self.directory.is_open() && !keeps_barriers
    }

    /// Creates the reporter for the node `at`.
    fn create_reporter(&self, config: &Config, at: Loc, options: &Options) -> Reporter {
        let from_zero = || Counters::with_zeroed_series(self.schema.headers(), config.others(at));
        let counters = options.metrics.as_ref().map_or_else(Counters::default, |_| from_zero());
        let observer = Arc::clone(&options.observer);
        let recorder = self.recorder.clone();
        Reporter { at, counters: Arc::new(counters), observer, recorder }
    }

    /// A handle that ends the run.
    pub fn stopper(&self) -> Stopper {
        self.stopper.clone()
    }

    /// Returns the directory of locations and their addresses, which can be changed while the nodes
    /// run.
    pub fn directory(&self) -> Directory {
        self.directory.clone()
    }

    /// The same as [`Cluster::directory`].
    pub fn addresses(&self) -> Directory {
        self.directory()
    }

    /// Returns the certificates of the nodes and clients, which can be replaced while the nodes
    /// run.
    pub fn certificates(&self) -> Certificates {
        self.certificates.clone()
    }

    /// A handle that shows the states of the nodes while they run.
    pub fn inspector(&self) -> Inspector<P> {
        self.inspector.clone()
    }

    /// Creates a client that acts as the external location `at` in this program while the nodes
    /// run.
    ///
    /// # Errors
    /// If `at` is not an external location of the configuration, or its address cannot be bound.
    pub async fn client(
        &mut self,
        config: &Config,
        at: Loc,
    ) -> Result<EmbeddedClient<S>, ClientError> {
        let security = client_security(config, at)?;
        let client_setup = self.client_setup(config, at, security.clone());
        let (client, local, metric_sources) = EmbeddedClient::open(client_setup).await?;
        self.certificates.add(&security, &metric_sources.counters);
        self.client_metrics.insert(at, metric_sources);
        self.clients.insert(at, local);
        Ok(client)
    }

    /// Binds the addresses of the gateways and of the inspection endpoint, which serve while the
    /// nodes run.
    async fn bind_gateways(
        &mut self,
        config: &Config,
        gateways: &Gateways,
    ) -> Result<(), RunError> {
        gateways.check_access()?;
        if let Some(address) = &gateways.inspection {
            let failed = |source| RunError::Inspection { address: address.to_string(), source };
            let socket = LocalSocket::bind(address).await.map_err(failed)?;
            match socket.address().map_err(failed)? {
                LocalAddress::Loopback(port) => info!("states are at http://{port}/state"),
                LocalAddress::Unix(path) => info!("states are at /state of the socket `{path}`"),
            }
            let secret = gateways.secret_at(address);
            let served = inspect::serve_state_endpoints(socket, secret, self.inspector());
            self.inspection = Some(served.map_err(failed)?);
        }
        for (&at, address) in &gateways.addresses {
            let client = self.client(config, at).await.map_err(|error| match error {
                ClientError::Config(error) => RunError::Config(error),
                ClientError::Bind { loc, address, source } => {
                    RunError::Bind { loc, address, source }
                }
                other => RunError::System(std::io::Error::other(other)),
            })?;
            let bound = gateway::Server::bind(config, at, address, client, gateways);
            let failed = |source| RunError::Bind { loc: at, address: address.to_string(), source };
            self.gateways.push((at, bound.await.map_err(failed)?));
        }
        Ok(())
    }

    /// Creates a companion that acts as the external location `at` and belongs to the node `of`. It
    /// stores its state with that node, and receives messages only from that node.
    ///
    /// # Errors
    /// If `at` is not an external location of the configuration, or `of` does not run here.
    pub fn companion(
        &mut self,
        config: &Config,
        at: Loc,
        of: Loc,
    ) -> Result<Companion<S>, ClientError> {
        let security = client_security(config, at)?;
        let (inbox_sender, inbox) = inbox();
        let (sender, metric_sources) = {
            let client_setup = self.client_setup(config, at, security.clone());
            let sender = Sender::open(&client_setup)?;
            let metric_sources = sender.metric_sources(&client_setup, inbox_sender.length_gauge());
            (sender, metric_sources)
        };
        let prepared = self.nodes.iter_mut().find(|prepared| prepared.node.reporter.at == of);
        let prepared = prepared.ok_or(ClientError::NotHere(of))?;
        self.certificates.add(&security, &metric_sources.counters);
        self.client_metrics.insert(at, metric_sources);
        Ok(prepared.attach_companion(at, Outbound::Links(Box::new(sender)), inbox_sender, inbox))
    }

    /// Returns the data that a client at location `at` needs to reach the nodes.
    fn client_setup<'a>(
        &'a self,
        config: &'a Config,
        at: Loc,
        security: Security,
    ) -> ClientSetup<'a, S, impl Fn(Loc) -> (Hello, Option<LocalDialer>) + use<P, S>> {
        let counters = Arc::new(Counters::for_client(config.others(at)));
        let observer = Arc::clone(&self.observer);
        let reporter = Reporter { at, counters, observer, recorder: None };
        let local_dialers = self.local_dialers();
        let first = self.first;
        let fingerprint = self.schema.fingerprint();
        let hello = move |to| Hello { fingerprint, from: at, to, first };
        let route = move |to| (hello(to), local_dialers.get(&to).cloned());
        let schema = &self.schema;
        let stopping = self.stopper.stop_signal();
        let directory = &self.directory;
        let keys = &self.keys;
        ClientSetup { config, schema, keys, reporter, security, stopping, directory, route }
    }

    /// Returns the in-memory dialer of each node in this program.
    fn local_dialers(&self) -> BTreeMap<Loc, LocalDialer> {
        let nodes = self.nodes.iter();
        nodes.map(|prepared| (prepared.node.reporter.at, prepared.local_dialer.clone())).collect()
    }

    /// Returns the counters of each node.
    pub fn tallies(&self) -> BTreeMap<Loc, Arc<Counters>> {
        let reporters = self.nodes.iter().map(|prepared| &prepared.node.reporter);
        reporters.map(|reporter| (reporter.at, Arc::clone(&reporter.counters))).collect()
    }

    /// Drops nodes that have not run, and waits until their data folders can be opened again. After
    /// a plain drop, the threads that write the folders keep them locked for a moment.
    pub async fn discard(mut self) {
        let journals = self.nodes.iter_mut().filter_map(|prepared| {
            Some((prepared.node.reporter.at, prepared.node.journal.take()?))
        });
        let journals: Vec<_> = journals.collect();
        drop(self);
        for (at, journal) in journals {
            if let Err(error) = journal.discard().await {
                warn!("{at}: {error}");
            }
        }
    }

    /// Runs the nodes until [`Stopper::stop`] is called or the output of [`Options::until`] has
    /// been sent. Queued messages are then written, for at most [`crate::link::FLUSH_TIME_MAX`].
    ///
    /// # Errors
    /// If a node ends by itself, because it cannot keep its state on disk, has lost its state, or
    /// because of a bug in this program; the others are stopped.
    pub async fn run(self) -> Result<(), RunError> {
        let mut tasks = JoinSet::new();
        let mut places = BTreeMap::new();
        let mut metric_sources = Vec::new();
        let mut note_writers = Vec::new();
        let local_dialers = self.local_dialers();
        let fast = self.nodes.iter().filter(|prepared| prepared.node.has_fast_path);
        let node_senders: BTreeMap<Loc, _> = fast
            .map(|Prepared { node, listener, .. }| {
                (node.reporter.at, listener.inbox.node_sender(node.routes.backpressure.is_some()))
            })
            .collect();
        for Prepared { mut node, listener, first, .. } in self.nodes {
            let loc = node.reporter.at;
            node.routes.local_dialers.clone_from(&local_dialers);
            let companion = node
                .companion
                .as_ref()
                .map(|(handle, inbox_sender)| (handle.at, inbox_sender.local_sender()));
            node.update_links(|to| {
                let companion = companion.as_ref().filter(|(at, _)| *at == to);
                let client = companion.map(|(_, client)| client).or(self.clients.get(&to));
                let node_sender = node_senders.get(&to).cloned().map(LocalChannel::Node);
                client.cloned().map(LocalChannel::Client).or(node_sender)
            });
            let peers = node.routes.to_all_peers().into_iter().filter(|(peer, _)| !peer.external);
            let witnesses = Witnesses {
                routes: peers.map(|(_, route)| route).collect(),
                guard: listener.policy.restart_guard.clone(),
                may_be_missing: self.joining.without_peers,
            };
            let directory = self.directory.clone();
            let queues = Arc::clone(&node.link_queues);
            let counters = Arc::clone(&node.reporter.counters);
            let inbox = listener.inbox_gauge();
            let expiries = listener.security.expiry_source();
            metric_sources.push(MetricSources { at: loc, counters, inbox, queues, expiries });
            let admission = Arc::clone(&node.admission);
            note_writers.extend(admission.folder().map(|folder| folder.note_writer.clone()));
            let stopping = node.stopping.clone();
            let stopper = self.stopper.clone();
            let listening = async move {
                // To its peers, an excluded node looks like one that has stopped.
                let listening = async {
                    tokio::select! {
                        biased;
                        () = admission.wait_until_excluded() => {}
                        () = listener.run() => {}
                    }
                };
                let keeping =
                    persist_directory_changes(loc, &directory, &admission, stopping.clone());
                let asking = async {
                    confirm_state_with_peers(&admission, witnesses, stopping).await;
                    let reason = admission.exclusion_reason().filter(|_| admission.is_new());
                    let Some(reason) = reason else { return Ok(()) };
                    stopper.stop();
                    Err(RunError::LostState { loc, reason: reason.to_owned() })
                };
                let ((), (), asked) = tokio::join!(listening, keeping, asking);
                asked
            };
            let running = async move {
                let stopped = node.run(first).await;
                stopped.map_err(|source| RunError::Data { loc, source: DataError::Store(source) })
            };
            places.insert(tasks.spawn(listening).id(), loc);
            places.insert(tasks.spawn(running).id(), loc);
        }
        for (loc, gateway) in self.gateways {
            let serving = async {
                gateway.run().await;
                Ok(())
            };
            places.insert(tasks.spawn(serving).id(), loc);
        }
        let _monitor = self.certificates.monitor_expiry();
        metric_sources.extend(self.client_metrics.into_values());
        if let Some(server) = &self.metrics {
            server.set_running_nodes(metric_sources);
        }
        let mut result = Ok(());
        while let Some(ended) = tasks.join_next_with_id().await {
            let id = match &ended {
                Ok((id, _)) => *id,
                Err(source) => source.id(),
            };
            let loc = *places.get(&id).expect("every task belongs to a location");
            let error = match ended {
                Ok((_, Ok(()))) => continue,
                Ok((_, Err(error))) => error,
                Err(source) => RunError::Panicked { loc, source },
            };
            self.stopper.stop();
            result = result.and(Err(error));
        }
        streams::flush_output();
        if let (Some(recorder), Ok(())) = (&self.recorder, &result) {
            recorder.drain();
        }
        for note_writer in note_writers {
            note_writer.close().await;
        }
        result
    }
}

/// Creates the admission state of a starting node, and the guard that detects restarts of its
/// peers.
fn admission_and_restart_guard<P: Process>(
    config: &Config,
    reporter: &Reporter,
    start: &mut Start<P>,
) -> (Arc<Admission>, RestartGuard) {
    let mut guard = RestartGuard::new(config.internal(), &config.forgetful);
    let mut data_folder = None;
    if let Some(RestartNotes { folder, peers }) = start.restart_notes.take() {
        guard = guard.into_durable(&start.counts.next_received, peers, folder.note_writer.clone());
        data_folder = Some(folder);
    }
    let admission = Admission::new(config, reporter, data_folder, start.process.is_some());
    let guard = guard.waiting_for(admission.admission_signal());
    (Arc::new(admission), guard)
}

/// Writes each change of `directory` to the data folder of the node `at`, if it has one, until the
/// run stops.
async fn persist_directory_changes(
    at: Loc,
    directory: &Directory,
    admission: &Admission,
    mut stop: Stopping,
) {
    let Some(folder) = admission.folder() else { return };
    let mut changes = directory.subscribe_to_changes();
    let mut written = None;
    let mut is_last = false;
    loop {
        if let Some(note) = directory.encode_note().filter(|note| written.as_ref() != Some(note)) {
            match folder.note_writer.write(Note::Directory, note.clone()).await {
                Ok(()) => written = Some(note),
                Err(error) => {
                    warn!("{at}: a restart would forget added and retired nodes: {error}")
                }
            }
        }
        if is_last {
            return;
        }
        tokio::select! {
            () = stop.wait() => is_last = true,
            _ = changes.changed() => {}
        }
    }
}

/// Binds `address`, at which the node `loc` accepts connections from its peers.
async fn bind_node_address(loc: Loc, address: String) -> Result<Acceptor, RunError> {
    let bound = Acceptor::bind(&address).await;
    let failed = |source| RunError::Bind { loc, address: address.clone(), source };
    let socket = bound.map_err(failed)?;
    info!("{loc}: listening at {address}");
    Ok(socket)
}

/// Binds `address` and starts the HTTP server for metrics on it.
async fn serve_metrics(address: &str, stopper: &Stopper) -> Result<metrics::Server, RunError> {
    let failed = |source| RunError::Metrics { address: address.to_owned(), source };
    let socket = bind_tcp(address).await.map_err(failed)?;
    // The system has chosen the port if the address has port 0.
    let bound = socket.local_addr().map_err(failed)?;
    let socket = socket.into_std().map_err(failed)?;
    let server = metrics::Server::start(socket, stopper.stop_signal()).map_err(failed)?;
    info!("metrics are at http://{bound}/metrics");
    Ok(server)
}
