//! Random kills, stops, copies and takeovers of real nodes, also while they start.
//!
//! A seed determines the steps of a round, but not the instruction at which a signal arrives. The
//! claim has to hold wherever that is.

use std::collections::BTreeMap;
use std::ops::Range;
use std::thread::sleep;
use std::time::{Duration, Instant};

use evc_runtime::rng::Rng;

use super::servers::{DURABLE, Servers, Signal, serves};
use crate::cluster::Node;
use crate::site::logs;

/// How often a server goes down in a round.
const OUTAGES: usize = 4;

/// The edits for a version that keeps the volatile state, and reacts to its takeover.
const REACTING: &[(&str, &str)] = &[
    ("action tick", "input upgraded, ``evc upgraded`` : Unit\naction tick"),
    ("  on request", "  on upgraded slf () s = give slf s {}\n  on request"),
];

/// The arguments that name a version, and its parameter.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Setting {
    version: [&'static str; 3],
    stride: u64,
}

const FIRST: Setting = Setting { version: ["old.evml", "--from", "new.evml"], stride: 1 };

const SETTINGS: [Setting; 3] = [
    FIRST,
    Setting { stride: 2, ..FIRST },
    Setting { version: ["new.evml", "--from", "old.evml"], ..FIRST },
];

/// The moment at which a start is interrupted.
#[derive(Clone, Copy, Debug)]
enum Moment {
    /// After a random part of the time that a start takes.
    Any,
    /// While the node waits for its peer, which is paused.
    Inquiry,
}

struct Round {
    rng: Rng,
    servers: Servers,
    /// The setting of the last start of each server.
    settings: BTreeMap<String, Setting>,
    /// The time from the last complete start to its first identifier.
    start_time: Duration,
}

impl Round {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        *choices.get(self.rng.below(choices.len() as u64) as usize).expect("it is below the length")
    }

    /// Starts a node, with the probability `percent` as a takeover.
    fn start(&mut self, name: &str, percent: u64) -> Node {
        let mut setting = *self.settings.get(name).expect("it is a server");
        if self.rng.below(100) < percent {
            let others: Vec<Setting> = SETTINGS.into_iter().filter(|it| *it != setting).collect();
            setting = self.pick(&others);
            self.settings.insert(name.to_owned(), setting);
        }
        let Setting { version, stride } = setting;
        println!("{name}: starts with {version:?} and the stride {stride}");
        self.servers.start(name, &version, stride)
    }

    fn end(&mut self, node: Node, likely: Signal) {
        let signal = self.pick(&[Signal::Kill, Signal::Stop, likely, likely]);
        println!("{}: {signal:?}", node.name);
        self.servers.end(node, signal);
    }

    #[expect(clippy::disallowed_methods, reason = "the time only spreads signals over a start")]
    fn complete_start(&mut self, name: &str) -> Node {
        let began = Instant::now();
        let node = self.start(name, 70);
        serves(&node, 1);
        self.start_time = began.elapsed();
        serves(&node, self.pick(&[1, 3, 6]));
        node
    }

    fn interrupted_start(&mut self, name: &str, peer: &Node) {
        let moment = self.pick(&[Moment::Any, Moment::Inquiry]);
        println!("{name}: its next start ends at {moment:?}");
        match moment {
            Moment::Any => {
                let node = self.start(name, 50);
                sleep(self.start_time * self.rng.below(100) as u32 / 100);
                self.end(node, Signal::Kill);
            }
            Moment::Inquiry => {
                peer.signal("STOP");
                let node = self.start(name, 25);
                logs(&node, "goes on after");
                self.end(node, Signal::Stop);
                peer.signal("CONT");
            }
        }
    }

    /// Ends a node, and starts it until it serves again.
    fn outage(&mut self, node: Node, peer: &Node) -> Node {
        let name = node.name.clone();
        self.end(node, Signal::Kill);
        loop {
            match self.rng.below(6) {
                0 => {
                    println!("{name}: gets a copy of its folder");
                    self.servers.replace_by_copy(&name);
                }
                1..=3 => self.interrupted_start(&name, peer),
                _ => return self.complete_start(&name),
            }
        }
    }
}

fn play(name: &str, seeds: Range<u64>) {
    for seed in seeds {
        println!("seed {seed}");
        let servers = Servers::new(name, if seed % 2 == 0 { DURABLE } else { REACTING });
        let settings = ["a", "b"].map(|name| (name.to_owned(), FIRST)).into();
        let mut round =
            Round { rng: Rng::new(seed), servers, settings, start_time: Duration::ZERO };
        let mut node = round.complete_start("a");
        let mut peer = round.complete_start("b");
        for _ in 0..OUTAGES {
            if round.pick(&[false, true]) {
                std::mem::swap(&mut node, &mut peer);
            }
            node = round.outage(node, &peer);
        }
        let mut servers = round.servers;
        servers.end(node, Signal::Kill);
        servers.end(peer, Signal::Kill);
        servers
            .judge()
            .unwrap_or_else(|report| panic!("{report}\nin the round of the seed {seed}"));
    }
}

#[test]
#[ignore = "slow"]
fn the_claim_holds_under_kills_stops_and_takeovers() {
    play("rounds", 0..2);
}

/// `EVC_ROUNDS` rounds from `EVC_SEED` on.
#[test]
#[ignore = "campaign"]
fn restarts_for_long() {
    let number = |name, usual| std::env::var(name).map_or(usual, |text| text.parse().unwrap());
    let first = number("EVC_SEED", 0);
    play("campaign", first..first + number("EVC_ROUNDS", 200));
}
