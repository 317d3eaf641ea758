//! Moves expressions that may fail at run time before the first state change.
//!
//! A run-time error rolls the event back, so an engine must keep the old state if something may
//! fail after a change. An expression that is certainly evaluated can be evaluated earlier: this
//! pass moves it before the first change in its block, and before other machines are stepped.
//!
//! *After this* no expression that may fail and is certainly evaluated comes after a change in its
//! block, unless it depends on this change.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use super::ANONYMOUS;
use crate::expr::{Expr, ExprKind, Pat};
use crate::hazards::Hazards;
use crate::moves::free_locals;
use crate::ranges::Ranges;
use crate::summaries::Summaries;
use crate::system::{Action, FunctionId, Local, LocalId, Machine, Stmt, StmtKind, System, VarId};
use crate::{locals, visit};

/// Moves the expressions that may fail at run time before the first state change of their block, in
/// all actions of `system`.
pub fn hoist_all_faults(system: &mut System) {
    hoist_in_system(system, None);
}

/// Moves expressions that may fail before the first state change, like [`hoist_all_faults`], but
/// leaves an expression where the specification has it if a rollback is needed anyway.
pub fn hoist_last_faults(system: &mut System) {
    hoist_in_system(system, Some(&Hazards::analyse(system)));
}

/// Hoists the expressions that may fail in all actions. With `hazards`, an expression of the
/// installed machine stays if a later failure cannot move.
fn hoist_in_system(system: &mut System, hazards: Option<&Hazards>) {
    let ranges = Ranges::analyse(system);
    let summaries =
        hazards.map(|_| Summaries::with_ranges(&system.functions, Ranges::analyse(system)));
    let summaries = summaries.as_ref();
    let mut moved = Vec::new();
    for (index, machine) in system.machines.iter().enumerate() {
        // Only the installed machine has an undo log.
        let hazards = if index == system.root.index() { hazards } else { None };
        let actions = machine.actions.iter().map(|action| {
            let mut hoisting = Hoisting {
                ranges: &ranges,
                summaries,
                hazards,
                machine,
                locals: action.locals.clone(),
            };
            let body = hoisting.hoist_in_block(&action.body);
            (body, hoisting.locals)
        });
        moved.push(actions.collect::<Vec<_>>());
    }
    for (machine, actions) in system.machines.iter_mut().zip(moved) {
        for (action, (body, locals)) in machine.actions.iter_mut().zip(actions) {
            *action = Action { body, locals, ..action.clone() };
        }
    }
}

struct Hoisting<'a> {
    ranges: &'a Ranges,
    /// Says which functions may fail at run time. If it is `None`, all calls are hoisted.
    summaries: Option<&'a Summaries>,
    /// The statements that may fail at run time. If given, only the expressions after the last
    /// failure that cannot move are hoisted.
    hazards: Option<&'a Hazards>,
    machine: &'a Machine,
    locals: Vec<Local>,
}

