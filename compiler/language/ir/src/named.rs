//! The names that a text gives to types and values. They do not change the meaning of a system.

use evc_base::Span;
use smol_str::SmolStr;

use crate::expr::{Expr, ExprKind};
use crate::ty::Ty;

/// An abbreviation of a type without variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alias {
    /// Its name.
    pub name: SmolStr,
    /// The type. Where the text has this name, the system has a [copy](Ty::is_copy_of) of it.
    pub ty: Ty,
    /// Its documentation.
    pub doc: Option<String>,
    /// Where it is declared.
    pub span: Span,
}

/// A definition whose value is an integer, a string or a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Constant {
    /// Its name.
    pub name: SmolStr,
    /// The literal. Where the text has this name, the system has the literal with this span.
    pub value: Expr,
    /// Its documentation.
    pub doc: Option<String>,
}

impl Constant {
    /// The literal that the passes make of an expression, as `4096` of `4 * 1024`, if a constant
    /// can have it.
    pub fn literal(expr: &Expr) -> Option<Expr> {
        let kind = match &expr.kind {
            ExprKind::Str(_) | ExprKind::Tok(_) => expr.kind.clone(),
            _ => ExprKind::Int(integer(expr)?),
        };
        Some(Expr::new(kind, expr.ty.clone(), expr.span))
    }

    /// Whether an expression is a use of it.
    pub fn is(&self, expr: &Expr) -> bool {
        expr.span == self.value.span && expr.kind == self.value.kind
    }
}

fn integer(expr: &Expr) -> Option<i64> {
    match &expr.kind {
        ExprKind::Int(number) => Some(*number),
        ExprKind::Binary(op, a, b) => op.calculate(integer(a)?, integer(b)?),
        _ => None,
    }
}
