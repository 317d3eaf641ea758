//! Analyses the state changes of an action.
//!
//! Methods change the state in place, at the point where the specification updates it. Later code
//! may still read the old value, which must then be saved, and a later run-time error must undo the
//! change. This module finds the old values that an action reads, and the variables that its caller
//! has to restore.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Binary, Expr, ExprKind, LocalId, Pat, Stmt, StmtKind, Trigger, Unary, VarId, visit,
};

use crate::rust::expressions::signed_operand;
use crate::rust::machine_context::MachineContext;
use crate::rust::order::Next;
use crate::rust::types;

/// Represents the `halted` flag among the machine's variables.
pub const HALTED: VarId = VarId(u32::MAX);

/// The state changes of an action that need special treatment.
#[derive(Debug, Default)]
pub struct Changes {
    /// The variables whose old value is read after they may have changed.
    pub old: BTreeSet<VarId>,
    /// The locals that hold a component of a state variable. The code reads the component directly
    /// instead of defining such a local.
    pub parts: BTreeMap<LocalId, (VarId, usize)>,
    /// The locals that are bound by matching on a state variable, and read while or after that
    /// variable changes. They must be copies rather than references.
    pub copied: BTreeSet<LocalId>,
    /// The variables that may already have changed when a run-time error occurs.
    pub torn: BTreeSet<VarId>,
    /// Pairs of location groups: a change happens only at locations of the first group, and a later
    /// run-time error only at locations of the second. A rollback is needed only at a location that
    /// is in both groups of a pair. If there are no pairs, it may be needed anywhere.
    pub apart: Vec<(Expr, Expr)>,
}

impl Changes {
    /// Analyses how `action` changes the state of the machine `own`.
    pub fn of_action(own: MachineContext<'_>, action: &Action) -> Self {
        let mut walk = Walk {
            own,
            trigger: action.trigger,
            late: BTreeSet::new(),
            matched: BTreeMap::new(),
            changes: Self::default(),
            place: None,
            places: BTreeMap::new(),
            together: false,
        };
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Let(Pat::Tuple(pats), Expr { kind, ty, .. }) = &stmt.kind
                && let ExprKind::When(id) | ExprKind::After(id) = kind
                && own.has_struct(*id)
            {
                let after = matches!(kind, ExprKind::After(_));
                for (index, (pat, ty)) in pats.iter().zip(types::bindable_parts(ty)).enumerate() {
                    if let Pat::Local(local) = pat
                        && !types::is_copy(ty)
                    {
                        walk.changes.parts.insert(*local, (*id, index));
                        if after {
                            walk.late.insert(*local);
                        }
                    }
                }
            }
        });
        let after = std::mem::take(&mut walk.late);
        let mut done = BTreeSet::new();
        walk.visit_block(&action.body, &mut done);
        // Values that are read *after* the event no longer change.
        let late = &walk.late - &after;
        let held = captured_by_lambdas(&action.body);
        walk.changes.parts.retain(|local, _| !late.contains(local) && !held.locals.contains(local));
        walk.changes.old.extend(held.vars.intersection(&done));
        if walk.together {
            walk.changes.apart.clear();
        }
        walk.changes
    }
}

/// Variables and locals that function values capture, and may read at any time.
#[derive(Default)]
struct Held {
    vars: BTreeSet<VarId>,
    locals: BTreeSet<LocalId>,
}

/// Collects the state variables and locals that the function values in `body` read.
fn captured_by_lambdas(body: &[Stmt]) -> Held {
    let mut held = Held::default();
    visit::each_expr(body, &mut |part| {
        if let ExprKind::Lambda(_, inner) = &part.kind {
            visit::each_subexpr(inner, &mut |part| match part.kind {
                ExprKind::When(id) => {
                    held.vars.insert(id);
                }
                ExprKind::Local(id) | ExprKind::Lazy(id) => {
                    held.locals.insert(id);
                }
                _ => {}
            });
        }
    });
    held
}

/// The state of the traversal that computes the `Changes` of an action.
struct Walk<'a> {
    own: MachineContext<'a>,
    trigger: Trigger,
    /// The locals that hold a component of a variable, and are read after that variable may have
    /// changed.
    late: BTreeSet<LocalId>,
    /// Maps each local that is bound by matching on a state variable to that variable.
    matched: BTreeMap<LocalId, VarId>,
    changes: Changes,
    /// The condition on the location under which the current block runs.
    place: Option<Expr>,
    /// For each variable, the conditions on the location under which it changes.
    places: BTreeMap<VarId, Vec<Option<Expr>>>,
    /// Whether a change and a later run-time error can happen at the same location.
    together: bool,
}

/// Whether a condition tests if the machine's location is in a group.
fn is_placement(condition: &Expr) -> bool {
    matches!(&condition.kind, ExprKind::Binary(Binary::Contains, group, loc)
        if matches!((&group.kind, &loc.kind), (ExprKind::Param(_), ExprKind::SelfLoc)))
}

