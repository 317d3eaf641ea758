//! How many events a second the simulated world makes, with the interpreter, with generated Rust
//! and with the same protocol written in Rust by hand, which is the yardstick.
//!
//! One core, no trace, the oldest message next. Before anything is measured, short runs are
//! recorded and compared: what is not the same protocol has no place in the table.

use std::hint::black_box;
use std::path::{Path, PathBuf};
use std::time::Duration;

use evc_bench::{fastest_in_turn, table};
use evc_driver::Disk;
use evc_interp::Program;
use evc_net::Config;
use evc_runtime::sim::{Options, World};
use evc_runtime::{Fixed, Header, Loc, Process, Schema, Site, Value};

#[path = "simulator/by_hand.rs"]
mod by_hand;

/// Ping-pong, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod ping_pong {
    include!(concat!(env!("OUT_DIR"), "/ping-pong.rs"));
}

/// The election in a ring, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod ring {
    include!(concat!(env!("OUT_DIR"), "/leader-ring.rs"));
}

use by_hand::{Candidate, Player};

/// How many rounds of ping-pong are played in each measured run.
const ROUNDS: i64 = 5_000;

/// How many elections are held one after the other in each measured run.
const EPOCHS: i64 = 200;

fn main() {
    let rows = [ping_pong_rows(), ring_rows()].concat();
    println!("{}", table(["simulated world", "fastest", "ratio"], &rows));
}

/// A specification with a configuration, ready for the engines.
struct Example {
    config: Config,
    values: Vec<Value>,
    program: Program,
}

impl Example {
    fn open(specification: &str, configuration: &str) -> Self {
        let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples");
        let path: PathBuf = examples.join(specification);
        let path = path.to_str().expect("the path of the repository is UTF-8");
        let analysis = evc_driver::analyse(&Disk, path).expect("the example is there");
        let system = evc_driver::lower(&analysis).expect("the example is sound");
        let config = Config::read(&examples.join(configuration)).expect("the example is sound");
        let names: Vec<_> = system.params.iter().map(|param| param.name.as_str()).collect();
        let values = config.values(&names).expect("the parameters have values");
        let program = Program::new(&system, values.clone(), &analysis.sources).expect("well typed");
        Self { config, values, program }
    }

    /// A calm world of the processes that `at` installs.
    fn world<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        schema: S,
        at: impl Fn(Loc) -> Option<P>,
    ) -> World<P, S> {
        let nodes = self.config.internal().map(|loc| (loc, at(loc))).collect();
        World::new(schema, nodes, self.config.external().collect(), Options::calm(false))
    }
}

/// Puts a message in flight.
fn post<P: Process, S: Schema<Msg = P::Msg>>(
    world: &mut World<P, S>,
    to: Loc,
    header: &Header,
    body: &Value,
) {
    let msg = world.schema().message(header, body).expect("well typed");
    assert!(world.post(to, msg), "a node is there");
}

fn ping_pong_rows() -> Vec<[String; 3]> {
    let example = Example::open("ping-pong/ping-pong.evml", "ping-pong/two.toml");
    let params = ping_pong::Params::from_values(&example.values).expect("well typed");
    let ping_pong::Params { alice, bob, client } = params;
    let params = Fixed::new(params);
    let by_hand = |loc| match loc {
        loc if loc == alice => Some(Player::Alice { bob, client, pongs: 0 }),
        loc if loc == bob => Some(Player::Bob { alice }),
        _ => None,
    };
    let interpreted =
        || example.world(example.program.schema(), |loc| example.program.at(loc).expect("placed"));
    let generated = || {
        let at = |loc| ping_pong::at(&params, loc).expect("placed");
        example.world(ping_pong::Messages::new(), at)
    };
    let by_hand = || example.world(ping_pong::Messages::new(), by_hand);
    same([
        traced(interpreted(), |world| play(world, alice, 9)),
        traced(generated(), |world| play(world, alice, 9)),
        traced(by_hand(), |world| play(world, alice, 9)),
    ]);
    rows(
        "ping-pong",
        [&mut || rally(interpreted(), alice), &mut || rally(generated(), alice), &mut || {
            rally(by_hand(), alice)
        }],
    )
}

/// Asks for a game.
fn play<P: Process, S: Schema<Msg = P::Msg>>(world: &mut World<P, S>, alice: Loc, rounds: i64) {
    post(world, alice, &Header::new(["play"]), &Value::Int(rounds));
}

