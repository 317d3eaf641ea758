//! Places: variables, and the fields in them.

use crate::expr::{Expr, ExprKind, Unary};
use crate::ids::{LocalId, ParamId, VarId};

/// The variable that contains a place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Root {
    /// A local variable.
    Local(LocalId),
    /// A parameter of the system.
    Param(ParamId),
    /// A state variable before the event.
    When(VarId),
    /// A state variable with its current value.
    After(VarId),
}

/// A variable, or a field of a place.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The variable.
    pub root: Root,
    /// The numbers of the fields, from the outermost record.
    pub fields: Vec<u32>,
}

impl From<Root> for Place {
    fn from(root: Root) -> Self {
        Self { root, fields: Vec::new() }
    }
}

impl Place {
    /// The place that an expression reads, if it does nothing else.
    pub fn of(expr: &Expr) -> Option<Self> {
        Some(match &expr.kind {
            ExprKind::Local(id) | ExprKind::Lazy(id) => Root::Local(*id).into(),
            ExprKind::Param(id) => Root::Param(*id).into(),
            ExprKind::When(id) => Root::When(*id).into(),
            ExprKind::After(id) => Root::After(*id).into(),
            ExprKind::Unary(Unary::Field(at), record) => Self::of(record)?.join(&[*at]),
            _ => return None,
        })
    }

    /// The local that contains it, if any.
    pub fn local(&self) -> Option<LocalId> {
        if let Root::Local(id) = self.root { Some(id) } else { None }
    }

    /// The part with these further fields.
    #[must_use]
    pub fn join(&self, fields: &[u32]) -> Self {
        Self { root: self.root, fields: [&self.fields, fields].concat() }
    }

    /// The fields that lead to it from a place, if it is that place or a part of it.
    pub fn within(&self, whole: &Self) -> Option<&[u32]> {
        if self.root == whole.root { self.fields.strip_prefix(&whole.fields[..]) } else { None }
    }

    /// Whether it contains one of some places, or is a part of one.
    pub fn overlaps<'p>(&self, others: impl IntoIterator<Item = &'p Self>) -> bool {
        others.into_iter().any(|other| self.within(other).or(other.within(self)).is_some())
    }
}
