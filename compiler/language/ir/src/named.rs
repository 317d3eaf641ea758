//! The names that a specification gives to types and values. They do not change the meaning of a
//! system.

use evc_base::Span;
use smol_str::SmolStr;

use crate::expr::{Expr, ExprKind};
use crate::ty::Ty;

/// A name for a type that has no type variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alias {
    /// Its name.
    pub name: SmolStr,
    /// The type. Wherever the specification uses the name, the system has a [copy](Ty::is_copy_of)
    /// of this type.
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
    /// The literal. Wherever the specification uses the name, the system has this literal with this
    /// span.
    pub value: Expr,
    /// Its documentation.
    pub doc: Option<String>,
}

impl Constant {
    /// Evaluates `expr` to the integer, string or token literal that the passes would reduce it to,
    /// if there is one. For example, `4 * 1024` gives `4096`.
    pub fn evaluate_to_literal(expr: &Expr) -> Option<Expr> {
        let kind = match &expr.kind {
            ExprKind::Str(_) | ExprKind::Tok(_) => expr.kind.clone(),
            _ => ExprKind::Int(evaluate_integer(expr)?),
        };
        Some(Expr::new(kind, expr.ty.clone(), expr.span))
    }

    /// Returns whether `expr` is a use of this constant: the same literal with the same span.
    pub fn is_used_as(&self, expr: &Expr) -> bool {
        expr.span == self.value.span && expr.kind == self.value.kind
    }
}

/// Evaluates `expr` if it consists of integer literals and arithmetic that does not fail.
fn evaluate_integer(expr: &Expr) -> Option<i64> {
    match &expr.kind {
        ExprKind::Int(number) => Some(*number),
        ExprKind::Binary(op, a, b) => {
            op.checked_arithmetic(evaluate_integer(a)?, evaluate_integer(b)?)
        }
        _ => None,
    }
}
