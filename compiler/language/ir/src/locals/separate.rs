//! Gives each binding a local of its own.

use std::collections::BTreeMap;

use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{Local, LocalId, Stmt, StmtKind, System};
use crate::visit;

/// Gives each binding in `system` a local of its own, numbered in order. This is needed because
/// lowering builds an expression before it knows where it goes, and may insert several copies that
/// bind the same locals.
pub fn make_bindings_unique(system: &mut System) {
    for function in &mut system.functions {
        let mut pass = Separate::new(&mut function.locals);
        for param in (0..function.params as u32).map(LocalId) {
            let bound = pass.freshen_pattern(&mut Pat::Local(param));
            pass.bring_into_scope(bound);
        }
        pass.separate_in_expr(&mut function.body);
    }
    for machine in &mut system.machines {
        let mut pass = Separate::new(&mut machine.locals);
        pass.separate_in_expr(&mut machine.placement);
        for init in machine.vars.iter_mut().flat_map(|var| &mut var.init) {
            pass.separate_in_expr(init);
        }
        for action in &mut machine.actions {
            let mut pass = Separate::new(&mut action.locals);
            let bound = pass.freshen_pattern(&mut action.pattern);
            pass.bring_into_scope(bound);
            let keys = action.key.iter_mut().map(|(_, value)| value);
            for expr in keys.chain(&mut action.guard) {
                pass.separate_in_expr(expr);
            }
            pass.separate_in_block(&mut action.body);
        }
    }
}

/// The locals that a pattern binds, as pairs of the old ID and the new ID.
type Bound = Vec<(LocalId, LocalId)>;

struct Separate<'a> {
    old: Vec<Local>,
    new: &'a mut Vec<Local>,
    /// The new ID of each old local in the current scope.
    now: BTreeMap<LocalId, LocalId>,
    /// The shadowed entries of `now`, in the order in which they were replaced.
    hidden: Vec<(LocalId, Option<LocalId>)>,
}

impl<'a> Separate<'a> {
    /// Takes the old entries out of `locals`, so that the pass can refill the table.
    fn new(locals: &'a mut Vec<Local>) -> Self {
        Self { old: std::mem::take(locals), new: locals, now: BTreeMap::new(), hidden: Vec::new() }
    }

    /// Adds a copy of the old local `id` to the new table, and returns its ID there.
    fn fresh_copy_of(&mut self, id: LocalId) -> LocalId {
        self.new.push(self.old.get(id.index()).expect("a local is in its table").clone());
        LocalId(self.new.len() as u32 - 1)
    }

    /// Replaces each local in `pat` by a fresh one, and returns the pairs of old and new IDs.
    fn freshen_pattern(&mut self, pat: &mut Pat) -> Bound {
        match pat {
            Pat::Wild => Vec::new(),
            Pat::Local(id) => {
                let old = std::mem::replace(id, self.fresh_copy_of(*id));
                vec![(old, *id)]
            }
            Pat::Tuple(parts) => {
                parts.iter_mut().flat_map(|part| self.freshen_pattern(part)).collect()
            }
        }
    }

    /// Brings the locals in `bound` into scope, until the enclosing scope ends.
    fn bring_into_scope(&mut self, bound: Bound) {
        for (old, new) in bound {
            let before = self.now.insert(old, new);
            self.hidden.push((old, before));
        }
    }

    /// Runs `go` with the locals in `bound` in scope, and then restores the previous scope.
    fn with_scope(&mut self, bound: Bound, go: impl FnOnce(&mut Self)) {
        let outside = self.hidden.len();
        self.bring_into_scope(bound);
        go(self);
        for (old, before) in self.hidden.drain(outside..).rev() {
            match before {
                Some(before) => self.now.insert(old, before),
                None => self.now.remove(&old),
            };
        }
    }

    fn separate_in_expr(&mut self, expr: &mut Expr) {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = &mut expr.kind {
            // A read of an unbound local stays unbound, so that the verifier reports it.
            *id = self.now.get(id).copied().unwrap_or_else(|| self.fresh_copy_of(*id));
            return;
        }
        let bound: Vec<Bound> =
            visit::patterns_mut(expr).into_iter().map(|pat| self.freshen_pattern(pat)).collect();
        match &mut expr.kind {
            ExprKind::Let(_, first, body) | ExprKind::Each(_, first, body) => {
                self.separate_in_expr(first);
                self.with_scope(bound.concat(), |this| this.separate_in_expr(body));
            }
            ExprKind::Lambda(_, body) => {
                self.with_scope(bound.concat(), |this| this.separate_in_expr(body))
            }
            ExprKind::Fold(fold) => {
                self.separate_in_expr(&mut fold.list);
                self.separate_in_expr(&mut fold.start);
                self.with_scope(bound.concat(), |this| this.separate_in_expr(&mut fold.step));
            }
            ExprKind::Case(value, arms) => {
                self.separate_in_expr(value);
                let mut bound = bound.into_iter();
                for (shape, arm) in arms {
                    let locals = bound.by_ref().take(shape.pats().len()).flatten().collect();
                    self.with_scope(locals, |this| this.separate_in_expr(arm));
                }
            }
            _ => {
                for part in visit::parts_mut(expr) {
                    self.separate_in_expr(part);
                }
            }
        }
    }

    fn separate_in_block(&mut self, block: &mut [Stmt]) {
        self.with_scope(Vec::new(), |this| {
            for stmt in block.iter_mut() {
                this.separate_in_stmt(stmt);
            }
        });
    }

    fn separate_in_stmt(&mut self, stmt: &mut Stmt) {
        let patterns = visit::stmt_patterns_mut(stmt).into_iter();
        let bound: Vec<Bound> = patterns.map(|pat| self.freshen_pattern(pat)).collect();
        for expr in visit::exprs_mut(stmt) {
            self.separate_in_expr(expr);
        }
        match &mut stmt.kind {
            StmtKind::Let(..) => self.bring_into_scope(bound.concat()),
            StmtKind::Step { into: Some(id), .. } => {
                let old = std::mem::replace(id, self.fresh_copy_of(*id));
                self.bring_into_scope(vec![(old, *id)]);
            }
            StmtKind::For(_, _, block) => {
                self.with_scope(bound.concat(), |this| this.separate_in_block(block))
            }
            StmtKind::Case(_, arms) => {
                let mut bound = bound.into_iter();
                for (shape, block) in arms {
                    let locals = bound.by_ref().take(shape.pats().len()).flatten().collect();
                    self.with_scope(locals, |this| this.separate_in_block(block));
                }
            }
            _ => {
                for inner in visit::blocks_mut(stmt) {
                    self.separate_in_block(inner);
                }
            }
        }
    }
}
