//! The checker and stateright agree on models of the same systems.
//!
//! Each system is there twice: as a specification, explored by `evc-search` without reductions, and
//! as a model that was written by hand for stateright. Verdicts and numbers of different states are
//! the same. That is only so if both mean the same network: messages are delivered in any order, or
//! in that of each link, and once; a delivered message is gone whatever comes of it, equal messages
//! in flight are counted, and what is said to the client is not remembered.

mod commit;
mod ring;
mod synod;

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::path::Path;

use evc_interp::Machine;
use evc_net::Config;
use evc_runtime::{Process as _, Value};
use evc_search::{Invariant, Links, Model, Network, Options, State, System, Verdict, explore};
use evc_tests::{Spec, root};
use stateright::Checker;

/// The most states that stateright visits: they have some hundred bytes each.
const STATES_MAX: usize = 200_000;

/// Messages arrive in any order.
const ANY: Network = Network::RELIABLE;

/// What one process sends another arrives in order.
const FIFO: Network = Network { links: Links::Fifo, ..ANY };

/// How many different states there are; nothing if a property does not hold in one of them.
type Count = Option<u64>;

/// What stateright finds.
fn theirs<M>(model: M) -> Count
where
    M: stateright::Model + Send + Sync + 'static,
    M::State: std::hash::Hash + PartialEq + Clone + std::fmt::Debug + Send + Sync + 'static,
    M::Action: PartialEq + Clone + std::fmt::Debug + Send + Sync + 'static,
{
    let checker = model.checker().target_state_count(STATES_MAX * 10).spawn_bfs().join();
    let states = checker.unique_state_count();
    assert!(states < STATES_MAX, "there are more states than it may visit");
    checker.discoveries().is_empty().then_some(states as u64)
}

/// What the checker finds for the specification in a file, with two threads.
fn ours(
    path: &str,
    configuration: &str,
    network: Network,
    holds: fn(&State<Machine>) -> bool,
) -> Count {
    let spec = Spec::load(&root().join(Path::new(path)));
    let config = Config::parse("oracle.toml", configuration).expect("it is right");
    let program = spec.program(&config);
    let schema = program.schema();
    let model = Model {
        nodes: config.internal().map(|loc| (loc, program.at(loc).expect("placed"))).collect(),
        initial: config.messages(&schema).expect("the messages are of the specification"),
        boot: None,
        network,
    };
    let system = System::new(model).expect("the model makes sense");
    let options = Options { threads: 2, ..Options::SAFE };
    let holds = Invariant::new("holds", holds);
    let report = explore(&system, &[holds], &options, &mut |_| ControlFlow::Continue(()));
    let report = report.expect("processes do the same again");
    match report.verdict {
        Verdict::Verified => Some(report.coverage.states),
        Verdict::Violated(_) => None,
        Verdict::Incomplete(limit) | Verdict::Unshown(_, limit) => panic!("{limit}"),
    }
}

/// The parts of a variable of each process.
fn variables(state: &State<Machine>, name: &str) -> Vec<Vec<Value>> {
    let variables = state.processes().flat_map(|(_, process)| process.state());
    let variables = variables.filter(|(own, _)| own == name);
    let parts = variables.map(|(_, value)| match value {
        Value::Tuple(parts) => parts.to_vec(),
        Value::Record(record) => record.values().to_vec(),
        value => vec![value],
    });
    let parts: Vec<_> = parts.collect();
    assert!(!parts.is_empty(), "no process has a variable `{name}`");
    parts
}

/// At most one process of the ring is elected.
fn one_leader(state: &State<Machine>) -> bool {
    let elected = variables(state, "Ring");
    elected.iter().filter(|ring| ring.last() == Some(&Value::Bool(true))).count() <= 1
}

/// All who have decided about the transaction have decided alike.
fn all_alike(state: &State<Machine>) -> bool {
    let logs = variables(state, "Log").into_iter().flatten();
    let decided = logs.filter_map(|log| match log {
        Value::Map(log) => match log.get(&Value::Int(1)) {
            Some(Value::Inl(commits)) => Some(Value::clone(commits)),
            _ => None,
        },
        _ => None,
    });
    decided.collect::<BTreeSet<_>>().len() <= 1
}

/// The proposers that have come to the end of the last phase have decided alike.
fn one_decision(state: &State<Machine>) -> bool {
    let proposers = variables(state, "Proposer").into_iter();
    let ended = proposers.filter(|proposer| proposer.first() == Some(&Value::Int(3)));
    ended.filter_map(|proposer| proposer.last().cloned()).collect::<BTreeSet<_>>().len() <= 1
}

#[test]
#[ignore = "slow"]
fn on_the_election_in_a_ring() {
    let path = "examples/leader-ring/leader-ring.evml";
    for uids in [&[3][..], &[2, 5], &[17, 42, 23], &[4, 3, 2, 1], &[1, 4, 2, 5, 3]] {
        for network in [ANY, FIFO] {
            let ours = ours(path, &ring::configuration(uids), network, one_leader);
            let theirs = theirs(ring::ring(uids, network.links == Links::Fifo));
            assert_eq!(ours, theirs, "{uids:?} on {network:?}");
            assert!(ours.is_some(), "{uids:?} on {network:?}");
        }
    }
    // Two with the same identifier both take the other's vote for their own.
    let twins = &[7, 1, 7];
    assert_eq!(ours(path, &ring::configuration(twins), ANY, one_leader), None);
    assert_eq!(theirs(ring::ring(twins, false)), None);
}

#[test]
fn on_two_phase_commit() {
    for willing in [&[true][..], &[true, true], &[true, false], &[false, true, true]] {
        let configuration = commit::configuration(willing);
        let network = Network { copies: 1, ..ANY };
        let ours = ours("tests/specs/two_phase_commit.evml", &configuration, network, all_alike);
        assert_eq!(ours, theirs(commit::commit(willing)), "{willing:?}");
        assert!(ours.is_some(), "{willing:?}");
    }
}

#[test]
#[ignore = "slow"]
fn on_paxos() {
    let path = "tests/engines/oracle/synod.evml";
    for (acceptors, proposers) in [(1, 1), (3, 1), (2, 2), (3, 2)] {
        let majority = acceptors / 2 + 1;
        let configuration = synod::configuration(acceptors, proposers, majority);
        for network in [ANY, FIFO] {
            let ours = ours(path, &configuration, network, one_decision);
            let is_ordered = network.links == Links::Fifo;
            let theirs = theirs(synod::synod(acceptors, proposers, majority, is_ordered));
            assert_eq!(ours, theirs, "{acceptors} acceptors, {proposers} proposers, {network:?}");
            assert!(ours.is_some(), "{acceptors} acceptors, {proposers} proposers, {network:?}");
        }
    }
    // One acceptor of two is no majority.
    assert_eq!(ours(path, &synod::configuration(2, 2, 1), ANY, one_decision), None);
    assert_eq!(theirs(synod::synod(2, 2, 1, false)), None);
}
