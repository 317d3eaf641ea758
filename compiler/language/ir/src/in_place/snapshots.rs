//! Removes snapshots, so that code reads the places themselves.
//!
//! A read of a snapshot is *stale* if a write has changed that part of the place since. There are
//! three remedies, and the first possible one is used: move the reading statement before the write,
//! evaluate an expression that contains the read before the write, or copy the part before the
//! write.
//!
//! A view (a local that is bound to a payload or a map entry) is treated in the same way as soon as
//! its container is borrowed mutably. It can then be a reference into that container.

use std::collections::{BTreeMap, BTreeSet};

use super::body::{Binding, Body, Program, expect_place, local_name, replace_variable_reads};
use super::footprint::{Footprint, move_last_before_first};
use super::partial::find_views;
use crate::expr::{Expr, ExprKind, Pat, Primitive, Unary};
use crate::lookup::Lookup;
use crate::place::{Place, Root};
use crate::simplify::ANONYMOUS;
use crate::summaries::Summaries;
use crate::system::{FunctionId, InPlace, Local, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::{moves, visit};

/// The locals that hold copies of mutable places.
struct Snapshots {
    /// The place of each snapshot.
    places: BTreeMap<LocalId, Expr>,
    views: BTreeMap<LocalId, Lookup>,
}

impl Snapshots {
    /// If `read` lies in a snapshot, returns the corresponding part of the mutable place.
    fn original_place(&self, read: &Place) -> Option<Place> {
        Some(expect_place(self.places.get(&read.root_local()?)?).join(&read.path))
    }

    /// If `read` lies in a view (a local bound to a payload or an entry), returns the mutable place
    /// that the view borrows.
    fn place_borrowed_by_view(&self, read: &Place) -> Option<Place> {
        let viewed = Place::from_expr(&self.views.get(&read.root_local()?)?.lender)?;
        self.original_place(&viewed)
            .map(|place| place.enclosing_total_place())
            .or_else(|| self.place_borrowed_by_view(&viewed))
    }

    /// Returns the `args` that are snapshots of partial places, and that the function `id` does not
    /// read.
    fn unread_partial_arguments<'e>(
        &self,
        summaries: &Summaries,
        id: FunctionId,
        args: &'e mut [Expr],
    ) -> impl Iterator<Item = &'e mut Expr> {
        args.iter_mut().enumerate().filter_map(move |(param, arg)| {
            let is_partial = self.original_place(&Place::from_expr(arg)?)?.is_partial();
            (is_partial && summaries.parts_read(id, param).next().is_none()).then_some(arg)
        })
    }

    /// Returns whether `key` costs nothing to evaluate, and never becomes stale.
    fn is_stable_key(&self, key: &Expr) -> bool {
        match (&key.kind, Place::from_expr(key)) {
            (_, Some(read)) => {
                self.original_place(&read).or_else(|| self.place_borrowed_by_view(&read)).is_none()
            }
            (
                ExprKind::Unary(Unary::Field(_), _)
                | ExprKind::Primitive(Primitive::Content | Primitive::Signer, _),
                _,
            ) => visit::parts(key).into_iter().all(|part| self.is_stable_key(part)),
            _ => key.is_atomic(),
        }
    }

    /// Returns whether `writer` makes `read` stale, by writing the original of a snapshot or by
    /// mutably borrowing the container of a view.
    fn is_overwritten(&self, read: &Place, writer: &Footprint) -> bool {
        self.original_place(read).is_some_and(|original| original.overlaps(&writer.writes))
            || self.place_borrowed_by_view(read).is_some_and(|loan| loan.overlaps(&writer.borrows))
    }

    /// Moves the last of `stmts` before the first, unless a dependency forbids it or a read would
    /// become stale. Returns whether it did.
    fn try_move_reader_first(&self, program: &Program<'_>, stmts: &mut [Stmt]) -> bool {
        let depends = |later: &Footprint, earlier: &Footprint| {
            later.depends_on(earlier)
                || earlier.reads.iter().any(|read| self.is_overwritten(read, later))
        };
        if move_last_before_first(program, stmts, depends) {
            return true;
        }
        let mut direct = stmts.to_vec();
        let is_pulled = self.bypass_snapshots(program, &mut direct)
            && move_last_before_first(program, &mut direct, depends);
        if is_pulled {
            stmts.swap_with_slice(&mut direct);
        }
        is_pulled
    }

    /// Makes the last of `stmts` read places directly instead of the snapshots that the earlier
    /// statements take. It then depends only on the parts that it reads. Returns whether it has
    /// changed.
    fn bypass_snapshots(&self, program: &Program<'_>, stmts: &mut [Stmt]) -> bool {
        let (reader, before) = stmts.split_last_mut().expect("there is a statement");
        let mut since = Footprint::of_stmt(program, reader);
        let mut has_changed = false;
        for stmt in before.iter().rev() {
            since.writes.extend(Footprint::of_stmt(program, stmt).writes);
            let StmtKind::Let(Pat::Local(local), of) = &stmt.kind else { continue };
            let mut reads =
                since.reads.iter().filter(|it| it.root_local() == Some(*local)).peekable();
            if self.places.contains_key(local)
                && reads.peek().is_some()
                && !reads.any(|read| self.is_overwritten(read, &since))
            {
                replace_variable_reads(std::slice::from_mut(reader), Root::Local(*local), of);
                has_changed = true;
            }
        }
        has_changed
    }
}

