//! Traversals of expressions and statements, for the analyses of this crate and of engines.

#![deny(clippy::wildcard_enum_match_arm)]

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Pat, Reason};
use crate::system::{Action, InPlace, LocalId, Procedure, Stmt, StmtKind, System};
use crate::{constructor, literal, read};

/// Returns the direct subexpressions of `expr`, in order of evaluation.
pub fn parts(expr: &Expr) -> Vec<&Expr> {
    let mut parts = Vec::new();
    each_part(expr, &mut |part| parts.push(part));
    parts
}

/// Calls `f` on the direct subexpressions of `expr`, in order of evaluation.
fn each_part<'a>(expr: &'a Expr, f: &mut dyn FnMut(&'a Expr)) {
    match &expr.kind {
        literal!()
        | read!()
        | ExprKind::Fault(Reason::Hole | Reason::NoValue(_) | Reason::WrongConstructor(_)) => {}
        ExprKind::Tuple(parts)
        | ExprKind::List(parts)
        | ExprKind::Bag(parts)
        | ExprKind::Primitive(_, parts)
        | ExprKind::Invoke(_, parts) => parts.iter().for_each(f),
        ExprKind::Unary(_, a)
        | ExprKind::Inl(a)
        | ExprKind::Inr(a)
        | ExprKind::Data(_, a)
        | ExprKind::Message(_, a, _)
        | ExprKind::Lambda(_, a)
        | ExprKind::Fault(Reason::Raised(a)) => f(a),
        ExprKind::Case(value, arms) => {
            f(value);
            for (_, arm) in arms {
                f(arm);
            }
        }
        ExprKind::Let(_, a, b)
        | ExprKind::Each(_, a, b)
        | ExprKind::And(a, b)
        | ExprKind::Or(a, b)
        | ExprKind::Binary(_, a, b)
        | ExprKind::Call(a, b) => {
            f(a);
            f(b);
        }
        ExprKind::If(a, b, c) => {
            f(a);
            f(b);
            f(c);
        }
        ExprKind::Fold(fold) => {
            f(&fold.list);
            f(&fold.start);
            f(&fold.step);
        }
    }
}

/// Returns the direct subexpressions that are evaluated whenever `expr` is. For
/// `if c then a else b`, that is only `c`.
pub fn always_evaluated_parts(expr: &Expr) -> Vec<&Expr> {
    match &expr.kind {
        ExprKind::And(first, _)
        | ExprKind::Or(first, _)
        | ExprKind::If(first, ..)
        | ExprKind::Case(first, _)
        | ExprKind::Each(_, first, _) => vec![first],
        ExprKind::Fold(fold) => vec![&fold.list, &fold.start],
        ExprKind::Lambda(..) => Vec::new(),
        literal!()
        | read!()
        | constructor!()
        | ExprKind::Let(..)
        | ExprKind::Unary(..)
        | ExprKind::Binary(..)
        | ExprKind::Primitive(..)
        | ExprKind::Invoke(..)
        | ExprKind::Call(..)
        | ExprKind::Fault(_) => parts(expr),
    }
}

/// Returns mutable references to the direct subexpressions of `expr`, in order of evaluation.
pub fn parts_mut(expr: &mut Expr) -> Vec<&mut Expr> {
    let mut parts = Vec::new();
    each_part_mut(expr, &mut |part| parts.push(part));
    parts
}

