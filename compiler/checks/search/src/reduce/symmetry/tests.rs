use std::ops::ControlFlow;

use evc_runtime::Send;

use super::*;
use crate::ids::LabelId;
use crate::model::{Links, Model, Network};
use crate::observer::{BadTransition, Blind, Monitor};
use crate::report::{Limit, Report, Verdict};
use crate::search::breadth_first::{Options, Reduction, explore_with_observer};
use crate::tests::fixtures::{Passer, Say, Token, freely, ring};

fn null_observer<P: Process>() -> impl Observer<P> {
    Blind::new(|_, _, _| {})
}

fn system<P: Process>(model: Model<P>) -> System<P> {
    System::new(model).unwrap()
}

/// The report of a search with or without symmetry reduction.
fn search<P: Process<Msg: Sync> + Sync>(
    system: &System<P>,
    observer: &mut dyn Observer<P>,
    symmetry: Option<&mut Symmetry<P>>,
) -> Report<P::Msg> {
    let reduction = Reduction { symmetry, ..Reduction::NONE };
    explore_with_observer(system, observer, reduction, &Options::SAFE, &mut |_| {
        ControlFlow::Continue(())
    })
    .unwrap()
}

#[test]
fn nodes_of_a_ring_without_numbers_can_stand_for_each_other() {
    let [n0, n1, n2] = ["n0", "n1", "n2"].map(Loc::new);
    let system = system(ring(&[1, 1, 1], false, Network::RELIABLE));
    let mut symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    assert_eq!(symmetry.interchangeable_locations(), [[n0, n1, n2]]);
    assert_eq!(symmetry.orbits.automorphisms.len(), 2, "a ring can only be turned");
    assert_eq!(symmetry.obstacle(), None);
    let all = search(&system, &mut null_observer(), None);
    let some = search(&system, &mut null_observer(), Some(&mut symmetry));
    assert_eq!((all.verdict, some.verdict), (Verdict::Verified, Verdict::Verified));
    // Whoever has booted has sent a message, which is in flight or has arrived: 3^3 states, without
    // those in which it has arrived at a node that has not booted, up to rotation.
    assert_eq!((all.coverage.states, some.coverage.states), (18, 8));
}

#[test]
fn numbers_tell_nodes_apart() {
    let system = system(ring(&[1, 2, 3], false, Network::RELIABLE));
    let symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    assert_eq!(symmetry.interchangeable_locations(), <[Vec<Loc>; 0]>::default());
    let Some(Obstacle::Step { one: (one, _), other: (other, _) }) = symmetry.obstacle() else {
        panic!("{:?}", symmetry.obstacle());
    };
    assert_ne!(one, other);
}

/// Two nodes that pass tokens to each other until they have had the given numbers of them.
fn passers(left: [u32; 2], hops: i64) -> Model<Passer> {
    let [a, b] = ["a", "b"].map(Loc::new);
    let passer = |next, left| Some(Passer { next, left: Some(left), delay_ms: 0 });
    let token = |(to, name)| (to, Token { name, hops });
    Model {
        nodes: vec![(a, passer(b, left[0])), (b, passer(a, left[1]))],
        initial: [(a, 0), (a, 1), (b, 2), (b, 3)].map(token).to_vec(),
        boot: None,
        network: Network::RELIABLE,
    }
}

#[test]
fn messages_stand_for_each_other_with_nodes_or_without() {
    let system = system(passers([9, 9], 1));
    let symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    let [a, b] = ["a", "b"].map(Loc::new);
    assert_eq!(symmetry.interchangeable_locations(), [[a, b]]);
    let names = symmetry.interchangeable_messages().into_iter().flatten().map(|token| token.name);
    assert_eq!(names.collect::<Vec<_>>(), [0, 1, 2, 3]);
    assert_eq!(symmetry.orbits.automorphisms.len(), 2 * 2 * 2 - 1);
}

#[test]
fn a_search_begins_again_if_nodes_turn_out_to_differ() {
    let left = [14, 15];
    let system = system(passers(left, 6));
    let mut symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    assert_eq!(symmetry.interchangeable_locations().len(), 1, "{:?}", symmetry.obstacle());
    let all = search(&system, &mut null_observer(), None);
    let some = search(&system, &mut null_observer(), Some(&mut symmetry));
    assert!(matches!(symmetry.obstacle(), Some(Obstacle::Step { .. })));
    assert_eq!(symmetry.interchangeable_locations(), <[Vec<Loc>; 0]>::default());
    assert_eq!(
        symmetry.interchangeable_messages().len(),
        2,
        "tokens at the same node are still alike"
    );
    assert!(some.coverage.states < all.coverage.states);
}

/// An observer that sees where messages arrive.
struct Witness(Monitor);

impl Observer<crate::tests::fixtures::Elector> for Witness {
    fn label_step(&mut self, loc: Loc, msg: &Say, _: &mut Vec<Send<Say>>) -> Vec<LabelId> {
        if !matches!(msg, Say::Elect(_)) {
            return Vec::new();
        }
        let node = (0..3).filter(|node| loc == Loc::new(&format!("n{node}")));
        node.map(LabelId::new).collect()
    }

    fn rules(&self) -> &Monitor {
        &self.0
    }
}

#[test]
fn what_must_not_happen_at_one_node_is_found_there() {
    let system = system(ring(&[1, 1, 1], false, Network::RELIABLE));
    for nodes in [vec![2], vec![0, 1, 2]] {
        let mut rules = Monitor::default();
        for at in &nodes {
            rules.add_bad_transition(BadTransition { after: None, at: LabelId::new(*at) })
        }
        let mut witness = Witness(rules);
        let mut symmetry = Symmetry::new(&system, None, &mut witness, &mut freely);
        let report = search(&system, &mut witness, Some(&mut symmetry));
        let Verdict::Violated(found) = report.verdict else { panic!("{:?}", report.verdict) };
        assert_eq!(found.choices.len(), 3);
        assert_eq!(symmetry.interchangeable_locations().len(), usize::from(nodes.len() == 3));
    }
}

