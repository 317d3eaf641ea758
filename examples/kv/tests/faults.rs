//! Processes of the server are killed, stopped and cut off while clients work.
//!
//! Every part of both protocols has a process of its own, and of each kind one fails: as many as
//! may. What the clients have seen has to be what one store would have answered, from the first
//! call to the last, for which all replicas that are left are asked for all keys.
//!
//! ```text
//! cargo test --release -p kv --test faults -- --ignored --nocapture
//! ```

#![allow(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test ends at what it does not expect"
)]

#[path = "faults/cluster.rs"]
mod cluster;
#[path = "faults/store.rs"]
mod store;

use std::thread::{sleep, spawn};
use std::time::Duration;

use evc_cluster::{Figures, History};

use cluster::{Cluster, KEYS};
use store::{Reader, Worker, judge};

/// Lets one of each kind fail while clients work, and goes on with the next when `pause` is over
/// and a hundred more calls have been answered.
fn endure(name: &str, clients: usize, pause: Duration) {
    let mut cluster = Cluster::start(name);
    let work = cluster.work();
    let answered = cluster.answered();
    let workers: Vec<_> = (0..clients).map(|number| Worker::new(number, &work)).collect();
    let clients = spawn(move || {
        let mut history = History::begin();
        history.run(workers);
        history
    });
    let go_on = |what: &str| {
        let before = answered();
        sleep(pause);
        let mut patience = 0;
        while answered() < before + 100 {
            sleep(Duration::from_millis(10));
            patience += 1;
            assert!(patience < 6000, "no calls are answered any more: {what}");
        }
        println!("{:6} calls more: {what}", answered() - before);
    };
    go_on("2/3-consensus decides");
    cluster.kill("v4");
    go_on("a voter is dead");
    cluster.link().cut();
    go_on("a replica does not reach a voter");
    cluster.link().mend();
    cluster.swap(1, "paxos");
    go_on("Paxos decides");
    cluster.server("l1").pause().unwrap();
    go_on("the leader is stopped");
    cluster.server("l1").resume().unwrap();
    go_on("it goes on");
    cluster.kill("a3");
    go_on("an acceptor is dead");
    cluster.kill("l2");
    go_on("the other leader is dead");
    cluster.kill("r3");
    go_on("a replica is dead");
    cluster.swap(2, "2/3");
    go_on("2/3-consensus decides again");
    cluster.end_work();

    let mut history = clients.join().unwrap();
    println!("{}", Figures::of(history.entries()));
    let left = cluster.ports().into_iter().take(2);
    history.run(left.map(|port| Reader::new(port, 0, KEYS)));
    judge(history.entries());
}

#[test]
fn one_of_each_kind_may_fail() {
    endure("short", 4, Duration::ZERO);
}

#[test]
#[ignore = "takes a minute"]
fn one_of_each_kind_may_fail_in_a_minute() {
    endure("long", 10, Duration::from_secs(6));
}
