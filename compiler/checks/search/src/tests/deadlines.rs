//! Deadlines: searches and walks have exactly the runs of the transition system, on random tables.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use evc_runtime::rng::Rng;
use evc_runtime::sim::Recovery;
use evc_runtime::{Effects, Fault, FaultKind, Loc, Process, Site, Value};

use crate::model::{Model, Network};
use crate::property::{Faults, Invariant};
use crate::search::breadth_first::{Options, explore};
use crate::state::State;
use crate::system::System;
use crate::tests::walks;
use crate::timing::Deadlines;

/// Messages are numbers. These are the actions; the first two are deadlines.
const ACTIONS: [u64; 4] = [0, 1, 2, 3];
const POKE: u64 = 4;

/// A process whose offers, sends and faults are random functions of its history, which is short.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Table {
    own: Loc,
    peer: Loc,
    seed: u64,
    history: Vec<u64>,
}

impl Table {
    fn rng(&self) -> Rng {
        Rng::new(self.history.iter().fold(self.seed, |seed, msg| seed * 7 + msg + 1))
    }
}

impl Process for Table {
    type Msg = u64;

    fn step(&mut self, msg: u64, fx: &mut Effects<u64>) -> Result<(), Fault> {
        if self.rng().below(30) == msg {
            return Err(Fault::new(FaultKind::Raised("drawn".to_owned()), Site::UNKNOWN));
        }
        if self.history.len() < 3 {
            self.history.push(msg);
            if self.rng().below(2) == 0 {
                fx.send(self.peer, POKE);
            }
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<u64>) -> Result<(), Fault> {
        let rng = &mut self.rng();
        if self.history.len() < 3 {
            for action in ACTIONS {
                if rng.below(5) < 2 {
                    fx.send_after([10, 20, 11, 30][action as usize], self.own, action);
                }
            }
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn system(seed: u64, has_rule: bool) -> System<Table> {
    let rng = &mut Rng::new(seed);
    let [a, b] = ["a", "b"].map(Loc::new);
    let mut node =
        |own, peer| (own, Some(Table { own, peer, seed: rng.below(1000), history: Vec::new() }));
    let nodes = vec![node(a, b), node(b, a)];
    let network = Network {
        crash: rng.below(2) as u32,
        recovery: [Recovery::Fresh, Recovery::Kept][rng.below(2) as usize],
        drift: has_rule.then(|| [0, 10, 60][rng.below(3) as usize]),
        ..Network::RELIABLE
    };
    let initial = vec![(a, POKE), (b, POKE)];
    let model = Model { nodes, initial, boot: None, network };
    let deadlines = Deadlines { is_deadline: Arc::new(|action| *action < 2), takeover: None };
    System::new(model).unwrap().with_deadlines(deadlines)
}

type Histories = BTreeSet<Vec<Vec<u64>>>;

fn histories(state: &State<Table>) -> Vec<Vec<u64>> {
    state.processes().map(|(_, table)| table.history.clone()).collect()
}

/// The histories in the states that the public choices reach.
fn reached(system: &System<Table>) -> Histories {
    let mut seen = BTreeSet::from([system.initial().clone()]);
    let mut left = vec![system.initial().clone()];
    while let Some(state) = left.pop() {
        for choice in system.choices(&state) {
            let next = system.take_choice(&state, &choice).unwrap().state;
            left.extend(seen.insert(next.clone()).then_some(next));
        }
    }
    seen.iter().map(histories).collect()
}

fn searched(system: &System<Table>) -> Histories {
    let found = Rc::new(RefCell::new(Histories::new()));
    let collected = Rc::clone(&found);
    let collect = Invariant::new("collects", move |state: &State<Table>| {
        collected.borrow_mut().insert(histories(state));
        true
    });
    let options = Options { faults: Faults::Allowed, ..Options::SAFE };
    explore(system, &[collect], &options, &mut |_| ControlFlow::Continue(())).unwrap();
    found.take()
}

#[test]
fn a_search_reaches_the_states_of_the_system() {
    compare_states(24);
}

#[test]
#[ignore = "long"]
fn a_search_reaches_the_states_of_the_system_for_long() {
    compare_states(60);
}

fn compare_states(systems: u64) {
    let mut restricted = 0;
    for seed in 0..systems {
        let with_rule = system(seed, true);
        let expected = reached(&with_rule);
        assert_eq!(searched(&with_rule), expected, "seed {seed}");
        restricted += u64::from(expected != searched(&system(seed, false)));
    }
    assert!(restricted >= systems / 6, "{restricted}");
}

#[test]
fn a_walk_has_the_choices_of_the_system() {
    for seed in 0..600 {
        walks::follow(&system(seed, true), seed, &mut Rng::new(seed));
    }
}
