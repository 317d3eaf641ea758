//! The normal form of the lists that code only *inspects*, as `length` and a loop do.
//!
//! Such a list needs no copy if it is a place, a local, or a sublist of one of these. So:
//!
//! - A lookup gets a local, which can be a reference: `length (map-get [] k m)` becomes
//!   `let found = map-get [] k m in length found`.
//! - Definitions leave the operand: `length (let a = e in xs)` becomes `let a = e in length xs`.
//! - The tail in the pattern `first . rest` becomes the sublist `drop(1, xs)`.

use std::collections::BTreeSet;

use super::body::{Binding, definition};
use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive, Shape, Unary};
use crate::simplify::ANONYMOUS;
use crate::system::{Local, LocalId, Stmt, StmtKind, System};
use crate::visit;

/// Brings the functions of a system, and the actions of its installed machine, into that form.
pub(super) fn normalise(system: &mut System) {
    for function in &mut system.functions {
        let slices = (0..).map(LocalId).take(function.params).collect();
        Normaliser { locals: &mut function.locals, slices }.expr(&mut function.body);
    }
    let root = system.machines.get_mut(system.root.index()).expect("a system has its root");
    for action in &mut root.actions {
        Normaliser { locals: &mut action.locals, slices: BTreeSet::new() }.block(&mut action.body);
    }
}

struct Normaliser<'a> {
    locals: &'a mut Vec<Local>,
    /// The parameters of a function, and their tails. They keep their patterns, because a recursion
    /// over a list passes its tails on as slices.
    slices: BTreeSet<LocalId>,
}

/// A definition that has to precede some code.
struct Definition {
    pat: Pat,
    value: Expr,
}

impl Normaliser<'_> {
    fn block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            for expr in visit::exprs_mut(&mut stmt) {
                self.expr(expr);
            }
            let mut before = Vec::new();
            match &mut stmt.kind {
                StmtKind::Let(_, value) => take_definitions_of_sublist(value, &mut before),
                StmtKind::For(_, list, _) => self.expose_list(list, &mut before),
                StmtKind::Case(list, arms) => {
                    self.expose_list(list, &mut before);
                    for (shape, arm) in arms {
                        if let Some(Definition { pat, value }) = self.take_tail(list, shape) {
                            arm.insert(0, definition(pat, value));
                        }
                    }
                }
                _ => {}
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.block(inner);
            }
            block.extend(before.into_iter().map(|it| definition(it.pat, it.value)));
            block.push(stmt);
        }
    }

    fn expr(&mut self, expr: &mut Expr) {
        // The arms need to know which tails are slices.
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
            self.expr(part);
        }
        let mut before = Vec::new();
        for list in inspected_operands(expr) {
            self.expose_list(list, &mut before);
        }
        match &mut expr.kind {
            ExprKind::Let(_, value, _) => take_definitions_of_sublist(value, &mut before),
            ExprKind::Case(list, arms) => {
                for (shape, arm) in arms {
                    if let Some(tail) = self.take_tail(list, shape) {
                        define_before(tail, arm);
                    }
                }
            }
            _ => {}
        }
        for definition in before.into_iter().rev() {
            define_before(definition, expr);
        }
    }

    /// Leaves a local or a sublist of an inspected list, if the list exists already.
    fn expose_list(&mut self, list: &mut Expr, before: &mut Vec<Definition>) {
        if list.ty.element().is_none() || list.ty.is_instructions() || !exists_already(list) {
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

    /// Removes the tail from the pattern `first . rest`, and returns its definition as a sublist.
    fn take_tail(&self, list: &Expr, shape: &mut Shape) -> Option<Definition> {
        let Shape::Cons(_, tail @ Pat::Local(_)) = shape else { return None };
        let is_slice = matches!(list.kind, ExprKind::Local(id) if self.slices.contains(&id));
        if is_slice || !can_repeat(list) {
            return None;
        }
        let pat = std::mem::replace(tail, Pat::Wild);
        Some(Definition { pat, value: list.clone().without_first() })
    }
}

/// The operands of an expression that it only inspects, if they are lists or bags.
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

/// Whether some branch of an expression gives a list that is stored somewhere, or a part of one.
fn exists_already(list: &Expr) -> bool {
    list.bare().results().into_iter().any(|result| match result.bare().as_sublist() {
        Some(sublist) => exists_already(sublist.list),
        None => result.bare().is_path(),
    })
}

/// Whether an expression is a path or a sublist of one, and so costs nothing if it is repeated.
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

/// Moves the definitions with which an expression begins to the end of `before`.
fn take_definitions(expr: &mut Expr, before: &mut Vec<Definition>) {
    while let ExprKind::Let(pat, value, body) = &expr.kind {
        before.push(Definition { pat: pat.clone(), value: (**value).clone() });
        *expr = (**body).clone();
    }
}

fn define_before(definition: Definition, expr: &mut Expr) {
    let body = std::mem::replace(expr, Expr::new(ExprKind::Unit, expr.ty.clone(), expr.span));
    expr.kind = ExprKind::Let(definition.pat, definition.value.into(), body.into());
}
