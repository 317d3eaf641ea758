//! Reorders code so that the read that stores a value is its last read, and can move the value
//! instead of copying it.

use std::slice;

use super::body::{Binding, Body};
use super::footprint::{Footprint, move_last_before_first};
use crate::expr::{Expr, ExprKind};
use crate::place::Place;
use crate::system::{InPlace, LocalId, Stmt, StmtKind};
use crate::{moves, visit};

/// If `expr` is a large local, possibly wrapped in constructors as in `inl x`, returns that local.
fn consumed_local(expr: &Expr) -> Option<LocalId> {
    match &expr.kind {
        ExprKind::Local(id) if !expr.ty.is_plain() => Some(*id),
        ExprKind::Inl(part) | ExprKind::Inr(part) | ExprKind::Data(_, part) => consumed_local(part),
        _ => None,
    }
}

impl Body<'_, '_> {
    /// Reorders `block` so that a write or a procedure argument that consumes a local comes after
    /// the other reads of that local, where possible.
    pub fn order_consuming_reads_last(&mut self, block: &mut Vec<Stmt>) {
        let mut rest = Vec::new();
        while let Some(mut stmt) = block.pop() {
            for inner in visit::blocks_mut(&mut stmt) {
                self.order_consuming_reads_last(inner);
            }
            let definitions = self.hoist_conflicting_arguments(&mut stmt);
            rest.insert(0, stmt);
            rest = self.with_write_after_readers(&rest).unwrap_or(rest);
            rest.splice(0..0, definitions);
        }
        *block = rest;
    }

    /// If `stmts` begins with a write that consumes a local, returns them with all other readers of
    /// that local moved before the write. Returns `None` if a reader cannot move.
    fn with_write_after_readers(&self, stmts: &[Stmt]) -> Option<Vec<Stmt>> {
        let write = stmts.first()?;
        let StmtKind::InPlace(InPlace::Write { operands, .. }) = &write.kind else { return None };
        let local = consumed_local(operands.last()?)?;
        let mut stmts = stmts.to_vec();
        loop {
            let at = stmts.iter().position(|stmt| stmt == write)?;
            let later = stmts.split_at_mut(at).1;
            let is_reader =
                |stmt| stmt != write && visit::reads_local(slice::from_ref(stmt), local);
            let Some(reader) = later.iter().position(is_reader) else { return Some(stmts) };
            if !move_last_before_first(
                self.program,
                later.get_mut(..=reader)?,
                Footprint::depends_on,
            ) {
                return None;
            }
        }
    }

    /// If `stmt` runs a procedure, gives a new local to each computed argument that reads a local
    /// consumed by an earlier argument. Returns the definitions, which must precede `stmt`.
    fn hoist_conflicting_arguments(&mut self, stmt: &mut Stmt) -> Vec<Stmt> {
        let StmtKind::InPlace(InPlace::Run(id, args)) = &mut stmt.kind else { return Vec::new() };
        let function = &self.program.system[id.look_up(&self.program.procedures).function];
        let mut taken = Vec::new();
        let mut definitions = Vec::new();
        for (arg, param) in args.iter_mut().zip(&function.locals) {
            if Place::from_expr(arg).is_none()
                && moves::free_locals(arg).iter().any(|read| taken.contains(read))
            {
                let binding = Binding::new(&mut self.locals, param.name.clone(), arg.clone());
                *arg = binding.read;
                definitions.push(binding.definition);
            }
            taken.extend(consumed_local(arg));
        }
        definitions
    }
}
