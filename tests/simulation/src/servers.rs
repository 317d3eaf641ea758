//! The servers of a cluster, each with a supervisor that starts its member again and again.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use evc_disk::{Disk, Environment};
use evc_log::{Config, Failure, Log, Settings, Start, StateMachine};
use evc_net::host::lock;
use evc_net::{DataError, RunError};
use evc_store::{Cause, StoreError};
use tokio::sync::Notify;
use tokio::time::sleep;
use tracing::info;

use crate::judge::{Judge, List};
use crate::kv_service::Service;
use crate::world::World;

/// The port of each founder.
const FIRST_PORT: u16 = 7000;

/// The pause between two looks at a condition.
pub const POLL: Duration = Duration::from_millis(100);

/// The ways in which a member's life ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    Stop,
    Kill,
    PowerLoss,
}

/// The changes that are made to a server before its next start.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mishap {
    /// One of its files is damaged.
    Rot,
    /// One of its files cannot be read.
    Unreadable,
    /// Its first batch changes, and keeps a valid checksum.
    Forgery,
    /// It gets an empty disk.
    LostDisk,
    /// It gets another address.
    Move,
}

/// The state of a server.
pub struct State {
    /// Its member, while that is open.
    pub log: Option<Log<List>>,
    pub port: u16,
    /// The version of the program with which it starts.
    pub version: u32,
    pub has_joined: bool,
    /// The end of its current life, once that is decided.
    pub end: Option<End>,
    pub mishap: Option<Mishap>,
    /// Whether it loses power as soon as its next member is open.
    relapses: bool,
    /// Whether a file of it has been damaged, and whether that is one that peers cannot repair.
    pub has_rot: bool,
    pub is_irreparable: bool,
    /// Whether it has a changed batch, and whether it has stopped for that reason.
    pub is_forged: bool,
    has_diverged: bool,
    /// Whether the operator has to add it to the cluster.
    pub awaits_operator: bool,
    /// Whether it must not start again.
    pub stays_down: bool,
    is_down: bool,
}

impl State {
    /// Installs a program that knows a version, for the next start.
    pub fn upgrade(&mut self, version: u32) {
        self.version = version.max(self.version);
    }
}

/// A machine of the cluster.
pub struct Server {
    pub name: &'static str,
    /// The time that its state machine takes for a command.
    pub effort: Arc<Mutex<Duration>>,
    pub kv: Service,
    state: Mutex<State>,
    ends: Notify,
}

impl Server {
    pub fn new(name: &'static str) -> Self {
        let state = State {
            log: None,
            port: FIRST_PORT,
            version: 0,
            has_joined: false,
            end: None,
            mishap: None,
            relapses: false,
            has_rot: false,
            is_irreparable: false,
            is_forged: false,
            has_diverged: false,
            awaits_operator: false,
            stays_down: false,
            is_down: true,
        };
        Self {
            name,
            effort: Arc::default(),
            kv: Service::default(),
            state: Mutex::new(state),
            ends: Notify::new(),
        }
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.state)
    }

    pub fn log(&self) -> Option<Log<List>> {
        self.state().log.clone()
    }

    pub fn address(&self) -> String {
        format!("{}:{}", self.name, self.state().port)
    }

    pub fn is_down(&self) -> bool {
        self.state().is_down
    }

    /// Whether it may lack data, or cannot be reached. A cluster bears one such server.
    pub fn is_impaired(&self) -> bool {
        let state = self.state();
        state.mishap.is_some() || state.has_rot || state.awaits_operator
    }
}

/// A cluster with its surroundings.
pub struct Cluster {
    pub world: World,
    pub judge: Judge,
    pub servers: Vec<Arc<Server>>,
    pub settings: Settings,
}

/// Whether a file belongs to the archive of a member.
fn is_archived(path: &Path) -> bool {
    let name = path.file_name().and_then(|name| name.to_str());
    name.is_some_and(|name| {
        ["snapshot", "snapshot.part"].contains(&name) || name.starts_with("batches-")
    })
}

/// Whether the reason for a failure is that too many files are open.
fn is_shortage(failure: &Failure) -> bool {
    let source = match failure {
        Failure::File { source, .. } => &**source,
        Failure::Node(error) => match &**error {
            RunError::Data { source: DataError::Folder { source, .. }, .. }
            | RunError::Data {
                source: DataError::Store(StoreError::System { source, .. }), ..
            } => source,
            _ => return false,
        },
        _ => return false,
    };
    Cause::of(source) == Cause::Shortage
}