impl Body<'_, '_> {
    /// Makes `block` read the mutable places instead of their snapshots, after moving or copying
    /// the reads that would be stale.
    pub fn remove_snapshots(&mut self, block: &mut Vec<Stmt>) {
        self.bind_unstable_keys(&self.collect_snapshots(block), block, Vec::new());
        let snapshots = self.collect_snapshots(block);
        self.copy_captures(&snapshots, block);
        self.remove_stale_reads(&snapshots, block);
        for (local, original) in &snapshots.places {
            replace_variable_reads(block, Root::Local(*local), original);
        }
        self.remove_dead_code(block);
    }

    /// Collects the snapshots and views that `block` defines.
    fn collect_snapshots(&self, block: &[Stmt]) -> Snapshots {
        let mut places = BTreeMap::new();
        visit::each_stmt(block, &mut |stmt| {
            places.extend(self.as_snapshot(stmt).map(|(local, of)| (local, of.clone())));
        });
        Snapshots { places, views: find_views(self.program, block) }
    }

    /// Binds each map key in a place to a new local, if the key is computed or can become stale.
    /// `named` pairs each key that is already bound with a read of its local.
    fn bind_unstable_keys(
        &mut self,
        snapshots: &Snapshots,
        block: &mut Vec<Stmt>,
        mut named: Vec<[Expr; 2]>,
    ) {
        for mut stmt in std::mem::take(block) {
            let mut name = |part: &mut Expr| {
                let Some(key) = entry_key_mut(part).filter(|key| !snapshots.is_stable_key(key))
                else {
                    return;
                };
                if let Some([_, read]) = named.iter().find(|[known, _]| known.is_same(key)) {
                    return key.clone_from(read);
                }
                let binding = Binding::new(&mut self.locals, "key".into(), key.clone());
                named.push([std::mem::replace(key, binding.read.clone()), binding.read]);
                block.push(binding.definition);
            };
            if !matches!(stmt.kind, StmtKind::InPlace(InPlace::Narrow(_))) {
                for it in visit::exprs_mut(&mut stmt) {
                    visit::each_subexpr_mut(it, &mut name);
                }
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.bind_unstable_keys(snapshots, inner, named.clone());
            }
            block.push(stmt);
        }
    }

