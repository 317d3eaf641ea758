//! Symmetry with liars: the visited states stand for exactly those of a plain search, also if the
//! lies, their facts or the processes are only almost symmetric.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process, Value};

use crate::lies::{Fact, Lie, Lies, Permutation, Renaming};
use crate::model::{Model, Network, Outputs};
use crate::observer::{Monitor, NullObserver};
use crate::property::Invariant;
use crate::reduce::symmetry::Symmetry;
use crate::report::{Limit, Progress};
use crate::search::breadth_first::{End, Options, Search};
use crate::state::State;
use crate::system::System;
use crate::tests::fixtures::freely;

/// The number of the kinds of votes.
const KINDS: u32 = 3;

/// A vote, which is also its own fact: twice its kind, plus the index of its signer.
type Vote = u32;

/// The kinds of the votes that a process has taken, each with whether the vote is its own.
type History = Vec<(u32, bool)>;

fn locs() -> [Loc; 2] {
    ["a", "b"].map(Loc::new)
}

/// One of two processes that take two votes, and answer some.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Voter {
    index: u32,
    seed: u64,
    /// Whether it withholds the votes that only liars would hear.
    is_discreet: bool,
    history: History,
}

impl Process for Voter {
    type Msg = Vote;

    fn step(&mut self, vote: Vote, fx: &mut Effects<Vote>) -> Result<(), Fault> {
        if self.history.len() == 2 {
            return Ok(());
        }
        self.history.push((vote / 2, vote % 2 == self.index));
        let digits = self.history.iter().map(|(kind, is_own)| 2 * kind + u32::from(*is_own));
        let rng = &mut Rng::new(digits.fold(self.seed, |seed, digit| 7 * seed + u64::from(digit)));
        let answer = 2 * rng.below(KINDS.into()) as u32 + self.index;
        match rng.below(4) {
            0 => fx.send(locs()[1 - self.index as usize], answer),
            1 | 2 if !self.is_discreet => fx.send(Loc::new("liar"), answer),
            _ => {}
        }
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

struct SignerRenaming;

impl Renaming<Vote> for SignerRenaming {
    fn message(&self, vote: &Vote, permutation: &Permutation) -> Vote {
        vote ^ u32::from(permutation.iter().any(|(loc, image)| loc != image))
    }

    fn facts(&self, permutation: &Permutation) -> Option<BTreeMap<Fact, Fact>> {
        Some((0..2 * KINDS).map(|vote| (vote, self.message(&vote, permutation))).collect())
    }
}

/// A system in which liars can forge votes of the first kind. Half of them have one asymmetry.
fn system(seed: u64) -> System<Voter> {
    let rng = &mut Rng::new(seed);
    let asymmetry = rng.below(8);
    let voter = |(loc, index)| {
        let is_discreet = asymmetry == 0 && index == 0;
        (loc, Some(Voter { index, seed, is_discreet, history: Vec::new() }))
    };
    let lies_to = |to| {
        let lie = move |msg| Lie { by: Loc::new("liar"), to, msg };
        (0..2 * KINDS)
            .map(move |vote| (lie(vote), (vote >= 2).then_some(vote).into_iter().collect()))
    };
    let mut lies: Vec<(_, BTreeSet<Fact>)> = locs().into_iter().flat_map(lies_to).collect();
    let mut initial = Vec::new();
    let odd = rng.below(lies.len() as u64) as usize;
    match asymmetry {
        1 => drop(lies.remove(odd)),
        2 => lies[odd].1 = [rng.below((2 * KINDS).into()) as Fact].into(),
        3 => initial.push((locs()[0], 2)),
        4 => initial.extend(locs().into_iter().zip([2, 3])),
        _ => {}
    }
    let count = if rng.below(3) == 0 { 3 } else { Network::ANY };
    let network = Network { lies: count, ..Network::RELIABLE };
    let nodes = locs().into_iter().zip(0..).map(voter).collect();
    let model = Model { nodes, initial, boot: None, network, outputs: Outputs::Forgotten };
    let lies = Lies::new(lies, Arc::new(|vote| vec![*vote])).renamed_by(SignerRenaming);
    System::new(model).unwrap().with_lies(lies).unwrap()
}

/// The pairs of histories that the visited states stand for, and the number of these states.
fn search(
    system: &System<Voter>,
    mut symmetry: Option<Symmetry<Voter>>,
) -> (BTreeSet<Vec<History>>, u64) {
    let observer = &mut NullObserver(Monitor::default());
    let options = Options::SAFE;
    loop {
        let found = Rc::new(RefCell::new(BTreeSet::<Vec<History>>::new()));
        let collected = Rc::clone(&found);
        let collect = [Invariant::new("collects", move |state: &State<Voter>| {
            let histories = state.processes().map(|(_, voter)| voter.history.clone());
            collected.borrow_mut().insert(histories.collect());
            true
        })];
        let go_on = &mut |_: &Progress| ControlFlow::Continue(());
        let mut search = Search::new(system, None, &collect, &options, observer, go_on);
        search.reduce(None, symmetry.as_mut());
        if let ControlFlow::Break(end) = search.run() {
            assert!(matches!(end, End::Limit(Limit::Misled)));
            continue;
        }
        let mut found = found.take();
        if search.symmetry.is_some() {
            found.extend(found.clone().into_iter().map(|pair| pair.into_iter().rev().collect()));
        }
        return (found, search.visited.len());
    }
}

#[test]
fn symmetry_keeps_the_histories_that_liars_can_cause() {
    let mut reduced = 0;
    for seed in 0..100 {
        let system = system(seed);
        let (expected, all) = search(&system, None);
        let observer = &mut NullObserver(Monitor::default());
        let symmetry = Symmetry::new(&system, None, observer, &mut freely);
        let (found, some) = search(&system, Some(symmetry));
        let different: Vec<_> = found.symmetric_difference(&expected).collect();
        assert!(different.is_empty(), "system {seed}: {different:?}");
        reduced += u32::from(3 * some < 2 * all);
    }
    assert!((30..70).contains(&reduced), "{reduced}");
}
