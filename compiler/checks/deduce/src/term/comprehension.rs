//! Comprehensions: lists and maps that clauses describe.
//!
//! A comprehension is represented as a function whose arguments are its largest subterms that do
//! not depend on its generators (lambda lifting). So the same comprehension in a handler and in a
//! lemma is the same function.

use std::slice::from_ref;

use super::{Op, Substitution, Term};
use crate::sort::{Shape, Sort};

/// A variable that takes values from a collection, in the order of that collection.
#[derive(Clone)]
pub(crate) struct Generator {
    pub(crate) variable: Term,
    /// The list that the variable ranges over, or the map whose keys it ranges over; `()` if the
    /// order is not known or does not matter.
    pub(crate) source: Term,
}

/// A comprehension clause: it yields `element` for all values of the generators that satisfy
/// `guard`. The guard also states that these values are in their sources.
#[derive(Clone)]
pub(crate) struct Clause<T = Term> {
    pub(crate) generators: Vec<Generator>,
    pub(crate) guard: Term,
    pub(crate) element: T,
}

impl Generator {
    pub(crate) fn unordered(variable: Term) -> Self {
        Self { variable, source: Term::unit() }
    }

    /// Returns whether the generator takes no value twice.
    pub(crate) fn is_distinct(&self) -> bool {
        matches!(self.source.op(), Op::Range | Op::Group(_))
            || self.source.sort().key_and_value().is_some()
    }
}

impl<T> Clause<T> {
    /// Returns the clause that yields `element` exactly once.
    pub(crate) fn single(element: T) -> Self {
        Self { generators: Vec::new(), guard: Term::bool(true), element }
    }

    pub(crate) fn variables(&self) -> Vec<Term> {
        self.generators.iter().map(|generator| generator.variable.clone()).collect()
    }

    /// Puts `condition` before the guard of the clause, as a further conjunct.
    pub(crate) fn with_guard(self, condition: &Term) -> Self {
        Self { guard: condition.and(&self.guard), ..self }
    }

    pub(crate) fn with_element<U>(&self, element: U) -> Clause<U> {
        Clause { generators: self.generators.clone(), guard: self.guard.clone(), element }
    }

    /// Nests `inner` inside this clause, like an inner loop. The result has the generators and
    /// guards of both, and the element of `inner`.
    pub(crate) fn nest_inner<U>(&self, inner: Clause<U>) -> Clause<U> {
        let generators = [self.generators.clone(), inner.generators].concat();
        Clause { generators, guard: self.guard.and(&inner.guard), element: inner.element }
    }

    /// Applies `substitution` to the generators and the guard, and replaces the element by
    /// `element`.
    pub(crate) fn substituted<U>(&self, substitution: &Substitution, element: U) -> Clause<U> {
        let generator = |own: &Generator| Generator {
            variable: substitution.apply(&own.variable),
            source: substitution.apply(&own.source),
        };
        let generators = self.generators.iter().map(generator).collect();
        Clause { generators, guard: substitution.apply(&self.guard), element }
    }

    /// Returns the formula that `condition` holds for some element of the clause.
    pub(crate) fn exists(&self, condition: &Term) -> Term {
        let solved = self.with_element(Term::unit()).with_guard_last(condition).solve_equations();
        Term::exists(&solved.variables(), &solved.guard)
    }

    /// Returns the formula that `condition` holds for every element of the clause.
    pub(crate) fn forall(&self, condition: &Term) -> Term {
        let mut clause = self.with_element(condition.clone());
        while let Some((variable, value)) =
            clause.find_determined_variable(&clause.guard.and(&clause.element.not()))
        {
            clause = clause.eliminate_generator(&variable, &value);
        }
        Term::forall(&clause.variables(), &clause.guard.implies(&clause.element))
    }

    /// Puts `condition` after the guard of the clause, as a further conjunct.
    fn with_guard_last(self, condition: &Term) -> Self {
        Self { guard: self.guard.and(condition), ..self }
    }
}