    /// Copies the parts of snapshots that lambdas read, because a lambda may be applied at any
    /// later time. Also copies a partial place that is passed to a function that ignores it: such a
    /// read is never stale, but the place may no longer exist.
    fn copy_captures(&mut self, snapshots: &Snapshots, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            let mut copy = |read: &mut Expr| {
                if Place::from_expr(read).is_some_and(|it| snapshots.original_place(&it).is_some())
                {
                    let copy = Binding::new(&mut self.locals, ANONYMOUS.into(), read.clone());
                    *read = copy.read;
                    block.push(copy.definition);
                }
            };
            let program = &*self.program;
            if let StmtKind::InPlace(InPlace::Run(id, args)) = &mut stmt.kind {
                let function = id.look_up(&program.procedures).function;
                snapshots
                    .unread_partial_arguments(program.summaries, function, args)
                    .for_each(&mut copy);
            }
            for expr in visit::exprs_mut(&mut stmt) {
                visit::each_subexpr_mut(expr, &mut |part| match &mut part.kind {
                    ExprKind::Lambda(_, body) => visit::each_subexpr_mut(body, &mut copy),
                    ExprKind::Invoke(id, args) => {
                        snapshots
                            .unread_partial_arguments(program.summaries, *id, args)
                            .for_each(&mut copy);
                    }
                    _ => {}
                });
            }
            for it in visit::blocks_mut(&mut stmt) {
                self.copy_captures(snapshots, it);
            }
            block.push(stmt);
        }
    }

    /// Reorders `block` and adds definitions, so that no snapshot is read after a write to the same
    /// part of its place.
    fn remove_stale_reads(&mut self, snapshots: &Snapshots, block: &mut Vec<Stmt>) {
        let mut rest = std::mem::take(block);
        while !rest.is_empty() {
            if self.protect_reads_from_first(snapshots, &mut rest, block) {
                let mut stmt = rest.remove(0);
                for it in visit::blocks_mut(&mut stmt) {
                    self.remove_stale_reads(snapshots, it);
                }
                block.push(stmt);
            }
        }
    }

    /// Protects the reads in `stmts` from the writes of the first statement, by reordering or by
    /// appending definitions to `before`. Returns `false` if another statement has become the
    /// first.
    fn protect_reads_from_first(
        &mut self,
        snapshots: &Snapshots,
        stmts: &mut [Stmt],
        before: &mut Vec<Stmt>,
    ) -> bool {
        let program = &*self.program;
        let writer = Footprint::of_stmt(program, stmts.first().expect("there is a statement"));
        if writer.writes.is_empty() && writer.borrows.is_empty() {
            return true;
        }
        let borrower = writer.only_borrows();
        let footprints: Vec<_> =
            stmts.iter().map(|stmt| Footprint::of_stmt(program, stmt)).collect();
        let mut hoisting = Hoisting {
            snapshots,
            summaries: program.summaries,
            writer: &writer,
            mutable: &self.mutable,
            later: footprints.iter().flat_map(|it| &it.binds).copied().collect(),
            locals: &mut self.locals,
            hoisted: Vec::new(),
        };
        let is_stale =
            |it: &(usize, &Footprint)| it.1.reads.iter().any(|read| hoisting.is_stale(read));
        let readers = footprints.iter().enumerate().skip(1).filter(is_stale);
        let readers: Vec<usize> = readers.map(|(index, _)| index).collect();
        if readers.iter().any(|reader| {
            snapshots.try_move_reader_first(program, stmts.split_at_mut(reader + 1).0)
        }) {
            return false;
        }
        for (index, stmt) in stmts.iter_mut().enumerate() {
            if readers.contains(&index) {
                for expr in visit::exprs_mut(stmt) {
                    hoisting.hoist_stale_reads(expr, true);
                }
                hoisting.hoist_from_blocks(stmt);
            } else if index == 0 && matches!(stmt.kind, StmtKind::For(..)) {
                // Each iteration of a loop runs after the writes of the previous iteration.
                hoisting.hoist_from_blocks(stmt);
            }
        }
        if let Some(Stmt { kind: StmtKind::InPlace(change), .. }) = stmts.first_mut() {
            // The statement's own operands are evaluated before its writes, but not before its
            // borrows.
            hoisting.writer = &borrower;
            for expr in change.exprs_mut() {
                hoisting.hoist_stale_reads(expr, true);
            }
        }
        before.extend(hoisting.hoisted.into_iter().map(|binding| binding.definition));
        true
    }
}

/// If `entry` reads a map entry, returns its key.
fn entry_key_mut(entry: &mut Expr) -> Option<&mut Expr> {
    let ExprKind::Unary(Unary::Payload(_), found) = &mut entry.kind else { return None };
    let ExprKind::Primitive(Primitive::MapFind, args) = &mut found.kind else { return None };
    args.first_mut()
}

/// The state for hoisting expressions with stale reads before a write.
struct Hoisting<'a> {
    snapshots: &'a Snapshots,
    summaries: &'a Summaries,
    writer: &'a Footprint,
    mutable: &'a BTreeSet<Root>,
    /// The locals that are bound only by the writing statement or after it.
    later: BTreeSet<LocalId>,
    locals: &'a mut Vec<Local>,
    hoisted: Vec<Binding>,
}

