//! Copies code, and gives the copy fresh locals.
//!
//! Each local is bound exactly once, so a pass that duplicates code uses these functions instead of
//! `clone`. The copy reads the same outer locals as the original. The locals that it binds are new
//! entries of the table `locals`.

use std::collections::BTreeMap;

use super::rename::{bound_in_block, bound_in_expr, rename_block, rename_expr};
use crate::expr::Expr;
use crate::system::{Local, LocalId, Stmt};

/// Returns a copy of `expr` in which each bound local is replaced by a fresh one, added to
/// `locals`.
pub fn copy_expr(expr: &Expr, locals: &mut Vec<Local>) -> Expr {
    let mut fresh = Fresh::default();
    bound_in_expr(expr, &mut |id| fresh.add_copy_of(id, locals));
    let mut copy = expr.clone();
    rename_expr(&mut copy, &|id| fresh.new_id(id));
    copy
}

/// Returns a copy of `block` in which each bound local is replaced by a fresh one, added to
/// `locals`.
pub fn copy_block(block: &[Stmt], locals: &mut Vec<Local>) -> Vec<Stmt> {
    let mut fresh = Fresh::default();
    bound_in_block(block, &mut |id| fresh.add_copy_of(id, locals));
    let mut copy = block.to_vec();
    rename_block(&mut copy, &|id| fresh.new_id(id));
    copy
}

/// Maps each local that the original code binds to the fresh local in the copy.
#[derive(Default)]
struct Fresh(BTreeMap<LocalId, LocalId>);

impl Fresh {
    /// Adds a copy of the local `id` to `locals`, and records it as the replacement of `id`.
    fn add_copy_of(&mut self, id: LocalId, locals: &mut Vec<Local>) {
        let local = locals.get(id.index()).expect("a bound local is in its table").clone();
        self.0.insert(id, LocalId(locals.len() as u32));
        locals.push(local);
    }

    /// Returns the fresh local for `id`, or `id` itself if it is bound outside the copied code.
    fn new_id(&self, id: LocalId) -> LocalId {
        self.0.get(&id).copied().unwrap_or(id)
    }
}