/// Plays a long game and gives the number of events.
fn rally<P: Process, S: Schema<Msg = P::Msg>>(mut world: World<P, S>, alice: Loc) -> u64 {
    play(&mut world, alice, ROUNDS);
    let summary = world.run_untraced(u64::MAX);
    assert_eq!(summary.outputs, 1, "the game ends");
    summary.events
}

fn ring_rows() -> Vec<[String; 3]> {
    let example = Example::open("leader-ring/leader-ring.evml", "leader-ring/seven.toml");
    let params = ring::Params::from_values(&example.values).expect("well typed");
    let params = Fixed::new(params);
    let by_hand = |own| {
        let uid = params.uid.call_at(own, Site::UNKNOWN).expect("every process has one");
        let client = params.client;
        let successor = own;
        let epoch = 0;
        let voted = false;
        let elected = false;
        Some(Candidate { own, uid, client, epoch, successor, voted, elected })
    };
    let interpreted =
        || example.world(example.program.schema(), |loc| example.program.at(loc).expect("placed"));
    let generated = || {
        let at = |loc| ring::at(&params, loc).expect("placed");
        example.world(ring::Messages::new(), at)
    };
    let by_hand = || example.world(ring::Messages::new(), by_hand);
    let nodes: Vec<Loc> = example.config.internal().collect();
    same([
        traced(interpreted(), |world| begin(world, &nodes, 1)),
        traced(generated(), |world| begin(world, &nodes, 1)),
        traced(by_hand(), |world| begin(world, &nodes, 1)),
    ]);
    rows(
        "ring of 7",
        [
            &mut || elections(interpreted(), &nodes),
            &mut || elections(generated(), &nodes),
            &mut || elections(by_hand(), &nodes),
        ],
    )
}

/// Begins an epoch at every process of the ring, and its election at the first one.
fn begin<P: Process, S: Schema<Msg = P::Msg>>(world: &mut World<P, S>, ring: &[Loc], epoch: i64) {
    let configure = Header::new(["config"]);
    for (loc, successor) in ring.iter().zip(ring.iter().cycle().skip(1)) {
        let body = Value::tuple([Value::Int(epoch), Value::Loc(*successor)]);
        post(world, *loc, &configure, &body);
    }
    let first = ring.first().copied().expect("a ring has nodes");
    post(world, first, &Header::new(["choose"]), &Value::Unit);
}

/// Holds elections one after the other and gives the number of events.
fn elections<P: Process, S: Schema<Msg = P::Msg>>(mut world: World<P, S>, ring: &[Loc]) -> u64 {
    for epoch in 1..=EPOCHS {
        begin(&mut world, ring, epoch);
        world.run_untraced(u64::MAX);
    }
    let summary = world.summary();
    assert_eq!(summary.outputs, EPOCHS as u64, "every epoch elects once");
    summary.events
}

/// The trace of a short run.
fn traced<P: Process, S: Schema<Msg = P::Msg>>(
    mut world: World<P, S>,
    begin: impl Fn(&mut World<P, S>),
) -> String {
    begin(&mut world);
    world.run(u64::MAX).to_json_lines()
}

fn same([interpreted, generated, by_hand]: [String; 3]) {
    assert_eq!(interpreted, by_hand, "the interpreter does what is written by hand");
    assert_eq!(generated, by_hand, "generated Rust does what is written by hand");
}

/// Measures the engines, each of which makes a run and gives its number of events.
fn rows(
    protocol: &str,
    [interpreted, generated, by_hand]: [&mut dyn FnMut() -> u64; 3],
) -> Vec<[String; 3]> {
    let events = by_hand();
    let times = fastest_in_turn(&mut [
        &mut || {
            black_box(interpreted());
        },
        &mut || {
            black_box(generated());
        },
        &mut || {
            black_box(by_hand());
        },
    ]);
    let rate = |time: &Duration| events as f64 / time.as_secs_f64();
    let yardstick = times.last().map_or(1.0, rate);
    let engines = ["interpreter", "generated Rust", "Rust by hand"];
    let row = |(engine, time): (&str, &Duration)| {
        let figure = format!("{:.2} million events/s", rate(time) / 1e6);
        [format!("{protocol}, {engine}"), figure, format!("{:.2}", rate(time) / yardstick)]
    };
    engines.into_iter().zip(&times).map(row).collect()
}
