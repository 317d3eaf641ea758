//! A light load on each replica, and the judgement of its answers.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::Duration;

use evc_cluster::{Client, History, Step};
use redis::cmd;

use crate::machines::until;
use crate::store::{Call, KEYS, Reader, Work, Worker, connect, judge, may_take_effect};

/// The pause of a client between two calls.
const PAUSE: Duration = Duration::from_millis(150);

/// A client that pauses before each call. The pause is no part of the call.
struct Paced {
    worker: Worker,
    is_rested: bool,
}

impl Client for Paced {
    type Call = (u8, Call);

    fn step(&mut self) -> Step<Self::Call> {
        if std::mem::take(&mut self.is_rested) {
            return self.worker.step();
        }
        sleep(PAUSE);
        self.is_rested = true;
        Step::Nothing
    }
}

/// The keys that clients have set once, so that no later write hides a loss.
#[derive(Default)]
struct Ledger {
    acknowledged: Vec<String>,
    /// Those whose error said that the command is not performed.
    refused: Vec<String>,
}

impl Ledger {
    /// Sets new keys at one replica until the work ends, and counts those that are acknowledged.
    fn write(work: &Work, writes: &AtomicUsize) -> Self {
        let port = work.ports[0];
        let mut ledger = Self::default();
        let mut connection = None;
        for number in (0..).take_while(|_| !work.ended.load(Ordering::Relaxed)) {
            sleep(2 * PAUSE);
            let Some(mut open) = connection.take().or_else(|| connect(port).ok()) else { continue };
            let key = format!("{port}/{number}");
            match cmd("SET").arg(&key).arg(1).query::<()>(&mut open) {
                Ok(()) => {
                    ledger.acknowledged.push(key);
                    writes.fetch_add(1, Ordering::Relaxed);
                    connection = Some(open);
                }
                Err(error) if may_take_effect(&error) => {}
                Err(_) => ledger.refused.push(key),
            }
        }
        ledger
    }

    /// Checks that a replica has each acknowledged key, and no refused one.
    fn check(&self, port: u16) {
        let keys = self.acknowledged.iter().chain(&self.refused);
        // The command needs at least one key.
        let values: Vec<Option<i64>> = ask(port, cmd("MGET").arg(Vec::from_iter(keys)).arg("none"));
        let (acknowledged, refused) = values.split_at(self.acknowledged.len());
        for (key, value) in self.acknowledged.iter().zip(acknowledged) {
            assert!(value.is_some(), "the acknowledged write of {key} is lost at port {port}");
        }
        for (key, value) in self.refused.iter().zip(refused) {
            assert!(value.is_none(), "the refused write of {key} is performed at port {port}");
        }
    }
}

/// The answer to a read, which is repeated until there is one.
pub fn ask<T: redis::FromRedisValue>(port: u16, command: &redis::Cmd) -> T {
    let mut answer = None;
    until(&format!("the replica at port {port} answers"), || {
        answer = connect(port).and_then(|mut connection| command.query(&mut connection)).ok();
        answer.is_some()
    });
    answer.unwrap()
}

/// Two clients for each replica, which ask no other: one of a history, and one of a ledger.
pub struct Load {
    works: Vec<Arc<Work>>,
    history: Option<JoinHandle<History<(u8, Call)>>>,
    ledgers: Vec<JoinHandle<Ledger>>,
    writes: Arc<AtomicUsize>,
}

impl Load {
    /// Starts the clients, whose calls a seed determines.
    pub fn start(ports: &[u16], seed: u64) -> Self {
        let works: Vec<_> = ports.iter().map(|port| Arc::new(Work::new(vec![*port], 0))).collect();
        // The number of a worker is a part of its values.
        let first = (seed % 1000) as usize * ports.len();
        let paced = |(number, work)| Paced { worker: Worker::new(number, work), is_rested: true };
        let workers: Vec<_> = (first..).zip(&works).map(paced).collect();
        let history = spawn(move || {
            let mut history = History::begin();
            history.run(workers);
            history
        });
        let writes = Arc::new(AtomicUsize::new(0));
        let write = |work: &Arc<Work>| {
            let work = Arc::clone(work);
            let writes = Arc::clone(&writes);
            spawn(move || Ledger::write(&work, &writes))
        };
        Self { ledgers: works.iter().map(write).collect(), works, history: Some(history), writes }
    }

    /// Waits until a write is acknowledged that begins after this call.
    pub fn await_write(&self) {
        // Each client may have begun one already.
        let enough = self.writes.load(Ordering::Relaxed) + self.ledgers.len() + 1;
        until("writes are acknowledged", || self.writes.load(Ordering::Relaxed) >= enough);
    }

    fn end(&self) {
        for work in self.works.iter() {
            work.ended.store(true, Ordering::Relaxed);
        }
    }

    /// Ends the clients, reads all keys at those ports, and checks all answers. Returns how many
    /// calls were answered.
    pub fn judge(mut self, ports: &[u16]) -> usize {
        self.end();
        let mut history = self.history.take().unwrap().join().unwrap();
        let mut all = Ledger::default();
        for ledger in self.ledgers.drain(..).map(|ledger| ledger.join().unwrap()) {
            all.acknowledged.extend(ledger.acknowledged);
            all.refused.extend(ledger.refused);
        }
        for port in ports.iter() {
            all.check(*port);
        }
        history.run(ports.iter().map(|port| Reader::new(*port, 0, KEYS)));
        judge(history.entries());
        let answered = history.entries().iter().filter(|entry| entry.end.is_some());
        answered.count() + all.acknowledged.len()
    }
}

/// The clients of a round that fails must not reach the servers of the next one.
impl Drop for Load {
    fn drop(&mut self) {
        self.end();
    }
}
