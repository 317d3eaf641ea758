//! The start of a member: its folder, its node, its applier and its driver.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use evc_net::cluster::{Application, OpenNode};
use evc_net::config::file_name;
use evc_net::{Cluster, Config, Unready, host};
use evc_runtime::Loc;
use tokio::sync::{SetOnce, mpsc, watch};
use tokio::task::JoinSet;
use tracing::{error, info};

use crate::applier::{Applier, Job};
use crate::audit::Audit;
use crate::batch::hash64;
use crate::calls::{InFlight, Limits};
use crate::driver::Driver;
use crate::error::{Failure, blocking};
use crate::files::damaged;
use crate::folder::{node_folder, open_identity};
use crate::identity::{self, FORMAT, Identity};
use crate::log::{Log, Shared, for_node};
use crate::machine::StateMachine;
use crate::proposals::Proposals;
use crate::protocol::{self, Messages, application};
use crate::reads::Reads;
use crate::recovery::Recovery;
use crate::repair::Repair;
use crate::settings::{Settings, Start};
use crate::status::Status;
use crate::transfer::fetch::Client;
use crate::transfer::serve::Server;
use crate::{released, scrub};

impl<M: StateMachine> Log<M> {
    /// Starts the member `name` of a configuration on the current tokio runtime. Its data folder is
    /// `data/name`. Returns when `machine` has been restored from that folder, without waiting for
    /// other members; calls wait for a majority. But if its snapshot or its commands on disk are
    /// damaged, it first fetches those of another member.
    ///
    /// The configuration needs only `[locations]`, and `[tls]` for mutual TLS.
    ///
    /// # Errors
    /// If the configuration or the address cannot be used, a file of the folder is damaged or
    /// missing and cannot be repaired, or `machine` has commands that the folder lacks.
    pub async fn open(
        config: &Config,
        name: &str,
        data: impl AsRef<Path>,
        start: Start,
        machine: M,
    ) -> Result<Self, Failure> {
        Self::open_with(config, name, data, start, machine, &Settings::default()).await
    }

