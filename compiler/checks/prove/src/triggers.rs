//! Explicit triggers: the solver instantiates a universal formula when it sees the first atoms of
//! the formula's premise.
//!
//! A solver instantiates a quantifier when it has terms that match a trigger. Its own choice of
//! triggers is hard to predict, so this module rewrites a formula into an equivalent one whose
//! universal quantifiers are clauses with triggers:
//!
//! - Definitions are unfolded, a tuple becomes a variable for each component, and inner universal
//!   quantifiers join the outer one.
//! - The trigger is the first atoms of the premise that together cover all variables. If some stay
//!   uncovered, it also takes terms from the premise's comparisons, and then atoms and terms from
//!   the conclusion.
//! - A variable that an equation determines before such an atom is replaced by its value, and
//!   so is each variable that equals another one or a constant.
//! - A premise with alternatives gives a clause for each.
//!
//! If a variable is still uncovered, the solver chooses the trigger of that clause.

use crate::context::Context;
use crate::term::{Term, Variable};

/// The maximum number of definitions that one rewriting unfolds, and of the premises with
/// alternatives that it splits.
const UNFOLDINGS_MAX: usize = 2000;
const SPLITS_MAX: usize = 24;

/// A formula, or its negation.
#[derive(Clone)]
struct Polarised {
    term: Term,
    truth: bool,
}

/// The outermost form of a formula whose negations are moved inwards.
enum Shape {
    All(Vec<Polarised>),
    Any(Vec<Polarised>),
    /// A universal formula: its list of binders, and its body.
    Forall(Term, Polarised),
    Exists(Term, Polarised),
    Literal(Polarised),
}

/// A universal quantifier around a disjunction.
#[derive(Clone, Default)]
struct Clause {
    /// The variables, each with its sort.
    binders: Vec<Term>,
    parts: Vec<Polarised>,
}

/// The result of scanning a clause for a trigger.
enum Scan {
    /// The part with this index says that a variable differs from a value.
    Equation { index: usize, variable: Term, value: Term },
    /// The part with this index is a conjunction of these formulas.
    Alternatives(usize, Vec<Polarised>),
    /// The trigger: terms that together cover all variables. It is empty if there are no such
    /// terms.
    Trigger(Vec<Term>),
}

/// An equivalent formula, with triggers for the quantifiers that are universal if it is asserted.
pub(crate) fn with_triggers(context: &mut Context<'_>, formula: &Term) -> Term {
    let mut rewriting = Rewriting::new(context);
    let whole = rewriting.whole(formula);
    rewriting.formula(&whole)
}

/// The axiom that an atom is equivalent to `body`, with the atom as its trigger.
pub(crate) fn definition(
    context: &mut Context<'_>,
    params: &[Variable],
    atom: &Term,
    body: &Term,
) -> Term {
    let if_true = atom.implies(&with_triggers(context, body));
    let if_false = atom.or(&with_triggers(context, &body.not()));
    Term::triggered(params, &[atom], &if_true.and(&if_false))
}

/// The clauses of a universal formula that need at most one atom as their trigger.
pub(crate) fn simple_clauses(context: &mut Context<'_>, formula: &Term) -> Term {
    let mut rewriting = Rewriting::new(context);
    let parts = vec![rewriting.whole(formula)];
    let clauses = rewriting.clauses(Clause { binders: Vec::new(), parts });
    let is_simple =
        |(clause, trigger): &(Clause, Vec<Term>)| clause.binders.is_empty() || trigger.len() == 1;
    let simple = clauses.into_iter().filter(is_simple);
    Term::all(simple.map(|(clause, trigger)| rewriting.quantified(&clause, &trigger)))
}

struct Rewriting<'r, 'a> {
    context: &'r mut Context<'a>,
    unfoldings: usize,
    splits: usize,
}

impl<'r, 'a> Rewriting<'r, 'a> {
    fn new(context: &'r mut Context<'a>) -> Self {
        Self { context, unfoldings: 0, splits: 0 }
    }

    /// Renames the bound variables of a formula, and unfolds its outermost definition.
    fn whole(&mut self, formula: &Term) -> Polarised {
        let symbols = &mut self.context.symbols;
        let term = formula.substituted(&[], symbols);
        let (term, truth) = match (term.function(), term.args()) {
            ("not", [operand]) => (operand.clone(), false),
            _ => (term, true),
        };
        Polarised { term: term.unfolded(symbols).unwrap_or(term), truth }
    }

