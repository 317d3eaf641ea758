//! Comprehensions: lists and maps that clauses describe.
//!
//! A comprehension is a function of the largest terms in it that its generators do not affect
//! (lambda lifting). So the same comprehension in a handler and in a lemma is the same function.

use std::slice::from_ref;

use super::{Op, Substitution, Term};
use crate::sort::{Shape, Sort};

/// A variable that takes values from a collection, in the order of that collection.
#[derive(Clone)]
pub(crate) struct Generator {
    pub(crate) variable: Term,
    /// The list, or the map whose keys it takes; `()` if the order is not known or does not matter.
    pub(crate) source: Term,
}

/// An element for all values of some variables that meet a guard. The guard also says that these
/// values are in their sources.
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

    /// Whether it takes no value twice.
    pub(crate) fn is_distinct(&self) -> bool {
        matches!(self.source.op(), Op::Range | Op::Group(_)) || self.source.sort().entry().is_some()
    }
}

impl<T> Clause<T> {
    pub(crate) fn single(element: T) -> Self {
        Self { generators: Vec::new(), guard: Term::bool(true), element }
    }

    pub(crate) fn variables(&self) -> Vec<Term> {
        self.generators.iter().map(|generator| generator.variable.clone()).collect()
    }

    pub(crate) fn guarded(self, condition: &Term) -> Self {
        Self { guard: condition.and(&self.guard), ..self }
    }

    pub(crate) fn with_element<U>(&self, element: U) -> Clause<U> {
        Clause { generators: self.generators.clone(), guard: self.guard.clone(), element }
    }

    /// The clause that goes through `inner` for each of its own elements.
    pub(crate) fn around<U>(&self, inner: Clause<U>) -> Clause<U> {
        let generators = [self.generators.clone(), inner.generators].concat();
        Clause { generators, guard: self.guard.and(&inner.guard), element: inner.element }
    }

    /// Its generators and its guard after a substitution, with another element.
    pub(crate) fn substituted<U>(&self, substitution: &Substitution, element: U) -> Clause<U> {
        let generator = |own: &Generator| Generator {
            variable: substitution.apply(&own.variable),
            source: substitution.apply(&own.source),
        };
        let generators = self.generators.iter().map(generator).collect();
        Clause { generators, guard: substitution.apply(&self.guard), element }
    }

    /// The formula that a condition holds for some element.
    pub(crate) fn exists(&self, condition: &Term) -> Term {
        let solved = self.with_element(Term::unit()).guarded_last(condition).solved();
        Term::exists(&solved.variables(), &solved.guard)
    }

    /// The formula that a condition holds for each element.
    pub(crate) fn forall(&self, condition: &Term) -> Term {
        let mut clause = self.with_element(condition.clone());
        while let Some((variable, value)) =
            clause.equation(&clause.guard.and(&clause.element.not()))
        {
            clause = clause.replaced(&variable, &value);
        }
        Term::forall(&clause.variables(), &clause.guard.implies(&clause.element))
    }

    fn guarded_last(self, condition: &Term) -> Self {
        Self { guard: self.guard.and(condition), ..self }
    }
}

impl Clause {
    /// The keys of a map, each with its value.
    pub(crate) fn entries(map: &Term) -> Self {
        let (sort, _) = map.sort().entry().expect("only a map has entries");
        let key = Term::variable("key", sort);
        Self {
            guard: map.has(&key),
            element: Term::pair(&key, &map.get(&key)),
            generators: vec![Generator { variable: key, source: map.clone() }],
        }
    }

    /// The same elements without the variables that an equation in the guard determines.
    pub(crate) fn solved(mut self) -> Self {
        while let Some((variable, value)) = self.equation(&self.guard) {
            self = self.replaced(&variable, &value);
        }
        self
    }

