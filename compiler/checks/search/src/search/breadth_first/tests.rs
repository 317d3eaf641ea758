use std::collections::BTreeSet;
use std::sync::Arc;

use evc_runtime::Loc;

use super::*;
use crate::flight::{DeliveryConstraint, Flight};
use crate::ids::{Id as _, NodeId};
use crate::model::{Model, Network};
use crate::property::Faults;
use crate::report::{Counterexample, Verdict};
use crate::search::spill::{Disk, File};
use crate::state::State;
use crate::system::Choice;
use crate::tests::fixtures::{
    Elector, Passer, Say, Teller, Token, count, freely, overflow, pair, ring, tellers,
};

mod deadlines;
mod rounds;
mod transactions;

fn run<P: Process<Msg: Sync> + Sync>(
    model: &Model<P>,
    invariants: &[Invariant<P>],
    options: &Options,
) -> Report<P::Msg> {
    let system = System::new(model.clone()).unwrap();
    explore(&system, invariants, options, &mut |_| ControlFlow::Continue(())).unwrap()
}

fn states<P: Process<Msg: Sync> + Sync>(model: &Model<P>) -> u64 {
    let report = run(model, &[], &Options::SAFE);
    assert_eq!(report.verdict, Verdict::Verified);
    assert_eq!(report.coverage.unexplored, 0);
    assert_eq!(report.coverage.depth, report.coverage.depth_covered);
    assert_eq!(report.coverage.states, count(model), "both explorers count the same");
    report.coverage.states
}

fn one_leader() -> Invariant<Elector> {
    Invariant::new("one leader", |state: &State<Elector>| {
        state.processes().filter(|(_, elector)| elector.leads).count() <= 1
    })
}

fn network(drop: u32, duplicate: u32) -> Network {
    Network { drop, duplicate, ..Network::RELIABLE }
}

fn flight<M>(to: &str, msg: M) -> Flight<M> {
    Flight::new(Loc::new(to), msg, false, DeliveryConstraint::Free)
}

/// Replays a counterexample through the public interface. Returns the last state and fault.
fn replay<P: Process>(
    model: &Model<P>,
    choices: &[Choice<P::Msg>],
) -> (State<P>, Option<evc_runtime::Fault>) {
    let system = System::new(model.clone()).unwrap();
    let mut state = system.initial().clone();
    let mut fault = None;
    for choice in choices {
        let taken = system.take_choice(&state, choice).expect("the choice is offered");
        (state, fault) = (taken.state, taken.fault);
    }
    (state, fault)
}

#[test]
fn tokens_have_as_many_states_as_arithmetic_says() {
    // a token of h hops is in one of h + 1 states, or gone
    assert_eq!(states(&pair(None, &[(0, 3)], Network::RELIABLE)), 5);
    assert_eq!(states(&pair(None, &[(0, 3), (1, 4)], Network::RELIABLE)), 5 * 6);
    // two equal tokens: unordered pairs of 4 + 1 states
    assert_eq!(states(&pair(None, &[(0, 3), (0, 3)], Network::RELIABLE)), 15);
    // or it is lost in any of h + 1 states, and the loss is part of the state
    assert_eq!(states(&pair(None, &[(0, 3)], network(1, 0))), 5 + 1);
}

#[test]
fn elections_have_as_many_states_as_they_had() {
    // all three booted: 2 positions for each small number and 4 for the greatest; 10 states before
    assert_eq!(states(&ring(&[1, 2, 3], false, Network::RELIABLE)), 2 * 2 * 4 + 10);
    // in the other direction, the second greatest gets one node farther
    assert_eq!(states(&ring(&[3, 2, 1], false, Network::RELIABLE)), 2 * 3 * 4 + 10);
    assert_eq!(states(&ring(&[4, 1, 3, 2], false, Network::RELIABLE)), 95);
    assert_eq!(states(&ring(&[1, 2, 3], false, network(1, 0))), 54);
    assert_eq!(states(&ring(&[1, 2, 3], false, network(0, 1))), 80);
    assert_eq!(states(&ring(&[1, 2, 3], false, network(2, 2))), 463);
    // its message to itself is neither lost nor duplicated
    assert_eq!(states(&ring(&[5], false, network(1, 1))), 3);
}

#[test]
fn a_correct_election_is_verified() {
    let model = ring(&[1, 2, 3], false, network(1, 1));
    let agreed = Invariant::new("one leader is announced", |state: &State<Elector>| {
        state.processes().all(|(_, elector)| !elector.leads || elector.number == 3)
    });
    let report = run(&model, &[one_leader(), agreed], &Options::SAFE);
    assert_eq!(report.verdict, Verdict::Verified);
    assert_eq!(report.coverage.depth, 9);
}

