//! The intended model: the value of a term, with finite maps and lists.
//!
//! It uses no simplification of terms, so it can test them. The order of a comprehension that its
//! clauses do not determine is a choice, and [`search`] tries the choices.

mod comprehensions;
mod solutions;
pub(super) mod values;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use evc_runtime::{Digest, Map, Tok, Value};
use values::{construct, elements, entries, int, list, missing, select, variant};

use crate::evaluation::probes::{Ending, Recursion};
use crate::sort::Sort;
use crate::term::{Op, Term};

/// The meaning of the symbols that the theory leaves open.
#[derive(Default)]
pub(super) struct Symbols {
    /// The constants, by their names or by the first words of these. A version of a ghost is a map
    /// from the lists of its keys.
    pub(super) constants: BTreeMap<String, Value>,
    /// The values of the parameters, in order.
    pub(super) params: Vec<Value>,
    pub(super) liars: Vec<Value>,
    pub(super) recursions: BTreeMap<Op, Recursion>,
}

/// The values of terms that were evaluated, by the addresses of their arguments. Each entry keeps
/// its term, so that no other one gets that address.
type Known = BTreeMap<*const Term, (Term, Value)>;

/// A variable with its value, and the terms for which it is the innermost one.
struct Frame {
    variable: Term,
    value: Value,
    known: Known,
}

/// One interpretation of all terms.
pub(super) struct Model<'s> {
    symbols: &'s Symbols,
    frames: Vec<Frame>,
    closed: Known,
    /// The versions of relations that a fact defines, each with its keys and its formula.
    pub(super) versions: BTreeMap<Term, (Vec<Term>, Term)>,
    digested: BTreeMap<Digest, Value>,
    /// The comprehensions whose order was chosen, by their arguments.
    chosen: BTreeMap<(Op, Vec<Value>), Value>,
    /// The states through which folds have gone.
    states: BTreeMap<Sort, BTreeSet<Value>>,
    /// The first choices. All later ones are 0.
    plan: Vec<usize>,
    /// The number of the alternatives of each choice so far.
    alternatives: Vec<usize>,
    /// Whether a variable without a finite guard has taken only some values, and more might matter.
    pub(super) is_incomplete: bool,
}

/// The result of a search for a model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Found {
    Model,
    Nothing,
    /// There were too many choices, or a variable had infinitely many values.
    Undecided,
}

