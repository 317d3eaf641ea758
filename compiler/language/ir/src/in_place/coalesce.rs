//! Coalescing: computes a value directly in the place to which it is later assigned, and sends a
//! bag without storing it in a local.
//!
//! `let x = e; …; p := x` becomes `p := e; let x = p; …` if that assignment is the next access to
//! `p` on every path. In the same way, `let b = e; …; emit b` becomes `emit e; …` if no path sends
//! anything before `b`. So the order of the writes to a place never changes, nor that of the sends.
//!
//! The same holds for the components of a tuple. If `x` is stored, `let (x, y) = if c then (a, b)
//! else …` becomes `let y; if c { p := a; y = b } else …`.

use std::slice;

use super::body::{
    Binding, Body, as_assignment, as_emission, expect_place, fresh_local, let_stmt, local_name,
    replace_variable_reads,
};
use super::expand::Destination;
use super::footprint::{Footprint, move_last_before_first};
use super::partial::enclosing_container;
use crate::expr::{Expr, ExprKind, Pat};
use crate::place::Root;
use crate::simplify::ANONYMOUS;
use crate::system::{InPlace, LocalId, Stmt, StmtKind};
use crate::ty::Ty;
use crate::{locals, moves, visit};

/// The uses of a definition that can be coalesced.
struct Uses {
    /// The local that holds the value (or the state of a step), and the place to which it is later
    /// assigned.
    stored: Option<(LocalId, Expr)>,
    /// The local that holds the instructions to send.
    sent: Option<LocalId>,
}

impl Body<'_, '_> {
    /// Coalesces the definitions in `block` with their later assignments and emissions, until
    /// nothing changes.
    pub fn coalesce_definitions(&mut self, block: &mut Vec<Stmt>) {
        loop {
            self.remove_idle_assignments(block);
            self.remove_dead_code(block);
            if !self.coalesce_block(block) {
                return;
            }
        }
    }

    fn footprint_of(&self, stmt: &Stmt) -> Footprint {
        Footprint::of_stmt(self.program, stmt)
    }

    /// Removes unread definitions, and conditionals, matches and loops with empty bodies, unless
    /// they may fail at run time.
    pub fn remove_dead_code(&self, block: &mut Vec<Stmt>) {
        let mut kept = Vec::new();
        while let Some(mut stmt) = block.pop() {
            for inner in visit::blocks_mut(&mut stmt) {
                self.remove_dead_code(inner);
            }
            let is_idle = match &stmt.kind {
                StmtKind::Let(Pat::Local(local), _) => !visit::reads_local(&kept, *local),
                StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {
                    visit::blocks(&stmt).iter().all(|inner| inner.is_empty())
                }
                _ => false,
            };
            if !is_idle || self.program.summaries.stmt_may_fault(&stmt) {
                kept.push(stmt);
            }
        }
        block.extend(kept.into_iter().rev());
    }

