//! Slices of actions: the statements that compute one effect, without the rest (M. Weiser, 1981).
//!
//! An action sets variables and sends messages. Each of these effects depends on the message and on
//! a few variables only, though the whole action may read all of them.

mod factors;
mod fields;
mod regroup;

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind};
use crate::frames::{has_effect, may_fault};
use crate::system::{Action, Stmt, StmtKind, VarId};
use crate::visit;

pub use factors::factors;
pub use fields::{Scattered, scattered};

/// The effect that a slice computes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// The value of a variable after the event, if it is set.
    Set(VarId),
    /// The messages that one statement sends.
    Send,
    /// Whether the machine halts.
    Stop,
    /// Nothing, but it may fault.
    Nothing,
}

/// A part of an action that has one effect. It may also set variables whose new values it reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slice {
    /// The effect.
    pub effect: Effect,
    /// The statements on which the effect depends.
    pub body: Vec<Stmt>,
    /// The variables whose values before the event these statements read, in order.
    pub reads: Vec<VarId>,
}

/// Divides the body of an action into slices. Together they do what the action does, with messages
/// in the same order, and one of them faults if and only if the action does. Returns `None` if the
/// action involves spawned machines.
pub fn slices(action: &Action) -> Option<Vec<Slice>> {
    let mut effects = BTreeSet::new();
    let mut is_alone = true;
    for (at, stmt) in action.body.iter().enumerate() {
        visit::each_stmt(std::slice::from_ref(stmt), &mut |stmt| match &stmt.kind {
            StmtKind::Set(var, _) => effects.extend([(Effect::Set(*var), 0)]),
            StmtKind::Send { .. } | StmtKind::Perform(_) => effects.extend([(Effect::Send, at)]),
            StmtKind::Stop => effects.extend([(Effect::Stop, 0)]),
            StmtKind::Yield(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => is_alone = false,
            StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {}
            StmtKind::InPlace(change) => change.unexpected(),
        });
    }
    visit::each_expr(&action.body, &mut |part| {
        is_alone &= !matches!(part.kind, ExprKind::Childless(_));
    });
    if !is_alone {
        return None;
    }
    let mut covered = BTreeSet::new();
    let mut found = Vec::new();
    for (effect, at) in effects {
        let sends = (effect == Effect::Send).then_some(at);
        let sets = match effect {
            Effect::Set(var) => BTreeSet::from([var]),
            _ => BTreeSet::new(),
        };
        let wanted = Wanted { sets, sends, stops: effect == Effect::Stop };
        found.push(slice(effect, wanted, &action.body, &mut covered));
    }
    // The statements that have no effect, but may fault.
    let is_left = |at: usize, stmt: &Stmt| {
        let alone = std::slice::from_ref(stmt);
        !covered.contains(&at) && may_fault(alone) && !has_effect(alone)
    };
    let (_, rest) = closed(&action.body, BTreeSet::new(), &|sets, at, stmt| match stmt {
        stmt if is_left(at, stmt) => Some(stmt.clone()),
        stmt => Wanted { sets: sets.clone(), sends: None, stops: false }.of(stmt),
    });
    if !rest.is_empty() {
        found.push(Slice { effect: Effect::Nothing, reads: reads(&rest), body: rest });
    }
    Some(found)
}

/// The variables whose values before the event an expression reads, in order.
pub fn reads_of(expr: &Expr) -> Vec<VarId> {
    let mut found = BTreeSet::new();
    visit::each(expr, &mut |part| found.extend(read(part)));
    found.into_iter().collect()
}

/// The variables whose values before the event a block reads, in order.
pub fn reads(block: &[Stmt]) -> Vec<VarId> {
    let mut found = BTreeSet::new();
    visit::each_expr(block, &mut |part| found.extend(read(part)));
    found.into_iter().collect()
}

fn read(part: &Expr) -> Option<VarId> {
    match part.kind {
        // A variable that is not set has its old value after the event.
        ExprKind::When(var) | ExprKind::After(var) => Some(var),
        _ => None,
    }
}

/// The slice with an effect. Adds the places of its statements to `covered`.
fn slice(effect: Effect, wanted: Wanted, block: &[Stmt], covered: &mut BTreeSet<usize>) -> Slice {
    let (places, body) = closed(block, wanted.sets.clone(), &|sets, at, stmt| {
        let sends = wanted.sends.filter(|place| *place == at);
        Wanted { sets: sets.clone(), sends, stops: wanted.stops }.of(stmt)
    });
    covered.extend(places);
    Slice { effect, reads: reads(&body), body }
}

/// The kept part of the statement at a place, given which variables have to be set.
type Keep<'a> = dyn Fn(&BTreeSet<VarId>, usize, &Stmt) -> Option<Stmt> + 'a;

/// The parts of a block's statements that set a variable in `sets` or are wanted for other reasons,
/// with the places of these statements. If a kept part reads the new value of a variable, the parts
/// that set this variable are kept, too.
fn closed(block: &[Stmt], mut sets: BTreeSet<VarId>, part: &Keep<'_>) -> (Vec<usize>, Vec<Stmt>) {
    loop {
        let body = with_bindings(block, |at, stmt| part(&sets, at, stmt));
        let (places, body): (Vec<_>, Vec<_>) = body.into_iter().unzip();
        let known = sets.len();
        visit::each_expr(&body, &mut |part| {
            if let ExprKind::After(var) = part.kind {
                sets.insert(var);
            }
        });
        if sets.len() == known {
            return (places, body);
        }
    }
}

/// Some statements of a block with the bindings that they need, each with its place.
fn with_bindings(
    block: &[Stmt],
    part: impl Fn(usize, &Stmt) -> Option<Stmt>,
) -> Vec<(usize, Stmt)> {
    let mut kept: Vec<(usize, Stmt)> = Vec::new();
    for (at, stmt) in block.iter().enumerate().rev() {
        let is_read = || kept.iter().any(|(_, later)| binds_for(stmt, std::slice::from_ref(later)));
        let needed = part(at, stmt).or_else(|| is_read().then(|| stmt.clone()));
        kept.extend(needed.map(|needed| (at, needed)));
    }
    kept.reverse();
    kept
}

/// The statements of a block with some effects, and the bindings that they need. An unused binding
/// stays, because it may fault.
pub fn with_effects(block: &[Stmt], is_kept: &dyn Fn(&StmtKind) -> bool) -> Vec<Stmt> {
    let is_full = |stmt: &Stmt| visit::blocks(stmt).iter().any(|block| !block.is_empty());
    let part = |at: usize, stmt: &Stmt| {
        let mut pruned = stmt.clone();
        for inner in visit::blocks_mut(&mut pruned) {
            *inner = with_effects(inner, is_kept);
        }
        let is_needed = match &pruned.kind {
            StmtKind::Let(..) => {
                let later = block.get(at + 1..).expect("the statement is in its block");
                !binds_for(stmt, later)
            }
            StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {
                !is_full(stmt) || is_full(&pruned)
            }
            effect => is_kept(effect),
        };
        is_needed.then_some(pruned)
    };
    with_bindings(block, part).into_iter().map(|(_, stmt)| stmt).collect()
}

/// Whether a statement binds what later ones read.
fn binds_for(stmt: &Stmt, later: &[Stmt]) -> bool {
    let StmtKind::Let(pat, _) = &stmt.kind else { return false };
    let mut is_read = false;
    visit::bound(pat, &mut |local| is_read |= visit::reads(later, local));
    is_read
}

/// The effects that a slice keeps.
struct Wanted {
    sets: BTreeSet<VarId>,
    /// The statement whose messages are wanted, if any are.
    sends: Option<usize>,
    stops: bool,
}

impl Wanted {
    fn is_own(&self, stmt: &Stmt) -> bool {
        match &stmt.kind {
            StmtKind::Set(var, _) => self.sets.contains(var),
            StmtKind::Send { .. } | StmtKind::Perform(_) => self.sends.is_some(),
            StmtKind::Stop => self.stops,
            _ => false,
        }
    }

    fn is_in(&self, stmt: &Stmt) -> bool {
        let mut found = false;
        visit::each_stmt(std::slice::from_ref(stmt), &mut |stmt| found |= self.is_own(stmt));
        found
    }

    /// The part of a statement with these effects, if it has any of them.
    fn of(&self, stmt: &Stmt) -> Option<Stmt> {
        self.is_in(stmt).then(|| self.part(stmt)).flatten()
    }

    /// The part of a statement that the slice keeps.
    fn part(&self, stmt: &Stmt) -> Option<Stmt> {
        let is_needed = |condition: &Expr, blocks: &[&[Stmt]]| {
            condition.may_fault() || blocks.iter().any(|block| !block.is_empty())
        };
        let kind = match &stmt.kind {
            StmtKind::If(condition, yes, no) => {
                let yes = self.parts(yes);
                let no = self.parts(no);
                let is_needed = is_needed(condition, &[&yes, &no]);
                is_needed.then(|| StmtKind::If(condition.clone(), yes, no))?
            }
            StmtKind::Case(value, arms) => {
                let arms = arms.iter().map(|(shape, block)| (shape.clone(), self.parts(block)));
                let arms: Vec<_> = arms.collect();
                let blocks: Vec<&[Stmt]> = arms.iter().map(|(_, block)| &block[..]).collect();
                let is_needed = is_needed(value, &blocks);
                is_needed.then(|| StmtKind::Case(value.clone(), arms))?
            }
            StmtKind::For(pat, bag, block) => {
                let block = self.parts(block);
                let is_needed = is_needed(bag, &[&block]);
                is_needed.then(|| StmtKind::For(pat.clone(), bag.clone(), block))?
            }
            StmtKind::Let(_, value) => value.may_fault().then(|| stmt.kind.clone())?,
            _ => self.is_own(stmt).then(|| stmt.kind.clone())?,
        };
        Some(Stmt { kind, span: stmt.span })
    }

    /// The part of a nested block that the slice keeps. A fault in the block is a fault of every
    /// slice that contains a part of the block.
    fn parts(&self, block: &[Stmt]) -> Vec<Stmt> {
        let parts = with_bindings(block, |_, stmt| self.part(stmt));
        parts.into_iter().map(|(_, stmt)| stmt).collect()
    }
}
