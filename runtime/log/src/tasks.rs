//! The tasks of a running member. If one of them fails, all end.

mod abdication;
pub(crate) mod audit;
pub(crate) mod founding;
mod probe;
mod scrub;
mod versions;

use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use evc_net::bulk::Incoming;
use evc_net::instruments::Instrument;
use evc_net::{Cluster, Companion, Config, Counters, Unready, host};
use evc_runtime::Loc;
use tokio::sync::{SetOnce, mpsc, watch};
use tokio::task::JoinSet;
use tracing::error;

use crate::applier::backup::Destinations;
use crate::applier::erased::AnyReply;
use crate::applier::{Applier, Job, Jobs};
use crate::base::blocking::{retry_during_shortage, run_on_large_stack};
use crate::base::calls::Limits;
use crate::base::error::Failure;
use crate::base::settings::Settings;
use crate::driver::Driver;
use crate::driver::fetcher::Fetcher;
use crate::driver::proposals::Proposals;
use crate::driver::reads::Reads;
use crate::handle::Handle;
use crate::protocol::hosts::Hosts;
use crate::protocol::status::Status;
use crate::protocol::{Messages, Node};
use crate::storage::folder::store_contradiction;
use crate::storage::identity::Identity;
use crate::storage::standing::{Dispute, Standing, Tally};
use crate::transfer::fetch::Peers;
use crate::transfer::locator;
use crate::transfer::serve::Server;
use audit::Audit;
use versions::Negotiation;

/// The components of a member that has been restored but is not running yet.
pub(crate) struct Parts {
    pub host: String,
    /// The configuration of the member's node.
    pub config: Config,
    pub hosts: Arc<Hosts>,
    pub counters: Arc<Counters>,
    pub folder: PathBuf,
    pub identity: Identity,
    pub cluster: Cluster<Node, Messages>,
    pub companion: Companion<Messages>,
    pub incoming: Incoming,
    pub peers: Peers,
    /// The other members, according to the node's stored state.
    pub recovered_peers: Vec<Loc>,
    pub dispute: Dispute,
    /// The sender that ends all transfers when it is dropped.
    pub shutdown: watch::Sender<()>,
    pub applier: Applier,
    pub jobs: Jobs,
    pub proposals: Proposals<AnyReply>,
}

impl Parts {
    /// Starts the applier, the node, the driver and the background tasks.
    pub fn start(self, settings: &Settings) -> Result<Arc<Handle>, Failure> {
        let Self { identity, cluster, hosts, counters, peers, shutdown, applier, jobs, .. } = self;
        let at = identity.loc();
        counters.readiness().set(Unready::NoLeader, true);
        counters.readiness().set(Unready::Stalled, true);
        jobs.progress.incidents.register(&counters);
        let commits = Instrument::Histogram(self.proposals.commits.clone());
        counters.register("log_commit", "Time until a batch is committed or given up.", commits);
        let status = watch::Sender::new(Status {
            name: identity.name.clone(),
            applied: *jobs.progress.index.borrow(),
            command_version: jobs.progress.command_version.load(Ordering::Relaxed),
            ..Status::default()
        });
        let last = applier.chain().last_checkpoint();
        // An empty chain has nothing to compare.
        let is_settled = last.position == last.origin && self.dispute.opponents.is_empty();
        let standing = if is_settled { Standing::Confirmed } else { Standing::Unchecked };
        let audit = Audit {
            at,
            folder: self.folder.clone(),
            chain: applier.chain(),
            jobs: jobs.clone(),
            status: status.subscribe(),
            peers: peers.clone(),
            standing: watch::Sender::new(standing),
            tally: Tally::new(at, self.recovered_peers, last.position, self.dispute),
            owes_dispute: false,
        };
        let server = Server {
            folder: self.folder,
            identity: Mutex::new(identity),
            renewal: Mutex::default(),
            directory: peers.directory.clone(),
            hosts: Arc::clone(&hosts),
            jobs: jobs.clone(),
            chain: applier.chain(),
            command_version: applier.command_version(),
            status: status.subscribe(),
            standing: audit.standing.subscribe(),
            suspicion: Arc::default(),
        };
        let (calls, called) = mpsc::unbounded_channel();
        let member = Arc::new(Handle {
            host: self.host,
            at,
            hosts: Arc::clone(&hosts),
            limits: Limits::new(settings),
            backups: Destinations::default(),
            calls,
            counters: Arc::clone(&counters),
            status: status.subscribe(),
            server: Arc::new(server),
            peers: peers.clone(),
            certificates: cluster.certificates(),
            stopper: cluster.stopper(),
            end: Arc::new(SetOnce::new()),
        });
        let driver = Driver {
            at,
            node: self.companion,
            counters,
            fetcher: Fetcher::new(at, peers.clone(), jobs.clone(), settings.source_timeout()),
            peers,
            hosts,
            jobs: jobs.clone(),
            proposals: self.proposals,
            reads: Reads::new(),
            status,
            standing: audit.standing.subscribe(),
            report_requested: None,
            stall_timeout: settings.stall_timeout(),
            has_leader: false,
        };
        let applier = host::spawn("state machine", || run_on_large_stack(|| applier.run()));
        let applier = applier.map_err(Failure::from_machine_error)?;
        let background =
            Background::start(&member, &cluster, &self.config, self.incoming, audit, settings);
        let stopper = cluster.stopper();
        let end = Arc::clone(&member.end);
        let transfers = member.peers.shutdown.clone();
        let folder = member.server.folder.clone();
        tokio::spawn(async move {
            let node = async {
                let (ended, driven) =
                    tokio::join!(cluster.run(), driver.run(called, || stopper.stop()));
                store_if_contradicted(at, &folder, &driven).await;
                let background = background.stop().await;
                drop(shutdown);
                jobs.progress.is_cancelled.store(true, Ordering::Relaxed);
                jobs.send(Job::Stop);
                driven.and(background).and(ended.map_err(Failure::from))
            };
            let applier = async {
                let ended = applier.await.unwrap_or(Err(Failure::Panicked));
                stopper.stop();
                store_if_contradicted(at, &folder, &ended).await;
                ended
            };
            let (node, applier) = tokio::join!(node, applier);
            transfers.join().await;
            let ended = match applier {
                // The applier stops waiting for a file descriptor only when the node has ended, so
                // the node's error comes first.
                Err(failure) if failure.is_file_shortage() => node.and(Err(failure)),
                applier => applier.and(node),
            };
            let ended = ended.inspect_err(|error| error!("{at}: stops: {error}"));
            end.set(ended).expect("a member ends once");
        });
        Ok(member)
    }
}

