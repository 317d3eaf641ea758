//! Rounds in which servers with TLS are killed, stopped and paused under load, and one of them
//! gets an old copy of its data folder. So a majority always has its newest folder.
//!
//! A seed determines the protocol, the server, the faults, one to three copies, the copy that is
//! restored, and the [`Situation`]. The copy becomes a new folder, or replaces the files in the old
//! folder: a *rollback*, as of a volume to a snapshot, which the file system does not show.
//!
//! The history of a round has to be linearizable, and each replica that is not refused has to have
//! all acknowledged writes. `.ci/campaign kv` runs many rounds.

use std::panic::catch_unwind;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::{scope, sleep};
use std::time::Duration;

use evc_cluster::Addresses;
use evc_runtime::rng::Rng;
use redis::cmd;

use super::load::{Load, ask};
use super::setting;
use crate::certificates::certify;
use crate::machines::{Machines, REPLICAS, SERVERS, addresses, copy, until};
use crate::store::connect;

/// The cause for which a server with an old copy is not ready.
const LOST: &str = "lost state";

/// The peers at the time of a restore. A *witness* is a peer that has received a message which the
/// server has sent after the copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Situation {
    /// All peers are witnesses, and any of them are down. The copy may be an empty folder.
    Witnessed,
    /// One peer is down from before the copies until the server is refused. Then any of the
    /// witnesses go down, and the server starts again.
    Absence,
    /// The copy is at most 100 ms old, so there may be no witness. All peers run.
    Recent,
    /// One peer is down from before the copies until the restore, and then all witnesses are down.
    /// The copy is always a new folder.
    Unwitnessed,
    /// The same with a rollback of s3, and s2 as the absent peer. The two are a quorum of Paxos and
    /// cannot notice it, so acknowledged writes are lost. Only `EVC_UNNOTICED=1` plays this
    /// situation, to show that rounds find such losses.
    Unnoticed,
}

const SITUATIONS: [Situation; 4] =
    [Situation::Witnessed, Situation::Absence, Situation::Recent, Situation::Unwitnessed];

/// A round under way.
struct Round {
    machines: Machines,
    chance: Rng,
    /// The server that gets an old copy.
    restored: &'static str,
    /// The peers that faults choose from, which excludes an absent one.
    peers: Vec<&'static str>,
    copies: Vec<PathBuf>,
    is_rollback: bool,
}

impl Round {
    fn is_drawn(&mut self) -> bool {
        self.chance.below(2) == 0
    }

    fn index(&mut self, length: usize) -> usize {
        self.chance.below(length as u64) as usize
    }

    /// Waits for at most so many milliseconds.
    fn wait(&mut self, most: u64) {
        sleep(Duration::from_millis(self.chance.within(0, most)));
    }

    /// Kills, stops or pauses a server.
    fn take_down(&mut self, name: &str) {
        match self.chance.below(5) {
            0 => self.machines.stop(name),
            1 | 2 => self.machines.kill(name),
            _ => self.machines.pause(name),
        }
    }

    /// Takes down each peer with a probability of one half.
    fn take_down_peers(&mut self) {
        for name in self.peers.clone() {
            if self.is_drawn() {
                self.take_down(name);
            }
        }
    }

    /// Brings the peers back, in any order.
    fn bring_back_peers(&mut self) {
        let mut left = self.peers.clone();
        while !left.is_empty() {
            let index = self.index(left.len());
            self.machines.start(left.swap_remove(index));
            self.wait(100);
        }
    }

    /// Takes one or two servers down for a while.
    fn disturb(&mut self) {
        let mut left = [&self.peers[..], &[self.restored]].concat();
        let mut down = Vec::new();
        for _ in 0..self.chance.within(1, 2) {
            let index = self.index(left.len());
            let name = left.swap_remove(index);
            self.take_down(name);
            down.push(name);
        }
        self.wait(500);
        for name in down {
            self.machines.start(name);
        }
        self.wait(300);
    }

