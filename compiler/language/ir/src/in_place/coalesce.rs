//! Coalescing: a local shares the place to which it is assigned, and a bag that is sent gets no
//! local at all.
//!
//! `let x = e; …; p := x` becomes `p := e; let x = p; …` if that assignment is the next access to
//! `p` on every path. In the same way, `let b = e; …; emit b` becomes `emit e; …` if no path sends
//! anything before `b`. So the order of the writes to a place never changes, nor that of the sends.
//!
//! The same holds for the components of a tuple. If `x` is stored, `let (x, y) = if c then (a, b)
//! else …` becomes `let y; if c { p := a; y = b } else …`.

use std::slice;

use super::body::{
    Binding, Body, as_assignment, as_emission, definition, fresh, name_of, place, replace_root,
};
use super::expand::Destination;
use super::footprint::{Footprint, pull};
use super::partial::container;
use crate::expr::{Expr, ExprKind, Pat};
use crate::place::Root;
use crate::simplify::ANONYMOUS;
use crate::system::{InPlace, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::{locals, moves, visit};

/// The uses of a definition that can be coalesced.
struct Uses {
    /// The local for the value or for the state of a step, and the place that gets it.
    stored: Option<(LocalId, Expr)>,
    /// The local for the instructions.
    sent: Option<LocalId>,
}

impl Body<'_, '_> {
    /// Coalesces definitions as long as there is one that allows it.
    pub fn coalesce(&mut self, block: &mut Vec<Stmt>) {
        loop {
            self.remove_idle_assignments(block);
            self.remove_dead_code(block);
            if !self.coalesce_block(block) {
                return;
            }
        }
    }

    fn footprint(&self, stmt: &Stmt) -> Footprint {
        Footprint::of(self.program, stmt)
    }

    pub fn remove_dead_code(&self, block: &mut Vec<Stmt>) {
        let mut kept = Vec::new();
        while let Some(mut stmt) = block.pop() {
            visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| self.remove_dead_code(inner));
            let is_idle = match &stmt.kind {
                StmtKind::Let(Pat::Local(local), _) => !visit::reads(&kept, *local),
                StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {
                    visit::blocks(&stmt).iter().all(|inner| inner.is_empty())
                }
                _ => false,
            };
            if !is_idle || self.program.summaries.stmt_faults(&stmt) {
                kept.push(stmt);
            }
        }
        block.extend(kept.into_iter().rev());
    }

    /// Tries each definition once, from the last. Returns whether the block has changed.
    fn coalesce_block(&mut self, block: &mut Vec<Stmt>) -> bool {
        let mut has_changed = false;
        let mut rest = Vec::new();
        while let Some(mut stmt) = block.pop() {
            for inner in visit::blocks_mut(&mut stmt) {
                has_changed |= self.coalesce_block(inner);
            }
            match self.coalesced(&stmt, &rest) {
                Some(stmts) => {
                    rest = stmts;
                    has_changed = true;
                }
                None => rest.insert(0, stmt),
            }
        }
        *block = rest;
        has_changed
    }

    /// The replacement for a definition and the statements after it.
    fn coalesced(&mut self, stmt: &Stmt, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let StmtKind::Let(pat, value) = &stmt.kind else { return None };
        let Some(uses) = self.uses(pat, value, rest) else {
            return self.merge_components(pat, value, rest);
        };
        // A later write spares the branches a copy of the earlier version, but repeats code.
        let is_earlier =
            |id: &LocalId| self.locals.get(id.index()).is_some_and(|it| it.ty.is_large_record());
        let is_needed =
            moves::free(value).into_iter().filter(is_earlier).any(|id| visit::reads(rest, id));
        let coalesced = match is_needed {
            true => self.sunk(stmt, rest).or_else(|| self.merged(&uses, value, rest)),
            false => self.merged(&uses, value, rest).or_else(|| self.sunk(stmt, rest)),
        };
        coalesced
            .or_else(|| self.merged_after_others(&uses, stmt, value, rest))
            // The state of a step can still change in place if its instructions have to wait.
            .or_else(|| self.merge_components(pat, value, rest))
    }

    /// Merges a definition after the sends and writes that are in its way but do not depend on it.
    fn merged_after_others(
        &mut self,
        uses: &Uses,
        stmt: &Stmt,
        value: &Expr,
        rest: &[Stmt],
    ) -> Option<Vec<Stmt>> {
        let mut stmts = [slice::from_ref(stmt), rest].concat();
        let mut at = 0;
        for last in 1..stmts.len() {
            at += usize::from(pull(self.program, stmts.get_mut(at..=last)?, Footprint::depends_on));
        }
        let merged = self.merged(uses, value, stmts.get(at + 1..)?)?;
        stmts.truncate(at);
        Some([stmts, merged].concat())
    }

    fn uses(&self, pat: &Pat, value: &Expr, rest: &[Stmt]) -> Option<Uses> {
        let is_step = value.ty.state_of_step().is_some();
        let (state, sent) = match pat {
            _ if value.is_path() => return None,
            Pat::Local(sent) if value.ty.is_instructions() => {
                return Some(Uses { stored: None, sent: Some(*sent) });
            }
            Pat::Local(state) => (*state, None),
            Pat::Tuple(pats) if is_step && let [Pat::Local(state), Pat::Local(sent)] = pats[..] => {
                (state, Some(sent))
            }
            Pat::Tuple(_) | Pat::Wild => return None,
        };
        let home = first_home(rest, state, &|place| is_step || self.origins.has(value, place))?;
        Some(Uses { stored: Some((state, home)), sent })
    }

    /// Brings the components of a tuple to the places in which `rest` stores them. The branches of
    /// the tuple initialise the locals of the other components.
    fn merge_components(&mut self, pat: &Pat, tuple: &Expr, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let (Pat::Tuple(pats), Ty::Tuple(types)) = (pat, &tuple.ty) else { return None };
        let mut defined = Vec::new();
        visit::bound(pat, &mut |local| defined.push(local));
        let mut rest = rest.to_vec();
        let mut homes = Vec::new();
        for (pat, ty) in pats.iter().zip(types.iter()) {
            let home = match pat {
                Pat::Local(local) if !ty.is_plain() => self.take_home(*local, &defined, &mut rest),
                Pat::Local(_) | Pat::Wild | Pat::Tuple(_) => None,
            };
            homes.push(home);
        }
        if homes.iter().all(Option::is_none) {
            return None;
        }
        let mut declarations = Vec::new();
        let mut targets = Vec::new();
        for ((pat, ty), home) in pats.iter().zip(types.iter()).zip(&homes) {
            let span = tuple.span;
            let local = match (pat, home) {
                (_, Some(home)) => {
                    rest.insert(0, definition(pat.clone(), home.clone()));
                    targets.push(home.clone());
                    continue;
                }
                (Pat::Local(local), None) => *local,
                (Pat::Wild | Pat::Tuple(_), None) => fresh(&mut self.locals, ANONYMOUS.into(), ty),
            };
            let read = Expr::new(ExprKind::Local(local), ty.clone(), span);
            if let Pat::Tuple(_) = pat {
                rest.insert(0, definition(pat.clone(), read.clone()));
            }
            let kind = StmtKind::InPlace(InPlace::Declare(Pat::Local(local)));
            declarations.push(Stmt { kind, span });
            targets.push(read);
        }
        let destinations = targets.iter().zip(&homes).map(|(target, home)| match home {
            Some(_) => Destination::Place(target),
            None => Destination::Local(target),
        });
        let destinations: Vec<_> = destinations.collect();
        let expanded = self.expand(Destination::Components(&destinations), tuple)?;
        Some([declarations, expanded, rest].concat())
    }

    /// Returns the place of which a local is the next version, and removes its assignment from
    /// `rest`. `defined` are the locals that get their values together with this one.
    fn take_home(&self, local: LocalId, defined: &[LocalId], rest: &mut Vec<Stmt>) -> Option<Expr> {
        let home = first_home(rest, local, &|place| self.origins.local_has(local, place))?;
        *rest = self.without_assignment(rest.clone(), local, &home, defined)?;
        Some(home)
    }

    /// Returns a block without the assignment of a local to its home, if that is the first access
    /// to the home on all paths. The keys of the home must be known before the locals `defined`.
    fn without_assignment(
        &self,
        mut block: Vec<Stmt>,
        local: LocalId,
        home: &Expr,
        defined: &[LocalId],
    ) -> Option<Vec<Stmt>> {
        let is_it = |stmt: &Stmt| {
            as_assignment(stmt)
                .is_some_and(|(to, it)| to.is_same(home) && it.kind == ExprKind::Local(local))
        };
        let changed = container(place(home));
        let mut unbound = defined.to_vec();
        locals::bound_in_block(&block, &mut |local| unbound.push(local));
        let lacks_key = moves::free(home).iter().any(|local| unbound.contains(local));
        let is_first =
            !lacks_key && self.remove_first(&mut block, &|it| it.touches(&changed), &is_it);
        is_first.then_some(block)
    }

    /// Moves a definition that cannot fault into the branches that read it. It copies only a
    /// literal.
    fn sunk(&mut self, stmt: &Stmt, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let StmtKind::Let(Pat::Local(local), value) = &stmt.kind else { return None };
        let is_read = |block: &[Stmt]| visit::reads(block, *local);
        let first = rest.iter().position(|later| is_read(slice::from_ref(later)))?;
        let (before, [choice, after @ ..]) = rest.split_at(first) else { return None };
        let (StmtKind::If(tested, ..) | StmtKind::Case(tested, _)) = &choice.kind else {
            return None;
        };
        let readers = visit::blocks(choice).into_iter().filter(|branch| is_read(branch)).count();
        let is_literal = matches!(value.kind, ExprKind::Tuple(_) | ExprKind::Bag(_));
        let footprint = self.footprint(stmt);
        if is_read(after)
            || visit::any(tested, &|kind| *kind == ExprKind::Local(*local))
            || self.program.summaries.may_fault(value)
            || (readers > 1 && (!is_literal || locals::binds(value)))
            || before.iter().any(|passed| self.footprint(passed).depends_on(&footprint))
        {
            return None;
        }
        let mut choice = choice.clone();
        for branch in visit::blocks_mut(&mut choice).into_iter().filter(|branch| is_read(branch)) {
            let name = name_of(&self.locals, *local);
            let copy = Binding::new(&mut self.locals, name, value.clone());
            self.origins.bind(&Pat::Local(copy.local), value);
            replace_root(branch, Root::Local(*local), &copy.read);
            branch.insert(0, copy.definition);
        }
        Some([before, &[choice], after].concat())
    }

    /// Brings a value to its destination at once, instead of where `rest` does so.
    fn merged(&mut self, uses: &Uses, value: &Expr, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let mut rest = rest.to_vec();
        let mut to = Destination::Sent;
        if let Some(sent) = uses.sent {
            rest = self.without_emission(rest, sent)?;
        }
        if let Some((state, home)) = &uses.stored {
            rest = self.without_assignment(rest, *state, home, &[*state])?;
            rest.insert(0, definition(Pat::Local(*state), home.clone()));
            to = if uses.sent.is_some() {
                Destination::Step(home)
            } else {
                Destination::Place(home)
            };
        }
        Some([self.expand(to, value)?, rest].concat())
    }

    /// A block without the emission of a bag, if all paths send that first, and need it no more.
    pub fn without_emission(&self, mut block: Vec<Stmt>, bag: LocalId) -> Option<Vec<Stmt>> {
        let is_it =
            |stmt: &Stmt| as_emission(stmt).is_some_and(|it| it.kind == ExprKind::Local(bag));
        let is_first = self.remove_first(&mut block, &|it| it.sends, &is_it);
        (is_first && !visit::reads(&block, bag)).then_some(block)
    }

    /// Removes the first relevant statement of each path. Returns whether all were as expected.
    fn remove_first(
        &self,
        block: &mut Vec<Stmt>,
        is_relevant: &dyn Fn(&Footprint) -> bool,
        is_expected: &dyn Fn(&Stmt) -> bool,
    ) -> bool {
        let mut stmts = block.iter_mut().enumerate();
        let Some((at, stmt)) = stmts.find(|(_, it)| is_relevant(&self.footprint(it))) else {
            return false;
        };
        if is_expected(stmt) {
            block.remove(at);
            return true;
        }
        matches!(stmt.kind, StmtKind::If(..) | StmtKind::Case(..))
            && visit::blocks_mut(stmt)
                .into_iter()
                .all(|it| self.remove_first(it, is_relevant, is_expected))
    }
}

/// Returns the first place to which a block assigns a local, among the places that it
/// `is_version_of`.
fn first_home(
    block: &[Stmt],
    local: LocalId,
    is_version_of: &dyn Fn(&Expr) -> bool,
) -> Option<Expr> {
    let mut home = None;
    visit::each_stmt(block, &mut |stmt| {
        if let Some((place, assigned)) = as_assignment(stmt)
            && assigned.kind == ExprKind::Local(local)
            && is_version_of(place)
        {
            home.get_or_insert_with(|| place.clone());
        }
    });
    home
}
