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

pub use factors::extract_factors;
pub use fields::{Scattered, split_record_variables};

/// The effect that a slice computes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// The value of a variable after the event, if it is set.
    Set(VarId),
    /// The messages that one statement sends.
    Send,
    /// Whether the machine halts.
    Stop,
    /// No effect, but the statements may fail at run time.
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

/// Divides the body of `action` into slices, one for each effect. Together they do what the action
/// does, with messages in the same order, and one of them fails if and only if the action does.
/// Returns `None` if the action involves spawned machines.
pub fn slice_action(action: &Action) -> Option<Vec<Slice>> {
    let mut effects = BTreeSet::new();
    let mut is_alone = true;
    for (at, stmt) in action.body.iter().enumerate() {
        visit::each_stmt(std::slice::from_ref(stmt), &mut |stmt| match &stmt.kind {
            StmtKind::Set(var, _) => effects.extend([(Effect::Set(*var), 0)]),
            StmtKind::Send { .. } | StmtKind::Perform(_) => effects.extend([(Effect::Send, at)]),
            StmtKind::Stop => effects.extend([(Effect::Stop, 0)]),
            StmtKind::Yield(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => is_alone = false,
            StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {}
            StmtKind::InPlace(change) => change.panic_unexpected(),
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
        found.push(slice_for_effect(effect, wanted, &action.body, &mut covered));
    }
    // A last slice holds the statements that have no effect, but may fail.
    let is_left = |at: usize, stmt: &Stmt| {
        let alone = std::slice::from_ref(stmt);
        !covered.contains(&at) && may_fault(alone) && !has_effect(alone)
    };
    let (_, rest) =
        keep_with_dependencies(&action.body, BTreeSet::new(), &|sets, at, stmt| match stmt {
            stmt if is_left(at, stmt) => Some(stmt.clone()),
            stmt => Wanted { sets: sets.clone(), sends: None, stops: false }.slice_if_wanted(stmt),
        });
    if !rest.is_empty() {
        found.push(Slice { effect: Effect::Nothing, reads: vars_read_by_block(&rest), body: rest });
    }
    Some(found)
}

/// Returns the state variables whose values before the event `expr` depends on, in ascending order.
pub fn vars_read_by_expr(expr: &Expr) -> Vec<VarId> {
    let mut found = BTreeSet::new();
    visit::each_subexpr(expr, &mut |part| found.extend(as_var_read(part)));
    found.into_iter().collect()
}

/// Returns the state variables whose values before the event `block` depends on, in ascending
/// order.
pub fn vars_read_by_block(block: &[Stmt]) -> Vec<VarId> {
    let mut found = BTreeSet::new();
    visit::each_expr(block, &mut |part| found.extend(as_var_read(part)));
    found.into_iter().collect()
}

/// If `part` reads a state variable, before or after the event, returns that variable.
fn as_var_read(part: &Expr) -> Option<VarId> {
    match part.kind {
        // A variable that is not set has its old value after the event.
        ExprKind::When(var) | ExprKind::After(var) => Some(var),
        _ => None,
    }
}

/// Returns the slice of `block` that computes the `wanted` effects, and adds the indices of its
/// statements to `covered`.
fn slice_for_effect(
    effect: Effect,
    wanted: Wanted,
    block: &[Stmt],
    covered: &mut BTreeSet<usize>,
) -> Slice {
    let (places, body) = keep_with_dependencies(block, wanted.sets.clone(), &|sets, at, stmt| {
        let sends = wanted.sends.filter(|place| *place == at);
        Wanted { sets: sets.clone(), sends, stops: wanted.stops }.slice_if_wanted(stmt)
    });
    covered.extend(places);
    Slice { effect, reads: vars_read_by_block(&body), body }
}

/// A function that returns the part of a statement to keep, given the variables that have to be
/// set, the statement's index and the statement.
type Keep<'a> = dyn Fn(&BTreeSet<VarId>, usize, &Stmt) -> Option<Stmt> + 'a;

/// Returns the indices and the kept parts of the statements of `block` that `part` keeps for the
/// variables `sets`. If a kept part reads the new value of a variable, the parts that set this
/// variable are kept, too.
fn keep_with_dependencies(
    block: &[Stmt],
    mut sets: BTreeSet<VarId>,
    part: &Keep<'_>,
) -> (Vec<usize>, Vec<Stmt>) {
    loop {
        let body = keep_with_bindings(block, |at, stmt| part(&sets, at, stmt));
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

/// Returns what `part` keeps of each statement of `block`, plus the `let`s that these statements
/// read. Each statement is paired with its index.
fn keep_with_bindings(
    block: &[Stmt],
    part: impl Fn(usize, &Stmt) -> Option<Stmt>,
) -> Vec<(usize, Stmt)> {
    let mut kept: Vec<(usize, Stmt)> = Vec::new();
    for (at, stmt) in block.iter().enumerate().rev() {
        let is_read =
            || kept.iter().any(|(_, later)| binds_local_read_by(stmt, std::slice::from_ref(later)));
        let needed = part(at, stmt).or_else(|| is_read().then(|| stmt.clone()));
        kept.extend(needed.map(|needed| (at, needed)));
    }
    kept.reverse();
    kept
}

/// Returns `block` with only the effects that `is_kept` accepts, and the bindings that they need. A
/// binding that nothing reads stays too, because it may fail.
pub fn filter_effects(block: &[Stmt], is_kept: &dyn Fn(&StmtKind) -> bool) -> Vec<Stmt> {
    let is_full = |stmt: &Stmt| visit::blocks(stmt).iter().any(|block| !block.is_empty());
    let part = |at: usize, stmt: &Stmt| {
        let mut pruned = stmt.clone();
        for inner in visit::blocks_mut(&mut pruned) {
            *inner = filter_effects(inner, is_kept);
        }
        let is_needed = match &pruned.kind {
            StmtKind::Let(..) => {
                let later = block.get(at + 1..).expect("the statement is in its block");
                !binds_local_read_by(stmt, later)
            }
            StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {
                !is_full(stmt) || is_full(&pruned)
            }
            effect => is_kept(effect),
        };
        is_needed.then_some(pruned)
    };
    keep_with_bindings(block, part).into_iter().map(|(_, stmt)| stmt).collect()
}

/// Returns whether `stmt` is a `let` that binds a local that `later` reads.
fn binds_local_read_by(stmt: &Stmt, later: &[Stmt]) -> bool {
    let StmtKind::Let(pat, _) = &stmt.kind else { return false };
    let mut is_read = false;
    visit::each_bound_local(pat, &mut |local| is_read |= visit::reads_local(later, local));
    is_read
}

/// The effects that a slice keeps.
struct Wanted {
    sets: BTreeSet<VarId>,
    /// The index of the statement whose messages are wanted, if any.
    sends: Option<usize>,
    stops: bool,
}

impl Wanted {
    /// Returns whether `stmt` itself, not counting its nested blocks, has a wanted effect.
    fn is_wanted_effect(&self, stmt: &Stmt) -> bool {
        match &stmt.kind {
            StmtKind::Set(var, _) => self.sets.contains(var),
            StmtKind::Send { .. } | StmtKind::Perform(_) => self.sends.is_some(),
            StmtKind::Stop => self.stops,
            _ => false,
        }
    }

    /// Returns whether `stmt` or a nested statement has a wanted effect.
    fn occurs_in(&self, stmt: &Stmt) -> bool {
        let mut found = false;
        visit::each_stmt(std::slice::from_ref(stmt), &mut |stmt| {
            found |= self.is_wanted_effect(stmt)
        });
        found
    }

    /// Returns the part of `stmt` that the wanted effects need, or `None` if `stmt` has none of
    /// these effects.
    fn slice_if_wanted(&self, stmt: &Stmt) -> Option<Stmt> {
        self.occurs_in(stmt).then(|| self.slice_stmt(stmt)).flatten()
    }

    /// Returns the part of `stmt` that has a wanted effect or may fail, if there is one.
    fn slice_stmt(&self, stmt: &Stmt) -> Option<Stmt> {
        let is_needed = |condition: &Expr, blocks: &[&[Stmt]]| {
            condition.may_fault() || blocks.iter().any(|block| !block.is_empty())
        };
        let kind = match &stmt.kind {
            StmtKind::If(condition, yes, no) => {
                let yes = self.slice_block(yes);
                let no = self.slice_block(no);
                let is_needed = is_needed(condition, &[&yes, &no]);
                is_needed.then(|| StmtKind::If(condition.clone(), yes, no))?
            }
            StmtKind::Case(value, arms) => {
                let arms =
                    arms.iter().map(|(shape, block)| (shape.clone(), self.slice_block(block)));
                let arms: Vec<_> = arms.collect();
                let blocks: Vec<&[Stmt]> = arms.iter().map(|(_, block)| &block[..]).collect();
                let is_needed = is_needed(value, &blocks);
                is_needed.then(|| StmtKind::Case(value.clone(), arms))?
            }
            StmtKind::For(pat, bag, block) => {
                let block = self.slice_block(block);
                let is_needed = is_needed(bag, &[&block]);
                is_needed.then(|| StmtKind::For(pat.clone(), bag.clone(), block))?
            }
            StmtKind::Let(_, value) => value.may_fault().then(|| stmt.kind.clone())?,
            _ => self.is_wanted_effect(stmt).then(|| stmt.kind.clone())?,
        };
        Some(Stmt { kind, span: stmt.span })
    }

    /// Returns the part of the nested `block` that the slice keeps. A run-time error in the block
    /// occurs in every slice that contains a part of the block.
    fn slice_block(&self, block: &[Stmt]) -> Vec<Stmt> {
        let parts = keep_with_bindings(block, |_, stmt| self.slice_stmt(stmt));
        parts.into_iter().map(|(_, stmt)| stmt).collect()
    }
}
