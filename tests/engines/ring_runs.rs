//! The interpreter, the generated Rust and the definition of the language are the same function.
//!
//! A thousand rings in drawn environments run on each. A failure names its seed, which draws the
//! same run again: `EVC_SEED=17 .ci/slow --test engines ring_runs`.

use std::collections::BTreeSet;

use evc_runtime::rng::Probability;
use evc_runtime::sim::{Effect, Schedule};
use evc_runtime::trace::Trace;
use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{Fixed, Header, Loc, Schema, Value};
use evc_tests::ring::{self, Drawn, drawn, judge};
use evc_tests::{Ran, Scenario, Spec};

use crate::leader_ring::{self, Messages, Params};

/// The seeds to run: all, or the one that the environment names.
fn seeds() -> Vec<u64> {
    match std::env::var("EVC_SEED") {
        Ok(seed) => vec![seed.parse().expect("EVC_SEED is a number")],
        Err(_) => (0..1000).collect(),
    }
}

/// Runs a scenario with the generated Rust.
fn run_native(spec: &Spec, scenario: &Scenario) -> Ran {
    let values = spec.values(&scenario.config);
    let params = Fixed::new(Params::from_values(&values).expect("the configuration is right"));
    scenario.run(Messages::new(), |loc| leader_ring::at(&params, loc))
}

/// Fails at the first line in which two traces differ.
fn same(seed: u64, what: &str, ours: &Trace, theirs: &Trace) {
    let ours = ours.to_json_lines();
    let theirs = theirs.to_json_lines();
    let differing = ours.lines().zip(theirs.lines()).find(|(ours, theirs)| ours != theirs);
    assert!(ours == theirs, "seed {seed}: the interpreter and {what} differ: {differing:#?}");
}

#[test]
#[ignore = "slow"]
fn engines_agree_and_the_protocol_is_right() {
    let spec = Spec::leader_ring();
    for seed in seeds() {
        let drawn = drawn(seed);
        let interpreted = drawn.scenario.interpret(&spec);
        let native = run_native(&spec, &drawn.scenario);
        same(seed, "the generated Rust", &interpreted.trace, &native.trace);
        assert_eq!(interpreted.states, native.states, "seed {seed}: final states");
        let reference = drawn.scenario.refer(&spec);
        same(seed, "the definition", &interpreted.trace, &reference.trace);
        assert_eq!(interpreted.trace.summary().pending, 0, "seed {seed}: it does not end");
        if let Err(wrong) = judge(&drawn, &interpreted.trace) {
            panic!("seed {seed}: {wrong}\n{}", interpreted.trace.to_json_lines());
        }
    }
}

/// What a drawn run has in it.
fn features(drawn: &Drawn) -> Vec<String> {
    let Scenario { config, options, later } = &drawn.scenario;
    let has = |what: fn(&Effect) -> bool| {
        options.network.layers().iter().any(|layer| what(&layer.effect))
    };
    let initiators = config.messages.len() - config.internal().count();
    vec![
        format!("{} nodes", config.internal().count()),
        format!("{initiators} initiators"),
        format!("boot {}", config.boot),
        format!("timed {}", options.schedule == Schedule::Timed),
        format!("loss {}", has(|it| matches!(it, Effect::Loss(p) if *p != Probability::NEVER))),
        format!(
            "duplicates {}",
            has(|it| matches!(it, Effect::Duplication(p) if *p != Probability::NEVER))
        ),
        format!("crash {}", !options.crashes.is_empty()),
        format!("second epoch {}", later.is_some()),
        format!("decided {:?}", drawn.decided),
    ]
}

/// The comparison is only worth what the drawn runs contain.
#[test]
fn drawn_runs_have_every_feature() {
    let found: BTreeSet<String> = (0..1000).flat_map(|seed| features(&drawn(seed))).collect();
    let mut wanted: BTreeSet<String> =
        ["3 nodes", "5 nodes", "7 nodes", "1 initiators", "2 initiators"].map(str::to_owned).into();
    for either in ["boot", "timed", "loss", "duplicates", "crash", "second epoch"] {
        wanted.extend([true, false].map(|is_so| format!("{either} {is_so}")));
    }
    wanted.extend(["[]", "[1]", "[2]", "[1, 2]"].map(|epochs| format!("decided {epochs}")));
    assert_eq!(found, wanted);
}

