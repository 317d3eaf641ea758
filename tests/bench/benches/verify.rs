//! How many different states a second of processor time the checker visits, with the interpreter
//! and with generated Rust, and how many stateright visits of the same system, which is the
//! yardstick. Its models are written by hand, as its users write them: with actors. One
//! more model has no actors, and packs its states into a few bytes.
//!
//! One thread each, no reductions, and the same claim. Before anything is printed all must have
//! found the same number of states. How much memory a state takes is what a process of its own has
//! used at the most. With the argument `stateright`, only the speeds are compared.

use std::ops::ControlFlow;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_bench::{children_time, in_turn, processor_time, program, table, time};
use evc_driver::Disk;
use evc_interp::Program;
use evc_net::Config;
use evc_runtime::{Fault, Fixed, Loc, Process, Schema, Value};
use evc_search::{
    Limit, Model, Network, Options, Reduction, Report, System, Verdict, explore_with_observer,
};
use stateright::Checker;

use agreement::Agreement;

/// Turns off the reductions. `--plain` would also make the search follow causes.
const UNREDUCED: &str = "--without=proof,alike,order,symmetry,saturation";

/// The election in a ring, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod leader_ring {
    include!(concat!(env!("OUT_DIR"), "/leader-ring.rs"));
}

/// One decision by Paxos, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod synod {
    include!(concat!(env!("OUT_DIR"), "/synod.rs"));
}

#[path = "verify/agreement.rs"]
mod agreement;
#[path = "verify/packed_ring.rs"]
mod packed_ring;
#[path = "../../engines/oracle/ring.rs"]
mod ring_by_hand;
#[path = "../../engines/oracle/synod.rs"]
mod synod_by_hand;

/// How many times each search is made; the one that took the least time counts.
const ROUNDS: usize = 5;

/// The variable that tells a process of its own which search it is to make.
const ALONE: &str = "EVC_BENCH_SEARCH";

/// The identifiers in the measured ring, in a smaller one, and in the one whose states are weighed.
const RING: &[u8] = &[3, 6, 1, 5, 2, 4];
const SMALL_RING: &[u8] = &[3, 1, 5, 2, 4];
const LARGE_RING: &[u8] = &[3, 6, 1, 7, 5, 2, 4];

/// The specification of Byzantine Paxos, among the examples.
const BYZANTINE: &str = "byzantine-paxos/byzantine.evml";

/// How many acceptors and proposers there are, and how many acceptors are a majority.
const SYNOD: (usize, usize, usize) = (3, 2, 2);

fn main() {
    if let Ok(search) = std::env::var(ALONE) {
        return weigh(&search);
    }
    let ring =
        Example::open("examples/leader-ring/leader-ring.evml", &ring_by_hand::configuration(RING));
    let (acceptors, proposers, majority) = SYNOD;
    let configuration = synod_by_hand::configuration(acceptors, proposers, majority);
    let synod = Example::open("tests/engines/oracle/synod.evml", &configuration);
    let uids = RING.try_into().expect("the packed model is for this ring");
    let rows = [
        rows(
            "ring of 6",
            &[
                ("interpreter", &|| ring.interpreted()),
                ("generated Rust", &|| ring.ring()),
                ("stateright, packed", &|| theirs(packed_ring::PackedRing(uids))),
                ("stateright", &|| theirs(ring_by_hand::ring(RING, false))),
            ],
        ),
        rows(
            "Paxos",
            &[
                ("interpreter", &|| synod.interpreted()),
                ("generated Rust", &|| synod.synod()),
                ("stateright", &|| {
                    theirs(synod_by_hand::synod(acceptors, proposers, majority, false))
                }),
            ],
        ),
    ];
    println!("{}", table(["different states", "per CPU second", "ratio"], &rows.concat()));
    if std::env::args().any(|argument| argument == "stateright") {
        return;
    }
    println!("{}", table(["ring of 7", "bytes a state", "ratio"], &weights()));
    println!("{}", table(["ring of 7", "median", "speed-up"], &on_threads()));
    println!(
        "{}",
        table(["states of `evc verify`", "per CPU second", "transitions"], &with_claims())
    );
    println!("{}", table(["`evc verify`", "once", "ratio"], &savings()));
}

