//! Splits an expression with a literal pair in each branch into two expressions, one per component.

use crate::hir::{Expr, ExprKind, Pat};

/// An expression for the first component of a pair, and one for the second. `None` if a branch does
/// not write its pair out, or if both components read a definition inside a branch, which would
/// have to be repeated.
pub(super) fn components(pair: &Expr) -> Option<[Expr; 2]> {
    divide(pair, false)
}

fn divide(pair: &Expr, is_branch: bool) -> Option<[Expr; 2]> {
    let around = |inner: Expr, kind: &dyn Fn(Expr) -> ExprKind| {
        let ty = inner.ty;
        Expr { kind: kind(inner), ty, span: pair.span }
    };
    match &pair.kind {
        ExprKind::Tuple(parts) => parts.clone().try_into().ok(),
        ExprKind::Let(pat, value, body) => {
            let [first, second] = divide(body, is_branch)?;
            let defined =
                |body| around(body, &|body| ExprKind::Let(pat.clone(), value.clone(), body.into()));
            match (reads(&first, pat), reads(&second, pat)) {
                (true, true) if is_branch => None,
                (true, true) => Some([defined(first), defined(second)]),
                (false, true) => Some([first, defined(second)]),
                // A definition that is not read may still fault.
                (_, false) => Some([defined(first), second]),
            }
        }
        ExprKind::If(condition, yes, no) => {
            let [first, second] = divide(yes, true)?;
            let [other_first, other_second] = divide(no, true)?;
            Some([(first, other_first), (second, other_second)].map(|(yes, no)| {
                around(yes, &|yes| ExprKind::If(condition.clone(), yes.into(), no.clone().into()))
            }))
        }
        ExprKind::Case(value, arms) => {
            let mut divided = [Vec::new(), Vec::new()];
            for (pat, arm) in arms {
                for (arms, part) in divided.iter_mut().zip(divide(arm, true)?) {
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

/// Whether an expression reads a variable of a pattern.
fn reads(expr: &Expr, pat: &Pat) -> bool {
    let free = expr.free_variables();
    let mut is_read = false;
    pat.each_variable(&mut |id| is_read |= free.contains(&id));
    is_read
}
