//! Processes of the server are killed, stopped and cut off while clients work.
//!
//! Every part of both protocols has a process of its own, and of each kind one fails: as many as
//! may. What the clients have seen has to be what one store would have answered, from the first
//! call to the last, for which all replicas that are left are asked for all keys.
//!
//! ```text
//! cargo test --release -p kv --test servers faults:: -- --ignored --nocapture
//! ```

mod cluster;

use std::thread::{sleep, spawn};
use std::time::Duration;

use evc_cluster::{Figures, History};

use crate::store::{KEYS, Reader, Worker, judge};
use cluster::{Cluster, Limit};

/// Lets one of each kind fail while clients work, and goes on with the next when `pause` is over
/// and a hundred more calls have been answered.
fn endure(name: &str, clients: usize, pause: Duration, limit: Limit) {
    let mut cluster = Cluster::start(name, limit);
    let work = cluster.work();
    let answered = cluster.answered();
    let workers: Vec<_> = (0..clients).map(|number| Worker::new(number, &work)).collect();
    let clients = spawn(move || {
        let mut history = History::begin();
        history.run(workers);
        history
    });
    let mut swaps = 0;
    let mut swap = |cluster: &Cluster, protocol: &str| {
        swaps += 1;
        cluster.swap(swaps, protocol);
    };
    let wait = |what: &str| {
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
    // With a limit of one tick, each phase lasts until the replicas have left 2/3-consensus again.
    let mut go_on = |cluster: &Cluster, protocol: Option<&str>, what: &str| {
        for protocol in protocol.iter() {
            swap(cluster, protocol);
        }
        wait(what);
        if limit == Limit::OneTick {
            let before = cluster.switches_to_paxos();
            swap(cluster, "2/3");
            for waited in 0.. {
                assert!(waited < 1000, "no slot is handed over: {what}");
                wait(what);
                if cluster.switches_to_paxos() > before {
                    break;
                }
            }
        }
    };
    go_on(&cluster, None, "2/3-consensus decides");
    cluster.kill("v4");
    go_on(&cluster, None, "a voter is dead");
    cluster.link().cut();
    go_on(&cluster, None, "a replica does not reach a voter");
    cluster.link().mend();
    go_on(&cluster, Some("paxos"), "Paxos decides");
    cluster.server("l1").pause().unwrap();
    go_on(&cluster, None, "the leader is stopped");
    cluster.server("l1").resume().unwrap();
    go_on(&cluster, None, "it goes on");
    cluster.kill("a3");
    go_on(&cluster, None, "an acceptor is dead");
    cluster.kill("l2");
    go_on(&cluster, None, "the other leader is dead");
    cluster.kill("r3");
    go_on(&cluster, None, "a replica is dead");
    go_on(&cluster, Some("2/3"), "2/3-consensus decides again");
    cluster.end_work();

    let mut history = clients.join().unwrap();
    println!("{}", Figures::of(history.entries()));
    let left = cluster.ports().into_iter().take(2);
    history.run(left.map(|port| Reader::new(port, 0, KEYS)));
    judge(history.entries());
}

#[test]
fn one_of_each_kind_may_fail() {
    endure("short", 4, Duration::ZERO, Limit::Absent);
}

#[test]
fn false_alarms_keep_the_order() {
    endure("impatient", 4, Duration::ZERO, Limit::OneTick);
}

#[test]
#[ignore = "long"]
fn one_of_each_kind_may_fail_in_a_minute() {
    endure("long", 10, Duration::from_secs(6), Limit::Absent);
}