    /// Does the same as [`Log::open`] with other settings.
    ///
    /// # Errors
    /// As for [`Log::open`].
    pub async fn open_with(
        config: &Config,
        name: &str,
        data: impl AsRef<Path>,
        start: Start,
        machine: M,
        settings: &Settings,
    ) -> Result<Self, Failure> {
        settings.validate().map_err(Failure::Settings)?;
        let folder = data.as_ref().join(file_name(config.named(name)?.loc));
        let identity = {
            let config = config.clone();
            let name = name.to_owned();
            let folder = folder.clone();
            blocking(move || open_identity(&config, &name, &folder, &start)).await?
        };
        let at = identity.loc();
        let is_founding = identity.is_founder() && identity.cluster == 0;
        let node = OpenNode {
            at,
            process: protocol::process(&identity, settings),
            cluster: identity.cluster,
            is_founder: identity.is_founder(),
        };
        // The node locks the folder, so it has to be opened before the archive.
        let config = for_node(config, name, at)?;
        let released = released::protocols(&config, &identity, settings);
        let mut cluster = Cluster::builder(&config, Messages::new())
            .open_node(node)
            .data(node_folder(&folder))
            .listen(settings.listen.clone())
            .metrics(settings.metrics.clone())
            .predecessor(released)
            .bind()
            .await?;
        let directory = cluster.directory();
        let founders: Vec<Loc> = identity.founders.iter().map(|name| Loc::new(name)).collect();
        if identity.is_founder() {
            directory.found(identity.founding);
        }
        let mut recovery = Recovery::of(cluster.restored(), at);
        let Application { mut companion, dialer, incoming } = cluster.application(application());
        recovery.take_batches(&mut companion).await;
        if !identity.is_founder() && identity.cluster == 0 {
            if recovery.has_term {
                cluster.discard().await;
                let older = damaged("it is older than the other files of the member");
                return Err(Failure::of_own_file(identity::path(&folder))(older));
            }
            info!("{at}: waits until a member adds `{name}`");
        }

        let (shutdown_sender, shutdown) = watch::channel(());
        let client = |peer: &Loc| {
            let address = directory.address(*peer)?;
            Some(Client {
                dialer: dialer.clone(),
                peer: *peer,
                address,
                shutdown: shutdown.clone(),
            })
        };
        let repair = Repair {
            at,
            folder: folder.clone(),
            synced: recovery.synced(),
            peers: recovery.peers.iter().filter_map(client).collect(),
            patience: settings.call_timeout,
        };
        let can_repair = identity.cluster != 0 && !repair.peers.is_empty();
        let own_number = companion.has_run().then_some(recovery.own_number);
        let in_flight = InFlight::new();
        let opened = async {
            if can_repair {
                repair.run().await?;
            }
            let folder = folder.clone();
            let in_flight = in_flight.clone();
            let bytes = settings.snapshot_bytes;
            let open = move || {
                let (applier, jobs) =
                    Applier::open(&identity, &folder, recovery, bytes, machine, in_flight)?;
                let format = if applier.is_ahead() { identity.format } else { FORMAT };
                let renewed = Identity { format, has_run: true, ..identity.clone() };
                if renewed != identity {
                    renewed.write(&folder)?;
                }
                Ok((applier, jobs, renewed))
            };
            blocking(open).await
        };
        let (applier, jobs, identity) = match opened.await {
            Ok(opened) => opened,
            Err(failure) => {
                // The caller may try again at once, for example with another state machine.
                cluster.discard().await;
                return Err(failure);
            }
        };
        let chain = applier.chain();
        let applier_end = host::spawn("state machine", move || applier.run());
        let applier_end = applier_end.map_err(Failure::of_machine)?;

        let counters = cluster.tallies().remove(&at).expect("the node runs here");
        counters.readiness().set(Unready::NoLeader, true);
        let (calls, called) = mpsc::unbounded_channel();
        let applied = *jobs.progress.index.borrow();
        let status = watch::Sender::new(Status {
            name: identity.name.clone(),
            applied,
            ..Status::default()
        });
        let identity = Mutex::new(identity);
        let server = Server {
            folder,
            identity,
            renewal: Mutex::default(),
            directory: directory.clone(),
            jobs: jobs.clone(),
            chain: chain.clone(),
            status: status.subscribe(),
            suspicion: Arc::default(),
        };
        let scrubbing =
            scrub::run(at, jobs.clone(), settings.scrub_interval, Arc::clone(&server.suspicion));
        let audit = Audit {
            at,
            chain,
            jobs: jobs.clone(),
            status: status.subscribe(),
            directory: directory.clone(),
            dialer: dialer.clone(),
            shutdown: shutdown.clone(),
            patience: settings.call_timeout,
        };
        let shared = Shared {
            host: name.to_owned(),
            at,
            config: Mutex::new(config.clone()),
            limits: Limits::new(settings),
            calls,
            status: status.subscribe(),
            server: Arc::new(server),
            directory: directory.clone(),
            certificates: cluster.certificates(),
            dialer: dialer.clone(),
            stopper: cluster.stopper(),
            shutdown: shutdown.clone(),
            end: Arc::new(SetOnce::new()),
        };
        let driver = Driver {
            at,
            node: companion,
            counters,
            directory,
            addresses: BTreeMap::new(),
            dialer,
            jobs: jobs.clone(),
            proposals: Proposals::new(hash64(at.name().as_bytes()), in_flight, own_number),
            reads: Reads::new(),
            status,
            shutdown: shutdown.clone(),
            transfer: JoinSet::new(),
            next_fetch: None,
            is_report_pending: false,
        };
        let serving = Arc::clone(&shared.server).run(incoming, shutdown);
        // An operator may have removed a founder that never started from the configuration.
        let peers = config.internal().filter(|loc| *loc != at && founders.contains(loc));
        let runs = is_founding.then(|| cluster.runs(peers.collect()));
        let server = Arc::clone(&shared.server);
        let stopper = cluster.stopper();
        let end = Arc::clone(&shared.end);
        tokio::spawn(async move {
            let serving = tokio::spawn(serving);
            let scrubbing = tokio::spawn(scrubbing);
            let auditing = {
                let stopper = stopper.clone();
                tokio::spawn(async move { audit.run().await.inspect_err(|_| stopper.stop()) })
            };
            let founding = {
                let stopper = stopper.clone();
                tokio::spawn(async move {
                    let Some(runs) = runs else { return Ok(()) };
                    let cluster = Identity::cluster_id(&runs.await);
                    server.store_cluster_id(cluster).inspect_err(|_| stopper.stop())
                })
            };
            let node = async {
                let (ended, driven) =
                    tokio::join!(cluster.run(), driver.run(called, || stopper.stop()));
                founding.abort();
                auditing.abort();
                // Wait for the aborted tasks, because they hold the lock on the folder. An abort is
                // not a failure.
                let founded = founding.await.unwrap_or(Ok(()));
                let audited = auditing.await.unwrap_or(Ok(()));
                serving.abort();
                scrubbing.abort();
                drop(shutdown_sender);
                jobs.progress.is_cancelled.store(true, Ordering::Relaxed);
                jobs.send(Job::Stop);
                driven.and(founded).and(audited).and(ended.map_err(Failure::from))
            };
            let applier = async {
                let ended = applier_end.await.unwrap_or(Err(Failure::Panicked));
                stopper.stop();
                ended
            };
            let (node, applier) = tokio::join!(node, applier);
            let ended = applier.and(node).inspect_err(|error| error!("{at}: stops: {error}"));
            end.set(ended).expect("a member ends once");
        });
        Ok(Self(Arc::new(shared)))
    }
}
