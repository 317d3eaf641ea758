//! Arithmetic on unbounded integers. Sums collect like terms, so `a + (b - a)` simplifies to `b`.

use super::{Op, Term};
use crate::sort::Sort;

/// A linear combination of terms, with a constant.
#[derive(Default)]
struct Sum {
    summands: Vec<(i64, Term)>,
    constant: i64,
}

impl Sum {
    /// Adds `factor * term` to the sum. Returns `None` if a number overflows.
    fn add_multiple(mut self, factor: i64, term: &Term) -> Option<Self> {
        match (term.op(), term.args()) {
            (Op::Int(value), _) => {
                self.constant = self.constant.checked_add(factor.checked_mul(*value)?)?;
            }
            (Op::Add, parts) => {
                return parts.iter().try_fold(self, |sum, it| sum.add_multiple(factor, it));
            }
            (Op::Multiply, [first, second]) if let Op::Int(value) = first.op() => {
                return self.add_multiple(factor.checked_mul(*value)?, second);
            }
            _ => match self.summands.iter_mut().find(|(_, known)| known == term) {
                Some((known, _)) => *known = known.checked_add(factor)?,
                None => self.summands.push((factor, term.clone())),
            },
        }
        Some(self)
    }

    fn into_term(self) -> Term {
        let multiple = |(factor, term): (i64, Term)| match factor {
            0 => None,
            1 => Some(term),
            _ => Some(Term::raw_arithmetic(Op::Multiply, &Term::int(factor), &term)),
        };
        let mut parts: Vec<Term> = self.summands.into_iter().filter_map(multiple).collect();
        if self.constant != 0 || parts.is_empty() {
            parts.push(Term::int(self.constant));
        }
        if parts.len() == 1 { parts.remove(0) } else { Term::raw(Op::Add, parts, Sort::int()) }
    }
}

impl Term {
    pub(crate) fn int(value: i64) -> Self {
        Self::raw(Op::Int(value), Vec::new(), Sort::int())
    }

    /// Builds the integer term `op(a, b)` without simplification.
    fn raw_arithmetic(op: Op, a: &Self, b: &Self) -> Self {
        Self::raw(op, vec![a.clone(), b.clone()], Sort::int())
    }

    pub(crate) fn plus(&self, other: &Self) -> Self {
        let sum = Sum::default().add_multiple(1, self).and_then(|sum| sum.add_multiple(1, other));
        sum.map_or_else(|| Self::raw_arithmetic(Op::Add, self, other), Sum::into_term)
    }

    pub(crate) fn minus(&self, other: &Self) -> Self {
        self.plus(&other.negated())
    }

    pub(crate) fn negated(&self) -> Self {
        Self::int(-1).times(self)
    }

    pub(crate) fn times(&self, other: &Self) -> Self {
        let sum = match (self.op(), other.op()) {
            (Op::Int(factor), _) => Sum::default().add_multiple(*factor, other),
            (_, Op::Int(factor)) => Sum::default().add_multiple(*factor, self),
            _ => None,
        };
        sum.map_or_else(|| Self::raw_arithmetic(Op::Multiply, self, other), Sum::into_term)
    }

    /// Returns the term for evml's division by `divisor`, which rounds toward zero.
    pub(crate) fn divided_by(&self, divisor: &Self) -> Self {
        let positive = Self::raw_arithmetic(Op::Quotient, self, divisor);
        let negative = Self::raw_arithmetic(Op::Quotient, &self.negated(), divisor).negated();
        Self::int(0).at_most(self).if_then_else(&positive, &negative)
    }

    pub(crate) fn less(&self, other: &Self) -> Self {
        match other.minus(self).op() {
            Op::Int(difference) => Self::bool(*difference > 0),
            _ => Self::predicate(Op::Less, &[self, other]),
        }
    }

    pub(crate) fn at_most(&self, other: &Self) -> Self {
        match other.minus(self).op() {
            Op::Int(difference) => Self::bool(*difference >= 0),
            _ => Self::predicate(Op::AtMost, &[self, other]),
        }
    }

    /// Returns the formula `first <= self < end`.
    pub(crate) fn is_between(&self, first: &Self, end: &Self) -> Self {
        first.at_most(self).and(&self.less(end))
    }
}
