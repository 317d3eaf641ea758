//! Gives each binding a local of its own.

use std::collections::BTreeMap;

use crate::expr::{Expr, ExprKind, Pat};
use crate::system::{Local, LocalId, Stmt, StmtKind, System};
use crate::visit;

/// Gives each binding of a system a local of its own, numbered in order. Lowering builds
/// expressions before it knows where they go, and may put one in several places, where it binds the
/// same locals.
pub fn separate(system: &mut System) {
    for function in &mut system.functions {
        let mut pass = Separate::new(&mut function.locals);
        for param in (0..function.params as u32).map(LocalId) {
            let bound = pass.bind(&mut Pat::Local(param));
            pass.see(bound);
        }
        pass.expr(&mut function.body);
    }
    for machine in &mut system.machines {
        let mut pass = Separate::new(&mut machine.locals);
        pass.expr(&mut machine.placement);
        machine.vars.iter_mut().flat_map(|var| &mut var.init).for_each(|init| pass.expr(init));
        for action in &mut machine.actions {
            let mut pass = Separate::new(&mut action.locals);
            let bound = pass.bind(&mut action.pattern);
            pass.see(bound);
            let keys = action.key.iter_mut().map(|(_, value)| value);
            keys.chain(&mut action.guard).for_each(|expr| pass.expr(expr));
            pass.block(&mut action.body);
        }
    }
}

/// The locals that a pattern binds, with their new numbers.
type Bound = Vec<(LocalId, LocalId)>;

struct Separate<'a> {
    old: Vec<Local>,
    new: &'a mut Vec<Local>,
    /// The new number of each old local in the current scope.
    now: BTreeMap<LocalId, LocalId>,
    /// The previous entries of `now`, in the order in which they were replaced.
    hidden: Vec<(LocalId, Option<LocalId>)>,
}

impl<'a> Separate<'a> {
    /// Begins to fill a table of locals anew.
    fn new(locals: &'a mut Vec<Local>) -> Self {
        Self { old: std::mem::take(locals), new: locals, now: BTreeMap::new(), hidden: Vec::new() }
    }

    fn fresh(&mut self, id: LocalId) -> LocalId {
        self.new.push(self.old.get(id.index()).expect("a local is in its table").clone());
        LocalId(self.new.len() as u32 - 1)
    }

    fn bind(&mut self, pat: &mut Pat) -> Bound {
        match pat {
            Pat::Wild => Vec::new(),
            Pat::Local(id) => {
                let old = std::mem::replace(id, self.fresh(*id));
                vec![(old, *id)]
            }
            Pat::Tuple(parts) => parts.iter_mut().flat_map(|part| self.bind(part)).collect(),
        }
    }

    /// Makes bindings visible from here on.
    fn see(&mut self, bound: Bound) {
        for (old, new) in bound {
            let before = self.now.insert(old, new);
            self.hidden.push((old, before));
        }
    }

    /// Visits something in the scope of additional bindings.
    fn inside(&mut self, bound: Bound, go: impl FnOnce(&mut Self)) {
        let outside = self.hidden.len();
        self.see(bound);
        go(self);
        for (old, before) in self.hidden.drain(outside..).rev() {
            match before {
                Some(before) => self.now.insert(old, before),
                None => self.now.remove(&old),
            };
        }
    }

    fn expr(&mut self, expr: &mut Expr) {
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = &mut expr.kind {
            // A read outside any binding stays one, for the verifier to report.
            *id = self.now.get(id).copied().unwrap_or_else(|| self.fresh(*id));
            return;
        }
        let bound: Vec<Bound> =
            visit::patterns_mut(expr).into_iter().map(|pat| self.bind(pat)).collect();
        match &mut expr.kind {
            ExprKind::Let(_, first, body) | ExprKind::Each(_, first, body) => {
                self.expr(first);
                self.inside(bound.concat(), |this| this.expr(body));
            }
            ExprKind::Lambda(_, body) => self.inside(bound.concat(), |this| this.expr(body)),
            ExprKind::Fold(fold) => {
                self.expr(&mut fold.list);
                self.expr(&mut fold.start);
                self.inside(bound.concat(), |this| this.expr(&mut fold.step));
            }
            ExprKind::Case(value, arms) => {
                self.expr(value);
                let mut bound = bound.into_iter();
                for (shape, arm) in arms {
                    let locals = bound.by_ref().take(shape.pats().len()).flatten().collect();
                    self.inside(locals, |this| this.expr(arm));
                }
            }
            _ => visit::parts_mut(expr).into_iter().for_each(|part| self.expr(part)),
        }
    }

    fn block(&mut self, block: &mut [Stmt]) {
        self.inside(Vec::new(), |this| block.iter_mut().for_each(|stmt| this.stmt(stmt)));
    }

    fn stmt(&mut self, stmt: &mut Stmt) {
        let patterns = visit::stmt_patterns_mut(stmt).into_iter();
        let bound: Vec<Bound> = patterns.map(|pat| self.bind(pat)).collect();
        visit::exprs_mut(stmt).into_iter().for_each(|expr| self.expr(expr));
        match &mut stmt.kind {
            StmtKind::Let(..) => self.see(bound.concat()),
            StmtKind::Step { into: Some(id), .. } => {
                let old = std::mem::replace(id, self.fresh(*id));
                self.see(vec![(old, *id)]);
            }
            StmtKind::For(_, _, block) => self.inside(bound.concat(), |this| this.block(block)),
            StmtKind::Case(_, arms) => {
                let mut bound = bound.into_iter();
                for (shape, block) in arms {
                    let locals = bound.by_ref().take(shape.pats().len()).flatten().collect();
                    self.inside(locals, |this| this.block(block));
                }
            }
            _ => visit::blocks_mut(stmt).into_iter().for_each(|inner| self.block(inner)),
        }
    }
}
