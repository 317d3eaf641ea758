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

/// Simplifies all conditions of a system.
pub fn run(system: &mut System) {
    system.functions.iter_mut().for_each(|function| write(&mut function.body));
    for machine in &mut system.machines {
        write(&mut machine.placement);
        for action in &mut machine.actions {
            action.guard.iter_mut().for_each(write);
            block(&mut action.body);
        }
    }
}

fn block(stmts: &mut Vec<Stmt>) {
    let mut kept = Vec::with_capacity(stmts.len());
    for mut stmt in stmts.drain(..) {
        visit::exprs_mut(&mut stmt).into_iter().for_each(write);
        visit::blocks_mut(&mut stmt).into_iter().for_each(block);
        match stmt.kind {
            StmtKind::If(Expr { kind: ExprKind::Bool(holds), .. }, yes, no) => {
                kept.extend(if holds { yes } else { no });
            }
            kind => kept.push(Stmt { kind, ..stmt }),
        }
    }
    *stmts = kept;
}

/// Simplifies an expression, starting with its parts.
fn write(expr: &mut Expr) {
    visit::parts_mut(expr).into_iter().for_each(write);
    let truth = |expr: &Expr| match expr.kind {
        ExprKind::Bool(value) => Some(value),
        _ => None,
    };
    // A derived condition that is replaced by a part of the user's text stands for that text.
    // An application keeps its place, which tells whether it is a tail call.
    let mut take = |part: &mut Expr| {
        let is_application = matches!(part.kind, ExprKind::Invoke(..));
        if is_application || expr.origin == Origin::Derived && part.origin != Origin::Derived {
            expr.span = part.span;
            expr.origin = part.origin;
        }
        std::mem::replace(&mut part.kind, ExprKind::Unit)
    };
    expr.kind = match &mut expr.kind {
        ExprKind::Unary(Unary::Not, inner) => take(&mut negated(inner)),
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
        ExprKind::Or(a, b) if let Some(kind) = absorbed(a, b) => kind,
        ExprKind::Binary(Binary::Equal, a, b) if !a.may_fault() && a.is_same(b) => {
            ExprKind::Bool(true)
        }
        ExprKind::Binary(Binary::Equal, a, b) if differ(a, b) => ExprKind::Bool(false),
        // An element of a bag with one element equals this element.
        ExprKind::Binary(Binary::Contains, bag, b) if let Some(only) = only(bag) => {
            ExprKind::Binary(Binary::Equal, b.clone(), only.into())
        }
        // An element of two joined bags is in one of them.
        ExprKind::Binary(Binary::Contains, bag, b)
            if let Some((one, other)) = joined(bag)
                && b.is_atomic() =>
        {
            let within = |bag: Expr| {
                let kind = ExprKind::Binary(Binary::Contains, bag.into(), b.clone());
                let mut within = Expr::new(kind, expr.ty.clone(), expr.span);
                write(&mut within);
                within.into()
            };
            ExprKind::Or(within(one), within(other))
        }
        ExprKind::Binary(op, a, b) if let Some(value) = calculated(*op, a, b) => {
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

/// A disjunction without the parts that imply another part; `None` if there are none.
fn absorbed(a: &Expr, b: &Expr) -> Option<ExprKind> {
    let mut parts = Vec::new();
    disjuncts(a, &mut parts);
    // A part protects those after it: they are not evaluated if it holds.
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

/// The parts of a disjunction, in order.
fn disjuncts<'e>(expr: &'e Expr, parts: &mut Vec<&'e Expr>) {
    match &expr.kind {
        ExprKind::Or(a, b) => [a, b].into_iter().for_each(|part| disjuncts(part, parts)),
        _ => parts.push(expr),
    }
}

/// Whether `expr` implies `part` because `part` is one of its conjuncts.
fn has_conjunct(expr: &Expr, part: &Expr) -> bool {
    expr.is_same(part)
        || matches!(&expr.kind, ExprKind::And(a, b) if has_conjunct(a, part) || has_conjunct(b, part))
}

/// The element of a bag literal with one element.
fn only(bag: &Expr) -> Option<Expr> {
    match &bag.kind {
        ExprKind::Bag(parts) => <&[Expr; 1]>::try_from(&parts[..]).ok().map(|[only]| only.clone()),
        _ => None,
    }
}

/// The two bags that an expression joins, if neither may fault.
fn joined(bag: &Expr) -> Option<(Expr, Expr)> {
    let as_bag = |list: &Expr| match (&list.kind, &list.ty) {
        (ExprKind::Unary(Unary::ToList, bag), _) => (**bag).clone(),
        (_, Ty::List(element)) => {
            let kind = ExprKind::Unary(Unary::ToBag, list.clone().into());
            Expr::new(kind, Ty::Bag(element.clone()), list.span)
        }
        _ => list.clone(),
    };
    match &bag.kind {
        ExprKind::Unary(Unary::ToBag, list) => joined(list),
        ExprKind::Binary(Binary::Append, a, b) if !a.may_fault() && !b.may_fault() => {
            Some((as_bag(a), as_bag(b)))
        }
        _ => None,
    }
}

/// The result of a calculation with literals, unless it faults.
fn calculated(op: Binary, a: &Expr, b: &Expr) -> Option<i64> {
    let (ExprKind::Int(a), ExprKind::Int(b)) = (&a.kind, &b.kind) else { return None };
    op.calculate(*a, *b)
}

/// Whether two collections are literals of different lengths.
fn differ(a: &Expr, b: &Expr) -> bool {
    match (&a.kind, &b.kind) {
        (ExprKind::List(these), ExprKind::List(those))
        | (ExprKind::Bag(these), ExprKind::Bag(those)) => {
            these.len() != those.len() && !a.may_fault() && !b.may_fault()
        }
        _ => false,
    }
}

/// Whether one condition is the negation of the other.
fn are_opposites(a: &Expr, b: &Expr) -> bool {
    !a.may_fault() && a.is_same(&negated(b))
}

/// The negation of a condition, with as few negations as possible.
pub fn negated(expr: &Expr) -> Expr {
    let both = |a: &Expr, b: &Expr| (negated(a).into(), negated(b).into());
    let pushed = match &expr.kind {
        ExprKind::Bool(value) => ExprKind::Bool(!value),
        ExprKind::Unary(Unary::Not, inner) => return (**inner).clone(),
        ExprKind::Binary(op, a, b) if opposite(*op).is_some() => {
            ExprKind::Binary(opposite(*op).unwrap_or(*op), a.clone(), b.clone())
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
    if negations(&pushed) <= negations(expr) {
        return pushed;
    }
    Expr { kind: ExprKind::Unary(Unary::Not, expr.clone().into()), ..pushed }
}

/// The comparison with the opposite result.
fn opposite(op: Binary) -> Option<Binary> {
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

/// The number of negations in a condition, not counting those inside its atoms.
fn negations(expr: &Expr) -> usize {
    match &expr.kind {
        ExprKind::Unary(Unary::Not, inner) => 1 + negations(inner),
        ExprKind::And(a, b) | ExprKind::Or(a, b) => negations(a) + negations(b),
        _ => 0,
    }
}