/// Calls `f` with a mutable reference to each direct subexpression of `expr`.
fn each_part_mut<'a>(expr: &'a mut Expr, f: &mut dyn FnMut(&'a mut Expr)) {
    match &mut expr.kind {
        literal!()
        | read!()
        | ExprKind::Fault(Reason::Hole | Reason::NoValue(_) | Reason::WrongConstructor(_)) => {}
        ExprKind::Tuple(parts)
        | ExprKind::List(parts)
        | ExprKind::Bag(parts)
        | ExprKind::Primitive(_, parts)
        | ExprKind::Invoke(_, parts) => parts.iter_mut().for_each(f),
        ExprKind::Unary(_, a)
        | ExprKind::Inl(a)
        | ExprKind::Inr(a)
        | ExprKind::Data(_, a)
        | ExprKind::Message(_, a, _)
        | ExprKind::Lambda(_, a)
        | ExprKind::Fault(Reason::Raised(a)) => f(a),
        ExprKind::Case(value, arms) => {
            f(value);
            for (_, arm) in arms.iter_mut() {
                f(arm);
            }
        }
        ExprKind::Let(_, a, b)
        | ExprKind::Each(_, a, b)
        | ExprKind::And(a, b)
        | ExprKind::Or(a, b)
        | ExprKind::Binary(_, a, b)
        | ExprKind::Call(a, b) => {
            f(a);
            f(b);
        }
        ExprKind::If(a, b, c) => {
            f(a);
            f(b);
            f(c);
        }
        ExprKind::Fold(fold) => {
            f(&mut fold.list);
            f(&mut fold.start);
            f(&mut fold.step);
        }
    }
}

/// Calls `f` on an expression and all its subexpressions, outermost first, mutably.
pub fn each_subexpr_mut(expr: &mut Expr, f: &mut dyn FnMut(&mut Expr)) {
    f(expr);
    each_part_mut(expr, &mut |part| each_subexpr_mut(part, f));
}

/// Calls `f` on every expression of a statement and of its nested statements, including
/// subexpressions, mutably.
pub fn each_in_stmt_mut(stmt: &mut Stmt, f: &mut dyn FnMut(&mut Expr)) {
    for expr in exprs_mut(stmt) {
        each_subexpr_mut(expr, f);
    }
    let inner = blocks_mut(stmt).into_iter().flatten();
    for stmt in inner {
        each_in_stmt_mut(stmt, f);
    }
}

/// Calls `f` on every expression of an action, including subexpressions, mutably.
pub fn each_in_action_mut(action: &mut Action, f: &mut dyn FnMut(&mut Expr)) {
    let keys = action.key.iter_mut().map(|(_, value)| value);
    for expr in keys.chain(&mut action.guard) {
        each_subexpr_mut(expr, f);
    }
    for stmt in &mut action.body {
        each_in_stmt_mut(stmt, f);
    }
}

/// Calls `f` on an expression and all its subexpressions, outermost first.
pub fn each_subexpr<'a>(expr: &'a Expr, f: &mut dyn FnMut(&'a Expr)) {
    f(expr);
    each_part(expr, &mut |part| each_subexpr(part, f));
}

/// Calls `f` on every expression of a block, including subexpressions.
pub fn each_expr<'a>(block: &'a [Stmt], f: &mut dyn FnMut(&'a Expr)) {
    each_stmt(block, &mut |stmt| exprs(stmt).into_iter().for_each(|expr| each_subexpr(expr, f)));
}

/// Returns the direct expressions of `stmt`, without those of nested statements.
pub fn exprs(stmt: &Stmt) -> Vec<&Expr> {
    match &stmt.kind {
        StmtKind::Let(_, value)
        | StmtKind::Set(_, value)
        | StmtKind::If(value, ..)
        | StmtKind::Case(value, _)
        | StmtKind::For(_, value, _)
        | StmtKind::Perform(value)
        | StmtKind::Yield(value) => vec![value],
        StmtKind::Send { delay, to, message: _, body, signed: _ } => {
            delay.iter().chain([to, body]).collect()
        }
        StmtKind::Spawn { group: _, machine: _, at, args } => at.iter().chain(args).collect(),
        StmtKind::Step { group: _, message, into: _ } => message.iter().collect(),
        StmtKind::InPlace(stmt) => stmt.exprs(),
        StmtKind::Stop => Vec::new(),
    }
}

/// Returns mutable references to the direct expressions of `stmt`, without those of nested
/// statements.
pub fn exprs_mut(stmt: &mut Stmt) -> Vec<&mut Expr> {
    match &mut stmt.kind {
        StmtKind::Let(_, value)
        | StmtKind::Set(_, value)
        | StmtKind::If(value, ..)
        | StmtKind::Case(value, _)
        | StmtKind::For(_, value, _)
        | StmtKind::Perform(value)
        | StmtKind::Yield(value) => vec![value],
        StmtKind::Send { delay, to, message: _, body, signed: _ } => {
            delay.iter_mut().chain([to, body]).collect()
        }
        StmtKind::Spawn { group: _, machine: _, at, args } => at.iter_mut().chain(args).collect(),
        StmtKind::Step { group: _, message, into: _ } => message.iter_mut().collect(),
        StmtKind::InPlace(stmt) => stmt.exprs_mut(),
        StmtKind::Stop => Vec::new(),
    }
}

