//! The normal form of the lists that code only *inspects*, as `length` and a loop do.
//!
//! Such a list needs no copy if it is a place, a local, or a sublist of one of these. So:
//!
//! - A lookup gets a local, which can be a reference: `length (map-get [] k m)` becomes
//!   `let found = map-get [] k m in length found`.
//! - Definitions move out of the operand: `length (let a = e in xs)` becomes
//!   `let a = e in length xs`.
//! - The tail in the pattern `first . rest` becomes the sublist `drop(1, xs)`.

use std::collections::BTreeSet;

use super::body::{Binding, let_stmt};
use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive, Shape, Unary};
use crate::simplify::ANONYMOUS;
use crate::system::{Local, LocalId, Stmt, StmtKind, System};
use crate::visit;

/// Rewrites the functions of `system` and the actions of its installed machine so that lists that
/// are only inspected need no copy.
pub(super) fn normalise_inspected_lists(system: &mut System) {
    for function in &mut system.functions {
        let slices = (0..).map(LocalId).take(function.params).collect();
        Normaliser { locals: &mut function.locals, slices }.normalise_expr(&mut function.body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        Normaliser { locals: &mut action.locals, slices: BTreeSet::new() }
            .normalise_block(&mut action.body);
    }
}

struct Normaliser<'a> {
    locals: &'a mut Vec<Local>,
    /// The parameters of the function, and the locals that are bound to their tails. Matches on
    /// them keep their tail patterns, because a recursion over a list passes its tails on as
    /// slices.
    slices: BTreeSet<LocalId>,
}

/// A definition that has to precede some code.
struct Definition {
    pat: Pat,
    value: Expr,
}

impl Normaliser<'_> {
    fn normalise_block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            for expr in visit::exprs_mut(&mut stmt) {
                self.normalise_expr(expr);
            }
            let mut before = Vec::new();
            match &mut stmt.kind {
                StmtKind::Let(_, value) => take_definitions_of_sublist(value, &mut before),
                StmtKind::For(_, list, _) => self.expose_list(list, &mut before),
                StmtKind::Case(list, arms) => {
                    self.expose_list(list, &mut before);
                    for (shape, arm) in arms {
                        if let Some(Definition { pat, value }) =
                            self.extract_tail_definition(list, shape)
                        {
                            arm.insert(0, let_stmt(pat, value));
                        }
                    }
                }
                _ => {}
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.normalise_block(inner);
            }
            block.extend(before.into_iter().map(|it| let_stmt(it.pat, it.value)));
            block.push(stmt);
        }
    }

    fn normalise_expr(&mut self, expr: &mut Expr) {
        // Record which tails are slices before the arms are normalised.
        if let ExprKind::Case(list, arms) = &expr.kind
            && matches!(list.kind, ExprKind::Local(id) if self.slices.contains(&id))
        {
            for (shape, _) in arms {
                if let Shape::Cons(_, Pat::Local(tail)) = shape {
                    self.slices.insert(*tail);
                }
            }
        }
        for part in visit::parts_mut(expr) {
            self.normalise_expr(part);
        }
        let mut before = Vec::new();
        for list in inspected_operands(expr) {
            self.expose_list(list, &mut before);
        }
        match &mut expr.kind {
            ExprKind::Let(_, value, _) => take_definitions_of_sublist(value, &mut before),
            ExprKind::Case(list, arms) => {
                for (shape, arm) in arms {
                    if let Some(tail) = self.extract_tail_definition(list, shape) {
                        wrap_in_let(tail, arm);
                    }
                }
            }
            _ => {}
        }
        for definition in before.into_iter().rev() {
            wrap_in_let(definition, expr);
        }
    }

    /// Reduces the inspected `list` to a local or a sublist, by moving its definitions and branches
    /// to `before`. Does nothing unless some branch yields a list that is already stored.
    fn expose_list(&mut self, list: &mut Expr, before: &mut Vec<Definition>) {
        if list.ty.element_type().is_none()
            || list.ty.is_instructions()
            || !may_yield_stored_list(list)
        {
            return;
        }
        match &mut list.kind {
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => self.expose_list(inner, before),
            ExprKind::Let(..) => {
                take_definitions(list, before);
                self.expose_list(list, before);
            }
            ExprKind::If(..) | ExprKind::Case(..) => {
                let Binding { local, read, .. } =
                    Binding::new(self.locals, ANONYMOUS.into(), list.clone());
                let value = std::mem::replace(list, read);
                before.push(Definition { pat: Pat::Local(local), value });
            }
            _ => {}
        }
    }

    /// Replaces `rest` by `_` in the pattern `first . rest` of a match on `list`, and returns the
    /// definition `rest = drop(1, list)`. Does nothing if `list` is a slice or is costly to repeat.
    fn extract_tail_definition(&self, list: &Expr, shape: &mut Shape) -> Option<Definition> {
        let Shape::Cons(_, tail @ Pat::Local(_)) = shape else { return None };
        let is_slice = matches!(list.kind, ExprKind::Local(id) if self.slices.contains(&id));
        if is_slice || !can_repeat(list) {
            return None;
        }
        let pat = std::mem::replace(tail, Pat::Wild);
        Some(Definition { pat, value: list.clone().without_first() })
    }
}

