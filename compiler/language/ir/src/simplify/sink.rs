//! Moves the construction of a changed list or map into the update that stores it.
//!
//! A specification computes the new state before it decides whether to use it. An engine can change
//! a list or map in place only if the expression is the new value of the state, so this pass moves
//! it there. A definition that chooses several values at once is first divided into one definition
//! for each value.
//!
//! *After this* no local holds a list or map that differs from another in one step, if constructing
//! it cannot fault and no path reads the local twice.

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive};
use crate::system::{Action, Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::visit;

/// Runs the pass on the body of an action.
pub fn run(action: &mut Action) {
    divide(&mut action.body, &mut action.locals);
    let mut place = 0;
    while let Some((id, value)) = next(&action.body, &mut place) {
        for stmt in &mut action.body {
            visit::each_in_stmt_mut(stmt, &mut |part| {
                if part.kind == ExprKind::Local(id) {
                    *part = value.clone();
                }
            });
        }
    }
}

/// Divides each `let (a, b) = if c then (x, y) else …` in which a component is a changed list or
/// map.
fn divide(block: &mut Vec<Stmt>, locals: &mut Vec<Local>) {
    for mut stmt in std::mem::take(block) {
        visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| divide(inner, locals));
        let span = stmt.span;
        let definition = |pat, value| Stmt { kind: StmtKind::Let(pat, value), span };
        let StmtKind::Let(Pat::Tuple(pats), value) = &stmt.kind else {
            block.push(stmt);
            continue;
        };
        // The first condition may fault, because it is evaluated once, before all components.
        let id = LocalId(locals.len() as u32);
        let mut choice = value.clone();
        let first = match &mut choice.kind {
            ExprKind::If(condition, ..) => {
                let known = Expr::new(ExprKind::Local(id), Ty::Bool, condition.span);
                Some(std::mem::replace(&mut **condition, known))
            }
            _ => None,
        };
        let parts: Option<Vec<_>> = (0..pats.len()).map(|at| component(&choice, at)).collect();
        let (Some(first), Some(parts)) = (first, parts.filter(|all| all.iter().any(is_change)))
        else {
            block.push(stmt);
            continue;
        };
        locals.push(Local { name: "holds".into(), ty: Ty::Bool });
        block.push(definition(Pat::Local(id), first));
        block.extend(pats.iter().cloned().zip(parts).map(|(pat, part)| definition(pat, part)));
    }
}

/// The component at index `at` of a choice between tuples, if the choice cannot fault and binds
/// nothing.
fn component(choice: &Expr, at: usize) -> Option<Expr> {
    match &choice.kind {
        ExprKind::Tuple(parts) => parts.get(at).filter(|part| !part.may_fault()).cloned(),
        ExprKind::If(condition, yes, no) if is_plain(condition) => {
            let yes = component(yes, at)?;
            let no = component(no, at)?;
            if yes.is_atomic() && yes.is_same(&no) {
                return Some(yes);
            }
            let ty = yes.ty.clone();
            Some(Expr::new(ExprKind::If(condition.clone(), yes.into(), no.into()), ty, choice.span))
        }
        _ => None,
    }
}

/// Whether a condition is a simple value, or compares two.
fn is_plain(condition: &Expr) -> bool {
    match &condition.kind {
        ExprKind::Binary(op, a, b) => op.compares() && is_simple(a) && is_simple(b),
        _ => is_simple(condition),
    }
}

/// The next local that holds such a list or map, starting at index `place`.
fn next(body: &[Stmt], place: &mut usize) -> Option<(LocalId, Expr)> {
    let mut definitions = Vec::new();
    visit::each_stmt(body, &mut |stmt| {
        if let StmtKind::Let(Pat::Local(id), value) = &stmt.kind {
            definitions.push((*id, value));
        }
    });
    let found = definitions.iter().skip(*place).position(|(id, value)| {
        is_change(value) && !value.may_fault() && reads(body, *id) == Some(1)
    })?;
    *place += found + 1;
    definitions.get(*place - 1).map(|(id, value)| (*id, (*value).clone()))
}

/// Whether an expression adds elements to another collection or removes one, in some branch.
fn is_change(expr: &Expr) -> bool {
    let parts = match &expr.kind {
        ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, parts) => parts.iter(),
        ExprKind::Binary(Binary::Cons | Binary::Append, ..) => {
            return visit::parts(expr).into_iter().all(is_simple);
        }
        ExprKind::If(condition, yes, no) => {
            let is_kept = |branch: &Expr| is_change(branch) || is_simple(branch);
            let changes = is_change(yes) || is_change(no);
            return is_plain(condition) && changes && is_kept(yes) && is_kept(no);
        }
        _ => return false,
    };
    parts.into_iter().all(is_simple)
}

fn is_simple(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Tuple(parts) | ExprKind::List(parts) => parts.iter().all(is_simple),
        ExprKind::After(_) => false,
        _ => expr.is_atomic(),
    }
}

/// The maximum number of reads of a local on a path; `None` if a loop or function reads it.
fn reads(block: &[Stmt], id: LocalId) -> Option<usize> {
    let mut count = 0;
    for stmt in block {
        for expr in visit::exprs(stmt) {
            count += reads_in(expr, id)?;
        }
        let inner = visit::blocks(stmt).into_iter().map(|block| reads(block, id));
        let most = inner.collect::<Option<Vec<_>>>()?.into_iter().max().unwrap_or(0);
        if most > 0 && matches!(stmt.kind, StmtKind::For(..)) {
            return None;
        }
        count += most;
    }
    Some(count)
}

fn reads_in(expr: &Expr, id: LocalId) -> Option<usize> {
    let parts = || visit::parts(expr).into_iter().map(|part| reads_in(part, id));
    match &expr.kind {
        ExprKind::Local(local) => Some(usize::from(*local == id)),
        ExprKind::Lazy(local) if *local == id => None,
        ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Lambda(..) => {
            let none = parts().all(|count| count == Some(0));
            none.then_some(0)
        }
        ExprKind::If(condition, yes, no) => {
            let yes = reads_in(yes, id)?;
            let no = reads_in(no, id)?;
            Some(reads_in(condition, id)? + yes.max(no))
        }
        _ => parts().sum(),
    }
}
