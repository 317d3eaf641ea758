//! Explicit triggers: the solver instantiates a universal formula when it sees the first atoms of
//! the formula's premise.
//!
//! A solver instantiates a quantifier when it has terms that match a trigger. Its own choice of
//! triggers is hard to predict, so this module rewrites a formula into an equivalent one whose
//! universal quantifiers are clauses with triggers:
//!
//! - Definitions are unfolded, a tuple becomes a variable for each component, and inner universal
//!   quantifiers join the outer one.
//! - The trigger consists of the first atoms of the premise that together cover all variables. If
//!   some variables stay uncovered, it also takes terms from the premise's comparisons, and then
//!   atoms and terms from the conclusion.
//! - A variable that an equation determines before such an atom is replaced by its value, and
//!   so is each variable that equals another one or a constant.
//! - A premise with alternatives gives a clause for each.
//!
//! If a variable is still uncovered, the solver chooses the trigger of that clause.

use crate::logic::context::Context;
use crate::logic::term::{Term, Variable};

/// The limits for one rewriting: how many definitions it unfolds, and how many premises with
/// alternatives it splits.
const UNFOLDINGS_MAX: usize = 2000;
const SPLITS_MAX: usize = 24;

/// A formula, or its negation.
#[derive(Clone)]
struct Polarised {
    term: Term,
    truth: bool,
}

/// The outermost connective of a formula after its negations are pushed inwards.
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
    /// The disjunct with this index states that `variable` differs from `value`.
    Equation { index: usize, variable: Term, value: Term },
    /// The disjunct with this index is a conjunction of these formulas.
    Alternatives(usize, Vec<Polarised>),
    /// The trigger: terms that together cover all variables. It is empty if there are no such
    /// terms.
    Trigger(Vec<Term>),
}

/// Rewrites `formula` into an equivalent formula with explicit triggers on each quantifier that is
/// universal when the formula is asserted.
pub(crate) fn with_triggers(context: &mut Context<'_>, formula: &Term) -> Term {
    let mut rewriting = Rewriting::new(context);
    let whole = rewriting.prepare_formula(formula);
    rewriting.rewrite_formula(&whole)
}

/// Returns the axiom that, for all `params`, `atom` is equivalent to `body`. The atom is the
/// axiom's trigger.
pub(crate) fn definition_axiom(
    context: &mut Context<'_>,
    params: &[Variable],
    atom: &Term,
    body: &Term,
) -> Term {
    let if_true = atom.implies(&with_triggers(context, body));
    let if_false = atom.or(&with_triggers(context, &body.not()));
    Term::forall_with_trigger(params, &[atom], &if_true.and(&if_false))
}

