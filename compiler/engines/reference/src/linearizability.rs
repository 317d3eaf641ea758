//! Linearizability: whether calls could have happened one after the other on one object, each at
//! some moment between its request and its answer (M. Herlihy, J. Wing, 1990).
//!
//! A history is read in order. It keeps the set of *linearizations* that explain it so far: each is
//! a state of the object, with the results of the open calls that have taken effect. A call must
//! have taken effect when it is answered, so effects are tried only at an answer: the effect of the
//! answered call, and those of other open calls that may precede it (G. Lowe, "Testing for
//! linearizability", 2017). So the work grows with the length of the history, but exponentially
//! with the number of calls that are open together.

use std::collections::{BTreeMap, BTreeSet};

#[cfg(test)]
mod tests;

/// The maximum number of linearizations that are tried for one answer.
pub const LINEARIZATIONS_MAX: usize = 100_000;

/// The requests and answers so far. `T` is the type of identifiers, operations, results and states.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct History<T> {
    /// The operation of each call without an answer.
    open: BTreeMap<T, T>,
    /// The operation and the result of each other call.
    answered: BTreeMap<T, (T, T)>,
    linearizations: BTreeSet<Linearization<T>>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Linearization<T> {
    state: T,
    /// The results of the open calls that have taken effect.
    results: BTreeMap<T, T>,
}

/// Why a history is not linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conflict<T> {
    /// The identifier of a request is that of an earlier one with another operation.
    Reused,
    /// No request has the identifier of an answer.
    Unasked,
    /// The result of an answer is none of these.
    Result(BTreeSet<T>),
}

/// Why a history cannot continue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stop<T, E> {
    /// It is not linearizable.
    Conflict(Conflict<T>),
    /// It has more than [`LINEARIZATIONS_MAX`] linearizations.
    TooMany,
    /// The object cannot perform an operation.
    Object(E),
}

/// The effect of a call on an object.
pub struct Effect<T> {
    /// The result of the call.
    pub result: T,
    /// The state after it.
    pub state: T,
}

/// A sequential object: the effect of a call with an identifier and an operation in a state, or
/// `None` if it is known that the call does not take effect there.
pub type Object<'a, T, E> = dyn FnMut(&T, &T, &T) -> Result<Option<Effect<T>>, E> + 'a;

impl<T: Clone + Ord> History<T> {
    /// The empty history of an object in that state.
    pub fn new(state: T) -> Self {
        let linearizations = [Linearization { state, results: BTreeMap::new() }].into();
        Self { open: BTreeMap::new(), answered: BTreeMap::new(), linearizations }
    }

    /// Adds a request. One that is repeated belongs to the same call.
    ///
    /// # Errors
    /// If an earlier request with this identifier has another operation.
    pub fn request(&mut self, call: T, operation: T) -> Result<(), Conflict<T>> {
        let known = match self.answered.get(&call) {
            Some((known, _)) => known,
            None => self.open.entry(call).or_insert_with(|| operation.clone()),
        };
        if *known == operation { Ok(()) } else { Err(Conflict::Reused) }
    }

    /// Adds an answer. One that is repeated must have the same result.
    ///
    /// # Errors
    /// If no linearization explains the answer, or it is unknown whether one does. The history
    /// cannot be used then.
    pub fn answer<E>(
        &mut self,
        call: &T,
        result: &T,
        object: &mut Object<'_, T, E>,
    ) -> Result<(), Stop<T, E>> {
        if let Some((_, known)) = self.answered.get(call) {
            let conflict = || Stop::Conflict(Conflict::Result([known.clone()].into()));
            return if known == result { Ok(()) } else { Err(conflict()) };
        }
        if !self.open.contains_key(call) {
            return Err(Stop::Conflict(Conflict::Unasked));
        }
        let mut seen = std::mem::take(&mut self.linearizations);
        let mut left: Vec<_> = seen.iter().cloned().collect();
        let mut others = BTreeSet::new();
        while let Some(mut linearization) = left.pop() {
            if let Some(expected) = linearization.results.remove(call) {
                match expected == *result {
                    true => self.linearizations.insert(linearization),
                    false => others.insert(expected),
                };
                continue;
            }
            let Linearization { state, results } = &linearization;
            for (next, operation) in self.open.iter().filter(|(id, _)| !results.contains_key(id)) {
                let Some(effect) = object(next, operation, state).map_err(Stop::Object)? else {
                    continue;
                };
                let mut longer = Linearization { state: effect.state, results: results.clone() };
                longer.results.insert(next.clone(), effect.result);
                if seen.insert(longer.clone()) {
                    left.push(longer);
                }
            }
            if seen.len() > LINEARIZATIONS_MAX {
                return Err(Stop::TooMany);
            }
        }
        if self.linearizations.is_empty() {
            return Err(Stop::Conflict(Conflict::Result(others)));
        }
        let operation = self.open.remove(call).expect("the call is open");
        self.answered.insert(call.clone(), (operation, result.clone()));
        Ok(())
    }
}
