//! What the protocols remember is bounded, though somebody is always away: for the first half of a
//! run one of each kind of process is cut off, and in the second half another one has crashed. So
//! the second half needs those who have missed the first.

use std::collections::BTreeSet;

use evc_net::Config;
use evc_net::config::Initial;
use evc_runtime::sim::{Crash, Delay, Effect, Layer, Network, Options, Schedule, When, World};
use evc_runtime::{Header, Loc, Value};
use evc_tests::{Spec, root};

use super::run_to;

/// How many commands there are, one every so many virtual milliseconds, and how many are kept.
const COMMANDS: i64 = 200;
const PAUSE_MS: u64 = 20;
const HISTORY: i64 = 10;

/// A protocol, who is cut off, who crashes later, and whom clients ask how.
struct System {
    example: &'static str,
    away: &'static [&'static str],
    crashes: &'static [&'static str],
    asked: &'static [&'static str],
    header: &'static str,
    text: fn(i64) -> String,
}

const TWO_THIRDS: System = System {
    example: "two-thirds",
    away: &["p4"],
    crashes: &["p1"],
    asked: &["p1", "p2", "p3", "p4"],
    header: "propose",
    text: |number| format!("({number}, {number})"),
};

const PAXOS: System = System {
    example: "paxos",
    away: &["l2", "a3"],
    crashes: &["l1", "a1"],
    asked: &["r1"],
    header: "request",
    text: |number| number.to_string(),
};

/// Runs a system, and gives the slots that are decided and how long its states are as text, in the
/// middle and at the end.
fn run(system: &System) -> (BTreeSet<i64>, [usize; 2]) {
    let folder = root().join("examples").join(system.example);
    let spec = Spec::load(&folder.join(format!("{}.evml", system.example)));
    let text = evc_tests::read(&folder.join("lossy.toml"));
    let text = text.replace("history = \"10000\"", &format!("history = \"{HISTORY}\""));
    let config = Config::parse("lossy.toml", &text).expect("the example is right");
    let program = spec.program(&config);

    let half = COMMANDS as u64 / 2 * PAUSE_MS;
    let set = |names: &[&str]| names.iter().map(|name| Loc::new(name)).collect::<BTreeSet<_>>();
    let rest = config.internal().filter(|loc| !set(system.away).contains(loc)).collect();
    let cut = Layer::from(Effect::Partition(vec![set(system.away), rest]));
    let network = Network::PERFECT
        .with(Effect::Delay(Delay::Uniform(1, 5)))
        .with(cut.during(0, Some(half - 500)));
    let crash = |loc| Crash { loc, when: When::Time(half), recovery: None };
    let crashes = set(system.crashes).into_iter().map(crash).collect();
    let options = Options { seed: 1, schedule: Schedule::Timed, network, crashes, boot: true };
    let nodes = config.internal().map(|loc| (loc, program.at(loc).expect("nothing faults")));
    let external = config.external().collect();
    let mut world = World::new(program.schema(), nodes.collect(), external, options);

    let mut records = Vec::new();
    let mut lengths = Vec::new();
    for number in 1..=COMMANDS {
        let message = |to: &&str| Initial {
            to: Loc::new(to),
            header: Header::new([system.header]),
            text: (system.text)(number),
            signed: false,
            line: 0,
        };
        let posted =
            Config { messages: system.asked.iter().map(message).collect(), ..config.clone() };
        for (to, msg) in posted.messages(world.schema()).expect("they are of the specification") {
            world.post(to, msg);
        }
        run_to(&mut world, number as u64 * PAUSE_MS, &mut records);
        if number == COMMANDS / 2 || number == COMMANDS {
            let states = world.states().into_iter().flat_map(|(_, state)| state);
            let longest = states.map(|(_, value)| value.to_string().len()).max();
            lengths.push(longest.unwrap_or_default());
        }
    }
    run_to(&mut world, COMMANDS as u64 * PAUSE_MS + 2_000, &mut records);
    let decided = records.iter().filter(|record| record.header == Header::new(["decision"]));
    let slots = decided.filter_map(|record| match &record.value {
        Value::Tuple(parts) => match parts.first() {
            Some(Value::Int(slot)) => Some(*slot),
            _ => None,
        },
        _ => None,
    });
    (slots.collect(), lengths.try_into().expect("the run has a middle and an end"))
}

#[test]
fn what_protocols_remember_is_bounded() {
    for system in [TWO_THIRDS, PAXOS] {
        let (decided, [middle, end]) = run(&system);
        assert_eq!(decided, (1..=decided.len() as i64).collect(), "{}", system.example);
        assert!(decided.len() as i64 >= COMMANDS, "{}: {} slots", system.example, decided.len());
        assert!(2 * end < 3 * middle, "{}: {middle} and then {end} characters", system.example);
    }
}