/// How long the large ring takes on one thread, and on two. Two searches at once share nothing but
/// the machine, so their speed-up is the most that it gives.
fn on_threads() -> Vec<[String; 3]> {
    let configuration = ring_by_hand::configuration(LARGE_RING);
    let example = Example::open("examples/leader-ring/leader-ring.evml", &configuration);
    let search = |threads: usize| {
        let options = Options { threads, ..Options::SAFE };
        let at = |loc| example.program.at(loc);
        drop(example.explore_some(&example.program.schema(), at, Network::RELIABLE, &options));
    };
    let mut two_searches = || {
        std::thread::scope(|scope| {
            scope.spawn(|| search(1));
            search(1);
        });
    };
    let times = in_turn(&mut [&mut || search(1), &mut || search(2), &mut two_searches]);
    let alone = times.first().expect("there are three").as_secs_f64();
    let rows = [("one thread", 1.0), ("two threads", 1.0), ("two searches at once", 2.0)];
    let row = |((name, searches), time): ((&str, f64), &Duration)| {
        let time = time.as_secs_f64();
        [name.to_owned(), format!("{time:.2} s"), format!("{:.2}", searches * alone / time)]
    };
    rows.into_iter().zip(&times).map(row).collect()
}

/// How many states and transitions a second one thread visits with claims and liars.
fn with_claims() -> Vec<[String; 3]> {
    let ring = Path::new(env!("CARGO_TARGET_TMPDIR")).join("ring of 6.toml");
    std::fs::write(&ring, ring_by_hand::configuration(RING)).expect("it can be written");
    let ring = ring.to_str().expect("the path of the repository is UTF-8");
    let searches: [(&str, &[&str]); 4] = [
        ("ring of 6, five claims", &["leader-ring", UNREDUCED, "--config", ring]),
        ("Paxos, three claims", &["paxos", UNREDUCED, "--config=paxos/duel.toml", "--depth=16"]),
        ("Byzantine Paxos, a refinement", &[BYZANTINE, "--config=byzantine-paxos/byzantine.toml"]),
        ("PBFT, a liar", &["pbft", "--config=pbft/pbft.toml", "--byzantine=r4"]),
    ];
    let measured = searches.map(|(name, arguments)| {
        let mut command = Command::new(program());
        command.args(["verify", "--threads=1"]).args(arguments);
        command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples"));
        let once = |_| {
            let before = children_time();
            let output = command.output().expect("evc starts");
            (children_time() - before, String::from_utf8_lossy(&output.stdout).into_owned())
        };
        let (time, out) = (0..ROUNDS).map(once).min().expect("there are rounds");
        let count = |unit: &str| -> u64 {
            let count = out.split_once(unit).and_then(|(before, _)| before.rsplit(' ').next());
            count.and_then(|count| count.parse().ok()).expect("evc counts them")
        };
        let rate = |count: u64| format!("{:.0}", count as f64 / time.as_secs_f64());
        let states = count(" states,");
        [format!("{name}, {states}"), rate(states), rate(count(" transitions,"))]
    });
    measured.into()
}

/// How long verdicts take with all reductions and without any. Paxos has more states than one waits
/// for then: those that are visited give the least that it takes.
fn savings() -> Vec<[String; 3]> {
    let rings = [("ring of 5, one message repeated", SMALL_RING, 1), ("ring of 7", LARGE_RING, 0)];
    let rings = rings.map(|(name, ring, repeated)| {
        let config = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("{name}.toml"));
        let text = format!("{}[verify]\ndup = {repeated}\n", ring_by_hand::configuration(ring));
        std::fs::write(&config, text).expect("it can be written");
        saved("leader-ring", &config, &[UNREDUCED], 0, name)
    });
    let some = [UNREDUCED, "--max-states", "30000000"];
    let paxos = saved("paxos", Path::new("duel.toml"), &some, 3, "Paxos");
    [rings.concat(), paxos.to_vec()].concat()
}