    /// A variable with the value that a formula demands for it.
    fn equation(&self, formula: &Term) -> Option<(Term, Term)> {
        let conjuncts = formula.conjuncts();
        let equations = conjuncts.iter().filter(|it| matches!(it.op(), Op::Equal | Op::SameMap));
        let both_ways =
            |it: &Term| [[0, 1], [1, 0]].map(|sides| sides.map(|at| it.args()[at].clone()));
        let equations: Vec<[Term; 2]> = equations.flat_map(both_ways).collect();
        self.generators.iter().find_map(|Generator { variable, .. }| {
            Some((variable.clone(), solution(variable, variable, &equations)?))
        })
    }

    /// The clause with a value in place of one of its generators.
    fn replaced(mut self, variable: &Term, value: &Term) -> Self {
        self.generators.retain(|generator| generator.variable != *variable);
        let substitution = Substitution::new(from_ref(variable), from_ref(value));
        self.substituted(&substitution, substitution.apply(&self.element))
    }

    /// The clause for the elements in which `part` is equal to `target`.
    pub(crate) fn matching(self, part: &Term, target: &Term) -> Self {
        let equal = matched(part, target, &self.variables());
        self.guarded_last(&equal).solved()
    }

    /// The number of the values of its variables that meet the guard.
    pub(crate) fn count(&self) -> Term {
        let mut clause = self.with_element(Term::unit());
        // An equation may determine one half of a key, as in a map from a round and a voter.
        for variable in self.variables() {
            if variable.sort().shape() == Some(Shape::Pair) {
                let halves = [0, 1].map(|at| Term::variable("key", variable.field(at).sort()));
                let mut split =
                    clause.clone().replaced(&variable, &Term::pair(&halves[0], &halves[1]));
                split.generators.extend(halves.map(Generator::unordered));
                let split = split.solved();
                if split.generators.len() <= clause.generators.len() {
                    clause = split;
                }
            }
        }
        let clause = clause.solved();
        let Some(key) = clause.variables().into_iter().reduce(|a, b| Term::pair(&a, &b)) else {
            return clause.guard.choose(&Term::int(1), &Term::int(0));
        };
        match (clause.guard.op(), clause.guard.args()) {
            (Op::Has, [map, own]) if *own == key && !map.mentions_any(&clause.variables()) => {
                map.size()
            }
            _ => Term::set_of(&[clause.with_element(key)]).size(),
        }
    }

    fn term(&self) -> Term {
        let sources = self.generators.iter().map(|generator| generator.source.clone());
        let parts = [self.guard.clone(), self.element.clone()].into_iter().chain(sources);
        Term::bind(&Op::Lambda, &self.variables(), &Term::sequence(parts.collect()))
    }

    fn of(term: &Term) -> Self {
        let (variables, body) = term.open();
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

    /// Whether it is about the entries of a map, and no two of them have the same key.
    pub(crate) fn is_keyed(&self) -> bool {
        let key = self.element.field(0);
        self.clone().matching(&key, &Term::variable("key", key.sort())).generators.is_empty()
    }
}

/// The value that some equations give a variable or a part of it, as a whole or field by field.
fn solution(part: &Term, variable: &Term, equations: &[[Term; 2]]) -> Option<Term> {
    if let Some([_, value]) = equations.iter().find(|[a, b]| a == part && !b.mentions(variable)) {
        return Some(value.clone());
    }
    let fields =
        (0..part.sort().fields()?.len()).map(|at| solution(&part.field(at), variable, equations));
    Some(Term::construct(part.sort(), 0, fields.collect::<Option<_>>()?))
}

/// The equality of two terms, field by field where the first one has some variables.
fn matched(pattern: &Term, target: &Term, variables: &[Term]) -> Term {
    let is_product = pattern.sort().fields().is_some() || *pattern.op() == Op::Sequence;
    match pattern.op() {
        Op::Sequence => Term::all(
            pattern.args().iter().zip(target.args()).map(|(a, b)| matched(a, b, variables)),
        ),
        Op::Construct(_) if is_product && pattern.mentions_any(variables) => {
            let fields = pattern.args().iter().enumerate();
            Term::all(fields.map(|(at, field)| matched(field, &target.field(at), variables)))
        }
        _ => target.equals(pattern),
    }
}

impl Term {
    /// The list or the map with the elements of some clauses. If these do not determine it, `order`
    /// is an unknown value that does; otherwise it is `()`.
    pub(crate) fn comprehension(sort: &Sort, clauses: &[Clause], order: &Self) -> Self {
        let parts = [order.clone()].into_iter().chain(clauses.iter().map(Clause::term));
        let (template, args) = Self::sequence(parts.collect()).lifted();
        Self::raw(Op::Comprehension(template), args, sort.clone())
    }

