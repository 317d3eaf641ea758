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

use std::collections::BTreeSet;

use crate::context::Context;
use crate::term::{Term, Variable};
use crate::tree::{Substitution, Tree};

/// The maximum number of definitions that one rewriting unfolds, and of the premises with
/// alternatives that it splits.
const UNFOLDINGS_MAX: usize = 2000;
const SPLITS_MAX: usize = 24;

/// A formula, or its negation.
#[derive(Clone)]
struct Polarised {
    tree: Tree,
    truth: bool,
}

/// The outermost form of a formula whose negations are moved inwards.
enum Shape {
    All(Vec<Polarised>),
    Any(Vec<Polarised>),
    Forall(Vec<Tree>, Polarised),
    Exists(Vec<Tree>, Polarised),
    Literal(Polarised),
}

/// A universal quantifier around a disjunction.
#[derive(Clone, Default)]
struct Clause {
    /// The variables, each with its sort.
    binders: Vec<Tree>,
    parts: Vec<Polarised>,
}

/// The result of scanning a clause for a trigger.
enum Scan {
    /// The part with this index says that a variable differs from a value.
    Equation { index: usize, variable: Tree, value: Tree },
    /// The part with this index is a conjunction of these formulas.
    Alternatives(usize, Vec<Polarised>),
    /// The trigger: terms that together cover all variables. It is empty if there are no such
    /// terms.
    Trigger(Vec<Tree>),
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
        |(clause, trigger): &(Clause, Vec<Tree>)| clause.binders.is_empty() || trigger.len() == 1;
    let simple = clauses.into_iter().filter(is_simple);
    Term::all(simple.map(|(clause, trigger)| rewriting.printed(&clause, &trigger)))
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

    /// Parses a formula, and unfolds its outermost definition.
    fn whole(&mut self, formula: &Term) -> Polarised {
        let symbols = &mut self.context.symbols;
        let tree = Tree::of(formula).with(&Substitution::new(), symbols);
        let (tree, truth) = match (tree.function(), tree.args()) {
            ("not", [operand]) => (operand.clone(), false),
            _ => (tree, true),
        };
        Polarised { tree: tree.unfolded(symbols).unwrap_or(tree), truth }
    }

    fn formula(&mut self, formula: &Polarised) -> Term {
        match self.shape(formula) {
            Shape::All(parts) => Term::all(parts.iter().map(|part| self.formula(part))),
            Shape::Any(parts) => Term::any(parts.iter().map(|part| self.formula(part))),
            Shape::Literal(Polarised { tree, truth: true }) => Term::new(tree),
            Shape::Literal(Polarised { tree, truth: false }) => Term::new(tree).not(),
            Shape::Exists(binders, body) => match self.formula(&body) {
                body if body.is(true) || body.is(false) => body,
                body => Term::new(format_args!("(exists {} {body})", Tree::List(binders.into()))),
            },
            Shape::Forall(..) => {
                let parts = vec![formula.clone()];
                let clauses = self.clauses(Clause { binders: Vec::new(), parts });
                Term::all(clauses.iter().map(|(clause, trigger)| self.printed(clause, trigger)))
            }
        }
    }

    fn shape(&mut self, formula: &Polarised) -> Shape {
        let Polarised { tree, truth } = formula;
        let polarised = |tree: &Tree| Polarised { tree: tree.clone(), truth: *truth };
        let join = |is_all: bool, parts: Vec<Polarised>| match is_all == *truth {
            true => Shape::All(parts),
            false => Shape::Any(parts),
        };
        let not = |tree: &Tree| Polarised { tree: tree.clone(), truth: !truth };
        let is_constant = |tree: &Tree| matches!(tree.function(), "true" | "false");
        match (tree.function(), tree.args()) {
            (connective @ ("and" | "or" | "true" | "false"), parts) => {
                join(matches!(connective, "and" | "true"), parts.iter().map(polarised).collect())
            }
            ("not", [operand]) => self.shape(&not(operand)),
            ("ite", [condition, yes, no]) if is_constant(no) => match no.function() {
                "true" => join(false, vec![not(condition), polarised(yes)]),
                _ => join(true, vec![polarised(condition), polarised(yes)]),
            },
            ("ite", [condition, yes, no]) if tree.has(&Tree::is_variable) => {
                let unless = Tree::apply("not", [condition.clone()]);
                let cases = [[condition.clone(), yes.clone()], [unless, no.clone()]];
                join(
                    false,
                    cases.iter().map(|case| polarised(&Tree::apply("and", case.clone()))).collect(),
                )
            }
            (quantifier @ ("forall" | "exists"), [binders, body]) if body.function() != "!" => {
                match (quantifier == "forall") == *truth {
                    true => Shape::Forall(binders.parts().to_vec(), polarised(body)),
                    false => Shape::Exists(binders.parts().to_vec(), polarised(body)),
                }
            }
            ("=", [a, b]) if a == b => join(true, Vec::new()),
            ("=", [a, b]) if let Some(a) = self.unfolded(a) => {
                self.shape(&polarised(&Tree::apply("=", [a, b.clone()])))
            }
            ("=", [a, b]) if let Some(b) = self.unfolded(b) => {
                self.shape(&polarised(&Tree::apply("=", [a.clone(), b])))
            }
            ("=", [a, b]) if let Some(equations) = self.componentwise(a, b) => {
                join(true, equations.iter().map(polarised).collect())
            }
            ("", [value]) if let Some(cases) = self.cases(&tree.parts()[0], value) => {
                self.shape(&polarised(&cases))
            }
            _ => match self.unfolded(tree) {
                Some(body) => self.shape(&polarised(&body)),
                None => Shape::Literal(formula.clone()),
            },
        }
    }

