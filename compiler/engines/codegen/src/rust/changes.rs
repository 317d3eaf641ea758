//! Analyses the state changes of an action.
//!
//! Methods change the state in place, where the specification updates it. Later code may still read
//! the old value, which must then be saved, and a later fault must undo the change. This module
//! finds the old values that an action reads, and the variables that its caller has to restore.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Binary, Expr, ExprKind, LocalId, Pat, Stmt, StmtKind, Trigger, Unary, VarId, visit,
};

use super::exprs::signed;
use super::machine_context::MachineContext;
use super::order::Next;
use super::types;

/// Represents the `halted` flag among the machine's variables.
pub const HALTED: VarId = VarId(u32::MAX);

/// The state changes of an action that need special treatment.
#[derive(Debug, Default)]
pub struct Changes {
    /// The variables whose old value is read after they may have changed.
    pub old: BTreeSet<VarId>,
    /// The locals that hold a component of a variable and are generated as that component.
    pub parts: BTreeMap<LocalId, (VarId, usize)>,
    /// The locals that a match on a variable binds, and that are read while or after the variable
    /// changes. They cannot be references into it.
    pub copied: BTreeSet<LocalId>,
    /// The variables that may have changed when a fault occurs.
    pub torn: BTreeSet<VarId>,
    /// Pairs of location groups: a change happens only at locations of the first group, and a later
    /// fault only at locations of the second. A rollback is needed only at a location that is in
    /// both groups of a pair. If there are no pairs, nothing is known.
    pub apart: Vec<(Expr, Expr)>,
}

impl Changes {
    /// Analyses an action of a machine.
    pub fn of(own: MachineContext<'_>, action: &Action) -> Self {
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
                for (index, (pat, ty)) in pats.iter().zip(types::parts(ty)).enumerate() {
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
        walk.block(&action.body, &mut done);
        // Values that are read *after* the event no longer change.
        let late = &walk.late - &after;
        let held = held(&action.body);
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

fn held(body: &[Stmt]) -> Held {
    let mut held = Held::default();
    visit::each_expr(body, &mut |part| {
        if let ExprKind::Lambda(_, inner) = &part.kind {
            visit::each(inner, &mut |part| match part.kind {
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

struct Walk<'a> {
    own: MachineContext<'a>,
    trigger: Trigger,
    /// The locals for components that are read after the components may have changed.
    late: BTreeSet<LocalId>,
    /// The locals that matches on variables bind, with these variables.
    matched: BTreeMap<LocalId, VarId>,
    changes: Changes,
    /// The condition on the location under which the current block runs.
    place: Option<Expr>,
    /// For each variable, the conditions on the location under which it changes.
    places: BTreeMap<VarId, Vec<Option<Expr>>>,
    /// Whether a change and a later fault can happen at the same location.
    together: bool,
}

/// Whether a condition tests if the machine's location is in a group.
fn is_placement(condition: &Expr) -> bool {
    matches!(&condition.kind, ExprKind::Binary(Binary::Contains, group, loc)
        if matches!((&group.kind, &loc.kind), (ExprKind::Param(_), ExprKind::SelfLoc)))
}

impl Walk<'_> {
    /// Analyses a block. `done` are the variables that may have changed.
    fn block(&mut self, block: &[Stmt], done: &mut BTreeSet<VarId>) {
        for next in self.own.in_order(block, self.trigger) {
            let stmt = match next {
                Next::Do(stmt) => stmt,
                Next::Ahead(_) => {
                    self.tear(done);
                    continue;
                }
                Next::Append => continue,
            };
            visit::exprs(stmt).into_iter().for_each(|expr| self.expr(expr, done));
            let mut messages = self.own.messages_at(self.trigger).into_iter();
            if messages.any(|message| self.own.faults_by_itself(stmt, message)) {
                self.tear(done);
            }
            self.note_matched(stmt);
            match &stmt.kind {
                StmtKind::Set(id, value) => {
                    self.change(*id, done);
                    self.note_copied(value, done);
                }
                StmtKind::Stop => self.change(HALTED, done),
                StmtKind::If(condition, yes, no) if is_placement(condition) && no.is_empty() => {
                    let outer = self.place.replace(condition.clone());
                    self.block(yes, done);
                    self.place = outer;
                }
                _ => {
                    let before = done.clone();
                    for block in visit::blocks(stmt) {
                        let mut inside = before.clone();
                        self.block(block, &mut inside);
                        done.extend(inside);
                    }
                }
            }
        }
    }

    /// Records the locals that a statement binds, if it is a match on a variable or a part of one.
    fn note_matched(&mut self, stmt: &Stmt) {
        if let StmtKind::Case(value, _) = &stmt.kind
            && let Some(var) = self.owner(value)
        {
            for pat in visit::stmt_patterns(stmt) {
                visit::bound(pat, &mut |local| self.matched.extend([(local, var)]));
            }
        }
    }

    /// The variable that contains the value of an expression, if the value may be read in place.
    fn owner(&self, value: &Expr) -> Option<VarId> {
        match &value.kind {
            ExprKind::When(id) => Some(*id),
            ExprKind::Local(local) => {
                let part = self.changes.parts.get(local).map(|(id, _)| id);
                part.or_else(|| self.matched.get(local)).copied()
            }
            ExprKind::Unary(Unary::Field(_), record) => self.owner(record),
            _ => self.owner(signed(value)?),
        }
    }

    /// Records the locals of matches that an expression reads, if their variables have changed.
    fn note_copied(&mut self, expr: &Expr, done: &BTreeSet<VarId>) {
        visit::each(expr, &mut |part| {
            if let ExprKind::Local(local) = part.kind
                && !types::is_copy(&part.ty)
                && self.matched.get(&local).is_some_and(|var| done.contains(var))
            {
                self.changes.copied.insert(local);
            }
        });
    }

    fn change(&mut self, id: VarId, done: &mut BTreeSet<VarId>) {
        done.insert(id);
        self.places.entry(id).or_default().push(self.place.clone());
    }

    /// Records that a fault may occur after these variables have changed.
    fn tear(&mut self, done: &BTreeSet<VarId>) {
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

    fn expr(&mut self, expr: &Expr, done: &BTreeSet<VarId>) {
        if done.is_empty() {
            return;
        }
        if self.own.context.facts.may_fault(expr) {
            self.tear(done);
        }
        self.note_copied(expr, done);
        visit::each(expr, &mut |part| match part.kind {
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
