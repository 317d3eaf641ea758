//! Finds the last read of each local, where an engine can move its value.
//!
//! An engine that moves a list or map instead of copying it can change it in place. The results
//! refer to expressions by their addresses, so this analysis must run after all passes, on a system
//! that no longer moves in memory.
//!
//! It walks backward through the code with the set of locals that are read later. A loop or a
//! function may read the locals around it more than once. A value that one part of an expression
//! borrows cannot be moved in another part. Each field of a record has a last read of its own.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Pat, Primitive, Shape, Unary};
use crate::system::{LocalId, Stmt, StmtKind};
use crate::{locals, visit};

/// The expressions that read a local for the last time.
#[derive(Debug, Default)]
pub struct Moves {
    /// Their addresses.
    last: BTreeSet<usize>,
    /// The locals that functions capture.
    held: BTreeSet<LocalId>,
    /// The locals that are tails of lists. An engine can read a tail without building a separate
    /// list.
    rests: BTreeSet<LocalId>,
}

/// A local, or one of its fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Place {
    local: LocalId,
    field: Option<u32>,
}

impl Place {
    /// The place that an expression reads, if it does nothing else.
    fn of(expr: &Expr) -> Option<Self> {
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

    /// Whether it overlaps one of some places.
    fn is_in(self, live: &Live) -> bool {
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
    /// The reads of these expressions, without those of locals that they bind.
    pub fn of<'e>(exprs: impl IntoIterator<Item = &'e Expr>) -> Self {
        Self(exprs.into_iter().flat_map(places).collect())
    }

    /// Whether an expression is a local, or a field of one, that overlaps one of them.
    pub fn overlaps(&self, expr: &Expr) -> bool {
        Place::of(expr).is_some_and(|place| place.is_in(&self.0))
    }
}

fn address(expr: &Expr) -> usize {
    std::ptr::from_ref(expr).addr()
}

/// The free locals of an expression.
pub fn free(expr: &Expr) -> BTreeSet<LocalId> {
    places(expr).into_iter().map(|place| place.local).collect()
}

/// The places that an expression reads and does not bind.
fn places(expr: &Expr) -> Live {
    let mut read = Live::new();
    add_places(expr, &mut read);
    locals::bound_in_expr(expr, &mut |id| forget(id, &mut read));
    read
}

/// The places that a block reads.
fn places_in_block(block: &[Stmt]) -> Live {
    let mut read = Live::new();
    visit::each_stmt(block, &mut |stmt| {
        visit::exprs(stmt).into_iter().for_each(|expr| add_places(expr, &mut read));
    });
    locals::bound_in_block(block, &mut |id| forget(id, &mut read));
    read
}

fn add_places(expr: &Expr, read: &mut Live) {
    match Place::of(expr) {
        Some(place) => read.extend([place]),
        None => visit::parts(expr).into_iter().for_each(|part| add_places(part, read)),
    }
}

/// Removes a local and its fields.
fn forget(local: LocalId, live: &mut Live) {
    let whole = Place { local, field: None };
    while let Some(place) = live.range(whole..).next().filter(|next| next.local == local).copied() {
        live.remove(&place);
    }
}

impl Moves {
    /// The last reads in the body of an action.
    pub fn in_block(block: &[Stmt]) -> Self {
        let mut moves = Self::default();
        visit::each_expr(block, &mut |part| moves.hold(part));
        visit::each_stmt(block, &mut |stmt| {
            if let StmtKind::Case(_, arms) = &stmt.kind {
                arms.iter().for_each(|(shape, _)| moves.note_rest(shape));
            }
        });
        moves.block(block, &mut Live::new());
        moves
    }

    /// The last reads in several independent expressions.
    pub fn in_exprs(exprs: &[&Expr]) -> Self {
        let mut moves = Self::default();
        exprs.iter().for_each(|expr| visit::each(expr, &mut |part| moves.hold(part)));
        exprs.iter().for_each(|expr| moves.expr(expr, &mut Live::new()));
        moves
    }

    /// Whether an expression reads a local, or a field of one, for the last time.
    pub fn is_last(&self, expr: &Expr) -> bool {
        self.last.contains(&address(expr))
    }

    /// Whether a local is the tail of a list.
    pub fn is_rest(&self, id: LocalId) -> bool {
        self.rests.contains(&id)
    }

    /// Whether a function value captures a local.
    pub fn is_held(&self, id: LocalId) -> bool {
        self.held.contains(&id)
    }

    fn hold(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Lambda(pat, body) => {
                let mut free = free(body);
                visit::bound(pat, &mut |id| {
                    free.remove(&id);
                });
                self.held.extend(free);
            }
            ExprKind::Case(_, arms) => arms.iter().for_each(|(shape, _)| self.note_rest(shape)),
            _ => {}
        }
    }

