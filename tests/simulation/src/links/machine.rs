//! A machine with a node of `counting.evml` and its client.

mod spec {
    include!(concat!(env!("OUT_DIR"), "/counting.rs"));
}

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use evc_net::{Cluster, Config, Counters, EmbeddedClient, Program, RunError, Stopper};
use evc_runtime::Loc;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tracing::info;

use self::spec::{Messages, Msg};
use crate::servers::End;
use crate::world::World;

evc_net::program!(Counting, "counting", spec);

/// The machines of a run.
pub const NAMES: [&str; 3] = ["s1", "s2", "s3"];

/// The time in which a running node answers its client.
const ANSWER_TIME: Duration = Duration::from_secs(60);

/// What a node has counted on its links to and from one peer.
#[derive(Clone, Copy, Debug)]
pub struct Tally {
    pub sent: i64,
    /// The number after that of the last message from the peer.
    pub received: i64,
    /// The messages of all peers that did not have the expected number.
    pub out_of_turn: i64,
}

/// A machine while it runs.
pub struct Machine {
    pub name: &'static str,
    pub counters: Arc<Counters>,
    client: EmbeddedClient<Messages>,
    stopper: Stopper,
    running: JoinHandle<Result<(), RunError>>,
}

/// The location of the client on the machine `name`.
fn client_at(name: &str) -> Loc {
    Loc::new(&format!("{name}+client"))
}

fn config() -> Config {
    let lines = NAMES.map(|name| format!("{name} = '{name}:1'\n'{name}+client' = '{name}:2'\n"));
    let clients = NAMES.map(|name| client_at(name).to_string());
    let text =
        format!("tls = false\n[locations]\n{}[groups]\nexternal = {clients:?}", lines.concat());
    Config::parse("counting.toml", &text).expect("the configuration is right")
}

impl Machine {
    /// Starts the node of the machine `name` from its folder.
    pub async fn start(name: &'static str) -> Result<Self, RunError> {
        let config = config();
        let program = Counting::new(Vec::new()).expect("it has no parameters");
        let at = Loc::new(name);
        let process = program.at(at).expect("its first state has no fault");
        let builder = Cluster::builder(&config, program.schema()).node(at, process);
        let mut cluster = builder.data(PathBuf::from(name)).bind().await?;
        let client = cluster.client(&config, client_at(name)).await.expect("its address is free");
        let counters = cluster.tallies().remove(&at).expect("each node has counters");
        let stopper = cluster.stopper();
        Ok(Self { name, counters, client, stopper, running: tokio::spawn(cluster.run()) })
    }

    /// Tells the node to send `count` messages to `peer`. The node need not get this order.
    pub fn order_burst(&mut self, peer: &str, count: usize, is_echoed: bool, padding: usize) {
        let order = Msg::Burst(Loc::new(peer), count as i64, is_echoed, " ".repeat(padding));
        if let Err(loss) = self.client.send(Loc::new(self.name), &order) {
            info!("== {}: an order is lost: {loss}", self.name);
        }
    }

    /// Asks the node for its tally of `peer`; `None` if it does not answer.
    pub async fn tally(&mut self, peer: &str) -> Option<Tally> {
        let question = Msg::Ask(Loc::new(peer), client_at(self.name));
        self.client.send(Loc::new(self.name), &question).ok()?;
        match timeout(ANSWER_TIME, self.client.receive()).await.ok()?? {
            (_, Msg::Tally(_, sent, received, out_of_turn)) => {
                Some(Tally { sent, received, out_of_turn })
            }
            (_, other) => panic!("the only output is a tally, not {other:?}"),
        }
    }

    /// Ends the node, and leaves its disk as that end would.
    pub async fn end(self, world: &World, end: End) -> Result<(), RunError> {
        let Self { name, client, stopper, running, .. } = self;
        info!("== {name}: {end:?}");
        world.set_off(name, end != End::Stop);
        stopper.stop();
        let ended = running.await.expect("a node does not panic");
        drop(client);
        world.set_off(name, false);
        if end == End::PowerLoss {
            world.disks.of(name).lose_power(&world.dice);
        }
        // A node whose disk is off fails, but nobody would see that.
        if end == End::Stop { ended } else { Ok(()) }
    }
}
