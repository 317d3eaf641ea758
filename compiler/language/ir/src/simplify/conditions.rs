//! Simplifies conditions.
//!
//! Lowering tests for every class whether it has halted and negates the result, so conditions
//! contain many double negations. This pass also evaluates calculations with literals.
//!
//! *After this* no condition contains a literal truth value. No negation is applied to a negation,
//! to a comparison, or to a conjunction or disjunction that has fewer negations after pushing it
//! inwards.

use crate::expr::{Binary, Expr, ExprKind, Origin, Unary};
use crate::system::{Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// Simplifies all conditions in `system`, and evaluates calculations with literals.
pub fn simplify_conditions(system: &mut System) {
    for function in &mut system.functions {
        simplify_expr(&mut function.body);
    }
    for machine in &mut system.machines {
        simplify_expr(&mut machine.placement);
        for action in &mut machine.actions {
            action.guard.iter_mut().for_each(simplify_expr);
            simplify_block(&mut action.body);
        }
    }
}

/// Simplifies the expressions in `stmts`, and replaces each `if` on a literal by the branch that it
/// takes.
fn simplify_block(stmts: &mut Vec<Stmt>) {
    let mut kept = Vec::with_capacity(stmts.len());
    for mut stmt in stmts.drain(..) {
        visit::exprs_mut(&mut stmt).into_iter().for_each(simplify_expr);
        visit::blocks_mut(&mut stmt).into_iter().for_each(simplify_block);
        match stmt.kind {
            StmtKind::If(Expr { kind: ExprKind::Bool(holds), .. }, yes, no) => {
                kept.extend(if holds { yes } else { no });
            }
            kind => kept.push(Stmt { kind, ..stmt }),
        }
    }
    *stmts = kept;
}

/// Simplifies `expr` bottom-up. For example, `true & a` becomes `a`, and the negation of `a < b`
/// becomes `a >= b`.
fn simplify_expr(expr: &mut Expr) {
    visit::parts_mut(expr).into_iter().for_each(simplify_expr);
    let truth = |expr: &Expr| match expr.kind {
        ExprKind::Bool(value) => Some(value),
        _ => None,
    };
    // If a generated condition is replaced by a part that the user wrote, it takes over that part's
    // source location and origin. A call keeps its source location, which identifies it as a tail
    // call.
    let mut take = |part: &mut Expr| {
        let is_application = matches!(part.kind, ExprKind::Invoke(..));
        if is_application || expr.origin == Origin::Derived && part.origin != Origin::Derived {
            expr.span = part.span;
            expr.origin = part.origin;
        }
        std::mem::replace(&mut part.kind, ExprKind::Unit)
    };
    expr.kind = match &mut expr.kind {
        ExprKind::Unary(Unary::Not, inner) => take(&mut negated_condition(inner)),
        ExprKind::And(a, b) if truth(a) == Some(true) => take(b),
        ExprKind::And(a, b) if truth(a) == Some(false) || truth(b) == Some(true) => take(a),
        ExprKind::And(a, b) if truth(b) == Some(false) && !a.may_fault() => take(b),
        ExprKind::Or(a, b) if truth(a) == Some(false) => take(b),
        ExprKind::Or(a, b) if truth(a) == Some(true) || truth(b) == Some(false) => take(a),
        ExprKind::Or(a, b) if truth(b) == Some(true) && !a.may_fault() => take(b),
        ExprKind::And(a, b) | ExprKind::Or(a, b) if !a.may_fault() && a.is_same(b) => take(a),
        ExprKind::And(a, b) if are_opposites(a, b) => ExprKind::Bool(false),
        ExprKind::Or(a, b) if are_opposites(a, b) => ExprKind::Bool(true),
        // Absorption: `a or (a & b)` is `a`.
        ExprKind::Or(a, b) if let Some(kind) = apply_absorption(a, b) => kind,
        ExprKind::Binary(Binary::Equal, a, b) if !a.may_fault() && a.is_same(b) => {
            ExprKind::Bool(true)
        }
        ExprKind::Binary(Binary::Equal, a, b) if differ_in_length(a, b) => ExprKind::Bool(false),
        // Membership in a bag with one element is equality with that element.
        ExprKind::Binary(Binary::Contains, bag, b) if let Some(only) = singleton_element(bag) => {
            ExprKind::Binary(Binary::Equal, b.clone(), only.into())
        }
        // A value is in the concatenation of two bags if it is in either of them.
        ExprKind::Binary(Binary::Contains, bag, b)
            if let Some((one, other)) = as_concatenation(bag)
                && b.is_atomic() =>
        {
            let within = |bag: Expr| {
                let kind = ExprKind::Binary(Binary::Contains, bag.into(), b.clone());
                let mut within = Expr::new(kind, expr.ty.clone(), expr.span);
                simplify_expr(&mut within);
                within.into()
            };
            ExprKind::Or(within(one), within(other))
        }
        ExprKind::Binary(op, a, b) if let Some(value) = evaluate_literals(*op, a, b) => {
            ExprKind::Int(value)
        }
        ExprKind::If(condition, yes, no) => match truth(condition) {
            Some(true) => take(yes),
            Some(false) => take(no),
            None => return,
        },
        _ => return,
    };
}

/// Simplifies `a or b` by dropping the disjuncts that imply another one: `x or (x & y)` becomes
/// `x`. Returns `None` if there are none to drop.
fn apply_absorption(a: &Expr, b: &Expr) -> Option<ExprKind> {
    let mut parts = Vec::new();
    collect_disjuncts(a, &mut parts);
    // A disjunct guards the later ones, which are not evaluated if it holds. So it must stay if it
    // or a later one may fail.
    let protects = |part: &Expr| {
        let from_part = parts.iter().skip_while(|other| !std::ptr::eq(**other, part));
        from_part.copied().any(Expr::may_fault)
    };
    let adds = |part: &&Expr| protects(part) || !has_conjunct(part, b);
    if !b.may_fault() && parts.iter().any(|part| !adds(part)) {
        let or = |one: Expr, other: Expr| {
            let ty = one.ty.clone();
            let span = one.span;
            Expr::new(ExprKind::Or(one.into(), other.into()), ty, span)
        };
        let left = parts.iter().copied().filter(adds).cloned().reduce(or);
        return Some(left.map_or_else(|| b.kind.clone(), |left| or(left, b.clone()).kind));
    }
    let holds_anyway = |part: &&Expr| !part.may_fault() && has_conjunct(b, part);
    (!b.may_fault() && parts.iter().any(holds_anyway)).then(|| a.kind.clone())
}

/// Appends the operands of the nested disjunction `expr` to `parts`, in order.
fn collect_disjuncts<'e>(expr: &'e Expr, parts: &mut Vec<&'e Expr>) {
    match &expr.kind {
        ExprKind::Or(a, b) => {
            for part in [a, b] {
                collect_disjuncts(part, parts);
            }
        }
        _ => parts.push(expr),
    }
}