impl Hoisting<'_> {
    /// Returns `block` with the expressions that may fail bound to locals before its first state
    /// change.
    fn hoist_in_block(&mut self, block: &[Stmt]) -> Vec<Stmt> {
        let inner = block.iter().map(|stmt| {
            let mut changed = stmt.clone();
            let blocks = visit::blocks_mut(&mut changed).into_iter().zip(visit::blocks(stmt));
            for (changed, inner) in blocks {
                *changed = self.hoist_in_block(inner);
            }
            changed
        });
        let mut made: Vec<Stmt> = inner.collect();
        let Some(first) = block.iter().position(changes_state) else { return made };
        let mut bound = BTreeSet::new();
        let rest = block.get(first..).unwrap_or_default();
        locals::bound_in_block(rest, &mut |id| {
            bound.insert(id);
        });
        let mut found: Vec<(SmolStr, Expr)> = Vec::new();
        let mut under_conditions = Vec::new();
        let staying = rest.iter().rposition(|stmt| self.has_unmovable_fault(stmt)).unwrap_or(0) + 1;
        for (stmt, made) in rest.iter().zip(made.iter_mut().skip(first)).skip(staying) {
            let invokes = |value: &Expr| {
                visit::any_subexpr(
                    value,
                    &|kind| matches!(kind, ExprKind::Invoke(id, _) if self.may_fault(*id)),
                )
            };
            if let StmtKind::Set(_, Expr { kind: ExprKind::Tuple(parts), .. }) = &stmt.kind
                && parts.iter().any(|part| !invokes(part))
            {
                // Hoist the components separately, so that those that call no function can still be
                // changed in place.
                for part in parts {
                    if invokes(part) && is_movable(part, &bound) {
                        found.push((ANONYMOUS.into(), part.clone()))
                    } else {
                        self.collect_hoistable_parts(part, &bound, &mut found)
                    }
                }
                continue;
            }
            if let Some(components) = self.conditional_faulting_parts(block, stmt, &bound) {
                let defined = components.into_iter().map(|(part, definition)| {
                    self.extract_into_local(
                        ANONYMOUS,
                        &part,
                        &definition,
                        std::slice::from_mut(made),
                    )
                });
                under_conditions.extend(defined);
                continue;
            }
            // If a function that may fail computes the new state, the whole value is hoisted.
            if let Some((var, value)) = as_single_update(self.machine, stmt)
                && invokes(&value)
                && is_movable(&value, &bound)
            {
                made.kind = StmtKind::Set(var, value.clone());
                found.push((self.machine[var].name.clone(), value));
                continue;
            }
            let exprs = visit::exprs(stmt).into_iter();
            for expr in exprs {
                self.collect_hoistable_parts(expr, &bound, &mut found);
            }
        }
        for (name, value) in found {
            let behind = made.get_mut(first..).unwrap_or_default();
            let definition = self.extract_into_local(&name, &value, &value, behind);
            made.insert(first, definition);
        }
        made.splice(first..first, under_conditions);
        made
    }

    /// Returns whether the nested blocks of `stmt` are known to contain a possible run-time error
    /// that cannot be hoisted out of them.
    fn has_unmovable_fault(&self, stmt: &Stmt) -> bool {
        let Some(hazards) = self.hazards else { return false };
        let mut found = false;
        for inner in visit::blocks(stmt) {
            visit::each_stmt(inner, &mut |stmt| found |= hazards.may_fault(stmt));
        }
        found && as_single_update(self.machine, stmt).is_none()
    }

    /// Returns whether a call of the function `id` may fail. Without summaries, every call may.
    fn may_fault(&self, id: FunctionId) -> bool {
        self.summaries.is_none_or(|summaries| summaries.function_may_fault(id))
    }

    /// Replaces each occurrence of `of` in `stmts` by a new local called `name`, and returns the
    /// statement that defines this local as `value`.
    fn extract_into_local(
        &mut self,
        name: &str,
        of: &Expr,
        value: &Expr,
        stmts: &mut [Stmt],
    ) -> Stmt {
        // Copy with fresh locals, because the original remains in the code if an earlier definition
        // has replaced a part of it.
        let value = locals::copy_expr(value, &mut self.locals);
        let id = LocalId(self.locals.len() as u32);
        let span = of.span;
        self.locals.push(Local { name: name.into(), ty: of.ty.clone() });
        for stmt in stmts {
            visit::each_in_stmt_mut(stmt, &mut |part| {
                if part.is_same(of) {
                    part.kind = ExprKind::Local(id);
                }
            });
        }
        Stmt { kind: StmtKind::Let(Pat::Local(id), value), span }
    }

    /// If `stmt` is `if c { X := (…) }` and some components can change in place, returns the other
    /// components, which may fail. Each is paired with `if c then new else old`, which can be
    /// evaluated before the statement.
    fn conditional_faulting_parts(
        &self,
        block: &[Stmt],
        stmt: &Stmt,
        bound: &BTreeSet<LocalId>,
    ) -> Option<Vec<(Expr, Expr)>> {
        let StmtKind::If(condition, yes, no) = &stmt.kind else { return None };
        let [Stmt { kind: StmtKind::Set(var, value), .. }] = &yes[..] else { return None };
        let ExprKind::Tuple(parts) = &value.kind else { return None };
        let faults = |value: &Expr| {
            let mut found = false;
            visit::each_subexpr(value, &mut |part| found |= self.faults_by_itself(part));
            found
        };
        if !no.is_empty() || faults(condition) || !is_movable(condition, bound) {
            return None;
        }
        let old = block.iter().find_map(|stmt| match &stmt.kind {
            StmtKind::Let(Pat::Tuple(pats), Expr { kind: ExprKind::When(other), .. }) => {
                (other == var).then_some(pats)
            }
            _ => None,
        })?;
        let mut components = Vec::new();
        let mut in_place = false;
        for (part, pat) in parts.iter().zip(old) {
            if !faults(part) {
                in_place = true;
                continue;
            }
            let Pat::Local(old) = pat else { return None };
            if bound.contains(old) || !is_movable(part, bound) {
                return None;
            }
            let old = Expr::new(ExprKind::Local(*old), part.ty.clone(), part.span);
            let kind = ExprKind::If(condition.clone().into(), part.clone().into(), old.into());
            components.push((part.clone(), Expr::new(kind, part.ty.clone(), part.span)));
        }
        (in_place && !components.is_empty()).then_some(components)
    }

    /// Adds to `found` the parts of `expr` that are certainly evaluated, may fail themselves, and
    /// neither read `bound` locals nor depend on state changes.
    fn collect_hoistable_parts(
        &self,
        expr: &Expr,
        bound: &BTreeSet<LocalId>,
        found: &mut Vec<(SmolStr, Expr)>,
    ) {
        if self.faults_by_itself(expr) && is_movable(expr, bound) {
            if !found.iter().any(|(_, known)| known.is_same(expr)) {
                found.push((ANONYMOUS.into(), expr.clone()));
            }
            return;
        }
        let parts = visit::always_evaluated_parts(expr).into_iter();
        for part in parts {
            self.collect_hoistable_parts(part, bound, found);
        }
    }

    /// Returns whether the outermost operation of `expr` may fail at run time, ignoring its
    /// operands.
    fn faults_by_itself(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Binary(op, ..) => op.may_fault() && !self.ranges.always_fits(expr),
            ExprKind::Unary(op, _) => {
                *op == crate::expr::Unary::Negate && !self.ranges.always_fits(expr)
            }
            ExprKind::Invoke(id, _) => self.may_fault(*id),
            ExprKind::Call(..) => true,
            _ => false,
        }
    }
}

