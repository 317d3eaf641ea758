//! Delivery constraints: FIFO links and timed delays.

use std::ops::ControlFlow;

use evc_runtime::sim::Recovery;
use evc_runtime::{Effects, Fault, Loc, Process, Value};

use crate::flight::{DeliveryConstraint, Flight};
use crate::liveness::zeno::has_zeno_run;
use crate::model::{Delays, Links, Model, ModelError, Network};
use crate::property::Invariant;
use crate::report::{Report, Verdict};
use crate::search::breadth_first::{Options, explore};
use crate::state::State;
use crate::system::{Choice, System};
use crate::tests::fixtures::{Passer, Teller, Token, count, pair, ring, tellers, walked};

const FIFO: Network = Network { links: Links::Fifo, ..Network::RELIABLE };
const TIMED: Network = Network { delays: Delays::Timed, ..Network::RELIABLE };

fn run<P: Process<Msg: Sync> + Sync>(
    model: &Model<P>,
    invariants: &[Invariant<P>],
) -> Report<P::Msg> {
    let system = System::new(model.clone()).expect("the model makes sense");
    let report = explore(&system, invariants, &Options::SAFE, &mut |_| ControlFlow::Continue(()));
    report.expect("processes do the same again")
}

fn states<P: Process<Msg: Sync> + Sync>(model: &Model<P>) -> u64 {
    let report = run(model, &[]);
    assert_eq!(report.verdict, Verdict::Verified);
    assert_eq!(report.coverage.states, walked(model), "a walk comes to as many");
    if model.network.crash == 0 {
        assert_eq!(report.coverage.states, count(model), "and so does who knows nothing of both");
    }
    report.coverage.states
}

/// What `b` has heard is a prefix of what `a` tells.
fn in_order() -> Invariant<Teller> {
    Invariant::new("in order", |state: &State<Teller>| {
        let heard = &state.process(Loc::new("b")).expect("it is a node").heard;
        heard.iter().copied().eq(1..=heard.len() as i64)
    })
}

/// Answers each message with a delay of as many milliseconds as the message says.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Echo(Loc);

impl Process for Echo {
    type Msg = u64;

