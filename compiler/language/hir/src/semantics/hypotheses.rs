//! The hypotheses of a claim.
//!
//! A claim such as `forall e. asked @ e => answered` is vacuous in a run in which nothing is asked.
//! Such runs are those that satisfy the claim even with `false` as its conclusion.

use crate::{Connective, DefKind, Expr, ExprKind, Hir, Quantifier, Spelling};

/// Returns `claim` with each conclusion replaced by `false`. For example, `forall e. P => Q`
/// becomes `forall e. P => false`.
pub fn without_conclusion(hir: &Hir, claim: &Expr) -> Expr {
    let part = |part: &Expr| Box::new(without_conclusion(hir, part));
    let kind = match &claim.kind {
        ExprKind::Quantified(Quantifier::Forall, variables, body) => {
            ExprKind::Quantified(Quantifier::Forall, variables.clone(), part(body))
        }
        ExprKind::Logic(Connective::Implies, hypothesis, conclusion) => {
            ExprKind::Logic(Connective::Implies, hypothesis.clone(), part(conclusion))
        }
        ExprKind::Logic(connective @ Connective::And(Spelling::Logical), a, b) => {
            ExprKind::Logic(*connective, part(a), part(b))
        }
        ExprKind::Let(pat, value, body) => ExprKind::Let(pat.clone(), value.clone(), part(body)),
        ExprKind::Global(id, _) if hir[*id].kind != DefKind::LetRec => {
            return without_conclusion(hir, &hir[*id].body);
        }
        ExprKind::Apply(..) => return call_without_conclusion(hir, claim),
        _ => ExprKind::Bool(false),
    };
    Expr { kind, ty: claim.ty, span: claim.span }
}

/// Inlines the predicate that `claim` applies, binds the arguments with `let`, and replaces the
/// conclusion by `false`.
fn call_without_conclusion(hir: &Hir, claim: &Expr) -> Expr {
    let (head, args) = claim.head_and_args();
    let mut body = match &head.kind {
        ExprKind::Global(id, _) if hir[*id].kind != DefKind::LetRec => &hir[*id].body,
        _ => head,
    };
    let mut bound = Vec::new();
    for arg in args {
        let ExprKind::Lambda(pat, inner) = &body.kind else {
            return Expr { kind: ExprKind::Bool(false), ty: claim.ty, span: claim.span };
        };
        bound.push((pat, arg));
        body = inner;
    }
    bound.into_iter().rev().fold(without_conclusion(hir, body), |body, (pat, arg)| Expr {
        ty: claim.ty,
        span: claim.span,
        kind: ExprKind::Let(pat.clone(), arg.clone().into(), body.into()),
    })
}
