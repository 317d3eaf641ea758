//! Lists and bags: their members, their positions, and the order of two members.

use super::{Op, Term};
use crate::sort::Sort;

impl Term {
    pub(crate) fn nil(sort: &Sort) -> Self {
        Self::raw(Op::Nil, Vec::new(), sort.clone())
    }

    /// Returns the list `first :: self`.
    pub(crate) fn cons(&self, first: &Self) -> Self {
        Self::raw(Op::Cons, vec![self.clone(), first.clone()], self.sort().clone())
    }

    pub(crate) fn range(first: &Self, end: &Self) -> Self {
        Self::raw(Op::Range, vec![first.clone(), end.clone()], Sort::list(Sort::int()))
    }

    pub(crate) fn element_sort(&self) -> &Sort {
        self.sort().element().expect("only a list has elements")
    }

    pub(crate) fn length(&self) -> Self {
        match (self.op(), self.args()) {
            (Op::Nil, _) => Self::int(0),
            (Op::Cons, [rest, _]) => rest.length().plus(&Self::int(1)),
            (Op::Range, [first, end]) => {
                first.at_most(end).if_then_else(&end.minus(first), &Self::int(0))
            }
            _ => self
                .map_branches(Self::length)
                .unwrap_or_else(|| Self::raw(Op::Length, vec![self.clone()], Sort::int())),
        }
    }

    pub(crate) fn is_empty(&self) -> Self {
        match self.op() {
            Op::Cons => Self::bool(false),
            _ => self
                .map_branches(Self::is_empty)
                .unwrap_or_else(|| self.length().at_most(&Self::int(0))),
        }
    }

    /// Returns the element at `index`, counted from 0. It is `Missing` if the index is outside the
    /// list.
    pub(crate) fn element_at(&self, index: &Self) -> Self {
        let missing = Self::missing(self.element_sort());
        match (self.op(), self.args()) {
            (Op::Nil, _) => missing,
            (Op::Cons, [rest, first]) => index
                .equals(&Self::int(0))
                .if_then_else(first, &rest.element_at(&index.minus(&Self::int(1)))),
            (Op::Range, [first, end]) => {
                let element = first.plus(index);
                element.is_between(first, end).if_then_else(&element, &missing)
            }
            _ => self.map_branches(|branch| branch.element_at(index)).unwrap_or_else(|| {
                Self::raw(Op::At, vec![self.clone(), index.clone()], self.element_sort().clone())
            }),
        }
    }

    pub(crate) fn tail(&self) -> Self {
        match (self.op(), self.args()) {
            (Op::Cons, [rest, _]) => rest.clone(),
            _ => Self::raw(Op::Tail, vec![self.clone()], self.sort().clone()),
        }
    }

    pub(crate) fn contains(&self, value: &Self) -> Self {
        match (self.op(), self.args()) {
            (Op::Nil, _) => Self::bool(false),
            (Op::Cons, [rest, first]) => rest.contains(value).or(&value.equals(first)),
            (Op::Range, [first, end]) => value.is_between(first, end),
            (Op::Comprehension(_), _) if let Some(clauses) = self.clauses_at(value) => {
                Self::any(clauses.into_iter().map(|clause| clause.guard))
            }
            _ => self
                .map_branches(|branch| branch.contains(value))
                .unwrap_or_else(|| Self::predicate(Op::Member, &[self, value])),
        }
    }

    /// Returns the formula that this list contains `earlier` at some position and `later` at a
    /// later position.
    pub(crate) fn precedes(&self, earlier: &Self, later: &Self) -> Self {
        match (self.op(), self.args()) {
            (Op::Nil, _) => Self::bool(false),
            (Op::Cons, [rest, first]) => {
                rest.precedes(earlier, later).or(&earlier.equals(first).and(&rest.contains(later)))
            }
            (Op::Range, _) => {
                Self::all([self.contains(earlier), self.contains(later), earlier.less(later)])
            }
            (Op::Comprehension(_), _) if let Some(source) = self.filtered_source() => Self::all([
                source.precedes(earlier, later),
                self.contains(earlier),
                self.contains(later),
            ]),
            _ => self
                .map_branches(|branch| branch.precedes(earlier, later))
                .unwrap_or_else(|| Self::predicate(Op::Precedes, &[self, earlier, later])),
        }
    }
}