/// Returns whether `part` is `expr` or one of its conjuncts, so that `expr` implies `part`.
fn has_conjunct(expr: &Expr, part: &Expr) -> bool {
    expr.is_same(part)
        || matches!(&expr.kind, ExprKind::And(a, b)
            if has_conjunct(a, part) || has_conjunct(b, part))
}

/// If `bag` is a bag literal with exactly one element, returns that element.
fn singleton_element(bag: &Expr) -> Option<Expr> {
    match &bag.kind {
        ExprKind::Bag(parts) => <&[Expr; 1]>::try_from(&parts[..]).ok().map(|[only]| only.clone()),
        _ => None,
    }
}

/// If `bag` is `a ++ b` and neither operand may fail, returns `a` and `b` as bags.
fn as_concatenation(bag: &Expr) -> Option<(Expr, Expr)> {
    let as_bag = |list: &Expr| match (&list.kind, &list.ty) {
        (ExprKind::Unary(Unary::ToList, bag), _) => (**bag).clone(),
        (_, Ty::List(element)) => {
            let kind = ExprKind::Unary(Unary::ToBag, list.clone().into());
            Expr::new(kind, Ty::Bag(element.clone()), list.span)
        }
        _ => list.clone(),
    };
    match &bag.kind {
        ExprKind::Unary(Unary::ToBag, list) => as_concatenation(list),
        ExprKind::Binary(Binary::Append, a, b) if !a.may_fault() && !b.may_fault() => {
            Some((as_bag(a), as_bag(b)))
        }
        _ => None,
    }
}

