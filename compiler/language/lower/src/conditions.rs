//! Builds conditions: expressions of type `Bool`, without repeated parts.

use evc_base::Span;
use evc_ir::{Expr, ExprKind, Ty};

/// Returns the boolean literal `value`.
pub(crate) fn bool_literal(value: bool, span: Span) -> Expr {
    Expr::new(ExprKind::Bool(value), Ty::Bool, span)
}

/// Returns whether `expr` is the boolean literal `value`.
pub(crate) fn is_bool_literal(expr: &Expr, value: bool) -> bool {
    expr.kind == ExprKind::Bool(value)
}

/// Returns the negation of `a`, simplified to use as few `not` operators as possible.
pub(crate) fn not(a: Expr) -> Expr {
    evc_ir::simplify::conditions::negated_condition(&a)
}

/// Constructs a conjunction or disjunction.
type Connective = dyn Fn(Box<Expr>, Box<Expr>) -> ExprKind;

/// Flattens nested uses of `connective` in `whole`, and returns the operands from left to right.
fn connective_operands<'e>(whole: &'e Expr, connective: &Connective) -> Vec<&'e Expr> {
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

/// Returns whether `other` is `whole` itself, or one of its operands under `connective`.
fn has_operand(whole: &Expr, other: &Expr, connective: &Connective) -> bool {
    whole.is_same(other)
        || connective_operands(whole, connective).iter().any(|part| part.is_same(other))
}

/// Returns whether two conditions are equal, apart from the order of their disjuncts.
pub(crate) fn have_same_disjuncts(a: &Expr, b: &Expr) -> bool {
    a.is_same(b) || is_disjunct_subset(a, b) && is_disjunct_subset(b, a)
}

/// Returns whether every disjunct of `a` is a disjunct of `b`, so that `a` implies `b`.
pub(crate) fn is_disjunct_subset(a: &Expr, b: &Expr) -> bool {
    let those = connective_operands(b, &ExprKind::Or);
    connective_operands(a, &ExprKind::Or)
        .iter()
        .all(|part| those.iter().any(|other| other.is_same(part)))
}

/// Removes repeated disjuncts from `condition`.
pub(crate) fn dedup_disjuncts(condition: Expr) -> Expr {
    let alternatives: Vec<Expr> =
        connective_operands(&condition, &ExprKind::Or).into_iter().cloned().collect();
    alternatives.into_iter().reduce(disjoin).unwrap_or(condition)
}

/// Joins `a` and `b` with `connective`, omitting repeated operands. If `a` cannot fail, an operand
/// and its negation reduce to a constant.
fn join_conditions(a: Expr, b: &Expr, connective: &Connective) -> Expr {
    let is_or = matches!(connective(a.clone().into(), a.clone().into()), ExprKind::Or(..));
    connective_operands(b, connective).into_iter().fold(a, |all, part| {
        let span = all.span;
        if has_operand(&all, part, connective) {
            all
        } else if !all.may_fault() && has_operand(&all, &not(part.clone()), connective) {
            bool_literal(is_or, span)
        } else {
            Expr::new(connective(all.into(), part.clone().into()), Ty::Bool, span)
        }
    })
}

/// Returns the conjunction of `a` and `b`, with constant and repeated operands simplified away.
pub(crate) fn conjoin(a: Expr, b: Expr) -> Expr {
    if is_bool_literal(&a, true) || is_bool_literal(&b, false) && !a.may_fault() {
        b
    } else if is_bool_literal(&b, true) || is_bool_literal(&a, false) {
        a
    } else {
        join_conditions(a, &b, &ExprKind::And)
    }
}

/// Returns the disjunction of `a` and `b`, with constant and repeated operands simplified away.
pub(crate) fn disjoin(a: Expr, b: Expr) -> Expr {
    if is_bool_literal(&a, false) || is_bool_literal(&b, true) && !a.may_fault() {
        b
    } else if is_bool_literal(&b, false) || is_bool_literal(&a, true) {
        a
    } else {
        join_conditions(a, &b, &ExprKind::Or)
    }
}

/// Appends the conjuncts of `condition` to `all`.
pub(crate) fn collect_conjuncts(condition: &Expr, all: &mut Vec<Expr>) {
    match &condition.kind {
        ExprKind::And(a, b) => {
            collect_conjuncts(a, all);
            collect_conjuncts(b, all);
        }
        _ => all.push(condition.clone()),
    }
}

/// Whether each conjunct of `other` is implied by some conjunct of `one`.
pub(crate) fn implies(one: &Expr, other: &Expr) -> bool {
    let mut known = Vec::new();
    let mut wanted = Vec::new();
    collect_conjuncts(one, &mut known);
    collect_conjuncts(other, &mut wanted);
    wanted.iter().all(|part| known.iter().any(|fact| is_disjunct_subset(fact, part)))
}
