//! Finds the first values that make the body of a property false for a given second value.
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
use super::path::locals;
use crate::Reference;
use crate::equality::structure;
use crate::meaning::Env;

/// An index of the first values of pairs, by each part of them that a body compares.
pub(super) struct Conflicts<'p> {
    /// The comparisons. If the body is false, at least one comparison with `is_sought` is true.
    clauses: Vec<Clause<'p>>,
    /// How many values there are.
    len: usize,
}

/// A comparison of a part of the first value with a part of the second value.
struct Clause<'p> {
    first: &'p Expr,
    comparison: Comparison,
    second: &'p Expr,
    /// Whether values are looked up by this clause. The other clauses are kept only because they
    /// could fault.
    is_sought: bool,
    /// The first values, by their compared part.
    values: BTreeMap<Value, Vec<usize>>,
}

impl<'p> Conflicts<'p> {
    /// The comparisons of a body. `first` and `second` bind the variables of the two values. `None`
    /// if the comparisons do not determine when the body is false.
    pub fn of(reference: &Reference, body: &'p Expr, first: &Env, second: &Env) -> Option<Self> {
        let clauses = Sides { reference, first, second }.clauses(body, false)?;
        Some(Self { clauses, len: 0 })
    }

    /// How many values there are.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Adds the next first value; `None` if one of its compared parts has no value.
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

    /// The candidates in `range`: they include every first value that makes the body false with the
    /// second value in `env`. `None` if a compared part of the second value has no value.
    pub fn with(
        &self,
        reference: &Reference,
        env: &Env,
        range: Range<usize>,
    ) -> Option<BTreeSet<usize>> {
        let mut found = BTreeSet::new();
        for clause in &self.clauses {
            let part = structure(&reference.eval(clause.second, env).ok()?)?;
            // Clauses that are kept only because they could fault have no values.
            for values in clause.comparison.select(&clause.values, &part) {
                let from = values.partition_point(|value| *value < range.start);
                found.extend(values.iter().skip(from).take_while(|value| **value < range.end));
            }
        }
        Some(found)
    }
}

impl Clause<'_> {
    /// Whether it is about both values.
    fn joins(&self) -> bool {
        !locals(self.first).is_empty() && !locals(self.second).is_empty()
    }
}

/// Tells which expressions are about which of two values.
struct Sides<'a> {
    reference: &'a Reference,
    first: &'a Env,
    second: &'a Env,
}

impl Sides<'_> {
    /// Comparisons such that at least one is true if `expr` has the value `truth`. These
    /// comparisons are evaluated before any part that may fault.
    fn clauses<'p>(&self, expr: &'p Expr, truth: bool) -> Option<Vec<Clause<'p>>> {
        let (mut a, b, both) = match &expr.kind {
            ExprKind::Holds(inner) => return self.clauses(inner, truth),
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation | Builtin::Not)) =>
            {
                return self.clauses(operand, !truth);
            }
            ExprKind::Logic(Connective::And(_), a, b) => {
                (self.clauses(a, truth)?, self.clauses(b, truth), truth)
            }
            ExprKind::Logic(Connective::Or(_), a, b) => {
                (self.clauses(a, truth)?, self.clauses(b, truth), !truth)
            }
            ExprKind::Logic(Connective::Implies, a, b) => {
                (self.clauses(a, !truth)?, self.clauses(b, truth), !truth)
            }
            _ => return Some(vec![self.clause(expr, truth)?]),
        };
        let Some(mut b) = b else { return both.then_some(a) };
        if both {
            // The clauses of one operand are enough. Prefer clauses that relate both values.
            let joins = |clauses: &[Clause<'_>]| clauses.iter().all(Clause::joins);
            let others = if joins(&b) && !joins(&a) { &mut a } else { &mut b };
            others.iter_mut().for_each(|clause| clause.is_sought = false);
        }
        a.extend(b);
        Some(a)
    }

    fn clause<'p>(&self, expr: &'p Expr, truth: bool) -> Option<Clause<'p>> {
        let (head, args) = expr.spine();
        let (ExprKind::Builtin(builtin), [a, b]) = (&head.kind, &args[..]) else { return None };
        let comparison = Comparison::of(*builtin)?;
        let comparison = if truth { comparison } else { comparison.not() };
        let types = &self.reference.program.hir.types;
        let is_ordered = match comparison {
            Comparison::Equal | Comparison::Unequal => {
                self.reference.is_compared_by_structure(a.ty)
            }
            _ => matches!(types.view(a.ty), View::Con(Con::Int | Con::Nat, _)),
        };
        let is_of =
            |expr: &Expr, env: &Env| locals(expr).iter().all(|local| env.get(*local).is_some());
        let (first, comparison, second) = match (a, b) {
            (a, b) if is_of(a, self.first) && is_of(b, self.second) => (a, comparison, b),
            (a, b) if is_of(b, self.first) && is_of(a, self.second) => (b, comparison.turned(), a),
            _ => return None,
        };
        let is_sought = true;
        let values = BTreeMap::new();
        is_ordered.then_some(Clause { first, comparison, second, is_sought, values })
    }
}