/// Returns the value of `a op b`, if both operands are integer literals and the arithmetic does not
/// fail.
fn evaluate_literals(op: Binary, a: &Expr, b: &Expr) -> Option<i64> {
    let (ExprKind::Int(a), ExprKind::Int(b)) = (&a.kind, &b.kind) else { return None };
    op.checked_arithmetic(*a, *b)
}

/// Returns whether `a` and `b` are list or bag literals of different lengths, and neither may fail.
fn differ_in_length(a: &Expr, b: &Expr) -> bool {
    match (&a.kind, &b.kind) {
        (ExprKind::List(these), ExprKind::List(those))
        | (ExprKind::Bag(these), ExprKind::Bag(those)) => {
            these.len() != those.len() && !a.may_fault() && !b.may_fault()
        }
        _ => false,
    }
}

/// Returns whether the condition `a` is the negation of `b`, and cannot fail.
fn are_opposites(a: &Expr, b: &Expr) -> bool {
    !a.may_fault() && a.is_same(&negated_condition(b))
}

/// Returns the negation of the condition `expr`, with as few negations as possible. For example,
/// `a < b` becomes `a >= b`.
pub fn negated_condition(expr: &Expr) -> Expr {
    let both = |a: &Expr, b: &Expr| (negated_condition(a).into(), negated_condition(b).into());
    let pushed = match &expr.kind {
        ExprKind::Bool(value) => ExprKind::Bool(!value),
        ExprKind::Unary(Unary::Not, inner) => return (**inner).clone(),
        ExprKind::Binary(op, a, b) if opposite_comparison(*op).is_some() => {
            ExprKind::Binary(opposite_comparison(*op).unwrap_or(*op), a.clone(), b.clone())
        }
        ExprKind::And(a, b) => {
            let (a, b) = both(a, b);
            ExprKind::Or(a, b)
        }
        ExprKind::Or(a, b) => {
            let (a, b) = both(a, b);
            ExprKind::And(a, b)
        }
        _ => ExprKind::Unary(Unary::Not, expr.clone().into()),
    };
    let origin = expr.origin.negated();
    let pushed = Expr { kind: pushed, ty: expr.ty.clone(), span: expr.span, origin };
    if count_negations(&pushed) <= count_negations(expr) {
        return pushed;
    }
    Expr { kind: ExprKind::Unary(Unary::Not, expr.clone().into()), ..pushed }
}

/// Returns the comparison that has the opposite result, such as `>=` for `<`, or `None` if `op` is
/// no comparison.
fn opposite_comparison(op: Binary) -> Option<Binary> {
    Some(match op {
        Binary::Less => Binary::AtLeast,
        Binary::AtLeast => Binary::Less,
        Binary::Greater => Binary::AtMost,
        Binary::AtMost => Binary::Greater,
        Binary::Equal => Binary::Unequal,
        Binary::Unequal => Binary::Equal,
        _ => return None,
    })
}

/// Returns the number of negations in the condition `expr`, not counting those inside its atoms.
fn count_negations(expr: &Expr) -> usize {
    match &expr.kind {
        ExprKind::Unary(Unary::Not, inner) => 1 + count_negations(inner),
        ExprKind::And(a, b) | ExprKind::Or(a, b) => count_negations(a) + count_negations(b),
        _ => 0,
    }
}
