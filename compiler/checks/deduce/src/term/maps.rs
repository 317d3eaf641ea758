//! Finite maps. A set is a map to `Unit`.

use super::{Op, Term};
use crate::sort::Sort;

impl Term {
    pub(crate) fn empty_map(sort: &Sort) -> Self {
        Self::raw(Op::Empty, Vec::new(), sort.clone())
    }

    pub(crate) fn put(&self, key: &Self, value: &Self) -> Self {
        Self::raw(Op::Put, vec![self.clone(), key.clone(), value.clone()], self.sort().clone())
    }

    pub(crate) fn remove(&self, key: &Self) -> Self {
        Self::raw(Op::Remove, vec![self.clone(), key.clone()], self.sort().clone())
    }

    /// Returns the union of this map and `more`. Where both have a key, the value of `more` wins.
    pub(crate) fn union(&self, more: &Self) -> Self {
        match (self.op(), more.op()) {
            (Op::Empty, _) => more.clone(),
            (_, Op::Empty) => self.clone(),
            _ => Self::raw(Op::Union, vec![self.clone(), more.clone()], self.sort().clone()),
        }
    }

    pub(crate) fn value_sort(&self) -> &Sort {
        let (_, value) = self.sort().key_and_value().expect("only a map has values");
        value
    }

    /// Returns the formula that this map contains `key`.
    pub(crate) fn has_key(&self, key: &Self) -> Self {
        match (self.op(), self.args()) {
            (Op::Empty, _) => Self::bool(false),
            (Op::Put, [old, written, _]) => old.has_key(key).or(&key.equals(written)),
            (Op::Remove, [old, removed]) => old.has_key(key).and(&key.equals(removed).not()),
            (Op::Union, [base, more]) => base.has_key(key).or(&more.has_key(key)),
            (Op::Comprehension(_), _) if let Some(clauses) = self.clauses_at(key) => {
                Self::any(clauses.into_iter().map(|clause| clause.guard))
            }
            _ => self
                .map_branches(|branch| branch.has_key(key))
                .unwrap_or_else(|| Self::predicate(Op::Has, &[self, key])),
        }
    }

    /// Returns the value of `key` in this map, which is `Missing` if the map lacks the key.
    pub(crate) fn get(&self, key: &Self) -> Self {
        let sort = self.value_sort();
        match (self.op(), self.args()) {
            _ if sort.is_unit() => Self::unit(),
            (Op::Empty, _) => Self::missing(sort),
            (Op::Put, [old, written, value]) => {
                key.equals(written).if_then_else(value, &old.get(key))
            }
            (Op::Remove, [old, removed]) => {
                key.equals(removed).if_then_else(&Self::missing(sort), &old.get(key))
            }
            (Op::Union, [base, more]) => {
                more.has_key(key).if_then_else(&more.get(key), &base.get(key))
            }
            (Op::Comprehension(_), _) if let Some([only]) = self.clauses_at(key).as_deref() => {
                only.guard.if_then_else(&only.element.field(1), &Self::missing(sort))
            }
            _ => self.map_branches(|branch| branch.get(key)).unwrap_or_else(|| {
                Self::raw(Op::Get, vec![self.clone(), key.clone()], sort.clone())
            }),
        }
    }

    /// Returns the value of `key` in this map as an option.
    pub(crate) fn find(&self, key: &Self) -> Self {
        let sort = Sort::option(self.value_sort().clone());
        Self::raw(Op::Find, vec![self.clone(), key.clone()], sort)
    }

    /// Returns the term for the number of keys in this map.
    pub(crate) fn size(&self) -> Self {
        let one = Self::int(1);
        match (self.op(), self.args()) {
            (Op::Empty, _) => Self::int(0),
            (Op::Put, [old, key, _]) => {
                old.has_key(key).if_then_else(&old.size(), &old.size().plus(&one))
            }
            (Op::Remove, [old, key]) => {
                old.has_key(key).if_then_else(&old.size().minus(&one), &old.size())
            }
            _ => Self::raw(Op::Size, vec![self.clone()], Sort::int()),
        }
    }
}
