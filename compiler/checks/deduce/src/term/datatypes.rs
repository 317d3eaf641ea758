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

    /// The value that a constructor makes. A record of all fields of another one is that record.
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

    /// `inl value` if a condition holds, and otherwise `inr ()`.
    pub(crate) fn option(condition: &Self, value: &Self) -> Self {
        let sort = Sort::option(value.sort().clone());
        let some = Self::construct(&sort, 0, vec![value.clone()]);
        condition.choose(&some, &Self::construct(&sort, 1, vec![Self::unit()]))
    }

    /// A field of a pair, a record or a signed value.
    pub(crate) fn field(&self, at: usize) -> Self {
        self.select(0, at)
    }

    pub(crate) fn select(&self, variant: usize, field: usize) -> Self {
        let (_, sort) = &self.sort().variants()[variant].fields[field];
        match (self.op(), self.args()) {
            (Op::Construct(own), fields) if *own == variant => fields[field].clone(),
            (Op::Construct(_), _) => Self::missing(sort),
            (Op::Missing, _) if self.sort().variants().len() == 1 => Self::missing(sort),
            (Op::Find, [map, key]) if variant == 0 => map.get(key),
            _ => self.in_branches(|branch| branch.select(variant, field)).unwrap_or_else(|| {
                Self::raw(Op::Select { variant, field }, vec![self.clone()], sort.clone())
            }),
        }
    }

    /// Whether a constructor has made it.
    pub(crate) fn test(&self, variant: usize) -> Self {
        match (self.op(), self.args(), self.sort().variants().len()) {
            (.., 1) => Self::bool(true),
            (Op::Construct(own), ..) => Self::bool(*own == variant),
            (.., 2) if variant == 1 => self.test(0).not(),
            (Op::Find, [map, key], _) => map.has(key),
            _ => self
                .in_branches(|branch| branch.test(variant))
                .unwrap_or_else(|| Self::predicate(Op::Test(variant), &[self])),
        }
    }

    pub(crate) fn digest(&self) -> Self {
        Self::raw(Op::Digest, vec![self.clone()], Sort::atom("Digest"))
    }
}
