//! The program `kv` on a simulated server, without its sockets: a member, and the task that
//! advances its time.

use std::path::PathBuf;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use evc_log::{CallError, Log, StateMachine, Status};
use evc_net::host::lock;
use kv_core::member::Member;
use kv_core::member::clock::Clock;
use kv_core::member::log::ScriptLog;
use kv_core::member::machine::{Machine, Script};
use kv_core::order::Replies;
use tokio::task::JoinSet;

use self::clocks::Clocks;
use crate::judge::{Command, List};
use crate::kv_replica::Replica;

pub mod clocks;

/// A log that carries each script in a command of the list.
#[derive(Clone)]
pub struct Carrier {
    log: Log<List>,
    replica: Replica,
    ids: Arc<AtomicU32>,
}

impl ScriptLog for Carrier {
    async fn propose(&self, script: Script) -> Result<Option<Replies>, CallError> {
        let id = self.ids.fetch_add(1, Ordering::Relaxed);
        let version = Machine::required_version(&script);
        let command = Command { id, version, padding: String::new(), script: Some(script) };
        self.log.propose(command).await?;
        Ok(self.replica.take_replies(id))
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Machine) -> T + Send + 'static,
    ) -> Result<T, CallError> {
        self.log.read(|list| list.kv.read(read)).await
    }

    fn status(&self) -> Status {
        self.log.status()
    }
}

/// The program while it takes calls.
#[derive(Clone)]
pub struct Endpoint {
    pub member: Member<Carrier>,
    pub log: Carrier,
}

/// The parts of the program's environment that outlast its lives.
pub struct Installation {
    pub clocks: Clocks,
    /// The identifier of the next script of any server.
    pub ids: Arc<AtomicU32>,
}

/// The service on a server. It does nothing unless the run installs it.
#[derive(Default)]
pub struct Service {
    installation: OnceLock<Installation>,
    endpoint: Mutex<Option<Endpoint>>,
}

impl Service {
    pub fn install(&self, installation: Installation) {
        assert!(self.installation.set(installation).is_ok(), "a run installs kv once");
    }

    fn installation(&self) -> &Installation {
        self.installation.get().expect("this run has kv")
    }

    pub fn clocks(&self) -> &Clocks {
        &self.installation().clocks
    }

    pub fn endpoint(&self) -> Option<Endpoint> {
        lock(&self.endpoint).clone()
    }

    /// Begins a life of the program, before its log is opened with this list.
    pub fn boot(&self, list: &List) -> Option<Life<'_>> {
        let clock = self.installation.get()?.clocks.for_member();
        list.kv.restart(clock.clone());
        Some(Life { service: self, replica: list.kv.clone(), clock, tasks: JoinSet::new() })
    }
}

/// A life of the program, which ends when it is dropped.
pub struct Life<'s> {
    service: &'s Service,
    replica: Replica,
    clock: Clock,
    tasks: JoinSet<()>,
}

impl Life<'_> {
    /// Begins to take calls, and to advance the time.
    pub fn serve(mut self, log: &Log<List>) -> Self {
        let ids = Arc::clone(&self.service.installation().ids);
        let log = Carrier { log: log.clone(), replica: self.replica.clone(), ids };
        // The operator makes the backups, so the member needs no path.
        let member = Member::new(log.clone(), self.clock.clone(), u64::MAX, PathBuf::new());
        self.tasks.spawn(member.clone().keep_time());
        *lock(&self.service.endpoint) = Some(Endpoint { member, log });
        self
    }
}

impl Drop for Life<'_> {
    fn drop(&mut self) {
        *lock(&self.service.endpoint) = None;
    }
}
