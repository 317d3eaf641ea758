//! Stores a changed map or list before the statements that read it.
//!
//! A handler often names its next state, computes from it what to send, and then returns both.
//! While the local and the variable both hold the map, an engine has to copy it. If the update
//! comes first and the other statements read the new state, the engine changes the map in place.
//!
//! *After this* no local holds a changed map or list that a later update of its block stores,
//! unless this update may fault or needs something that comes after another read of the local.

use crate::expr::{Binary, Expr, ExprKind, Pat, Primitive};
use crate::moves::free;
use crate::system::{LocalId, Stmt, StmtKind, VarId};
use crate::ty::Ty;
use crate::{locals, visit};

/// Runs the pass on a block and all nested blocks.
pub fn run(block: &mut Vec<Stmt>) {
    let mut at = 0;
    while at < block.len() {
        if let Some(update) = Update::find(block, at) {
            update.advance(block, at);
            continue;
        }
        block.get_mut(at).into_iter().flat_map(visit::blocks_mut).for_each(run);
        at += 1;
    }
}

/// An update that stores the value of a definition.
struct Update {
    local: LocalId,
    /// The expression that reads the stored value afterwards.
    stored: Expr,
    /// Its index in the block.
    from: usize,
    /// The index of the first statement that reads the local.
    to: usize,
}

impl Update {
    /// The update for the definition at an index, if it can come before the other reads.
    fn find(block: &[Stmt], at: usize) -> Option<Self> {
        let StmtKind::Let(Pat::Local(local), value) = &block.get(at)?.kind else { return None };
        let is_copied = matches!(value.ty, Ty::List(_) | Ty::Bag(_) | Ty::Map(..))
            && visit::any(value, &is_change);
        if !is_copied || value.may_fault() || depends_on_order(value) || is_captured(block, *local)
        {
            return None;
        }
        let later = || block.iter().enumerate().skip(at + 1);
        let (from, next, stored) = later().find_map(|(index, stmt)| match &stmt.kind {
            StmtKind::Set(var, next) => Some((index, next, stored(*var, next, *local)?)),
            _ => None,
        })?;
        let (to, _) = later().find(|(_, stmt)| visit::reads(std::slice::from_ref(stmt), *local))?;
        let needed = free(next);
        let mut is_defined = true;
        locals::bound_in_block(block.get(to..from)?, &mut |id| is_defined &= !needed.contains(&id));
        let is_movable = to < from && is_defined && !next.may_fault() && !depends_on_order(next);
        is_movable.then_some(Self { local: *local, stored, from, to })
    }

    /// Moves the update before the first read, and the definition into the update.
    fn advance(self, block: &mut Vec<Stmt>, at: usize) {
        let mut update = block.remove(self.from);
        let StmtKind::Let(_, value) = block.remove(at).kind else { panic!("it is a definition") };
        replace(&mut update, self.local, &value);
        block.iter_mut().for_each(|stmt| replace(stmt, self.local, &self.stored));
        block.insert(self.to - 1, update);
    }
}

fn is_change(kind: &ExprKind) -> bool {
    matches!(
        kind,
        ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, _)
            | ExprKind::Binary(Binary::Cons | Binary::Append, ..)
    )
}

/// Whether the value of an expression, or its cost, depends on the statements before it.
fn depends_on_order(expr: &Expr) -> bool {
    visit::any(expr, &|kind| {
        matches!(kind, ExprKind::After(_) | ExprKind::Childless(_) | ExprKind::Lazy(_))
    })
}

/// Whether a function or a lazy expression reads a local. These cannot read the state instead.
fn is_captured(block: &[Stmt], local: LocalId) -> bool {
    let mut found = false;
    visit::each_expr(block, &mut |part| {
        found |= match &part.kind {
            ExprKind::Lambda(_, body) => free(body).contains(&local),
            kind => *kind == ExprKind::Lazy(local),
        };
    });
    found
}

/// The part of the new state that holds a local: all of it, or one field. `None` if the next state
/// reads the local in any other way.
fn stored(var: VarId, next: &Expr, local: LocalId) -> Option<Expr> {
    let after = Expr::new(ExprKind::After(var), next.ty.clone(), next.span);
    let is_local = |kind: &ExprKind| *kind == ExprKind::Local(local);
    match (&next.kind, &next.ty) {
        (kind, _) if is_local(kind) => Some(after),
        (ExprKind::Tuple(fields), Ty::Record(..)) => {
            let readers = fields.iter().filter(|field| visit::any(field, &is_local)).count();
            let at = fields.iter().position(|field| is_local(&field.kind))?;
            (readers == 1).then(|| after.field(at))
        }
        _ => None,
    }
}

fn replace(stmt: &mut Stmt, local: LocalId, by: &Expr) {
    visit::each_in_stmt_mut(stmt, &mut |part| {
        if part.kind == ExprKind::Local(local) {
            *part = by.clone();
        }
    });
}
