use std::collections::BTreeSet;
use std::ops::ControlFlow;

use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Send, Value};

use super::*;
use crate::automaton::Automaton;
use crate::ids::LabelId;
use crate::model::{Client, Delays, Failures, Links, Model, Network};
use crate::observer::{BadTransition, Monitor, MonitorState, Observer};
use crate::reduce::symmetry::Symmetry;
use crate::report::{Limit, Progress, Report, Verdict};
use crate::search::breadth_first::refinement::check_refinement;
use crate::search::breadth_first::{Options, Orders, Reduction, explore_with_observer};
use crate::tests::fixtures::{freely, overflow};

/// The number of random systems.
const SYSTEMS: u64 = 1_200;

/// The number of states of a process, of messages, and of labels.
const FEW: u64 = 3;

const SATURATION: LateRules =
    LateRules { saturation: true, idle_messages: false, transactions: false };

/// The limits of each search.
const OPTIONS: Options = Options { states_max: Some(3_000), ..Options::SAFE };

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Say {
    Word(u64),
    /// For the observer: the state before a step, and its label if it has one.
    Step(u64, Option<u32>),
}

/// A process whose steps a random number determines. Most keep its state, and repeat messages.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Repeater {
    seed: u64,
    node: u64,
    state: u64,
}

fn loc(node: u64) -> Loc {
    Loc::new(&format!("n{}", node % 2))
}

impl Repeater {
    /// Whether the process ignores some words, and sends only when its state changes. It then has
    /// finitely many runs without a limit on copies, which would rule out transactions.
    fn is_selective(&self) -> bool {
        self.seed >= SYSTEMS / 2
    }
}

impl Process for Repeater {
    type Msg = Say;