#[test]
fn a_vain_election_is_refuted_by_a_shortest_path() {
    let model = ring(&[1, 2, 3], true, Network::RELIABLE);
    let report = run(&model, &[one_leader()], &Options::SAFE);
    let Verdict::Violated(found) = report.verdict else { panic!("{:?}", report.verdict) };
    assert_eq!(found.violation, Violation::Invariant("one leader".to_owned()));
    // two nodes have to hear of a smaller number, and boot before that; fewer choices do not
    // suffice
    let expected = [
        Choice::Boot(Loc::new("n0")),
        Choice::Boot(Loc::new("n1")),
        Choice::Boot(Loc::new("n2")),
        Choice::Deliver(flight("n1", Say::Elect(1))),
        Choice::Deliver(flight("n2", Say::Elect(2))),
    ];
    assert_eq!(found.choices, expected);
    let (state, _) = replay(&model, &found.choices);
    assert!(!(one_leader().holds)(&state));
    let shallow = Options { depth_max: Some(4), ..Options::SAFE };
    let report = run(&model, &[one_leader()], &shallow);
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::Depth(4)));
}

#[test]
fn the_initial_state_can_be_the_violation() {
    let model = ring(&[1], false, Network::RELIABLE);
    let never = Invariant::new("never", |_: &State<Elector>| false);
    let report = run(&model, &[never], &Options::SAFE);
    let violation = Violation::Invariant("never".to_owned());
    let found = Counterexample { violation, choices: Vec::new(), is_shortest: true };
    assert_eq!(report.verdict, Verdict::Violated(found));
    assert_eq!((report.coverage.states, report.coverage.unexplored), (1, 1));
}

#[test]
fn duplicates_are_needed_to_break_what_only_they_break() {
    let had_twice = || {
        Invariant::new("a has at most one token", |state: &State<Passer>| {
            state.process(Loc::new("a")).is_some_and(|passer| passer.left > Some(7))
        })
    };
    let model = pair(Some(9), &[(0, 0)], network(3, 0));
    assert_eq!(run(&model, &[had_twice()], &Options::SAFE).verdict, Verdict::Verified);
    let model = pair(Some(9), &[(0, 0)], network(3, 1));
    let Verdict::Violated(found) = run(&model, &[had_twice()], &Options::SAFE).verdict else {
        panic!("duplicates break it")
    };
    let token = flight("a", Token { name: 0, hops: 0 });
    assert_eq!(found.choices, [Choice::Duplicate(token.clone()), Choice::Deliver(token)]);
}

#[test]
fn losses_are_needed_for_silence() {
    let announced = || {
        Invariant::new("announced at last", |state: &State<Elector>| {
            let silent = state.in_flight().next().is_none()
                && state.processes().all(|(loc, _)| !state.awaits_boot(loc));
            !silent || state.processes().any(|(_, elector)| elector.leads)
        })
    };
    let model = ring(&[1, 2], false, network(0, 2));
    assert_eq!(run(&model, &[announced()], &Options::SAFE).verdict, Verdict::Verified);
    let model = ring(&[1, 2], false, network(1, 0));
    let Verdict::Violated(found) = run(&model, &[announced()], &Options::SAFE).verdict else {
        panic!("a loss breaks it")
    };
    let lost = |choice: &&Choice<Say>| matches!(choice, Choice::Lose(_));
    assert_eq!(found.choices.iter().filter(lost).count(), 1);
    assert_eq!(found.choices.len(), 4);
}

#[test]
fn faults_are_counted_or_violations() {
    let model = pair(None, &[(0, -1), (1, 1)], Network::RELIABLE);
    let report = run(&model, &[], &Options::SAFE);
    assert_eq!(report.verdict, Verdict::Verified);
    // the token that faults is there or gone, in each of the three states of the other
    assert_eq!((report.coverage.states, report.coverage.faults), (6, 3));
    let strict = Options { faults: Faults::Violations, ..Options::SAFE };
    let Verdict::Violated(found) = run(&model, &[], &strict).verdict else {
        panic!("a step faults")
    };
    assert_eq!(found.violation, Violation::Fault(overflow()));
    assert_eq!(found.choices, [Choice::Deliver(flight("a", Token { name: 0, hops: -1 }))]);
    let (state, fault) = replay(&model, &found.choices);
    assert_eq!(fault, Some(overflow()));
    assert_eq!(state.in_flight().count(), 1);
}

