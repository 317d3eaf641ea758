//! Aneris changes its consensus protocol while clients broadcast: what is broadcast is delivered
//! once, in one order, without a gap, and who cannot sign changes nothing.

mod memory;

use std::collections::BTreeMap;

use evc_net::Config;
use evc_net::config::Initial;
use evc_runtime::rng::Probability;
use evc_runtime::sim::{Delay, Effect, Network, Options, Schedule, Step, World};
use evc_runtime::{Header, Loc, Process, Record, Schema};
use evc_tests::{Spec, root};

/// How many messages each client broadcasts, one every so many virtual milliseconds.
const BROADCASTS: i64 = 60;
const PAUSE_MS: u64 = 40;

/// Who asks for which protocol after which broadcast, and whether it can sign.
const SWAPS: [(i64, &str, bool); 3] =
    [(20, "(1, `paxos`)", true), (30, "(2, `2/3`)", false), (40, "(2, `2/3`)", true)];

/// A message as a configuration writes it, from outside to both replicas.
fn to_replicas(header: &str, text: &str, signed: bool) -> [Initial; 2] {
    let message = |to: &str| Initial {
        to: Loc::new(to),
        header: Header::new([header]),
        text: text.to_owned(),
        signed,
        line: 0,
    };
    ["s1", "s2"].map(message)
}

/// Steps a world to a time.
fn run_to<P: Process, S: Schema<Msg = P::Msg>>(
    world: &mut World<P, S>,
    time_ms: u64,
    records: &mut Vec<Record>,
) {
    while world.now_ms() < time_ms {
        match world.step() {
            Some(Step::Event(record)) => records.push(*record),
            Some(Step::Incident(_)) => {}
            None => return,
        }
    }
}

/// A run in which clients broadcast and the monitor swaps protocols.
fn run(spec: &Spec, config: &Config, seed: u64) -> Vec<Record> {
    let program = spec.program(config);
    let share = |share| Probability::new(share).expect("it is a share");
    let network = Network::PERFECT
        .with(Effect::Delay(Delay::Uniform(1, 20)))
        .with(Effect::Loss(share(0.05)))
        .with(Effect::Duplication(share(0.05)));
    let schedule = Schedule::Timed;
    let options = Options { seed, schedule, network, crashes: Vec::new(), boot: true };
    let nodes = config.internal().map(|loc| (loc, program.at(loc).expect("nothing faults")));
    let external = config.external().collect();
    let mut world = World::new(program.schema(), nodes.collect(), external, options);
    let mut records = Vec::new();
    for number in 1..=BROADCASTS {
        let mut messages = Vec::new();
        // Who is not told in time broadcasts again.
        for client in ["c1", "c2"] {
            for number in (number - 2).max(1)..=number {
                let text = format!("(({client}, {number}), {number})");
                messages.extend(to_replicas("broadcast", &text, false));
            }
        }
        for (_, text, signed) in SWAPS.into_iter().filter(|(after, ..)| *after == number) {
            messages.extend(to_replicas("swap", text, signed));
        }
        let posted = Config { messages, ..config.clone() };
        for (to, msg) in posted.messages(world.schema()).expect("they are of the specification") {
            assert!(world.post(to, msg), "no node `{to}`");
        }
        run_to(&mut world, number as u64 * PAUSE_MS, &mut records);
    }
    run_to(&mut world, BROADCASTS as u64 * PAUSE_MS + 5_000, &mut records);
    records
}

/// What each client was told, in order: the number and the message.
fn delivered(records: &[Record]) -> BTreeMap<Loc, Vec<String>> {
    let mut all: BTreeMap<Loc, Vec<String>> = BTreeMap::new();
    for send in records.iter().flat_map(|record| &record.sends).filter(|send| send.external) {
        all.entry(send.to).or_default().push(send.value.to_string());
    }
    all
}

#[test]
#[ignore = "slow"]
fn protocols_are_swapped_under_load() {
    let folder = root().join("examples/aneris");
    let spec = Spec::load(&folder.join("aneris.evml"));
    let text = evc_tests::read(&folder.join("lossy.toml"));
    let config = Config::parse("lossy.toml", &text).expect("the example is right");
    for seed in 0..5 {
        let records = run(&spec, &config, seed);
        let told = delivered(&records);
        let [first, second] = ["c1", "c2"].map(|client| told.get(&Loc::new(client)));
        assert_eq!(first, second, "seed {seed}: both are told the same in the same order");
        let all = first.expect("something is delivered");
        for (place, message) in all.iter().enumerate() {
            let number = format!("({}, ", place + 1);
            assert!(message.starts_with(&number), "seed {seed}: a gap before {message}");
        }
        let times = |text: &str| all.iter().filter(|message| message.contains(text)).count();
        for (client, number) in
            ["c1", "c2"].into_iter().flat_map(|c| (1..=BROADCASTS).map(move |n| (c, n)))
        {
            let id = format!("({client}, {number}), inr");
            assert_eq!(times(&id), 1, "seed {seed}: how often {id} is delivered");
        }
        assert_eq!((times("inl `paxos`"), times("inl `2/3`")), (1, 1), "seed {seed}");
        // Both have decided, and the first one again after the second.
        let last = |header: &str| {
            let header = Header::new(["aneris", header]);
            records.iter().rposition(|record| record.header == header)
        };
        assert!(last("pax_decision").is_some() && last("tt_decision") > last("pax_decision"));
    }
}
