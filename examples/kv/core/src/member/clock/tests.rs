//! Lifetimes at members with simulated clocks, which apply a simulated log.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use evc_log::StateMachine;

use super::Clock;
use crate::budget::Budget;
use crate::member::machine::{Machine, Script};
use crate::member::time::{LEAD, Report};
use crate::resp::put_request;

/// A millisecond in the unit of real time, which is the microsecond.
const MS: u64 = 1000;

struct Server {
    machine: Machine,
    clock: Clock,
}

/// A script of the log.
#[derive(Clone, Default)]
struct Entry {
    time: u64,
    requests: Vec<u8>,
    report: Option<Report>,
}

struct Cluster {
    real_time: Arc<AtomicU64>,
    /// The rate of each clock, in percent.
    rates: Vec<u64>,
    servers: Vec<Server>,
    log: Vec<Entry>,
}

impl Cluster {
    fn without_reports(rates: &[u64]) -> Self {
        let real_time = Arc::default();
        let mut cluster = Self { real_time, rates: rates.into(), servers: vec![], log: vec![] };
        cluster.servers = (0..rates.len()).map(|number| cluster.server(number)).collect();
        cluster
    }

    fn new(rates: &[u64]) -> Self {
        let mut cluster = Self::without_reports(rates);
        cluster.exchange(&Vec::from_iter(0..rates.len()));
        cluster
    }

    fn server(&self, number: usize) -> Server {
        let real_time = Arc::clone(&self.real_time);
        let rate = self.rates[number];
        let clock =
            Clock::new(move || Duration::from_nanos(real_time.load(Ordering::Relaxed) * rate * 10));
        Server { machine: Machine::new(Budget::new(1 << 20), clock.clone()), clock }
    }

    fn pass(&self, time: u64) {
        self.real_time.fetch_add(time, Ordering::Relaxed);
    }

    fn report(&self, number: usize) -> Entry {
        let voters = (0..self.servers.len()).map(|voter| voter.to_string()).collect();
        let count = self.servers[number].clock.count().unwrap_or(0);
        let report = Report { member: number.to_string(), count, voters };
        Entry { report: Some(report), ..Entry::default() }
    }

    /// Lets a server apply its next script, if the log has one, and returns the reply.
    fn apply(&mut self, number: usize) -> Option<String> {
        let machine = &mut self.servers[number].machine;
        let Entry { time, requests, report } = self.log.get(machine.index() as usize)?.clone();
        let script = Script { time, requests, report, quota: u64::MAX, ..Script::default() };
        let replies = machine.apply(machine.index() + 1, script).unwrap().unwrap();
        Some(String::from_utf8(replies.bytes).unwrap().trim_end().to_owned())
    }

    fn catch_up(&mut self, number: usize) -> Option<String> {
        std::iter::from_fn(|| self.apply(number)).last()
    }

    fn ask(&mut self, number: usize, line: &str) -> String {
        let mut requests = Vec::new();
        put_request(&line.split(' ').map(str::as_bytes).collect::<Vec<_>>(), &mut requests);
        self.log.push(Entry { requests, ..Entry::default() });
        self.catch_up(number).unwrap()
    }

    /// Lets some servers report, and apply the whole log.
    fn exchange(&mut self, numbers: &[usize]) {
        for number in numbers {
            self.log.push(self.report(*number));
        }
        for number in numbers {
            self.catch_up(*number);
        }
    }

    /// Lets time pass, with an exchange between some servers after every 100 ms.
    fn run(&mut self, milliseconds: u64, numbers: &[usize]) {
        for _ in 0..milliseconds / 100 {
            self.pass(100 * MS);
            self.exchange(numbers);
        }
    }
}

#[test]
fn a_lock_from_a_server_that_has_heard_the_others_late_lasts() {
    let mut cluster = Cluster::new(&[100; 3]);
    cluster.run(100, &[0, 2]);
    cluster.pass(4000 * MS);
    cluster.ask(1, "SET cache x EX 3600");
    cluster.pass(8000 * MS);
    assert_eq!(cluster.ask(1, "SET lock a NX PX 3000"), "+OK");
    cluster.exchange(&[0, 1, 2]);
    for _ in 0..30 {
        assert_eq!(cluster.ask(0, "SET lock b NX PX 3000"), "$-1");
        cluster.run(100, &[0, 1, 2]);
    }
    assert_eq!(cluster.ask(0, "SET lock b NX PX 3000"), "+OK");
}

#[test]
fn commits_within_a_millisecond_do_not_change_the_rate_of_the_time() {
    let mut cluster = Cluster::new(&[100; 3]);
    cluster.ask(0, "SET lease 1 PX 1000");
    cluster.run(LEAD, &[0, 1, 2]);
    for turn in 0..2000 {
        cluster.pass(MS / 5);
        cluster.ask(turn % 3, "INCR n");
        cluster.exchange(&[turn % 3]);
    }
    cluster.exchange(&[0, 1, 2]);
    assert_eq!(cluster.ask(0, "PTTL lease"), ":600");
}

#[test]
fn one_wrong_clock_changes_no_lifetime() {
    for wrong in 0..3 {
        for rate in [0, 92, 108, 1_000_000] {
            let mut rates = [100; 3];
            rates[wrong] = rate;
            let mut cluster = Cluster::new(&rates);
            cluster.ask(0, "SET lease 1 PX 10000");
            cluster.run(LEAD + 8000, &[0, 1, 2]);
            for number in 0..3 {
                assert_eq!(cluster.ask(number, "PTTL lease"), ":2000", "{rates:?}");
            }
        }
    }
}

#[test]
fn a_fast_clock_changes_no_lifetime_while_another_server_is_down() {
    let mut cluster = Cluster::new(&[108, 100, 100]);
    cluster.ask(0, "SET lease 1 PX 10000");
    cluster.run(LEAD + 8000, &[0, 1]);
    assert_eq!(cluster.ask(0, "PTTL lease"), ":2000");
}

#[test]
fn a_lifetime_from_before_the_first_report_is_not_shortened() {
    let mut cluster = Cluster::without_reports(&[100; 3]);
    cluster.pass(9000 * MS);
    cluster.log.push(Entry { time: 1, ..Entry::default() });
    cluster.ask(0, "SET lease 1 PX 1000");
    cluster.exchange(&[0, 1, 2]);
    cluster.run(300, &[0, 1, 2]);
    assert_eq!(cluster.ask(0, "PTTL lease"), ":700");
}