    /// The body of a definition that is applied to variables. A ground term, such as a guard of a
    /// step, is not unfolded: other assertions refer to it by its name.
    fn unfolded(&mut self, tree: &Tree) -> Option<Tree> {
        let is_wanted = self.unfoldings < UNFOLDINGS_MAX && tree.has(&Tree::is_variable);
        let body = is_wanted.then(|| tree.unfolded(&mut self.context.symbols))??;
        self.unfoldings += 1;
        Some(body)
    }

    /// Splits a constructor test into cases, if `value` is an entry of an updated map. The entry of
    /// the old map can then be a trigger.
    fn cases(&mut self, test: &Tree, value: &Tree) -> Option<Tree> {
        value.has(&Tree::is_variable).then_some(())?;
        let mut opened = |tree: &Tree| {
            let mut tree = tree.clone();
            while let Some(body) = tree.unfolded(&mut self.context.symbols) {
                tree = body;
            }
            tree
        };
        let value = opened(value);
        let ("select", [map, key]) = (value.function(), value.args()) else { return None };
        let map = opened(map);
        let passes = |value: Tree| match (value.function().rsplit_once(".c"), test.args()) {
            (Some((_, number)), [_, constructor]) if !number.contains('.') => {
                Tree::token(if value.function() == constructor.function() {
                    "true"
                } else {
                    "false"
                })
            }
            _ => Tree::List([test.clone(), value].into()),
        };
        let finds = |map: &Tree| passes(Tree::apply("select", [map.clone(), key.clone()]));
        Some(match (map.function(), map.args()) {
            ("ite", [condition, yes, no]) => {
                Tree::apply("ite", [condition.clone(), finds(yes), finds(no)])
            }
            ("store", [old, stored, new]) => {
                let is_there = Tree::apply("=", [key.clone(), stored.clone()]);
                match passes(new.clone()) {
                    new if new.function() == "true" => Tree::apply("or", [finds(old), is_there]),
                    new => Tree::apply("ite", [is_there, new, finds(old)]),
                }
            }
            _ => return None,
        })
    }

    /// The equations between the components of two tuples, if one of them is constructed.
    fn componentwise(&self, a: &Tree, b: &Tree) -> Option<Vec<Tree>> {
        let sides = [a, b];
        let built = sides.iter().find(|side| self.context.is_tuple(side.function()))?;
        let equation = |at| {
            let selector = format!("{}.{at}", built.function());
            Tree::apply("=", sides.iter().map(|side| Tree::apply(&selector, [(*side).clone()])))
        };
        Some((0..built.args().len()).map(equation).collect())
    }

