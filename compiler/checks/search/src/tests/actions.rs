//! Actions: searches agree with each other, with public choices and with a naive count.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use evc_runtime::{Effects, Fault, Loc, Process, Send, Value};

use crate::ids::LabelId;
use crate::liveness::check::LivenessCheck;
use crate::liveness::response::Keeping;
use crate::model::{Delays, Links, Model, Network};
use crate::observer::{BadTransition, Monitor, MonitorState, Observer};
use crate::property::{Faults, Invariant};
use crate::report::{Counterexample, Progress, Report, Verdict, Violation};
use crate::search::breadth_first::{Options, Reduction, explore, explore_with_observer};
use crate::search::strategies::{Strategy, explore_with_strategy};
use crate::state::State;
use crate::system::{Choice, System};
use crate::tests::fixtures::{count, overflow, walked};

/// The messages of tickers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Tick {
    /// An action: counts on by this number.
    By(i64),
    /// Another ticker has counted to this number.
    Heard(i64),
}

/// Counts by itself up to a limit, and tells each number to the next ticker, which goes on from
/// there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Ticker {
    own: Loc,
    next: Loc,
    count: i64,
    most: i64,
    /// The number at which it can no longer determine its actions.
    stuck_at: i64,
}

impl Process for Ticker {
    type Msg = Tick;

