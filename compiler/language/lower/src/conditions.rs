//! Builds conditions: expressions of type `Bool`, without repeated parts.

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Ty};

/// A truth value.
pub(crate) fn truth(value: bool, span: Span) -> Expr {
    Expr::new(ExprKind::Bool(value), Ty::Bool, span)
}

pub(crate) fn is(expr: &Expr, value: bool) -> bool {
    expr.kind == ExprKind::Bool(value)
}

/// A negation, with as few negations as possible.
pub(crate) fn not(a: Expr) -> Expr {
    evc_ir::simplify::conditions::negated(&a)
}

/// Constructs a conjunction or disjunction.
type Connective = dyn Fn(Box<Expr>, Box<Expr>) -> ExprKind;

/// The parts of a conjunction or disjunction.
fn parts<'e>(whole: &'e Expr, connective: &Connective) -> Vec<&'e Expr> {
    let unit = || Expr::new(ExprKind::Unit, Ty::Unit, whole.span).into();
    let wanted = std::mem::discriminant(&connective(unit(), unit()));
    let mut found = Vec::new();
    let mut left = vec![whole];
    while let Some(part) = left.pop() {
        match &part.kind {
            ExprKind::And(a, b) | ExprKind::Or(a, b)
                if std::mem::discriminant(&part.kind) == wanted =>
            {
                left.extend([&**b, &**a]);
            }
            _ => found.push(part),
        }
    }
    found
}

/// Whether a conjunction or disjunction already contains a condition.
fn says(whole: &Expr, other: &Expr, connective: &Connective) -> bool {
    whole.is_same(other) || parts(whole, connective).iter().any(|part| part.is_same(other))
}

/// Whether two conditions are equal, apart from the order of alternatives.
pub(crate) fn are_alike(a: &Expr, b: &Expr) -> bool {
    a.is_same(b) || is_among(a, b) && is_among(b, a)
}

/// Whether all alternatives of one condition are alternatives of another, so that the first implies
/// the second.
pub(crate) fn is_among(a: &Expr, b: &Expr) -> bool {
    let those = parts(b, &ExprKind::Or);
    parts(a, &ExprKind::Or).iter().all(|part| those.iter().any(|other| other.is_same(part)))
}

/// A condition without repeated alternatives.
pub(crate) fn distinct(condition: Expr) -> Expr {
    let alternatives: Vec<Expr> = parts(&condition, &ExprKind::Or).into_iter().cloned().collect();
    alternatives.into_iter().reduce(either).unwrap_or(condition)
}

/// Combines two conditions, without repeating any part.
fn joined(a: Expr, b: &Expr, connective: &Connective) -> Expr {
    let is_or = matches!(connective(a.clone().into(), a.clone().into()), ExprKind::Or(..));
    parts(b, connective).into_iter().fold(a, |all, part| {
        let span = all.span;
        if says(&all, part, connective) {
            all
        } else if !all.may_fault() && says(&all, &not(part.clone()), connective) {
            truth(is_or, span)
        } else {
            Expr::new(connective(all.into(), part.clone().into()), Ty::Bool, span)
        }
    })
}

/// A conjunction.
pub(crate) fn both(a: Expr, b: Expr) -> Expr {
    if is(&a, true) || is(&b, false) && !a.may_fault() {
        b
    } else if is(&b, true) || is(&a, false) {
        a
    } else {
        joined(a, &b, &ExprKind::And)
    }
}

/// A disjunction.
pub(crate) fn either(a: Expr, b: Expr) -> Expr {
    if is(&a, false) || is(&b, true) && !a.may_fault() {
        b
    } else if is(&b, false) || is(&a, true) {
        a
    } else {
        joined(a, &b, &ExprKind::Or)
    }
}

/// Collects the conjuncts of a condition.
pub(crate) fn conjuncts(condition: &Expr, all: &mut Vec<Expr>) {
    match &condition.kind {
        ExprKind::And(a, b) => {
            conjuncts(a, all);
            conjuncts(b, all);
        }
        _ => all.push(condition.clone()),
    }
}

/// Whether each conjunct of `other` is implied by some conjunct of `one`.
pub(crate) fn implies(one: &Expr, other: &Expr) -> bool {
    let mut known = Vec::new();
    let mut wanted = Vec::new();
    conjuncts(one, &mut known);
    conjuncts(other, &mut wanted);
    wanted.iter().all(|part| known.iter().any(|fact| is_among(fact, part)))
}
