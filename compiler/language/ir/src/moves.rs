//! Finds the last read of each local, where an engine can move its value.
//!
//! An engine that moves a list or map instead of copying it can change it in place. The results
//! refer to expressions by their addresses, so this analysis must run after all passes, on a system
//! that no longer moves in memory.
//!
//! The analysis walks backward through the code with the set of live locals, which are read later.
//! A loop or a lambda may read the enclosing locals more than once. A value that one part of an
//! expression borrows cannot be moved in another part. Each field of a record has a last read of
//! its own.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Pat, Primitive, Shape, Unary};
use crate::system::{LocalId, Stmt, StmtKind};
use crate::{literal, locals, read, visit};

/// The expressions that read a local for the last time.
#[derive(Debug, Default)]
pub struct Moves {
    /// The addresses of the expressions that are last reads.
    last: BTreeSet<usize>,
    /// The locals that lambdas capture.
    held: BTreeSet<LocalId>,
    /// The locals that are bound to the tails of lists. An engine can read a tail without building
    /// a separate list.
    rests: BTreeSet<LocalId>,
}

/// A local, or one of its fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Place {
    local: LocalId,
    field: Option<u32>,
}

impl Place {
    /// Returns the place that `expr` reads, if `expr` is just a local or a field of a local.
    fn from_expr(expr: &Expr) -> Option<Self> {
        match &expr.kind {
            ExprKind::Local(local) | ExprKind::Lazy(local) => {
                Some(Self { local: *local, field: None })
            }
            ExprKind::Unary(Unary::Field(at), record) => match record.kind {
                ExprKind::Local(local) => Some(Self { local, field: Some(*at) }),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns whether this place overlaps any place in `live`.
    fn overlaps_any(self, live: &Live) -> bool {
        let whole = Self { field: None, ..self };
        match self.field {
            Some(_) => live.contains(&self) || live.contains(&whole),
            None => live.range(whole..).next().is_some_and(|first| first.local == self.local),
        }
    }
}

type Live = BTreeSet<Place>;

/// The locals and fields that some expressions read.
#[derive(Debug)]
pub struct Reads(Live);

impl Reads {
    /// Collects the locals and fields that `exprs` read, except the locals that they bind
    /// themselves.
    pub fn from_exprs<'e>(exprs: impl IntoIterator<Item = &'e Expr>) -> Self {
        Self(exprs.into_iter().flat_map(free_places).collect())
    }

    /// Returns whether `expr` is a local, or a field of a local, that overlaps one of these reads.
    pub fn overlaps(&self, expr: &Expr) -> bool {
        Place::from_expr(expr).is_some_and(|place| place.overlaps_any(&self.0))
    }
}

fn address(expr: &Expr) -> usize {
    std::ptr::from_ref(expr).addr()
}

/// Returns the locals that `expr` reads but does not bind.
pub fn free_locals(expr: &Expr) -> BTreeSet<LocalId> {
    free_places(expr).into_iter().map(|place| place.local).collect()
}

/// Returns the locals and fields that `expr` reads, except the locals that it binds itself.
fn free_places(expr: &Expr) -> Live {
    let mut read = Live::new();
    add_places(expr, &mut read);
    locals::bound_in_expr(expr, &mut |id| remove_local(id, &mut read));
    read
}

/// Returns the locals and fields that `block` reads, except the locals that it binds itself.
fn free_places_in_block(block: &[Stmt]) -> Live {
    let mut read = Live::new();
    visit::each_stmt(block, &mut |stmt| {
        for expr in visit::exprs(stmt) {
            add_places(expr, &mut read);
        }
    });
    locals::bound_in_block(block, &mut |id| remove_local(id, &mut read));
    read
}

/// Adds the locals and fields that `expr` reads to `read`.
fn add_places(expr: &Expr, read: &mut Live) {
    match Place::from_expr(expr) {
        Some(place) => read.extend([place]),
        None => {
            for part in visit::parts(expr) {
                add_places(part, read);
            }
        }
    }
}

/// Removes `local` and its fields from `live`.
fn remove_local(local: LocalId, live: &mut Live) {
    let whole = Place { local, field: None };
    while let Some(place) = live.range(whole..).next().filter(|next| next.local == local).copied() {
        live.remove(&place);
    }
}

impl Moves {
    /// Finds the last reads in `block`, the body of an action.
    pub fn in_block(block: &[Stmt]) -> Self {
        let mut moves = Self::default();
        visit::each_expr(block, &mut |part| moves.record_captures_and_tails(part));
        visit::each_stmt(block, &mut |stmt| {
            if let StmtKind::Case(_, arms) = &stmt.kind {
                for (shape, _) in arms {
                    moves.record_list_tail(shape);
                }
            }
        });
        moves.analyse_block(block, &mut Live::new());
        moves
    }

    /// Finds the last reads in each of the independent expressions `exprs`.
    pub fn in_exprs(exprs: &[&Expr]) -> Self {
        let mut moves = Self::default();
        for expr in exprs {
            visit::each_subexpr(expr, &mut |part| moves.record_captures_and_tails(part))
        }
        for expr in exprs {
            moves.analyse_expr(expr, &mut Live::new());
        }
        moves
    }

    /// Returns whether `expr` reads a local, or a field of a local, for the last time.
    pub fn is_last_read(&self, expr: &Expr) -> bool {
        self.last.contains(&address(expr))
    }

    /// Returns whether the local `id` is bound to the tail of a list by a pattern.
    pub fn is_list_tail(&self, id: LocalId) -> bool {
        self.rests.contains(&id)
    }

    /// Returns whether a lambda captures the local `id`.
    pub fn is_captured(&self, id: LocalId) -> bool {
        self.held.contains(&id)
    }

    /// Records the locals that `expr` captures if it is a lambda, and the list tails that it binds
    /// if it is a match.
    fn record_captures_and_tails(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Lambda(pat, body) => {
                let mut free = free_locals(body);
                visit::each_bound_local(pat, &mut |id| {
                    free.remove(&id);
                });
                self.held.extend(free);
            }
            ExprKind::Case(_, arms) => {
                for (shape, _) in arms {
                    self.record_list_tail(shape);
                }
            }
            _ => {}
        }
    }

    /// If `shape` is `_ . rest`, records `rest` as a list tail.
    fn record_list_tail(&mut self, shape: &Shape) {
        if let Shape::Cons(_, Pat::Local(rest)) = shape {
            self.rests.insert(*rest);
        }
    }

    /// Records the last reads in `block`, and adds the places that it reads to `live`, the places
    /// that are read later.
    fn analyse_block(&mut self, block: &[Stmt], live: &mut Live) {
        for stmt in block.iter().rev() {
            self.analyse_stmt(stmt, live);
        }
    }

    fn analyse_stmt(&mut self, stmt: &Stmt, live: &mut Live) {
        match &stmt.kind {
            StmtKind::If(condition, yes, no) => {
                let mut other = live.clone();
                self.analyse_block(yes, live);
                self.analyse_block(no, &mut other);
                live.extend(other);
                self.analyse_expr(condition, live);
            }
            StmtKind::Case(value, arms) => {
                let after = live.clone();
                for (_, arm) in arms {
                    let mut inside = &after | &places_borrowed_by_match(value);
                    self.analyse_block(arm, &mut inside);
                    live.extend(free_places_in_block(arm));
                }
                self.analyse_expr(value, live);
            }
            StmtKind::For(pat, source, block) => {
                let mut free = free_places_in_block(block);
                visit::each_bound_local(pat, &mut |id| remove_local(id, &mut free));
                live.extend(free);
                self.analyse_block(block, &mut live.clone());
                self.analyse_expr(source, live);
            }
            _ => {
                for expr in visit::exprs(stmt).into_iter().rev() {
                    self.analyse_expr(expr, live);
                }
            }
        }
    }

    /// Records the last reads in `expr`, and adds the places that it reads to `live`, the places
    /// that are read later.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn analyse_expr(&mut self, expr: &Expr, live: &mut Live) {
        match &expr.kind {
            _ if let Some(place) = Place::from_expr(expr) => {
                let is_lazy = matches!(expr.kind, ExprKind::Lazy(_));
                if !is_lazy && !place.overlaps_any(live) && !self.held.contains(&place.local) {
                    self.last.insert(address(expr));
                }
                live.insert(place);
            }
            ExprKind::Let(_, value, body) => {
                self.analyse_expr(body, live);
                self.analyse_expr(value, live);
            }
            ExprKind::If(condition, yes, no) => {
                let mut other = live.clone();
                self.analyse_expr(yes, live);
                self.analyse_expr(no, &mut other);
                live.extend(other);
                self.analyse_expr(condition, live);
            }
            ExprKind::Case(value, arms) => {
                let after = live.clone();
                for (_, arm) in arms {
                    let mut inside = &after | &places_borrowed_by_match(value);
                    self.analyse_expr(arm, &mut inside);
                    live.extend(free_places(arm));
                }
                self.analyse_expr(value, live);
            }
            ExprKind::Each(pat, source, body) => {
                self.analyse_repeated_body(&[pat], body, live);
                self.analyse_expr(source, live);
            }
            ExprKind::Fold(fold) => {
                self.analyse_repeated_body(
                    &[&fold.state, &fold.element, &fold.tail],
                    &fold.step,
                    live,
                );
                self.analyse_borrowed_operands(&[&fold.list, &fold.start], live);
            }
            ExprKind::Lambda(pat, body) => {
                self.analyse_repeated_body(&[pat], body, live);
            }
            // Each operand is evaluated to an owned value, in order, so none is borrowed while the
            // next is evaluated.
            ExprKind::Tuple(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Invoke(..)
            | ExprKind::Message(..)
            | ExprKind::Data(..)
            | ExprKind::Primitive(Primitive::MapPut, _) => {
                for part in visit::parts(expr).into_iter().rev() {
                    self.analyse_expr(part, live);
                }
            }
            literal!()
            | read!()
            | ExprKind::Inl(_)
            | ExprKind::Inr(_)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Call(..)
            | ExprKind::Fault(_) => self.analyse_borrowed_operands(&visit::parts(expr), live),
        }
    }

    /// Analyses a `body` that is evaluated any number of times, with new values for the locals of
    /// `pats`. All other locals that it reads stay live throughout.
    fn analyse_repeated_body(&mut self, pats: &[&Pat], body: &Expr, live: &mut Live) {
        let mut read = free_places(body);
        for pat in pats {
            visit::each_bound_local(pat, &mut |id| remove_local(id, &mut read));
        }
        live.extend(read);
        self.analyse_expr(body, &mut live.clone());
    }

    /// Analyses operands where one may be borrowed while another is evaluated. No operand may move
    /// a place that another one reads.
    fn analyse_borrowed_operands(&mut self, parts: &[&Expr], live: &mut Live) {
        let read: Vec<Live> = parts.iter().map(|part| free_places(part)).collect();
        let after = live.clone();
        for (index, part) in parts.iter().enumerate() {
            let others = read.iter().enumerate().filter(|(other, _)| *other != index);
            let mut inside = after.clone();
            for (_, read) in others {
                inside.extend(read);
            }
            self.analyse_expr(part, &mut inside);
        }
        for read in read {
            live.extend(read);
        }
    }
}

/// Returns the places that a match on `value` borrows while its arms are evaluated.
fn places_borrowed_by_match(value: &Expr) -> Live {
    match value.kind {
        // The result is a new value, which borrows nothing.
        ExprKind::Primitive(Primitive::MapFind | Primitive::Nth, _) => Live::new(),
        _ => free_places(value),
    }
}
