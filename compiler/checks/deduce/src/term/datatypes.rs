//! Pairs, records, signed values and sums.

use super::{Op, Term};
use crate::sort::Sort;

impl Term {
    pub(crate) fn unit() -> Self {
        Self::raw(Op::Construct(0), Vec::new(), Sort::unit())
    }

    pub(crate) fn pair(first: &Self, second: &Self) -> Self {
        let sort = Sort::pair(first.sort().clone(), second.sort().clone());
        Self::construct(&sort, 0, vec![first.clone(), second.clone()])
    }

    /// Applies the constructor `variant` of `sort` to `fields`. A record that is rebuilt from all
    /// fields of a record `r` simplifies to `r`.
    pub(crate) fn construct(sort: &Sort, variant: usize, fields: Vec<Self>) -> Self {
        if let Some(first) = fields.first()
            && let (Op::Select { .. }, [whole]) = (first.op(), first.args())
            && whole.sort() == sort
            && sort.variants().len() == 1
            && fields.iter().enumerate().all(|(at, field)| *field == whole.field(at))
        {
            return whole.clone();
        }
        Self::raw(Op::Construct(variant), fields, sort.clone())
    }

    /// Returns the term `if condition then inl value else inr ()`.
    pub(crate) fn option(condition: &Self, value: &Self) -> Self {
        let sort = Sort::option(value.sort().clone());
        let some = Self::construct(&sort, 0, vec![value.clone()]);
        condition.if_then_else(&some, &Self::construct(&sort, 1, vec![Self::unit()]))
    }

    /// Returns field `at` of a pair, a record or a signed value.
    pub(crate) fn field(&self, at: usize) -> Self {
        self.select_field(0, at)
    }

    /// Returns field `field` of the constructor `variant`, which is undefined if the term has
    /// another constructor.
    pub(crate) fn select_field(&self, variant: usize, field: usize) -> Self {
        let (_, sort) = &self.sort().variants()[variant].fields[field];
        match (self.op(), self.args()) {
            (Op::Construct(own), fields) if *own == variant => fields[field].clone(),
            (Op::Construct(_), _) => Self::missing(sort),
            (Op::Missing, _) if self.sort().variants().len() == 1 => Self::missing(sort),
            (Op::Find, [map, key]) if variant == 0 => map.get(key),
            _ => self.map_branches(|branch| branch.select_field(variant, field)).unwrap_or_else(
                || Self::raw(Op::Select { variant, field }, vec![self.clone()], sort.clone()),
            ),
        }
    }

    /// Returns the formula that this term has the constructor `variant`.
    pub(crate) fn is_variant(&self, variant: usize) -> Self {
        match (self.op(), self.args(), self.sort().variants().len()) {
            (.., 1) => Self::bool(true),
            (Op::Construct(own), ..) => Self::bool(*own == variant),
            (.., 2) if variant == 1 => self.is_variant(0).not(),
            (Op::Find, [map, key], _) => map.has_key(key),
            _ => self
                .map_branches(|branch| branch.is_variant(variant))
                .unwrap_or_else(|| Self::predicate(Op::Test(variant), &[self])),
        }
    }

    pub(crate) fn digest(&self) -> Self {
        Self::raw(Op::Digest, vec![self.clone()], Sort::atom("Digest"))
    }
}
