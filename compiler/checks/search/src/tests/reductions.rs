//! Reductions do not change results.
//!
//! Searches random systems with each set of reductions. The verdicts must be those of a search
//! without reductions, and so must be the length of the counterexamples among systems with the same
//! violations.

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::Arc;

use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process, Send, Value};

use crate::automaton::Automaton;
use crate::ids::LabelId;
use crate::lies::{Lie, Lies};
use crate::model::{Delays, Links, Model, Network};
use crate::observer::Visibility;
use crate::observer::{BadTransition, Monitor, MonitorState, Observer};
use crate::reduce::ample::Ample;
use crate::reduce::bisimulation::Bisimulation;
use crate::reduce::precedence;
use crate::reduce::reachability::LocalReachability;
use crate::reduce::symmetry::Symmetry;
use crate::report::{Counterexample, Limit, Progress, Report, Verdict, Violation};
use crate::search::breadth_first::refinement::check_refinement;
use crate::search::breadth_first::{Options, Orders, Reduction, explore_with_observer};
use crate::search::late::{LateBudget, LateReductions, LateRules};
use crate::system::System;
use crate::tests::fixtures::{freely, overflow};

/// The number of systems searched.
const SYSTEMS: u64 = 500;

/// The number of states that a system may have, so that the tests take little time.
const STATES_MAX: u64 = 4_000;

/// The number of distinct labels.
const LABELS: u64 = 4;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Say {
    /// One of a few messages, which leads to at most the given number of others.
    Word(u64, u64),
    /// An action.
    Act(u64),
    /// A label, for the observer.
    LabelRules(u32),
}

/// A process of a few states whose behaviour a random number determines.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Random {
    seed: u64,
    node: u64,
    /// Whether all nodes behave alike.
    alike: bool,
    state: u64,
    /// How many more actions it can take.
    acts: u64,
    /// Stored but never read.
    last: u64,
    halted: bool,
}

fn loc(node: u64) -> Loc {
    Loc::new(&format!("n{node}"))
}

impl Random {
    /// The random numbers that determine what it does in its state with that word.
    fn rng(&self, word: u64) -> Rng {
        let own = if self.alike { 0 } else { self.node };
        let place = (own * 8 + self.state) * 8 + word;
        Rng::new(self.seed.wrapping_mul(1_000_003).wrapping_add(place))
    }
}

impl Process for Random {
    type Msg = Say;

