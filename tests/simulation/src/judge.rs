//! The state machine of a run, and the judge that sees all its copies and all calls.
//!
//! The state is the list of all commands, and each command is unique. So a history is linearizable
//! if all members apply one list, and no call misses a command that an earlier call has seen.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display};
use std::io::{self, Read};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_log::{Replies, StateMachine};
use evc_net::host::{block_on, lock};
use kv_core::member::machine::Script;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use tracing::error;

use crate::kv_replica::{Replica, Tables};

/// A command of the state machine.
#[derive(Clone, Serialize, Deserialize)]
pub struct Command {
    pub id: u32,
    /// The oldest version of the program that knows it.
    pub version: u32,
    pub padding: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub script: Option<Script>,
}

/// How often each kind of event has happened, so that a reader sees what the runs cover.
#[derive(Clone, Default)]
pub struct Coverage(BTreeMap<&'static str, u64>);

impl Coverage {
    pub fn add(&mut self, other: &Self) {
        for (event, count) in &other.0 {
            *self.0.entry(event).or_default() += count;
        }
    }
}

impl Display for Coverage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|(event, count)| writeln!(f, "{count:9} {event}"))
    }
}

#[derive(Default)]
struct Record {
    /// The commands that any member has applied.
    order: Vec<u32>,
    /// Those, and the commands whose callers were told that they have no effect.
    settled: BTreeSet<u32>,
    /// The greatest index that a finished call has seen.
    seen: u64,
    violation: Option<String>,
    coverage: Coverage,
    tables: Tables,
}

/// The judge of a run. Clones share it.
#[derive(Clone, Default)]
pub struct Judge(Arc<Mutex<Record>>);

impl Judge {
    /// Records a violation unless a condition holds. The first one counts.
    pub fn require(&self, holds: bool, violation: impl Display) {
        if !holds {
            error!("VIOLATION: {violation}");
            lock(&self.0).violation.get_or_insert_with(|| violation.to_string());
        }
    }

    pub fn violation(&self) -> Option<String> {
        let record = lock(&self.0);
        record.violation.clone().or_else(|| record.tables.difference())
    }

    pub fn count(&self, event: &'static str) {
        *lock(&self.0).coverage.0.entry(event).or_default() += 1;
    }

    pub fn coverage(&self) -> Coverage {
        lock(&self.0).coverage.clone()
    }

    /// The greatest index that a finished call has seen.
    pub fn seen(&self) -> u64 {
        lock(&self.0).seen
    }

    /// The number of commands that any member has applied.
    pub fn length(&self) -> u64 {
        lock(&self.0).order.len() as u64
    }

    /// Judges a call that has seen the commands up to an index, and had to see those up to `least`.
    pub fn saw(&self, call: &str, index: u64, least: u64) {
        self.require(index >= least, format_args!("{call} sees {index} commands, not {least}"));
        let seen = &mut lock(&self.0).seen;
        *seen = index.max(*seen);
    }

    /// Judges the claim of a member that a command has an index.
    pub fn placed(&self, id: u32, index: u64) {
        let found = lock(&self.0).order.get(index as usize - 1).copied();
        self.require(found == Some(id), format_args!("command {index} is {found:?} and also {id}"));
    }

    /// Judges the end of a command: its first application, or the answer that it has no effect.
    pub fn settle(&self, id: u32) {
        let is_first = lock(&self.0).settled.insert(id);
        self.require(is_first, format_args!("{id} is applied twice, or although it was refused"));
    }

    /// Goes back to the backup with an index. The later commands must not be applied again.
    pub fn rewind(&self, index: u64) {
        let mut record = lock(&self.0);
        record.order.truncate(index as usize);
        record.seen = index;
    }

    fn applied(&self, id: u32, index: u64) {
        if index == self.length() + 1 {
            lock(&self.0).order.push(id);
            self.settle(id);
        }
        self.placed(id, index);
    }
}

/// A state machine that lists its commands.
#[derive(Clone)]
pub struct List {
    /// If a later start gets a clone, this is a disk that loses nothing.
    ids: Arc<Mutex<Vec<u32>>>,
    /// The time that each command takes.
    effort: Arc<Mutex<Duration>>,
    /// The version of its program.
    version: u32,
    judge: Judge,
    pub kv: Replica,
}

impl List {
    pub fn new(judge: &Judge, effort: &Arc<Mutex<Duration>>) -> Self {
        let kv = Replica::new(&lock(&judge.0).tables);
        Self {
            ids: Arc::default(),
            effort: Arc::clone(effort),
            version: 0,
            judge: judge.clone(),
            kv,
        }
    }

    /// The same list in a version of the program.
    pub fn with_version(&self, version: u32) -> Self {
        Self { version, ..self.clone() }
    }
}

impl StateMachine for List {
    type Command = Command;
    /// The identifier and the index.
    type Reply = (u32, u64);
    type Snapshot = Vec<u8>;

    fn applied(&self) -> u64 {
        lock(&self.ids).len() as u64
    }

    fn command_version(&self) -> u32 {
        self.version
    }

    fn required_version(command: &Command) -> u32 {
        command.version
    }

    fn replies(&self) -> Replies<(u32, u64)> {
        Replies::KEPT
    }

    fn apply(&mut self, index: u64, command: Command) -> io::Result<(u32, u64)> {
        let Command { id, version, .. } = command;
        self.judge.require(version <= self.version, format_args!("{id} is too new for a member"));
        let begun = Instant::now();
        while begun.elapsed() < *lock(&self.effort) {
            block_on(sleep(Duration::from_millis(100)));
        }
        let last = self.applied();
        self.judge.require(index == last + 1, format_args!("command {index} follows {last}"));
        self.judge.applied(id, index);
        lock(&self.ids).push(id);
        if let Some(script) = command.script {
            self.kv.apply(id, index, script)?;
        }
        Ok((id, index))
    }

    fn snapshot(&mut self) -> io::Result<Vec<u8>> {
        self.judge.count("snapshots written");
        let mut bytes = self.kv.snapshot()?;
        bytes.extend(lock(&self.ids).iter().flat_map(|id| id.to_be_bytes()));
        Ok(bytes)
    }

    fn restore(&mut self, index: u64, from: &mut dyn Read) -> io::Result<()> {
        self.kv.restore(from)?;
        let mut bytes = Vec::new();
        from.read_to_end(&mut bytes)?;
        let ids: Vec<u32> = bytes.as_chunks().0.iter().copied().map(u32::from_be_bytes).collect();
        let length = ids.len() as u64;
        self.judge.require(length == index, format_args!("snapshot {index} has {length} commands"));
        for (id, index) in ids.iter().zip(1..) {
            self.judge.placed(*id, index);
        }
        self.judge.count("snapshots restored");
        *lock(&self.ids) = ids;
        Ok(())
    }
}
