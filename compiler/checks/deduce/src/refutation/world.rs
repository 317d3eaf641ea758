//! The concrete values of a run: the versions of its ghost variables, the states of its nodes, and
//! its functions.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_hir::DefId;
use evc_reference::Reference;
use evc_reference::observing::Fuel;
use evc_runtime::{Loc, Map, Value};

use crate::model::values::{expect_elements, expect_int, sample_values};
use crate::model::{Model, Symbols, Tuples, apply_parameter};
use crate::sort::{Kind, Sort};
use crate::term::{Op, Term};

/// The work limit for one call of a recursive function, in evaluated expressions.
const CALL_FUEL: u64 = 20_000;

/// The maximum number of values from the run that are tried for a variable without a finite guard.
const SEEN_MAX: usize = 8;

/// The number of random values that are also tried for a variable without a finite guard.
const SAMPLES: usize = 3;

/// The value of a ghost variable at one moment.
#[derive(Clone, Default)]
pub(super) struct Version {
    /// The values that were written, keyed by the lists of their keys; `None` for an undefined
    /// value.
    pub(super) entries: Map<Value, Option<Value>>,
    /// The tuples of a relation that cannot be listed.
    pub(super) regions: Vec<Rc<Region>>,
    /// For a ghost function, the variables for its keys and its initial value.
    pub(super) first: Option<Rc<(Vec<Term>, Term)>>,
    /// The tuples that the prover may or may not count, such as a signed value that was dropped.
    pub(super) undecided: Map<Value, ()>,
}

/// A set of tuples that a formula describes, such as all integers below a bound.
pub(super) struct Region {
    /// For each key, its value if all tuples of the region agree on it.
    pub(super) shared: Vec<Option<Value>>,
    /// The variables for the keys in the formula.
    pub(super) keys: Vec<Term>,
    pub(super) formula: Term,
    /// The values of the formula's other variables.
    pub(super) bindings: Bindings,
}

/// Some variables with their values.
#[derive(Clone, Default)]
pub(super) struct Bindings {
    pub(super) variables: Vec<Term>,
    pub(super) values: Vec<Value>,
}

impl Bindings {
    /// Returns these bindings extended with `values` for `variables`.
    pub(super) fn extended_with(mut self, variables: &[Term], values: &[Value]) -> Self {
        self.variables.extend_from_slice(variables);
        self.values.extend_from_slice(values);
        self
    }

    /// Runs `body` with these bindings added to `model`.
    pub(super) fn run_in_model<T>(
        &self,
        model: &mut Model<'_>,
        body: impl FnOnce(&mut Model<'_>) -> T,
    ) -> T {
        model.with_bindings(&self.variables, &self.values, body)
    }
}

/// The ghost state and the states of all nodes, between two events.
#[derive(Clone)]
pub(super) struct World {
    /// For each ghost variable, the index of its version in `Universe::versions`.
    pub(super) history: Vec<Value>,
    /// The state of each state machine at each honest location.
    pub(super) states: Map<Loc, Vec<Value>>,
}

/// The meaning of the symbols in one run.
pub(super) struct Universe<'r> {
    pub(super) reference: &'r Reference,
    pub(super) params: &'r [Value],
    /// The variables and the body of each hidden function.
    pub(super) equations: &'r BTreeMap<DefId, (Vec<Term>, Term)>,
    /// The honest nodes; `None` if no location is Byzantine.
    pub(super) honest: Option<BTreeSet<Loc>>,
    /// All versions of all ghosts so far.
    pub(super) versions: Vec<Version>,
    /// The values that have occurred, in the order of their first occurrences.
    pub(super) seen: BTreeMap<Sort, Vec<Value>>,
    /// The states that `value-at` reads.
    pub(super) states: Map<Loc, Vec<Value>>,
}

impl Universe<'_> {
    pub(super) fn version(&self, index: &Value) -> &Version {
        &self.versions[expect_int(index) as usize]
    }

    /// Adds a version, and returns its index.
    pub(super) fn add_version(&mut self, version: Version) -> Value {
        self.versions.push(version);
        Value::Int(self.versions.len() as i64 - 1)
    }

    /// Evaluates a call of the definition `id`: by its equation if it is hidden, and otherwise with
    /// the reference interpreter.
    fn call_definition(&self, model: &mut Model<'_>, id: DefId, args: &[Value]) -> Option<Value> {
        if let Some((variables, body)) = self.equations.get(&id) {
            return Some(model.with_bindings(variables, args, |model| model.evaluate(body)));
        }
        let mut fuel = Fuel(CALL_FUEL);
        let result = self.reference.result(id, args, &mut fuel);
        model.spend_fuel(CALL_FUEL - fuel.0);
        // A call that fails at run time has no value.
        result.ok().flatten()
    }
}