    /// Copies the folder of the server while it is down, as a backup or a snapshot does.
    fn back_up(&mut self) {
        self.machines.await_start(self.restored);
        self.take_down(self.restored);
        let folder = self.machines.folder.join(format!("copy {}", self.copies.len()));
        copy(&self.machines.data(self.restored), &folder);
        self.copies.push(folder);
        self.machines.start(self.restored);
    }

    /// Waits until all peers but an absent one are witnesses, and have that on disk.
    fn await_witnesses(&self) {
        // The messages of the first tick may be in the copy.
        self.machines.await_ticks(self.restored, 2);
        for name in &self.peers {
            let link = format!("to=\"{name}\"");
            let is_sent = || self.machines.metric(self.restored, "queued_messages", &link) == 0;
            until(&format!("{name} is reached"), is_sent);
        }
        scope(|scope| {
            for name in &self.peers {
                scope.spawn(|| self.machines.await_ticks(name, 2));
            }
        });
    }

    /// Starts the server, which is killed, with one of the copies.
    fn restore(&mut self) {
        let index = self.index(self.copies.len());
        let data = self.machines.data(self.restored);
        if !self.is_rollback {
            std::fs::remove_dir_all(&data).unwrap();
        }
        copy(&self.copies[index], &data);
        self.machines.start(self.restored);
    }

    fn await_refusal(&self) {
        until("the old copy is refused", || self.machines.is_unready(self.restored, LOST));
        until("it is marked", || self.machines.data(self.restored).join("refused").exists());
    }

    fn restore_witnessed(&mut self) {
        self.await_witnesses();
        self.machines.kill(self.restored);
        self.take_down_peers();
        if self.chance.below(8) == 0 {
            let empty = self.machines.folder.join("empty");
            std::fs::create_dir(&empty).unwrap();
            std::fs::write(empty.join("reserve"), "").unwrap();
            self.copies = vec![empty];
        }
        self.restore();
        self.wait(500);
        self.bring_back_peers();
        self.await_refusal();
    }

    fn restore_in_absence(&mut self, absent: &'static str) {
        self.await_witnesses();
        self.machines.kill(self.restored);
        self.restore();
        self.await_refusal();
        self.machines.kill(self.restored);
        self.take_down_peers();
        self.machines.start(absent);
        self.machines.start(self.restored);
        self.wait(1000);
        self.bring_back_peers();
    }

    fn restore_recent(&mut self) {
        self.copies.clear();
        self.await_witnesses();
        self.back_up();
        self.wait(100);
        self.machines.kill(self.restored);
        self.restore();
        self.machines.await_start(self.restored);
        self.wait(500);
    }

    fn restore_unwitnessed(&mut self, absent: &'static str, load: &Load) {
        self.await_witnesses();
        self.wait(1000);
        self.machines.kill(self.restored);
        for name in self.peers.iter() {
            self.machines.kill(name);
        }
        self.restore();
        self.machines.start(absent);
        if self.is_rollback {
            load.await_write()
        } else {
            self.wait(2500)
        }
        self.bring_back_peers();
    }
}

