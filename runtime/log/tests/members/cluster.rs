//! A cluster for tests, and a state machine that lists its commands.

use std::io::{self, Read};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_cluster::Addresses;
use evc_log::{Config, Failure, Log, Replies, Settings, Start, StateMachine};
use serde::Serialize;
use serde::de::DeserializeOwned;
use tempfile::TempDir;

/// A list of commands with their indices. Clones share it, as if it were on a disk.
pub struct List<C>(pub Arc<Mutex<Vec<(u64, C)>>>);

impl<C> Default for List<C> {
    fn default() -> Self {
        Self(Arc::default())
    }
}

impl<C: Clone> List<C> {
    pub fn all(&self) -> Vec<(u64, C)> {
        self.0.lock().unwrap().clone()
    }
}

impl<C: Serialize + DeserializeOwned + Send + 'static> StateMachine for List<C> {
    type Command = C;
    type Reply = u64;
    type Snapshot = Vec<u8>;

    fn applied(&self) -> u64 {
        self.0.lock().unwrap().len() as u64
    }

    fn apply(&mut self, index: u64, command: C) -> io::Result<u64> {
        self.0.lock().unwrap().push((index, command));
        Ok(index)
    }

    fn snapshot(&mut self) -> io::Result<Vec<u8>> {
        Ok(serde_json::to_vec(&*self.0.lock().unwrap())?)
    }

    fn restore(&mut self, _: u64, from: &mut dyn Read) -> io::Result<()> {
        *self.0.lock().unwrap() = serde_json::from_reader(from)?;
        Ok(())
    }
}

/// A list with a version, which keeps its replies. A command is the version that it needs.
pub struct Program {
    version: u32,
    list: List<u32>,
}

impl Program {
    pub fn new(version: u32) -> Self {
        Self { version, list: List::default() }
    }
}

impl StateMachine for Program {
    type Command = u32;
    type Reply = u64;
    type Snapshot = Vec<u8>;

    fn command_version(&self) -> u32 {
        self.version
    }

    fn required_version(command: &u32) -> u32 {
        *command
    }

    fn replies(&self) -> Replies<u64> {
        Replies::KEPT
    }

    fn apply(&mut self, index: u64, command: u32) -> io::Result<u64> {
        assert!(command <= self.version);
        self.list.apply(index, command)
    }

    fn snapshot(&mut self) -> io::Result<Vec<u8>> {
        self.list.snapshot()
    }

    fn restore(&mut self, index: u64, from: &mut dyn Read) -> io::Result<()> {
        self.list.restore(index, from)
    }
}

/// The configuration and the data of some members.
pub struct Cluster {
    pub config: Config,
    pub folder: TempDir,
    pub settings: Settings,
}

impl Cluster {
    pub fn new(members: usize) -> Self {
        let places = (1..=members).map(|number| format!("s{number} = \"127.0.0.1:1\"\n"));
        let text = Addresses::fresh(&format!("[locations]\n{}", places.collect::<String>()));
        let mut settings = Settings::default();
        settings.call_timeout = Duration::from_secs(120);
        settings.memory_bytes = 1000;
        settings.snapshot_bytes = 300;
        let config = Config::parse("cluster.toml", text.unwrap().text()).unwrap();
        Self { config, folder: tempfile::tempdir().unwrap(), settings }
    }

    pub async fn start<M: StateMachine>(
        &self,
        name: &str,
        start: Start,
        machine: M,
    ) -> Result<Log<M>, Failure> {
        Log::open_with(&self.config, name, &self.folder, start, machine, &self.settings).await
    }

    pub async fn open<M: StateMachine>(&self, name: &str, machine: M) -> Result<Log<M>, Failure> {
        self.start(name, Start::Found, machine).await
    }

    /// Founds a cluster of three members.
    pub async fn trio(&self) -> [Log<List<u32>>; 3] {
        [self.list("s1").await, self.list("s2").await, self.list("s3").await]
    }

    pub async fn list(&self, name: &str) -> Log<List<u32>> {
        self.open(name, List::default()).await.unwrap()
    }
}
