//! The checker explores the ring of three, interpreted and generated.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use evc_interp::Machine;
use evc_runtime::{Effects, Fault, Fixed, Loc, Process, Schema, Value};
use evc_search::{
    Counterexample, Coverage, Faults, Invariant, Model, Network, Options, Report, State, System,
    Verdict, Violation, explore,
};
use evc_tests::{Spec, ring};
use expect_test::expect;

use crate::leader_ring::{self, Messages, Params};

/// A process with the messages that it has sent to the client.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Declaring<P: Process> {
    process: P,
    declared: BTreeSet<P::Msg>,
}

impl<P: Process> Process for Declaring<P> {
    type Msg = P::Msg;

    fn step(&mut self, msg: P::Msg, fx: &mut Effects<P::Msg>) -> Result<(), Fault> {
        self.process.step(msg, fx)?;
        let outputs = fx.sends().iter().filter(|send| send.to == Loc::new("client"));
        self.declared.extend(outputs.map(|send| send.msg.clone()));
        Ok(())
    }

    fn halted(&self) -> bool {
        self.process.halted()
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.process.state()
    }
}

/// The smallest ring in a network that repeats one message and delivers in any order.
fn system<P: Process, S: Schema<Msg = P::Msg>>(
    schema: &S,
    at: impl Fn(Loc) -> Result<Option<P>, Fault>,
) -> System<Declaring<P>> {
    let config = ring::smallest();
    let declaring = |process| Declaring { process, declared: BTreeSet::new() };
    let install = |loc| (loc, at(loc).expect("every process can be installed").map(declaring));
    let model = Model {
        nodes: config.internal().map(install).collect(),
        initial: config.messages(schema).expect("the messages are of the specification"),
        boot: None,
        network: Network { duplicate: 1, ..Network::RELIABLE },
    };
    System::new(model).expect("the model makes sense")
}

fn interpreted() -> (System<Declaring<Machine>>, evc_interp::Messages) {
    let spec = Spec::leader_ring();
    let program = spec.program(&ring::smallest());
    let schema = program.schema();
    (system(&schema, |loc| program.at(loc)), schema)
}

fn generated() -> (System<Declaring<leader_ring::Node>>, Messages) {
    let values = Spec::leader_ring().values(&ring::smallest());
    let params = Fixed::new(Params::from_values(&values).expect("the configuration is right"));
    let schema = Messages::new();
    (system(&schema, |loc| leader_ring::at(&params, loc)), schema)
}

/// The bodies of the results that were declared.
fn results<P: Process>(
    schema: &impl Schema<Msg = P::Msg>,
    state: &State<Declaring<P>>,
) -> BTreeSet<Value> {
    state.processes().flat_map(|(_, it)| &it.declared).map(|msg| schema.body(msg)).collect()
}

/// The result that may be declared: `n2` has the greatest identifier.
fn right() -> Value {
    Value::tuple([Value::Int(1), Value::Loc(Loc::new("n2"))])
}

fn invariants<P: Process, S: Schema<Msg = P::Msg> + Clone>(
    schema: &S,
) -> Vec<Invariant<Declaring<P>>> {
    let one = schema.clone();
    let greatest = schema.clone();
    vec![
        Invariant::new("one leader", move |state| results(&one, state).len() <= 1),
        Invariant::new("the greatest leads", move |state| {
            results(&greatest, state).iter().all(|result| *result == right())
        }),
    ]
}

fn check<P: Process<Msg: Sync> + Sync>(
    system: &System<Declaring<P>>,
    invariants: &[Invariant<Declaring<P>>],
) -> Report<P::Msg> {
    let options = Options { faults: Faults::Violations, ..Options::SAFE };
    explore(system, invariants, &options, &mut |_| ControlFlow::Continue(()))
        .expect("processes do the same again when given the same messages")
}

#[test]
fn the_ring_of_three_elects_the_greatest_alone() {
    let (system, schema) = interpreted();
    let ours = check(&system, &invariants(&schema));
    let (system, schema) = generated();
    let theirs = check(&system, &invariants(&schema));
    assert_eq!(ours.verdict, Verdict::Verified);
    assert_eq!(theirs.verdict, Verdict::Verified);
    assert_eq!(ours.coverage, theirs.coverage, "the engines reach different states");
    expect![[r#"
        215 states, 498 transitions, 0 faults, 8 quiescent, 0 unexplored, depth 11
    "#]]
    .assert_eq(&pinned(ours.coverage));
}

/// The counts that change when the meaning does.
fn pinned(coverage: Coverage) -> String {
    let Coverage { states, transitions, faults, quiescent, unexplored, depth, .. } = coverage;
    format!(
        "{states} states, {transitions} transitions, {faults} faults, {quiescent} quiescent, \
         {unexplored} unexplored, depth {depth}\n"
    )
}

/// What is verified is not verified because nothing happens: a leader can be elected, and the
/// shortest way there is found on both engines.
#[test]
fn a_leader_can_be_elected() {
    let (system, schema) = interpreted();
    let ours = shortest_election(&system, schema);
    let (system, schema) = generated();
    let theirs = shortest_election(&system, schema);
    assert_eq!(ours, theirs, "the engines need different numbers of choices");
    expect![[r#"
        8
    "#]]
    .assert_eq(&format!("{ours}\n"));
}

/// How many choices lead to an election at the least.
fn shortest_election<P: Process<Msg: Sync> + Sync, S: Schema<Msg = P::Msg>>(
    system: &System<Declaring<P>>,
    schema: S,
) -> usize {
    let never = Invariant::new("never a leader", move |state| results(&schema, state).is_empty());
    match check(system, &[never]).verdict {
        Verdict::Violated(Counterexample {
            violation: Violation::Invariant(_), choices, ..
        }) => choices.len(),
        verdict => panic!("nobody can be elected: {verdict:?}"),
    }
}