/// The messages of a run: what was received and what was sent.
fn messages(trace: &Trace) -> BTreeSet<(Header, Value)> {
    let received = trace.records().iter().map(|record| (&record.header, &record.value));
    let sent = trace.records().iter().flat_map(|record| &record.sends);
    let all = received.chain(sent.map(|send| (&send.header, &send.value)));
    let all = all.filter(|(header, _)| **header != Header::boot());
    all.map(|(header, value)| (header.clone(), value.clone())).collect()
}

/// The wire form of a message.
fn bytes<S: Schema>(schema: &S, header: &Header, body: &Value) -> Vec<u8> {
    let msg = schema.message(header, body).expect("the message is of the specification");
    let mut bytes = Vec::new();
    schema.encode(&msg, &mut bytes);
    bytes
}

/// The fingerprint of the leader election. An upgrade of evc must not part the nodes of a cluster.
const FINGERPRINT: u128 = 0x4848_3eae_5c72_af6d_b5bb_93da_dce9_8a82;

/// The message that a wire form holds, and nothing else.
fn read<S: Schema>(schema: &S, bytes: &[u8]) -> Result<(Header, Value), WireError> {
    let mut input = Reader::new(bytes);
    let msg = schema.decode(&mut input)?;
    input.finish()?;
    Ok((schema.header(&msg).clone(), schema.body(&msg)))
}

#[test]
fn engines_understand_each_other_on_the_wire() {
    let spec = Spec::leader_ring();
    let mut checked = BTreeSet::new();
    let native = Messages::new();
    for seed in 0..50 {
        let Drawn { scenario, .. } = drawn(seed);
        let schema = spec.program(&scenario.config).schema();
        assert_eq!(schema.fingerprint(), native.fingerprint());
        for (header, value) in messages(&scenario.interpret(&spec).trace) {
            let sent = bytes(&schema, &header, &value);
            assert_eq!(sent, bytes(&native, &header, &value), "{header:?} {value}");
            let message = Ok((header, value));
            assert_eq!(read(&schema, &sent), message);
            assert_eq!(read(&native, &sent), message);
            checked.insert(sent);
        }
    }
    let kinds: BTreeSet<u8> = checked.iter().filter_map(|bytes| bytes.first().copied()).collect();
    assert_eq!(kinds.len(), 4, "some declared message was never sent");
}

/// Whoever changes these bytes makes a new version of the protocol.
#[test]
fn the_bytes_are_those_of_the_documentation() {
    let spec = Spec::leader_ring();
    let interpreted = spec.program(&ring::smallest()).schema();
    let native = Messages::new();
    let n2 = Value::Loc(Loc::new("n2"));
    let pair = |a, b| Value::tuple([a, b]);
    let cases: [(&[&str], Value, &[u8]); 4] = [
        (&["config"], pair(Value::Int(300), n2.clone()), &[0, 0xd8, 0x04, 2, b'n', b'2']),
        (&["choose"], Value::Unit, &[1]),
        (&["leader_ring", "propose"], pair(Value::Int(1), Value::Int(-42)), &[2, 2, 83]),
        (&["leader"], pair(Value::Int(0), n2), &[3, 0, 2, b'n', b'2']),
    ];
    for (header, body, expected) in cases {
        let header = Header::new(header.iter().copied());
        assert_eq!(bytes(&interpreted, &header, &body), expected);
        assert_eq!(bytes(&native, &header, &body), expected);
    }
    assert_eq!(native.fingerprint(), FINGERPRINT);
}

#[test]
fn engines_refuse_what_is_no_message() {
    let spec = Spec::leader_ring();
    let interpreted = spec.program(&ring::smallest()).schema();
    let native = Messages::new();
    let whole = bytes(
        &native,
        &Header::new(["config"]),
        &Value::tuple([Value::Int(300), Value::Loc(Loc::new("n2"))]),
    );
    let cut = (0..whole.len()).map(|end| whole.iter().copied().take(end).collect());
    let trailing = whole.iter().copied().chain([0]).collect();
    let unknown = vec![4];
    for wrong in cut.chain([trailing, unknown]) {
        let wrong: Vec<u8> = wrong;
        let ours = read(&interpreted, &wrong);
        let theirs = read(&native, &wrong);
        assert!(ours.is_err(), "{wrong:?} is read as {ours:?}");
        assert_eq!(ours, theirs, "{wrong:?}");
    }
}