impl Hoisting<'_> {
    /// Returns whether the write makes `read` stale, and the local of `read` is bound before the
    /// write.
    fn is_stale(&self, read: &Place) -> bool {
        self.snapshots.is_overwritten(read, self.writer)
            && read.root_local().is_some_and(|local| !self.later.contains(&local))
    }

    fn has_stale_read(&self, expr: &Expr) -> bool {
        self.summaries.places_read(expr).iter().any(|read| self.is_stale(read))
    }

    /// Returns whether `expr` can be evaluated before the write. Unless it `is_certain` to be
    /// evaluated anyway, it must not be able to fail or loop.
    fn can_hoist(&self, expr: &Expr, is_certain: bool) -> bool {
        let changes = |kind: &ExprKind| match kind {
            ExprKind::Local(id) => self.mutable.contains(&Root::Local(*id)),
            _ => matches!(kind, ExprKind::After(_) | ExprKind::Childless(_)),
        };
        moves::free_locals(expr).is_disjoint(&self.later)
            && !visit::any_subexpr(expr, &changes)
            && (is_certain || !(self.summaries.may_fault(expr) || self.summaries.may_loop(expr)))
    }

    /// Hoists the stale reads out of the nested blocks of `stmt`.
    fn hoist_from_blocks(&mut self, stmt: &mut Stmt) {
        for block in visit::blocks_mut(stmt) {
            visit::each_stmt_mut(block, &mut |inner| {
                for expr in visit::exprs_mut(inner) {
                    self.hoist_stale_reads(expr, false);
                }
            });
        }
    }

    /// Moves all stale reads in `expr` to definitions before the write. `is_certain` says whether
    /// `expr` is always evaluated.
    fn hoist_stale_reads(&mut self, expr: &mut Expr, is_certain: bool) {
        self.hoist_plain(expr, is_certain);
        self.hoist_largest(expr, is_certain);
    }

    /// Hoists the smallest subexpressions that have stale reads and plain values, because plain
    /// values need no deep copy.
    fn hoist_plain(&mut self, expr: &mut Expr, is_certain: bool) {
        if !expr.is_path() && self.has_stale_read(expr) {
            self.hoist_from_parts(expr, is_certain, Self::hoist_plain);
        }
        // Hoisting the test of an option gives shorter code than hoisting the option.
        let is_small = expr.ty.is_plain() && (expr.is_path() || !matches!(expr.ty, Ty::Sum(..)));
        if is_small && self.has_stale_read(expr) && self.can_hoist(expr, is_certain) {
            self.replace_with_hoisted_local(expr);
        }
    }

    /// Hoists the largest subexpressions of `expr` that have stale reads and can be evaluated
    /// before the write.
    fn hoist_largest(&mut self, expr: &mut Expr, is_certain: bool) {
        if !self.has_stale_read(expr) {
            return;
        }
        if self.can_hoist(expr, is_certain) {
            self.replace_with_hoisted_local(expr);
        } else {
            self.hoist_from_parts(expr, is_certain, Self::hoist_largest);
        }
    }

    /// Applies `hoist` to each direct subexpression of `expr`, and passes on whether that
    /// subexpression is always evaluated.
    fn hoist_from_parts(
        &mut self,
        expr: &mut Expr,
        is_certain: bool,
        hoist: fn(&mut Self, &mut Expr, bool),
    ) {
        let certain = visit::always_evaluated_parts(expr).len();
        for (index, part) in visit::parts_mut(expr).into_iter().enumerate() {
            hoist(self, part, is_certain && index < certain);
        }
    }

    /// Replaces `expr` with a local that is defined before the write. If the same path has been
    /// hoisted already, reuses its local.
    fn replace_with_hoisted_local(&mut self, expr: &mut Expr) {
        let is_copy = |it: &&Binding| {
            expr.is_path() && visit::exprs(&it.definition).iter().any(|value| value.is_same(expr))
        };
        if let Some(copy) = self.hoisted.iter().find(is_copy) {
            expr.kind = copy.read.kind.clone();
            return;
        }
        let name = match expr.kind {
            ExprKind::Local(id) => local_name(self.locals, id),
            _ => ANONYMOUS.into(),
        };
        let binding = Binding::new(self.locals, name, expr.clone());
        *expr = binding.read.clone();
        self.hoisted.push(binding);
    }
}