    /// Clauses whose conjunction is equivalent to a clause, each with its trigger.
    fn clauses(&mut self, clause: Clause) -> Vec<(Clause, Vec<Tree>)> {
        let Some(mut clause) = self.flattened(clause) else { return Vec::new() };
        match self.scan(&clause) {
            Scan::Equation { index, variable, value } => {
                clause.parts.remove(index);
                let values = Substitution::from([(variable, value)]);
                for part in &mut clause.parts {
                    part.tree = part.tree.with(&values, &mut self.context.symbols);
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
                Shape::Forall(inner, Polarised { tree, truth }) => {
                    let value = |binder: &Tree| {
                        let value =
                            self.any_value(binder.function(), &binder.args()[0], &mut binders);
                        (binder.parts()[0].clone(), value)
                    };
                    let values = inner.iter().map(value).collect();
                    left.push(Polarised {
                        tree: tree.with(&values, &mut self.context.symbols),
                        truth,
                    });
                }
                Shape::Literal(literal) => parts.push(literal),
                Shape::All(_) | Shape::Exists(..) => parts.push(part),
            }
        }
        let occurs = |name: &Tree| parts.iter().any(|part| part.tree.has(&|token| token == name));
        binders.retain(|binder| occurs(&binder.parts()[0]));
        Some(Clause { binders, parts })
    }

    /// An arbitrary value of a sort, made of new variables that are no tuples.
    fn any_value(&mut self, hint: &str, sort: &Tree, binders: &mut Vec<Tree>) -> Tree {
        if let Some((constructor, fields)) = self.context.tuple(sort.function()) {
            let field = |sort: &Term| self.any_value(hint, &Tree::of(sort), binders);
            return Tree::apply(&constructor, fields.iter().map(field));
        }
        let name = self.context.symbols.variable(hint);
        binders.push(Tree::apply(name.text(), [sort.clone()]));
        Tree::token(name.text())
    }

    /// Scans the premise of a flat clause, and then its conclusion, until the trigger covers all
    /// variables.
    fn scan(&mut self, clause: &Clause) -> Scan {
        let all: BTreeSet<Tree> =
            clause.binders.iter().map(|binder| binder.parts()[0].clone()).collect();
        let mut open = all.clone();
        let mut trigger = Vec::new();
        for side in [false, true] {
            // The state of a process, as in `value-at X l`, is the preferred trigger in a
            // conclusion.
            for part in clause.parts.iter().filter(|_| side) {
                self.add_applications(&part.tree, 1, &mut open, &mut trigger);
            }
            for (index, part) in clause.parts.iter().enumerate() {
                match self.shape(part) {
                    Shape::Literal(Polarised { tree, truth }) if truth == side => {
                        if let ("=", [a, b], false) = (tree.function(), tree.args(), truth)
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
                        if let Some(pattern) = self.pattern(&tree, &open) {
                            open.retain(|variable| !pattern.has(&|token| token == variable));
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
                self.add_applications(&part.tree, usize::MAX, &mut open, &mut trigger);
            }
        }
        Scan::Trigger(if open.is_empty() { trigger } else { Vec::new() })
    }

    /// Adds to `trigger` the innermost applications in `term` that cover an `open` variable and
    /// have at most `arity_max` arguments.
    fn add_applications(
        &mut self,
        term: &Tree,
        arity_max: usize,
        open: &mut BTreeSet<Tree>,
        trigger: &mut Vec<Tree>,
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
            open.retain(|variable| !pattern.has(&|token| token == variable));
            trigger.push(pattern);
        }
    }

    /// Whether a formula has a literal of the polarity `side` that can be a trigger for an `open`
    /// variable.
    fn has_pattern(&mut self, formula: &Polarised, side: bool, open: &BTreeSet<Tree>) -> bool {
        formula.tree.has(&|token| open.contains(token))
            && match self.shape(formula) {
                Shape::All(parts) | Shape::Any(parts) => {
                    parts.iter().any(|part| self.has_pattern(part, side, open))
                }
                Shape::Forall(_, body) => self.has_pattern(&body, side, open),
                Shape::Literal(Polarised { tree, truth }) => {
                    truth == side && self.pattern(&tree, open).is_some()
                }
                Shape::Exists(..) => false,
            }
    }

    /// The trigger term of an atom, if it covers an `open` variable.
    fn pattern(&mut self, atom: &Tree, open: &BTreeSet<Tree>) -> Option<Tree> {
        // A constructor test, such as that for the presence of a key, cannot be a trigger, but its
        // argument can.
        let term = if atom.function().is_empty() { atom.args().first()? } else { atom };
        let pattern = term.has(&|token| open.contains(token)).then(|| self.plain(term))??;
        let is_useful = !pattern.args().is_empty() && pattern.has(&|token| open.contains(token));
        is_useful.then_some(pattern)
    }

    /// The term with its definitions unfolded; `None` if it has arithmetic or logic, which a
    /// trigger may not have.
    fn plain(&mut self, term: &Tree) -> Option<Tree> {
        if let Some(body) = term.unfolded(&mut self.context.symbols) {
            return self.plain(&body);
        }
        let function = term.function();
        let is_number = function == "-" && !term.has(&|token| token.is_variable());
        (term.args().is_empty() || function.starts_with('_') || function == "select" || is_number)
            .then_some(())?;
        let args: Option<Vec<Tree>> = term.args().iter().map(|arg| self.plain(arg)).collect();
        Some(Tree::apply(function, args?))
    }

    fn printed(&mut self, clause: &Clause, trigger: &[Tree]) -> Term {
        let body = Term::any(clause.parts.iter().map(|part| self.formula(part)));
        let binders = Tree::List(clause.binders.clone().into());
        match trigger {
            _ if clause.binders.is_empty() || body.is(true) || body.is(false) => body,
            [] => Term::new(format_args!("(forall {binders} {body})")),
            _ => {
                let trigger = Tree::List(trigger.into());
                Term::new(format_args!("(forall {binders} (! {body} :pattern {trigger}))"))
            }
        }
    }
}

/// The variable and the value of an equation, if its left side is an `open` variable that does not
/// occur on the right.
fn solved(left: &Tree, right: &Tree, open: &BTreeSet<Tree>) -> Option<(Tree, Tree)> {
    let is_solved = open.contains(left) && !right.has(&|token| token == left);
    is_solved.then(|| (left.clone(), right.clone()))
}
