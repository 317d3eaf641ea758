use super::*;
use crate::model::Network;
use crate::observer::Blind;
use crate::tests::fixtures::{freely, pair, ring};

fn steps<P: Process<Msg: Sync> + Sync>(system: &System<P>, steps_max: u64) -> Option<(u64, u64)> {
    let reachability =
        LocalReachability::new(system, &mut Blind::new(|_, _, _| {}), steps_max, &mut freely)?;
    Some((reachability.step_count(), reachability.fault_count()))
}

#[test]
fn the_local_analysis_has_the_steps_of_each_process_alone() {
    // a token with 3 hops, then 2, 1 and 0, each at one of two passers that store nothing
    let system = System::new(pair(None, &[(0, 3)], Network::RELIABLE)).unwrap();
    assert_eq!(steps(&system, 4), Some((4, 0)));
    assert_eq!(steps(&system, 3), None);
    let system = System::new(pair(None, &[(0, -1)], Network::RELIABLE)).unwrap();
    assert_eq!(steps(&system, 9), Some((1, 1)));
}

#[test]
fn it_does_not_matter_in_which_order_messages_are_known() {
    let found = [[1, 2, 3, 4], [2, 3, 4, 1], [4, 1, 2, 3]].map(|numbers| {
        steps(&System::new(ring(&numbers, false, Network::RELIABLE)).unwrap(), 1000).unwrap()
    });
    assert!(found.iter().all(|own| *own == found[0]), "{found:?}");
}
