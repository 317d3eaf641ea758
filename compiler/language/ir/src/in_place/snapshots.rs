//! Removes snapshots, so that code reads the places themselves.
//!
//! A read of a snapshot is *stale* if a write has changed that part of the place since. The first
//! of these remedies that is possible applies: the reading statement moves before the write; an
//! expression with the read is evaluated before the write; or the part is copied there.

use std::collections::{BTreeMap, BTreeSet};

use super::body::{Binding, Body, place, replace_root};
use super::footprint::{Footprint, pull};
use crate::expr::{Expr, ExprKind};
use crate::place::{Place, Root};
use crate::simplify::ANONYMOUS;
use crate::summaries::Summaries;
use crate::system::{Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::{moves, visit};

/// The place of each snapshot.
struct Snapshots(BTreeMap<LocalId, Expr>);

impl Snapshots {
    /// The mutable place of which a read has a copy.
    fn original(&self, read: &Place) -> Option<Place> {
        Some(place(self.0.get(&read.local()?)?).join(&read.fields))
    }

    fn is_overwritten(&self, read: &Place, writes: &[Place]) -> bool {
        self.original(read).is_some_and(|original| original.overlaps(writes))
    }
}

impl Body<'_, '_> {
    pub fn remove_snapshots(&mut self, block: &mut Vec<Stmt>) {
        let mut snapshots = Snapshots(BTreeMap::new());
        visit::each_stmt(block, &mut |stmt| {
            snapshots.0.extend(self.as_snapshot(stmt).map(|(local, of)| (local, of.clone())));
        });
        self.copy_captures(&snapshots, block);
        self.remove_stale_reads(&snapshots, block);
        for (local, original) in &snapshots.0 {
            replace_root(block, Root::Local(*local), original);
        }
        self.remove_dead_code(block);
    }

    /// Copies the parts that function values read, because these may be applied at any later time.
    fn copy_captures(&mut self, snapshots: &Snapshots, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            let mut copy = |read: &mut Expr| {
                if Place::of(read).is_some_and(|it| snapshots.original(&it).is_some()) {
                    let copy = Binding::new(&mut self.locals, ANONYMOUS.into(), read.clone());
                    *read = copy.read;
                    block.push(copy.definition);
                }
            };
            for expr in visit::exprs_mut(&mut stmt) {
                visit::each_mut(expr, &mut |part| {
                    if let ExprKind::Lambda(_, body) = &mut part.kind {
                        visit::each_mut(body, &mut copy);
                    }
                });
            }
            visit::blocks_mut(&mut stmt)
                .into_iter()
                .for_each(|it| self.copy_captures(snapshots, it));
            block.push(stmt);
        }
    }

    fn remove_stale_reads(&mut self, snapshots: &Snapshots, block: &mut Vec<Stmt>) {
        let mut rest = std::mem::take(block);
        while !rest.is_empty() {
            if self.protect(snapshots, &mut rest, block) {
                let mut stmt = rest.remove(0);
                visit::blocks_mut(&mut stmt)
                    .into_iter()
                    .for_each(|it| self.remove_stale_reads(snapshots, it));
                block.push(stmt);
            }
        }
    }

    /// Protects the reads of some statements from the writes of the first one, with definitions at
    /// the end of `before`. Returns `false` if another statement has become the first.
    fn protect(
        &mut self,
        snapshots: &Snapshots,
        stmts: &mut [Stmt],
        before: &mut Vec<Stmt>,
    ) -> bool {
        let program = &*self.program;
        let writer = Footprint::of(program, stmts.first().expect("there is a statement"));
        if writer.writes.is_empty() {
            return true;
        }
        let footprints: Vec<_> = stmts.iter().map(|stmt| Footprint::of(program, stmt)).collect();
        let mut hoisting = Hoisting {
            snapshots,
            summaries: program.summaries,
            writes: &writer.writes,
            later: footprints.iter().flat_map(|it| &it.binds).copied().collect(),
            locals: &mut self.locals,
            hoisted: Vec::new(),
        };
        let is_stale =
            |it: &(usize, &Footprint)| it.1.reads.iter().any(|read| hoisting.is_stale(read));
        let readers = footprints.iter().enumerate().skip(1).filter(is_stale);
        let readers: Vec<usize> = readers.map(|(index, _)| index).collect();
        let depends = |later: &Footprint, earlier: &Footprint| {
            later.depends_on(earlier)
                || earlier.reads.iter().any(|read| snapshots.is_overwritten(read, &later.writes))
        };
        if readers.iter().any(|reader| pull(program, stmts.split_at_mut(reader + 1).0, depends)) {
            return false;
        }
        for (index, stmt) in stmts.iter_mut().enumerate() {
            if readers.contains(&index) {
                visit::exprs_mut(stmt).into_iter().for_each(|expr| hoisting.hoist(expr, true));
                hoisting.hoist_from_blocks(stmt);
            } else if index == 0 && matches!(stmt.kind, StmtKind::For(..)) {
                // Each turn of a loop follows the writes of the one before.
                hoisting.hoist_from_blocks(stmt);
            }
        }
        before.extend(hoisting.hoisted.into_iter().map(|binding| binding.definition));
        true
    }
}

