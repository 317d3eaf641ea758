//! Servers on `pbft` lie, are killed, stopped and cut off while clients work.
//!
//! Of four servers one may fail at a time. What the clients have seen has to be what one store
//! would have answered, from the first call to the last, for which all servers that are left are
//! asked for all keys.
//!
//! ```text
//! cargo test --release -p kv --test servers pbft:: -- --ignored --nocapture
//! ```

mod cluster;

use std::sync::atomic::Ordering;
use std::thread::{sleep, spawn};
use std::time::Duration;

use evc_cluster::{Figures, History};

use crate::store::{KEYS, Reader, Worker, judge};
use cluster::Cluster;

/// What happens to a cluster, and what is to be said of it.
type Fault = (&'static str, fn(&mut Cluster));

/// Lets one thing after the other happen while clients work. It goes on with the next when `pause`
/// is over and fifty more calls have been answered.
fn endure(name: &str, liar: Option<&str>, clients: usize, pause: Duration, faults: &[Fault]) {
    let mut cluster = Cluster::start(name, liar);
    let work = cluster.work();
    let workers: Vec<_> = (0..clients).map(|number| Worker::new(number, &work)).collect();
    let clients = spawn(move || {
        let mut history = History::begin();
        history.run(workers);
        history
    });
    for (what, happen) in faults {
        happen(&mut cluster);
        let before = work.answered.load(Ordering::Relaxed);
        sleep(pause);
        let mut patience = 0;
        while work.answered.load(Ordering::Relaxed) < before + 50 {
            sleep(Duration::from_millis(10));
            patience += 1;
            assert!(patience < 6000, "no calls are answered any more: {what}");
        }
        println!("{:6} calls more: {what}", work.answered.load(Ordering::Relaxed) - before);
    }
    work.ended.store(true, Ordering::Relaxed);
    let mut history = clients.join().unwrap();
    println!("{name}: {}", Figures::of(history.entries()));
    history.run(cluster.left().into_iter().map(|port| Reader::new(port, 0, KEYS)));
    judge(history.entries());
}

/// One after the other, of which none lasts but the last.
const FAULTS: &[Fault] = &[
    ("all work", |_| {}),
    ("the primary does not reach a replica", |cluster| cluster.link().cut()),
    ("it does again", |cluster| cluster.link().mend()),
    ("a replica is stopped", |cluster| cluster.server(2).pause().unwrap()),
    ("it goes on", |cluster| cluster.server(2).resume().unwrap()),
    ("the primary is dead", |cluster| cluster.kill(0)),
];

#[test]
fn one_of_four_may_fail() {
    endure("fail", None, 4, Duration::ZERO, FAULTS);
}

#[test]
fn one_of_four_may_lie() {
    endure("lie", Some("r4"), 4, Duration::ZERO, &[("a replica lies", |_| {})]);
    endure("lead", Some("r1"), 4, Duration::ZERO, &[("the primary lies", |_| {})]);
}

#[test]
#[ignore = "long"]
fn one_of_four_may_fail_or_lie_for_long() {
    let pause = Duration::from_secs(10);
    endure("long-fail", None, 10, pause, FAULTS);
    endure("long-lie", Some("r4"), 10, pause, &[("a replica lies", |_| {})]);
    endure("long-lead", Some("r1"), 10, pause, &[("the primary lies", |_| {})]);
}