#[test]
fn crashes_on_ordered_links_keep_the_symmetry() {
    let network = Network { links: Links::Fifo, crash: 1, ..Network::RELIABLE };
    let system = system(ring(&[1, 1, 1], false, network));
    let mut symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    let all = search(&system, &mut null_observer(), None);
    let some = search(&system, &mut null_observer(), Some(&mut symmetry));
    assert_eq!((all.verdict, some.verdict), (Verdict::Verified, Verdict::Verified));
    assert_eq!(symmetry.obstacle(), None);
    // An orbit has three states, or one.
    let orbits = all.coverage.states.div_ceil(3)..all.coverage.states / 2;
    assert!(orbits.contains(&some.coverage.states), "{orbits:?}, {:?}", some.coverage);
}

/// Equal nodes, each of which gets some tokens and passes them to itself.
fn loners(nodes: u32, tokens: u32, hops: i64) -> System<Passer> {
    let locs = || (0..nodes).map(|node| Loc::new(&format!("n{node}")));
    let tokens_of = |to| (0..tokens).map(move |name| (to, Token { name: name as _, hops }));
    system(Model {
        nodes: locs().map(|next| (next, Some(Passer { next, left: None, delay_ms: 0 }))).collect(),
        initial: locs().flat_map(tokens_of).collect(),
        boot: None,
        network: Network::RELIABLE,
    })
}

#[test]
fn exchanges_of_values_are_given_up_first() {
    for (nodes, tokens, order) in [(5, 2, 120), (4, 2, 24), (3, 3, 48), (1, 7, 120)] {
        let system = loners(nodes, tokens, 1);
        let symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
        assert_eq!(symmetry.orbits.group_order(), order, "{nodes} nodes, {tokens} tokens");
        assert!(symmetry.orbits.forms_group());
        assert_eq!(symmetry.obstacle(), None);
    }
}

#[test]
fn a_limit_ends_the_list_of_candidates_and_is_the_obstacle() {
    let mut polls = 0;
    let mut stop = |_| {
        polls += 1;
        ControlFlow::Break(())
    };
    let system = loners(48, 1, 1);
    let (cache, initial) = TransitionCache::new(&system);
    assert!(candidates::list_candidates(&cache, &initial, &mut || stop(0)).is_none());
    let symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut stop);
    assert_eq!((symmetry.obstacle(), polls), (Some(Obstacle::Stopped), 2));
    let symmetry = Symmetry::new(&loners(6, 1, 1), None, &mut null_observer(), &mut freely);
    assert_eq!(symmetry.obstacle(), Some(Obstacle::Untested));
}

#[test]
fn images_count_as_work_and_end_at_the_limit_of_memory() {
    let system = loners(5, 1, 400);
    let memory_max_bytes = 4 << 20;
    let mut symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    let options = Options { memory_max_bytes, ..Options::SAFE };
    let reduction = Reduction { symmetry: Some(&mut symmetry), ..Reduction::NONE };
    let mut work = 0;
    let mut note = |progress: &crate::report::Progress| {
        work = progress.observer_work;
        ControlFlow::Continue(())
    };
    let report =
        explore_with_observer(&system, &mut null_observer(), reduction, &options, &mut note)
            .unwrap();
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::Memory(memory_max_bytes)));
    assert!(symmetry.orbits.bytes() < memory_max_bytes);
    assert!((1..=symmetry.work_done()).contains(&work), "{work}");
}

#[test]
fn the_group_follows_the_size_of_the_search_on_any_threads() {
    let system = loners(4, 1, 40);
    let share =
        SymmetryShare { images_for_transition: 8, next_choice: 1, growth: 5, small_size: u64::MAX };
    let orders = |threads| {
        let symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
        let mut symmetry = symmetry.with_share(share);
        let options = Options { threads, ..Options::SAFE };
        let mut orders = Vec::new();
        loop {
            let is_costly = symmetry.obstacle() == Some(Obstacle::Costly);
            assert_eq!(is_costly, symmetry.orbits.group_order() < 24);
            orders.push(symmetry.orbits.group_order());
            let reduction = Reduction { symmetry: Some(&mut symmetry), ..Reduction::NONE };
            let go_on = &mut |_: &_| ControlFlow::Continue(());
            let report =
                explore_with_observer(&system, &mut null_observer(), reduction, &options, go_on)
                    .unwrap();
            if report.verdict != Verdict::Incomplete(Limit::Misled) {
                return (orders, report);
            }
        }
    };
    let (sizes, report) = orders(1);
    assert!(matches!(sizes[..], [24, 1, .., 24]), "{sizes:?}");
    let mut whole = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    assert_eq!(report, search(&system, &mut null_observer(), Some(&mut whole)));
    assert_eq!(orders(3), (sizes, report));
}

#[test]
fn there_are_not_too_many_mirrors() {
    let system = system(ring(&[1; 9], false, Network::RELIABLE));
    let mut symmetry = Symmetry::new(&system, None, &mut null_observer(), &mut freely);
    assert!(symmetry.orbits.automorphisms.len() < ORDER_MAX);
    let options = Options { states_max: Some(500), ..Options::SAFE };
    let reduction = Reduction { symmetry: Some(&mut symmetry), ..Reduction::NONE };
    let go_on = &mut |_: &_| ControlFlow::Continue(());
    let report =
        explore_with_observer(&system, &mut null_observer(), reduction, &options, go_on).unwrap();
    assert_eq!(report.verdict, Verdict::Incomplete(Limit::States(500)));
}