    fn formula(&mut self, formula: &Polarised) -> Term {
        match self.shape(formula) {
            Shape::All(parts) => Term::all(parts.iter().map(|part| self.formula(part))),
            Shape::Any(parts) => Term::any(parts.iter().map(|part| self.formula(part))),
            Shape::Literal(Polarised { term, truth: true }) => term,
            Shape::Literal(Polarised { term, truth: false }) => term.not(),
            Shape::Exists(binders, body) => {
                Term::quantified("exists", &binders, &self.formula(&body))
            }
            Shape::Forall(..) => {
                let parts = vec![formula.clone()];
                let clauses = self.clauses(Clause { binders: Vec::new(), parts });
                Term::all(clauses.iter().map(|(clause, trigger)| self.quantified(clause, trigger)))
            }
        }
    }

    fn shape(&mut self, formula: &Polarised) -> Shape {
        let Polarised { term, truth } = formula;
        let polarised = |term: &Term| Polarised { term: term.clone(), truth: *truth };
        let join = |is_all: bool, parts: Vec<Polarised>| match is_all == *truth {
            true => Shape::All(parts),
            false => Shape::Any(parts),
        };
        let not = |term: &Term| Polarised { term: term.clone(), truth: !truth };
        let is_constant = |term: &Term| matches!(term.function(), "true" | "false");
        match (term.function(), term.args()) {
            (connective @ ("and" | "or" | "true" | "false"), parts) => {
                join(matches!(connective, "and" | "true"), parts.iter().map(polarised).collect())
            }
            ("not", [operand]) => self.shape(&not(operand)),
            ("ite", [condition, yes, no]) if is_constant(no) => match no.function() {
                "true" => join(false, vec![not(condition), polarised(yes)]),
                _ => join(true, vec![polarised(condition), polarised(yes)]),
            },
            ("ite", [condition, yes, no]) if term.has_variable() => {
                let unless = Term::apply("not", [condition]);
                let cases = [[condition, yes], [&unless, no]];
                join(false, cases.map(|case| polarised(&Term::apply("and", case))).into())
            }
            (quantifier @ ("forall" | "exists"), [binders, body]) if body.function() != "!" => {
                match (quantifier == "forall") == *truth {
                    true => Shape::Forall(binders.clone(), polarised(body)),
                    false => Shape::Exists(binders.clone(), polarised(body)),
                }
            }
            ("=", [a, b]) if a == b => join(true, Vec::new()),
            ("=", [a, b]) if let Some(a) = self.unfolded(a) => {
                self.shape(&polarised(&Term::apply("=", [&a, b])))
            }
            ("=", [a, b]) if let Some(b) = self.unfolded(b) => {
                self.shape(&polarised(&Term::apply("=", [a, &b])))
            }
            ("=", [a, b]) if let Some(equations) = self.componentwise(a, b) => {
                join(true, equations.iter().map(polarised).collect())
            }
            ("", [value]) if let Some(cases) = self.cases(&term.parts()[0], value) => {
                self.shape(&polarised(&cases))
            }
            _ => match self.unfolded(term) {
                Some(body) => self.shape(&polarised(&body)),
                None => Shape::Literal(formula.clone()),
            },
        }
    }

    /// The body of a definition that is applied to variables. A ground term, such as a guard of a
    /// step, is not unfolded: other assertions refer to it by its name.
    fn unfolded(&mut self, term: &Term) -> Option<Term> {
        let is_wanted = self.unfoldings < UNFOLDINGS_MAX && term.has_variable();
        let body = is_wanted.then(|| term.unfolded(&mut self.context.symbols))??;
        self.unfoldings += 1;
        Some(body)
    }

    /// Splits a constructor test into cases, if `value` is an entry of an updated map. The entry of
    /// the old map can then be a trigger.
    fn cases(&mut self, test: &Term, value: &Term) -> Option<Term> {
        value.has_variable().then_some(())?;
        let mut opened = |term: &Term| {
            let mut term = term.clone();
            while let Some(body) = term.unfolded(&mut self.context.symbols) {
                term = body;
            }
            term
        };
        let value = opened(value);
        let ("select", [map, key]) = (value.function(), value.args()) else { return None };
        let map = opened(map);
        let passes = |value: Term| match (value.function().rsplit_once(".c"), test.args()) {
            (Some((_, number)), [_, constructor]) if !number.contains('.') => {
                Term::new(value.function() == constructor.function())
            }
            _ => Term::list([test.clone(), value]),
        };
        let finds = |map: &Term| passes(Term::apply("select", [map, key]));
        Some(match (map.function(), map.args()) {
            ("ite", [condition, yes, no]) => {
                Term::apply("ite", [condition, &finds(yes), &finds(no)])
            }
            ("store", [old, stored, new]) => {
                let is_there = Term::apply("=", [key, stored]);
                match passes(new.clone()) {
                    new if new.function() == "true" => Term::apply("or", [&finds(old), &is_there]),
                    new => Term::apply("ite", [&is_there, &new, &finds(old)]),
                }
            }
            _ => return None,
        })
    }