impl Cluster {
    /// Ends the life of a member, unless it is down.
    pub fn end(&self, server: &Server, end: End) {
        let mut state = server.state();
        if !state.is_down && state.end.is_none_or(|earlier| earlier == End::Stop) {
            info!("== {}: {end:?}", server.name);
            state.end = Some(end);
            self.world.set_off(server.name, end != End::Stop);
            server.ends.notify_one();
        }
    }

    /// The server whose member says that it leads the latest term.
    pub fn leader(&self) -> Option<Arc<Server>> {
        let statuses = self.servers.iter().filter_map(|it| Some((it, it.log()?.status())));
        let leaders = statuses.filter(|(_, status)| status.is_leader());
        leaders.max_by_key(|(_, status)| status.term).map(|(server, _)| Arc::clone(server))
    }

    /// Cuts or mends all links of a server.
    pub fn set_isolated(&self, server: &Server, is_cut: bool) {
        for other in &self.servers {
            self.world.network.links().link(server.name, other.name).is_cut = is_cut;
            self.world.network.links().link(other.name, server.name).is_cut = is_cut;
        }
    }

    /// The newest version of commands that all servers know.
    pub fn common_version(&self) -> u32 {
        self.servers.iter().map(|server| server.state().version).min().expect("there are servers")
    }

    /// Damages a file of a server. While its member runs, that is a file of the archive, because a
    /// member cannot tell later damage at the end of its node's log from a power loss.
    pub fn rot(
        &self,
        server: &Server,
        harm: fn(&mut Disk, &Path, &dyn Environment) -> &'static str,
    ) {
        let mut disk = self.world.disks.of(server.name);
        let mut files = disk.files();
        files.retain(|path| server.is_down() || is_archived(path));
        if !files.is_empty() {
            let path = self.world.dice.pick(&files);
            let damage = harm(&mut disk, &path, &self.world.dice);
            info!("== `{}` is {damage}", path.display());
            self.judge.count("files damaged");
            let mut state = server.state();
            state.has_rot = true;
            state.is_irreparable = !is_archived(&path);
        }
    }

    /// The configuration of a server: the founders, with its own current address.
    fn config(&self, server: &Server) -> Config {
        let line = |other: &Arc<Server>| {
            let port = if other.name == server.name { server.state().port } else { FIRST_PORT };
            format!("{0} = \"{0}:{port}\"\n", other.name)
        };
        let text = format!(
            "tls = false\n[locations]\n{}",
            self.servers.iter().map(line).collect::<String>()
        );
        Config::parse("cluster.toml", &text).expect("the configuration is right")
    }

    /// Runs the members of a server, one after the other, until it has to stay down.
    pub async fn supervise(self: Arc<Self>, server: Arc<Server>) {
        let has_own_disk = self.world.dice.one_in(2);
        let mut list = List::new(&self.judge, &server.effort);
        // The number of commands that the next member has to have when it is open.
        let mut kept = 0;
        while !server.state().stays_down {
            let mishap = server.state().mishap.take();
            if mishap == Some(Mishap::LostDisk) || !has_own_disk {
                list = List::new(&self.judge, &server.effort);
            }
            if let Some(mishap) = mishap {
                self.suffer(&server, mishap);
            }
            server.state().is_down = false;
            let is_intact = !server.is_impaired();
            let program = list.with_version(server.state().version);
            let lived = self.live(&server, program, if is_intact { kept } else { 0 }).await;
            let has_lost_power = server.state().end == Some(End::PowerLoss);
            kept = if has_lost_power { 0 } else { list.applied() };
            if let Err(Failure::MachineAhead { .. }) = lived {
                list = List::new(&self.judge, &server.effort);
                kept = 0;
            }
            self.bury(&server, lived);
            let downtime = self.world.dice.pick(&[10, 500, 4000]);
            sleep(self.world.dice.millis(downtime)).await;
        }
    }

    fn suffer(&self, server: &Server, mishap: Mishap) {
        info!("== {}: {mishap:?}", server.name);
        if mishap == Mishap::Rot {
            return self.rot(server, Disk::damage);
        }
        if mishap == Mishap::Unreadable {
            return self.rot(server, Disk::spoil);
        }
        let mut state = server.state();
        if mishap == Mishap::Forgery {
            state.is_forged = self.world.disks.of(server.name).forge();
            return;
        }
        state.awaits_operator = true;
        if mishap == Mishap::Move {
            state.port += 1;
            self.judge.count("members moved");
        } else {
            self.world.disks.of(server.name).erase();
            state.has_joined = true;
            state.has_rot = false;
            state.is_irreparable = false;
            state.is_forged = false;
            state.has_diverged = false;
            self.judge.count("disks replaced");
        }
    }

