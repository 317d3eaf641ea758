//! Servers open the data folders of earlier versions, and are upgraded under load, one after the
//! other.
//!
//! The tests under load are long: they build programs from the history of the repository.
//!
//! ```text
//! cargo test -p kv --test servers upgrade:: -- --ignored --nocapture
//! ```
//!
//! If the program of the last release is built already, `KV_RELEASED` names it.

mod killed;
mod programs;
mod stored;

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::thread::{sleep, spawn};
use std::time::Duration;

use evc_cluster::{Figures, History};
use redis::cmd;

use crate::certificates::certify;
use crate::durable::Cluster;
use crate::machines::until;
use crate::restarts::load::ask;
use crate::store::{KEYS, Reader, Work, Worker, judge};
use programs::{Programs, program_of};
use stored::{ANERIS, PBFT, RAFT, Stored};

/// The commit of version 0.1.3, and that of version 0.1.2, which has written its first data.
const LAST_RELEASE: &str = "a1041537";
const STORED_RELEASE: &str = "c90a03d7";

/// The number of clients. So many calls can be under way when a server is killed.
const CLIENTS: usize = 3;

/// How many calls are answered between two kills.
const CALLS: usize = 300;

/// Waits until more calls are answered.
fn work_goes_on(work: &Work) {
    let enough = work.answered.load(Ordering::Relaxed) + CALLS;
    let mut patience = 0..60_000;
    while work.answered.load(Ordering::Relaxed) < enough {
        sleep(Duration::from_millis(2));
        patience.next().expect("calls are answered");
    }
}

/// Gives each server another program while clients work, and judges their history.
fn replace_all(cluster: &mut Cluster, program: &Path, round: u64, expected: &str) {
    let work = Arc::new(Work::new(cluster.ports(), round));
    let workers: Vec<_> = (0..CLIENTS).map(|number| Worker::new(number, &work)).collect();
    let clients = spawn(move || {
        let mut history = History::begin();
        history.run(workers);
        history
    });
    for number in 0..3 {
        work_goes_on(&work);
        cluster.replace(number, program);
        work_goes_on(&work);
        // This server takes part again: it knows what the others have done without it.
        History::begin().run([Reader::new(cluster.ports()[number], round, KEYS)]);
        let log = cluster.log(number);
        let takeover = log.lines().find(|line| line.contains("takes over")).unwrap_or(&log);
        assert!(takeover.contains("events repeated") && takeover.contains(expected), "{log}");
        println!("{takeover}");
    }
    work.ended.store(true, Ordering::Relaxed);
    let mut history = clients.join().unwrap();
    history.run(cluster.ports().into_iter().map(|port| Reader::new(port, round, KEYS)));
    judge(history.entries());
    let unanswered = history.entries().iter().filter(|entry| entry.end.is_none()).count();
    assert!(unanswered <= 3 * CLIENTS, "only calls that are under way at a kill may fail");
    println!("round {round}: {}", Figures::of(history.entries()));
}

/// Servers with TLS go from a released version to one with other parts and messages, back, and
/// forward again. Each is killed between two versions.
#[test]
#[ignore = "long"]
fn servers_are_upgraded_and_rolled_back_under_load() {
    let Programs { folder, released, forward, back, again } = Programs::build();
    let mut cluster = Cluster::start_with("upgrade", &released, true, &certify(&folder));
    replace_all(&mut cluster, &forward, 0, "`Beats : Int` begins with 0");
    cluster.prepend("drop = [\"Beats\"]");
    replace_all(&mut cluster, &back, 1, "`Beats` is dropped");
    replace_all(&mut cluster, &again, 2, "`Proposals` is carried from `Proposals`");
}

const PROGRAM: &str = env!("CARGO_BIN_EXE_kv");

