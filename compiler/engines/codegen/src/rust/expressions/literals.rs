//! Finds literals whose Rust type the context does not determine.
//!
//! An integer without a determined type would be an `i32`. The type of most literals follows from a
//! field, a call or another operand, so they are written without a suffix, which is easier to read.
//! This module finds the others.

use evc_ir::{Binary, Expr, ExprKind, Pat, Primitive, Ty, Unary};

/// Returns whether Rust cannot infer the type of the code for `expr` without context, because of an
/// integer literal or an injection into a sum. Raised errors, empty lists and empty bags state
/// their types.
pub fn needs_type_hint(expr: &Expr) -> bool {
    match &expr.kind {
        // `i64::MIN` is written as a constant, which has a type.
        ExprKind::Int(value) => *value != i64::MIN,
        // A struct states the types of its fields.
        ExprKind::Tuple(_) if expr.ty.field_names().is_some() => false,
        ExprKind::Tuple(parts) => parts.iter().any(needs_type_hint),
        ExprKind::List(parts) | ExprKind::Bag(parts) => group_needs_type_hint(parts.iter()),
        ExprKind::Let(Pat::Local(id), value, body) if body.kind == ExprKind::Local(*id) => {
            needs_type_hint(value)
        }
        ExprKind::Let(_, _, body) => needs_type_hint(body),
        // Nothing determines the type of the other alternative.
        ExprKind::Inl(_) | ExprKind::Inr(_) => true,
        ExprKind::Case(_, arms) => group_needs_type_hint(arms.iter().map(|(_, arm)| arm)),
        ExprKind::Unary(Unary::ToBag | Unary::ToList, list) => needs_type_hint(list),
        ExprKind::Binary(Binary::Cons | Binary::Append, a, b) => {
            needs_type_hint(a) || needs_type_hint(b)
        }
        ExprKind::If(_, yes, no) => group_needs_type_hint([&**yes, &**no].into_iter()),
        ExprKind::Primitive(Primitive::Nth | Primitive::Sign | Primitive::Content, args) => {
            args.last().is_some_and(needs_type_hint)
        }
        _ => false,
    }
}

/// Returns whether Rust infers the type of this kind of expression from its operands, so that a
/// type hint must be passed on to them.
pub fn takes_type_from_operands(kind: &ExprKind) -> bool {
    match kind {
        ExprKind::Unary(op, _) => matches!(op, Unary::ToBag | Unary::ToList),
        ExprKind::Binary(op, ..) => matches!(op, Binary::Cons | Binary::Append),
        ExprKind::Primitive(primitive, _) => {
            matches!(primitive, Primitive::Nth | Primitive::Sign | Primitive::Content)
        }
        ExprKind::And(..)
        | ExprKind::Or(..)
        | ExprKind::Call(..)
        | ExprKind::Invoke(..)
        | ExprKind::Data(..)
        | ExprKind::Message(..)
        | ExprKind::Each(..)
        | ExprKind::Fold(_)
        | ExprKind::Lambda(..) => false,
        _ => true,
    }
}

/// Returns whether `exprs`, which all have the same type, need a hint for that type. For integers,
/// one expression with a known type is enough to avoid the hint.
fn group_needs_type_hint<'e>(mut exprs: impl Iterator<Item = &'e Expr> + Clone) -> bool {
    let integers = exprs.clone().all(|expr| expr.ty == Ty::Int);
    let some = exprs.clone().next().is_some();
    if integers { some && exprs.all(needs_type_hint) } else { exprs.any(needs_type_hint) }
}

/// Returns the types within the type of `expr` that Rust can certainly infer without context.
pub fn inferable_types(expr: &Expr) -> Vec<&Ty> {
    match &expr.kind {
        ExprKind::Tuple(parts) | ExprKind::List(parts) | ExprKind::Bag(parts) => {
            parts.iter().flat_map(inferable_types).collect()
        }
        ExprKind::Inl(part) | ExprKind::Inr(part) => inferable_types(part),
        ExprKind::Data(..) | ExprKind::Invoke(..) | ExprKind::Call(..) => vec![&expr.ty],
        _ if expr.is_path() => vec![&expr.ty],
        _ => Vec::new(),
    }
}
