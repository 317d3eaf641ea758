//! The cover of a random automaton, against all its histories.

use std::collections::{BTreeMap, BTreeSet};

use evc_interp::Message;
use evc_runtime::Value;
use evc_runtime::rng::Rng;

use super::{Automaton, Cover};

const STATES: u64 = 5;
const MESSAGES: u32 = 3;

/// Draws an automaton that lacks a quarter of its transitions.
fn random_automaton(rng: &mut Rng) -> Automaton<u64> {
    let mut automaton = Automaton::new();
    for state in 0..STATES {
        let steps = automaton.entry(state).or_default();
        for index in 0..MESSAGES {
            if rng.below(4) > 0 {
                let message = Message { index: Some(index), body: Value::Unit, authentic: false };
                steps.insert(message, rng.below(STATES));
            }
        }
    }
    automaton
}

fn state_after(automaton: &Automaton<u64>, history: &[Message]) -> u64 {
    history.iter().fold(0, |state, message| automaton[&state][message])
}

/// Returns the last `count` messages of a history, with the state before them.
fn last_steps(
    automaton: &Automaton<u64>,
    history: &[Message],
    count: usize,
) -> (u64, Vec<Message>) {
    let (earlier, last) = history.split_at(history.len() - count);
    (state_after(automaton, earlier), last.to_vec())
}

#[test]
fn a_cover_has_each_step_after_a_shortest_history_and_each_pair_of_steps() {
    for seed in 0..200 {
        let automaton = &random_automaton(&mut Rng::new(seed));
        let mut shortest = BTreeMap::new();
        let mut pairs = BTreeSet::new();
        let mut histories = vec![Vec::new()];
        for length in 1..=STATES as usize + 1 {
            let continued = |history: &Vec<Message>| {
                let messages = automaton[&state_after(automaton, history)].keys();
                Vec::from_iter(messages.map(|it| [history, std::slice::from_ref(it)].concat()))
            };
            histories = histories.iter().flat_map(continued).collect();
            for history in &histories {
                shortest.entry(last_steps(automaton, history, 1)).or_insert(length);
                pairs.extend((length > 1).then(|| last_steps(automaton, history, 2)));
            }
        }

        let cover = Cover::from_automaton(automaton, &0);
        let transitions = Vec::from_iter(cover.transitions.iter().map(|it| it.history.clone()));
        let mut second_steps = Vec::new();
        for merging in cover.transitions.iter().filter(|transition| transition.is_merging) {
            let seconds = cover.steps[merging.target].keys().map(std::slice::from_ref);
            second_steps.extend(seconds.map(|second| [&merging.history, second].concat()));
        }
        let lengths = transitions.iter().map(|it| (last_steps(automaton, it, 1), it.len()));
        assert_eq!(BTreeMap::from_iter(lengths), shortest, "seed {seed}");
        assert_eq!(transitions.len(), shortest.len(), "seed {seed}");
        let longer = transitions.iter().chain(&second_steps).filter(|history| history.len() > 1);
        let covered = longer.map(|history| last_steps(automaton, history, 2));
        assert_eq!(BTreeSet::from_iter(covered), pairs, "seed {seed}");
    }
}
