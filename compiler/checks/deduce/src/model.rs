//! The intended model: the value of a term, with finite maps and lists.
//!
//! It gives lemmas their values on a run. It uses no simplification of terms, so the tests of this
//! crate also compare those with it. The order of a comprehension that its
//! clauses do not determine is a choice, and [`search`] tries the choices.

mod comprehensions;
mod solutions;
pub(crate) mod values;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use evc_runtime::{Digest, Map, Tok, Value};
use values::{construct, elements, entries, int, list, missing, select, variant};

use crate::sort::Sort;
use crate::term::{Op, Term};

/// The greatest number of the integers of a range.
const RANGE_MAX: i64 = 10_000;

/// The meaning of the symbols that the theory leaves open.
pub(crate) trait Symbols {
    /// The value of an uninterpreted function, or of the state of a machine; `None` if it has none.
    fn applied(&self, model: &mut Model<'_>, term: &Term, args: &[Value]) -> Option<Value>;

    /// The value of a version of a ghost at some keys; `None` if it is not known.
    fn read(
        &self,
        model: &mut Model<'_>,
        version: &Term,
        keys: &[Value],
        sort: &Sort,
    ) -> Option<Value>;

    /// The tuples of a relation that have some keys; `None` if they cannot be listed.
    fn tuples(&self, _version: &Value, _keys: &[Option<Value>]) -> Option<Tuples> {
        None
    }

    /// The values to try for a variable without a finite guard.
    fn guesses(&self, sort: &Sort) -> BTreeSet<Value>;
}

/// Some tuples of a relation.
pub(crate) struct Tuples {
    /// Each of them, as the list of its keys.
    pub(crate) listed: Vec<Value>,
    /// Whether the relation has no others.
    pub(crate) is_complete: bool,
    /// The number of the tuples that were looked at.
    pub(crate) work: u64,
}

/// The values of terms that were evaluated, by the addresses of their arguments. Each entry keeps
/// its term, so that no other one gets that address.
type Known = BTreeMap<*const Term, (Term, Outcome)>;

/// A value, and whether it rests on one that the text leaves undefined.
#[derive(Clone)]
struct Outcome {
    value: Value,
    is_arbitrary: bool,
}

/// A variable with its value, and the terms for which it is the innermost one.
struct Frame {
    variable: Term,
    outcome: Outcome,
    known: Known,
}

/// One interpretation of all terms.
pub(crate) struct Model<'s> {
    symbols: &'s dyn Symbols,
    frames: Vec<Frame>,
    closed: Known,
    digested: BTreeMap<Digest, Value>,
    /// The comprehensions whose order was chosen, by their arguments.
    chosen: BTreeMap<(Op, Vec<Value>), Outcome>,
    /// The states through which folds have gone.
    states: BTreeMap<Sort, BTreeSet<Value>>,
    /// The first choices. All later ones are 0.
    plan: Vec<usize>,
    /// The number of the alternatives of each choice so far.
    alternatives: Vec<usize>,
    /// Whether a variable without a finite guard has taken only some values, and more might matter.
    pub(crate) is_incomplete: bool,
    /// Whether it has used a value that the text leaves undefined, such as the head of `[]`.
    pub(crate) is_arbitrary: bool,
    /// Whether the guards of the current variable have listed only some tuples of a relation.
    has_partial_guard: bool,
    /// Whether the guesses for a location are all locations.
    pub(crate) has_all_locations: bool,
    /// The number of the terms that it may still evaluate. Without any, quantifiers give up.
    pub(crate) fuel: u64,
}

/// The result of a search for a model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Found {
    Model,
    Nothing,
    /// There were too many choices, or a variable had infinitely many values.
    Undecided,
}

