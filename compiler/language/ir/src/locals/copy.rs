//! Copies of code, with fresh locals.
//!
//! Each local has one binding, so a pass that puts code in a second place uses these functions
//! instead of `clone`. The copy reads the same outer locals as the original. The locals that it
//! binds are new entries of the table `locals`.

use std::collections::BTreeMap;

use super::rename::{bound_in_block, bound_in_expr, rename_block, rename_expr};
use crate::expr::Expr;
use crate::system::{Local, LocalId, Stmt};

/// A copy of an expression that binds fresh locals.
pub fn copy_expr(expr: &Expr, locals: &mut Vec<Local>) -> Expr {
    let mut fresh = Fresh::default();
    bound_in_expr(expr, &mut |id| fresh.add(id, locals));
    let mut copy = expr.clone();
    rename_expr(&mut copy, &|id| fresh.of(id));
    copy
}

/// A copy of a block that binds fresh locals.
pub fn copy_block(block: &[Stmt], locals: &mut Vec<Local>) -> Vec<Stmt> {
    let mut fresh = Fresh::default();
    bound_in_block(block, &mut |id| fresh.add(id, locals));
    let mut copy = block.to_vec();
    rename_block(&mut copy, &|id| fresh.of(id));
    copy
}

/// The fresh local for each local that the original binds.
#[derive(Default)]
struct Fresh(BTreeMap<LocalId, LocalId>);

impl Fresh {
    fn add(&mut self, id: LocalId, locals: &mut Vec<Local>) {
        let local = locals.get(id.index()).expect("a bound local is in its table").clone();
        self.0.insert(id, LocalId(locals.len() as u32));
        locals.push(local);
    }

    fn of(&self, id: LocalId) -> LocalId {
        self.0.get(&id).copied().unwrap_or(id)
    }
}