    /// The result of a fold, whose step gives `next` for the values of two variables.
    pub(crate) fn fold(
        state: &Self,
        element: &Self,
        next: &Self,
        start: &Self,
        list: &Self,
    ) -> Self {
        let (template, mut args) =
            Self::bind(&Op::Lambda, &[state.clone(), element.clone()], next).lifted();
        args.extend([start.clone(), list.clone()]);
        Self::raw(Op::Fold(template), args, start.sort().clone())
    }

    /// A function, and the arguments for which it gives this term: the largest parts that none of
    /// its binders affects.
    fn lifted(&self) -> (Self, Vec<Self>) {
        let mut args: Vec<Self> = Vec::new();
        let mut params = Vec::new();
        let body = self.rewritten(&mut |part, around| {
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

    /// The set of the elements of some clauses, of which there is at least one.
    pub(crate) fn set_of(clauses: &[Clause]) -> Self {
        let entry =
            |clause: &Clause| clause.with_element(Self::pair(&clause.element, &Self::unit()));
        let entries: Vec<Clause> = clauses.iter().map(entry).collect();
        let sort = Sort::set(clauses[0].element.sort().clone());
        Self::map_of(&sort, &entries).expect("the order of a set's elements does not matter")
    }

    /// The map with the entries of some clauses; `None` if it may depend on their order.
    pub(crate) fn map_of(sort: &Sort, clauses: &[Clause]) -> Option<Self> {
        let is_set = sort.entry().is_some_and(|(_, value)| value.is_unit());
        let clauses: Vec<Clause> = match clauses {
            [] => return Some(Self::empty(sort)),
            [only] if is_set || only.is_keyed() => vec![only.without_order().solved()],
            _ if is_set => clauses.iter().map(|it| it.without_order().solved()).collect(),
            _ => return None,
        };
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

    /// The clauses of a comprehension with new variables, and whether they are in order.
    pub(crate) fn clauses(&self) -> (Vec<Clause>, bool) {
        let Op::Comprehension(template) = self.op() else { panic!("{self:?} is no comprehension") };
        let body = template.instance(self.args());
        let (order, clauses) = body.args().split_first().expect("a template has an order");
        (clauses.iter().map(Clause::of).collect(), order.sort().is_unit())
    }

    /// The clauses of a comprehension for one key or member, if that determines their variables.
    pub(super) fn clauses_at(&self, target: &Self) -> Option<Vec<Clause>> {
        let is_map = self.sort().entry().is_some();
        let solved = |clause: Clause| {
            let part = if is_map { clause.element.field(0) } else { clause.element.clone() };
            let clause = clause.matching(&part, target);
            clause.generators.is_empty().then_some(clause)
        };
        self.clauses().0.into_iter().map(solved).collect()
    }

    /// The list from which a comprehension only leaves out some values.
    pub(super) fn filtered(&self) -> Option<Self> {
        let (clauses, is_ordered) = self.clauses();
        let [Clause { generators, guard, element }] = &clauses[..] else { return None };
        let [Generator { variable, source }] = &generators[..] else { return None };
        if !is_ordered || element != variable || source.sort().element().is_none() {
            return None;
        }
        // An axiom is about all arguments, and the guard may have other ones than the source.
        let guards = guard.conjuncts();
        let is_inside = source.contains(variable).conjuncts().iter().all(|it| guards.contains(it));
        is_inside.then(|| source.clone())
    }
}