/// Searches for choices with which a condition holds. Those with few deviations come first.
pub(super) fn search(
    symbols: &Symbols,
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

impl<'s> Model<'s> {
    pub(super) fn new(symbols: &'s Symbols, plan: Vec<usize>) -> Self {
        Self {
            symbols,
            frames: Vec::new(),
            closed: Known::new(),
            versions: BTreeMap::new(),
            digested: BTreeMap::new(),
            chosen: BTreeMap::new(),
            states: BTreeMap::new(),
            plan,
            alternatives: Vec::new(),
            is_incomplete: false,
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

    pub(super) fn has_chosen(&self) -> bool {
        !self.alternatives.is_empty()
    }

    /// Evaluates something with values for some variables.
    pub(super) fn with<T>(
        &mut self,
        variables: &[Term],
        values: &[Value],
        body: impl FnOnce(&mut Self) -> T,
    ) -> T {
        assert_eq!(variables.len(), values.len(), "each variable needs one value");
        let outer = self.frames.len();
        self.frames.extend(variables.iter().zip(values).map(|(variable, value)| Frame {
            variable: variable.clone(),
            value: value.clone(),
            known: Known::new(),
        }));
        let result = body(self);
        self.frames.truncate(outer);
        result
    }

    pub(super) fn holds(&mut self, formula: &Term) -> bool {
        let Value::Bool(truth) = self.value(formula) else { panic!("{formula:?} is no formula") };
        truth
    }

    pub(super) fn values(&mut self, terms: &[Term]) -> Vec<Value> {
        terms.iter().map(|term| self.value(term)).collect()
    }

    pub(super) fn value(&mut self, term: &Term) -> Value {
        let frames = if term.is_closed() { &[][..] } else { &self.frames };
        let frame = frames.iter().rposition(|frame| term.mentions(&frame.variable));
        if let Op::Variable(..) = term.op() {
            return match frame {
                Some(at) => self.frames[at].value.clone(),
                None if term.sort().is_unit() => Value::Unit,
                None => panic!("{term:?} has no value"),
            };
        }
        if term.args().is_empty() {
            return self.computed(term);
        }
        let address = term.args().as_ptr();
        if let Some((_, value)) = self.known(frame).get(&address) {
            return value.clone();
        }
        let value = self.computed(term);
        self.known(frame).insert(address, (term.clone(), value.clone()));
        value
    }

    fn known(&mut self, frame: Option<usize>) -> &mut Known {
        frame.map_or(&mut self.closed, |at| &mut self.frames[at].known)
    }

    /// The value of a term whose arguments may not all be needed.
    fn computed(&mut self, term: &Term) -> Value {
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
            (Op::Read, [version, keys @ ..]) => {
                let keys = self.values(keys);
                return self.read(version, &keys, term.sort());
            }
            (_, args) => {
                let args = self.values(args);
                return self.applied(term, &args);
            }
        })
    }

    /// The value of a version of a ghost at some keys.
    pub(super) fn read(&mut self, version: &Term, keys: &[Value], sort: &Sort) -> Value {
        if let Some((variables, formula)) = self.versions.get(version).cloned() {
            return self.with(&variables, keys, |this| this.value(&formula));
        }
        let version = self.value(version);
        let absent = || if *sort == Sort::bool() { Value::Bool(false) } else { missing(sort) };
        entries(&version).get(&Value::list(keys.to_vec())).cloned().unwrap_or_else(absent)
    }

    /// The value of the function at the root of a term.
    fn applied(&mut self, term: &Term, args: &[Value]) -> Value {
        let sort = term.sort();
        let inner = || term.args()[0].sort();
        let or_missing = |part: Option<&Value>| part.cloned().unwrap_or_else(|| missing(sort));
        let changed = |map: &Value, change: &dyn Fn(&mut Map<Value, Value>)| {
            let mut map = entries(map).clone();
            change(&mut map);
            Value::Map(map)
        };
        match (term.op(), args) {
            (Op::Bool(truth), []) => Value::Bool(*truth),
            (Op::Int(number), []) => Value::Int(*number),
            (Op::Literal(text), []) if sort.label() == "Tok" => Value::Tok(Tok::new(text)),
            (Op::Literal(text), []) => Value::Str(text.as_str().into()),
            (Op::Missing, []) => missing(sort),
            (Op::Function(name) | Op::Group(name), _) => self.uninterpreted(term, name, args),
            (Op::Not, [Value::Bool(truth)]) => Value::Bool(!truth),
            (Op::Equal | Op::SameMap, [a, b]) => Value::Bool(a == b),
            (Op::Less, [a, b]) => Value::Bool(int(a) < int(b)),
            (Op::AtMost, [a, b]) => Value::Bool(int(a) <= int(b)),
            (Op::Add, _) => Value::Int(args.iter().map(int).fold(0, i64::wrapping_add)),
            (Op::Multiply, [a, b]) => Value::Int(int(a).wrapping_mul(int(b))),
            (Op::Quotient, [a, b]) => {
                or_missing(int(a).checked_div_euclid(int(b)).map(Value::Int).as_ref())
            }
            (Op::Construct(own), _) => construct(sort, *own, args),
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
            (Op::Get, [map, key]) => or_missing(entries(map).get(key)),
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
            (Op::Range, [first, end]) => Value::list((int(first)..int(end)).map(Value::Int)),
            (Op::Length, [list]) => Value::Int(elements(list).len() as i64),
            (Op::At, [list, index]) => {
                or_missing(usize::try_from(int(index)).ok().and_then(|at| elements(list).get(at)))
            }
            (Op::Tail, [whole]) => list(sort, elements(whole).iter().skip(1).cloned().collect()),
            (Op::Member, [list, value]) => Value::Bool(elements(list).contains(value)),
            (Op::Precedes, [list, earlier, later]) => {
                let mut behind = elements(list).iter().skip_while(|it| *it != earlier).skip(1);
                Value::Bool(behind.any(|it| it == later))
            }
            (Op::Comprehension(template), _) => self.comprehension(term, template, args),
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
        }
    }

    fn uninterpreted(&mut self, term: &Term, name: &str, args: &[Value]) -> Value {
        let symbols = self.symbols;
        let sort = term.sort();
        let words: Vec<&str> = name.split(' ').collect();
        if let Some(value) = symbols.constants.get(name).or(symbols.constants.get(words[0])) {
            return value.clone();
        }
        match (&words[..], args) {
            ([_, "parameter", index], _) => {
                let param = symbols.params[index.parse::<usize>().unwrap()].clone();
                let result = args.iter().try_fold(param, |function, arg| {
                    let Value::Function(function) = function else { panic!("{name} takes less") };
                    function.call(arg.clone())
                });
                result.unwrap_or_else(|_| missing(sort))
            }
            (["recursion", _], _) => {
                let Recursion { params, endings } = &symbols.recursions[term.op()];
                self.with(params, args, |this| {
                    let ending = this.ending(endings).expect("a function has a path for each call");
                    this.value(&endings[ending].results[0])
                })
            }
            (["lies"], [location]) => Value::Bool(symbols.liars.contains(location)),
            // The value that stands for an order does not matter: the comprehension chooses.
            (["order" | "fault", _], _) => missing(sort),
            (["digested"], [Value::Digest(digest)]) => self.digested[digest].clone(),
            (["witness"], [map]) => {
                entries(map).iter().next().map_or_else(|| missing(sort), |(key, _)| key.clone())
            }
            (["difference"], [a, b]) => {
                let mut keys = entries(a).iter().chain(entries(b).iter()).map(|(key, _)| key);
                let key = keys.find(|key| entries(a).get(key) != entries(b).get(key));
                key.cloned().unwrap_or_else(|| missing(sort))
            }
            _ => panic!("the model has no value for the function `{name}`"),
        }
    }

    /// The index of the first path whose conditions hold.
    pub(super) fn ending(&mut self, endings: &[Ending]) -> Option<usize> {
        endings.iter().position(|ending| ending.conditions.iter().all(|fact| self.holds(fact)))
    }
}