    /// The equations between the components of two tuples, if one of them is constructed.
    fn componentwise(&self, a: &Term, b: &Term) -> Option<Vec<Term>> {
        let sides = [a, b];
        let built = sides.iter().find(|side| self.context.is_tuple(side.function()))?;
        let equation = |at| {
            let selector = Term::new(format_args!("{}.{at}", built.function()));
            Term::apply("=", &sides.map(|side| selector.reduced_with(vec![side.clone()])))
        };
        Some((0..built.args().len()).map(equation).collect())
    }

    /// Clauses whose conjunction is equivalent to a clause, each with its trigger.
    fn clauses(&mut self, clause: Clause) -> Vec<(Clause, Vec<Term>)> {
        let Some(mut clause) = self.flattened(clause) else { return Vec::new() };
        match self.scan(&clause) {
            Scan::Equation { index, variable, value } => {
                clause.parts.remove(index);
                let values = [(variable, value)];
                for part in &mut clause.parts {
                    part.term = part.term.substituted(&values, &mut self.context.symbols);
                }
                self.clauses(clause)
            }
            Scan::Alternatives(index, alternatives) => {
                self.splits += 1;
                let split = |alternative| {
                    clause.parts[index] = alternative;
                    self.clauses(clause.clone())
                };
                alternatives.into_iter().flat_map(split).collect()
            }
            Scan::Trigger(trigger) => vec![(clause, trigger)],
        }
    }

    /// The clause without disjunctions, universal quantifiers and unused variables in it; `None` if
    /// it is true.
    fn flattened(&mut self, Clause { mut binders, parts }: Clause) -> Option<Clause> {
        let mut left: Vec<Polarised> = parts.into_iter().rev().collect();
        let mut parts = Vec::new();
        while let Some(part) = left.pop() {
            match self.shape(&part) {
                Shape::Any(inner) => left.extend(inner.into_iter().rev()),
                Shape::All(inner) if inner.is_empty() => return None,
                Shape::All(inner) if inner.len() == 1 => left.extend(inner),
                Shape::Forall(inner, Polarised { term, truth }) => {
                    let value = |binder: &Term| {
                        let value =
                            self.any_value(binder.function(), &binder.args()[0], &mut binders);
                        (binder.parts()[0].clone(), value)
                    };
                    let values: Vec<_> = inner.parts().iter().map(value).collect();
                    left.push(Polarised {
                        term: term.substituted(&values, &mut self.context.symbols),
                        truth,
                    });
                }
                Shape::Literal(literal) => parts.push(literal),
                Shape::All(_) | Shape::Exists(..) => parts.push(part),
            }
        }
        let occurs = |name: &Term| parts.iter().any(|part| part.term.contains(name));
        binders.retain(|binder| occurs(&binder.parts()[0]));
        Some(Clause { binders, parts })
    }

    /// An arbitrary value of a sort, made of new variables that are no tuples.
    fn any_value(&mut self, hint: &str, sort: &Term, binders: &mut Vec<Term>) -> Term {
        if let Some((constructor, fields)) = self.context.tuple(sort.function()) {
            let field = |sort: &Term| self.any_value(hint, sort, binders);
            return Term::new(constructor).applied_to(fields.iter().map(field).collect());
        }
        let name = self.context.symbols.variable(hint);
        binders.push(Term::list([name.clone(), sort.clone()]));
        name
    }

