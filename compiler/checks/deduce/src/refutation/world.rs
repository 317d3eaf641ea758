//! The values of a run: the versions of its ghosts, the states of its nodes, and its functions.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_hir::DefId;
use evc_reference::Reference;
use evc_reference::observing::Fuel;
use evc_runtime::{Loc, Map, Value};

use crate::model::values::{elements, int, samples};
use crate::model::{Model, Symbols, Tuples, parameter};
use crate::sort::{Kind, Sort};
use crate::term::{Op, Term};

/// The work for one call of a recursive function, in evaluated expressions.
const CALL_FUEL: u64 = 20_000;

/// The number of the values of a run that a variable without a finite guard takes.
const SEEN_MAX: usize = 8;

/// The number of the random values that it takes besides.
const SAMPLES: usize = 3;

/// The value of a ghost at one moment.
#[derive(Clone, Default)]
pub(super) struct Version {
    /// The values that were written, by the lists of their keys; `None` for an undefined one.
    pub(super) entries: Map<Value, Option<Value>>,
    /// The tuples of a relation that cannot be listed.
    pub(super) regions: Vec<Rc<Region>>,
    /// The variables for the keys of a function, with its first value.
    pub(super) first: Option<Rc<(Vec<Term>, Term)>>,
    /// The tuples that the prover may count or not, such as a signed value that was dropped.
    pub(super) undecided: Map<Value, ()>,
}

/// A set of tuples that a formula describes, such as all integers below a bound.
pub(super) struct Region {
    /// The keys that all its tuples share.
    pub(super) shared: Vec<Option<Value>>,
    /// The variables for the keys in the formula.
    pub(super) keys: Vec<Term>,
    pub(super) formula: Term,
    /// The values of its other variables.
    pub(super) bindings: Bindings,
}

/// Some variables with their values.
#[derive(Clone, Default)]
pub(super) struct Bindings {
    pub(super) variables: Vec<Term>,
    pub(super) values: Vec<Value>,
}

impl Bindings {
    /// These bindings, and some more.
    pub(super) fn and(mut self, variables: &[Term], values: &[Value]) -> Self {
        self.variables.extend_from_slice(variables);
        self.values.extend_from_slice(values);
        self
    }

    pub(super) fn around<T>(
        &self,
        model: &mut Model<'_>,
        body: impl FnOnce(&mut Model<'_>) -> T,
    ) -> T {
        model.with(&self.variables, &self.values, body)
    }
}

/// The history and the states of all nodes, between two events.
#[derive(Clone)]
pub(super) struct World {
    /// The index of the version of each ghost.
    pub(super) history: Vec<Value>,
    /// The state of each machine at each location that does not lie.
    pub(super) states: Map<Loc, Vec<Value>>,
}

/// The meaning of the symbols in one run.
pub(super) struct Universe<'r> {
    pub(super) reference: &'r Reference,
    pub(super) params: &'r [Value],
    /// The variables and the body of each hidden function.
    pub(super) equations: &'r BTreeMap<DefId, (Vec<Term>, Term)>,
    /// The nodes that do not lie; `None` if no location does.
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
        &self.versions[int(index) as usize]
    }

    /// Adds a version, and returns its index.
    pub(super) fn add(&mut self, version: Version) -> Value {
        self.versions.push(version);
        Value::Int(self.versions.len() as i64 - 1)
    }

    fn definition(&self, model: &mut Model<'_>, id: DefId, args: &[Value]) -> Option<Value> {
        if let Some((variables, body)) = self.equations.get(&id) {
            return Some(model.with(variables, args, |model| model.value(body)));
        }
        let mut fuel = Fuel(CALL_FUEL);
        let result = self.reference.result(id, args, &mut fuel);
        model.spend(CALL_FUEL - fuel.0);
        // A call that faults has no value.
        result.ok().flatten()
    }
}

impl Region {
    fn may_have(&self, keys: impl Iterator<Item = Option<Value>>) -> bool {
        self.shared.iter().zip(keys).all(|(own, key)| own.is_none() || key.is_none() || *own == key)
    }
}

impl Symbols for Universe<'_> {
    fn applied(&self, model: &mut Model<'_>, term: &Term, args: &[Value]) -> Option<Value> {
        let name = match (term.op(), args) {
            (Op::State(machine), [Value::Loc(loc)]) => {
                return Some(self.states.get(loc)?[*machine].clone());
            }
            (Op::Function(name) | Op::Group(name), _) => name,
            _ => panic!("{term:?} is no open symbol"),
        };
        let index = |digits: &str| digits.parse::<u32>().expect("such a name ends in an index");
        match (&name.split(' ').collect::<Vec<_>>()[..], args) {
            ([.., "parameter", at], _) => parameter(&self.params[index(at) as usize], args),
            ([.., "definition", at], _) => self.definition(model, DefId(index(at)), args),
            (["lies"], [Value::Loc(loc)]) => {
                Some(Value::Bool(self.honest.as_ref().is_some_and(|honest| !honest.contains(loc))))
            }
            // The others are unknown values, such as `unset`.
            _ => None,
        }
    }

    fn read(
        &self,
        model: &mut Model<'_>,
        version: &Term,
        keys: &[Value],
        _: &Sort,
    ) -> Option<Value> {
        let Version { entries, regions, first, undecided } = self.version(&model.value(version));
        let tuple = Value::list(keys.to_vec());
        if let Some(written) = entries.get(&tuple) {
            return written.clone();
        }
        if let Some((variables, first)) = first.as_deref() {
            return Some(model.with(variables, keys, |model| model.value(first)));
        }
        model.spend(regions.len() as u64);
        let has = |region: &Rc<Region>| {
            region.may_have(keys.iter().cloned().map(Some))
                && region.bindings.around(model, |model| {
                    model.with(&region.keys, keys, |model| model.holds(&region.formula))
                })
        };
        (!undecided.contains_key(&tuple)).then(|| Value::Bool(regions.iter().any(has)))
    }

    fn tuples(&self, version: &Value, keys: &[Option<Value>]) -> Option<Tuples> {
        let Version { entries, regions, undecided, .. } = self.version(version);
        let fits = |tuple: &&Value| {
            let mut pairs = keys.iter().zip(elements(tuple));
            pairs.all(|(known, key)| known.as_ref().is_none_or(|known| known == key))
        };
        Some(Tuples {
            listed: entries.iter().map(|(tuple, _)| tuple).filter(fits).cloned().collect(),
            is_complete: undecided.iter().next().is_none()
                && !regions.iter().any(|region| region.may_have(keys.iter().cloned())),
            work: (entries.iter().count() + regions.len()) as u64 / 4,
        })
    }

    fn guesses(&self, sort: &Sort) -> BTreeSet<Value> {
        let seen = self.seen.get(sort).map_or(&[][..], Vec::as_slice);
        if *sort == Sort::loc() {
            return seen.iter().cloned().collect();
        }
        // Half of them are the first values of the run, and half the latest.
        let is_taken = |at: &usize| *at < SEEN_MAX / 2 || at + SEEN_MAX / 2 >= seen.len();
        let mut guesses: BTreeSet<Value> =
            (0..seen.len()).filter(is_taken).map(|at| seen[at].clone()).collect();
        // The configuration gives a type parameter its type, so its values cannot be made up.
        let is_opaque = |part: &Sort| matches!(part.kind(), Kind::Atom) && *part != Sort::loc();
        if !sort.any(&is_opaque) {
            guesses.append(&mut samples(sort, SAMPLES));
        }
        guesses
    }
}
