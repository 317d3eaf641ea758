//! Liars: searches agree with each other and with public choices.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use evc_runtime::{Effects, Fault, Loc, Process, Value};

use crate::lies::{Fact, Lie, Lies};
use crate::liveness::check::LivenessCheck;
use crate::liveness::response::Keeping;
use crate::model::{Delays, Model, ModelError, Network};
use crate::observer::{Blind, Monitor, MonitorState};
use crate::property::Invariant;
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::reachability::LocalReachability;
use crate::report::{Counterexample, Progress, Verdict};
use crate::search::breadth_first::{Options, explore};
use crate::search::strategies::{Strategy, explore_with_strategy};
use crate::state::State;
use crate::system::{Choice, System};

fn on(_: &Progress) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// Keeps the numbers that it hears. When it boots, and for each number below 3, it tells the next
/// one the number that follows. Faults for negative numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Hearer {
    next: Loc,
    heard: BTreeSet<i64>,
}

impl Process for Hearer {
    type Msg = i64;

    fn step(&mut self, number: i64, fx: &mut Effects<i64>) -> Result<(), Fault> {
        if number < 0 {
            return Err(crate::tests::fixtures::overflow());
        }
        self.heard.insert(number);
        if number < 3 {
            fx.send(self.next, number + 1);
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn locs() -> [Loc; 3] {
    ["a", "b", "liar"].map(Loc::new)
}

/// Two honest nodes and a liar, who can send these numbers to both; each needs some facts. A number
/// that somebody sends is a fact.
fn system(network: Network, numbers: &[(i64, &[Fact])]) -> System<Hearer> {
    let [a, b, by] = locs();
    let hearer = |next| Some(Hearer { next, heard: BTreeSet::new() });
    let nodes = vec![(a, hearer(b)), (b, hearer(a))];
    let initial = vec![(a, 1)];
    let boot = None;
    let system = System::new(Model { nodes, initial, boot, network }).unwrap();
    let lies = numbers.iter().flat_map(|(msg, needs)| {
        [a, b].map(|to| (Lie { by, to, msg: *msg }, needs.iter().copied().collect()))
    });
    let learns = Arc::new(|number: &i64| vec![*number as Fact]);
    system.with_lies(Lies::new(lies.collect(), learns)).unwrap()
}

/// The states that are reachable by public choices, whatever number of lies they take.
fn walked(system: &System<Hearer>) -> BTreeSet<State<Hearer>> {
    let mut seen = BTreeSet::from([system.initial().clone()]);
    let mut open = vec![system.initial().clone()];
    while let Some(state) = open.pop() {
        for choice in system.choices(&state) {
            let next = system.take_choice(&state, &choice).expect("it is offered").state;
            if seen.insert(next.clone()) {
                open.push(next);
            }
        }
    }
    seen.into_iter().map(|state| State { lied: 0, ..state }).collect()
}

/// Those that a search visits.
fn searched(system: &System<Hearer>) -> BTreeSet<State<Hearer>> {
    let found = Rc::new(RefCell::new(BTreeSet::new()));
    let collected = Rc::clone(&found);
    let collect = Invariant::new("collects", move |state: &State<Hearer>| {
        collected.borrow_mut().insert(State { lied: 0, ..state.clone() });
        true
    });
    let report = explore(system, &[collect], &Options::SAFE, &mut on).unwrap();
    assert_eq!(report.verdict, Verdict::Verified);
    let mut null_observer = Blind::new(|_, _, _| {});
    let deep = explore_with_strategy(
        system,
        &mut null_observer,
        crate::Reduction::NONE,
        Strategy::Depth,
        0,
        &Options::SAFE,
        &mut on,
    );
    assert_eq!(deep.coverage.states, report.coverage.states);
    found.take()
}

#[test]
fn searches_visit_what_choices_reach() {
    let any: &[(i64, &[Fact])] = &[(7, &[]), (2, &[]), (-1, &[])];
    let learned: &[(i64, &[Fact])] = &[(7, &[3]), (8, &[2, 3]), (9, &[2]), (9, &[2, 3]), (6, &[5])];
    let mut counts = BTreeSet::new();
    for numbers in [any, learned, &[]] {
        for (lies, drop, crash) in [(Network::ANY, 0, 0), (2, 0, 0), (1, 1, 1), (0, 0, 0)] {
            let expects = drop > 0;
            let network = Network { lies, drop, crash, expects, copies: 1, ..Network::RELIABLE };
            let system = system(network, numbers);
            let states = walked(&system);
            assert!(searched(&system) == states, "{numbers:?} {network:?}");
            counts.insert(states.len());
        }
    }
    assert!(counts.len() > 7, "{counts:?}");
}

/// A process steps with many lies on several threads.
#[test]
fn many_lies_have_the_same_effects_on_any_number_of_threads() {
    let numbers: Vec<(i64, &[Fact])> = (-4..20).map(|number| (number, &[][..])).collect();
    let system = system(Network { lies: 2, ..Network::RELIABLE }, &numbers);
    let search = |threads| {
        let options = Options { threads, ..Options::SAFE };
        explore(&system, &[], &options, &mut on).unwrap()
    };
    let report = search(1);
    assert!(report.coverage.faults > 0 && report.coverage.states > 500, "{:?}", report.coverage);
    assert_eq!(search(2), report);
    assert_eq!(search(5), report);
}

#[test]
fn a_lie_that_needs_a_fact_comes_after_it() {
    let [_, b, by] = locs();
    let system = system(Network::RELIABLE, &[(8, &[2, 3]), (6, &[5])]);
    let has = |number: i64| {
        Invariant::new("silence", move |state: &State<Hearer>| {
            !state.process(b).unwrap().heard.contains(&number)
        })
    };
    let report = explore(&system, &[has(8)], &Options::SAFE, &mut on).unwrap();
    let Verdict::Violated(Counterexample { choices, .. }) = report.verdict else { panic!() };
    let [Choice::Deliver(first), Choice::Deliver(second), Choice::Lie(lie)] = &choices[..] else {
        panic!("{choices:?}")
    };
    assert_eq!((first.msg, second.msg), (1, 2));
    assert_eq!(*lie, Lie { by, to: b, msg: 8 });
    // Nobody sends 5, so nobody can pass it on.
    let report = explore(&system, &[has(6)], &Options::SAFE, &mut on).unwrap();
    assert_eq!(report.verdict, Verdict::Verified);
}

/// What a liar could send counts as sent, so processes reach the same states with fewer messages.
#[test]
fn liars_replace_messages_in_flight() {
    let numbers: &[(i64, &[Fact])] = &[(1, &[]), (2, &[2]), (3, &[3]), (4, &[4]), (7, &[2])];
    let processes = |network| {
        let states = searched(&system(network, numbers));
        let own = |state: &State<Hearer>| state.processes().map(|(_, own)| own.clone()).collect();
        (states.len(), states.iter().map(own).collect::<BTreeSet<Vec<Hearer>>>())
    };
    let (fewer, free) = processes(Network::RELIABLE);
    // Here messages are in flight until they arrive.
    let (more, sent) = processes(Network { expects: true, copies: 1, ..Network::RELIABLE });
    assert!(free == sent && free.len() > 20 && fewer < more, "{fewer} {more} {}", free.len());
}

/// Tells the next one 5, but only once.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Teller {
    next: Loc,
    has_told: bool,
}

impl Process for Teller {
    type Msg = i64;

    fn step(&mut self, _: i64, fx: &mut Effects<i64>) -> Result<(), Fault> {
        if !std::mem::replace(&mut self.has_told, true) {
            fx.send(self.next, 5);
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// A message that liars can pass on is not in flight, but who sends it differs from who does not.
#[test]
fn processes_from_which_liars_learn_are_not_alike() {
    let [a, b, by] = locs();
    let teller = |next| Some(Teller { next, has_told: false });
    let model = Model {
        nodes: vec![(a, teller(b)), (b, teller(a))],
        initial: Vec::new(),
        boot: None,
        network: Network::RELIABLE,
    };
    let lie = |to, msg, needs: &[Fact]| (Lie { by, to, msg }, needs.iter().copied().collect());
    let lies = vec![lie(a, 0, &[]), lie(a, 5, &[5]), lie(b, 5, &[5])];
    let learns = Arc::new(|number: &i64| vec![*number as Fact]);
    let system = System::new(model).unwrap().with_lies(Lies::new(lies, learns)).unwrap();
    let mut null_observer = Blind::new(|_, _, _| {});
    let mut goes_on = |_| ControlFlow::Continue(());
    let reachability =
        LocalReachability::new(&system, &mut null_observer, 100, &mut goes_on).unwrap();
    let reachability = std::rc::Rc::new(reachability);
    let quotient = Bisimulation::new(&reachability, &[]);
    for (node, processes) in reachability.processes.entries() {
        assert_eq!(processes.len(), 2);
        assert!(processes.iter().all(|it| quotient.representative_id(node, *it) == Some(*it)));
    }
}

#[test]
fn nothing_is_expected_of_liars() {
    let system = system(Network { expects: true, ..Network::RELIABLE }, &[(7, &[])]);
    let mut null_observer = Blind::new(|_, _, _| {});
    let mut liveness = LivenessCheck::new(&system, &mut null_observer, &Options::SAFE, &mut on);
    // The monitor waits for an observation that only a lie can cause.
    let mut promise = Monitor::new(vec![MonitorState { is_first: true, ..Default::default() }]);
    promise.add_due_mark(0);
    let violating_run =
        liveness.runs.violating_run(&promise, Keeping::Always).expect("a run ends without it");
    // The three messages of honest nodes arrive, and the liar says nothing.
    assert_eq!((violating_run.choices.len(), violating_run.repeated), (3, 0));
}

#[test]
fn liars_do_not_wait_for_time_to_pass() {
    let [a, b, by] = locs();
    let model = |delays| Model {
        nodes: vec![(a, Some(Hearer { next: b, heard: BTreeSet::new() }))],
        initial: Vec::new(),
        boot: None,
        network: Network { delays, ..Network::RELIABLE },
    };
    let lies =
        |to| Lies::new(vec![(Lie { by, to, msg: 1 }, BTreeSet::new())], Arc::new(|_| vec![]));
    let refused = |delays, to| System::new(model(delays)).unwrap().with_lies(lies(to)).err();
    assert_eq!(refused(Delays::Timed, a), Some(ModelError::TimedLies));
    assert_eq!(refused(Delays::Any, b), Some(ModelError::NoSuchNode(b)));
    assert_eq!(refused(Delays::Any, a), None);
}
