//! Computes the next version of a collection once, if an action both stores and reads it.
//!
//! The type checker divides a handler into its sends and its next state, and each half gets the
//! definitions that it needs. So `let log = s.log ++ [n] in ({s with log}, {… length log})` has
//! `s.log ++ [n]` twice, and only one of them could change the list in place.
//!
//! *After this* no statement recomputes an extended list or bag that an update of its block stores.

use super::ANONYMOUS;
use crate::expr::{Binary, Expr, ExprKind, Pat, Unary};
use crate::system::{Action, Local, LocalId, Stmt, StmtKind, VarId};
use crate::ty::Ty;
use crate::{locals, moves, visit};

/// Binds each extended list or bag that `action` both stores and reads to a local, so that it is
/// computed once.
pub fn share_collection_versions(action: &mut Action) {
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
                    part.kind = convert_collection(read, &part.ty);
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

/// Turns `if c { X := new }` back into `X := if c then new else X`, if another statement computes
/// that same value.
fn join_repeated_choices(block: &mut [Stmt]) {
    for update in 0..block.len() {
        let choice = block.get(update..=update).expect("the index is in the block");
        if let [Stmt { kind: StmtKind::If(..), .. }] = choice
            && let Some((var, value)) = as_update(choice)
            && extends_collection(&value)
            && first_of_several_uses(block, update, &value).is_some()
        {
            block.get_mut(update).expect("the index is in the block").kind =
                StmtKind::Set(var, value);
        }
    }
}

/// If `block` only assigns one variable, possibly under conditions, returns the variable and its
/// new value as one expression.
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

/// Returns whether `expr` contains an operation that adds elements to a list or bag.
fn extends_collection(expr: &Expr) -> bool {
    visit::any_subexpr(expr, &|kind| {
        matches!(kind, ExprKind::Binary(Binary::Append | Binary::Cons, ..))
    })
}

/// Whether two expressions are the same, apart from conversions between list and bag. Lowering
/// cancels the conversions in `bag-size (cons-bag x b)`, but not those in the stored `cons-bag x
/// b`.
fn has_same_elements(one: &Expr, other: &Expr) -> bool {
    match (&one.without_conversions().kind, &other.without_conversions().kind) {
        (ExprKind::If(condition, yes, no), ExprKind::If(same, then, otherwise)) => {
            condition.is_same(same)
                && has_same_elements(yes, then)
                && has_same_elements(no, otherwise)
        }
        _ => one.without_conversions().is_same(other.without_conversions()),
    }
}

/// Returns `value` converted to the type `ty`, from a list to a bag or the reverse if necessary.
fn convert_collection(value: Expr, ty: &Ty) -> ExprKind {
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

/// Returns the first extended collection that an update in `block` stores and another statement
/// computes too.
fn find_repeated(block: &[Stmt]) -> Option<Repeated> {
    block.iter().enumerate().find_map(|(update, stmt)| {
        let StmtKind::Set(_, value) = &stmt.kind else { return None };
        find_repeated_part(block, update, value)
    })
}

/// Finds the largest extended collection in `part`, a part of the update at index `update`, that
/// another statement computes too. The update certainly evaluates it, so an earlier evaluation adds
/// neither work nor a run-time error.
fn find_repeated_part(block: &[Stmt], update: usize, part: &Expr) -> Option<Repeated> {
    if !extends_collection(part) {
        return None;
    }
    if let Some(first) = first_of_several_uses(block, update, part) {
        return Some(Repeated { version: part.clone(), first });
    }
    visit::always_evaluated_parts(part)
        .into_iter()
        .find_map(|inner| find_repeated_part(block, update, inner))
}

/// If a statement other than the update at index `update` computes `version`, returns the index of
/// the first of them, provided that `version` can be defined there.
fn first_of_several_uses(block: &[Stmt], update: usize, version: &Expr) -> Option<usize> {
    let depends_on_order = |kind: &ExprKind| {
        matches!(kind, ExprKind::After(_) | ExprKind::Childless(_) | ExprKind::Lazy(_))
    };
    if version.ty.is_plain()
        || version.ty.is_instructions()
        || visit::any_subexpr(version, &depends_on_order)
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
    let needed = moves::free_locals(version);
    let mut is_defined = true;
    locals::bound_in_block(block.get(first..)?, &mut |id| is_defined &= !needed.contains(&id));
    is_defined.then_some(first)
}