impl Clause {
    /// Returns the clause that yields each key-value pair of `map`.
    pub(crate) fn map_entries(map: &Term) -> Self {
        let (sort, _) = map.sort().key_and_value().expect("only a map has entries");
        let key = Term::variable("key", sort);
        Self {
            guard: map.has_key(&key),
            element: Term::pair(&key, &map.get(&key)),
            generators: vec![Generator { variable: key, source: map.clone() }],
        }
    }

    /// Eliminates each generator whose value an equation in the guard determines. For example,
    /// `f x` for all `x` with `x = a` becomes just `f a`.
    pub(crate) fn solve_equations(mut self) -> Self {
        while let Some((variable, value)) = self.find_determined_variable(&self.guard) {
            self = self.eliminate_generator(&variable, &value);
        }
        self
    }

    /// Finds a generator variable that the equations among the conjuncts of `formula` determine,
    /// and returns it with its value.
    fn find_determined_variable(&self, formula: &Term) -> Option<(Term, Term)> {
        let conjuncts = formula.conjuncts();
        let equations = conjuncts.iter().filter(|it| matches!(it.op(), Op::Equal | Op::SameMap));
        let both_ways =
            |it: &Term| [[0, 1], [1, 0]].map(|sides| sides.map(|at| it.args()[at].clone()));
        let equations: Vec<[Term; 2]> = equations.flat_map(both_ways).collect();
        self.generators.iter().find_map(|Generator { variable, .. }| {
            Some((variable.clone(), solve_for_part(variable, variable, &equations)?))
        })
    }

    /// Removes the generator of `variable`, and substitutes `value` for the variable.
    fn eliminate_generator(mut self, variable: &Term, value: &Term) -> Self {
        self.generators.retain(|generator| generator.variable != *variable);
        let substitution = Substitution::new(from_ref(variable), from_ref(value));
        self.substituted(&substitution, substitution.apply(&self.element))
    }

    /// Restricts the clause to the elements for which `part` equals `target`, and eliminates the
    /// generators that this determines.
    pub(crate) fn where_equal(self, part: &Term, target: &Term) -> Self {
        let equal = fieldwise_equality(part, target, &self.variables());
        self.with_guard_last(&equal).solve_equations()
    }

    /// Returns the term for the number of assignments to the generators that satisfy the guard.
    pub(crate) fn count_solutions(&self) -> Term {
        let mut clause = self.with_element(Term::unit());
        // An equation may determine one half of a key, as in a map from a round and a voter.
        for variable in self.variables() {
            if variable.sort().shape() == Some(Shape::Pair) {
                let halves = [0, 1].map(|at| Term::variable("key", variable.field(at).sort()));
                let mut split = clause
                    .clone()
                    .eliminate_generator(&variable, &Term::pair(&halves[0], &halves[1]));
                split.generators.extend(halves.map(Generator::unordered));
                let split = split.solve_equations();
                if split.generators.len() <= clause.generators.len() {
                    clause = split;
                }
            }
        }
        let clause = clause.solve_equations();
        let Some(key) = clause.variables().into_iter().reduce(|a, b| Term::pair(&a, &b)) else {
            return clause.guard.if_then_else(&Term::int(1), &Term::int(0));
        };
        match (clause.guard.op(), clause.guard.args()) {
            (Op::Has, [map, own]) if *own == key && !map.mentions_any(&clause.variables()) => {
                map.size()
            }
            _ => Term::set_of(&[clause.with_element(key)]).size(),
        }
    }

    /// Encodes the clause as a lambda term over its variables, with the body
    /// `(guard, element, sources…)`.
    fn to_lambda(&self) -> Term {
        let sources = self.generators.iter().map(|generator| generator.source.clone());
        let parts = [self.guard.clone(), self.element.clone()].into_iter().chain(sources);
        Term::bind(&Op::Lambda, &self.variables(), &Term::sequence(parts.collect()))
    }

