//! Compares expressions up to source locations and the renaming of bound locals
//! (alpha-equivalence).
//!
//! The passes compare expressions too often to build normalised copies first. Instead, two
//! expressions are equal if their labels, patterns, subexpressions and types are equal.

#![deny(clippy::wildcard_enum_match_arm)]

use std::mem::{Discriminant, discriminant};

use smol_str::SmolStr;

use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Reason, Shape, Unary};
use crate::ids::{FunctionId, LocalId, MessageId};
use crate::visit;

/// The fields of an `ExprKind` that are neither patterns nor subexpressions.
#[derive(PartialEq)]
enum Label<'e> {
    /// The variant has only patterns and subexpressions.
    None,
    /// The variant has neither patterns nor subexpressions, so it is compared as a whole.
    Leaf(&'e ExprKind),
    Variable(LocalId),
    Data(&'e SmolStr),
    Message(MessageId, bool),
    Case(Vec<(Discriminant<Shape>, Option<&'e SmolStr>)>),
    Unary(Unary),
    Binary(Binary),
    Primitive(Primitive),
    Fold(FoldKind),
    Invoke(FunctionId),
}

impl ExprKind {
    /// Returns the fields that are neither patterns nor subexpressions. The arms for variants with
    /// subexpressions name each field, so that a new field does not compile until it is handled
    /// here.
    fn label(&self) -> Label<'_> {
        match self {
            Self::Unit
            | Self::Bool(_)
            | Self::Int(_)
            | Self::Real(_)
            | Self::Str(_)
            | Self::Tok(_)
            | Self::SelfLoc
            | Self::First
            | Self::Authentic
            | Self::Childless(_)
            | Self::Param(_)
            | Self::When(_)
            | Self::After(_)
            | Self::Fault(Reason::Hole | Reason::NoValue(_) | Reason::WrongConstructor(_)) => {
                Label::Leaf(self)
            }
            Self::Local(id) | Self::Lazy(id) => Label::Variable(*id),
            Self::Tuple(_parts) | Self::List(_parts) | Self::Bag(_parts) => Label::None,
            Self::Inl(_part) | Self::Inr(_part) | Self::Fault(Reason::Raised(_part)) => Label::None,
            Self::And(_a, _b) | Self::Or(_a, _b) | Self::Call(_a, _b) => Label::None,
            Self::Let(_pat, _value, _body) | Self::Each(_pat, _value, _body) => Label::None,
            Self::If(_condition, _yes, _no) => Label::None,
            Self::Lambda(_pat, _body) => Label::None,
            Self::Data(name, _argument) => Label::Data(name),
            Self::Message(id, _body, signed) => Label::Message(*id, *signed),
            Self::Case(_value, arms) => {
                Label::Case(arms.iter().map(|(shape, _arm)| shape.alternative()).collect())
            }
            Self::Unary(operator, _a) => Label::Unary(*operator),
            Self::Binary(operator, _a, _b) => Label::Binary(*operator),
            Self::Primitive(primitive, _args) => Label::Primitive(*primitive),
            Self::Invoke(id, _args) => Label::Invoke(*id),
            Self::Fold(fold) => {
                let Fold { kind, list: _, start: _, state: _, element: _, tail: _, step: _ } =
                    &**fold;
                Label::Fold(*kind)
            }
        }
    }
}

impl Expr {
    /// Returns whether the expression equals `other`, ignoring source locations and the IDs of the
    /// locals that the expressions bind themselves.
    pub fn is_same(&self, other: &Self) -> bool {
        self.is_same_with(other, &mut Vec::new())
    }

    /// Returns whether the expression equals `other`. `pairs` lists the corresponding locals that
    /// are bound around the two expressions.
    fn is_same_with(&self, other: &Self, pairs: &mut Vec<(LocalId, LocalId)>) -> bool {
        let Self { kind, ty, span: _, origin: _ } = self;
        if discriminant(kind) != discriminant(&other.kind) {
            return false;
        }
        let has_same_label = match (kind.label(), other.kind.label()) {
            (Label::Variable(a), Label::Variable(b)) => {
                let pair = pairs.iter().rev().find(|(mine, theirs)| *mine == a || *theirs == b);
                pair.map_or(a == b, |pair| *pair == (a, b))
            }
            (mine, theirs) => mine == theirs,
        };
        if !has_same_label {
            return false;
        }
        let mine = visit::patterns(self);
        let theirs = visit::patterns(other);
        if mine.len() != theirs.len()
            || !mine.iter().zip(theirs).all(|(a, b)| a.pair_locals(b, pairs))
        {
            return false;
        }
        let mine = visit::parts(self);
        let theirs = visit::parts(other);
        mine.len() == theirs.len()
            && mine.iter().zip(theirs).all(|(a, b)| a.is_same_with(b, pairs))
            // Types can be large, and are nearly always equal here.
            && *ty == other.ty
    }
}

impl Pat {
    /// Adds the corresponding locals of the two patterns to `pairs`. Returns whether the patterns
    /// have the same structure.
    fn pair_locals(&self, other: &Self, pairs: &mut Vec<(LocalId, LocalId)>) -> bool {
        match (self, other) {
            (Self::Wild, Self::Wild) => true,
            (Self::Local(a), Self::Local(b)) => {
                pairs.push((*a, *b));
                true
            }
            (Self::Tuple(a), Self::Tuple(b)) => {
                a.len() == b.len() && a.iter().zip(b).all(|(a, b)| a.pair_locals(b, pairs))
            }
            (Self::Wild | Self::Local(_) | Self::Tuple(_), _) => false,
        }
    }
}

impl Shape {
    /// Returns which alternative the shape matches: its variant, and for a data type the name of
    /// the constructor.
    fn alternative(&self) -> (Discriminant<Self>, Option<&SmolStr>) {
        let constructor = match self {
            Self::Data(name, _pat) => Some(name),
            Self::Inl(_pat) | Self::Inr(_pat) => None,
            Self::Cons(_head, _tail) => None,
            Self::Nil => None,
        };
        (discriminant(self), constructor)
    }
}