    fn step(&mut self, msg: Say, fx: &mut Effects<Say>) -> Result<(), Fault> {
        let Say::Word(word) = msg else { panic!("the observer takes the other messages") };
        let mut rng = Rng::new(self.seed * 100 + self.state * 10 + word);
        if self.is_selective() && rng.below(3) == 0 {
            return Ok(());
        }
        if rng.below(30) == 0 {
            return Err(overflow());
        }
        let label = (rng.below(2) == 0).then(|| rng.below(FEW) as u32);
        fx.send(loc(self.node), Say::Step(self.state, label));
        if self.is_selective() {
            // The state only grows, so a word that the last states ignore is idle there.
            let later = self.state.max(rng.below(FEW));
            if std::mem::replace(&mut self.state, later) == later {
                return Ok(());
            }
        } else if rng.below(3) == 0 {
            self.state = rng.below(FEW);
        }
        if rng.below(2) == 0 {
            fx.send(loc(self.node), msg);
        }
        for _ in 0..rng.below(3) {
            fx.send(loc(self.node + rng.below(2)), Say::Word(rng.below(FEW)));
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Say>) -> Result<(), Fault> {
        if (self.seed + self.state).is_multiple_of(7) {
            fx.send(loc(self.node), Say::Word(FEW));
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.seed.is_multiple_of(11) && self.state == 2
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// An observer that records the steps in which a process does not ignore its message.
struct Eye {
    rules: Monitor,
    steps: BTreeSet<(Loc, u64, Say)>,
}

impl Observer<Repeater> for Eye {
    fn label_step(&mut self, loc: Loc, msg: &Say, sends: &mut Vec<Send<Say>>) -> Vec<LabelId> {
        if sends.is_empty() {
            return Vec::new();
        }
        let Say::Step(state, label) = sends.remove(0).msg else { panic!("it comes first") };
        self.steps.insert((loc, state, msg.clone()));
        label.map(LabelId::new).into_iter().collect()
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

fn model(seed: u64, network: Network) -> Model<Repeater> {
    let words = if seed >= SYSTEMS / 2 { FEW } else { 1 };
    let first_words = |node| (0..words).map(move |word| (loc(node), Say::Word(word)));
    Model {
        nodes: (0..2).map(|node| (loc(node), Some(Repeater { seed, node, state: 0 }))).collect(),
        initial: (0..=seed % 2).flat_map(first_words).collect(),
        boot: seed.is_multiple_of(5).then_some(Say::Word(1)),
        network,
    }
}

/// A system with random failures and clients.
fn system(seed: u64, rng: &mut Rng) -> System<Repeater> {
    let copies = 1 + rng.below(4) as u32 / 3;
    let network = Network {
        copies: if seed >= SYSTEMS / 2 { u32::MAX } else { copies },
        duplicate: [0, 0, 0, 1, Network::ANY][rng.below(5) as usize],
        drop: rng.below(6) as u32 / 5,
        crash: rng.below(6) as u32 / 5,
        ..Network::RELIABLE
    };
    let cuts = (rng.below(6) == 0).then(|| [loc(0), loc(1)]).into_iter().collect();
    let requests = (0..2).map(|node| (loc(node), Say::Word(2))).collect();
    let times = [None, Some(1), Some(2)][rng.below(3) as usize];
    let clients = (rng.below(4) == 0).then_some(Client { requests, times });
    let system = System::new(model(seed, network)).unwrap();
    let system = system.with_failures(Failures { cuts, ..Failures::default() });
    system.with_clients(clients.into_iter().collect()).unwrap()
}

/// A monitor for a sequence of random labels, which other labels can interrupt.
fn sequence(rng: &mut Rng) -> Monitor {
    let mut label = || LabelId::new(rng.below(FEW + 1) as u32);
    let mark =
        |mark: usize| MonitorState::new(mark.checked_sub(1), [label()].into(), [label()].into());
    let mut rules = Monitor::new((0..3).map(mark).collect());
    rules.add_bad_transition(BadTransition { after: Some(2), at: label() });
    rules
}

/// A monitor for a random automaton that refuses few steps.
fn automaton(rng: &mut Rng) -> Monitor {
    let mut refined = Automaton::default();
    for _ in 0..FEW {
        let step = |step| (rng.below(8) > 0).then(|| (step, rng.below(FEW) as u32));
        refined.push_state((0..FEW as u32).filter_map(step));
    }
    let mut rules = Monitor::for_refinement(refined);
    for label in 0..FEW as u32 {
        _ = rules.add_refinement_label(vec![Some(label)]);
    }
    rules
}

/// Prepares some late reductions for a system, if they are sound there.
fn late(system: &System<Repeater>, wanted: LateRules, states_min: u64) -> Option<LateReductions> {
    LateReductions::new(system, &OPTIONS, wanted, LateBudget { states_min, discarded_percent: 400 })
}

/// Searches until the reductions are right. With late reductions, it also uses symmetry if the
/// network allows two copies or more.
fn search(
    system: &System<Repeater>,
    eye: &mut Eye,
    has_stages: bool,
    mut late: Option<&mut LateReductions>,
) -> Report<Say> {
    let null_observer = &mut Eye { rules: Monitor::default(), steps: BTreeSet::new() };
    let has_symmetry = late.is_some() && system.network.copies >= 2;
    let mut symmetry =
        has_symmetry.then(|| Symmetry::new(system, None, null_observer, &mut freely));
    loop {
        let orders = late.as_deref_mut().map_or(Orders::All, Orders::Late);
        let reduction = Reduction { quotient: None, symmetry: symmetry.as_mut(), orders };
        let on = &mut |_: &Progress| ControlFlow::Continue(());
        let search = if has_stages { check_refinement } else { explore_with_observer };
        eye.steps.clear();
        let report = search(system, eye, reduction, &OPTIONS, on).unwrap();
        if report.verdict != Verdict::Incomplete(Limit::Misled) {
            return report;
        }
    }
}

#[test]
fn verdicts_and_steps_are_those_of_a_search_without_them() {
    let mut held = 0;
    let mut violated = 0;
    let mut corrected = 0;
    for seed in 0..SYSTEMS {
        let rng = &mut Rng::new(seed);
        let system = system(seed, rng);
        let has_stages = rng.below(2) == 0;
        let rules = if has_stages { automaton(rng) } else { sequence(rng) };
        let mut plain = Eye { rules: rules.clone(), steps: BTreeSet::new() };
        let mut reduced = Eye { rules, steps: BTreeSet::new() };
        let states_min = 5 * rng.below(2);
        let wanted = LateRules {
            saturation: true,
            idle_messages: rng.below(3) > 0,
            transactions: rng.below(3) > 0,
        };
        let mut late = late(&system, wanted, states_min).unwrap();
        let all = search(&system, &mut plain, has_stages, None);
        let some = search(&system, &mut reduced, has_stages, Some(&mut late));
        corrected += u64::from(late.states_needed() > 0);
        match (all.verdict, some.verdict) {
            (Verdict::Incomplete(_), Verdict::Verified) => {
                assert!(plain.steps.is_subset(&reduced.steps), "system {seed}");
            }
            (Verdict::Incomplete(_) | Verdict::Unshown(..), _) => {}
            (Verdict::Verified, Verdict::Verified) => {
                held += u64::from(late.has_saturated());
                assert_eq!(plain.steps, reduced.steps, "system {seed}");
                assert_eq!(all.coverage.faults > 0, some.coverage.faults > 0, "system {seed}");
                // If delivered messages stay in flight, then dropping one leads to a further state.
                let may_grow = wanted.idle_messages && system.network.duplicate == Network::ANY;
                assert!(may_grow || some.coverage.states <= all.coverage.states, "system {seed}");
            }
            (Verdict::Violated(least), Verdict::Violated(run)) if run.is_shortest => {
                violated += u64::from(late.has_saturated());
                assert_eq!(least.choices.len(), run.choices.len(), "system {seed}");
            }
            (Verdict::Violated(least), Verdict::Violated(run)) => {
                violated += 1;
                assert!(least.choices.len() <= run.choices.len(), "system {seed}");
                let mut state = system.initial().clone();
                for choice in &run.choices {
                    state = system.take_choice(&state, choice).expect("it can happen there").state;
                }
            }
            (expected, verdict) => panic!("system {seed}: {verdict:?} instead of {expected:?}"),
        }
    }
    assert!(held > 400 && violated > 60, "{held} held, {violated} violated");
    assert!(corrected > 50, "only {corrected} searches have dropped a needed message");
}

#[test]
fn they_are_given_up_if_messages_pile_up() {
    let network = Network { copies: 100_000, ..Network::RELIABLE };
    let mut given_up = 0;
    for seed in 0..20 {
        let system = System::new(model(seed, network)).unwrap();
        let rules = automaton(&mut Rng::new(seed));
        let eye = &mut Eye { rules, steps: BTreeSet::new() };
        let mut late = late(&system, SATURATION, 0).unwrap();
        let some = search(&system, eye, true, Some(&mut late));
        if !late.active_rules().saturation {
            let all = search(&system, eye, true, None);
            given_up += u64::from(matches!(all.verdict, Verdict::Violated(_)));
            assert_eq!(some.verdict, all.verdict, "system {seed}");
        }
    }
    assert!(given_up > 0);
}

#[test]
fn saturation_is_off_where_a_further_message_can_prevent_something() {
    let bounded = Network { copies: 1, ..Network::RELIABLE };
    let is_on =
        |network, depth_max| allows_saturation(&System::new(model(0, network)).unwrap(), depth_max);
    assert!(is_on(bounded, None));
    assert!(!is_on(bounded, Some(10)));
    assert!(!is_on(Network { links: Links::Fifo, ..bounded }, None));
    assert!(!is_on(Network { delays: Delays::Timed, ..bounded }, None));
    assert!(!is_on(Network { expects: true, ..bounded }, None));
}