    fn note_rest(&mut self, shape: &Shape) {
        if let Shape::Cons(_, Pat::Local(rest)) = shape {
            self.rests.insert(*rest);
        }
    }

    fn block(&mut self, block: &[Stmt], live: &mut Live) {
        block.iter().rev().for_each(|stmt| self.stmt(stmt, live));
    }

    fn stmt(&mut self, stmt: &Stmt, live: &mut Live) {
        match &stmt.kind {
            StmtKind::If(condition, yes, no) => {
                let mut other = live.clone();
                self.block(yes, live);
                self.block(no, &mut other);
                live.extend(other);
                self.expr(condition, live);
            }
            StmtKind::Case(value, arms) => {
                let after = live.clone();
                for (_, arm) in arms {
                    let mut inside = &after | &looked_at(value);
                    self.block(arm, &mut inside);
                    live.extend(places_in_block(arm));
                }
                self.expr(value, live);
            }
            StmtKind::For(pat, source, block) => {
                let mut free = places_in_block(block);
                visit::bound(pat, &mut |id| forget(id, &mut free));
                live.extend(free);
                self.block(block, &mut live.clone());
                self.expr(source, live);
            }
            _ => visit::exprs(stmt).into_iter().rev().for_each(|expr| self.expr(expr, live)),
        }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn expr(&mut self, expr: &Expr, live: &mut Live) {
        match &expr.kind {
            _ if let Some(place) = Place::of(expr) => {
                let is_lazy = matches!(expr.kind, ExprKind::Lazy(_));
                if !is_lazy && !place.is_in(live) && !self.held.contains(&place.local) {
                    self.last.insert(address(expr));
                }
                live.insert(place);
            }
            ExprKind::Let(_, value, body) => {
                self.expr(body, live);
                self.expr(value, live);
            }
            ExprKind::If(condition, yes, no) => {
                let mut other = live.clone();
                self.expr(yes, live);
                self.expr(no, &mut other);
                live.extend(other);
                self.expr(condition, live);
            }
            ExprKind::Case(value, arms) => {
                let after = live.clone();
                for (_, arm) in arms {
                    let mut inside = &after | &looked_at(value);
                    self.expr(arm, &mut inside);
                    live.extend(places(arm));
                }
                self.expr(value, live);
            }
            ExprKind::Each(pat, source, body) => {
                self.repeated(&[pat], body, live);
                self.expr(source, live);
            }
            ExprKind::Fold(fold) => {
                self.repeated(&[&fold.state, &fold.element, &fold.tail], &fold.step, live);
                self.apart(&[&fold.list, &fold.start], live);
            }
            ExprKind::Lambda(pat, body) => {
                self.repeated(&[pat], body, live);
            }
            // Each operand becomes a value of its own, in order.
            ExprKind::Tuple(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Invoke(..)
            | ExprKind::Message(..)
            | ExprKind::Data(..)
            | ExprKind::Primitive(Primitive::MapPut, _) => {
                visit::parts(expr).into_iter().rev().for_each(|part| self.expr(part, live));
            }
            ExprKind::Unit
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::SelfLoc
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::Local(_)
            | ExprKind::Lazy(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_)
            | ExprKind::Inl(_)
            | ExprKind::Inr(_)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Call(..)
            | ExprKind::Fault(_) => self.apart(&visit::parts(expr), live),
        }
    }

    /// An expression that is evaluated any number of times, with new values for the locals of
    /// `pats`.
    fn repeated(&mut self, pats: &[&Pat], body: &Expr, live: &mut Live) {
        let mut read = places(body);
        pats.iter().for_each(|pat| visit::bound(pat, &mut |id| forget(id, &mut read)));
        live.extend(read);
        self.expr(body, &mut live.clone());
    }

    /// Analyses parts of an expression where one part may be borrowed while another is evaluated.
    fn apart(&mut self, parts: &[&Expr], live: &mut Live) {
        let read: Vec<Live> = parts.iter().map(|part| places(part)).collect();
        let after = live.clone();
        for (index, part) in parts.iter().enumerate() {
            let others = read.iter().enumerate().filter(|(other, _)| *other != index);
            let mut inside = after.clone();
            others.for_each(|(_, read)| inside.extend(read));
            self.expr(part, &mut inside);
        }
        read.into_iter().for_each(|read| live.extend(read));
    }
}

/// The places that a match borrows from while its arms are evaluated.
fn looked_at(value: &Expr) -> Live {
    match value.kind {
        // The result is a new value, which borrows nothing.
        ExprKind::Primitive(Primitive::MapFind | Primitive::Nth, _) => Live::new(),
        _ => places(value),
    }
}
