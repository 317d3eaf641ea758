//! Lifetimes at three members in one program, whose clocks the tests set.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use evc_cluster::Addresses;
use evc_log::{Config, Log, Settings, Start, Status};
use tempfile::TempDir;
use tokio::time::{sleep, timeout};

use super::Member;
use super::clock::Clock;
use super::machine::Machine;
use super::time::{LEAD, REPORTS_VERSION};
use crate::budget::Budget;
use crate::resp::{Version, put_request};

/// Only a broken program takes so long.
const LONG: Duration = Duration::from_secs(120);

/// Three machines, on which time passes only when a test says so.
struct Site {
    config: Config,
    folder: TempDir,
    elapsed: Arc<AtomicU64>,
    members: Vec<Member>,
}

impl Site {
    fn new() -> Self {
        let addresses = Addresses::fresh(include_str!("../../../raft.toml")).unwrap();
        Self {
            config: Config::parse("raft.toml", addresses.text()).unwrap(),
            folder: tempfile::tempdir().unwrap(),
            elapsed: Arc::default(),
            members: Vec::new(),
        }
    }

    /// Lets time pass. The members report after every 250 ms, and at the end.
    async fn pass(&self, milliseconds: u64) {
        for passed in (0..milliseconds).step_by(250) {
            for member in &self.members {
                member.log.read(|_| ()).await.unwrap();
            }
            self.elapsed.fetch_add((milliseconds - passed).min(250), Ordering::Relaxed);
            for member in &self.members {
                member.propose_clock_report().await.unwrap();
            }
        }
    }

    async fn open(&self, machine: usize, start: Start) -> Member {
        let elapsed = Arc::clone(&self.elapsed);
        let clock = Clock::new(move || Duration::from_millis(elapsed.load(Ordering::Relaxed)));
        let mut settings = Settings::default();
        settings.call_timeout = LONG;
        let name = format!("s{}", machine + 1);
        let machine = Machine::new(Budget::new(1 << 20), clock.clone());
        let log = Log::open_with(&self.config, &name, &self.folder, start, machine, &settings);
        Member::new(log.await.unwrap(), clock, u64::MAX, self.folder.path().into())
    }

    async fn start(&mut self, start: Start) {
        for machine in 0..3 {
            self.members.push(self.open(machine, start.clone()).await);
        }
        for member in &self.members {
            let is_ready = |status: Status| {
                status.members.len() == 3 && status.command_version == REPORTS_VERSION
            };
            let ready = async {
                while !is_ready(member.log.status()) {
                    sleep(Duration::from_millis(5)).await;
                }
            };
            timeout(LONG, ready).await.unwrap();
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
}

#[tokio::test]
async fn lifetimes_wait_while_all_members_are_down_and_in_a_backup() {
    let mut site = Site::new();
    site.start(Start::Found).await;
    site.ask(0, "SET ticket 1 PX 60000").await;
    site.all_have("ticket", 60_000).await;
    site.pass(LEAD + 500).await;
    site.stop().await;
    site.pass(10_000).await;
    site.start(Start::Existing).await;
    site.pass(500).await;
    site.all_have("ticket", 59_000).await;
    let restore = site.back_up().await;
    site.pass(10_000).await;
    site.start(restore).await;
    site.pass(500).await;
    site.all_have("ticket", 58_500).await;
    site.stop().await;
}
