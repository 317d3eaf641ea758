//! The start of a member: its folder, its node, its applier and its driver.
//!
//! A member keeps its files in a folder with the name of its machine:
//!
//! | file | is |
//! |---|---|
//! | `member.json` | its identity |
//! | `snapshot`, `batches-*` | its archive |
//! | `node` | the data folder of its node |

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};

use evc_net::cluster::{Application, OpenNode};
use evc_net::config::file_name;
use evc_net::directory::INCARNATION;
use evc_net::handshake::MessageId;
use evc_net::{Cluster, Config, Options, Silent, Unready};
use evc_store::Note;
use tokio::sync::{SetOnce, mpsc, oneshot, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tracing::{error, info};

use crate::applier::{Applier, Job};
use crate::archive::snapshot_path;
use crate::batch::tag;
use crate::calls::{Flights, Limits};
use crate::driver::Driver;
use crate::error::Failure;
use crate::files::{self, damaged};
use crate::identity::{FORMAT, Identity};
use crate::log::{Log, Shared, for_node};
use crate::machine::StateMachine;
use crate::proposals::Proposals;
use crate::protocol::{self, Messages, application};
use crate::reads::Reads;
use crate::settings::{Settings, Start};
use crate::snapshot::{self, Head};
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
    /// If the configuration, the address or the folder cannot be used.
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
        let mut identity = {
            let config = config.clone();
            let name = name.to_owned();
            let folder = folder.clone();
            blocking(move || identify(&config, &name, &folder, &start)).await?
        };
        let at = identity.loc();
        let node = OpenNode {
            at,
            process: protocol::process(&identity, settings),
            cluster: identity.cluster,
            is_founder: !identity.founders.is_empty(),
        };
        let options = Options {
            data: Some(node_folder(&folder)),
            listen: settings.listen.clone(),
            metrics: settings.metrics.clone(),
            ..Options::watched(Arc::new(Silent))
        };
        // The node locks the folder, so it comes before the archive.
        let config = for_node(config, name, at)?;
        let mut cluster = Cluster::bind_open(&config, Messages::new(), node, options).await?;
        if !std::mem::replace(&mut identity.has_run, true) {
            identity.write(&folder)?;
        }
        if identity.cluster == 0 {
            info!("{at}: waits until a member adds `{name}`");
        }

        let flights = Flights::new();
        let (applier, jobs) = {
            let folder = folder.clone();
            let flights = flights.clone();
            let bytes = settings.snapshot_bytes;
            blocking(move || Applier::open(at, &folder, bytes, machine, flights)).await?
        };
        let (report_end, applier_end) = oneshot::channel();
        let thread = std::thread::Builder::new().name("state machine".to_owned());
        // The receiver is gone only if the runtime is.
        let spawned = thread.spawn(move || drop(report_end.send(applier.run())));
        spawned.map_err(Failure::of_machine)?;

        let Application { companion, dialer, incoming } = cluster.application(application());
        let directory = cluster.directory();
        let counters = cluster.tallies().remove(&at).expect("the node runs here");
        counters.readiness().set(Unready::NoLeader, true);
        let (life, alive) = watch::channel(());
        let (calls, called) = mpsc::unbounded_channel();
        let status =
            watch::Sender::new(Status { name: identity.name.clone(), ..Status::default() });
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
        let stopper = cluster.stopper();
        let end = Arc::clone(&shared.end);
        tokio::spawn(async move {
            let serving = tokio::spawn(serving);
            let node = async {
                let (ended, driven) =
                    tokio::join!(cluster.run(), driver.run(called, || stopper.stop()));
                serving.abort();
                drop(life);
                jobs.progress.is_cancelled.store(true, Ordering::Relaxed);
                jobs.send(Job::Stop);
                driven.and(ended.map_err(Failure::from))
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

fn node_folder(folder: &Path) -> PathBuf {
    folder.join("node")
}

/// The identity in a member's folder. Makes the folder if there is none and `start` allows that.
fn identify(
    config: &Config,
    name: &str,
    folder: &Path,
    start: &Start,
) -> Result<Identity, Failure> {
    if let Some(identity) = Identity::read(folder)? {
        let node = node_folder(folder).join(file_name(identity.loc()));
        if identity.has_run && !node.join(Note::Starts.name()).exists() {
            let lost = "the votes of the member are lost; remove the member, and let it join with \
                        an empty folder";
            return Err(Failure::of_file(node)(damaged(lost)));
        }
        return Ok(identity);
    }
    if *start == Start::Existing {
        return Err(Failure::NoFolder(folder.to_owned()));
    }
    let create = || {
        if node_folder(folder).exists() || folder.join(Note::Starts.name()).exists() {
            return Err(damaged("it has the data of a node, but no `member.json`"));
        }
        fs::create_dir_all(folder)?;
        // An earlier attempt may have left a backup.
        files::remove(&snapshot_path(folder))?;
        files::sync_name(folder)
    };
    create().map_err(Failure::of_file(folder))?;
    let mut identity = Identity {
        format: FORMAT,
        name: name.to_owned(),
        founders: Vec::new(),
        inherited: 0,
        cluster: 0,
        has_run: false,
    };
    if *start == Start::Join {
        identity.name = format!("{name}{INCARNATION}{:08x}", MessageId::begin().run as u32);
    } else {
        identity.founders = config.internal().map(|loc| loc.name().to_owned()).collect();
        identity.founders.sort();
        let mut origin = identity.founders.join("\n").into_bytes();
        if let Start::Restore(backup) = start {
            let head = import(backup, &snapshot_path(folder)).map_err(Failure::of_file(backup))?;
            identity.inherited = head.position;
            origin.extend(head.bytes());
        }
        identity.cluster = tag(&origin);
    }
    identity.write(folder)?;
    Ok(identity)
}

/// Checks a backup, and copies it.
fn import(backup: &Path, to: &Path) -> io::Result<Head> {
    let mut reader = snapshot::Reader::open(backup)?;
    reader.check()?;
    let mut copy = File::create(to)?;
    io::copy(&mut File::open(backup)?, &mut copy)?;
    copy.sync_all()?;
    Ok(reader.cursor.head)
}