/// The expressions that move before a write.
struct Hoisting<'a> {
    snapshots: &'a Snapshots,
    summaries: &'a Summaries,
    writes: &'a [Place],
    /// The locals that are not bound yet before the write.
    later: BTreeSet<LocalId>,
    locals: &'a mut Vec<Local>,
    hoisted: Vec<Binding>,
}

impl Hoisting<'_> {
    fn is_stale(&self, read: &Place) -> bool {
        self.snapshots.is_overwritten(read, self.writes)
            && read.local().is_some_and(|local| !self.later.contains(&local))
    }

    fn has_stale_read(&self, expr: &Expr) -> bool {
        self.summaries.reads(expr).iter().any(|read| self.is_stale(read))
    }

    fn can_move(&self, expr: &Expr, is_certain: bool) -> bool {
        let changes = |kind: &ExprKind| matches!(kind, ExprKind::After(_) | ExprKind::Childless(_));
        moves::free(expr).is_disjoint(&self.later)
            && !visit::any(expr, &changes)
            && (is_certain || !(self.summaries.may_fault(expr) || self.summaries.loops(expr)))
    }

    fn hoist_from_blocks(&mut self, stmt: &mut Stmt) {
        for block in visit::blocks_mut(stmt) {
            visit::each_stmt_mut(block, &mut |inner| {
                visit::exprs_mut(inner).into_iter().for_each(|expr| self.hoist(expr, false));
            });
        }
    }

    /// Takes all stale reads out of an expression, which may be certain to be evaluated.
    fn hoist(&mut self, expr: &mut Expr, is_certain: bool) {
        self.hoist_plain(expr, is_certain);
        self.hoist_largest(expr, is_certain);
    }

    /// Hoists the smallest parts that have plain values, because those need no copy.
    fn hoist_plain(&mut self, expr: &mut Expr, is_certain: bool) {
        if !expr.is_path() && self.has_stale_read(expr) {
            self.descend(expr, is_certain, Self::hoist_plain);
        }
        // The test of an option is shorter than the option.
        let is_small = expr.ty.is_plain() && (expr.is_path() || !matches!(expr.ty, Ty::Sum(..)));
        if is_small && self.has_stale_read(expr) && self.can_move(expr, is_certain) {
            self.bind(expr);
        }
    }

    fn hoist_largest(&mut self, expr: &mut Expr, is_certain: bool) {
        if !self.has_stale_read(expr) {
            return;
        }
        if self.can_move(expr, is_certain) {
            self.bind(expr);
        } else {
            self.descend(expr, is_certain, Self::hoist_largest);
        }
    }

    fn descend(
        &mut self,
        expr: &mut Expr,
        is_certain: bool,
        hoist: fn(&mut Self, &mut Expr, bool),
    ) {
        let certain = visit::certain(expr).len();
        for (index, part) in visit::parts_mut(expr).into_iter().enumerate() {
            hoist(self, part, is_certain && index < certain);
        }
    }

    fn bind(&mut self, expr: &mut Expr) {
        let is_copy = |it: &&Binding| {
            expr.is_path() && visit::exprs(&it.definition).iter().any(|value| value.is_same(expr))
        };
        if let Some(copy) = self.hoisted.iter().find(is_copy) {
            expr.kind = copy.read.kind.clone();
            return;
        }
        let binding = Binding::new(self.locals, ANONYMOUS.into(), expr.clone());
        *expr = binding.read.clone();
        self.hoisted.push(binding);
    }
}