    fn step(&mut self, delay_ms: u64, fx: &mut Effects<u64>) -> Result<(), Fault> {
        fx.send_after(delay_ms, self.0, delay_ms);
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn told<M>(number: M, turn: DeliveryConstraint) -> Flight<M> {
    Flight::new(Loc::new("b"), number, false, turn)
}

#[test]
fn a_link_has_as_many_states_as_messages() {
    let model = |network| tellers(&[4, 0], &[], network);
    // Neither has booted, one or both have, and then the number of messages that have arrived.
    assert_eq!(states(&model(FIFO)), 3 + 5);
    // Now the order of arrival also makes a difference: 1 + 4 + 12 + 24 + 24.
    assert_eq!(states(&model(Network::RELIABLE)), 3 + 65);
}

#[test]
fn what_arrives_over_a_link_is_in_order() {
    let model = |network| tellers(&[3, 0], &[], network);
    assert_eq!(run(&model(FIFO), &[in_order()]).verdict, Verdict::Verified);
    assert!(matches!(run(&model(Network::RELIABLE), &[in_order()]).verdict, Verdict::Violated(_)));
    // Only a lost message makes way for the next one.
    let lossy = model(Network { drop: 1, duplicate: 9, ..FIFO });
    let Verdict::Violated(found) = run(&lossy, &[in_order()]).verdict else {
        panic!("a loss breaks it")
    };
    let [a, b] = ["a", "b"].map(Loc::new);
    let flight = |number| told(number, DeliveryConstraint::Link(a));
    let expected =
        [Choice::Boot(a), Choice::Boot(b), Choice::Deliver(flight(2)), Choice::Lose(flight(1))];
    let is_there = |choice: &Choice<i64>| found.choices.contains(choice);
    assert!(found.choices.len() == 4 && expected.iter().all(is_there), "{:?}", found.choices);
}

#[test]
fn links_are_in_no_order_with_each_other() {
    let states = |network| states(&tellers(&[2, 2, 2], &[], network));
    // Links between booted nodes advance independently of each other.
    assert_eq!(states(FIFO), 1 + 3 + 3 * 3 + 3 * 3 * 3);
    assert!(states(Network { drop: 1, ..FIFO }) > states(FIFO));
}

#[test]
fn what_is_sent_later_is_on_no_link() {
    let model = |delays_ms: &[u64], network| tellers(&[2, 0], delays_ms, network);
    let early = run(&model(&[0, 9], FIFO), &[in_order()]);
    assert!(matches!(early.verdict, Verdict::Violated(_)));
    let timed = Network { links: Links::Fifo, ..TIMED };
    assert_eq!(run(&model(&[0, 9], timed), &[in_order()]).verdict, Verdict::Verified);
}

#[test]
fn a_crash_cuts_links() {
    let model = |crash| tellers(&[3, 0], &[], Network { crash, ..FIFO });
    assert_eq!(run(&model(0), &[in_order()]).verdict, Verdict::Verified);
    let Verdict::Violated(found) = run(&model(1), &[in_order()]).verdict else {
        panic!("what was on the way is in no order")
    };
    let number = |choice: &Choice<i64>| match choice {
        Choice::Deliver(flight) => Some((flight.msg, flight.turn)),
        _ => None,
    };
    let first = found.choices.iter().find_map(number);
    assert_eq!(first.map(|(_, turn)| turn), Some(DeliveryConstraint::Free));
    for crash in [1, 2] {
        assert!(states(&model(crash)) > 8);
    }
}

#[test]
fn time_passes_when_nothing_else_happens() {
    let model = |delays_ms: &[u64], network| tellers(&[3, 0], delays_ms, network);
    // The last message arrives first, and both nodes have booted before.
    assert_eq!(states(&model(&[30, 20, 10], TIMED)), 3 + 4);
    // Two messages due at the same time arrive in either order.
    assert_eq!(states(&model(&[10, 20, 20], TIMED)), 3 + 1 + 1 + 2 + 2);
    let early = model(&[10, 20, 30], TIMED);
    assert_eq!(run(&early, &[in_order()]).verdict, Verdict::Verified);
    let any = model(&[10, 20, 30], Network::RELIABLE);
    assert!(matches!(run(&any, &[in_order()]).verdict, Verdict::Violated(_)));
}

#[test]
fn a_clock_that_never_stops_has_finitely_many_states() {
    let mut model = pair(None, &[(0, 0)], TIMED);
    let tick = |next| Some(Passer { next: Loc::new(next), left: None, delay_ms: 10 });
    (model.nodes[0].1, model.nodes[1].1) = (tick("a"), tick("b"));
    model.initial = vec![(Loc::new("a"), Token { name: 0, hops: 3 })];
    model.initial.push((Loc::new("b"), Token { name: 1, hops: 5 }));
    // Both tick together: at each of four times either is first, then one continues alone.
    assert_eq!(states(&model), 3 * 4 + 1 + 2);
}

#[test]
fn time_stands_still_where_messages_go_on_for_ever() {
    let stands = |messages: &[u64]| {
        let [a, b] = ["a", "b"].map(Loc::new);
        let system = System::new(Model {
            nodes: vec![(a, Some(Echo(b))), (b, Some(Echo(a)))],
            initial: messages.iter().map(|delay_ms| (a, *delay_ms)).collect(),
            boot: None,
            network: TIMED,
        });
        let system = system.expect("it makes sense");
        has_zeno_run(&system, &Options::SAFE, &mut |_| ControlFlow::Continue(()))
    };
    assert_eq!(stands(&[10, 20]), Ok(false));
    // Nothing waits for time to pass.
    assert_eq!(stands(&[0, 0]), Ok(false));
    assert_eq!(stands(&[0, 20]), Ok(true));
}

#[test]
fn all_that_counts_states_counts_the_same() {
    for links in [Links::Unordered, Links::Fifo] {
        for delays in [Delays::Any, Delays::Timed] {
            let budgets = [(0, 0, 0), (1, 0, 0), (0, 1, 0), (1, 1, 0), (0, 0, 1), (0, 0, 2)];
            for (drop, duplicate, crash) in budgets {
                let recovery = if crash == 2 { Recovery::Kept } else { Recovery::Fresh };
                let budget = Network { drop, duplicate, crash, recovery, ..Network::RELIABLE };
                let network = Network { links, delays, ..budget };
                if delays == Delays::Timed && crash > 0 {
                    let refused = System::new(tellers(&[1], &[], network)).err();
                    assert_eq!(refused, Some(ModelError::TimedCrashes));
                    continue;
                }
                states(&ring(&[2, 3, 1], false, network));
                states(&tellers(&[2, 2], &[0, 20], network));
                let mut model = pair(None, &[(0, 2), (1, 3)], network);
                for (_, passer) in &mut model.nodes {
                    for passer in passer.iter_mut() {
                        passer.delay_ms = 7;
                    }
                }
                states(&model);
                if let Some(passer) = &mut model.nodes[0].1 {
                    passer.next = Loc::new("a");
                }
                states(&model);
            }
        }
    }
}

#[test]
fn a_network_that_never_forgets_has_the_set_of_all_messages() {
    let any = Network { duplicate: Network::ANY, ..Network::RELIABLE };
    // A token goes around for ever, but each of its hops was sent once: 4 messages in 4 states.
    assert_eq!(states(&pair(None, &[(0, 3)], any)), 4);
    // Of two such tokens, any hops may have been made.
    assert_eq!(states(&pair(None, &[(0, 3), (1, 4)], any)), 4 * 5);
    assert_eq!(states(&pair(None, &[(0, 3), (0, 3)], any)), 4);
    for network in [any, Network { drop: 1, ..any }, Network { links: Links::Fifo, ..any }] {
        states(&pair(Some(3), &[(0, 2), (1, 3)], network));
        states(&ring(&[2, 3, 1], false, network));
        states(&ring(&[2], false, network));
    }
    states(&ring(&[2, 1], false, Network { crash: 1, ..any }));
    let timed = System::new(pair(None, &[], Network { duplicate: Network::ANY, ..TIMED }));
    assert_eq!(timed.err(), Some(ModelError::TimedCopies));
}