/// Returns the blocks that are directly nested in `stmt`: its branches, or its loop body.
pub fn blocks(stmt: &Stmt) -> Vec<&[Stmt]> {
    match &stmt.kind {
        StmtKind::If(_, yes, no) => vec![yes, no],
        StmtKind::Case(_, arms) => arms.iter().map(|(_, block)| block.as_slice()).collect(),
        StmtKind::For(_, _, block) => vec![block],
        StmtKind::Let(..)
        | StmtKind::Set(..)
        | StmtKind::Send { .. }
        | StmtKind::Perform(_)
        | StmtKind::Yield(_)
        | StmtKind::Spawn { .. }
        | StmtKind::Step { .. }
        | StmtKind::InPlace(_)
        | StmtKind::Stop => Vec::new(),
    }
}

/// Returns mutable references to the blocks that are directly nested in `stmt`.
pub fn blocks_mut(stmt: &mut Stmt) -> Vec<&mut Vec<Stmt>> {
    match &mut stmt.kind {
        StmtKind::If(_, yes, no) => vec![yes, no],
        StmtKind::Case(_, arms) => arms.iter_mut().map(|(_, block)| block).collect(),
        StmtKind::For(_, _, block) => vec![block],
        StmtKind::Let(..)
        | StmtKind::Set(..)
        | StmtKind::Send { .. }
        | StmtKind::Perform(_)
        | StmtKind::Yield(_)
        | StmtKind::Spawn { .. }
        | StmtKind::Step { .. }
        | StmtKind::InPlace(_)
        | StmtKind::Stop => Vec::new(),
    }
}

/// Calls `f` on every statement of a block and of its nested blocks, in order.
pub fn each_stmt<'a>(block: &'a [Stmt], f: &mut dyn FnMut(&'a Stmt)) {
    for stmt in block {
        f(stmt);
        for block in blocks(stmt) {
            each_stmt(block, f);
        }
    }
}

/// Calls `f` with a mutable reference to every statement of `block` and of its nested blocks, in
/// the order of [`each_stmt`].
pub fn each_stmt_mut(block: &mut [Stmt], f: &mut dyn FnMut(&mut Stmt)) {
    for stmt in block {
        f(stmt);
        for block in blocks_mut(stmt) {
            each_stmt_mut(block, f);
        }
    }
}

/// Calls `f` on every statement of `block`, like [`each_stmt`], and also on those of the procedures
/// that it runs, visiting each procedure once. `f` also receives the procedure that contains the
/// statement.
pub fn each_stmt_with_procedures<'a>(
    system: &'a System,
    block: &'a [Stmt],
    f: &mut dyn FnMut(&'a Stmt, Option<&'a Procedure>),
) {
    let mut seen = BTreeSet::new();
    let mut left = vec![(block, None)];
    while let Some((block, owner)) = left.pop() {
        each_stmt(block, &mut |stmt| {
            f(stmt, owner);
            if let StmtKind::InPlace(InPlace::Run(id, _)) = stmt.kind
                && seen.insert(id)
            {
                left.push((&system[id].body, Some(&system[id])));
            }
        });
    }
}

/// Returns whether `block` reads `local`.
pub fn reads_local(block: &[Stmt], local: LocalId) -> bool {
    let mut found = false;
    each_expr(block, &mut |part| {
        found |= matches!(part.kind, ExprKind::Local(id) | ExprKind::Lazy(id) if id == local);
    });
    found
}

/// Returns whether `holds` is true for `expr` or any of its subexpressions.
pub fn any_subexpr(expr: &Expr, holds: &dyn Fn(&ExprKind) -> bool) -> bool {
    let mut found = holds(&expr.kind);
    each_part(expr, &mut |part| found = found || any_subexpr(part, holds));
    found
}

