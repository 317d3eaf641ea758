//! Checks linearizability by tracking all possible orders of the calls so far, from one completion
//! to the next.

use std::collections::BTreeMap;
use std::convert::Infallible;

use evc_reference::linearizability::{Effect, History, Stop};

use crate::call::{Call, Object, Operation, Text};
use crate::sequential::{Sequential, Start, State, observed_value};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    Linearizable,
    Violated,
    /// Too many orders are possible at the completion of the call with this index.
    Undecided(usize),
}

/// Interns the states that have occurred, giving each an index.
#[derive(Default)]
struct States {
    all: Vec<State>,
    numbers: BTreeMap<State, usize>,
}

impl States {
    /// Returns the index of `state`, adding it if it is new.
    fn intern(&mut self, state: State) -> usize {
        *self.numbers.entry(state).or_insert_with_key(|state| {
            self.all.push(state.clone());
            self.all.len() - 1
        })
    }
}

/// Decides whether `calls` are linearizable, by processing their invocations and completions in
/// order and tracking all possible linearisations.
pub fn decide_linearizability(object: Object, calls: &[Call], start: &Start) -> Decision {
    let sequential = Sequential::new(object, calls);
    let needed = calls.iter().enumerate();
    let needed =
        needed.filter(|(_, call)| call.ended.is_some() || sequential.may_need(&call.operation));
    let mut moments = BTreeMap::new();
    // An operation is identified by the index of its first call.
    let mut operations: BTreeMap<&Operation, usize> = BTreeMap::new();
    // For each value, the number of open calls that expect it.
    let mut wanted: BTreeMap<&Text, usize> = BTreeMap::new();
    for (index, call) in needed {
        operations.entry(&call.operation).or_insert(index);
        moments.extend([Some(call.began), call.ended].into_iter().flatten().map(|at| (at, index)));
    }
    let mut states = States::default();
    let mut history = History::new(states.intern(sequential.initial_state(start)));
    let mut steps: BTreeMap<(usize, usize), Option<usize>> = BTreeMap::new();
    for (moment, index) in moments {
        let call = &calls[index];
        if moment == call.began {
            if let Some(it) = observed_value(&call.operation) {
                *wanted.entry(it).or_default() += 1;
            }
            let operation = operations[&call.operation];
            let added = match call.ended {
                Some(_) => history.add_request(index, operation),
                None => history.add_abandoned_request(index, operation),
            };
            added.expect("each call has its own number");
            continue;
        }
        let mut effect = |call: &usize, operation: &usize, state: &usize| {
            let step =
                || sequential.apply_operation(&calls[*operation].operation, &states.all[*state]);
            let next = match steps.get(&(*operation, *state)) {
                Some(next) => *next,
                None => {
                    let next = step().map(|next| states.intern(next));
                    *steps.entry((*operation, *state)).or_insert(next)
                }
            };
            // A call with an unknown outcome can be postponed until another call needs its effect.
            let is_needed = |next: &usize| match &states.all[*next] {
                State::Value(value) if object == Object::Register => wanted.get(value) > Some(&0),
                other => *other != State::Unread,
            };
            let next = next.filter(|next| calls[*call].ended.is_some() || is_needed(next));
            Ok::<_, Infallible>(next.map(|state| Effect { result: 0, state }))
        };
        match history.add_answer(&index, &0, &mut effect) {
            Ok(()) => {}
            Err(Stop::Conflict(_)) => return Decision::Violated,
            Err(Stop::TooMany) => return Decision::Undecided(index),
        }
        if let Some(it) = observed_value(&call.operation) {
            *wanted.entry(it).or_default() -= 1;
        }
    }
    Decision::Linearizable
}