#[test]
fn a_limit_of_states_says_what_is_left() {
    let model = pair(None, &[(0, 3), (1, 4)], Network::RELIABLE);
    let limited = |max| run(&model, &[], &Options { states_max: Some(max), ..Options::SAFE });
    assert_eq!(limited(30).verdict, Verdict::Verified);
    let report = limited(29);
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::States(29)));
    // both states one choice before the last, which lead nowhere else
    assert_eq!(report.coverage.unexplored, 2);
    assert_eq!(report.coverage.depth_covered, 8);
    let report = limited(4);
    let expected = Coverage {
        states: 4,
        transitions: 4,
        faults: 0,
        quiescent: 0,
        unexplored: 3,
        depth: 2,
        depth_covered: 1,
    };
    assert_eq!(report.coverage, expected);
    assert_eq!(limited(0).verdict, Verdict::Incomplete(Limit::States(0)));
}

#[test]
fn a_limit_of_depth_ends_the_search_only_if_there_is_more() {
    let model = pair(None, &[(0, 3)], Network::RELIABLE);
    let limited = |max| run(&model, &[], &Options { depth_max: Some(max), ..Options::SAFE });
    let report = limited(4);
    assert_eq!(report.verdict, Verdict::Verified);
    assert_eq!((report.coverage.quiescent, report.coverage.unexplored), (1, 0));
    let report = limited(3);
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::Depth(3)));
    let expected = Coverage {
        states: 4,
        transitions: 3,
        faults: 0,
        quiescent: 0,
        unexplored: 1,
        depth: 3,
        depth_covered: 3,
    };
    assert_eq!(report.coverage, expected);
}

#[test]
fn a_limit_of_memory_ends_the_search() {
    let model = pair(None, &[(0, 300), (1, 300)], Network::RELIABLE);
    let bytes = 100_000;
    let limited = Options { memory_max_bytes: bytes, ..Options::SAFE };
    let report = run(&model, &[], &limited);
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::Memory(bytes)));
    assert!(report.coverage.states > 100 && report.coverage.states < bytes / 24);
}

/// Files in memory, each of which holds so many bytes.
#[derive(Debug)]
struct Small(usize);

impl Disk for Small {
    fn create(&self) -> std::io::Result<Box<dyn File>> {
        Ok(Box::new(std::io::Cursor::new(vec![0; self.0].into_boxed_slice())))
    }
}

#[test]
fn a_search_goes_on_with_a_disk_and_has_the_same_result() {
    let model = tellers(&[4, 4, 2], &[], Network::RELIABLE);
    let is_busy = Invariant::new("busy", |state: &State<Teller>| {
        state.in_flight().count() > 0 || state.processes().any(|(loc, _)| state.awaits_boot(loc))
    });
    let limited = Options { memory_max_bytes: 500_000, threads: 2, ..Options::SAFE };
    let with_disk = |bytes| Options { disk: Some(Arc::new(Small(bytes))), ..limited.clone() };
    for invariants in [&[][..], &[is_busy]] {
        let expected = run(&model, invariants, &Options::SAFE);
        assert_eq!(invariants.is_empty(), expected.verdict == Verdict::Verified);
        let verdict = |options: &Options| run(&model, invariants, options).verdict;
        assert_eq!(verdict(&limited), Verdict::Incomplete(Limit::Memory(500_000)));
        let found = run(&model, invariants, &with_disk(1 << 16));
        match (&found.verdict, &expected.verdict) {
            // Smaller batches reach states in another order.
            (Verdict::Violated(found), Verdict::Violated(expected)) => {
                assert_eq!(found.choices.len(), expected.choices.len());
                assert_eq!(replay(&model, &found.choices).0.in_flight().count(), 0);
            }
            _ => assert_eq!(found, expected),
        }
        let full = Limit::Disk(std::io::ErrorKind::WriteZero);
        assert_eq!(verdict(&with_disk(100)), Verdict::Incomplete(full));
    }
}

#[test]
fn the_receiver_of_the_progress_can_stop_a_search() {
    let system = System::new(pair(None, &[(0, 99), (1, 99)], Network::RELIABLE)).unwrap();
    let mut calls = Vec::new();
    let report = explore(&system, &[], &Options::SAFE, &mut |progress| {
        calls.push(*progress);
        calls.dedup_by_key(|progress| progress.states);
        if calls.len() == 2 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })
    .unwrap();
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::Stopped));
    assert_eq!(calls[0].states, 1);
    assert_eq!(calls[0].waiting, 1);
    assert_eq!(calls[1].states, report.coverage.states);
    assert_eq!(calls[1].waiting, report.coverage.unexplored);
}