    fn step(&mut self, msg: Say, fx: &mut Effects<Say>) -> Result<(), Fault> {
        let (word, left) = match msg {
            Say::Word(word, left) => (word, left),
            Say::Act(action) => {
                self.acts -= 1;
                (action, 1)
            }
            Say::LabelRules(_) => return Ok(()),
        };
        let mut rng = self.rng(word);
        self.last = word;
        if rng.below(3) == 0 {
            // It ignores that.
            return Ok(());
        }
        if rng.below(2) == 0 {
            self.state = rng.below(3);
        }
        for _ in 0..rng.below(3).min(left) {
            let delay_ms = rng.below(6) / 4 * 10;
            let to = loc((self.node + rng.below(3)) % 3);
            fx.send_after(delay_ms, to, Say::Word(rng.below(3), left - 1));
        }
        if rng.below(2) == 0 {
            fx.send(loc(self.node), Say::LabelRules(rng.below(LABELS) as u32));
        }
        self.halted = rng.below(12) == 0;
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Say>) -> Result<(), Fault> {
        let mut rng = self.rng(7);
        if self.acts > 0 && rng.below(16) == 0 {
            return Err(overflow());
        }
        for action in 3..6 {
            if self.acts > 0 && rng.below(2) == 0 {
                fx.send(loc(self.node), Say::Act(action));
            }
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.halted
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

/// An observer that sees what processes report, with the node of each.
#[derive(Default)]
struct Eye {
    rules: Monitor,
    seen: BTreeSet<LabelId>,
}

impl Observer<Random> for Eye {
    fn label_step(&mut self, loc: Loc, _: &Say, sends: &mut Vec<Send<Say>>) -> Vec<LabelId> {
        let node = (0..3).find(|node| self::loc(*node) == loc).expect("there are three") as u32;
        let seen = sends.extract_if(.., |send| matches!(send.msg, Say::LabelRules(_)));
        let label = |send: Send<Say>| match send.msg {
            Say::LabelRules(label) => LabelId::new(node * LABELS as u32 + label),
            Say::Word(..) | Say::Act(_) => unreachable!("only labels are taken out"),
        };
        let labels: Vec<LabelId> = seen.map(label).collect();
        self.seen.extend(&labels);
        labels
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

fn system(seed: u64, rng: &mut Rng) -> System<Random> {
    let alike = rng.below(2) == 0;
    let acts = u64::from(seed.is_multiple_of(6));
    let node = |node| Random { seed, node, alike, state: 0, acts, last: 0, halted: false };
    let initial = if alike && rng.below(2) == 0 {
        let word = Say::Word(rng.below(3), 1);
        (0..3).map(|node| (loc(node), word.clone())).collect()
    } else {
        let posts = (0..1 + rng.below(3)).map(|_| {
            let word = Say::Word(rng.below(3), 1 + rng.below(2));
            (loc(rng.below(3)), word)
        });
        posts.collect()
    };
    let links = if seed.is_multiple_of(2) { Links::Unordered } else { Links::Fifo };
    let delays = if seed % 8 < 6 { Delays::Any } else { Delays::Timed };
    let duplicate = match rng.below(4) as u32 / 3 {
        1 if seed % 5 < 2 && delays == Delays::Any => Network::ANY,
        duplicate => duplicate,
    };
    let network = Network { links, delays, duplicate, ..Network::RELIABLE };
    let drop = if network.waits() { rng.below(4) as u32 / 3 } else { 0 };
    System::new(Model {
        nodes: (0..3).map(|own| (loc(own), Some(node(own)))).collect(),
        initial,
        boot: (rng.below(2) == 0).then_some(Say::Word(0, 1)),
        network: Network { drop, ..network },
    })
    .expect("the nodes are different, and messages go to them")
}

/// The labels that occur in some run of a system, in a random order; none if the system is large.
fn labels(system: &System<Random>, rng: &mut Rng) -> Vec<LabelId> {
    labels_of_few(system, rng, STATES_MAX)
}

/// The same for a system of at most so many states.
fn labels_of_few(system: &System<Random>, rng: &mut Rng, states_max: u64) -> Vec<LabelId> {
    let mut eye = Eye::default();
    let nothing = Reduction::NONE;
    let few = Options { states_max: Some(states_max), ..Options::SAFE };
    let report =
        explore_with_observer(system, &mut eye, nothing, &few, &mut |_| ControlFlow::Continue(()));
    if report.expect("processes do the same again").verdict != Verdict::Verified {
        return Vec::new();
    }
    let mut labels: Vec<LabelId> = eye.seen.into_iter().collect();
    for at in 1..labels.len() {
        labels.swap(at, rng.below(at as u64 + 1) as usize);
    }
    labels
}

/// A monitor for pairs of labels that must not both occur, in any order.
fn rules(pairs: &[(LabelId, LabelId)]) -> Monitor {
    let mark = |at| MonitorState::new(None, [at].into(), BTreeSet::new());
    let marks = pairs.iter().flat_map(|(one, other)| [mark(*one), mark(*other)]);
    let mut rules = Monitor::new(marks.collect());
    for (at, (one, other)) in pairs.iter().enumerate() {
        rules.add_bad_transition(BadTransition { after: Some(2 * at), at: *other });
        rules.add_bad_transition(BadTransition { after: Some(2 * at + 1), at: *one });
    }
    rules
}

/// The same pair at all nodes.
fn everywhere(one: LabelId, other: LabelId) -> Vec<(LabelId, LabelId)> {
    let turned = |label: LabelId, by| {
        LabelId::new((label.number() + by * LABELS as u32) % (3 * LABELS as u32))
    };
    (0..3).map(|by| (turned(one, by), turned(other, by))).collect()
}

/// Searches until the reduction is right, and with all orders for the run to a violation.
fn search(system: &System<Random>, rules: Monitor, mut reduction: Reduction<'_, Random>) -> Told {
    let mut eye = Eye { rules, seen: BTreeSet::new() };
    let Report { verdict, coverage } = loop {
        let orders = match &mut reduction.orders {
            Orders::Reduced(ample) => Orders::Reduced(ample.as_deref_mut()),
            Orders::Late(late) => Orders::Late(late),
            Orders::All => Orders::All,
        };
        let symmetry = reduction.symmetry.as_deref_mut();
        let own = Reduction { quotient: reduction.quotient, symmetry, orders };
        let on = &mut |_: &Progress| ControlFlow::Continue(());
        let report = explore_with_observer(system, &mut eye, own, &Options::SAFE, on);
        let report = report.expect("processes do the same again");
        match report.verdict {
            Verdict::Incomplete(Limit::Misled) => {}
            Verdict::Unshown(_, Limit::Reduced)
            | Verdict::Violated(Counterexample { is_shortest: false, .. }) => {
                reduction.orders = Orders::All;
            }
            _ => break report,
        }
    };
    let found = match verdict {
        Verdict::Verified => None,
        Verdict::Violated(Counterexample {
            violation: Violation::BadTransition(bad_transition),
            choices,
            is_shortest: true,
        }) => Some((bad_transition, choices.len())),
        verdict => panic!("{verdict:?}"),
    };
    (found, coverage.states)
}

/// The violation with the length of its run, if there is one, and the number of visited states.
type Told = (Option<(BadTransition, usize)>, u64);

/// The smallest number of steps to a bad transition.
fn least(
    system: &System<Random>,
    bad_transition: BadTransition,
    marks: &Monitor,
) -> Option<(BadTransition, usize)> {
    let mut rules = Monitor::new(marks.marks().to_vec());
    rules.add_bad_transition(bad_transition);
    search(system, rules, Reduction::NONE).0
}

#[test]
fn every_set_of_reductions_gives_the_same_verdicts() {
    let mut violated = 0;
    let mut states = [0; 8];
    for seed in 0..SYSTEMS {
        let mut rng = Rng::new(seed);
        let system = system(seed, &mut rng);
        let labels = labels(&system, &mut rng);
        let [one, other, ..] = labels[..] else { continue };
        let pairs = if rng.below(2) == 0 { everywhere(one, other) } else { vec![(one, other)] };
        let reachabilities = [
            LocalReachability::new(&system, &mut Eye::default(), 4_000, &mut freely),
            LocalReachability::explore(&system, &mut Eye::default(), 4_000, true, 1, &mut freely)
                .ok(),
        ];
        let nothing = || Reduction::NONE;
        let (expected, all) = search(&system, rules(&pairs), nothing());
        violated += u64::from(expected.is_some());
        states[0] += all;
        for reachability in reachabilities.into_iter().flatten().map(Rc::new) {
            let matters = |label| pairs.iter().any(|(one, other)| label == *one || label == *other);
            let order = |label| if matters(label) { Visibility::Free } else { Visibility::Unseen };
            let visibility: Vec<Visibility> =
                (0..3 * LABELS as u32).map(|label| order(LabelId::new(label))).collect();
            let quotient = Rc::new(Bisimulation::new(&reachability, &visibility));
            for (set, states) in states.iter_mut().enumerate().skip(1) {
                let quotient = (set & 2 == 2).then_some(&quotient);
                let ample = Ample::new(&reachability, quotient.cloned(), visibility.clone());
                let mut ample = if set & 1 == 1 { ample } else { None };
                let quotient = quotient.map(Rc::as_ref);
                let mut symmetry = (set & 4 == 4)
                    .then(|| Symmetry::new(&system, quotient, &mut Eye::default(), &mut freely));
                let orders = Orders::Reduced(ample.as_mut());
                let reduction = Reduction { quotient, symmetry: symmetry.as_mut(), orders };
                let (found, some) = search(&system, rules(&pairs), reduction);
                let expected = match found {
                    Some((bad_transition, _)) => least(&system, bad_transition, &rules(&pairs)),
                    None => expected,
                };
                assert_eq!(found, expected, "system {seed} with reductions {set:b}");
                if expected.is_none() {
                    assert!(some <= all, "system {seed} with reductions {set:b}");
                }
                *states += some;
            }
        }
    }
    assert!(violated > SYSTEMS / 20, "{violated} are violated");
    let (without, with) = states.split_at(4);
    // Counts both local analyses.
    let mut fewer = without.iter().zip(with).skip(1).map(|(own, less)| less < own);
    assert!(fewer.all(|is_less| is_less), "{violated} violated, {states:?} states");
}

#[test]
fn what_has_always_happened_before_has_in_every_run() {
    let mut excused = 0;
    for seed in 0..SYSTEMS {
        let mut rng = Rng::new(seed);
        let system = system(seed, &mut rng);
        let reachability =
            LocalReachability::explore(&system, &mut Eye::default(), 4_000, true, 1, &mut freely)
                .ok();
        let Some(reachability) = reachability else { continue };
        let labels = labels(&system, &mut rng);
        let Some((label, excuses)) = labels.split_first() else { continue };
        let label = *label;
        let excuses = excuses.iter().copied().take(4).collect();
        if precedence::always_preceded(&reachability, &[(label, &excuses)]).is_empty() {
            continue;
        }
        let innocent = MonitorState::new(None, BTreeSet::new(), excuses);
        let mut rules = Monitor::new(vec![innocent]);
        rules.add_bad_transition(BadTransition { after: Some(0), at: label });
        let nothing = Reduction::NONE;
        let (found, _) = search(&system, rules, nothing);
        assert_eq!(found, None, "system {seed}");
        excused += 1;
    }
    assert!(excused > 20, "{excused}");
}

/// The same system with a liar, who can send some words to some nodes, perhaps only after somebody
/// has sent that word.
fn with_liar(system: System<Random>, rng: &mut Rng) -> Option<System<Random>> {
    let mut lies = Vec::new();
    for (node, word) in (0..3).flat_map(|node| (0..3).map(move |word| (node, word))) {
        let msg = Say::Word(word, rng.below(2));
        let needs = if rng.below(2) == 0 { vec![word as u32] } else { vec![] };
        if rng.below(2) == 0 {
            let lie = Lie { by: Loc::new("liar"), to: loc(node), msg };
            lies.push((lie, needs.into_iter().collect()));
        }
    }
    let learns = |msg: &Say| match msg {
        Say::Word(word, _) => vec![*word as u32],
        Say::Act(_) | Say::LabelRules(_) => vec![],
    };
    system.with_lies(Lies::new(lies, Arc::new(learns))).ok()
}

/// A monitor for labels that must not occur one after the other, unless something comes between.
fn sequence(labels: &[LabelId], rng: &mut Rng) -> Option<Monitor> {
    let (last, marks) = labels.get(..1 + rng.below(3) as usize)?.split_last()?;
    let until: BTreeSet<LabelId> =
        labels.iter().skip(3).take(rng.below(2) as usize).copied().collect();
    let mark = |(at, own): (usize, &LabelId)| {
        let after = at.checked_sub(1);
        MonitorState::new(after, [*own].into(), until.clone())
    };
    let mut rules = Monitor::new(marks.iter().enumerate().map(mark).collect());
    rules.add_bad_transition(BadTransition { after: marks.len().checked_sub(1), at: *last });
    Some(rules)
}

#[test]
fn transactions_hide_no_violation() {
    let mut violated = 0;
    let mut held = 0;
    let mut states = [0; 2];
    for seed in 0..2 * SYSTEMS {
        let mut rng = Rng::new(seed);
        let system = system(seed, &mut rng);
        let Some(system) = with_liar(system, &mut rng) else { continue };
        let Some(rules) = sequence(&labels_of_few(&system, &mut rng, 500), &mut rng) else {
            continue;
        };
        let (expected, all) = search(&system, rules.clone(), Reduction::NONE);
        let mut eye = Eye { rules, seen: BTreeSet::new() };
        let on = &mut |_: &Progress| ControlFlow::Continue(());
        let Some(mut late) = transactions(&system) else { continue };
        let reduction = Reduction { orders: Orders::Late(&mut late), ..Reduction::NONE };
        let report = explore_with_observer(&system, &mut eye, reduction, &Options::SAFE, on);
        let report = report.expect("processes do the same again");
        let choices = match (report.verdict, expected) {
            (Verdict::Verified, None) => {
                let some = report.coverage.states;
                held += 1;
                states = [states[0] + all, states[1] + some];
                assert!(some <= all, "system {seed}: {some} instead of {all}");
                continue;
            }
            (Verdict::Violated(Counterexample { choices, .. }), Some((_, least))) => {
                assert!(choices.len() >= least, "system {seed}");
                choices
            }
            (verdict, expected) => panic!("system {seed}: {verdict:?} instead of {expected:?}"),
        };
        violated += 1;
        // The run is one of the system. On links, labels would delay messages here.
        if system.network().links == Links::Fifo {
            continue;
        }
        let mut state = system.initial().clone();
        for choice in &choices {
            state = system.take_choice(&state, choice).expect("it can happen there").state;
        }
    }
    assert!(violated > 50 && held > 30, "{violated} violated, {held} held");
    assert!(2 * states[1] < states[0], "{states:?}");
}

/// Returns the late reductions of a search with liars, unless the network allows no transactions.
fn transactions(system: &System<Random>) -> Option<LateReductions> {
    let wanted = LateRules { transactions: true, ..LateRules::default() };
    let budget = LateBudget { states_min: 0, discarded_percent: 0 };
    LateReductions::new(system, &Options::SAFE, wanted, budget)
}

/// A monitor for a random specification of three states, in which most labels are steps.
fn refining(rng: &mut Rng) -> Monitor {
    let mut refined = Automaton::default();
    for _ in 0..3 {
        let step = |step| (rng.below(12) > 0).then(|| (step, rng.below(3) as u32));
        refined.push_state((0..3 * LABELS as u32).filter_map(step));
    }
    let mut rules = Monitor::for_refinement(refined);
    for label in 0..3 * LABELS as u32 {
        rules.add_refinement_label(if rng.below(4) == 0 { vec![] } else { vec![Some(label)] });
    }
    rules
}

#[test]
fn transactions_hide_no_refused_step() {
    let mut refused = 0;
    let mut refined = 0;
    let mut states = [0; 2];
    for seed in 0..2 * SYSTEMS {
        let mut rng = Rng::new(seed);
        let system = system(seed, &mut rng);
        let Some(system) = with_liar(system, &mut rng) else { continue };
        if labels_of_few(&system, &mut rng, 500).is_empty() {
            continue;
        }
        let rules = refining(&mut rng);
        let search = |has_transactions| {
            let mut eye = Eye { rules: rules.clone(), seen: BTreeSet::new() };
            let on = &mut |_: &Progress| ControlFlow::Continue(());
            let mut late = if has_transactions { transactions(&system) } else { None };
            let orders = late.as_mut().map_or(Orders::All, Orders::Late);
            let reduction = Reduction { orders, ..Reduction::NONE };
            let report = check_refinement(&system, &mut eye, reduction, &Options::SAFE, on);
            report.expect("processes do the same again")
        };
        let all = search(false);
        let some = search(true);
        match (all.verdict, some.verdict) {
            (Verdict::Verified, Verdict::Verified) => {
                refined += 1;
                states = [states[0] + all.coverage.states, states[1] + some.coverage.states];
            }
            (Verdict::Violated(least), Verdict::Violated(run)) => {
                refused += 1;
                assert!(run.choices.len() >= least.choices.len(), "system {seed}");
                let mut state = system.initial().clone();
                if system.network().links != Links::Fifo {
                    for choice in &run.choices {
                        state =
                            system.take_choice(&state, choice).expect("it can happen there").state;
                    }
                }
            }
            (expected, verdict) => panic!("system {seed}: {verdict:?} instead of {expected:?}"),
        }
    }
    assert!(refused > 50 && refined > 30, "{refused} refused, {refined} refined");
    assert!(states[1] < states[0], "{states:?}");
}
