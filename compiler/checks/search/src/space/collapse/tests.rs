use std::collections::BTreeSet;

use evc_runtime::Loc;

use super::*;
use crate::model::Model;
use crate::observer::Blind;
use crate::state::State;
use crate::system::System;
use crate::tests::fixtures::{Elector, pair, ring};

/// The successors of a state, by its components.
fn successors<P: Process>(
    collapsed: &mut CollapsedStates,
    cache: &mut TransitionCache<'_, P>,
    row: &[u32],
) -> Vec<Vec<u32>> {
    loop {
        let mut found = Successors::default();
        collapsed.append_successors(row, &mut found);
        if found.missing.is_empty() {
            return found.rows.chunks_exact(row.len()).map(<[u32]>::to_vec).collect();
        }
        for missing in found.missing {
            collapsed.compute_missing_entry(missing, cache, &mut Blind::new(|_, _, _| {}));
        }
    }
}

/// Explores a model by components and by whole states, and compares the results.
fn agree<P: Process>(model: &Model<P>) -> usize {
    let system = System::new(model.clone()).unwrap();
    let (mut cache, initial) = TransitionCache::new(&system);
    let (mut collapsed, first) = CollapsedStates::new(&cache, &initial);
    let mut seen = BTreeSet::from([first.clone()]);
    let mut open = vec![first];
    while let Some(row) = open.pop() {
        let mut packed = PackedState::default();
        collapsed.decode_state(&row, &mut packed);
        let folded = collapsed.encode_state(&cache, &packed);
        assert_eq!(folded, row, "a state has one row");
        let state = cache.unpack_state(&packed);
        let next = successors(&mut collapsed, &mut cache, &row);
        let whole = |row: &Vec<u32>| {
            let mut packed = PackedState::default();
            collapsed.decode_state(row, &mut packed);
            cache.unpack_state(&packed)
        };
        let ours: BTreeSet<State<P>> = next.iter().map(whole).collect();
        let choices = system.choices(&state);
        let theirs = choices.iter().map(|choice| system.take_choice(&state, choice).unwrap().state);
        assert!(ours == theirs.collect(), "a choice leads elsewhere");
        assert_eq!(
            (next.len(), collapsed.has_choice(&cache, &row)),
            (choices.len(), !next.is_empty())
        );
        open.extend(next.into_iter().filter(|row| seen.insert(row.clone())));
    }
    seen.len()
}

const HARMFUL: Network = Network { drop: 1, duplicate: 1, crash: 1, ..Network::RELIABLE };

#[test]
fn collapsed_states_have_the_successors_of_whole_states() {
    let halting = pair(Some(2), &[(0, 2), (1, 3)], Network { copies: 1, ..HARMFUL });
    assert!(agree(&halting) > 100);
    assert!(agree(&pair(Some(9), &[(0, 2), (0, 2), (1, -1)], Network::RELIABLE)) > 10);
    assert!(agree(&ring(&[2, 3, 1], true, HARMFUL)) > 1000);
}

#[test]
fn what_a_node_sends_to_itself_is_forgotten_if_it_crashes() {
    let model = ring(&[5], false, HARMFUL);
    let Model { nodes, .. } = &model;
    let [(loc, Some(Elector { next, .. }))] = &nodes[..] else { panic!("there is one") };
    assert_eq!((loc, next), (&Loc::new("n0"), &Loc::new("n0")));
    // The node has to boot, waits for its message, or leads: before the crash, and after it.
    assert_eq!(agree(&model), 6);
}
