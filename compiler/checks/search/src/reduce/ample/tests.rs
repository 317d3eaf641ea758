use std::ops::ControlFlow;

use evc_runtime::Loc;

use super::*;
use crate::model::Network;
use crate::observer::Blind;
use crate::report::{Coverage, Verdict};
use crate::search::breadth_first::{Options, Orders, Reduction, explore_with_observer};
use crate::system::System;
use crate::tests::fixtures::{Elector, Passer, Token, freely, pair, ring};

fn coverage<P: Process<Msg: Sync> + Sync>(system: &System<P>, reduces: bool) -> Coverage {
    coverage_with(system, reduces, &Options::SAFE)
}

fn coverage_with<P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    reduces: bool,
    options: &Options,
) -> Coverage {
    let mut null_observer = Blind::new(|_, _, _| {});
    let reachability = LocalReachability::new(system, &mut null_observer, 100_000, &mut freely)
        .expect("it is small");
    let reachability = Rc::new(reachability);
    let ample = || Ample::new(&reachability, None, Vec::new()).expect("there are few messages");
    let mut ample = reduces.then(ample);
    let mut observer = Blind::new(|_, _, _| {});
    let reduction = Reduction { orders: Orders::Reduced(ample.as_mut()), ..Reduction::NONE };
    let report = explore_with_observer(system, &mut observer, reduction, options, &mut |_| {
        ControlFlow::Continue(())
    });
    let report = report.unwrap();
    assert_eq!(report.verdict, Verdict::Verified);
    report.coverage
}

#[test]
fn messages_that_commute_are_handled_in_one_order() {
    // passers that never halt store nothing, so all orders of tokens are equivalent
    let system = System::new(pair(None, &[(0, 3), (1, 4)], Network::RELIABLE)).unwrap();
    assert_eq!(coverage(&system, false).states, 5 * 6);
    assert_eq!(coverage(&system, true).states, 10, "one way through");
}

#[test]
fn elections_take_one_way() {
    let system: System<Elector> =
        System::new(ring(&[4, 1, 3, 2, 5], false, Network::RELIABLE)).unwrap();
    let all = coverage(&system, false);
    let some = coverage(&system, true);
    assert_eq!((all.quiescent, some.quiescent), (1, 1));
    assert_eq!(some.states, some.transitions + 1);
    assert!(all.states > 10 * some.states);
}

#[test]
fn messages_that_do_not_commute_are_handled_in_all_orders() {
    // the passers halt with their second token
    let system = System::new(pair(Some(2), &[(0, 3), (1, 4)], Network::RELIABLE)).unwrap();
    assert_eq!(coverage(&system, false).quiescent, coverage(&system, true).quiescent);
}

#[test]
fn threads_select_the_same_messages() {
    // The tokens of the pair do not commute, but those of a third node do.
    let mut model = pair(Some(23), &[(0, 11), (1, 11), (2, 11), (3, 11)], Network::RELIABLE);
    let third = Loc::new("c");
    model.nodes.push((third, Some(Passer { next: third, left: None, delay_ms: 0 })));
    model.initial.push((third, Token { name: 4, hops: 1 }));
    let system = System::new(model).unwrap();
    let alone = coverage(&system, true);
    assert!(alone.states > u64::from(alone.depth) * PART as u64, "threads share large batches");
    assert!(alone.states < coverage(&system, false).states);
    assert_eq!(coverage_with(&system, true, &Options { threads: 3, ..Options::SAFE }), alone);
}
