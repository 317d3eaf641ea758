//! A walk has the choices of its system, and leads to the same processes.

use evc_runtime::rng::Rng;
use evc_runtime::sim::Recovery;
use evc_runtime::{Loc, Process};

use crate::lies::{Lie, Lies};
use crate::model::{Client, Delays, Failures, Links, Model, Network};
use crate::system::{Choice, System};
use crate::tests::fixtures::{Token, pair, tellers};
use crate::walk::{Transition, Walk};

const RUNS: u64 = 600;
const LENGTH: usize = 40;

fn network(rng: &mut Rng) -> Network {
    let is_timed = rng.below(4) == 0;
    Network {
        links: [Links::Unordered, Links::Fifo][rng.below(2) as usize],
        delays: if is_timed { Delays::Timed } else { Delays::Any },
        drop: rng.below(3) as u32,
        duplicate: rng.below(3) as u32,
        crash: if is_timed { 0 } else { rng.below(3) as u32 },
        recovery: [Recovery::Fresh, Recovery::Kept][rng.below(2) as usize],
        copies: [1, 2, u32::MAX][rng.below(3) as usize],
        lies: [2, Network::ANY][rng.below(2) as usize],
        expects: rng.below(2) == 0,
        ..Network::RELIABLE
    }
}

/// A model with a random choice of cuts, clients, lies and boots, which all have one message.
fn system<P: Process>(mut model: Model<P>, msg: P::Msg, rng: &mut Rng) -> System<P> {
    let locs: Vec<Loc> = model.nodes.iter().map(|(loc, _)| *loc).collect();
    if rng.below(3) == 0 {
        model.boot = Some(msg.clone());
    }
    let is_timed = model.network.delays == Delays::Timed;
    let cuts = (rng.below(3) == 0).then_some([locs[0], locs[1]]).into_iter().collect();
    let kept = (rng.below(3) == 0).then_some(locs[0]).into_iter().collect();
    let system = System::new(model).unwrap().with_failures(Failures { crashing: None, kept, cuts });
    let requests = locs.iter().map(|loc| (*loc, msg.clone())).collect();
    let lie = Lie { by: Loc::new("liar"), to: locs[0], msg };
    match rng.below(4) {
        _ if is_timed => system,
        0 => system.with_clients(vec![Client { requests, times: Some(2) }]).unwrap(),
        1 => system.with_clients(vec![Client { requests, times: None }]).unwrap(),
        2 => {
            let learns = std::sync::Arc::new(|_: &P::Msg| vec![7]);
            system.with_lies(Lies::new(vec![(lie, [7].into())], learns)).unwrap()
        }
        _ => system,
    }
}

fn choices<P: Process>(walk: &Walk<'_, P, ()>) -> Vec<Choice<P::Msg>> {
    let of_work =
        |index| [Transition::Take(index), Transition::Duplicate(index), Transition::Lose(index)];
    let transitions = (0..walk.pending().len()).flat_map(of_work);
    let transitions = transitions.chain((0..walk.locs().len()).map(Transition::Crash));
    let transitions = transitions.chain((0..walk.system().lies().all().len()).map(Transition::Lie));
    transitions
        .filter(|transition| walk.allows(*transition))
        .map(|transition| walk.choice_for(transition))
        .collect()
}

/// Compares random systems of a model with their walks.
pub(super) fn agree<P: Process>(msg: &P::Msg, model: impl Fn(Network) -> Model<P>) {
    for seed in 0..RUNS {
        let rng = &mut Rng::new(seed);
        let system = system(model(network(rng)), msg.clone(), rng);
        follow(&system, seed, rng);
    }
}

/// Takes the same random choices in a system and in its walk.
pub(super) fn follow<P: Process>(system: &System<P>, seed: u64, rng: &mut Rng) {
    let mut state = system.initial().clone();
    let mut walk = Walk::new(system);
    for step in 0..LENGTH {
        let expected = system.choices(&state);
        let found = choices(&walk);
        assert!(found.iter().all(|it| expected.contains(it)), "seed {seed}, step {step}");
        assert!(expected.iter().all(|it| found.contains(it)), "seed {seed}, step {step}");
        let Some(choice) = expected.get(rng.below(expected.len() as u64) as usize) else {
            break;
        };
        let taken = system.take_choice(&state, choice).unwrap();
        let done = walk.take_transition(walk.transition_for(choice).unwrap(), &mut |_, _| {});
        assert_eq!(done.err(), taken.fault, "seed {seed}, step {step}");
        state = taken.state;
        let is_same = |(node, loc)| walk.process(node) == state.process(loc);
        assert!(walk.locs().enumerate().all(is_same), "seed {seed}, step {step}");
    }
}

#[test]
fn on_nodes_that_halt_or_fault() {
    let token = Token { name: 0, hops: 2 };
    agree(&token, |network| pair(Some(4), &[(0, 5), (0, 5), (1, 3), (2, -1)], network));
}

#[test]
fn on_delays() {
    agree(&0, |network| tellers(&[3, 3], &[0, 0, 20, 50], network));
}
