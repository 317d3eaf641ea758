use evc_runtime::{Loc, Send};

use super::*;
use crate::ids::LabelId;
use crate::model::{Model, Network};
use crate::observer::{BadTransition, Monitor, MonitorState};
use crate::tests::fixtures::{Elector, Passer, Say, Token, pair, ring};

const ROUTES: [Strategy; 3] = [Strategy::Depth, Strategy::Random, Strategy::Swarm];

/// An observer that sees how many hops each token has left.
struct Hops(Monitor);

impl Observer<Passer> for Hops {
    fn label_step(&mut self, _: Loc, msg: &Token, _: &mut Vec<Send<Token>>) -> Vec<LabelId> {
        vec![LabelId::new(msg.hops as u32 + 100 * u32::from(msg.name))]
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

/// An observer for which one label after another is a bad transition.
fn after(first: u32, second: u32) -> Hops {
    let mark = MonitorState::new(None, [LabelId::new(first)].into(), BTreeSet::new());
    let mut rules = Monitor::new(vec![mark]);
    rules.add_bad_transition(BadTransition { after: Some(0), at: LabelId::new(second) });
    Hops(rules)
}

fn search(
    model: &Model<Passer>,
    observer: &mut Hops,
    strategy: Strategy,
    seed: u64,
    options: &Options,
) -> Report<Token> {
    let system = System::new(model.clone()).unwrap();
    explore_with_strategy(
        &system,
        observer,
        crate::Reduction::NONE,
        strategy,
        seed,
        options,
        &mut |_| ControlFlow::Continue(()),
    )
}

#[test]
fn every_route_comes_to_all_states() {
    let network = Network { duplicate: 1, drop: 1, ..Network::RELIABLE };
    let model = pair(None, &[(0, 3), (1, 2)], network);
    let system = System::new(model.clone()).unwrap();
    let mut on = |_: &Progress| ControlFlow::Continue(());
    let all = crate::explore(&system, &[], &Options::SAFE, &mut on).unwrap();
    for strategy in ROUTES {
        let found = search(&model, &mut Hops(Monitor::default()), strategy, 1, &Options::SAFE);
        assert_eq!(found.verdict, Verdict::Verified, "{strategy:?}");
        let counts = |own: Coverage| (own.states, own.transitions, own.quiescent, own.unexplored);
        assert_eq!(counts(found.coverage), counts(all.coverage), "{strategy:?}");
    }
}

#[test]
fn every_route_finds_what_comes_in_a_certain_order() {
    let model = pair(None, &[(0, 3), (1, 3)], Network::RELIABLE);
    for strategy in ROUTES {
        for seed in 0..5 {
            let found = search(&model, &mut after(100, 3), strategy, seed, &Options::SAFE);
            let Verdict::Violated(Counterexample { choices, .. }) = &found.verdict else {
                panic!("{strategy:?}: {:?}", found.verdict)
            };
            // Token 1 has to be passed to the end before token 0 is passed at all.
            let system = System::new(model.clone()).unwrap();
            let mut state = system.initial().clone();
            for choice in choices {
                state = system.take_choice(&state, choice).expect("the choices can be made").state;
            }
            assert!(choices.len() >= 5);
            // The hops of a token never increase.
            let found = search(&model, &mut after(0, 3), strategy, seed, &Options::SAFE);
            assert_eq!(found.verdict, Verdict::Verified, "{strategy:?}");
        }
    }
}

#[test]
fn what_is_due_when_a_run_is_over_is_found() {
    let network = Network { drop: 1, ..Network::RELIABLE };
    let model = pair(None, &[(0, 2), (1, 2)], network);
    // A token with two hops left eventually has none.
    let due = |end| {
        let [at, until] = [2, end].map(|label| [LabelId::new(label)].into());
        let mark = MonitorState::new(None, at, until);
        let mut rules = Monitor::new(vec![mark]);
        rules.add_due_mark(0);
        Hops(rules)
    };
    for strategy in ROUTES {
        let found = search(&model, &mut due(0), strategy, 0, &Options::SAFE);
        let Verdict::Violated(Counterexample { violation, choices, .. }) = found.verdict else {
            panic!("{strategy:?}: {:?}", found.verdict)
        };
        assert_eq!(violation, Violation::Due(0));
        assert!(choices.iter().any(|choice| matches!(choice, crate::Choice::Lose(_))));
        let lossless = pair(None, &[(0, 2), (1, 2)], Network::RELIABLE);
        let found = search(&lossless, &mut due(0), strategy, 0, &Options::SAFE);
        assert_eq!(found.verdict, Verdict::Incomplete(Limit::Endless), "{strategy:?}");
    }
}

#[test]
fn a_seed_is_a_search() {
    let model = pair(None, &[(0, 4), (1, 4), (2, 4)], Network::RELIABLE);
    let options = Options { states_max: Some(40), ..Options::SAFE };
    for strategy in ROUTES {
        let search = |seed| search(&model, &mut after(204, 1), strategy, seed, &options);
        let found: Vec<_> = (0..6).map(search).collect();
        assert_eq!(found, (0..6).map(search).collect::<Vec<_>>());
        let is_any = strategy == Strategy::Depth || found.iter().any(|own| *own != found[0]);
        assert!(is_any, "{strategy:?} does not depend on its seed");
    }
}

#[test]
fn limits_leave_a_search_incomplete() {
    let model = pair(None, &[(0, 9), (1, 9), (2, 9)], Network::RELIABLE);
    for strategy in ROUTES {
        let verdict =
            |options| search(&model, &mut Hops(Monitor::default()), strategy, 0, &options).verdict;
        let few = Options { states_max: Some(20), ..Options::SAFE };
        assert_eq!(verdict(few), Verdict::Incomplete(Limit::States(20)), "{strategy:?}");
        let near = Options { depth_max: Some(3), ..Options::SAFE };
        let limit = if strategy == Strategy::Depth {
            Limit::Depth(3)
        } else {
            Limit::Vain(FRUITLESS_STEPS_MAX)
        };
        assert_eq!(verdict(near), Verdict::Incomplete(limit), "{strategy:?}");
    }
}

#[test]
fn booting_nodes_are_visited() {
    struct Discarding(Monitor);
    impl Observer<Elector> for Discarding {
        fn label_step(&mut self, _: Loc, _: &Say, _: &mut Vec<Send<Say>>) -> Vec<LabelId> {
            Vec::new()
        }
        fn rules(&self) -> &Monitor {
            &self.0
        }
    }
    let system = System::new(ring(&[1, 3, 2], false, Network::RELIABLE)).unwrap();
    let mut on = |_: &Progress| ControlFlow::Continue(());
    let all = crate::explore(&system, &[], &Options::SAFE, &mut on).unwrap().coverage;
    let mut discarding = Discarding(Monitor::default());
    let found = explore_with_strategy(
        &system,
        &mut discarding,
        crate::Reduction::NONE,
        Strategy::Swarm,
        3,
        &Options::SAFE,
        &mut on,
    );
    assert_eq!((found.verdict, found.coverage.states), (Verdict::Verified, all.states));
}