impl Walk<'_> {
    /// Analyses `block` in execution order. `done` contains the variables that may have changed so
    /// far, and is updated.
    fn visit_block(&mut self, block: &[Stmt], done: &mut BTreeSet<VarId>) {
        for next in self.own.execution_order(block, self.trigger) {
            let stmt = match next {
                Next::Do(stmt) => stmt,
                Next::Ahead(_) => {
                    self.record_possible_fault(done);
                    continue;
                }
                Next::Append => continue,
            };
            for expr in visit::exprs(stmt) {
                self.visit_expr(expr, done);
            }
            let mut messages = self.own.messages_handled_by(self.trigger).into_iter();
            if messages.any(|message| self.own.faults_by_itself(stmt, message)) {
                self.record_possible_fault(done);
            }
            self.record_matched_locals(stmt);
            match &stmt.kind {
                StmtKind::Set(id, value) => {
                    self.record_change(*id, done);
                    self.record_copied_locals(value, done);
                }
                StmtKind::Stop => self.record_change(HALTED, done),
                StmtKind::If(condition, yes, no) if is_placement(condition) && no.is_empty() => {
                    let outer = self.place.replace(condition.clone());
                    self.visit_block(yes, done);
                    self.place = outer;
                }
                _ => {
                    let before = done.clone();
                    for block in visit::blocks(stmt) {
                        let mut inside = before.clone();
                        self.visit_block(block, &mut inside);
                        done.extend(inside);
                    }
                }
            }
        }
    }

    /// If `stmt` matches on a state variable or on a part of it, records the locals that its
    /// patterns bind.
    fn record_matched_locals(&mut self, stmt: &Stmt) {
        if let StmtKind::Case(value, _) = &stmt.kind
            && let Some(var) = self.containing_variable(value)
        {
            for pat in visit::stmt_patterns(stmt) {
                visit::each_bound_local(pat, &mut |local| self.matched.extend([(local, var)]));
            }
        }
    }

    /// Returns the state variable that contains `value`, if `value` may be read in place from that
    /// variable.
    fn containing_variable(&self, value: &Expr) -> Option<VarId> {
        match &value.kind {
            ExprKind::When(id) => Some(*id),
            ExprKind::Local(local) => {
                let part = self.changes.parts.get(local).map(|(id, _)| id);
                part.or_else(|| self.matched.get(local)).copied()
            }
            ExprKind::Unary(Unary::Field(_), record) => self.containing_variable(record),
            _ => self.containing_variable(signed_operand(value)?),
        }
    }

    /// Marks a local that `expr` reads as needing a copy, if it was bound by matching on one of the
    /// changed variables `done`.
    fn record_copied_locals(&mut self, expr: &Expr, done: &BTreeSet<VarId>) {
        visit::each_subexpr(expr, &mut |part| {
            if let ExprKind::Local(local) = part.kind
                && !types::is_copy(&part.ty)
                && self.matched.get(&local).is_some_and(|var| done.contains(var))
            {
                self.changes.copied.insert(local);
            }
        });
    }

    /// Adds the variable `id` to `done`, and records the condition on the location under which it
    /// changes.
    fn record_change(&mut self, id: VarId, done: &mut BTreeSet<VarId>) {
        done.insert(id);
        self.places.entry(id).or_default().push(self.place.clone());
    }

    /// Records that a run-time error may occur after the variables in `done` have changed.
    fn record_possible_fault(&mut self, done: &BTreeSet<VarId>) {
        self.changes.torn.extend(done);
        for changed in done.iter().filter_map(|id| self.places.get(id)).flatten() {
            match (changed, &self.place) {
                (Some(changed), Some(here)) if !changed.is_same(here) => {
                    let known = &mut self.changes.apart;
                    if !known.iter().any(|(a, b)| a.is_same(changed) && b.is_same(here)) {
                        known.push((changed.clone(), here.clone()));
                    }
                }
                _ => self.together = true,
            }
        }
    }

    /// Records the old values that `expr` reads, and whether it may fail, after the variables in
    /// `done` have changed.
    fn visit_expr(&mut self, expr: &Expr, done: &BTreeSet<VarId>) {
        if done.is_empty() {
            return;
        }
        if self.own.context.facts.may_fault(expr) {
            self.record_possible_fault(done);
        }
        self.record_copied_locals(expr, done);
        visit::each_subexpr(expr, &mut |part| match part.kind {
            ExprKind::When(id) if done.contains(&id) => {
                self.changes.old.insert(id);
            }
            ExprKind::Local(local) => {
                if let Some((id, _)) = self.changes.parts.get(&local)
                    && done.contains(id)
                {
                    self.late.insert(local);
                }
            }
            _ => {}
        });
    }
}