/// Returns the operands that `expr` only inspects, provided that they are lists or bags. The caller
/// checks their types.
fn inspected_operands(expr: &mut Expr) -> Vec<&mut Expr> {
    match &mut expr.kind {
        ExprKind::Case(list, _)
        | ExprKind::Each(_, list, _)
        | ExprKind::Unary(Unary::IsEmpty, list)
        | ExprKind::Binary(Binary::Contains, list, _) => vec![list],
        ExprKind::Binary(Binary::Equal | Binary::Unequal, left, right) => vec![left, right],
        ExprKind::Fold(fold) => vec![&mut fold.list],
        ExprKind::Primitive(
            Primitive::Length | Primitive::Nth | Primitive::Take | Primitive::Drop,
            args,
        )
        | ExprKind::Invoke(_, args) => args.iter_mut().collect(),
        _ => Vec::new(),
    }
}

/// Returns whether some branch of `list` yields a list that is already stored somewhere, or a
/// sublist of one.
fn may_yield_stored_list(list: &Expr) -> bool {
    list.without_conversions().tail_expressions().into_iter().any(|result| {
        match result.without_conversions().as_sublist() {
            Some(sublist) => may_yield_stored_list(sublist.list),
            None => result.without_conversions().is_path(),
        }
    })
}

/// Returns whether `list` is a path or a sublist of one, and so costs nothing if it is repeated.
fn can_repeat(list: &Expr) -> bool {
    match list.as_sublist() {
        Some(sublist) => sublist.count.is_path() && can_repeat(sublist.list),
        None => list.is_path(),
    }
}

/// Takes `a = e` out of the value `let a = e in drop(n, a)`, so that no local holds the sublist.
fn take_definitions_of_sublist(value: &mut Expr, before: &mut Vec<Definition>) {
    let mut result = &*value;
    while let ExprKind::Let(_, _, body) = &result.kind {
        result = body;
    }
    if result.as_sublist().is_some() {
        take_definitions(value, before);
    }
}

/// Strips the leading `let`s from `expr`, and appends their definitions to `before`.
fn take_definitions(expr: &mut Expr, before: &mut Vec<Definition>) {
    while let ExprKind::Let(pat, value, body) = &expr.kind {
        before.push(Definition { pat: pat.clone(), value: (**value).clone() });
        *expr = (**body).clone();
    }
}

/// Replaces `expr` with `let pat = value in expr`, for the pattern and value of `definition`.
fn wrap_in_let(definition: Definition, expr: &mut Expr) {
    let body = std::mem::replace(expr, Expr::new(ExprKind::Unit, expr.ty.clone(), expr.span));
    expr.kind = ExprKind::Let(definition.pat, definition.value.into(), body.into());
}
