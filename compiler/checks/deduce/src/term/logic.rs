//! Connectives, conditionals and equality.

use std::slice::from_ref;

use super::{Op, Term};
use crate::sort::{Kind, Shape, Sort};

impl Term {
    pub(crate) fn bool(value: bool) -> Self {
        Self::raw(Op::Bool(value), Vec::new(), Sort::bool())
    }

    /// Returns whether the term is the boolean literal `value`.
    pub(crate) fn is_literal(&self, value: bool) -> bool {
        matches!(self.op(), Op::Bool(own) if *own == value)
    }

    /// Builds the formula `op(args)` without simplification.
    pub(crate) fn predicate(op: Op, args: &[&Self]) -> Self {
        Self::raw(op, args.iter().copied().cloned().collect(), Sort::bool())
    }

    pub(crate) fn not(&self) -> Self {
        match self.op() {
            Op::Bool(value) => Self::bool(!value),
            Op::Not => self.args()[0].clone(),
            _ => Self::predicate(Op::Not, &[self]),
        }
    }

    pub(crate) fn and(&self, other: &Self) -> Self {
        Self::all([self.clone(), other.clone()])
    }

    pub(crate) fn or(&self, other: &Self) -> Self {
        Self::any([self.clone(), other.clone()])
    }

    pub(crate) fn implies(&self, other: &Self) -> Self {
        self.not().or(other)
    }

    pub(crate) fn all(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join_with_connective(&Op::And, true, parts)
    }

    pub(crate) fn any(parts: impl IntoIterator<Item = Self>) -> Self {
        Self::join_with_connective(&Op::Or, false, parts)
    }

    /// Joins `parts` with `op`, which is `And` or `Or` and has the neutral element `neutral`.
    /// Flattens nested uses of `op`, drops duplicates, and detects opposite literals.
    fn join_with_connective(op: &Op, neutral: bool, parts: impl IntoIterator<Item = Self>) -> Self {
        let mut flat: Vec<Self> = Vec::new();
        for part in parts {
            for one in part.operands(op) {
                let is_opposite =
                    |known: &Self| known.is_negation_of(one) || one.is_negation_of(known);
                if one.is_literal(!neutral) || flat.iter().any(is_opposite) {
                    return Self::bool(!neutral);
                }
                if !one.is_literal(neutral) && !flat.contains(one) {
                    flat.push(one.clone());
                }
            }
        }
        match &flat[..] {
            [] => Self::bool(neutral),
            [only] => only.clone(),
            _ => Self::raw(op.clone(), flat, Sort::bool()),
        }
    }

    fn is_negation_of(&self, other: &Self) -> bool {
        matches!(self.op(), Op::Not) && self.args()[0] == *other
    }

    /// Returns the arguments of the term if its root is `connective`, and otherwise the term
    /// itself.
    pub(crate) fn operands(&self, connective: &Op) -> &[Self] {
        if self.op() == connective { self.args() } else { from_ref(self) }
    }

    /// Splits the formula into its conjuncts, including those of negated disjunctions: `!(a \/ b)`
    /// gives `!a` and `!b`.
    pub(crate) fn conjuncts(&self) -> Vec<Self> {
        match (self.op(), self.args()) {
            (Op::And, parts) => parts.iter().flat_map(Self::conjuncts).collect(),
            (Op::Not, [inner]) if *inner.op() == Op::Or => {
                inner.args().iter().flat_map(|part| part.not().conjuncts()).collect()
            }
            _ => vec![self.clone()],
        }
    }

    /// Returns the simplified term `if self then yes else no`.
    pub(crate) fn if_then_else(&self, yes: &Self, no: &Self) -> Self {
        let is_nested = |branch: &Self| *branch.op() == Op::Ite && branch.args()[0] == *self;
        match (self.op(), yes.op(), no.op()) {
            (Op::Bool(value), ..) => if *value { yes } else { no }.clone(),
            _ if yes == no => yes.clone(),
            (_, Op::Bool(true), _) => self.or(no),
            (_, Op::Bool(false), _) => self.not().and(no),
            (_, _, Op::Bool(true)) => self.implies(yes),
            (_, _, Op::Bool(false)) => self.and(yes),
            _ if is_nested(yes) => self.if_then_else(&yes.args()[1], no),
            _ if is_nested(no) => self.if_then_else(yes, &no.args()[2]),
            _ => {
                Self::raw(Op::Ite, vec![self.clone(), yes.clone(), no.clone()], yes.sort().clone())
            }
        }
    }

    /// If the term is `if c then a else b`, returns `if c then function(a) else function(b)`.
    pub(super) fn map_branches(&self, function: impl Fn(&Self) -> Self) -> Option<Self> {
        let (Op::Ite, [condition, yes, no]) = (self.op(), self.args()) else { return None };
        Some(condition.if_then_else(&function(yes), &function(no)))
    }

    pub(crate) fn equals(&self, other: &Self) -> Self {
        assert_eq!(self.sort(), other.sort(), "only terms of one sort are compared");
        match (self.op(), other.op()) {
            _ if self == other || self.sort().is_unit() => Self::bool(true),
            (Op::Literal(_), Op::Literal(_)) => Self::bool(false),
            (Op::Bool(value), _) => {
                if *value {
                    other.clone()
                } else {
                    other.not()
                }
            }
            (_, Op::Bool(_)) => other.equals(self),
            (Op::Digest, Op::Digest) if self.args()[0].sort() == other.args()[0].sort() => {
                self.args()[0].equals(&other.args()[0])
            }
            (Op::Construct(_), Op::Construct(_)) => self.equals_by_fields(other),
            (Op::Construct(_), _) if self.is_compared_by_fields() => self.equals_by_fields(other),
            (_, Op::Construct(_)) if other.is_compared_by_fields() => other.equals_by_fields(self),
            _ if self.is_built_map() || other.is_built_map() => {
                Self::predicate(Op::SameMap, &[self, other])
            }
            _ if matches!(self.sort().kind(), Kind::Int)
                && let Op::Int(difference) = self.minus(other).op() =>
            {
                Self::bool(*difference == 0)
            }
            _ => Self::predicate(Op::Equal, &[self, other]),
        }
    }

    /// Returns the formula that this constructor term equals `other`, field by field.
    fn equals_by_fields(&self, other: &Self) -> Self {
        let Op::Construct(variant) = *self.op() else { panic!("{self:?} is no constructor") };
        let fields = self.args().iter().enumerate();
        let equal = fields.map(|(field, own)| other.select_field(variant, field).equals(own));
        Self::all([other.is_variant(variant)].into_iter().chain(equal))
    }

    /// Returns whether this constructor term has to be compared field by field: it is a variant of
    /// a sum, or contains a map that the solver can compare only by its entries.
    fn is_compared_by_fields(&self) -> bool {
        self.sort().shape() == Some(Shape::Sum)
            || self.args().iter().any(|field| {
                field.is_built_map()
                    || matches!(field.op(), Op::Construct(_)) && field.is_compared_by_fields()
            })
    }

    /// Returns whether the term is a map comprehension, a union or the empty map, possibly in a
    /// branch of a conditional.
    fn is_built_map(&self) -> bool {
        self.sort().key_and_value().is_some()
            && match self.op() {
                Op::Comprehension(_) | Op::Union | Op::Empty => true,
                Op::Ite => self.args().iter().any(Self::is_built_map),
                _ => false,
            }
    }
}
