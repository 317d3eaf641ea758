//! Lifetimes at three members in one program, whose clocks the tests set.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering};
use std::time::Duration;

use evc_cluster::Addresses;
use evc_log::{Config, Log, Settings, Start};
use tempfile::TempDir;

use super::Member;
use super::clock::Reading;
use super::machine::{Machine, Script};
use super::time::Time;
use crate::budget::Budget;
use crate::resp::{Version, put_request};

const TODAY: u64 = 1_700_000_000_000;
const YEAR: i64 = 365 * 86_400_000;

/// Only a broken program takes so long.
const LONG: Duration = Duration::from_secs(120);

/// The errors of a machine's clocks.
#[derive(Default)]
struct Errors {
    /// How far the wall clock is ahead.
    wall: AtomicI64,
    /// The time that the monotonic clock has not counted.
    missed: AtomicU64,
}

/// Three machines, on which time passes only when a test says so.
struct Site {
    config: Config,
    folder: TempDir,
    elapsed: Arc<AtomicU64>,
    errors: [Arc<Errors>; 3],
    members: Vec<Member>,
}

impl Site {
    fn new() -> Self {
        let addresses = Addresses::fresh(include_str!("../../../raft.toml")).unwrap();
        Self {
            config: Config::parse("raft.toml", addresses.text()).unwrap(),
            folder: tempfile::tempdir().unwrap(),
            elapsed: Arc::default(),
            errors: Default::default(),
            members: Vec::new(),
        }
    }

    fn pass(&self, milliseconds: u64) {
        self.elapsed.fetch_add(milliseconds, Ordering::Relaxed);
    }

    fn set_clock(&self, machine: usize, ahead: i64) {
        self.errors[machine].wall.store(ahead, Ordering::Relaxed);
    }

    async fn open(&self, machine: usize, start: Start) -> Member {
        let elapsed = Arc::clone(&self.elapsed);
        let errors = Arc::clone(&self.errors[machine]);
        errors.missed.store(elapsed.load(Ordering::Relaxed), Ordering::Relaxed);
        let time = Time::new(move || {
            let elapsed = elapsed.load(Ordering::Relaxed);
            Reading {
                monotonic: elapsed - errors.missed.load(Ordering::Relaxed),
                wall: (TODAY + elapsed).saturating_add_signed(errors.wall.load(Ordering::Relaxed)),
            }
        });
        let mut settings = Settings::default();
        settings.call_timeout = LONG;
        let name = format!("s{}", machine + 1);
        let machine = Machine::new(Budget::new(1 << 20), time.clone());
        let log = Log::open_with(&self.config, &name, &self.folder, start, machine, &settings);
        let member = Member::new(log.await.unwrap(), time, u64::MAX, self.folder.path().into());
        tokio::spawn(member.clone().answer_questions());
        Member { answer_time: LONG, ..member }
    }

    async fn start(&mut self, start: Start) {
        for machine in 0..3 {
            self.members.push(self.open(machine, start.clone()).await);
        }
    }

    async fn stop(&mut self) {
        for member in self.members.drain(..) {
            member.log.stop().await.unwrap();
        }
    }

    /// Makes a backup, and stops a cluster whose disks are then empty.
    async fn back_up(&mut self) -> Start {
        let backup = self.folder.path().join("backup");
        self.members[0].log.read(|_| ()).await.unwrap();
        self.members[0].log.backup(&backup).await.unwrap();
        self.stop().await;
        for name in ["s1", "s2", "s3"] {
            std::fs::remove_dir_all(self.folder.path().join(name)).unwrap();
        }
        Start::Restore(backup)
    }

    async fn ask(&self, machine: usize, line: &str) -> String {
        let mut requests = Vec::new();
        put_request(&line.split(' ').map(str::as_bytes).collect::<Vec<_>>(), &mut requests);
        let replies = self.members[machine].perform(requests, Vec::new(), Version::Two).await;
        String::from_utf8(replies.unwrap().unwrap().bytes).unwrap().trim_end().to_owned()
    }

    /// Checks the lifetime of a key at all machines, and first at the last one.
    async fn all_have(&self, key: &str, milliseconds: i64) {
        for machine in (0..3).rev() {
            let reply = self.ask(machine, &format!("PTTL {key}")).await;
            assert_eq!(reply, format!(":{milliseconds}"), "{key} at machine {machine}");
        }
    }

    /// Checks that a lock from each machine lasts as long as it should.
    async fn locks_expire_in_time(&self) {
        for machine in (0..3).rev() {
            self.pass(100);
            assert_eq!(self.ask(machine, "SET lock 1 NX PX 500").await, "+OK");
            self.pass(499);
            self.all_have("lock", 1).await;
            self.pass(1);
            self.all_have("lock", -2).await;
        }
    }
}

#[tokio::test]
async fn a_jump_of_one_clock_changes_no_lifetime() {
    let mut site = Site::new();
    site.start(Start::Found).await;
    site.ask(0, "SET ticket 1 PX 60000").await;
    for (ahead, left) in [(YEAR, 58_200), (0, 56_400), (-YEAR, 54_600)] {
        site.set_clock(2, ahead);
        site.ask(2, "GET other").await;
        site.ask(2, "SET other 1").await;
        site.locks_expire_in_time().await;
        site.all_have("ticket", left).await;
    }
    site.stop().await;
}

#[tokio::test]
async fn a_member_that_starts_with_a_wrong_clock_or_wakes_up_gets_the_time_from_the_others() {
    let mut site = Site::new();
    site.set_clock(2, YEAR);
    site.start(Start::Found).await;
    site.locks_expire_in_time().await;
    site.ask(0, "SET ticket 1 PX 60000").await;
    for (ahead, left) in [(-YEAR, 50_000), (YEAR, 40_000)] {
        site.members[2].log.stop().await.unwrap();
        site.pass(10_000);
        site.set_clock(2, ahead);
        site.members[2] = site.open(2, Start::Existing).await;
        site.all_have("ticket", left).await;
    }
    site.pass(10_000);
    site.errors[2].missed.fetch_add(10_000, Ordering::Relaxed);
    site.all_have("ticket", 30_000).await;
    site.stop().await;
}

/// A member of version 0.1.0 puts its wall clock into a script.
#[tokio::test]
async fn keys_expire_in_a_table_whose_time_is_ahead_and_in_its_backup() {
    let mut site = Site::new();
    site.start(Start::Found).await;
    let script = Script { time: TODAY.saturating_add_signed(YEAR), ..Script::default() };
    site.members[0].log.propose(script).await.unwrap();
    for machine in 0..3 {
        site.ask(machine, "DBSIZE").await;
    }
    site.locks_expire_in_time().await;
    let restore = site.back_up().await;
    site.start(restore).await;
    site.locks_expire_in_time().await;
    site.stop().await;
}
