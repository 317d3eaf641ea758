//! Linearizability: whether calls could have happened one after the other on one object, each at
//! some moment between its request and its answer (M. Herlihy, J. Wing, 1990).
//!
//! A history is read in order. It keeps the set of *linearizations* that explain it so far: each is
//! a state of the object, with the results of the open calls that have taken effect. A call must
//! have taken effect when it is answered, so effects are tried only at an answer: the effect of the
//! answered call, and those of other open calls that may precede it (G. Lowe, "Testing for
//! linearizability", 2017). So the work grows with the length of the history, but exponentially
//! with the number of calls that are open together.
//!
//! A call that is known to get no answer is *abandoned*. It stays open for ever, and need never
//! take effect. So of two otherwise equal linearizations, the one in which fewer abandoned calls
//! have taken effect explains everything that the other does. Only the minimal linearizations are
//! kept.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

#[cfg(test)]
mod tests;

/// The maximum number of linearizations that are tried for one answer.
pub const LINEARIZATIONS_MAX: usize = 100_000;

/// The requests and answers so far. `T` is the type of identifiers, operations, results and states.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct History<T> {
    /// The operation of each call that waits for its answer.
    open: BTreeMap<T, T>,
    /// The operation and the result of each call with an answer.
    answered: BTreeMap<T, (T, T)>,
    /// The abandoned calls, grouped by operation.
    abandoned: Vec<(T, Vec<T>)>,
    linearizations: Linearizations<T>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Linearization<T> {
    state: T,
    /// The results of the open calls that have taken effect.
    results: BTreeMap<T, T>,
}

/// For each operation of abandoned calls, how many of these calls have taken effect. Trailing zeros
/// are not stored.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Spent(Vec<usize>);

impl Spent {
    fn count(&self, operation: usize) -> usize {
        self.0.get(operation).copied().unwrap_or(0)
    }

    /// Returns the counts after one more abandoned call of `operation` has taken effect.
    fn incremented(&self, operation: usize) -> Self {
        let count = |other| self.count(other) + usize::from(other == operation);
        Self((0..self.0.len().max(operation + 1)).map(count).collect())
    }

    /// Returns whether each count is at most the corresponding count in `other`.
    fn is_at_most(&self, other: &Self) -> bool {
        self.0.len() <= other.0.len() && self.0.iter().zip(&other.0).all(|(a, b)| a <= b)
    }
}

/// A set of linearizations, each with the minimal counts of abandoned calls that lead to it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Linearizations<T>(BTreeMap<Linearization<T>, Vec<Spent>>);

impl<T: Clone + Ord> Linearizations<T> {
    /// Adds `linearization`, unless it is already known with counts that are at most `spent`.
    /// Returns whether it was added.
    fn add(&mut self, linearization: &Linearization<T>, spent: &Spent) -> bool {
        let least = self.0.entry(linearization.clone()).or_default();
        let is_new = !least.iter().any(|known| known.is_at_most(spent));
        if is_new {
            least.retain(|known| !spent.is_at_most(known));
            least.push(spent.clone());
        }
        is_new
    }

    fn contains(&self, linearization: &Linearization<T>, spent: &Spent) -> bool {
        self.0.get(linearization).is_some_and(|least| least.contains(spent))
    }

    fn iter(&self) -> impl Iterator<Item = (Linearization<T>, Spent)> {
        let all = self.0.iter();
        all.flat_map(|(it, least)| least.iter().map(|spent| (it.clone(), spent.clone())))
    }
}

/// Why a history is not linearizable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Conflict<T> {
    /// A request reuses the identifier of an earlier request with a different operation.
    Reused,
    /// An answer has an identifier that no request has.
    Unasked,
    /// An answer's result is not among these possible results.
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
#[derive(Clone)]
pub struct Effect<T> {
    /// The result of the call.
    pub result: T,
    /// The state after it.
    pub state: T,
}

/// A sequential object. Given a call's identifier, its operation and a state, it returns the
/// effect, or `None` if the call is known not to take effect in that state.
pub type Object<'a, T, E> = dyn FnMut(&T, &T, &T) -> Result<Option<Effect<T>>, E> + 'a;

impl<T: Clone + Ord> History<T> {
    /// Creates the empty history of an object whose initial state is `state`.
    pub fn new(state: T) -> Self {
        let first = Linearization { state, results: BTreeMap::new() };
        Self {
            open: BTreeMap::new(),
            answered: BTreeMap::new(),
            abandoned: Vec::new(),
            linearizations: Linearizations([(first, vec![Spent::default()])].into()),
        }
    }

    /// Adds a request. A repeated request belongs to the same call.
    ///
    /// # Errors
    /// If an earlier request with this identifier has another operation.
    pub fn add_request(&mut self, call: T, operation: T) -> Result<(), Conflict<T>> {
        let known = match self.answered.get(&call) {
            Some((known, _)) => known,
            None => self.open.entry(call).or_insert_with(|| operation.clone()),
        };
        if *known == operation { Ok(()) } else { Err(Conflict::Reused) }
    }

    /// Adds the request of a call that never gets an answer. The object must treat such calls alike
    /// if they have the same operation.
    ///
    /// # Errors
    /// As [`Self::add_request`].
    pub fn add_abandoned_request(&mut self, call: T, operation: T) -> Result<(), Conflict<T>> {
        if let Some((known, _)) = self.abandoned.iter().find(|(_, calls)| calls.contains(&call)) {
            return if *known == operation { Ok(()) } else { Err(Conflict::Reused) };
        }
        match self.abandoned.iter_mut().find(|(known, _)| *known == operation) {
            Some((_, calls)) => calls.push(call),
            None => self.abandoned.push((operation, vec![call])),
        }
        Ok(())
    }

    /// Adds the answer `result` to `call`, and keeps the linearizations that explain it. A repeated
    /// answer must have the same result.
    ///
    /// # Errors
    /// If no linearization explains the answer, or that cannot be decided. The history must not be
    /// used afterwards.
    pub fn add_answer<E>(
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
        let mut seen = std::mem::replace(&mut self.linearizations, Linearizations(BTreeMap::new()));
        // Linearizations with more abandoned calls come last, because many of them are dominated by
        // then.
        let mut left: VecDeque<_> = seen.iter().collect();
        let mut others = BTreeSet::new();
        let mut tried = 0;
        while let Some((mut linearization, spent)) = left.pop_front() {
            if !seen.contains(&linearization, &spent) {
                continue;
            }
            tried += 1;
            if let Some(expected) = linearization.results.remove(call) {
                if expected == *result {
                    self.linearizations.add(&linearization, &spent)
                } else {
                    others.insert(expected)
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
                if seen.add(&longer, &spent) {
                    left.push_front((longer, spent.clone()));
                }
            }
            for (number, (operation, calls)) in self.abandoned.iter().enumerate() {
                let Some(next) = calls.get(spent.count(number)) else { continue };
                let effect = object(next, operation, state).map_err(Stop::Object)?;
                let Some(effect) = effect.filter(|effect| effect.state != *state) else { continue };
                let longer = Linearization { state: effect.state, results: results.clone() };
                let spent = spent.incremented(number);
                if seen.add(&longer, &spent) {
                    left.push_back((longer, spent));
                }
            }
            if tried + left.len() > LINEARIZATIONS_MAX {
                return Err(Stop::TooMany);
            }
        }
        if self.linearizations.0.is_empty() {
            return Err(Stop::Conflict(Conflict::Result(others)));
        }
        let operation = self.open.remove(call).expect("the call is open");
        self.answered.insert(call.clone(), (operation, result.clone()));
        Ok(())
    }
}
