//! Computes the next version of a collection once, if an action both stores and reads it.
//!
//! The type checker divides a handler into its sends and its next state, and each half gets the
//! definitions that it needs. So `let log = s.log ++ [n] in ({s with log}, {… length log})` has
//! `s.log ++ [n]` twice, and only one of them could change the list in place.
//!
//! *After this* no statement repeats a longer list or bag that an update of its block stores.

use super::ANONYMOUS;
use crate::expr::{Binary, Expr, ExprKind, Pat, Unary};
use crate::system::{Action, Local, LocalId, Stmt, StmtKind, VarId};
use crate::ty::Ty;
use crate::{locals, moves, visit};

/// Runs the pass on an action.
pub fn run(action: &mut Action) {
    share_in_block(&mut action.body, &mut action.locals);
}

fn share_in_block(block: &mut Vec<Stmt>, locals: &mut Vec<Local>) {
    join_repeated_choices(block);
    while let Some(Repeated { version, first }) = find_repeated(block) {
        let local = LocalId(locals.len() as u32);
        locals.push(Local { name: ANONYMOUS.into(), ty: version.ty.clone() });
        for stmt in block.iter_mut().skip(first) {
            visit::each_in_stmt_mut(stmt, &mut |part| {
                if has_same_elements(part, &version) {
                    let read = Expr::new(ExprKind::Local(local), version.ty.clone(), part.span);
                    part.kind = converted(read, &part.ty);
                }
            });
        }
        let span = version.span;
        block.insert(first, Stmt { kind: StmtKind::Let(Pat::Local(local), version), span });
    }
    for inner in block.iter_mut().flat_map(visit::blocks_mut) {
        share_in_block(inner, locals);
    }
}

/// Turns `if c { X := new }` back into `X := if c then new else X`, if another statement has that
/// value.
fn join_repeated_choices(block: &mut [Stmt]) {
    for update in 0..block.len() {
        let choice = block.get(update..=update).expect("the index is in the block");
        if let [Stmt { kind: StmtKind::If(..), .. }] = choice
            && let Some((var, value)) = as_update(choice)
            && is_longer_version(&value)
            && first_of_several_uses(block, update, &value).is_some()
        {
            block.get_mut(update).expect("the index is in the block").kind =
                StmtKind::Set(var, value);
        }
    }
}

/// Returns the variable and its new value, if a block does nothing but choose that value.
fn as_update(block: &[Stmt]) -> Option<(VarId, Expr)> {
    let [stmt] = block else { return None };
    let (condition, yes, no) = match &stmt.kind {
        StmtKind::Set(var, value) => return Some((*var, value.clone())),
        StmtKind::If(condition, yes, no) => (condition, yes, no),
        _ => return None,
    };
    let (var, some_value) = as_update(yes).or_else(|| as_update(no))?;
    let value_of = |branch: &[Stmt]| match as_update(branch) {
        Some((set, value)) => (set == var).then_some(value),
        None => branch
            .is_empty()
            .then(|| Expr::new(ExprKind::When(var), some_value.ty.clone(), stmt.span)),
    };
    let kind = ExprKind::If(condition.clone().into(), value_of(yes)?.into(), value_of(no)?.into());
    Some((var, Expr::new(kind, some_value.ty.clone(), some_value.span)))
}

/// Whether an expression adds elements to a list or bag anywhere.
fn is_longer_version(expr: &Expr) -> bool {
    visit::any(expr, &|kind| matches!(kind, ExprKind::Binary(Binary::Append | Binary::Cons, ..)))
}

/// Whether two expressions are the same, apart from conversions between list and bag. Lowering
/// cancels the conversions in `bag-size (cons-bag x b)`, but not those in the stored `cons-bag x
/// b`.
fn has_same_elements(one: &Expr, other: &Expr) -> bool {
    match (&one.bare().kind, &other.bare().kind) {
        (ExprKind::If(condition, yes, no), ExprKind::If(same, then, otherwise)) => {
            condition.is_same(same)
                && has_same_elements(yes, then)
                && has_same_elements(no, otherwise)
        }
        _ => one.bare().is_same(other.bare()),
    }
}

/// Returns the form that gives a value the type `ty`, which may be that of a list for a bag.
fn converted(value: Expr, ty: &Ty) -> ExprKind {
    match ty {
        _ if value.ty == *ty => value.kind,
        Ty::Bag(_) => ExprKind::Unary(Unary::ToBag, value.into()),
        _ => ExprKind::Unary(Unary::ToList, value.into()),
    }
}

/// A new version of a collection that several statements of a block compute.
struct Repeated {
    version: Expr,
    /// The index of the first of these statements.
    first: usize,
}

fn find_repeated(block: &[Stmt]) -> Option<Repeated> {
    block.iter().enumerate().find_map(|(update, stmt)| {
        let StmtKind::Set(_, value) = &stmt.kind else { return None };
        find_repeated_part(block, update, value)
    })
}

/// Finds the largest repeated version in a part of an update. The update certainly evaluates that
/// part, so an earlier evaluation adds neither work nor a fault.
fn find_repeated_part(block: &[Stmt], update: usize, part: &Expr) -> Option<Repeated> {
    if !is_longer_version(part) {
        return None;
    }
    if let Some(first) = first_of_several_uses(block, update, part) {
        return Some(Repeated { version: part.clone(), first });
    }
    visit::certain(part).into_iter().find_map(|inner| find_repeated_part(block, update, inner))
}

/// The index at which a version can be defined, if a statement beside its update computes it.
fn first_of_several_uses(block: &[Stmt], update: usize, version: &Expr) -> Option<usize> {
    let depends_on_order = |kind: &ExprKind| {
        matches!(kind, ExprKind::After(_) | ExprKind::Childless(_) | ExprKind::Lazy(_))
    };
    if version.ty.is_plain()
        || version.ty.is_instructions()
        || visit::any(version, &depends_on_order)
    {
        return None;
    }
    let other = block.iter().enumerate().position(|(index, stmt)| {
        let mut has_version = false;
        visit::each_expr(std::slice::from_ref(stmt), &mut |it| {
            has_version |= has_same_elements(it, version)
        });
        has_version && index != update
    })?;
    let first = other.min(update);
    let needed = moves::free(version);
    let mut is_defined = true;
    locals::bound_in_block(block.get(first..)?, &mut |id| is_defined &= !needed.contains(&id));
    is_defined.then_some(first)
}
