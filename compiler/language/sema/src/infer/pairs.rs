//! Splits an expression with a literal pair in each branch into two expressions, one per component.

use crate::hir::{Expr, ExprKind, Pat};

/// Splits `pair` into one expression for each component. For example,
/// `if c then (a, b) else (x, y)` yields `if c then a else x` and `if c then b else y`. Returns
/// `None` if a branch is not a literal pair, or if both components use a `let` inside a branch,
/// which would have to be duplicated.
pub(super) fn split_pair_expr(pair: &Expr) -> Option<[Expr; 2]> {
    split_pair_within(pair, false)
}

/// Implements `split_pair_expr` recursively. `is_branch` is set inside a branch of an `if` or
/// `case`.
fn split_pair_within(pair: &Expr, is_branch: bool) -> Option<[Expr; 2]> {
    let around = |inner: Expr, kind: &dyn Fn(Expr) -> ExprKind| {
        let ty = inner.ty;
        Expr { kind: kind(inner), ty, span: pair.span }
    };
    match &pair.kind {
        ExprKind::Tuple(parts) => parts.clone().try_into().ok(),
        ExprKind::Let(pat, value, body) => {
            let [first, second] = split_pair_within(body, is_branch)?;
            let defined =
                |body| around(body, &|body| ExprKind::Let(pat.clone(), value.clone(), body.into()));
            match (uses_pattern_variable(&first, pat), uses_pattern_variable(&second, pat)) {
                (true, true) if is_branch => None,
                (true, true) => Some([defined(first), defined(second)]),
                (false, true) => Some([first, defined(second)]),
                // An unused `let` is kept, because evaluating it may fail at run time.
                (_, false) => Some([defined(first), second]),
            }
        }
        ExprKind::If(condition, yes, no) => {
            let [first, second] = split_pair_within(yes, true)?;
            let [other_first, other_second] = split_pair_within(no, true)?;
            Some([(first, other_first), (second, other_second)].map(|(yes, no)| {
                around(yes, &|yes| ExprKind::If(condition.clone(), yes.into(), no.clone().into()))
            }))
        }
        ExprKind::Case(value, arms) => {
            let mut divided = [Vec::new(), Vec::new()];
            for (pat, arm) in arms {
                for (arms, part) in divided.iter_mut().zip(split_pair_within(arm, true)?) {
                    arms.push((pat.clone(), part));
                }
            }
            let [first, second] = divided.map(|arms: Vec<(Pat, Expr)>| {
                let ty = arms.first()?.1.ty;
                Some(Expr { kind: ExprKind::Case(value.clone(), arms), ty, span: pair.span })
            });
            Some([first?, second?])
        }
        _ => None,
    }
}

/// Returns whether `expr` uses a variable that `pat` binds.
fn uses_pattern_variable(expr: &Expr, pat: &Pat) -> bool {
    let free = expr.free_variables();
    let mut is_read = false;
    pat.for_each_variable(&mut |id| is_read |= free.contains(&id));
    is_read
}
