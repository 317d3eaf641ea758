//! Equality of expressions.

use super::{Expr, ExprKind, Pat, Shape};
use crate::ids::LocalId;
use crate::visit;

impl Expr {
    /// Whether it equals another expression, ignoring source locations and the numbers of locals
    /// that the expressions bind themselves.
    pub fn is_same(&self, other: &Self) -> bool {
        self.is_same_with(other, &mut Vec::new())
    }

    /// Compares two expressions; `pairs` relates the locals bound around them.
    fn is_same_with(&self, other: &Self, pairs: &mut Vec<(LocalId, LocalId)>) -> bool {
        if std::mem::discriminant(&self.kind) != std::mem::discriminant(&other.kind) {
            return false;
        }
        let mine = visit::patterns(self);
        let theirs = visit::patterns(other);
        if mine.len() != theirs.len() || !mine.iter().zip(theirs).all(|(a, b)| a.pairs(b, pairs)) {
            return false;
        }
        let mine = visit::parts(self);
        let theirs = visit::parts(other);
        mine.len() == theirs.len()
            && match (&self.kind, &other.kind) {
                (ExprKind::Local(a), ExprKind::Local(b))
                | (ExprKind::Lazy(a), ExprKind::Lazy(b)) => {
                    let pair = pairs.iter().rev().find(|(mine, theirs)| mine == a || theirs == b);
                    pair.map_or(a == b, |pair| *pair == (*a, *b))
                }
                (ExprKind::Unary(a, _), ExprKind::Unary(b, _)) => a == b,
                (ExprKind::Binary(a, ..), ExprKind::Binary(b, ..)) => a == b,
                (ExprKind::Primitive(a, _), ExprKind::Primitive(b, _)) => a == b,
                (ExprKind::Invoke(a, _), ExprKind::Invoke(b, _)) => a == b,
                (ExprKind::Data(a, _), ExprKind::Data(b, _)) => a == b,
                (ExprKind::Message(a, _, x), ExprKind::Message(b, _, y)) => a == b && x == y,
                (ExprKind::Fold(a), ExprKind::Fold(b)) => a.kind == b.kind,
                (ExprKind::Case(_, a), ExprKind::Case(_, b)) => {
                    a.iter().zip(b).all(|((a, _), (b, _))| a.is_like(b))
                }
                (ExprKind::Fault(a), ExprKind::Fault(b)) if !mine.is_empty() => {
                    std::mem::discriminant(a) == std::mem::discriminant(b)
                }
                (a, b) => !mine.is_empty() || a == b,
            }
            && mine.iter().zip(theirs).all(|(a, b)| a.is_same_with(b, pairs))
            // Types can be large, and are nearly always equal here.
            && self.ty == other.ty
    }
}

impl Pat {
    /// Relates the locals of two patterns. Returns whether the patterns have the same structure.
    fn pairs(&self, other: &Self, pairs: &mut Vec<(LocalId, LocalId)>) -> bool {
        match (self, other) {
            (Self::Wild, Self::Wild) => true,
            (Self::Local(a), Self::Local(b)) => {
                pairs.push((*a, *b));
                true
            }
            (Self::Tuple(a), Self::Tuple(b)) => {
                a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.pairs(b, pairs))
            }
            _ => false,
        }
    }
}

impl Shape {
    /// Whether it matches the same alternative as another.
    fn is_like(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Data(a, _), Self::Data(b, _)) => a == b,
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }
}
