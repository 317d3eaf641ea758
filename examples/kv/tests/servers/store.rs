//! The clients, and what one store would answer them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use evc_cluster::linearizable::{Object, Verdict, check};
use evc_cluster::{Client, Entry, Step};
use evc_runtime::rng::Rng;
use redis::{Connection, RedisError, RedisResult, cmd};

/// How many keys the clients use.
pub const KEYS: u8 = 5;

/// What clients and faults tell each other.
#[derive(Debug, Default)]
pub struct Work {
    /// Where the replicas answer clients.
    pub ports: Vec<u16>,
    /// Each round has keys of its own.
    pub round: u64,
    pub answered: AtomicUsize,
    pub ended: AtomicBool,
}

impl Work {
    pub fn new(ports: Vec<u16>, round: u64) -> Self {
        Self { ports, round, ..Self::default() }
    }
}

/// How long a client waits for an answer until it asks another replica. More than faults take.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(5);

/// A call with its answer. All values are integers, and a key without value counts as 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    Get(i64),
    Set(i64),
    Incr(Option<i64>),
}

/// A key of the store.
struct Key;

impl Object for Key {
    type Call = Call;
    type State = i64;

    fn begin() -> i64 {
        0
    }

    fn apply(state: &i64, call: &Call) -> Option<i64> {
        match call {
            Call::Get(value) => (value == state).then_some(*state),
            Call::Set(value) => Some(*value),
            Call::Incr(value) => value.is_none_or(|value| value == state + 1).then_some(state + 1),
        }
    }
}

/// Checks the history of each key.
pub fn judge(history: &[Entry<(u8, Call)>]) {
    let mut keys: BTreeMap<u8, Vec<Entry<Call>>> = BTreeMap::new();
    for Entry { call: (key, call), begin, end } in history {
        let entry = Entry { call: *call, begin: *begin, end: *end };
        keys.entry(*key).or_default().push(entry);
    }
    for (key, history) in keys {
        match check::<Key>(&history) {
            Verdict::Linearizable => println!("key {key}: {} calls", history.len()),
            Verdict::Violated(index) | Verdict::GivenUp(index) => {
                let entry = &history[index];
                let near = history.iter().filter(|other| {
                    other.begin <= entry.end.unwrap_or(Duration::MAX)
                        && other.end.is_none_or(|end| end + Duration::from_millis(50) > entry.begin)
                });
                panic!("key {key}: {entry:?} among {:#?}", near.collect::<Vec<_>>());
            }
        }
    }
}

/// What a key is called in the store.
fn name(round: u64, key: u8) -> u64 {
    round * u64::from(KEYS) + u64::from(key)
}

/// Whether a command may take effect after it has failed so.
pub fn may_take_effect(error: &RedisError) -> bool {
    match error.code() {
        Some("UNAVAILABLE") => false,
        Some("UNKNOWN") => true,
        _ if error.is_io_error() => true,
        _ => panic!("no fault causes this error: {error}"),
    }
}

pub fn connect(port: u16) -> RedisResult<Connection> {
    let client = redis::Client::open(format!("redis://127.0.0.1:{port}"))?;
    let connection = client.get_connection_with_timeout(ANSWER_TIME_MAX)?;
    connection.set_read_timeout(Some(ANSWER_TIME_MAX))?;
    Ok(connection)
}

/// Gives keys values, reads them, and counts them up.
pub struct Worker {
    number: usize,
    /// How many values it has given.
    given: i64,
    chance: Rng,
    /// The replica that it asks.
    replica: usize,
    connection: Option<Connection>,
    work: Arc<Work>,
}

impl Worker {
    pub fn new(number: usize, work: &Arc<Work>) -> Self {
        let chance = Rng::new(number as u64);
        let work = Arc::clone(work);
        Self { number, given: 0, chance, replica: number, connection: None, work }
    }

    fn ask(&mut self, connection: &mut Connection, key: u8) -> (Call, RedisResult<Call>) {
        let name = name(self.work.round, key);
        match self.chance.below(10) {
            0..5 => {
                let value = cmd("GET").arg(name).query::<Option<i64>>(connection);
                (Call::Get(0), value.map(|value| Call::Get(value.unwrap_or(0))))
            }
            5..9 => {
                // Far from all others, whatever is added to it.
                self.given += 1;
                let call = Call::Set((self.number as i64 + 1) << 48 | self.given << 24);
                let Call::Set(value) = call else { unreachable!("it is one") };
                (call, cmd("SET").arg(name).arg(value).query::<()>(connection).map(|()| call))
            }
            _ => {
                let value = cmd("INCR").arg(name).query::<i64>(connection);
                (Call::Incr(None), value.map(|value| Call::Incr(Some(value))))
            }
        }
    }
}

impl Client for Worker {
    type Call = (u8, Call);

    fn step(&mut self) -> Step<Self::Call> {
        if self.work.ended.load(Ordering::Relaxed) {
            return Step::End;
        }
        let Some(mut connection) = self.connection.take() else {
            self.connection = connect(self.work.ports[self.replica % self.work.ports.len()]).ok();
            if self.connection.is_none() {
                self.replica += 1;
                std::thread::sleep(Duration::from_millis(5));
            }
            return Step::Nothing;
        };
        let key = self.chance.below(u64::from(KEYS)) as u8;
        match self.ask(&mut connection, key) {
            (_, Ok(call)) => {
                self.connection = Some(connection);
                self.work.answered.fetch_add(1, Ordering::Relaxed);
                Step::Answered((key, call))
            }
            (asked, Err(error)) => {
                self.replica += 1;
                if may_take_effect(&error) && !matches!(asked, Call::Get(_)) {
                    Step::Unknown((key, asked))
                } else {
                    Step::Nothing
                }
            }
        }
    }
}

/// Reads all keys once.
pub struct Reader {
    connection: Connection,
    round: u64,
    keys: std::ops::Range<u8>,
}

impl Reader {
    pub fn new(port: u16, round: u64, keys: u8) -> Self {
        Self { connection: connect(port).unwrap(), round, keys: 0..keys }
    }
}

impl Client for Reader {
    type Call = (u8, Call);

    fn step(&mut self) -> Step<Self::Call> {
        let Some(key) = self.keys.next() else { return Step::End };
        let name = name(self.round, key);
        let value = cmd("GET").arg(name).query::<Option<i64>>(&mut self.connection).unwrap();
        Step::Answered((key, Call::Get(value.unwrap_or(0))))
    }
}
