//! Evaluates terms in the intended model, in which maps and lists are finite.
//!
//! The model evaluates lemmas on a simulated run. It does not use the simplifications of terms, so
//! the tests of this crate also check the simplifications against it. If the clauses of a
//! comprehension do not determine its order, the model chooses one, and [`search_for_model`] tries
//! the choices.

mod comprehensions;
mod solutions;
pub(crate) mod values;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use evc_runtime::{Digest, Map, Tok, Value};
use values::{
    construct_value, expect_elements, expect_int, expect_map, make_list_or_bag, missing_value,
    select_field, variant_index,
};

use crate::sort::Sort;
use crate::term::{Op, Term};

/// The maximum number of integers in a range.
const RANGE_MAX: i64 = 10_000;

/// An interpretation of the symbols that the theory leaves uninterpreted.
pub(crate) trait Symbols {
    /// Returns the value at `args` of the uninterpreted function or machine state at the root of
    /// `term`, or `None` if it is undefined.
    fn apply_symbol(&self, model: &mut Model<'_>, term: &Term, args: &[Value]) -> Option<Value>;

    /// Returns the value of `version`, a version of a ghost variable, at `keys`, or `None` if it is
    /// not known.
    fn read_ghost(
        &self,
        model: &mut Model<'_>,
        version: &Term,
        keys: &[Value],
        sort: &Sort,
    ) -> Option<Value>;

    /// Returns the tuples of a ghost relation that match the given keys, where `None` matches any
    /// key. Returns `None` if the tuples cannot be listed.
    fn matching_tuples(&self, _version: &Value, _keys: &[Option<Value>]) -> Option<Tuples> {
        None
    }

    /// Returns the values to try for a variable of `sort` that no guard restricts to a finite set.
    fn guess_values(&self, sort: &Sort) -> BTreeSet<Value>;
}

/// Some tuples of a relation.
pub(crate) struct Tuples {
    /// The tuples, each as the list of its keys.
    pub(crate) listed: Vec<Value>,
    /// Whether `listed` contains all matching tuples of the relation.
    pub(crate) is_complete: bool,
    /// The number of the tuples that were looked at.
    pub(crate) work: u64,
}

/// A cache of term values, keyed by the address of the term's arguments. Each entry keeps its term
/// alive, so that no other term gets that address.
type Known = BTreeMap<*const Term, (Term, Outcome)>;

/// A value, and whether it depends on a value that the specification leaves undefined.
#[derive(Clone)]
struct Outcome {
    value: Value,
    is_arbitrary: bool,
}

/// A bound variable with its value, and a cache for the terms whose innermost free variable it is.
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
    /// The value of each comprehension whose order was chosen, keyed by its function and its
    /// arguments.
    chosen: BTreeMap<(Op, Vec<Value>), Outcome>,
    /// The accumulator values that folds have had so far, by sort.
    states: BTreeMap<Sort, BTreeSet<Value>>,
    /// The alternatives to take at the first choices. All later choices take alternative 0.
    plan: Vec<usize>,
    /// The number of the alternatives of each choice so far.
    alternatives: Vec<usize>,
    /// Whether a variable without a finite guard was tried with only some values, so that other
    /// values might change the result.
    pub(crate) is_incomplete: bool,
    /// Whether the evaluation has used a value that the specification leaves undefined, such as the
    /// head of `[]`.
    pub(crate) is_arbitrary: bool,
    /// Whether the guards of the current variable have listed only some tuples of a relation.
    has_partial_guard: bool,
    /// Whether the values that are tried for a location variable count as all locations.
    pub(crate) has_all_locations: bool,
    /// The number of terms that the model may still evaluate. At 0, quantifiers give up.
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

/// Searches for choices of order under which `holds` returns true, trying at most `tries` models.
/// Models that deviate from the default in few choices come first.
pub(crate) fn search_for_model(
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

/// Applies `value`, the value of a parameter, to `args`. Returns `None` if that fails at run time.
pub(crate) fn apply_parameter(value: &Value, args: &[Value]) -> Option<Value> {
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

    /// Chooses one of `count` alternatives according to the plan, and returns its index.
    fn choose_alternative(&mut self, count: usize) -> usize {
        if count == 1 {
            return 0;
        }
        let choice = self.plan.get(self.alternatives.len()).map_or(0, |choice| choice % count);
        self.alternatives.push(count);
        choice
    }

    /// Returns whether a result so far may be wrong, because a search was incomplete or an
    /// undefined value was used.
    pub(crate) fn is_doubtful(&self) -> bool {
        self.is_incomplete || self.is_arbitrary
    }

    pub(crate) fn spend_fuel(&mut self, work: u64) {
        self.fuel = self.fuel.saturating_sub(work);
    }

    /// Returns whether the evaluation has made a choice between several alternatives.
    pub(crate) fn has_chosen(&self) -> bool {
        !self.alternatives.is_empty()
    }

    /// Runs `body` with `variables` bound to `values`.
    pub(crate) fn with_bindings<T>(
        &mut self,
        variables: &[Term],
        values: &[Value],
        body: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let outcome = |value: &Value| Outcome { value: value.clone(), is_arbitrary: false };
        self.with_outcomes(variables, values.iter().map(outcome), body)
    }

    /// Runs `body` with `variables` bound to `outcomes`, which also say whether each value is
    /// undefined.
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
        let Value::Bool(truth) = self.evaluate(formula) else {
            panic!("{formula:?} is no formula")
        };
        truth
    }

    pub(crate) fn evaluate_all(&mut self, terms: &[Term]) -> Vec<Value> {
        terms.iter().map(|term| self.evaluate(term)).collect()
    }

    /// Evaluates `term`, and notes in `is_arbitrary` if the result depends on an undefined value.
    pub(crate) fn evaluate(&mut self, term: &Term) -> Value {
        let Outcome { value, is_arbitrary } = self.evaluate_cached(term);
        self.is_arbitrary |= is_arbitrary;
        value
    }

    /// Evaluates `term` through the cache. Whether it depends on an undefined value is returned,
    /// but not yet noted in the model.
    fn evaluate_cached(&mut self, term: &Term) -> Outcome {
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
        if !is_leaf && let Some((_, outcome)) = self.frame_cache(frame).get(&address) {
            return outcome.clone();
        }
        let outer = std::mem::take(&mut self.is_arbitrary);
        let value = self.evaluate_uncached(term);
        let outcome =
            Outcome { value, is_arbitrary: std::mem::replace(&mut self.is_arbitrary, outer) };
        if !is_leaf {
            self.frame_cache(frame).insert(address, (term.clone(), outcome.clone()));
        }
        outcome
    }

    /// Returns the cache of the frame with this index, or the cache of closed terms for `None`.
    fn frame_cache(&mut self, frame: Option<usize>) -> &mut Known {
        frame.map_or(&mut self.closed, |at| &mut self.frames[at].known)
    }

    /// Evaluates `term` without looking it up in the cache. Connectives and conditionals evaluate
    /// only the arguments that they need.
    fn evaluate_uncached(&mut self, term: &Term) -> Value {
        self.spend_fuel(1);
        Value::Bool(match (term.op(), term.args()) {
            (Op::And, parts) => parts.iter().all(|part| self.holds(part)),
            (Op::Or, parts) => parts.iter().any(|part| self.holds(part)),
            (Op::Ite, [condition, yes, no]) => {
                let branch = if self.holds(condition) { yes } else { no };
                return self.evaluate(branch);
            }
            (Op::Forall, _) => {
                !self.visit_solutions(term.bound_variables(), term.body(), false, &mut |_| true)
            }
            (Op::Exists, _) => {
                self.visit_solutions(term.bound_variables(), term.body(), true, &mut |_| true)
            }
            (Op::Using, _) => true,
            (Op::Trigger | Op::Induction, [body, ..]) | (Op::Have, [_, body]) => self.holds(body),
            // The arguments were lifted out of the clauses, which may never use them. So an
            // undefined argument does not count yet.
            (Op::Comprehension(template), args) => {
                let args = args.iter().map(|arg| self.evaluate_cached(arg)).collect();
                return self.evaluate_comprehension(term, template, args);
            }
            (Op::Read, [version, keys @ ..]) => {
                let keys = self.evaluate_all(keys);
                return self.read_ghost(version, &keys, term.sort());
            }
            (_, args) => {
                let args = self.evaluate_all(args);
                let value = self.apply_operator(term, &args);
                return self.or_missing(value, term.sort());
            }
        })
    }

    /// Returns the value of `version`, a version of a ghost variable, at `keys`.
    pub(crate) fn read_ghost(&mut self, version: &Term, keys: &[Value], sort: &Sort) -> Value {
        let symbols = self.symbols;
        let value = symbols.read_ghost(self, version, keys, sort);
        self.or_missing(value, sort)
    }

    /// Unwraps `value`. For `None`, notes the use of an undefined value and returns the placeholder
    /// of `sort`.
    fn or_missing(&mut self, value: Option<Value>, sort: &Sort) -> Value {
        self.is_arbitrary |= value.is_none();
        value.unwrap_or_else(|| missing_value(sort))
    }

    /// Returns the `result` of an integer operation, and notes it as undefined if it has
    /// overflowed.
    fn note_overflow(&mut self, (result, has_wrapped): (i64, bool)) -> i64 {
        self.is_arbitrary |= has_wrapped;
        result
    }

    /// Returns the integers from `first` up to but excluding `end`, or `None` if there are too
    /// many.
    fn integer_range(first: i64, end: i64) -> Option<impl Iterator<Item = Value>> {
        (end.saturating_sub(first) <= RANGE_MAX).then(|| (first..end).map(Value::Int))
    }

    /// Applies the function at the root of `term` to `args`. Returns `None` if the result is
    /// undefined.
    fn apply_operator(&mut self, term: &Term, args: &[Value]) -> Option<Value> {
        let sort = term.sort();
        let inner = || term.args()[0].sort();
        let changed = |map: &Value, change: &dyn Fn(&mut Map<Value, Value>)| {
            let mut map = expect_map(map).clone();
            change(&mut map);
            Value::Map(map)
        };
        Some(match (term.op(), args) {
            (Op::Bool(truth), []) => Value::Bool(*truth),
            (Op::Int(number), []) => Value::Int(*number),
            (Op::Literal(text), []) if sort.label() == "Tok" => Value::Tok(Tok::new(text)),
            (Op::Literal(text), []) => Value::Str(text.as_str().into()),
            (Op::Missing, []) => return None,
            (Op::Function(_) | Op::Group(_) | Op::State(_), _) => {
                self.apply_uninterpreted(term, args)?
            }
            (Op::Not, [Value::Bool(truth)]) => Value::Bool(!truth),
            (Op::Equal | Op::SameMap, [a, b]) => Value::Bool(a == b),
            (Op::Less, [a, b]) => Value::Bool(expect_int(a) < expect_int(b)),
            (Op::AtMost, [a, b]) => Value::Bool(expect_int(a) <= expect_int(b)),
            (Op::Add, _) => Value::Int(
                args.iter()
                    .fold(0, |sum, it| self.note_overflow(sum.overflowing_add(expect_int(it)))),
            ),
            (Op::Multiply, [a, b]) => {
                Value::Int(self.note_overflow(expect_int(a).overflowing_mul(expect_int(b))))
            }
            (Op::Quotient, [a, b]) => Value::Int(expect_int(a).checked_div_euclid(expect_int(b))?),
            (Op::Construct(own), _) => construct_value(sort, *own, args),
            (Op::Select { variant: own, .. }, [whole]) if variant_index(inner(), whole) != *own => {
                return None;
            }
            (Op::Select { variant, field }, [whole]) => {
                select_field(inner(), whole, *variant, *field)
            }
            (Op::Test(own), [whole]) => Value::Bool(variant_index(inner(), whole) == *own),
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
            (Op::Union, [base, more]) => changed(base, &|map| map.extend(expect_map(more).clone())),
            (Op::Has, [map, key]) => Value::Bool(expect_map(map).contains_key(key)),
            (Op::Get, [map, key]) => expect_map(map).get(key)?.clone(),
            (Op::Find, [map, key]) => match expect_map(map).get(key) {
                Some(value) => Value::Inl(value.clone().into()),
                None => Value::Inr(Value::Unit.into()),
            },
            (Op::Size, [map]) => Value::Int(expect_map(map).iter().count() as i64),
            (Op::Greatest, [start, set]) => Value::Int(
                expect_map(set)
                    .iter()
                    .map(|(it, _)| expect_int(it))
                    .fold(expect_int(start), i64::max),
            ),
            (Op::Least, [start, set]) => Value::Int(
                expect_map(set)
                    .iter()
                    .map(|(it, _)| expect_int(it))
                    .fold(expect_int(start), i64::min),
            ),
            (Op::Nil, []) => make_list_or_bag(sort, Vec::new()),
            (Op::Cons, [rest, first]) => make_list_or_bag(
                sort,
                [first].into_iter().chain(expect_elements(rest)).cloned().collect(),
            ),
            (Op::Range, _) if self.fuel == 0 => return None,
            (Op::Range, [first, end]) => {
                Value::list(Self::integer_range(expect_int(first), expect_int(end))?)
            }
            (Op::Length, [list]) => Value::Int(expect_elements(list).len() as i64),
            (Op::At, [list, index]) => {
                expect_elements(list).get(usize::try_from(expect_int(index)).ok()?)?.clone()
            }
            (Op::Tail, [whole]) => {
                self.is_arbitrary |= expect_elements(whole).is_empty();
                make_list_or_bag(sort, expect_elements(whole).iter().skip(1).cloned().collect())
            }
            (Op::Member, [list, value]) => Value::Bool(expect_elements(list).contains(value)),
            (Op::Precedes, [list, earlier, later]) => {
                let mut behind =
                    expect_elements(list).iter().skip_while(|it| *it != earlier).skip(1);
                Value::Bool(behind.any(|it| it == later))
            }
            (Op::Fold(_), _) if self.fuel == 0 => return None,
            (Op::Fold(template), [given @ .., start, list]) => {
                let step = template.body();
                self.with_bindings(template.bound_variables(), given, |this| {
                    expect_elements(list).iter().fold(start.clone(), |state, element| {
                        this.states.entry(sort.clone()).or_default().insert(state.clone());
                        let values = [state, element.clone()];
                        this.with_bindings(step.bound_variables(), &values, |this| {
                            this.evaluate(step.body())
                        })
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

    /// Applies the uninterpreted function at the root of `term` to `args`. The helper functions of
    /// the axioms are evaluated here, and all others by `symbols`.
    fn apply_uninterpreted(&mut self, term: &Term, args: &[Value]) -> Option<Value> {
        let name = if let Op::Function(name) = term.op() { name.as_str() } else { "" };
        match (name, args) {
            // The value of an `order` term does not matter, because the comprehension chooses its
            // order itself.
            _ if name.strip_prefix("order ").is_some_and(|number| !number.contains(' ')) => {
                Some(missing_value(term.sort()))
            }
            ("digested", [Value::Digest(digest)]) => self.digested.get(digest).cloned(),
            ("witness", [map]) => expect_map(map).iter().next().map(|(key, _)| key.clone()),
            ("difference", [a, b]) => {
                let mut keys = expect_map(a).iter().chain(expect_map(b).iter()).map(|(key, _)| key);
                keys.find(|key| expect_map(a).get(key) != expect_map(b).get(key)).cloned()
            }
            _ => {
                let symbols = self.symbols;
                symbols.apply_symbol(self, term, args)
            }
        }
    }
}