/// Records on disk that the member is contradicted, if `ended` is that failure. Each task calls
/// this as soon as it ends, because another task may hang.
async fn store_if_contradicted(at: Loc, folder: &Path, ended: &Result<(), Failure>) {
    if matches!(ended, Err(Failure::Contradicted))
        && let Err(failure) = retry_during_shortage(|| store_contradiction(folder)).await
    {
        error!("{at}: cannot store that it is contradicted: {failure}");
    }
}

/// The background tasks that run alongside the node and the driver.
struct Background {
    services: JoinSet<()>,
    /// The tasks whose failure stops the member.
    checks: JoinSet<Result<(), Failure>>,
}

impl Background {
    /// Spawns the transfer server, the scrubber, the audit and the other background tasks of
    /// `member`.
    fn start(
        member: &Arc<Handle>,
        cluster: &Cluster<Node, Messages>,
        config: &Config,
        incoming: Incoming,
        audit: Audit,
        settings: &Settings,
    ) -> Self {
        let Handle { at, server, status, peers, .. } = &**member;
        let mut services = JoinSet::new();
        services.spawn(Arc::clone(server).serve_connections(incoming, peers.shutdown.clone()));
        let suspicion = Arc::clone(&server.suspicion);
        services.spawn(scrub::scrub_periodically(
            *at,
            server.jobs.clone(),
            settings.scrub_interval,
            suspicion,
        ));
        let negotiation = Negotiation {
            own: server.command_version,
            status: status.clone(),
            peers: peers.clone(),
            member: Arc::downgrade(member),
        };
        services.spawn(negotiation.run());
        services.spawn(locator::run(*at, Arc::clone(&member.hosts), peers.clone()));
        services.spawn(abdication::step_down_on_file_shortage(
            Arc::downgrade(member),
            settings.election_timeout,
        ));
        let counters = Arc::clone(&member.counters);
        services.spawn(probe::probe_readiness(
            Arc::downgrade(member),
            counters,
            settings.stall_timeout(),
        ));

        let mut checks = JoinSet::new();
        let stopper = cluster.stopper();
        checks.spawn(async move { audit.run().await.inspect_err(|_| stopper.stop()) });
        let guard = founding::guard_against_second_cluster(Arc::clone(server));
        let stopper = cluster.stopper();
        checks.spawn(async move { guard.await.inspect_err(|_| stopper.stop()) });
        let identity = server.identity().clone();
        if identity.is_founder() && identity.cluster == 0 {
            // An operator may have removed a founder that never started from the configuration.
            let is_peer =
                |loc: &Loc| loc != at && identity.founders.iter().any(|name| name == loc.name());
            let runs = cluster.runs(config.internal().filter(is_peer).collect());
            let server = Arc::clone(server);
            let stopper = cluster.stopper();
            checks.spawn(async move {
                let cluster = Identity::cluster_id(&runs.await);
                let stored = retry_during_shortage(|| server.store_cluster_id(cluster)).await;
                stored.inspect_err(|_| stopper.stop())
            });
        }
        Self { services, checks }
    }

    /// Ends the tasks, and waits for them, because they hold the lock on the folder.
    async fn stop(mut self) -> Result<(), Failure> {
        self.checks.abort_all();
        self.services.shutdown().await;
        let mut outcome = Ok(());
        while let Some(ended) = self.checks.join_next().await {
            // An abort is not a failure.
            outcome = outcome.and(ended.unwrap_or(Ok(())));
        }
        outcome
    }
}