    /// Decodes a term that `to_lambda` has built, with fresh variables for the generators.
    fn from_lambda(term: &Term) -> Self {
        let (variables, body) = term.open_binder();
        let [guard, element, sources @ ..] = body.args() else { panic!("{body:?} is no clause") };
        let generator =
            |(variable, source): (Term, &Term)| Generator { variable, source: source.clone() };
        let generators = variables.into_iter().zip(sources).map(generator).collect();
        Self { generators, guard: guard.clone(), element: element.clone() }
    }

    fn without_order(&self) -> Self {
        let generators = self.variables().into_iter().map(Generator::unordered).collect();
        Self { generators, ..self.clone() }
    }

    /// Returns whether the key of each element determines all generators, so that no two elements
    /// have the same key. The elements must be map entries.
    pub(crate) fn has_unique_keys(&self) -> bool {
        let key = self.element.field(0);
        self.clone().where_equal(&key, &Term::variable("key", key.sort())).generators.is_empty()
    }
}

/// Returns the value that `equations` give to `part`, which is `variable` or a field of it. For
/// example, `fst v = a` and `snd v = b` give `(a, b)` for `v`.
fn solve_for_part(part: &Term, variable: &Term, equations: &[[Term; 2]]) -> Option<Term> {
    if let Some([_, value]) = equations.iter().find(|[a, b]| a == part && !b.mentions(variable)) {
        return Some(value.clone());
    }
    let fields = (0..part.sort().fields()?.len())
        .map(|at| solve_for_part(&part.field(at), variable, equations));
    Some(Term::construct(part.sort(), 0, fields.collect::<Option<_>>()?))
}

/// Returns the formula `target = pattern`. Where `pattern` is a tuple or a record that mentions
/// `variables`, it is compared field by field.
fn fieldwise_equality(pattern: &Term, target: &Term, variables: &[Term]) -> Term {
    let is_product = pattern.sort().fields().is_some() || *pattern.op() == Op::Sequence;
    match pattern.op() {
        Op::Sequence => Term::all(
            pattern
                .args()
                .iter()
                .zip(target.args())
                .map(|(a, b)| fieldwise_equality(a, b, variables)),
        ),
        Op::Construct(_) if is_product && pattern.mentions_any(variables) => {
            let fields = pattern.args().iter().enumerate();
            Term::all(
                fields.map(|(at, field)| fieldwise_equality(field, &target.field(at), variables)),
            )
        }
        _ => target.equals(pattern),
    }
}

impl Term {
    /// Returns the list or map with the elements of `clauses`. `order` is `()` if the clauses
    /// determine the result, and otherwise an unknown value that represents their order.
    pub(crate) fn comprehension(sort: &Sort, clauses: &[Clause], order: &Self) -> Self {
        let parts = [order.clone()].into_iter().chain(clauses.iter().map(Clause::to_lambda));
        let (template, args) = Self::sequence(parts.collect()).lambda_lift();
        Self::raw(Op::Comprehension(template), args, sort.clone())
    }

    /// Returns the term for a fold over `list` from `start`. Its step computes `next` from the
    /// variables `state` and `element`.
    pub(crate) fn fold(
        state: &Self,
        element: &Self,
        next: &Self,
        start: &Self,
        list: &Self,
    ) -> Self {
        let (template, mut args) =
            Self::bind(&Op::Lambda, &[state.clone(), element.clone()], next).lambda_lift();
        args.extend([start.clone(), list.clone()]);
        Self::raw(Op::Fold(template), args, start.sort().clone())
    }