    /// Scans the premise of a flat clause, and then its conclusion, until the trigger covers all
    /// variables.
    fn scan(&mut self, clause: &Clause) -> Scan {
        let all: Vec<Term> =
            clause.binders.iter().map(|binder| binder.parts()[0].clone()).collect();
        let mut open = all.clone();
        let mut trigger = Vec::new();
        for side in [false, true] {
            // The state of a process, as in `value-at X l`, is the preferred trigger in a
            // conclusion.
            for part in clause.parts.iter().filter(|_| side) {
                self.add_applications(&part.term, 1, &mut open, &mut trigger);
            }
            for (index, part) in clause.parts.iter().enumerate() {
                match self.shape(part) {
                    Shape::Literal(Polarised { term, truth }) if truth == side => {
                        if let ("=", [a, b], false) = (term.function(), term.args(), truth)
                            && let free = if a.args().is_empty() && b.args().is_empty() {
                                &all
                            } else {
                                &open
                            }
                            && let Some((variable, value)) =
                                solved(a, b, free).or(solved(b, a, free))
                        {
                            return Scan::Equation { index, variable, value };
                        }
                        if let Some(pattern) = self.pattern(&term, &open) {
                            open.retain(|variable| !pattern.contains(variable));
                            trigger.push(pattern);
                        }
                    }
                    Shape::All(parts)
                        if self.splits < SPLITS_MAX && self.has_pattern(part, side, &open) =>
                    {
                        return Scan::Alternatives(index, parts);
                    }
                    _ => {}
                }
            }
            for part in clause.parts.iter().filter(|part| part.truth == side) {
                self.add_applications(&part.term, usize::MAX, &mut open, &mut trigger);
            }
        }
        Scan::Trigger(if open.is_empty() { trigger } else { Vec::new() })
    }

    /// Adds to `trigger` the innermost applications in `term` that cover an `open` variable and
    /// have at most `arity_max` arguments.
    fn add_applications(
        &mut self,
        term: &Term,
        arity_max: usize,
        open: &mut Vec<Term>,
        trigger: &mut Vec<Term>,
    ) {
        if !term.has(&|token| open.contains(token))
            || matches!(term.function(), "forall" | "exists")
        {
            return;
        }
        if let Some(body) = self.unfolded(term) {
            return self.add_applications(&body, arity_max, open, trigger);
        }
        term.args().iter().for_each(|arg| self.add_applications(arg, arity_max, open, trigger));
        let is_structure = term.function().contains('.') || term.function().is_empty();
        if let Some(pattern) =
            self.pattern(term, open).filter(|_| !is_structure && term.args().len() <= arity_max)
        {
            open.retain(|variable| !pattern.contains(variable));
            trigger.push(pattern);
        }
    }

    /// Whether a formula has a literal of the polarity `side` that can be a trigger for an `open`
    /// variable.
    fn has_pattern(&mut self, formula: &Polarised, side: bool, open: &[Term]) -> bool {
        formula.term.has(&|token| open.contains(token))
            && match self.shape(formula) {
                Shape::All(parts) | Shape::Any(parts) => {
                    parts.iter().any(|part| self.has_pattern(part, side, open))
                }
                Shape::Forall(_, body) => self.has_pattern(&body, side, open),
                Shape::Literal(Polarised { term, truth }) => {
                    truth == side && self.pattern(&term, open).is_some()
                }
                Shape::Exists(..) => false,
            }
    }

    /// The trigger term of an atom, if it covers an `open` variable.
    fn pattern(&mut self, atom: &Term, open: &[Term]) -> Option<Term> {
        // A constructor test, such as that for the presence of a key, cannot be a trigger, but its
        // argument can.
        let term = if atom.function().is_empty() { atom.args().first()? } else { atom };
        let pattern = term.has(&|token| open.contains(token)).then(|| self.plain(term))??;
        let is_useful = !pattern.args().is_empty() && pattern.has(&|token| open.contains(token));
        is_useful.then_some(pattern)
    }

    /// The term with its definitions unfolded; `None` if it has arithmetic or logic, which a
    /// trigger may not have.
    fn plain(&mut self, term: &Term) -> Option<Term> {
        if let Some(body) = term.unfolded(&mut self.context.symbols) {
            return self.plain(&body);
        }
        if term.token().is_some() {
            return Some(term.clone());
        }
        let function = term.function();
        let is_number = function == "-" && !term.has_variable();
        (function.starts_with('_') || function == "select" || is_number).then_some(())?;
        let args: Option<Vec<Term>> = term.args().iter().map(|arg| self.plain(arg)).collect();
        Some(term.parts()[0].reduced_with(args?))
    }

    fn quantified(&mut self, clause: &Clause, trigger: &[Term]) -> Term {
        let body = Term::any(clause.parts.iter().map(|part| self.formula(part)));
        let binders = Term::list(clause.binders.iter().cloned());
        if trigger.is_empty() || clause.binders.is_empty() || body.is(true) || body.is(false) {
            return Term::quantified("forall", &binders, &body);
        }
        Term::quantified("forall", &binders, &body.annotated(trigger.iter().cloned()))
    }
}

/// The variable and the value of an equation, if its left side is an `open` variable that does not
/// occur on the right.
fn solved(left: &Term, right: &Term, open: &[Term]) -> Option<(Term, Term)> {
    let is_solved = open.contains(left) && !right.contains(left);
    is_solved.then(|| (left.clone(), right.clone()))
}