/// Returns whether `expr` can be evaluated before all state changes and reads no `bound` local.
fn is_movable(expr: &Expr, bound: &BTreeSet<LocalId>) -> bool {
    let changes = |kind: &ExprKind| matches!(kind, ExprKind::After(_) | ExprKind::Childless(_));
    free_locals(expr).is_disjoint(bound) && !visit::any_subexpr(expr, &changes)
}

/// If `stmt` only updates one variable, possibly under conditions, returns that variable and its
/// new value. For example, `if c { X := a }` gives `X` and `if c then a else X`.
fn as_single_update(machine: &Machine, stmt: &Stmt) -> Option<(VarId, Expr)> {
    let inner = |block: &[Stmt]| match block {
        [only] => as_single_update(machine, only),
        _ => None,
    };
    match &stmt.kind {
        StmtKind::Set(var, value) => Some((*var, value.clone())),
        StmtKind::If(condition, yes, no) => {
            let (var, yes) = inner(yes)?;
            let no = if no.is_empty() {
                Expr::new(ExprKind::When(var), machine[var].ty.clone(), stmt.span)
            } else {
                inner(no).filter(|(other, _)| *other == var)?.1
            };
            let ty = yes.ty.clone();
            let condition = condition.clone().into();
            let kind = ExprKind::If(condition, yes.into(), no.into());
            Some((var, Expr::new(kind, ty, stmt.span)))
        }
        _ => None,
    }
}

/// Returns whether `stmt` or a nested statement changes something that a run-time error would have
/// to undo.
fn changes_state(stmt: &Stmt) -> bool {
    let mut found = false;
    visit::each_stmt(std::slice::from_ref(stmt), &mut |stmt| {
        found |= matches!(stmt.kind, StmtKind::Set(..) | StmtKind::Stop | StmtKind::Step { .. });
    });
    found
}
