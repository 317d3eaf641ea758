//! The two sides of a measurement over TCP: the nodes of a process, and a client that keeps some
//! commands outstanding.

use std::collections::BTreeMap;
use std::time::Duration;

use evc_net::{Cluster, Config};
use evc_runtime::Loc;
use tokio::runtime::Runtime;
use tokio::time::Instant;

use crate::bare;
use crate::client::{Beginning, Client};
use crate::systems::{ByHand, System};

/// The processes of Paxos, with the leader in the first.
pub const ROLES: &[&[&str]] = &[&["r1", "l1", "a1"], &["r2", "l2", "a2"], &["a3"]];

/// A system that is measured.
pub trait Measured {
    fn name(&self) -> &'static str;

    /// Gets so many more commands decided, of which some are asked for at a time; how long that
    /// takes, and how long each command.
    fn decide(&mut self, runtime: &Runtime, commands: i64, outstanding: usize) -> Taken;
}

/// The time of some commands together, and that of each.
pub type Taken = (Duration, Vec<Duration>);

/// The client of a system.
pub struct Running<S: System> {
    name: &'static str,
    system: S,
    client: Client<S::Schema>,
    /// How many commands have been asked for.
    asked: i64,
    /// The commands of the slots, as far as the client has heard of them.
    decided: BTreeMap<i64, i64>,
}

impl<S: System> Running<S> {
    /// Connects a client to the nodes of a configuration.
    pub fn connect(
        runtime: &Runtime,
        name: &'static str,
        beginning: Beginning,
        system: S,
        config: &str,
    ) -> Self {
        let config = Config::parse("configuration", config).expect("this program wrote it");
        let mut to = Vec::new();
        system.ask(0, &mut |loc, _| to.push(loc));
        let client = Client::open(&config, system.schema(), beginning, &to);
        let client = runtime.block_on(client);
        let decided = BTreeMap::new();
        let mut running = Self { name, system, client, asked: 0, decided };
        runtime.block_on(running.prepare());
        running
    }

    /// Sends the preparations of the system, and waits until they have taken effect.
    async fn prepare(&mut self) {
        let preparations = self.system.preparations();
        for (to, msg) in &preparations {
            self.client.send(*to, msg);
        }
        self.client.flush().await;
        for _ in &preparations {
            let answer = self.client.receive().await;
            assert!(self.system.confirms_preparation(&answer), "to the client: {answer:?}");
        }
    }

    async fn work(&mut self, commands: i64, outstanding: usize) -> Taken {
        let start = Instant::now();
        let last = self.asked + commands;
        let mut open = BTreeMap::new();
        let mut latencies = Vec::new();
        loop {
            while open.len() < outstanding && self.asked < last {
                self.asked += 1;
                self.system.ask(self.asked, &mut |to, msg| self.client.send(to, &msg));
                open.insert(7 * self.asked, Instant::now());
            }
            self.client.flush().await;
            let mut next = Some(self.client.receive().await);
            while let Some(msg) = next {
                // Several processes tell the client.
                let (slot, cmd) = S::told(&msg);
                let known = *self.decided.entry(slot).or_insert(cmd);
                assert_eq!(known, cmd, "a slot has one command");
                latencies.extend(open.remove(&cmd).map(|start| start.elapsed()));
                next = self.client.received();
            }
            if open.is_empty() && self.asked == last {
                assert_eq!(self.decided.len() as i64, last, "each command has one slot");
                return (start.elapsed(), latencies);
            }
        }
    }
}

impl<S: System> Measured for Running<S> {
    fn name(&self) -> &'static str {
        self.name
    }

    fn decide(&mut self, runtime: &Runtime, commands: i64, outstanding: usize) -> Taken {
        runtime.block_on(self.work(commands, outstanding))
    }
}

/// Runs the nodes of one process until it is ended.
pub fn serve<S: System>(system: &S, config: &Config, locs: Vec<Loc>) {
    let at = |loc| (loc, Some(system.generated(loc)));
    let nodes = locs.into_iter().map(at);
    Cluster::builder(config, system.schema()).nodes(nodes).run().expect("it runs");
}

/// The same with a yardstick.
pub fn serve_by_hand<S: ByHand>(system: &S, config: &Config, locs: Vec<Loc>) {
    let processes = locs.into_iter().map(|own| (own, system.vectors(own))).collect();
    let running = bare::run(config, system.schema(), processes);
    evc_net::block_on(running).expect("the system gives a runtime");
}