/// Plays the round of a seed, and returns its description.
fn play(seed: u64, situation: Situation, addresses: &Addresses) -> String {
    let mut chance = Rng::new(seed);
    let is_unnoticed = situation == Situation::Unnoticed;
    let is_paxos = is_unnoticed || chance.below(4) > 0;
    let mut peers = SERVERS.to_vec();
    let restored = peers.remove(if is_unnoticed { 2 } else { chance.below(4) as usize });
    let has_absence = !matches!(situation, Situation::Witnessed | Situation::Recent);
    let absent =
        has_absence.then(|| peers.remove(if is_unnoticed { 1 } else { chance.below(3) as usize }));
    let is_rollback = match situation {
        Situation::Unwitnessed => false,
        Situation::Unnoticed => true,
        _ => chance.below(2) == 0,
    };
    let machines = Machines::new(&format!("round-{seed}"), addresses, &["--timeout", "1000"]);
    let tls = certify(&machines.folder);
    let protocol = if is_paxos { "paxos" } else { "2/3" };
    machines.configure(|text| text.replace("(1, `paxos`)", &format!("(1, `{protocol}`)")) + &tls);
    let ports = REPLICAS.map(|name| machines.port(name));
    let mut round = Round { machines, chance, restored, peers, copies: Vec::new(), is_rollback };
    round.machines.start_all();
    for port in ports {
        assert_eq!(ask::<Option<i64>>(port, cmd("GET").arg("none")), None);
    }

    let load = Load::start(&ports, seed);
    match absent {
        // A paused peer would later read the messages that its system has received.
        Some(absent) if is_unnoticed => round.machines.kill(absent),
        Some(absent) => round.take_down(absent),
        None => {}
    }
    for _ in 0..round.chance.within(1, 3) {
        round.wait(300);
        round.back_up();
        round.disturb();
    }
    // These copies lack an acknowledged write, so there is something to lose.
    load.await_write();
    match (situation, absent) {
        (Situation::Absence, Some(absent)) => round.restore_in_absence(absent),
        (_, Some(absent)) => round.restore_unwitnessed(absent, &load),
        (Situation::Witnessed, None) => round.restore_witnessed(),
        (_, None) => round.restore_recent(),
    }
    round.peers.extend(absent);
    round.disturb();
    round.machines.start_all();

    if !matches!(situation, Situation::Recent | Situation::Unnoticed) {
        round.await_refusal();
    }

    // The server is refused, or it works with all its peers.
    let port = REPLICAS.contains(&restored).then(|| round.machines.port(restored));
    let answers = |port| connect(port).and_then(|mut it| cmd("GET").arg(0).exec(&mut it)).is_ok();
    let mut is_refused = false;
    until("the server is refused, or works", || {
        is_refused = round.machines.is_unready(restored, LOST);
        is_refused || round.machines.is_ready(restored) && port.is_none_or(answers)
    });
    load.await_write();
    let left: Vec<u16> = ports.into_iter().filter(|it| !is_refused || Some(*it) != port).collect();
    let answered = load.judge(&left);
    for name in &round.peers {
        round.machines.check(name);
        assert!(!round.machines.is_unready(name, LOST), "{name} has its newest folder");
    }
    let outcome = if is_refused { "refused" } else { "accepted" };
    let kind = if is_rollback { "rollback" } else { "new folder" };
    format!("{situation:?}, {kind}, {protocol}, {restored} {outcome}, {answered} answers")
}

#[test]
fn old_copies_lose_no_write() {
    scope(|scope| {
        for (seed, situation) in (0..).zip(SITUATIONS) {
            scope.spawn(move || play(seed, situation, &addresses()));
        }
    });
}

/// `EVC_ROUNDS` rounds from `EVC_SEED` on, of which `EVC_CLUSTERS` run at the same time.
#[test]
#[ignore = "campaign"]
fn old_copies_for_long() {
    let first = setting("EVC_SEED", 0);
    let rounds = setting("EVC_ROUNDS", 500);
    let situations = match setting("EVC_UNNOTICED", 0) {
        0 => &SITUATIONS[..],
        _ => &[Situation::Unnoticed],
    };
    let next = AtomicU64::new(first);
    let failed_seeds = || {
        // They stay the same, because the ports of a killed server look free.
        let addresses = addresses();
        let seeds = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        let fails = |seed: &u64| {
            let situation = situations[*seed as usize % situations.len()];
            let played = catch_unwind(|| play(*seed, situation, &addresses));
            match &played {
                Ok(description) => println!("seed {seed}: {description}"),
                Err(_) => println!("seed {seed}: {situation:?}, FAILED"),
            }
            played.is_err()
        };
        seeds.take_while(|seed| *seed < first + rounds).filter(fails).collect::<Vec<_>>()
    };
    let failed: Vec<u64> = scope(|scope| {
        let clusters = (0..setting("EVC_CLUSTERS", 8)).map(|_| scope.spawn(failed_seeds));
        Vec::from_iter(clusters).into_iter().flat_map(|it| it.join().unwrap()).collect()
    });
    assert!(failed.is_empty(), "to repeat one of {failed:?}: .ci/campaign --seed SEED kv=1");
}