impl Region {
    /// Returns whether the region may contain a tuple with `keys`, judging only by its shared keys.
    /// `None` matches any key.
    fn may_contain(&self, keys: impl Iterator<Item = Option<Value>>) -> bool {
        self.shared.iter().zip(keys).all(|(own, key)| own.is_none() || key.is_none() || *own == key)
    }
}

impl Symbols for Universe<'_> {
    fn apply_symbol(&self, model: &mut Model<'_>, term: &Term, args: &[Value]) -> Option<Value> {
        let name = match (term.op(), args) {
            (Op::State(machine), [Value::Loc(loc)]) => {
                return Some(self.states.get(loc)?[*machine].clone());
            }
            (Op::Function(name) | Op::Group(name), _) => name,
            _ => panic!("{term:?} is no open symbol"),
        };
        let index = |digits: &str| digits.parse::<u32>().expect("such a name ends in an index");
        match (&name.split(' ').collect::<Vec<_>>()[..], args) {
            ([.., "parameter", at], _) => apply_parameter(&self.params[index(at) as usize], args),
            ([.., "definition", at], _) => self.call_definition(model, DefId(index(at)), args),
            (["lies"], [Value::Loc(loc)]) => {
                Some(Value::Bool(self.honest.as_ref().is_some_and(|honest| !honest.contains(loc))))
            }
            // The others are unknown values, such as `unset`.
            _ => None,
        }
    }

    fn read_ghost(
        &self,
        model: &mut Model<'_>,
        version: &Term,
        keys: &[Value],
        _: &Sort,
    ) -> Option<Value> {
        let Version { entries, regions, first, undecided } = self.version(&model.evaluate(version));
        let tuple = Value::list(keys.to_vec());
        if let Some(written) = entries.get(&tuple) {
            return written.clone();
        }
        if let Some((variables, first)) = first.as_deref() {
            return Some(model.with_bindings(variables, keys, |model| model.evaluate(first)));
        }
        model.spend_fuel(regions.len() as u64);
        let has = |region: &Rc<Region>| {
            region.may_contain(keys.iter().cloned().map(Some))
                && region.bindings.run_in_model(model, |model| {
                    model.with_bindings(&region.keys, keys, |model| model.holds(&region.formula))
                })
        };
        (!undecided.contains_key(&tuple)).then(|| Value::Bool(regions.iter().any(has)))
    }

    fn matching_tuples(&self, version: &Value, keys: &[Option<Value>]) -> Option<Tuples> {
        let Version { entries, regions, undecided, .. } = self.version(version);
        let fits = |tuple: &&Value| {
            let mut pairs = keys.iter().zip(expect_elements(tuple));
            pairs.all(|(known, key)| known.as_ref().is_none_or(|known| known == key))
        };
        Some(Tuples {
            listed: entries.iter().map(|(tuple, _)| tuple).filter(fits).cloned().collect(),
            is_complete: undecided.iter().next().is_none()
                && !regions.iter().any(|region| region.may_contain(keys.iter().cloned())),
            work: (entries.iter().count() + regions.len()) as u64 / 4,
        })
    }

    fn guess_values(&self, sort: &Sort) -> BTreeSet<Value> {
        let seen = self.seen.get(sort).map_or(&[][..], Vec::as_slice);
        if *sort == Sort::loc() {
            return seen.iter().cloned().collect();
        }
        // Take half of the guesses from the first values of the run, and half from the latest.
        let is_taken = |at: &usize| *at < SEEN_MAX / 2 || at + SEEN_MAX / 2 >= seen.len();
        let mut guesses: BTreeSet<Value> =
            (0..seen.len()).filter(is_taken).map(|at| seen[at].clone()).collect();
        // The configuration gives a type parameter its type, so its values cannot be made up.
        let is_opaque = |part: &Sort| matches!(part.kind(), Kind::Atom) && *part != Sort::loc();
        if !sort.has_part(&is_opaque) {
            guesses.append(&mut sample_values(sort, SAMPLES));
        }
        guesses
    }
}