    fn step(&mut self, msg: Tick, fx: &mut Effects<Tick>) -> Result<(), Fault> {
        match msg {
            Tick::By(number) => {
                self.count += number;
                fx.send_after(7, self.next, Tick::Heard(self.count));
            }
            Tick::Heard(number) => self.count = self.count.max(number),
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Tick>) -> Result<(), Fault> {
        if self.count == self.stuck_at {
            return Err(overflow());
        }
        for number in (1..=2).filter(|number| self.count + number <= self.most) {
            fx.send(self.own, Tick::By(number));
            fx.send(self.own, Tick::By(1));
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// Tickers that each tell the next one, with that limit.
fn tickers(count: usize, most: i64, network: Network) -> Model<Ticker> {
    let loc = |at: usize| Loc::new(["a", "b", "c"][at % count]);
    let ticker = |at| Ticker { own: loc(at), next: loc(at + 1), count: 0, most, stuck_at: -1 };
    Model {
        nodes: (0..count).map(|at| (loc(at), Some(ticker(at)))).collect(),
        initial: Vec::new(),
        boot: None,
        network,
    }
}

/// An algorithm over shared variables, whose whole state is one process: each register counts on by
/// itself.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Registers {
    own: Loc,
    all: Vec<u64>,
    most: u64,
}

impl Process for Registers {
    type Msg = usize;

    fn step(&mut self, register: usize, _: &mut Effects<usize>) -> Result<(), Fault> {
        self.all[register] += 1;
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<usize>) -> Result<(), Fault> {
        let open = self.all.iter().enumerate().filter(|(_, own)| **own < self.most);
        for (register, _) in open {
            fx.send(self.own, register);
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn registers(count: usize, most: u64) -> Model<Registers> {
    let own = Loc::new("all");
    Model {
        nodes: vec![(own, Some(Registers { own, all: vec![0; count], most }))],
        initial: Vec::new(),
        boot: None,
        network: Network::RELIABLE,
    }
}

/// Sees which register counts, or how far a ticker counts.
struct Eye(Monitor, bool);

impl Observer<Registers> for Eye {
    fn label_step(&mut self, _: Loc, register: &usize, _: &mut Vec<Send<usize>>) -> Vec<LabelId> {
        vec![LabelId::new(*register as u32)]
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

impl Observer<Ticker> for Eye {
    fn label_step(&mut self, _: Loc, tick: &Tick, _: &mut Vec<Send<Tick>>) -> Vec<LabelId> {
        match tick {
            Tick::By(_) => Vec::new(),
            Tick::Heard(number) => vec![LabelId::new(*number as u32)],
        }
    }

    fn is_fair(&self, _: &Tick) -> bool {
        self.1
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

fn on(_: &Progress) -> ControlFlow<()> {
    ControlFlow::Continue(())
}

fn run<P: Process<Msg: Sync> + Sync>(model: &Model<P>, threads: usize) -> Report<P::Msg> {
    let system = System::new(model.clone()).unwrap();
    let options = Options { threads, ..Options::SAFE };
    explore(&system, &[], &options, &mut on).unwrap()
}

#[test]
fn every_explorer_counts_the_same_states() {
    let network = |drop, duplicate, links| Network { drop, duplicate, links, ..Network::RELIABLE };
    for links in [Links::Unordered, Links::Fifo] {
        for (drop, duplicate) in [(0, 0), (1, 0), (0, 1), (1, 1)] {
            for nodes in 1..=2 {
                let model = tickers(nodes, 3, network(drop, duplicate, links));
                let found = run(&model, 1);
                assert_eq!(found.verdict, Verdict::Verified);
                assert_eq!(found.coverage.states, count(&model), "{nodes}: {:?}", model.network);
                assert_eq!(found.coverage.states, walked(&model), "{nodes}: {:?}", model.network);
            }
        }
    }
    let timed = tickers(2, 3, Network { delays: Delays::Timed, ..Network::RELIABLE });
    let states = run(&timed, 1).coverage.states;
    assert_eq!((states, states), (count(&timed), walked(&timed)));
    let crashing = tickers(2, 2, Network { crash: 1, copies: 1, ..Network::RELIABLE });
    assert_eq!(run(&crashing, 1).coverage.states, walked(&crashing));
}

#[test]
fn an_algorithm_over_shared_variables_is_one_process() {
    let model = registers(6, 3);
    let found = run(&model, 1);
    assert_eq!(found.verdict, Verdict::Verified);
    let coverage = found.coverage;
    // Each register has 4 values, and counts on from 3 of them.
    assert_eq!((coverage.states, coverage.transitions), (4096, 6 * 3 * 1024));
    assert_eq!((coverage.quiescent, coverage.depth), (1, 18));
    assert_eq!(run(&model, 3), found);
}

#[test]
fn a_violation_by_actions_has_a_shortest_run() {
    let system = System::new(registers(6, 3)).unwrap();
    let full = Invariant::new("not all are full", |state: &State<Registers>| {
        state.processes().any(|(_, own)| own.all.iter().sum::<u64>() < 16)
    });
    let report = explore(&system, &[full], &Options::SAFE, &mut on).unwrap();
    let Verdict::Violated(found) = report.verdict else { panic!("{:?}", report.verdict) };
    assert_eq!(found.choices.len(), 16);
    // The last register counts before the first one.
    let mark = MonitorState::new(None, [LabelId::new(5)].into(), BTreeSet::new());
    let mut rules = Monitor::new(vec![mark]);
    rules.add_bad_transition(BadTransition { after: Some(0), at: LabelId::new(0) });
    let mut eye = Eye(rules, false);
    let report =
        explore_with_observer(&system, &mut eye, Reduction::NONE, &Options::SAFE, &mut on).unwrap();
    let Verdict::Violated(found) = report.verdict else { panic!("{:?}", report.verdict) };
    let own = Loc::new("all");
    assert_eq!(found.choices, [Choice::Act(own, 5), Choice::Act(own, 0)]);
}

#[test]
fn every_strategy_takes_actions() {
    let model = tickers(2, 3, Network::RELIABLE);
    let system = System::new(model.clone()).unwrap();
    let states = run(&model, 1).coverage.states;
    for route in [Strategy::Depth, Strategy::Random, Strategy::Swarm] {
        let mut eye = Eye(Monitor::default(), false);
        let found = explore_with_strategy(
            &system,
            &mut eye,
            crate::Reduction::NONE,
            route,
            1,
            &Options::SAFE,
            &mut on,
        );
        assert_eq!((found.verdict, found.coverage.states), (Verdict::Verified, states));
    }
}

#[test]
fn a_process_that_cannot_determine_its_actions_is_a_fault() {
    let mut model = tickers(2, 3, Network::RELIABLE);
    let [(a, _), (_, Some(second))] = &mut model.nodes[..] else { panic!("there are two") };
    let a = *a;
    let b = second.own;
    second.stuck_at = 2;
    let system = System::new(model.clone()).unwrap();
    let strict = Options { faults: Faults::Violations, ..Options::SAFE };
    let report = explore(&system, &[], &strict, &mut on).unwrap();
    let Verdict::Violated(found) = report.verdict else { panic!("{:?}", report.verdict) };
    assert_eq!(found.violation, Violation::Fault(overflow()));
    assert_eq!(found.choices, [Choice::Act(b, Tick::By(2)), Choice::Offer(b)]);
    // It still handles messages.
    let found = run(&model, 1);
    assert_eq!(found.coverage.states, count(&model));
    assert!(found.coverage.faults > 0 && a != b);
}

#[test]
fn only_fair_actions_happen_in_the_end() {
    let system = System::new(tickers(2, 2, Network::RELIABLE)).unwrap();
    // If somebody hears of 1, somebody hears of 2.
    let [one, two] = [1, 2].map(LabelId::new);
    let unheard = MonitorState::new(None, BTreeSet::new(), [two].into());
    let called = MonitorState::new(Some(0), [one].into(), [two].into());
    let mut promise = Monitor::new(vec![unheard, called]);
    promise.add_due_mark(1);
    let violating_run = |is_fair| {
        let mut eye = Eye(Monitor::default(), is_fair);
        let mut liveness = LivenessCheck::new(&system, &mut eye, &Options::SAFE, &mut on);
        liveness.runs.violating_run(&promise, Keeping::Always)
    };
    assert_eq!(violating_run(true), None);
    let found = violating_run(false).expect("nobody has to count");
    assert_eq!((found.choices.len(), found.repeated), (2, 0));
}

/// The verdict does not say more than this about a counterexample.
#[test]
fn counterexamples_with_actions_can_be_taken() {
    let model = tickers(2, 3, Network { duplicate: 1, ..Network::RELIABLE });
    let system = System::new(model).unwrap();
    let late = Invariant::new("nobody is done", |state: &State<Ticker>| {
        state.processes().all(|(_, own)| own.count < own.most)
    });
    let report = explore(&system, &[late], &Options::SAFE, &mut on).unwrap();
    let Verdict::Violated(Counterexample { choices, is_shortest: true, .. }) = report.verdict
    else {
        panic!("{:?}", report.verdict)
    };
    let mut state = system.initial().clone();
    for choice in &choices {
        state = system.take_choice(&state, choice).expect("the choices can be made").state;
    }
    assert_eq!(choices.len(), 2);
    assert!(state.processes().any(|(_, own)| own.count == own.most));
}

#[test]
fn a_walk_has_the_actions_of_its_system() {
    super::walks::agree(&Tick::Heard(1), |network| {
        let mut model = tickers(2, 6, network);
        if let Some(ticker) = &mut model.nodes[1].1 {
            ticker.stuck_at = 4;
        }
        model
    });
}
