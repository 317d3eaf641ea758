//! Finite maps. A set is a map to `Unit`.

use super::{Op, Term};
use crate::sort::Sort;

impl Term {
    pub(crate) fn empty(sort: &Sort) -> Self {
        Self::raw(Op::Empty, Vec::new(), sort.clone())
    }

    pub(crate) fn put(&self, key: &Self, value: &Self) -> Self {
        Self::raw(Op::Put, vec![self.clone(), key.clone(), value.clone()], self.sort().clone())
    }

    pub(crate) fn remove(&self, key: &Self) -> Self {
        Self::raw(Op::Remove, vec![self.clone(), key.clone()], self.sort().clone())
    }

    /// The entries of `more`, and its own for the other keys.
    pub(crate) fn union(&self, more: &Self) -> Self {
        match (self.op(), more.op()) {
            (Op::Empty, _) => more.clone(),
            (_, Op::Empty) => self.clone(),
            _ => Self::raw(Op::Union, vec![self.clone(), more.clone()], self.sort().clone()),
        }
    }

    pub(crate) fn value_sort(&self) -> &Sort {
        let (_, value) = self.sort().entry().expect("only a map has values");
        value
    }

    pub(crate) fn has(&self, key: &Self) -> Self {
        match (self.op(), self.args()) {
            (Op::Empty, _) => Self::bool(false),
            (Op::Put, [old, written, _]) => old.has(key).or(&key.equals(written)),
            (Op::Remove, [old, removed]) => old.has(key).and(&key.equals(removed).not()),
            (Op::Union, [base, more]) => base.has(key).or(&more.has(key)),
            (Op::Comprehension(_), _) if let Some(clauses) = self.clauses_at(key) => {
                Self::any(clauses.into_iter().map(|clause| clause.guard))
            }
            _ => self
                .in_branches(|branch| branch.has(key))
                .unwrap_or_else(|| Self::predicate(Op::Has, &[self, key])),
        }
    }

    /// The value of a key, which is missing unless the key is bound.
    pub(crate) fn get(&self, key: &Self) -> Self {
        let sort = self.value_sort();
        match (self.op(), self.args()) {
            _ if sort.is_unit() => Self::unit(),
            (Op::Empty, _) => Self::missing(sort),
            (Op::Put, [old, written, value]) => key.equals(written).choose(value, &old.get(key)),
            (Op::Remove, [old, removed]) => {
                key.equals(removed).choose(&Self::missing(sort), &old.get(key))
            }
            (Op::Union, [base, more]) => more.has(key).choose(&more.get(key), &base.get(key)),
            (Op::Comprehension(_), _) if let Some([only]) = self.clauses_at(key).as_deref() => {
                only.guard.choose(&only.element.field(1), &Self::missing(sort))
            }
            _ => self.in_branches(|branch| branch.get(key)).unwrap_or_else(|| {
                Self::raw(Op::Get, vec![self.clone(), key.clone()], sort.clone())
            }),
        }
    }

    /// The value of a key as an option.
    pub(crate) fn find(&self, key: &Self) -> Self {
        let sort = Sort::option(self.value_sort().clone());
        Self::raw(Op::Find, vec![self.clone(), key.clone()], sort)
    }

    /// The number of its keys.
    pub(crate) fn size(&self) -> Self {
        let one = Self::int(1);
        match (self.op(), self.args()) {
            (Op::Empty, _) => Self::int(0),
            (Op::Put, [old, key, _]) => old.has(key).choose(&old.size(), &old.size().plus(&one)),
            (Op::Remove, [old, key]) => old.has(key).choose(&old.size().minus(&one), &old.size()),
            _ => Self::raw(Op::Size, vec![self.clone()], Sort::int()),
        }
    }
}