    /// Runs one member until it has stopped. It has to begin with `kept` commands or more.
    async fn live(&self, server: &Server, list: List, kept: u64) -> Result<(), Failure> {
        let start = if server.state().has_joined { Start::Join } else { Start::Found };
        let config = self.config(server);
        let had_rot = server.state().has_rot;
        let data = PathBuf::from(server.name);
        let kv = server.kv.boot(&list);
        let open = || {
            Log::open_with(&config, server.name, &data, start.clone(), list.clone(), &self.settings)
        };
        let log = match self.world.dice.may_cancel(open()).await {
            Some(opened) => opened?,
            None => open().await?,
        };
        self.judge.require(!server.state().has_diverged, "a diverged member starts again");
        let applied = log.status().applied;
        let loss = format!("{} opens with {applied} of its {kept} commands", server.name);
        // `kept` is 0 for a server that was damaged before this start, so this excuses only damage
        // during the start. A member cannot tell a damaged end of its archive from a torn write,
        // and cuts it off. Its node still has those entries, but may not know yet that they are
        // committed. The member applies them again when it hears from a leader.
        self.judge.require(applied >= kept || server.state().has_rot, loss);
        // A start repairs what a later one needs.
        let is_irreparable = server.state().is_irreparable;
        server.state().has_rot &= is_irreparable || !had_rot;
        server.state().log = Some(log.clone());
        let _kv = kv.map(|kv| kv.serve(&log));
        if server.state().relapses {
            self.end(server, End::PowerLoss);
        }
        while server.state().end.is_none() {
            tokio::select! {
                stopped = log.stopped() => return stopped,
                () = server.ends.notified() => {}
            }
        }
        server.state().log = None;
        self.world.dice.may_cancel(log.stop()).await.transpose()?;
        log.stop().await
    }

    /// Judges the end of a life, and boots the machine again.
    fn bury(&self, server: &Server, lived: Result<(), Failure>) {
        self.world.set_off(server.name, false);
        let mut state = server.state();
        let was_running = state.log.take().is_some();
        state.is_down = true;
        let end = state.end.take();
        // A start after a kill reads bytes that are only in the cache.
        state.relapses = end == Some(End::Kill) && self.world.dice.one_in(3);
        let mut disk = self.world.disks.of(server.name);
        let straggler = format!("a thread of {} still syncs after its end", server.name);
        self.judge.require(disk.open_syncs == 0, straggler);
        if end == Some(End::PowerLoss) {
            disk.lose_power(&self.world.dice);
            // Damage at the end of the node's log could pass for a torn write now.
            state.mishap.take_if(|mishap| *mishap == Mishap::Rot);
        }
        let has_refused = std::mem::take(&mut disk.has_refused);
        match lived {
            _ if end.is_some_and(|end| end != End::Stop) => {}
            Ok(()) => {
                self.judge.require(end.is_some(), format_args!("{} ends by itself", server.name))
            }
            // Only the calls `open` and `stop` may fail for this reason.
            Err(failure) if is_shortage(&failure) => {
                self.judge.require(!was_running, format_args!("{} stops: {failure}", server.name));
                self.judge.count("starts and stops without files");
            }
            Err(Failure::File { .. } | Failure::Node(_)) if has_refused => {
                self.judge.count("members stopped by their disks");
            }
            Err(failure @ Failure::File { .. }) if state.has_rot => {
                info!("== {} refuses its folder: {failure}", server.name);
                if state.is_irreparable {
                    state.mishap = Some(Mishap::LostDisk);
                }
            }
            // The damaged file had the only copy of fetched commands, apart from the state machine.
            Err(Failure::MachineAhead { .. }) if state.has_rot => {
                self.judge.count("state machines emptied");
            }
            // A service manager restarts the member once, before the operator replaces it.
            Err(Failure::Diverged { .. }) if state.is_forged => {
                if std::mem::replace(&mut state.has_diverged, true) {
                    state.mishap = Some(Mishap::LostDisk);
                    self.judge.count("diverged members replaced");
                }
            }
            // Its node has replayed the right batch.
            Err(Failure::Contradicted) if state.is_forged => state.mishap = Some(Mishap::LostDisk),
            Err(failure) => self.judge.require(false, format_args!("{}: {failure}", server.name)),
        }
    }
}
