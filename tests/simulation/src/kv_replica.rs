//! The state machine of `kv` as a part of the simulated one, and the comparison of its copies.

use std::collections::BTreeMap;
use std::io::{self, Read};
use std::sync::{Arc, Mutex};

use evc_log::{StateMachine, WriteTo};
use evc_net::host::lock;
use kv_core::budget::Budget;
use kv_core::member::clock::Clock;
use kv_core::member::machine::{Machine, Script};
use kv_core::member::table::Table;
use kv_core::order::{REPLIES_BYTES_MAX, Replies};

/// The distance between the indices at which tables are compared, which takes long.
const COMPARISON_INTERVAL: u64 = 16;

/// The identifier that a snapshot without a table has in place of that of its last script.
const NO_SCRIPT: u32 = 0;

/// The table after each script, as the first member has computed it. Clones share the tables.
#[derive(Clone, Default)]
pub struct Tables {
    by_script: Arc<Mutex<BTreeMap<u32, Table>>>,
    difference: Arc<Mutex<Option<String>>>,
}

impl Tables {
    /// The first case in which a copy had another table.
    pub fn difference(&self) -> Option<String> {
        lock(&self.difference).clone()
    }

    fn compare(&self, copy: &str, id: u32, table: &Table) {
        if lock(&self.by_script).get(&id) != Some(table) {
            let difference = format!("{copy} has another table after command {}", table.index);
            lock(&self.difference).get_or_insert(difference);
        }
    }
}

#[derive(Default)]
struct State {
    /// It is made when it is needed, so that runs without `kv` save the time.
    machine: Option<Machine>,
    /// The identifier of the last script.
    last: Option<u32>,
    /// The replies that no caller has taken, by the identifiers of their scripts.
    replies: BTreeMap<u32, Option<Replies>>,
}

impl State {
    fn machine(&mut self) -> &mut Machine {
        self.machine.get_or_insert_with(|| machine(Clock::of_machine()))
    }
}

fn machine(clock: Clock) -> Machine {
    Machine::new(Budget::new(REPLIES_BYTES_MAX), clock)
}

/// A copy of the state machine. Clones share it.
#[derive(Clone)]
pub struct Replica {
    state: Arc<Mutex<State>>,
    tables: Tables,
}

impl Replica {
    pub fn new(tables: &Tables) -> Self {
        Self { state: Arc::default(), tables: tables.clone() }
    }

    /// Begins a new life with a clock. Only the table stays, as on a disk of its own.
    pub fn restart(&self, clock: Clock) {
        let stored = self.snapshot().expect("a vector takes all bytes");
        lock(&self.state).machine = Some(machine(clock));
        self.restore(&mut stored.as_slice()).expect("kv reads its own snapshot");
    }

    pub fn read<T>(&self, read: impl FnOnce(&Machine) -> T) -> T {
        read(lock(&self.state).machine())
    }

    /// The replies to a script that this copy has applied.
    pub fn take_replies(&self, id: u32) -> Option<Replies> {
        lock(&self.state).replies.remove(&id).expect("a member applies a script before it answers")
    }

    pub fn apply(&self, id: u32, index: u64, script: Script) -> io::Result<()> {
        let mut state = lock(&self.state);
        let replies = state.machine().apply(index, script)?;
        state.replies.insert(id, replies);
        state.last = Some(id);
        let table = state.machine().snapshot()?;
        lock(&self.tables.by_script).entry(id).or_insert_with(|| table.clone());
        if index.is_multiple_of(COMPARISON_INTERVAL) {
            self.tables.compare("a member", id, &table);
        }
        Ok(())
    }

    /// The identifier and the index of the last script, and the snapshot of `kv`.
    pub fn snapshot(&self) -> io::Result<Vec<u8>> {
        let mut state = lock(&self.state);
        let mut bytes = state.last.unwrap_or(NO_SCRIPT).to_be_bytes().to_vec();
        if state.last.is_some() {
            bytes.extend(state.machine().index().to_be_bytes());
            state.machine().snapshot()?.write_to(&mut bytes)?;
        }
        Ok(bytes)
    }

    /// Reads such a snapshot, and no byte behind it.
    pub fn restore(&self, from: &mut dyn Read) -> io::Result<()> {
        let id = u32::from_be_bytes(array(from)?);
        let mut state = lock(&self.state);
        if id == NO_SCRIPT {
            assert!(state.last.is_none(), "a snapshot takes a state machine back");
            return Ok(());
        }
        state.machine().restore(u64::from_be_bytes(array(from)?), from)?;
        state.last = Some(id);
        self.tables.compare("a snapshot", id, &state.machine().snapshot()?);
        Ok(())
    }
}

fn array<const N: usize>(from: &mut dyn Read) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    from.read_exact(&mut bytes)?;
    Ok(bytes)
}
