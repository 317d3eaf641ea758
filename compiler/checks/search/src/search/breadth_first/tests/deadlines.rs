//! Reductions with deadlines: each set of them reaches the same histories as a plain search.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process, Send, Value};

use crate::ids::LabelId;
use crate::model::{Model, Network};
use crate::observer::{Monitor, Observer, Visibility};
use crate::property::{Faults, Invariant};
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::reachability::LocalReachability;
use crate::reduce::symmetry::Symmetry;
use crate::report::{Limit, Progress};
use crate::search::breadth_first::{End, Options, Orders, Search};
use crate::search::late::{LateBudget, LateReductions, LateRules};
use crate::state::State;
use crate::system::System;
use crate::tests::fixtures::{freely, overflow};
use crate::timing::Deadlines;

/// Messages are numbers. A beat is a timer that only sends a poke, and noise changes no history.
const DEADLINE: u64 = 1;
const TIMER: u64 = 2;
const BEAT: u64 = 3;
const POKE: u64 = 4;
const NOISE: u64 = 5;

/// The base in which a history has a digit for each message.
const BASE: u64 = 6;

/// The least history of three messages, which no longer grows.
const FULL: u64 = BASE * BASE;

/// One of two processes that differ at most in their paces.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Twin {
    own: Loc,
    peer: Loc,
    seed: u64,
    history: u64,
    /// Whether its timer outlasts a deadline. Noise may change that.
    is_patient: bool,
}

impl Twin {
    /// A coin that depends on the history and on a question.
    fn coin(&self, question: u64, sides: u64) -> bool {
        Rng::new((self.seed * 1000 + self.history) * 100 + question).below(sides) == 0
    }
}

impl Process for Twin {
    type Msg = u64;

    fn step(&mut self, msg: u64, fx: &mut Effects<u64>) -> Result<(), Fault> {
        if msg == DEADLINE && self.coin(10, 8) {
            return Err(overflow());
        }
        if msg != NOISE {
            fx.send(Loc::new("observer"), self.history);
        }
        match msg {
            BEAT => fx.send(self.peer, POKE),
            NOISE => self.is_patient &= self.seed.is_multiple_of(2),
            _ if self.history >= FULL => {}
            _ => {
                self.history = self.history * BASE + msg;
                if self.coin(11, 2) {
                    fx.send(self.peer, POKE);
                }
            }
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<u64>) -> Result<(), Fault> {
        let patience = if self.is_patient { 20 } else { 5 };
        for (action, pace, sides) in [(DEADLINE, 10, 2), (TIMER, patience, 2), (BEAT, 0, 8)] {
            if self.history < FULL && self.coin(action, sides) {
                fx.send_after(pace, self.own, action);
            }
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// An observer that labels steps with their histories, so that different ones are not merged.
#[derive(Default)]
struct Historian(Monitor);

impl Observer<Twin> for Historian {
    fn label_step(&mut self, _: Loc, _: &u64, sends: &mut Vec<Send<u64>>) -> Vec<LabelId> {
        let told = sends.iter().filter(|send| send.to == Loc::new("observer"));
        told.map(|send| LabelId::new(send.msg as u32)).collect()
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

fn system(seed: u64) -> System<Twin> {
    let rng = &mut Rng::new(seed);
    let [a, b] = ["a", "b"].map(Loc::new);
    let mut node =
        |own, peer| (own, Some(Twin { own, peer, seed, history: 0, is_patient: rng.below(5) > 0 }));
    let nodes = vec![node(a, b), node(b, a)];
    let crash = u32::from(rng.below(6) == 0);
    let network = Network { crash, copies: 1, drift: Some(10), ..Network::RELIABLE };
    let initial = vec![(a, POKE), (b, POKE), (a, NOISE), (b, NOISE)];
    let boot = (rng.below(4) == 0).then_some(POKE);
    let model = Model { nodes, initial, boot, network };
    let deadlines = Deadlines { is_deadline: Arc::new(|it| *it == DEADLINE), takeover: None };
    System::new(model).unwrap().with_deadlines(deadlines)
}

/// The pairs of histories that the visited states stand for, and the number of these states. The
/// bits of `set` choose merging, symmetry and saturation.
fn search(system: &System<Twin>, set: usize) -> (BTreeSet<Vec<u64>>, u64) {
    let observer = &mut Historian::default();
    let quotient = (set & 1 > 0 && system.network.crash == 0).then(|| {
        let reachability = LocalReachability::new(system, observer, 10_000, &mut freely).unwrap();
        Bisimulation::new(&reachability.into(), &[Visibility::Global; (FULL * BASE) as usize])
    });
    let quotient = quotient.as_ref();
    let mut symmetry =
        (set & 2 > 0).then(|| Symmetry::new(system, quotient, observer, &mut freely));
    let options = Options { faults: Faults::Allowed, ..Options::SAFE };
    let wanted = LateRules { saturation: set & 4 > 0, ..LateRules::default() };
    let budget = LateBudget { states_min: 0, discarded_percent: 0 };
    let mut late = LateReductions::new(system, &options, wanted, budget);
    loop {
        let found = Rc::new(RefCell::new(BTreeSet::<Vec<u64>>::new()));
        let collected = Rc::clone(&found);
        let collect = [Invariant::new("collects", move |state: &State<Twin>| {
            collected.borrow_mut().insert(state.processes().map(|(_, it)| it.history).collect());
            true
        })];
        let go_on = &mut |_: &Progress| ControlFlow::Continue(());
        let mut search = Search::new(system, quotient, &collect, &options, observer, go_on);
        search
            .enable_reductions(late.as_mut().map_or(Orders::All, Orders::Late), symmetry.as_mut());
        if let ControlFlow::Break(end) = search.run_with_restarts() {
            assert!(matches!(end, End::Limit(Limit::Misled)));
            continue;
        }
        let mut found = found.take();
        if search.symmetry.as_ref().is_some_and(|it| !it.interchangeable_locations().is_empty()) {
            found.extend(found.clone().iter().map(|pair| vec![pair[1], pair[0]]));
        }
        return (found, search.visited.len());
    }
}

#[test]
fn reductions_keep_the_histories_that_deadlines_allow() {
    compare_histories(30);
}

#[test]
#[ignore = "long"]
fn reductions_keep_the_histories_that_deadlines_allow_for_long() {
    compare_histories(60);
}

fn compare_histories(systems: u64) {
    let mut states = [0; 8];
    for seed in 0..systems {
        let system = system(seed);
        let (expected, all) = search(&system, 0);
        states[0] += all;
        for (set, states) in states.iter_mut().enumerate().skip(1) {
            let (found, some) = search(&system, set);
            let different: Vec<_> = found.symmetric_difference(&expected).collect();
            assert!(different.is_empty(), "system {seed} with reductions {set:b}: {different:?}");
            *states += some;
        }
    }
    for bit in [1, 2, 4] {
        assert!(states[bit] < states[0] && states[7] < states[7 - bit], "{states:?}");
    }
}
