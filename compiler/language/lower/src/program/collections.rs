//! Converts lists to bags, and bags to lists.

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Ty, Unary};

/// Converts a list to a bag.
pub(crate) fn to_bag(list: Expr, span: Span) -> Expr {
    let ty = match &list.ty {
        Ty::List(element) => Ty::Bag(element.clone()),
        other => other.clone(),
    };
    let kind = match list.kind {
        ExprKind::List(elements) => ExprKind::Bag(elements),
        ExprKind::Unary(Unary::ToList, bag) => return *bag,
        ExprKind::Each(pat, source, body) => {
            ExprKind::Each(pat, source, to_bag(*body, span).into())
        }
        ExprKind::If(condition, yes, no) => {
            ExprKind::If(condition, to_bag(*yes, span).into(), to_bag(*no, span).into())
        }
        ExprKind::Let(pat, value, body) => ExprKind::Let(pat, value, to_bag(*body, span).into()),
        kind => ExprKind::Unary(Unary::ToBag, Expr { kind, ..list }.into()),
    };
    Expr::new(kind, ty, span)
}

/// Converts a bag to a list.
pub(crate) fn to_list(bag: Expr, span: Span) -> Expr {
    let ty = match &bag.ty {
        Ty::Bag(element) => Ty::List(element.clone()),
        other => other.clone(),
    };
    let kind = match bag.kind {
        ExprKind::Bag(elements) => ExprKind::List(elements),
        ExprKind::Unary(Unary::ToBag, list) => return *list,
        ExprKind::Each(pat, source, body) => {
            ExprKind::Each(pat, source, to_list(*body, span).into())
        }
        kind => ExprKind::Unary(Unary::ToList, Expr { kind, ..bag }.into()),
    };
    Expr::new(kind, ty, span)
}

/// If `list` was converted from a bag, returns that bag, because loops accept both. Otherwise
/// returns `list`.
pub(crate) fn strip_to_list(list: Expr) -> Expr {
    match list.kind {
        ExprKind::Unary(Unary::ToList, bag) => *bag,
        kind => Expr { kind, ..list },
    }
}
