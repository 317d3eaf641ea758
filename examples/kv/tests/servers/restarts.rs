//! Servers with a data folder are killed again and again while clients work, one at a time or all
//! at once, and started again with the same command.
//!
//! No answered command may be lost, and the history of all clients has to be what one store would
//! have answered. This runs until 10,000 processes have been killed:
//!
//! ```text
//! cargo test --release -p kv --test servers -- --ignored --nocapture ten_thousand
//! ```
//!
//! `EVC_KILLS` is another number, and `EVC_SEED` chooses other moments. In [`restores`], servers
//! also get old copies of their folders.

pub mod load;
mod restores;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::{scope, sleep, spawn};
use std::time::Duration;

use evc_cluster::{Figures, History};
use evc_runtime::rng::Rng;

use crate::durable::Cluster;
use crate::store::{KEYS, Reader, Work, Worker, judge};

/// How many processes are killed until the history is judged. More would leave so many calls
/// without an answer that there are too many possible orders.
const KILLS_IN_A_ROUND: usize = 12;

/// How many clusters work at the same time. Each waits most of the time: for servers to start, and
/// for the others to reach them again.
const CLUSTERS: u64 = 8;

/// Kills processes while clients work, at moments that `seed` determines. Returns how many.
fn endure(name: &str, kills: usize, seed: u64) -> usize {
    let mut cluster = Cluster::start(name, true);
    let mut chance = Rng::new(seed);
    let mut killed = 0;
    let mut round = 0;
    while killed < kills {
        let work = Arc::new(Work::new(cluster.ports(), round));
        let workers: Vec<_> = (0..3).map(|number| Worker::new(number, &work)).collect();
        let clients = spawn(move || {
            let mut history = History::begin();
            history.run(workers);
            history
        });
        let end = killed + KILLS_IN_A_ROUND;
        while killed < end {
            // Some at once, some in the middle of their start.
            let before = work.answered.load(Ordering::Relaxed);
            let enough = before + chance.below(40) as usize;
            let mut patience = 0;
            while work.answered.load(Ordering::Relaxed) < enough {
                sleep(Duration::from_millis(2));
                patience += 1;
                assert!(patience < 30_000, "no calls are answered after {killed} kills");
            }
            killed += match chance.below(4) {
                0 => cluster.restart(0..3),
                _ => {
                    let one = chance.below(3) as usize;
                    cluster.restart(one..one + 1)
                }
            };
        }
        work.ended.store(true, Ordering::Relaxed);
        let mut history = clients.join().unwrap();
        cluster.wait();
        history.run(cluster.ports().into_iter().map(|port| Reader::new(port, round, KEYS)));
        judge(history.entries());
        println!("{name}: {killed} kills, {}", Figures::of(history.entries()));
        round += 1;
    }
    killed
}

/// How many turns each cluster has in a comparison, and how long it works in one.
const TURNS: u64 = 12;
const TURN: Duration = Duration::from_secs(1);

/// What a cluster has done in its turns.
#[derive(Clone, Copy, Default)]
struct Speed {
    answers: usize,
    /// Of the servers and their clients.
    processor_time: Duration,
}

impl Speed {
    /// Adds a turn with so many commands outstanding.
    fn add(&mut self, cluster: &Cluster, turn: u64, outstanding: usize) {
        let work = Arc::new(Work::new(cluster.ports(), turn));
        let workers: Vec<_> = (0..outstanding).map(|number| Worker::new(number, &work)).collect();
        let clients = spawn(move || History::begin().run(workers));
        // They connect first.
        sleep(TURN / 2);
        let answers = work.answered.load(Ordering::Relaxed);
        let time = cluster.processor_time();
        sleep(TURN);
        self.answers += work.answered.load(Ordering::Relaxed) - answers;
        self.processor_time += cluster.processor_time() - time;
        work.ended.store(true, Ordering::Relaxed);
        clients.join().unwrap();
    }
}

/// A benchmark. The clusters work in turns, so that other programs slow down both.
/// `EVC_OUTSTANDING` is the number of outstanding commands.
#[test]
#[ignore = "needs a machine of its own"]
fn speed_with_a_data_folder() {
    let outstanding = setting("EVC_OUTSTANDING", 64) as usize;
    let clusters = [Cluster::start("without", false), Cluster::start("with", true)];
    let mut speeds = [Speed::default(); 2];
    for turn in 0..TURNS {
        for (speed, cluster) in speeds.iter_mut().zip(&clusters) {
            speed.add(cluster, turn, outstanding);
        }
    }
    println!("| {outstanding} outstanding | commands/s | processor time for each |");
    println!("|---|---:|---:|");
    let [without, with] = speeds.map(|Speed { answers, processor_time }| {
        assert!(answers > 0, "each cluster answers");
        let rate = answers as f64 / (TURN.as_secs_f64() * TURNS as f64);
        (rate, processor_time.as_secs_f64() * 1e6 / answers as f64)
    });
    println!("| without `--data` | {:.0} | {:.0} µs |", without.0, without.1);
    println!("| with `--data` | {:.0} | {:.0} µs |", with.0, with.1);
    println!("| ratio | {:.2} | {:.2} |", with.0 / without.0, with.1 / without.1);
}

#[test]
fn killed_servers_lose_nothing() {
    endure("few", 24, 7);
}

/// A number from the environment.
fn setting(name: &str, usual: u64) -> u64 {
    std::env::var(name).map_or(usual, |text| text.parse().unwrap())
}

#[test]
#[ignore = "campaign"]
fn ten_thousand_killed_servers_lose_nothing() {
    let kills = setting("EVC_KILLS", 10_000);
    let seed = setting("EVC_SEED", 1);
    let killed: usize = scope(|scope| {
        let endure = |number| {
            let kills = kills.div_ceil(CLUSTERS) as usize;
            scope.spawn(move || endure(&format!("many-{number}"), kills, seed * CLUSTERS + number))
        };
        let clusters: Vec<_> = (0..CLUSTERS).map(endure).collect();
        clusters.into_iter().map(|cluster| cluster.join().unwrap()).sum()
    });
    println!("seed {seed}: {killed} servers were killed, and nothing is lost");
}
