//! The start of a member: its folder, its node, its applier and its driver.

use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use evc_net::cluster::{Application, OpenNode};
use evc_net::config::file_name;
use evc_net::{Cluster, Config, Unready};
use evc_runtime::Loc;
use tokio::sync::{SetOnce, mpsc, oneshot, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tracing::{error, info};

use crate::applier::{Applier, Job};
use crate::batch::tag;
use crate::calls::{Flights, Limits};
use crate::driver::Driver;
use crate::error::Failure;
use crate::files::damaged;
use crate::folder::{identify, node_folder};
use crate::identity::{self, FORMAT, Identity};
use crate::log::{Log, Shared, for_node};
use crate::machine::StateMachine;
use crate::proposals::Proposals;
use crate::protocol::{self, Messages, application};
use crate::reads::Reads;
use crate::recovery::Recovery;
use crate::released;
use crate::settings::{Settings, Start};
use crate::status::Status;
use crate::transfer::serve::Server;

impl<M: StateMachine> Log<M> {
    /// Starts the member `name` of a configuration on the current runtime of tokio, with its data
    /// in a folder of that name in `data`. Returns when `machine` has the state from there; calls
    /// then wait for a majority.
    ///
    /// The configuration needs only `[locations]`, and `[tls]` for mutual TLS.
    ///
    /// # Errors
    /// If the configuration or the address cannot be used, a file of the folder is damaged or
    /// missing, or `machine` has commands that the folder lacks.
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
        settings.mistake().map_or(Ok(()), |mistake| Err(Failure::Settings(mistake)))?;
        let folder = data.as_ref().join(file_name(config.named(name)?.loc));
        let identity = {
            let config = config.clone();
            let name = name.to_owned();
            let folder = folder.clone();
            blocking(move || identify(&config, &name, &folder, &start)).await?
        };
        let at = identity.loc();
        let is_founding = identity.is_founder() && identity.cluster == 0;
        let node = OpenNode {
            at,
            process: protocol::process(&identity, settings),
            cluster: identity.cluster,
            is_founder: identity.is_founder(),
        };
        // The node locks the folder, so it comes before the archive.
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
        let mut recovery = Recovery::of(cluster.restored());
        let Application { mut companion, dialer, incoming } = cluster.application(application());
        recovery.take_batches(&mut companion).await;
        if !identity.is_founder() && identity.cluster == 0 {
            if recovery.has_term {
                let older = damaged("it is older than the other files of the member");
                return Err(Failure::of_own_file(identity::path(&folder))(older));
            }
            info!("{at}: waits until a member adds `{name}`");
        }

        let flights = Flights::new();
        let (applier, jobs, identity) = {
            let folder = folder.clone();
            let flights = flights.clone();
            let bytes = settings.snapshot_bytes;
            let open = move || {
                let (applier, jobs) =
                    Applier::open(&identity, &folder, recovery, bytes, machine, flights)?;
                let format = if applier.is_ahead() { identity.format } else { FORMAT };
                let renewed = Identity { format, has_run: true, ..identity.clone() };
                if renewed != identity {
                    renewed.write(&folder)?;
                }
                Ok((applier, jobs, renewed))
            };
            blocking(open).await?
        };
        let (report_end, applier_end) = oneshot::channel();
        let thread = std::thread::Builder::new().name("state machine".to_owned());
        // The receiver is gone only if the runtime is.
        let spawned = thread.spawn(move || drop(report_end.send(applier.run())));
        spawned.map_err(Failure::of_machine)?;

        let counters = cluster.tallies().remove(&at).expect("the node runs here");
        counters.readiness().set(Unready::NoLeader, true);
        let (life, alive) = watch::channel(());
        let (calls, called) = mpsc::unbounded_channel();
        let applied = jobs.progress.index.load(Ordering::Relaxed);
        let status = watch::Sender::new(Status {
            name: identity.name.clone(),
            applied,
            ..Status::default()
        });
        let identity = Mutex::new(identity);
        let server = Server { folder, identity, directory: directory.clone(), jobs: jobs.clone() };
        let shared = Shared {
            machine: name.to_owned(),
            at,
            limits: Limits::new(settings),
            calls,
            status: status.subscribe(),
            server: Arc::new(server),
            directory: directory.clone(),
            certificates: cluster.certificates(),
            dialer: dialer.clone(),
            stopper: cluster.stopper(),
            alive: alive.clone(),
            end: Arc::new(SetOnce::new()),
        };
        let driver = Driver {
            at,
            node: companion,
            counters,
            directory,
            dialer,
            jobs: jobs.clone(),
            proposals: Proposals::new(tag(at.name().as_bytes()), flights),
            reads: Reads::new(),
            status,
            alive: alive.clone(),
            transfer: JoinSet::new(),
            latest: None,
            is_inspecting: false,
        };
        let serving = Arc::clone(&shared.server).run(incoming, alive);
        // An operator may have taken a founder that never started out of the configuration.
        let peers = config.internal().filter(|loc| *loc != at && founders.contains(loc));
        let runs = is_founding.then(|| cluster.runs(peers.collect()));
        let server = Arc::clone(&shared.server);
        let stopper = cluster.stopper();
        let end = Arc::clone(&shared.end);
        tokio::spawn(async move {
            let serving = tokio::spawn(serving);
            let founding = {
                let stopper = stopper.clone();
                tokio::spawn(async move {
                    let Some(runs) = runs else { return Ok(()) };
                    let cluster = Identity::cluster_of(&runs.await);
                    server.belong_to(cluster).inspect_err(|_| stopper.stop())
                })
            };
            let node = async {
                let (ended, driven) =
                    tokio::join!(cluster.run(), driver.run(called, || stopper.stop()));
                founding.abort();
                // The task keeps the folder locked. If it was still waiting, nothing has failed.
                let founded = founding.await.unwrap_or(Ok(()));
                serving.abort();
                drop(life);
                jobs.progress.is_cancelled.store(true, Ordering::Relaxed);
                jobs.send(Job::Stop);
                driven.and(founded).and(ended.map_err(Failure::from))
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

async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Failure> + Send + 'static,
) -> Result<T, Failure> {
    spawn_blocking(work).await.map_err(|_| Failure::Panicked)?
}