/// Returns the patterns of `expr` itself, without those of its subexpressions.
pub fn patterns(expr: &Expr) -> Vec<&Pat> {
    match &expr.kind {
        ExprKind::Let(pat, ..) | ExprKind::Each(pat, ..) | ExprKind::Lambda(pat, _) => vec![pat],
        ExprKind::Case(_, arms) => arms.iter().flat_map(|(shape, _)| shape.pats()).collect(),
        ExprKind::Fold(fold) => vec![&fold.state, &fold.element, &fold.tail],
        literal!()
        | read!()
        | constructor!()
        | ExprKind::If(..)
        | ExprKind::And(..)
        | ExprKind::Or(..)
        | ExprKind::Unary(..)
        | ExprKind::Binary(..)
        | ExprKind::Primitive(..)
        | ExprKind::Invoke(..)
        | ExprKind::Call(..)
        | ExprKind::Fault(_) => Vec::new(),
    }
}

/// Returns mutable references to the patterns of `expr` itself, without those of its
/// subexpressions.
pub fn patterns_mut(expr: &mut Expr) -> Vec<&mut Pat> {
    match &mut expr.kind {
        ExprKind::Let(pat, ..) | ExprKind::Each(pat, ..) | ExprKind::Lambda(pat, _) => vec![pat],
        ExprKind::Case(_, arms) => {
            arms.iter_mut().flat_map(|(shape, _)| shape.pats_mut()).collect()
        }
        ExprKind::Fold(fold) => vec![&mut fold.state, &mut fold.element, &mut fold.tail],
        literal!()
        | read!()
        | constructor!()
        | ExprKind::If(..)
        | ExprKind::And(..)
        | ExprKind::Or(..)
        | ExprKind::Unary(..)
        | ExprKind::Binary(..)
        | ExprKind::Primitive(..)
        | ExprKind::Invoke(..)
        | ExprKind::Call(..)
        | ExprKind::Fault(_) => Vec::new(),
    }
}

/// Returns the patterns of `stmt` itself, without those of nested statements and of expressions.
/// The local of a [`StmtKind::Step`] is not among them.
pub fn stmt_patterns(stmt: &Stmt) -> Vec<&Pat> {
    match &stmt.kind {
        StmtKind::Let(pat, _)
        | StmtKind::For(pat, ..)
        | StmtKind::InPlace(InPlace::Declare(pat)) => vec![pat],
        StmtKind::Case(_, arms) => arms.iter().flat_map(|(shape, _)| shape.pats()).collect(),
        StmtKind::If(..)
        | StmtKind::Set(..)
        | StmtKind::Send { .. }
        | StmtKind::Perform(_)
        | StmtKind::Yield(_)
        | StmtKind::Spawn { .. }
        | StmtKind::Step { .. }
        | StmtKind::InPlace(_)
        | StmtKind::Stop => Vec::new(),
    }
}

/// Returns mutable references to the patterns of `stmt` itself, without those of nested statements
/// and of expressions.
pub fn stmt_patterns_mut(stmt: &mut Stmt) -> Vec<&mut Pat> {
    match &mut stmt.kind {
        StmtKind::Let(pat, _)
        | StmtKind::For(pat, ..)
        | StmtKind::InPlace(InPlace::Declare(pat)) => vec![pat],
        StmtKind::Case(_, arms) => {
            arms.iter_mut().flat_map(|(shape, _)| shape.pats_mut()).collect()
        }
        StmtKind::If(..)
        | StmtKind::Set(..)
        | StmtKind::Send { .. }
        | StmtKind::Perform(_)
        | StmtKind::Yield(_)
        | StmtKind::Spawn { .. }
        | StmtKind::Step { .. }
        | StmtKind::InPlace(_)
        | StmtKind::Stop => Vec::new(),
    }
}

/// Calls `f` on each local that `pat` binds, in order.
pub fn each_bound_local(pat: &Pat, f: &mut dyn FnMut(LocalId)) {
    match pat {
        Pat::Wild => {}
        Pat::Local(id) => f(*id),
        Pat::Tuple(parts) => {
            for part in parts {
                each_bound_local(part, f);
            }
        }
    }
}
