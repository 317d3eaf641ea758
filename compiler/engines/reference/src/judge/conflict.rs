//! For a property about pairs of values, finds the first values that make its body false together
//! with a given second value.
//!
//! An ordering property is about every pair of values of a class, and a long run has millions of
//! pairs. Usually its body compares a part of the first value with a part of the second (`n < m`).
//! Then an index on that part finds the values that make the body false, and the other values need
//! not be tried one by one.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind};
use evc_runtime::Value;

use super::index::Comparison;
use super::path::mentioned_locals;
use crate::Reference;
use crate::equality::structure;
use crate::meaning::Env;

/// An index over the first values of pairs, keyed by each part that the property's body compares.
pub(super) struct Conflicts<'p> {
    /// The comparisons. If the body is false, at least one comparison with `is_sought` is true.
    clauses: Vec<Clause<'p>>,
    /// The number of first values added so far.
    len: usize,
}

/// A comparison of a part of the first value with a part of the second value.
struct Clause<'p> {
    first: &'p Expr,
    comparison: Comparison,
    second: &'p Expr,
    /// Whether values are looked up by this clause. The other clauses are kept only because their
    /// evaluation could fail.
    is_sought: bool,
    /// The indices of the first values, by their compared part.
    values: BTreeMap<Value, Vec<usize>>,
}

impl<'p> Conflicts<'p> {
    /// Creates an empty index for the comparisons in `body`. `first` and `second` bind the
    /// variables of the two values. Returns `None` if the comparisons do not determine when `body`
    /// is false.
    pub fn for_body(
        reference: &Reference,
        body: &'p Expr,
        first: &Env,
        second: &Env,
    ) -> Option<Self> {
        let clauses = Sides { reference, first, second }.implied_clauses(body, false)?;
        Some(Self { clauses, len: 0 })
    }

    /// Returns the number of first values added so far.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Adds the next first value, whose variables `env` binds. Returns `None` if one of its
    /// compared parts fails to evaluate.
    pub fn add(&mut self, reference: &Reference, env: &Env) -> Option<()> {
        for clause in &mut self.clauses {
            let part = structure(&reference.eval(clause.first, env).ok()?)?;
            if clause.is_sought {
                clause.values.entry(part).or_default().push(self.len);
            }
        }
        self.len += 1;
        Some(())
    }

    /// Returns the indices in `range` of the first values that may make the body false together
    /// with the second value in `env`. No such value is left out. Returns `None` if a compared part
    /// of the second value fails to evaluate.
    pub fn candidates_against(
        &self,
        reference: &Reference,
        env: &Env,
        range: Range<usize>,
    ) -> Option<BTreeSet<usize>> {
        let mut found = BTreeSet::new();
        for clause in &self.clauses {
            let part = structure(&reference.eval(clause.second, env).ok()?)?;
            // Clauses that are kept only because they could fail have no indexed values.
            for values in clause.comparison.matching_entries(&clause.values, &part) {
                let from = values.partition_point(|value| *value < range.start);
                found.extend(values.iter().skip(from).take_while(|value| **value < range.end));
            }
        }
        Some(found)
    }
}

impl Clause<'_> {
    /// Returns whether the comparison uses variables of both values.
    fn relates_both_values(&self) -> bool {
        !mentioned_locals(self.first).is_empty() && !mentioned_locals(self.second).is_empty()
    }
}

/// The variables of the first and the second value, which determine the value that an expression
/// refers to.
struct Sides<'a> {
    reference: &'a Reference,
    first: &'a Env,
    second: &'a Env,
}

impl Sides<'_> {
    /// Returns comparisons of which at least one is true whenever `expr` has the value `truth`.
    /// `expr` evaluates them before any other part that may fail.
    fn implied_clauses<'p>(&self, expr: &'p Expr, truth: bool) -> Option<Vec<Clause<'p>>> {
        let (mut a, b, both) = match &expr.kind {
            ExprKind::Holds(inner) => return self.implied_clauses(inner, truth),
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation | Builtin::Not)) =>
            {
                return self.implied_clauses(operand, !truth);
            }
            ExprKind::Logic(Connective::And(_), a, b) => {
                (self.implied_clauses(a, truth)?, self.implied_clauses(b, truth), truth)
            }
            ExprKind::Logic(Connective::Or(_), a, b) => {
                (self.implied_clauses(a, truth)?, self.implied_clauses(b, truth), !truth)
            }
            ExprKind::Logic(Connective::Implies, a, b) => {
                (self.implied_clauses(a, !truth)?, self.implied_clauses(b, truth), !truth)
            }
            _ => return Some(vec![self.comparison_clause(expr, truth)?]),
        };
        let Some(mut b) = b else { return both.then_some(a) };
        if both {
            // The clauses of one operand are enough. Prefer clauses that relate both values.
            let joins = |clauses: &[Clause<'_>]| clauses.iter().all(Clause::relates_both_values);
            let others = if joins(&b) && !joins(&a) { &mut a } else { &mut b };
            for clause in others.iter_mut() {
                clause.is_sought = false;
            }
        }
        a.extend(b);
        Some(a)
    }

    /// Converts `expr` to the clause that holds when `expr` has the value `truth`. Returns `None`
    /// unless `expr` compares a part of the first value with a part of the second in a way that can
    /// be indexed.
    fn comparison_clause<'p>(&self, expr: &'p Expr, truth: bool) -> Option<Clause<'p>> {
        let (head, args) = expr.head_and_args();
        let (ExprKind::Builtin(builtin), [a, b]) = (&head.kind, &args[..]) else { return None };
        let comparison = Comparison::from_builtin(*builtin)?;
        let comparison = if truth { comparison } else { comparison.not() };
        let types = &self.reference.program.hir.types;
        let is_ordered = match comparison {
            Comparison::Equal | Comparison::Unequal => {
                self.reference.is_compared_by_structure(a.ty)
            }
            _ => matches!(types.view(a.ty), View::Con(Con::Int | Con::Nat, _)),
        };
        let is_of = |expr: &Expr, env: &Env| {
            mentioned_locals(expr).iter().all(|local| env.get(*local).is_some())
        };
        let (first, comparison, second) = match (a, b) {
            (a, b) if is_of(a, self.first) && is_of(b, self.second) => (a, comparison, b),
            (a, b) if is_of(b, self.first) && is_of(a, self.second) => {
                (b, comparison.converse(), a)
            }
            _ => return None,
        };
        let is_sought = true;
        let values = BTreeMap::new();
        is_ordered.then_some(Clause { first, comparison, second, is_sought, values })
    }
}
