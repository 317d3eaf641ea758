//! Moves the construction of a changed list or map into the update that stores it.
//!
//! A specification computes the new state before it decides whether to use it. An engine can change
//! a list or map in place only if the expression is the new value of the state, so this pass moves
//! it there. A definition that chooses several values at once is first divided into one definition
//! for each value.
//!
//! *After this* no local holds a list or map that is one edit away from another, if constructing it
//! cannot fail and no path reads the local twice.

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive};
use crate::system::{Action, Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::visit;

/// Inlines each local of `action` that holds a changed list or map and is read at most once on each
/// path, so that the update can change it in place.
pub fn sink_collection_edits(action: &mut Action) {
    split_tuple_choices(&mut action.body, &mut action.locals);
    let mut place = 0;
    while let Some((id, value)) = next_inlinable_edit(&action.body, &mut place) {
        for stmt in &mut action.body {
            visit::each_in_stmt_mut(stmt, &mut |part| {
                if part.kind == ExprKind::Local(id) {
                    *part = value.clone();
                }
            });
        }
    }
}

/// Splits each `let (a, b) = if c then (x, y) else …` into one definition for each component, if a
/// component is a changed list or map.
fn split_tuple_choices(block: &mut Vec<Stmt>, locals: &mut Vec<Local>) {
    for mut stmt in std::mem::take(block) {
        for inner in visit::blocks_mut(&mut stmt) {
            split_tuple_choices(inner, locals);
        }
        let span = stmt.span;
        let definition = |pat, value| Stmt { kind: StmtKind::Let(pat, value), span };
        let StmtKind::Let(Pat::Tuple(pats), value) = &stmt.kind else {
            block.push(stmt);
            continue;
        };
        // The first condition may be one that can fail, because it is evaluated only once, before
        // all components.
        let id = LocalId(locals.len() as u32);
        let mut choice = value.clone();
        let first = match &mut choice.kind {
            ExprKind::If(condition, ..) => {
                let known = Expr::new(ExprKind::Local(id), Ty::Bool, condition.span);
                Some(std::mem::replace(&mut **condition, known))
            }
            _ => None,
        };
        let parts: Option<Vec<_>> =
            (0..pats.len()).map(|at| component_of_choice(&choice, at)).collect();
        let (Some(first), Some(parts)) =
            (first, parts.filter(|all| all.iter().any(is_collection_edit)))
        else {
            block.push(stmt);
            continue;
        };
        locals.push(Local { name: "holds".into(), ty: Ty::Bool });
        block.push(definition(Pat::Local(id), first));
        block.extend(pats.iter().cloned().zip(parts).map(|(pat, part)| definition(pat, part)));
    }
}

/// Returns component `at` of `choice`, a conditional between tuple literals, if it cannot fail and
/// binds nothing. For example, component 0 of `if c then (a, b) else (x, y)` is
/// `if c then a else x`.
fn component_of_choice(choice: &Expr, at: usize) -> Option<Expr> {
    match &choice.kind {
        ExprKind::Tuple(parts) => parts.get(at).filter(|part| !part.may_fault()).cloned(),
        ExprKind::If(condition, yes, no) if is_simple_condition(condition) => {
            let yes = component_of_choice(yes, at)?;
            let no = component_of_choice(no, at)?;
            if yes.is_atomic() && yes.is_same(&no) {
                return Some(yes);
            }
            let ty = yes.ty.clone();
            Some(Expr::new(ExprKind::If(condition.clone(), yes.into(), no.into()), ty, choice.span))
        }
        _ => None,
    }
}

/// Returns whether `condition` is a simple value, or a comparison of two simple values.
fn is_simple_condition(condition: &Expr) -> bool {
    match &condition.kind {
        ExprKind::Binary(op, a, b) => op.is_comparison() && is_simple(a) && is_simple(b),
        _ => is_simple(condition),
    }
}

/// Returns the next local in `body` that holds a changed list or map and can be inlined, with its
/// value. The search starts at definition number `place`, and advances it.
fn next_inlinable_edit(body: &[Stmt], place: &mut usize) -> Option<(LocalId, Expr)> {
    let mut definitions = Vec::new();
    visit::each_stmt(body, &mut |stmt| {
        if let StmtKind::Let(Pat::Local(id), value) = &stmt.kind {
            definitions.push((*id, value));
        }
    });
    let found = definitions.iter().skip(*place).position(|(id, value)| {
        is_collection_edit(value) && !value.may_fault() && max_reads_in_block(body, *id) == Some(1)
    })?;
    *place += found + 1;
    definitions.get(*place - 1).map(|(id, value)| (*id, (*value).clone()))
}

/// Returns whether some branch of `expr` adds elements to a collection or removes one, and all
/// operands are simple.
fn is_collection_edit(expr: &Expr) -> bool {
    let parts = match &expr.kind {
        ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, parts) => parts.iter(),
        ExprKind::Binary(Binary::Cons | Binary::Append, ..) => {
            return visit::parts(expr).into_iter().all(is_simple);
        }
        ExprKind::If(condition, yes, no) => {
            let is_kept = |branch: &Expr| is_collection_edit(branch) || is_simple(branch);
            let changes = is_collection_edit(yes) || is_collection_edit(no);
            return is_simple_condition(condition) && changes && is_kept(yes) && is_kept(no);
        }
        _ => return false,
    };
    parts.into_iter().all(is_simple)
}

/// Returns whether `expr` consists only of atomic expressions in tuples and lists, and does not
/// read the new state.
fn is_simple(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Tuple(parts) | ExprKind::List(parts) => parts.iter().all(is_simple),
        ExprKind::After(_) => false,
        _ => expr.is_atomic(),
    }
}

/// Returns the maximum number of reads of the local `id` on any path through `block`, or `None` if
/// a loop or a lambda reads it.
fn max_reads_in_block(block: &[Stmt], id: LocalId) -> Option<usize> {
    let mut count = 0;
    for stmt in block {
        for expr in visit::exprs(stmt) {
            count += max_reads_in_expr(expr, id)?;
        }
        let inner = visit::blocks(stmt).into_iter().map(|block| max_reads_in_block(block, id));
        let most = inner.collect::<Option<Vec<_>>>()?.into_iter().max().unwrap_or(0);
        if most > 0 && matches!(stmt.kind, StmtKind::For(..)) {
            return None;
        }
        count += most;
    }
    Some(count)
}

/// Returns an upper bound on the reads of the local `id` in one evaluation of `expr`, or `None` if
/// a loop or a lambda reads it.
fn max_reads_in_expr(expr: &Expr, id: LocalId) -> Option<usize> {
    let parts = || visit::parts(expr).into_iter().map(|part| max_reads_in_expr(part, id));
    match &expr.kind {
        ExprKind::Local(local) => Some(usize::from(*local == id)),
        ExprKind::Lazy(local) if *local == id => None,
        ExprKind::Each(..) | ExprKind::Fold(_) | ExprKind::Lambda(..) => {
            let none = parts().all(|count| count == Some(0));
            none.then_some(0)
        }
        ExprKind::If(condition, yes, no) => {
            let yes = max_reads_in_expr(yes, id)?;
            let no = max_reads_in_expr(no, id)?;
            Some(max_reads_in_expr(condition, id)? + yes.max(no))
        }
        _ => parts().sum(),
    }
}