    /// Tries to coalesce each definition in `block` once, starting with the last. Returns whether
    /// the block has changed.
    fn coalesce_block(&mut self, block: &mut Vec<Stmt>) -> bool {
        let mut has_changed = false;
        let mut rest = Vec::new();
        while let Some(mut stmt) = block.pop() {
            for inner in visit::blocks_mut(&mut stmt) {
                has_changed |= self.coalesce_block(inner);
            }
            match self.try_coalesce(&stmt, &rest) {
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

    /// Tries to coalesce the definition `stmt` with its uses in the following statements `rest`.
    /// Returns the statements that replace both.
    fn try_coalesce(&mut self, stmt: &Stmt, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let StmtKind::Let(pat, value) = &stmt.kind else { return None };
        let Some(uses) = self.coalescable_uses(pat, value, rest) else {
            return self.merge_components(pat, value, rest);
        };
        // If `rest` still reads the earlier version, writing later in the branches saves a copy of
        // that version. It repeats code, so it is otherwise the second choice.
        let is_earlier =
            |id: &LocalId| self.locals.get(id.index()).is_some_and(|it| it.ty.is_large_record());
        let is_needed = moves::free_locals(value)
            .into_iter()
            .filter(is_earlier)
            .any(|id| visit::reads_local(rest, id));
        let coalesced = if is_needed {
            self.try_sink_into_branches(stmt, rest)
                .or_else(|| self.try_merge_with_uses(&uses, value, rest))
        } else {
            self.try_merge_with_uses(&uses, value, rest)
                .or_else(|| self.try_sink_into_branches(stmt, rest))
        };
        coalesced
            .or_else(|| self.try_merge_after_reordering(&uses, stmt, value, rest))
            // The state of a step can still change in place if its instructions have to wait.
            .or_else(|| self.merge_components(pat, value, rest))
    }

    /// Moves the independent sends and writes that block the definition `stmt` before it, and then
    /// tries to merge it with its `uses`.
    fn try_merge_after_reordering(
        &mut self,
        uses: &Uses,
        stmt: &Stmt,
        value: &Expr,
        rest: &[Stmt],
    ) -> Option<Vec<Stmt>> {
        let mut stmts = [slice::from_ref(stmt), rest].concat();
        let mut at = 0;
        for last in 1..stmts.len() {
            at += usize::from(move_last_before_first(
                self.program,
                stmts.get_mut(at..=last)?,
                Footprint::depends_on,
            ));
        }
        let merged = self.try_merge_with_uses(uses, value, stmts.get(at + 1..)?)?;
        stmts.truncate(at);
        Some([stmts, merged].concat())
    }

    /// Returns which locals of `let pat = value` hold instructions, or a state that `rest` assigns
    /// to a place. Returns `None` if the definition is no candidate for coalescing.
    fn coalescable_uses(&self, pat: &Pat, value: &Expr, rest: &[Stmt]) -> Option<Uses> {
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
        let home = first_assigned_place(rest, state, &|place| {
            is_step || self.origins.may_be_version_of(value, place)
        })?;
        Some(Uses { stored: Some((state, home)), sent })
    }

    /// Tries to compute the components of `tuple` directly in the places to which `rest` assigns
    /// them. The locals for the other components are declared first, and initialised in the
    /// branches of `tuple`.
    fn merge_components(&mut self, pat: &Pat, tuple: &Expr, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let (Pat::Tuple(pats), Ty::Tuple(types)) = (pat, &tuple.ty) else { return None };
        let mut defined = Vec::new();
        visit::each_bound_local(pat, &mut |local| defined.push(local));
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
                    rest.insert(0, let_stmt(pat.clone(), home.clone()));
                    targets.push(home.clone());
                    continue;
                }
                (Pat::Local(local), None) => *local,
                (Pat::Wild | Pat::Tuple(_), None) => {
                    fresh_local(&mut self.locals, ANONYMOUS.into(), ty)
                }
            };
            let read = Expr::new(ExprKind::Local(local), ty.clone(), span);
            if let Pat::Tuple(_) = pat {
                rest.insert(0, let_stmt(pat.clone(), read.clone()));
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
        let expanded = self.expand_in_place(Destination::Components(&destinations), tuple)?;
        Some([declarations, expanded, rest].concat())
    }

    /// Finds the place whose next version `local` holds, removes the assignment of `local` to it
    /// from `rest`, and returns the place. `defined` lists the locals that are bound together with
    /// `local`.
    fn take_home(&self, local: LocalId, defined: &[LocalId], rest: &mut Vec<Stmt>) -> Option<Expr> {
        let home = first_assigned_place(rest, local, &|place| {
            self.origins.local_may_be_version_of(local, place)
        })?;
        *rest = self.without_assignment(rest.clone(), local, &home, defined)?;
        Some(home)
    }

    /// Returns `block` without the assignment `home := local`, if that is the first access to
    /// `home` on all paths. The keys in `home` must not depend on the locals `defined` or on locals
    /// that `block` binds.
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
        let changed = enclosing_container(expect_place(home));
        let mut unbound = defined.to_vec();
        locals::bound_in_block(&block, &mut |local| unbound.push(local));
        let lacks_key = moves::free_locals(home).iter().any(|local| unbound.contains(local));
        let is_first = !lacks_key
            && self.remove_first_on_each_path(&mut block, &|it| it.touches(&changed), &is_it);
        is_first.then_some(block)
    }

    /// Tries to move the definition `stmt` into the branches of `rest` that read it. The value must
    /// not be able to fail, and is duplicated into several branches only if it is a tuple or bag
    /// literal.
    fn try_sink_into_branches(&mut self, stmt: &Stmt, rest: &[Stmt]) -> Option<Vec<Stmt>> {
        let StmtKind::Let(Pat::Local(local), value) = &stmt.kind else { return None };
        let is_read = |block: &[Stmt]| visit::reads_local(block, *local);
        let first = rest.iter().position(|later| is_read(slice::from_ref(later)))?;
        let (before, [choice, after @ ..]) = rest.split_at(first) else { return None };
        let (StmtKind::If(tested, ..) | StmtKind::Case(tested, _)) = &choice.kind else {
            return None;
        };
        let readers = visit::blocks(choice).into_iter().filter(|branch| is_read(branch)).count();
        let is_literal = matches!(value.kind, ExprKind::Tuple(_) | ExprKind::Bag(_));
        let footprint = self.footprint_of(stmt);
        if is_read(after)
            || visit::any_subexpr(tested, &|kind| *kind == ExprKind::Local(*local))
            || self.program.summaries.may_fault(value)
            || (readers > 1 && (!is_literal || locals::binds_any_local(value)))
            || before.iter().any(|passed| self.footprint_of(passed).depends_on(&footprint))
        {
            return None;
        }
        let mut choice = choice.clone();
        for branch in visit::blocks_mut(&mut choice).into_iter().filter(|branch| is_read(branch)) {
            let name = local_name(&self.locals, *local);
            let copy = Binding::new(&mut self.locals, name, value.clone());
            self.origins.bind_pattern(&Pat::Local(copy.local), value);
            replace_variable_reads(branch, Root::Local(*local), &copy.read);
            branch.insert(0, copy.definition);
        }
        Some([before, &[choice], after].concat())
    }

    /// Tries to store or send `value` directly, and removes the later assignment or emission from
    /// `rest`. Returns the statements that replace the definition and `rest`.
    fn try_merge_with_uses(
        &mut self,
        uses: &Uses,
        value: &Expr,
        rest: &[Stmt],
    ) -> Option<Vec<Stmt>> {
        let mut rest = rest.to_vec();
        let mut to = Destination::Sent;
        if let Some(sent) = uses.sent {
            rest = self.without_emission(rest, sent)?;
        }
        if let Some((state, home)) = &uses.stored {
            rest = self.without_assignment(rest, *state, home, &[*state])?;
            rest.insert(0, let_stmt(Pat::Local(*state), home.clone()));
            to = if uses.sent.is_some() {
                Destination::Step(home)
            } else {
                Destination::Place(home)
            };
        }
        Some([self.expand_in_place(to, value)?, rest].concat())
    }

    /// Returns `block` without the emission of `bag`, if that is the first send on all paths and
    /// nothing else reads `bag`.
    pub fn without_emission(&self, mut block: Vec<Stmt>, bag: LocalId) -> Option<Vec<Stmt>> {
        let is_it =
            |stmt: &Stmt| as_emission(stmt).is_some_and(|it| it.kind == ExprKind::Local(bag));
        let is_first = self.remove_first_on_each_path(&mut block, &|it| it.sends, &is_it);
        (is_first && !visit::reads_local(&block, bag)).then_some(block)
    }

    /// Removes the first statement that `is_relevant` from each path through `block`. Returns
    /// whether each path has one and `is_expected` accepts it.
    fn remove_first_on_each_path(
        &self,
        block: &mut Vec<Stmt>,
        is_relevant: &dyn Fn(&Footprint) -> bool,
        is_expected: &dyn Fn(&Stmt) -> bool,
    ) -> bool {
        let mut stmts = block.iter_mut().enumerate();
        let Some((at, stmt)) = stmts.find(|(_, it)| is_relevant(&self.footprint_of(it))) else {
            return false;
        };
        if is_expected(stmt) {
            block.remove(at);
            return true;
        }
        matches!(stmt.kind, StmtKind::If(..) | StmtKind::Case(..))
            && visit::blocks_mut(stmt)
                .into_iter()
                .all(|it| self.remove_first_on_each_path(it, is_relevant, is_expected))
    }
}

/// Returns the first place to which `block` assigns `local`, among the places that `is_version_of`
/// accepts.
fn first_assigned_place(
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