#[test]
fn equal_models_give_equal_reports() {
    let report = || run(&ring(&[2, 4, 1, 3], true, network(1, 1)), &[one_leader()], &Options::SAFE);
    assert_eq!(report(), report());
}

#[test]
fn threads_make_no_difference() {
    let tokens = [(0, 18), (1, 18), (2, 18)];
    let few = || {
        Invariant::new("few tokens", |state: &State<Passer>| {
            state.processes().all(|(_, passer)| passer.left.is_none_or(|left| left > 80))
        })
    };
    for (left, states_max) in [(None, None), (None, Some(5000)), (Some(99), None)] {
        let model = pair(left, &tokens, Network::RELIABLE);
        let options = |threads| Options { threads, states_max, ..Options::SAFE };
        let alone = run(&model, &[few()], &options(1));
        assert!(alone.coverage.states > 2000, "threads share only what is worth it");
        for threads in [3, 64] {
            assert_eq!(run(&model, &[few()], &options(threads)), alone, "{threads} threads");
        }
    }
}

#[test]
fn processes_that_are_not_functions_are_found_out() {
    use std::sync::atomic::{AtomicI64, Ordering};

    use evc_runtime::{Effects, Fault, Value};

    static CALLS: AtomicI64 = AtomicI64::new(0);

    #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Fickle(i64);

    impl Process for Fickle {
        type Msg = ();

        fn step(&mut self, (): (), _: &mut Effects<()>) -> Result<(), Fault> {
            self.0 = CALLS.fetch_add(1, Ordering::Relaxed) + 1;
            Ok(())
        }

        fn state(&self) -> Vec<(String, Value)> {
            Vec::new()
        }
    }

    let loc = Loc::new("fickle");
    let model = Model {
        nodes: vec![(loc, Some(Fickle(0)))],
        initial: vec![(loc, ())],
        boot: None,
        network: Network::RELIABLE,
    };
    let still = Invariant::new("still", |state: &State<Fickle>| {
        state.processes().all(|(_, process)| process.0 == 0)
    });
    let system = System::new(model).unwrap();
    let found = explore(&system, &[still], &Options::SAFE, &mut |_| ControlFlow::Continue(()));
    assert_eq!(found, Err(Unrepeatable));
}

#[test]
fn states_left_out_are_images_of_those_visited() {
    let equal = |nodes, network| ring(&vec![1; nodes], false, network);
    let crashing = Network { crash: 2, copies: 1, ..Network::RELIABLE };
    for model in [equal(2, network(1, 1)), equal(3, network(1, 1)), equal(3, crashing)] {
        let system = System::new(model.clone()).unwrap();
        let mut null_observer = Blind::new(|_, _, _| {});
        let mut symmetry = Symmetry::new(&system, None, &mut null_observer, &mut freely);
        let go_on = &mut |_: &Progress| ControlFlow::Continue(());
        let mut search = Search::new(&system, None, &[], &Options::SAFE, &mut null_observer, go_on);
        search.enable_reductions(crate::Orders::All, Some(&mut symmetry));
        assert!(search.run_with_restarts().is_continue());
        let orbits = &search.symmetry.as_ref().unwrap().orbits;
        let mut all = 0;
        let mut room = Vec::new();
        for (shard, size) in search.visited.shard_sizes().into_iter().enumerate() {
            for id in (0..size).map(|number| visited::state_id(shard, number)) {
                let row = &*search.visited.row(id);
                let mut least = row.to_vec();
                assert_eq!(
                    orbits.images.canonicalize(&mut least, &mut room),
                    None,
                    "it is the least image"
                );
                let images = (0..orbits.automorphisms.len()).map(|automorphism| {
                    let nodes = (0..model.nodes.len() as u32).map(NodeId::new);
                    let image = |node: NodeId| {
                        orbits.images.image_at_column(row, automorphism, node.column()).number()
                    };
                    nodes.map(image).collect::<Vec<u32>>()
                });
                let own = row.iter().copied().take(model.nodes.len()).collect();
                all += images.chain([own]).collect::<BTreeSet<_>>().len() as u64;
            }
        }
        assert_eq!(all, run(&model, &[], &Options::SAFE).coverage.states);
        assert!(search.visited.len() < all);
    }
}