/// How long it takes to verify an example with all reductions, and with other options, which end
/// with that status: the shortest of some times.
fn saved(name: &str, config: &Path, options: &[&str], status: i32, what: &str) -> [[String; 3]; 2] {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let evc = program();
    let folder = root.join("examples").join(name);
    let verified = |options: &[&str], status: i32| {
        let mut command = Command::new(&evc);
        command.arg("verify").arg(folder.join(format!("{name}.evml")));
        command.arg("--config").arg(folder.join(config)).args(options);
        let mut ended = None;
        let mut once = || time(&mut || ended = command.output().ok()).as_secs_f64();
        let first = once();
        let taken = if first > 1.0 { first } else { (0..9).map(|_| once()).fold(first, f64::min) };
        let ended = ended.expect("evc starts");
        assert_eq!(ended.status.code(), Some(status));
        taken
    };
    let fast = verified(&[], 0);
    let slow = verified(options, status);
    let row = |what: &str, taken: f64| {
        [what.to_owned(), format!("{taken:.2} s"), format!("{:.1}", taken / fast)]
    };
    let part = if status == 0 { "" } else { " the first 30 million states" };
    [row(what, fast), row(&format!("{what},{part} without reductions"), slow)]
}

/// A specification with a configuration, ready for the engines.
struct Example {
    config: Config,
    values: Vec<Value>,
    program: Program,
}

impl Example {
    fn open(specification: &str, configuration: &str) -> Self {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let path = root.join(specification);
        let path = path.to_str().expect("the path of the repository is UTF-8");
        let analysis = evc_driver::analyse(&Disk, path).expect("the specification is there");
        let system = evc_driver::lower(&analysis).expect("the specification is sound");
        let config = Config::parse("verify.toml", configuration).expect("the example is sound");
        let names: Vec<_> = system.params.iter().map(|param| param.name.as_str()).collect();
        let values = config.values(&names).expect("the parameters have values");
        let program = Program::new(&system, values.clone(), &analysis.sources).expect("well typed");
        Self { config, values, program }
    }

    /// Visits every state of the processes that `at` installs, and says how many there are.
    fn explore<P: Process<Msg: Sync> + Sync, S: Schema<Msg = P::Msg>>(
        &self,
        schema: &S,
        at: impl Fn(Loc) -> Result<Option<P>, Fault>,
    ) -> u64 {
        let (verdict, states) = self.explore_some(schema, at, Network::RELIABLE, &Options::SAFE);
        assert_eq!(verdict, Verdict::Verified);
        states
    }

    /// The same with another network and other options.
    fn explore_some<P: Process<Msg: Sync> + Sync, S: Schema<Msg = P::Msg>>(
        &self,
        schema: &S,
        at: impl Fn(Loc) -> Result<Option<P>, Fault>,
        network: Network,
        options: &Options,
    ) -> (Verdict<P::Msg>, u64) {
        let model = Model {
            nodes: self.config.internal().map(|loc| (loc, at(loc).expect("placed"))).collect(),
            initial: self.config.messages(schema).expect("well typed"),
            boot: None,
            network,
        };
        let system = System::new(model).expect("the model makes sense");
        let mut agreement = Agreement::new(self.config.external().collect());
        let mut go_on = |_: &_| ControlFlow::Continue(());
        let report =
            explore_with_observer(&system, &mut agreement, Reduction::NONE, options, &mut go_on);
        let Report { verdict, coverage } = report.expect("processes do the same again");
        assert!(verdict != Verdict::Verified || agreement.applies(), "the claim is vacuous");
        (verdict, coverage.states)
    }

    fn interpreted(&self) -> u64 {
        self.explore(&self.program.schema(), |loc| self.program.at(loc))
    }