    /// Lambda-lifts this term: returns a function, and the arguments for which it yields the term.
    /// The arguments are the largest subterms that depend on none of the term's binders.
    fn lambda_lift(&self) -> (Self, Vec<Self>) {
        let mut args: Vec<Self> = Vec::new();
        let mut params = Vec::new();
        let body = self.replace_subterms(&mut |part, around| {
            let is_literal =
                matches!(part.op(), Op::Bool(_) | Op::Int(_) | Op::Literal(_) | Op::Missing);
            let is_frame = matches!(part.op(), Op::Sequence | Op::Lambda | Op::Range);
            if is_literal || is_frame || part.sort().is_unit() || part.mentions_any(around) {
                return None;
            }
            let at = args.iter().position(|arg| arg == part).unwrap_or_else(|| {
                args.push(part.clone());
                params.push(Self::variable("given", part.sort()));
                args.len() - 1
            });
            Some(params[at].clone())
        });
        (Self::bind(&Op::Lambda, &params, &body), args)
    }

    /// Returns the set of the elements of `clauses`, which must not be empty.
    pub(crate) fn set_of(clauses: &[Clause]) -> Self {
        let entry =
            |clause: &Clause| clause.with_element(Self::pair(&clause.element, &Self::unit()));
        let entries: Vec<Clause> = clauses.iter().map(entry).collect();
        let sort = Sort::set(clauses[0].element.sort().clone());
        Self::map_of(&sort, &entries).expect("the order of a set's elements does not matter")
    }

    /// Returns the map with the entries of `clauses`, or `None` if the map may depend on their
    /// order.
    pub(crate) fn map_of(sort: &Sort, clauses: &[Clause]) -> Option<Self> {
        let is_set = sort.key_and_value().is_some_and(|(_, value)| value.is_unit());
        let clauses: Vec<Clause> = match clauses {
            [] => return Some(Self::empty_map(sort)),
            [only] if is_set || only.has_unique_keys() => {
                vec![only.without_order().solve_equations()]
            }
            _ if is_set => clauses.iter().map(|it| it.without_order().solve_equations()).collect(),
            _ => return None,
        };
        // A comprehension that only copies a map is that map.
        if let [only] = &clauses[..]
            && let ([generator], Op::Has, [map, key]) =
                (&only.generators[..], only.guard.op(), only.guard.args())
            && *key == generator.variable
            && !map.mentions(key)
            && map.sort() == sort
            && only.element == Self::pair(key, &map.get(key))
        {
            return Some(map.clone());
        }
        Some(Self::comprehension(sort, &clauses, &Self::unit()))
    }

    /// Returns the clauses of this comprehension with fresh variables, and whether they determine
    /// its order.
    pub(crate) fn comprehension_clauses(&self) -> (Vec<Clause>, bool) {
        let Op::Comprehension(template) = self.op() else { panic!("{self:?} is no comprehension") };
        let body = template.instantiate(self.args());
        let (order, clauses) = body.args().split_first().expect("a template has an order");
        (clauses.iter().map(Clause::from_lambda).collect(), order.sort().is_unit())
    }

    /// Returns the clauses of this comprehension, restricted to the key or member `target`. Returns
    /// `None` unless that determines all their variables.
    pub(super) fn clauses_at(&self, target: &Self) -> Option<Vec<Clause>> {
        let is_map = self.sort().key_and_value().is_some();
        let solved = |clause: Clause| {
            let part = if is_map { clause.element.field(0) } else { clause.element.clone() };
            let clause = clause.where_equal(&part, target);
            clause.generators.is_empty().then_some(clause)
        };
        self.comprehension_clauses().0.into_iter().map(solved).collect()
    }

    /// If this comprehension only filters a list, returns that list.
    pub(super) fn filtered_source(&self) -> Option<Self> {
        let (clauses, is_ordered) = self.comprehension_clauses();
        let [Clause { generators, guard, element }] = &clauses[..] else { return None };
        let [Generator { variable, source }] = &generators[..] else { return None };
        if !is_ordered || element != variable || source.sort().element().is_none() {
            return None;
        }
        // An axiom quantifies over all arguments, so the guard may test another list than the
        // source.
        let guards = guard.conjuncts();
        let is_inside = source.contains(variable).conjuncts().iter().all(|it| guards.contains(it));
        is_inside.then(|| source.clone())
    }
}
