//! Rounds of faults under load. In each, one machine gets an empty disk, a server is killed while
//! the members change, and one more fault follows. All clients must see one store, and the writes
//! of earlier rounds must survive the replacement of all disks.
//!
//! `.ci/campaign raft` runs 300 rounds.

use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::{sleep, spawn};
use std::time::Duration;

use evc_cluster::History;
use evc_runtime::rng::Rng;

use super::trio::{NAMES, Trio};
use crate::machines::until;
use crate::store::{KEYS, Reader, Work, Worker, judge};

/// So many values of 64 KiB make a snapshot of two pieces.
const BIG_KEYS: usize = 20;

/// The faults besides the lost disk. Rounds take them in turn.
#[derive(Clone, Copy, Debug)]
enum Fault {
    /// A server receives nothing, but still sends.
    Deaf,
    /// A server cannot write any more.
    FullDisk,
    Pause,
    KillAll,
    /// The leader hands over, and a server is killed in the meantime.
    Handover,
    /// Two servers receive nothing.
    Partition,
    Stop,
}

const FAULTS: [Fault; 7] = {
    use Fault::{Deaf, FullDisk, Handover, KillAll, Partition, Pause, Stop};
    [Deaf, FullDisk, Pause, KillAll, Handover, Partition, Stop]
};

/// A cluster whose clients work.
struct Round<'t> {
    trio: &'t mut Trio,
    work: Arc<Work>,
    rng: Rng,
}

impl Round<'_> {
    /// Waits until the clients have had some more answers.
    fn await_answers(&self) {
        let enough = self.work.answered.load(Ordering::Relaxed) + 20;
        until("clients are answered", || self.work.answered.load(Ordering::Relaxed) >= enough);
    }

    fn wait(&mut self, most_ms: u64) {
        sleep(Duration::from_millis(self.rng.below(most_ms)));
    }

    /// Sends a command without waiting for its reply, and kills and restarts a server soon after.
    fn interrupt(&mut self, asked: usize, line: &str, victims: &[usize]) {
        let mut client =
            std::net::TcpStream::connect(("127.0.0.1", self.trio.port(asked))).unwrap();
        std::io::Write::write_all(&mut client, format!("{line}\n").as_bytes()).unwrap();
        self.wait(400);
        let victim = victims[self.rng.below(victims.len() as u64) as usize];
        self.trio.kill(victim);
        self.trio.start(victim, &[]);
        self.trio.info(victim, "name");
    }

    fn replace(&mut self, machine: usize) {
        let others = [1, 2].map(|step| (machine + step) % 3);
        let removal = format!("MEMBER REMOVE {}", self.trio.info(machine, "name"));
        self.trio.lose_disk(machine);
        self.trio.start(machine, &["--join"]);
        self.trio.info(machine, "name");
        let addition = self.trio.addition(machine);
        // Either order works: the old member is down, and the learner does not count.
        let mut changes = [removal, addition];
        changes.rotate_left(self.rng.below(2) as usize);
        for change in changes {
            if self.rng.below(3) > 0 {
                self.interrupt(others[0], &change, &[0, 1, 2]);
            }
            until("the members have changed", || match self.trio.ask::<()>(others[1], &change) {
                Ok(()) => true,
                // The interrupted removal of a founder has taken effect, after its successor came.
                Err(error) => error.to_string().contains("was removed earlier"),
            });
        }
        self.trio.await_voters(machine);
        self.await_answers();
    }

    fn suffer(&mut self, fault: Fault) {
        let leader = self.trio.leader(0);
        let victim = if self.rng.below(3) > 0 { leader } else { self.rng.below(3) as usize };
        let next = (victim + 1) % 3;
        match fault {
            Fault::Deaf => {
                self.trio.proxies[victim].cut();
                // A server that has joined may have a connection past the proxy, to the address in
                // a hello. Then the victim may go on leading, and only that server is answered.
                until("a server that hears is answered", || {
                    let mut others = [next, (next + 1) % 3].into_iter();
                    others.any(|machine| self.trio.ask::<()>(machine, "SET deaf 1").is_ok())
                });
            }
            Fault::Partition => {
                for machine in [victim, next] {
                    self.trio.proxies[machine].cut();
                }
                self.wait(1500);
            }
            Fault::Pause => {
                self.trio.server(victim).pause().unwrap();
                self.trio.insist::<()>(next, "SET pause 1");
                self.trio.server(victim).resume().unwrap();
            }
            Fault::FullDisk => {
                let id = self.trio.server(victim).id().to_string();
                let limited = Command::new("prlimit").args(["--pid", &id, "--fsize=1"]).status();
                assert!(limited.unwrap().success());
                self.trio.await_end(victim);
                self.trio.start(victim, &[]);
            }
            Fault::KillAll => {
                for machine in 0..3 {
                    self.trio.kill(machine);
                }
                for machine in 0..3 {
                    self.trio.start(machine, &[]);
                }
            }
            Fault::Handover => {
                let line = format!("MEMBER LEAD {}", NAMES[(leader + 1) % 3]);
                self.interrupt(victim, &line, &[0, 1, 2]);
            }
            Fault::Stop => {
                assert!(self.trio.server(victim).stop().unwrap().success());
                self.trio.await_end(victim);
                self.trio.start(victim, &[]);
            }
        }
        self.trio.proxies.iter().for_each(evc_cluster::Proxy::mend);
        self.await_answers();
    }
}

fn play(seeds: std::ops::Range<u64>) {
    let mut trio = Trio::found(&["--snapshot-kib", "64", "--timeout", "1500"], false);
    trio.fill_snapshots(BIG_KEYS);
    for seed in seeds.clone() {
        let ports: Vec<u16> = (0..3).map(|machine| trio.port(machine)).collect();
        let work = Arc::new(Work::new(ports.clone(), seed));
        let workers: Vec<_> = (0..4).map(|number| Worker::new(number, &work)).collect();
        let clients = spawn(move || {
            let mut history = History::begin();
            history.run(workers);
            history
        });
        let machine = (seed % 3) as usize;
        let fault = FAULTS[(seed % FAULTS.len() as u64) as usize];
        println!("round {seed}: the disk of {}, then {fault:?}", NAMES[machine]);
        trio.insist::<()>(machine, &format!("SET round{seed} {seed}"));
        let mut round = Round { trio: &mut trio, work: Arc::clone(&work), rng: Rng::new(seed) };
        round.replace(machine);
        round.suffer(fault);
        work.ended.store(true, Ordering::Relaxed);
        let mut history = clients.join().unwrap();
        trio.await_all();
        history.run(ports.into_iter().map(|port| Reader::new(port, seed, KEYS)));
        judge(history.entries());
    }
    for machine in 0..3 {
        trio.has_filling(machine, BIG_KEYS);
        for seed in seeds.clone() {
            assert_eq!(trio.insist::<u64>(machine, &format!("GET round{seed}")), seed);
        }
    }
}

#[test]
fn all_disks_are_replaced_under_load() {
    play(0..4);
}

#[test]
#[ignore = "campaign"]
fn disks_are_replaced_for_long() {
    let number = |name, usual| std::env::var(name).map_or(usual, |text| text.parse().unwrap());
    let first = number("EVC_SEED", 0);
    play(first..first + number("EVC_ROUNDS", 300));
}
