//! Which of many values make the body of a property false together with another one.
//!
//! An ordering says something of each two values that a class has, of which a long run has
//! millions. Mostly it compares a part of one with a part of the other (`n < m`). Then those that
//! make it false are found by that part, and the others need not be tried one by one.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Connective, Expr, ExprKind};
use evc_runtime::Value;

use super::index::Comparison;
use super::range::locals;
use crate::Reference;
use crate::equality::structure;
use crate::meaning::Env;

/// The values that were seen first, by all that a body compares of them.
pub(super) struct Conflicts<'p> {
    /// If the body is false, one of those is true by which values are sought.
    clauses: Vec<Clause<'p>>,
    /// How many values there are.
    len: usize,
}

/// A comparison of something of the first value with something of the second one.
struct Clause<'p> {
    first: &'p Expr,
    comparison: Comparison,
    second: &'p Expr,
    /// Whether values are sought by it. The others are only there because they could fault.
    is_sought: bool,
    /// The first values, by what is compared of them.
    values: BTreeMap<Value, Vec<usize>>,
}

impl<'p> Conflicts<'p> {
    /// The comparisons of a body, where the variables of the first and of the second value are
    /// known by these; nothing if that does not tell when it is false.
    pub fn of(reference: &Reference, body: &'p Expr, first: &Env, second: &Env) -> Option<Self> {
        let clauses = Sides { reference, first, second }.clauses(body, false)?;
        Some(Self { clauses, len: 0 })
    }

    /// How many values there are.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Adds the next first value; nothing if something that is compared of it has no value.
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

    /// The first values in a range among which are all that make the body false with a second one;
    /// nothing if something that is compared of that has no value.
    pub fn with(
        &self,
        reference: &Reference,
        env: &Env,
        range: Range<usize>,
    ) -> Option<BTreeSet<usize>> {
        let mut found = BTreeSet::new();
        for clause in &self.clauses {
            let part = structure(&reference.eval(clause.second, env).ok()?)?;
            // Those that are only there because they could fault have no values.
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
    /// Comparisons of which one is true if an expression has that truth. These comparisons are
    /// evaluated before any part that may fault.
    fn clauses<'p>(&self, expr: &'p Expr, truth: bool) -> Option<Vec<Clause<'p>>> {
        let (mut a, b, both) = match &expr.kind {
            ExprKind::Holds(inner) => return self.clauses(inner, truth),
            ExprKind::Apply(function, operand)
                if matches!(function.kind, ExprKind::Builtin(Builtin::Negation | Builtin::Not)) =>
            {
                return self.clauses(operand, !truth);
            }
            ExprKind::And(a, b) | ExprKind::Logic(Connective::And | Connective::Conj, a, b) => {
                (self.clauses(a, truth)?, self.clauses(b, truth), truth)
            }
            ExprKind::Or(a, b) | ExprKind::Logic(Connective::Or | Connective::Disj, a, b) => {
                (self.clauses(a, truth)?, self.clauses(b, truth), !truth)
            }
            ExprKind::Logic(Connective::Implies, a, b) => {
                (self.clauses(a, !truth)?, self.clauses(b, truth), !truth)
            }
            _ => return Some(vec![self.clause(expr, truth)?]),
        };
        let Some(mut b) = b else { return both.then_some(a) };
        if both {
            // One of them is enough: rather one that tells which of the values it is.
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
                // The equality of a declared type may be another one than that of structures.
                !types.any(a.ty, &|view: View<'_>| matches!(view, View::Con(Con::Named(..), _)))
            }
            _ => matches!(types.view(a.ty), View::Con(Con::Int | Con::Nat, _)),
        };
        let is_of = |expr: &Expr, env: &Env| locals(expr).iter().all(|own| env.get(*own).is_some());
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
