//! Stores a changed map or list before the statements that read it.
//!
//! A handler often names its next state, computes from it what to send, and then returns both.
//! While the local and the variable both hold the map, an engine has to copy it. If the update
//! comes first and the other statements read the new state, the engine changes the map in place.
//!
//! *After this* no local holds a changed map or list that a later update of its block stores,
//! unless this update may fail or needs something that comes after another read of the local.

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive};
use crate::moves::free_locals;
use crate::system::{LocalId, Stmt, StmtKind, VarId};
use crate::ty::Ty;
use crate::{locals, visit};

/// Moves each update that stores a changed collection before the other reads of that collection, in
/// `block` and all nested blocks.
pub fn move_updates_early(block: &mut Vec<Stmt>) {
    let mut at = 0;
    while at < block.len() {
        if let Some(update) = Update::find(block, at) {
            update.move_before_reads(block, at);
            continue;
        }
        block.get_mut(at).into_iter().flat_map(visit::blocks_mut).for_each(move_updates_early);
        at += 1;
    }
}

/// An update that stores the value of a definition.
struct Update {
    local: LocalId,
    /// The expression that reads the stored value afterwards.
    stored: Expr,
    /// The index of the update in the block.
    from: usize,
    /// The index of the first statement that reads the local.
    to: usize,
}

impl Update {
    /// Returns the update that stores the local defined at index `at` of `block`, if it can move
    /// before the other reads of that local.
    fn find(block: &[Stmt], at: usize) -> Option<Self> {
        let StmtKind::Let(Pat::Local(local), value) = &block.get(at)?.kind else { return None };
        let is_copied = matches!(value.ty, Ty::List(_) | Ty::Bag(_) | Ty::Map(..))
            && visit::any_subexpr(value, &is_collection_edit);
        if !is_copied || value.may_fault() || depends_on_order(value) || is_captured(block, *local)
        {
            return None;
        }
        let later = || block.iter().enumerate().skip(at + 1);
        let (from, next, stored) = later().find_map(|(index, stmt)| match &stmt.kind {
            StmtKind::Set(var, next) => {
                Some((index, next, read_from_new_state(*var, next, *local)?))
            }
            _ => None,
        })?;
        let (to, _) =
            later().find(|(_, stmt)| visit::reads_local(std::slice::from_ref(stmt), *local))?;
        let needed = free_locals(next);
        let mut is_defined = true;
        locals::bound_in_block(block.get(to..from)?, &mut |id| is_defined &= !needed.contains(&id));
        let is_movable = to < from && is_defined && !next.may_fault() && !depends_on_order(next);
        is_movable.then_some(Self { local: *local, stored, from, to })
    }

    /// Moves the update before the first read of the local, inlines the definition at index `at`
    /// into it, and makes the other reads use the new state.
    fn move_before_reads(self, block: &mut Vec<Stmt>, at: usize) {
        let mut update = block.remove(self.from);
        let StmtKind::Let(_, value) = block.remove(at).kind else { panic!("it is a definition") };
        substitute_local(&mut update, self.local, &value);
        for stmt in block.iter_mut() {
            substitute_local(stmt, self.local, &self.stored);
        }
        block.insert(self.to - 1, update);
    }
}

/// Returns whether `kind` inserts into or removes from a map, or extends a list or bag.
fn is_collection_edit(kind: &ExprKind) -> bool {
    matches!(
        kind,
        ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, _)
            | ExprKind::Binary(Binary::Cons | Binary::Append, ..)
    )
}

/// Whether the value of an expression, or its cost, depends on the statements before it.
fn depends_on_order(expr: &Expr) -> bool {
    visit::any_subexpr(expr, &|kind| {
        matches!(kind, ExprKind::After(_) | ExprKind::Childless(_) | ExprKind::Lazy(_))
    })
}

/// Returns whether a lambda or a lazy expression in `block` reads `local`. Neither can read the
/// state instead.
fn is_captured(block: &[Stmt], local: LocalId) -> bool {
    let mut found = false;
    visit::each_expr(block, &mut |part| {
        found |= match &part.kind {
            ExprKind::Lambda(_, body) => free_locals(body).contains(&local),
            kind => *kind == ExprKind::Lazy(local),
        };
    });
    found
}

/// Returns the expression that reads `local` back from `var` after `var := next`: the whole
/// variable, or one field. Returns `None` if `next` uses the local in any other way.
fn read_from_new_state(var: VarId, next: &Expr, local: LocalId) -> Option<Expr> {
    let after = Expr::new(ExprKind::After(var), next.ty.clone(), next.span);
    let is_local = |kind: &ExprKind| *kind == ExprKind::Local(local);
    match (&next.kind, &next.ty) {
        (kind, _) if is_local(kind) => Some(after),
        (ExprKind::Tuple(fields), Ty::Record(..)) => {
            let readers =
                fields.iter().filter(|field| visit::any_subexpr(field, &is_local)).count();
            let at = fields.iter().position(|field| is_local(&field.kind))?;
            (readers == 1).then(|| after.select_field(at))
        }
        _ => None,
    }
}

/// Replaces each read of `local` in `stmt` with `by`.
fn substitute_local(stmt: &mut Stmt, local: LocalId, by: &Expr) {
    visit::each_in_stmt_mut(stmt, &mut |part| {
        if part.kind == ExprKind::Local(local) {
            *part = by.clone();
        }
    });
}