/// Checks that each server has the stored data, and that it writes: `count` becomes `first` and so
/// on.
fn has_the_stored_data(cluster: &Stored, first: i64) {
    for (port, count) in cluster.ports.iter().zip(first..) {
        let client = redis::Client::open(format!("redis://127.0.0.1:{port}")).unwrap();
        let mut connection = client.get_connection().unwrap();
        // Only a broken program takes so long.
        connection.set_read_timeout(Some(Duration::from_secs(120))).unwrap();
        let greeting: String = cmd("GET").arg("greeting").query(&mut connection).unwrap();
        assert_eq!(greeting, "hello");
        assert_eq!(cmd("INCR").arg("count").query::<i64>(&mut connection).unwrap(), count);
    }
}

#[test]
fn servers_go_on_with_the_data_of_an_earlier_version() {
    for layout in [ANERIS, PBFT] {
        let mut cluster = Stored::start("stored", layout, Path::new(PROGRAM));
        has_the_stored_data(&cluster, 21);
        assert!(cluster.log(0).contains("takes over from another version"), "{}", cluster.log(0));

        cluster.reconfigure(1, Path::new(PROGRAM), "patience = \"", "patience = \"1 + ");
        has_the_stored_data(&cluster, 21 + cluster.ports.len() as i64);
        let log = cluster.log(1);
        assert!(log.contains("with other settings") && log.contains("repeated"), "{log}");
    }
}

/// Gives each server today's program while clients work, and judges their history. `replace` does
/// that for one server.
fn upgrade_under_load(cluster: &mut Stored, replace: impl Fn(&mut Stored, usize)) {
    let work = Arc::new(Work::new(cluster.ports.clone(), 0));
    let workers: Vec<_> = (0..CLIENTS).map(|number| Worker::new(number, &work)).collect();
    let clients = spawn(move || {
        let mut history = History::begin();
        history.run(workers);
        history
    });
    work_goes_on(&work);
    for number in 0..cluster.ports.len() {
        replace(cluster, number);
        work_goes_on(&work);
        // This server takes part again: it knows what the others have done without it.
        ask::<Option<String>>(cluster.ports[number], cmd("GET").arg("greeting"));
        let log = cluster.log(number);
        assert!(log.contains(" events"), "{log}");
    }
    work.ended.store(true, Ordering::Relaxed);
    let mut history = clients.join().unwrap();
    history.run(cluster.ports.iter().map(|port| Reader::new(*port, 0, KEYS)));
    judge(history.entries());
    println!("{}", Figures::of(history.entries()));
    has_the_stored_data(cluster, 21);
}

/// Stops the servers with even numbers, and kills the others.
fn stop_or_kill(cluster: &mut Stored, number: usize) {
    if number.is_multiple_of(2) {
        cluster.replace(number, Path::new(PROGRAM));
    } else {
        cluster.restart(number, Path::new(PROGRAM));
    }
}

/// Also checks that old and new members of Raft have the same lifetimes.
fn stop_or_kill_with_lifetimes(cluster: &mut Stored, number: usize) {
    stop_or_kill(cluster, number);
    if number == 0 {
        ask::<()>(cluster.ports[0], cmd("SET").arg(&["first ticket", "1", "EX", "100000"]));
    }
    for writer in &cluster.ports {
        ask::<()>(*writer, cmd("SET").arg(&["ticket", "1", "EX", "100000"]));
        ask::<()>(*writer, cmd("SET").arg(&["lock", "1", "PX", "1"]));
        for reader in &cluster.ports {
            until("the lock has expired", || !ask::<bool>(*reader, cmd("EXISTS").arg("lock")));
            for key in ["ticket", "first ticket"] {
                let left: i64 = ask(*reader, cmd("TTL").arg(key));
                assert!((99_000..=100_000).contains(&left), "{key}: {left}");
            }
        }
    }
}

#[test]
#[ignore = "long"]
fn clusters_of_the_last_release_are_upgraded_under_load() {
    let old = program_of(LAST_RELEASE, "KV_RELEASED");
    let start = |layout| Stored::start_from(STORED_RELEASE, "last release", layout, &old);
    upgrade_under_load(&mut start(RAFT), stop_or_kill_with_lifetimes);
    upgrade_under_load(&mut start(ANERIS), stop_or_kill);
    upgrade_under_load(&mut start(PBFT), stop_or_kill);
}