/// Searches for choices with which a condition holds. Those with few deviations come first.
pub(crate) fn search(
    symbols: &dyn Symbols,
    tries: usize,
    holds: &mut dyn FnMut(&mut Model<'_>) -> bool,
) -> Found {
    let mut plans = VecDeque::from([Vec::new()]);
    let mut is_complete = true;
    for _ in 0..tries {
        let Some(plan) = plans.pop_front() else { break };
        let mut model = Model::new(symbols, plan.clone());
        if holds(&mut model) {
            return Found::Model;
        }
        is_complete &= !model.is_incomplete;
        for (at, count) in model.alternatives.iter().enumerate().skip(plan.len()) {
            for choice in 1..*count {
                let mut longer = plan.clone();
                longer.resize(at, 0);
                longer.push(choice);
                plans.push_back(longer);
            }
        }
    }
    if is_complete && plans.is_empty() { Found::Nothing } else { Found::Undecided }
}

/// The value of a parameter for some arguments; `None` if it faults.
pub(crate) fn parameter(value: &Value, args: &[Value]) -> Option<Value> {
    args.iter().try_fold(value.clone(), |function, arg| {
        let Value::Function(function) = function else { panic!("a parameter has its type") };
        function.call(arg.clone()).ok()
    })
}

impl<'s> Model<'s> {
    pub(crate) fn new(symbols: &'s dyn Symbols, plan: Vec<usize>) -> Self {
        Self {
            symbols,
            frames: Vec::new(),
            closed: Known::new(),
            digested: BTreeMap::new(),
            chosen: BTreeMap::new(),
            states: BTreeMap::new(),
            plan,
            alternatives: Vec::new(),
            is_incomplete: false,
            is_arbitrary: false,
            has_partial_guard: false,
            has_all_locations: false,
            fuel: u64::MAX,
        }
    }

    /// One of so many alternatives.
    fn choose(&mut self, count: usize) -> usize {
        if count == 1 {
            return 0;
        }
        let choice = self.plan.get(self.alternatives.len()).map_or(0, |choice| choice % count);
        self.alternatives.push(count);
        choice
    }

    /// Whether a value so far may be wrong.
    pub(crate) fn is_doubtful(&self) -> bool {
        self.is_incomplete || self.is_arbitrary
    }

    pub(crate) fn spend(&mut self, work: u64) {
        self.fuel = self.fuel.saturating_sub(work);
    }

    pub(crate) fn has_chosen(&self) -> bool {
        !self.alternatives.is_empty()
    }

    /// Evaluates something with values for some variables.
    pub(crate) fn with<T>(
        &mut self,
        variables: &[Term],
        values: &[Value],
        body: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let outcome = |value: &Value| Outcome { value: value.clone(), is_arbitrary: false };
        self.with_outcomes(variables, values.iter().map(outcome), body)
    }

    fn with_outcomes<T>(
        &mut self,
        variables: &[Term],
        outcomes: impl ExactSizeIterator<Item = Outcome>,
        body: impl FnOnce(&mut Self) -> T,
    ) -> T {
        assert_eq!(variables.len(), outcomes.len(), "each variable needs one value");
        let outer = self.frames.len();
        self.frames.extend(variables.iter().zip(outcomes).map(|(variable, outcome)| Frame {
            variable: variable.clone(),
            outcome,
            known: Known::new(),
        }));
        let result = body(self);
        self.frames.truncate(outer);
        result
    }

    pub(crate) fn holds(&mut self, formula: &Term) -> bool {
        let Value::Bool(truth) = self.value(formula) else { panic!("{formula:?} is no formula") };
        truth
    }

    pub(crate) fn values(&mut self, terms: &[Term]) -> Vec<Value> {
        terms.iter().map(|term| self.value(term)).collect()
    }

    pub(crate) fn value(&mut self, term: &Term) -> Value {
        let Outcome { value, is_arbitrary } = self.outcome(term);
        self.is_arbitrary |= is_arbitrary;
        value
    }

    /// The value of a term, which does not yet count as used.
    fn outcome(&mut self, term: &Term) -> Outcome {
        let frames = if term.is_closed() { &[][..] } else { &self.frames };
        let frame = frames.iter().rposition(|frame| term.mentions(&frame.variable));
        if let Op::Variable(..) = term.op() {
            return match frame {
                Some(at) => self.frames[at].outcome.clone(),
                None if term.sort().is_unit() => {
                    Outcome { value: Value::Unit, is_arbitrary: false }
                }
                None => panic!("{term:?} has no value"),
            };
        }
        let address = term.args().as_ptr();
        let is_leaf = term.args().is_empty();
        if !is_leaf && let Some((_, outcome)) = self.known(frame).get(&address) {
            return outcome.clone();
        }
        let outer = std::mem::take(&mut self.is_arbitrary);
        let value = self.computed(term);
        let outcome =
            Outcome { value, is_arbitrary: std::mem::replace(&mut self.is_arbitrary, outer) };
        if !is_leaf {
            self.known(frame).insert(address, (term.clone(), outcome.clone()));
        }
        outcome
    }

    fn known(&mut self, frame: Option<usize>) -> &mut Known {
        frame.map_or(&mut self.closed, |at| &mut self.frames[at].known)
    }

    /// The value of a term whose arguments may not all be needed.
    fn computed(&mut self, term: &Term) -> Value {
        self.spend(1);
        Value::Bool(match (term.op(), term.args()) {
            (Op::And, parts) => parts.iter().all(|part| self.holds(part)),
            (Op::Or, parts) => parts.iter().any(|part| self.holds(part)),
            (Op::Ite, [condition, yes, no]) => {
                let branch = if self.holds(condition) { yes } else { no };
                return self.value(branch);
            }
            (Op::Forall, _) => !self.solve(term.bound(), term.body(), false, &mut |_| true),
            (Op::Exists, _) => self.solve(term.bound(), term.body(), true, &mut |_| true),
            (Op::Using, _) => true,
            (Op::Trigger | Op::Induction, [body, ..]) | (Op::Have, [_, body]) => self.holds(body),
            // An argument was lifted out of the clauses, so they may never use it.
            (Op::Comprehension(template), args) => {
                let args = args.iter().map(|arg| self.outcome(arg)).collect();
                return self.comprehension(term, template, args);
            }
            (Op::Read, [version, keys @ ..]) => {
                let keys = self.values(keys);
                return self.read(version, &keys, term.sort());
            }
            (_, args) => {
                let args = self.values(args);
                let value = self.applied(term, &args);
                return self.or_missing(value, term.sort());
            }
        })
    }

    /// The value of a version of a ghost at some keys.
    pub(crate) fn read(&mut self, version: &Term, keys: &[Value], sort: &Sort) -> Value {
        let symbols = self.symbols;
        let value = symbols.read(self, version, keys, sort);
        self.or_missing(value, sort)
    }

    /// A value, or else the one that stands for all that the text leaves undefined.
    fn or_missing(&mut self, value: Option<Value>, sort: &Sort) -> Value {
        self.is_arbitrary |= value.is_none();
        value.unwrap_or_else(|| missing(sort))
    }

    /// The result of an operation on integers, which may have wrapped around.
    fn wrapped(&mut self, (result, has_wrapped): (i64, bool)) -> i64 {
        self.is_arbitrary |= has_wrapped;
        result
    }

    /// The integers from one up to another, exclusive; `None` if there are too many.
    fn range(first: i64, end: i64) -> Option<impl Iterator<Item = Value>> {
        (end.saturating_sub(first) <= RANGE_MAX).then(|| (first..end).map(Value::Int))
    }

    /// The value of the function at the root of a term; `None` if it is undefined.
    fn applied(&mut self, term: &Term, args: &[Value]) -> Option<Value> {
        let sort = term.sort();
        let inner = || term.args()[0].sort();
        let changed = |map: &Value, change: &dyn Fn(&mut Map<Value, Value>)| {
            let mut map = entries(map).clone();
            change(&mut map);
            Value::Map(map)
        };
        Some(match (term.op(), args) {
            (Op::Bool(truth), []) => Value::Bool(*truth),
            (Op::Int(number), []) => Value::Int(*number),
            (Op::Literal(text), []) if sort.label() == "Tok" => Value::Tok(Tok::new(text)),
            (Op::Literal(text), []) => Value::Str(text.as_str().into()),
            (Op::Missing, []) => return None,
            (Op::Function(_) | Op::Group(_) | Op::State(_), _) => self.uninterpreted(term, args)?,
            (Op::Not, [Value::Bool(truth)]) => Value::Bool(!truth),
            (Op::Equal | Op::SameMap, [a, b]) => Value::Bool(a == b),
            (Op::Less, [a, b]) => Value::Bool(int(a) < int(b)),
            (Op::AtMost, [a, b]) => Value::Bool(int(a) <= int(b)),
            (Op::Add, _) => Value::Int(
                args.iter().fold(0, |sum, it| self.wrapped(sum.overflowing_add(int(it)))),
            ),
            (Op::Multiply, [a, b]) => Value::Int(self.wrapped(int(a).overflowing_mul(int(b)))),
            (Op::Quotient, [a, b]) => Value::Int(int(a).checked_div_euclid(int(b))?),
            (Op::Construct(own), _) => construct(sort, *own, args),
            (Op::Select { variant: own, .. }, [whole]) if variant(inner(), whole) != *own => {
                return None;
            }
            (Op::Select { variant, field }, [whole]) => select(inner(), whole, *variant, *field),
            (Op::Test(own), [whole]) => Value::Bool(variant(inner(), whole) == *own),
            (Op::Digest, [value]) => {
                let digest = Digest::of(value);
                self.digested.insert(digest.clone(), value.clone());
                Value::Digest(digest)
            }
            (Op::Empty, []) => Value::Map(Map::default()),
            (Op::Put, [map, key, value]) => {
                changed(map, &|map| _ = map.insert(key.clone(), value.clone()))
            }
            (Op::Remove, [map, key]) => changed(map, &|map| _ = map.remove(key)),
            (Op::Union, [base, more]) => changed(base, &|map| map.extend(entries(more).clone())),
            (Op::Has, [map, key]) => Value::Bool(entries(map).contains_key(key)),
            (Op::Get, [map, key]) => entries(map).get(key)?.clone(),
            (Op::Find, [map, key]) => match entries(map).get(key) {
                Some(value) => Value::Inl(value.clone().into()),
                None => Value::Inr(Value::Unit.into()),
            },
            (Op::Size, [map]) => Value::Int(entries(map).iter().count() as i64),
            (Op::Greatest, [start, set]) => {
                Value::Int(entries(set).iter().map(|(it, _)| int(it)).fold(int(start), i64::max))
            }
            (Op::Least, [start, set]) => {
                Value::Int(entries(set).iter().map(|(it, _)| int(it)).fold(int(start), i64::min))
            }
            (Op::Nil, []) => list(sort, Vec::new()),
            (Op::Cons, [rest, first]) => {
                list(sort, [first].into_iter().chain(elements(rest)).cloned().collect())
            }
            (Op::Range, _) if self.fuel == 0 => return None,
            (Op::Range, [first, end]) => Value::list(Self::range(int(first), int(end))?),
            (Op::Length, [list]) => Value::Int(elements(list).len() as i64),
            (Op::At, [list, index]) => {
                elements(list).get(usize::try_from(int(index)).ok()?)?.clone()
            }
            (Op::Tail, [whole]) => {
                self.is_arbitrary |= elements(whole).is_empty();
                list(sort, elements(whole).iter().skip(1).cloned().collect())
            }
            (Op::Member, [list, value]) => Value::Bool(elements(list).contains(value)),
            (Op::Precedes, [list, earlier, later]) => {
                let mut behind = elements(list).iter().skip_while(|it| *it != earlier).skip(1);
                Value::Bool(behind.any(|it| it == later))
            }
            (Op::Fold(_), _) if self.fuel == 0 => return None,
            (Op::Fold(template), [given @ .., start, list]) => {
                let step = template.body();
                self.with(template.bound(), given, |this| {
                    elements(list).iter().fold(start.clone(), |state, element| {
                        this.states.entry(sort.clone()).or_default().insert(state.clone());
                        let values = [state, element.clone()];
                        this.with(step.bound(), &values, |this| this.value(step.body()))
                    })
                })
            }
            (Op::Sequence, _) => Value::list(args.to_vec()),
            (Op::Write, [old, keys @ .., value]) => {
                changed(old, &|map| _ = map.insert(Value::list(keys.to_vec()), value.clone()))
            }
            _ => panic!("the model has no value for {term:?}"),
        })
    }

    fn uninterpreted(&mut self, term: &Term, args: &[Value]) -> Option<Value> {
        let name = if let Op::Function(name) = term.op() { name.as_str() } else { "" };
        match (name, args) {
            // The value that stands for an order does not matter: the comprehension chooses.
            _ if name.strip_prefix("order ").is_some_and(|number| !number.contains(' ')) => {
                Some(missing(term.sort()))
            }
            ("digested", [Value::Digest(digest)]) => self.digested.get(digest).cloned(),
            ("witness", [map]) => entries(map).iter().next().map(|(key, _)| key.clone()),
            ("difference", [a, b]) => {
                let mut keys = entries(a).iter().chain(entries(b).iter()).map(|(key, _)| key);
                keys.find(|key| entries(a).get(key) != entries(b).get(key)).cloned()
            }
            _ => {
                let symbols = self.symbols;
                symbols.applied(self, term, args)
            }
        }
    }
}