    /// The first ten million states, where the network repeats a message.
    fn ten_million(&self) -> u64 {
        let network = Network { duplicate: 1, ..Network::RELIABLE };
        let max = 10_000_000;
        let at = |loc| self.program.at(loc);
        let options = Options { states_max: Some(max), ..Options::SAFE };
        let (verdict, states) = self.explore_some(&self.program.schema(), at, network, &options);
        assert_eq!((verdict, states), (Verdict::Incomplete(Limit::States(max)), max));
        states
    }

    fn ring(&self) -> u64 {
        let params = leader_ring::Params::from_values(&self.values).expect("well typed");
        let params = Fixed::new(params);
        self.explore(&leader_ring::Messages::new(), |loc| leader_ring::at(&params, loc))
    }

    fn synod(&self) -> u64 {
        let params = synod::Params::from_values(&self.values).expect("well typed");
        let params = Fixed::new(params);
        self.explore(&synod::Messages::new(), |loc| synod::at(&params, loc))
    }
}

/// Lets stateright visit every state, and says how many there are.
fn theirs<M>(model: M) -> u64
where
    M: stateright::Model + Send + Sync + 'static,
    M::State: std::hash::Hash + PartialEq + Clone + std::fmt::Debug + Send + Sync + 'static,
    M::Action: PartialEq + Clone + std::fmt::Debug + Send + Sync + 'static,
{
    let checker = model.checker().threads(1).spawn_bfs().join();
    assert!(checker.discoveries().is_empty(), "the properties hold");
    checker.unique_state_count() as u64
}

/// Makes searches that visit the same states, in turn. Each has the name of its engine, and the
/// last is the yardstick.
fn rows(name: &str, searches: &[(&str, &dyn Fn() -> u64)]) -> Vec<[String; 3]> {
    let count = searches.first().map(|(_, search)| search()).expect("there are searches");
    for (engine, search) in searches {
        assert_eq!(search(), count, "{name}, {engine}: not the same system");
    }
    let mut fastest = vec![Duration::MAX; searches.len()];
    for _ in 0..ROUNDS {
        for ((_, search), fastest) in searches.iter().zip(&mut fastest) {
            // Otherwise a search would pay for the heap that the previous engine has left.
            assert_eq!(search(), count);
            let before = processor_time();
            assert_eq!(search(), count);
            *fastest = (processor_time() - before).min(*fastest);
        }
    }
    let rates: Vec<_> = fastest.iter().map(|time| count as f64 / time.as_secs_f64()).collect();
    let yardstick = *rates.last().expect("there are searches");
    let engines = searches.iter().map(|(engine, _)| engine).zip(rates);
    let row = |(engine, rate): (&&str, f64)| {
        let ratio = format!("{:.1}", rate / yardstick);
        [format!("{name}, {count}, {engine}"), format!("{rate:.0}"), ratio]
    };
    engines.map(row).collect()
}

/// Lets processes of their own search the large ring, and says how much memory a state took.
fn weights() -> Vec<[String; 3]> {
    let searches = ["evc, ten million states", "evc", "stateright"];
    let bytes = searches.map(|search| {
        let own = std::env::current_exe().expect("this program is somewhere");
        let output = Command::new(own).env(ALONE, search).output().expect("it runs once more");
        let text = String::from_utf8_lossy(&output.stdout);
        text.trim().parse::<f64>().expect("it says how much memory a state took")
    });
    let [.., yardstick] = bytes;
    let row = |(search, bytes): (&str, f64)| {
        [search.to_owned(), format!("{bytes:.0}"), format!("{:.2}", bytes / yardstick)]
    };
    searches.into_iter().zip(bytes).map(row).collect()
}

/// Searches the large ring and prints how many bytes a state took at the most.
fn weigh(search: &str) {
    let configuration = ring_by_hand::configuration(LARGE_RING);
    let example = Example::open("examples/leader-ring/leader-ring.evml", &configuration);
    let before = evc_bench::memory_bytes();
    let states = match search {
        "evc" => example.interpreted(),
        "evc, ten million states" => example.ten_million(),
        _ => theirs(ring_by_hand::ring(LARGE_RING, false)),
    };
    println!("{}", (evc_bench::memory_bytes() - before) as f64 / states as f64);
}