/// Splits the universal `formula` into clauses, and returns the conjunction of those that need at
/// most one atom as their trigger.
pub(crate) fn single_trigger_clauses(context: &mut Context<'_>, formula: &Term) -> Term {
    let mut rewriting = Rewriting::new(context);
    let parts = vec![rewriting.prepare_formula(formula)];
    let clauses = rewriting.split_into_clauses(Clause { binders: Vec::new(), parts });
    let is_simple =
        |(clause, trigger): &(Clause, Vec<Term>)| clause.binders.is_empty() || trigger.len() == 1;
    let simple = clauses.into_iter().filter(is_simple);
    Term::all(simple.map(|(clause, trigger)| rewriting.clause_to_formula(&clause, &trigger)))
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

    /// Renames the bound variables of `formula`, and unfolds its outermost definition.
    fn prepare_formula(&mut self, formula: &Term) -> Polarised {
        let symbols = &mut self.context.symbols;
        let term = formula.substitute_variables(&[], symbols);
        let (term, truth) = match (term.head_symbol(), term.args()) {
            ("not", [operand]) => (operand.clone(), false),
            _ => (term, true),
        };
        Polarised { term: term.unfold_definition(symbols).unwrap_or(term), truth }
    }

    /// Rewrites `formula` into a term whose universal quantifiers are clauses with triggers.
    fn rewrite_formula(&mut self, formula: &Polarised) -> Term {
        match self.outermost_shape(formula) {
            Shape::All(parts) => Term::all(parts.iter().map(|part| self.rewrite_formula(part))),
            Shape::Any(parts) => Term::any(parts.iter().map(|part| self.rewrite_formula(part))),
            Shape::Literal(Polarised { term, truth: true }) => term,
            Shape::Literal(Polarised { term, truth: false }) => term.not(),
            Shape::Exists(binders, body) => {
                Term::quantified("exists", &binders, &self.rewrite_formula(&body))
            }
            Shape::Forall(..) => {
                let parts = vec![formula.clone()];
                let clauses = self.split_into_clauses(Clause { binders: Vec::new(), parts });
                Term::all(
                    clauses.iter().map(|(clause, trigger)| self.clause_to_formula(clause, trigger)),
                )
            }
        }
    }

    /// Returns the outermost connective of `formula`, after pushing negations inwards, unfolding
    /// definitions and splitting equations between tuples.
    fn outermost_shape(&mut self, formula: &Polarised) -> Shape {
        let Polarised { term, truth } = formula;
        let polarised = |term: &Term| Polarised { term: term.clone(), truth: *truth };
        let join = |is_all: bool, parts: Vec<Polarised>| {
            if is_all == *truth { Shape::All(parts) } else { Shape::Any(parts) }
        };
        let not = |term: &Term| Polarised { term: term.clone(), truth: !truth };
        let is_constant = |term: &Term| matches!(term.head_symbol(), "true" | "false");
        match (term.head_symbol(), term.args()) {
            (connective @ ("and" | "or" | "true" | "false"), parts) => {
                join(matches!(connective, "and" | "true"), parts.iter().map(polarised).collect())
            }
            ("not", [operand]) => self.outermost_shape(&not(operand)),
            ("ite", [condition, yes, no]) if is_constant(no) => match no.head_symbol() {
                "true" => join(false, vec![not(condition), polarised(yes)]),
                _ => join(true, vec![polarised(condition), polarised(yes)]),
            },
            ("ite", [condition, yes, no]) if term.has_variable() => {
                let unless = Term::apply("not", [condition]);
                let cases = [[condition, yes], [&unless, no]];
                join(false, cases.map(|case| polarised(&Term::apply("and", case))).into())
            }
            (quantifier @ ("forall" | "exists"), [binders, body]) if body.head_symbol() != "!" => {
                if (quantifier == "forall") == *truth {
                    Shape::Forall(binders.clone(), polarised(body))
                } else {
                    Shape::Exists(binders.clone(), polarised(body))
                }
            }
            ("=", [a, b]) if a == b => join(true, Vec::new()),
            ("=", [a, b]) if let Some(a) = self.try_unfold(a) => {
                self.outermost_shape(&polarised(&Term::apply("=", [&a, b])))
            }
            ("=", [a, b]) if let Some(b) = self.try_unfold(b) => {
                self.outermost_shape(&polarised(&Term::apply("=", [a, &b])))
            }
            ("=", [a, b]) if let Some(equations) = self.component_equations(a, b) => {
                join(true, equations.iter().map(polarised).collect())
            }
            ("", [value])
                if let Some(cases) = self.split_test_on_map_update(&term.parts()[0], value) =>
            {
                self.outermost_shape(&polarised(&cases))
            }
            _ => match self.try_unfold(term) {
                Some(body) => self.outermost_shape(&polarised(&body)),
                None => Shape::Literal(formula.clone()),
            },
        }
    }

    /// Returns the body of the definition that `term` applies, if `term` contains a variable and
    /// the limit is not reached. A ground term, such as the guard of a step, is not unfolded,
    /// because other assertions refer to it by name.
    fn try_unfold(&mut self, term: &Term) -> Option<Term> {
        let is_wanted = self.unfoldings < UNFOLDINGS_MAX && term.has_variable();
        let body = is_wanted.then(|| term.unfold_definition(&mut self.context.symbols))??;
        self.unfoldings += 1;
        Some(body)
    }

    /// Splits the constructor test `test` into cases, if `value` is an entry of an updated map. The
    /// entry of the old map can then be a trigger.
    fn split_test_on_map_update(&mut self, test: &Term, value: &Term) -> Option<Term> {
        value.has_variable().then_some(())?;
        let mut opened = |term: &Term| {
            let mut term = term.clone();
            while let Some(body) = term.unfold_definition(&mut self.context.symbols) {
                term = body;
            }
            term
        };
        let value = opened(value);
        let ("select", [map, key]) = (value.head_symbol(), value.args()) else { return None };
        let map = opened(map);
        let passes = |value: Term| match (value.head_symbol().rsplit_once(".c"), test.args()) {
            (Some((_, number)), [_, constructor]) if !number.contains('.') => {
                Term::new(value.head_symbol() == constructor.head_symbol())
            }
            _ => Term::list([test.clone(), value]),
        };
        let finds = |map: &Term| passes(Term::apply("select", [map, key]));
        Some(match (map.head_symbol(), map.args()) {
            ("ite", [condition, yes, no]) => {
                Term::apply("ite", [condition, &finds(yes), &finds(no)])
            }
            ("store", [old, stored, new]) => {
                let is_there = Term::apply("=", [key, stored]);
                match passes(new.clone()) {
                    new if new.head_symbol() == "true" => {
                        Term::apply("or", [&finds(old), &is_there])
                    }
                    new => Term::apply("ite", [&is_there, &new, &finds(old)]),
                }
            }
            _ => return None,
        })
    }

    /// Returns the equations between the components of the tuples `a` and `b`, if one of them is a
    /// constructor application. For example, `(c x y) = t` yields `x = (c.0 t)` and `y = (c.1 t)`.
    fn component_equations(&self, a: &Term, b: &Term) -> Option<Vec<Term>> {
        let sides = [a, b];
        let built =
            sides.iter().find(|side| self.context.is_tuple_constructor(side.head_symbol()))?;
        let equation = |at| {
            let selector = Term::new(format_args!("{}.{at}", built.head_symbol()));
            Term::apply("=", &sides.map(|side| selector.apply_and_simplify(vec![side.clone()])))
        };
        Some((0..built.args().len()).map(equation).collect())
    }

    /// Splits `clause` into clauses whose conjunction is equivalent to it, each with its trigger.
    fn split_into_clauses(&mut self, clause: Clause) -> Vec<(Clause, Vec<Term>)> {
        let Some(mut clause) = self.flatten_clause(clause) else { return Vec::new() };
        match self.scan_for_trigger(&clause) {
            Scan::Equation { index, variable, value } => {
                clause.parts.remove(index);
                let values = [(variable, value)];
                for part in &mut clause.parts {
                    part.term = part.term.substitute_variables(&values, &mut self.context.symbols);
                }
                self.split_into_clauses(clause)
            }
            Scan::Alternatives(index, alternatives) => {
                self.splits += 1;
                let split = |alternative| {
                    clause.parts[index] = alternative;
                    self.split_into_clauses(clause.clone())
                };
                alternatives.into_iter().flat_map(split).collect()
            }
            Scan::Trigger(trigger) => vec![(clause, trigger)],
        }
    }

    /// Merges the nested disjunctions and universal quantifiers of a clause into it, and drops its
    /// unused variables. Returns `None` if the clause is trivially true.
    fn flatten_clause(&mut self, Clause { mut binders, parts }: Clause) -> Option<Clause> {
        let mut left: Vec<Polarised> = parts.into_iter().rev().collect();
        let mut parts = Vec::new();
        while let Some(part) = left.pop() {
            match self.outermost_shape(&part) {
                Shape::Any(inner) => left.extend(inner.into_iter().rev()),
                Shape::All(inner) if inner.is_empty() => return None,
                Shape::All(inner) if inner.len() == 1 => left.extend(inner),
                Shape::Forall(inner, Polarised { term, truth }) => {
                    let value = |binder: &Term| {
                        let value = self.fresh_bound_value(
                            binder.head_symbol(),
                            &binder.args()[0],
                            &mut binders,
                        );
                        (binder.parts()[0].clone(), value)
                    };
                    let values: Vec<_> = inner.parts().iter().map(value).collect();
                    left.push(Polarised {
                        term: term.substitute_variables(&values, &mut self.context.symbols),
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

    /// Returns an arbitrary value of `sort`, and appends its new variables to `binders`. A tuple
    /// gets one variable for each component.
    fn fresh_bound_value(&mut self, hint: &str, sort: &Term, binders: &mut Vec<Term>) -> Term {
        if let Some((constructor, fields)) = self.context.tuple_constructor(sort.head_symbol()) {
            let field = |sort: &Term| self.fresh_bound_value(hint, sort, binders);
            return Term::new(constructor).applied_to(fields.iter().map(field).collect());
        }
        let name = self.context.symbols.fresh_variable_name(hint);
        binders.push(Term::list([name.clone(), sort.clone()]));
        name
    }

    /// Scans the premise of the flat `clause`, and then its conclusion, until the trigger covers
    /// all variables. Stops early at an equation to eliminate or at alternatives to split.
    fn scan_for_trigger(&mut self, clause: &Clause) -> Scan {
        let all: Vec<Term> =
            clause.binders.iter().map(|binder| binder.parts()[0].clone()).collect();
        let mut open = all.clone();
        let mut trigger = Vec::new();
        for side in [false, true] {
            // The state of a process, as in `value-at X l`, is the preferred trigger in a
            // conclusion.
            if side {
                for part in &clause.parts {
                    self.add_applications(&part.term, 1, &mut open, &mut trigger);
                }
            }
            for (index, part) in clause.parts.iter().enumerate() {
                match self.outermost_shape(part) {
                    Shape::Literal(Polarised { term, truth }) if truth == side => {
                        if let ("=", [a, b], false) = (term.head_symbol(), term.args(), truth)
                            && let free = if a.args().is_empty() && b.args().is_empty() {
                                &all
                            } else {
                                &open
                            }
                            && let Some((variable, value)) =
                                solve_for_variable(a, b, free).or(solve_for_variable(b, a, free))
                        {
                            return Scan::Equation { index, variable, value };
                        }
                        if let Some(pattern) = self.trigger_from_atom(&term, &open) {
                            open.retain(|variable| !pattern.contains(variable));
                            trigger.push(pattern);
                        }
                    }
                    Shape::All(parts)
                        if self.splits < SPLITS_MAX
                            && self.has_trigger_literal(part, side, &open) =>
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
        if !term.any_token(&|token| open.contains(token))
            || matches!(term.head_symbol(), "forall" | "exists")
        {
            return;
        }
        if let Some(body) = self.try_unfold(term) {
            return self.add_applications(&body, arity_max, open, trigger);
        }
        for arg in term.args() {
            self.add_applications(arg, arity_max, open, trigger);
        }
        let is_structure = term.head_symbol().contains('.') || term.head_symbol().is_empty();
        if let Some(pattern) = self.trigger_from_atom(term, open)
            && !is_structure
            && term.args().len() <= arity_max
        {
            open.retain(|variable| !pattern.contains(variable));
            trigger.push(pattern);
        }
    }

    /// Returns whether `formula` contains a literal of the polarity `side` that can be a trigger
    /// for an `open` variable.
    fn has_trigger_literal(&mut self, formula: &Polarised, side: bool, open: &[Term]) -> bool {
        formula.term.any_token(&|token| open.contains(token))
            && match self.outermost_shape(formula) {
                Shape::All(parts) | Shape::Any(parts) => {
                    parts.iter().any(|part| self.has_trigger_literal(part, side, open))
                }
                Shape::Forall(_, body) => self.has_trigger_literal(&body, side, open),
                Shape::Literal(Polarised { term, truth }) => {
                    truth == side && self.trigger_from_atom(&term, open).is_some()
                }
                Shape::Exists(..) => false,
            }
    }

    /// Returns the trigger term that `atom` provides, if it covers an `open` variable.
    fn trigger_from_atom(&mut self, atom: &Term, open: &[Term]) -> Option<Term> {
        // A constructor test, such as that for the presence of a key, cannot be a trigger, but its
        // argument can.
        let term = if atom.head_symbol().is_empty() { atom.args().first()? } else { atom };
        let pattern = term
            .any_token(&|token| open.contains(token))
            .then(|| self.as_valid_trigger(term))??;
        let is_useful =
            !pattern.args().is_empty() && pattern.any_token(&|token| open.contains(token));
        is_useful.then_some(pattern)
    }

    /// Returns `term` with its definitions unfolded, or `None` if it contains arithmetic or logic,
    /// which a trigger may not contain.
    fn as_valid_trigger(&mut self, term: &Term) -> Option<Term> {
        if let Some(body) = term.unfold_definition(&mut self.context.symbols) {
            return self.as_valid_trigger(&body);
        }
        if term.as_token().is_some() {
            return Some(term.clone());
        }
        let function = term.head_symbol();
        let is_number = function == "-" && !term.has_variable();
        (function.starts_with('_') || function == "select" || is_number).then_some(())?;
        let args: Option<Vec<Term>> =
            term.args().iter().map(|arg| self.as_valid_trigger(arg)).collect();
        Some(term.parts()[0].apply_and_simplify(args?))
    }

    /// Builds the universal formula for `clause`, annotated with `trigger` unless that is empty.
    fn clause_to_formula(&mut self, clause: &Clause, trigger: &[Term]) -> Term {
        let body = Term::any(clause.parts.iter().map(|part| self.rewrite_formula(part)));
        let binders = Term::list(clause.binders.iter().cloned());
        if trigger.is_empty()
            || clause.binders.is_empty()
            || body.is_literal(true)
            || body.is_literal(false)
        {
            return Term::quantified("forall", &binders, &body);
        }
        Term::quantified("forall", &binders, &body.with_pattern(trigger.iter().cloned()))
    }
}

/// Returns `left` and `right` as a variable and its value, if `left` is an `open` variable that
/// does not occur in `right`.
fn solve_for_variable(left: &Term, right: &Term, open: &[Term]) -> Option<(Term, Term)> {
    let is_solved = open.contains(left) && !right.contains(left);
    is_solved.then(|| (left.clone(), right.clone()))
}
