//! Determines which parts of a machine concern which locations.
//!
//! All locations of a specification run the same machine. `A @ {x} || B @ {y}` becomes conditions
//! on the location in its actions. So code that is unreachable under the known conditions does not
//! concern a location.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Expr, ExprKind, GroupId, Machine, MachineId, Pat, Stmt, StmtKind, Unary, VarId, visit,
};

/// The known values of conditions.
pub type Known<'k> = dyn Fn(&Expr) -> Option<bool> + 'k;

/// The possible effects of an action under known conditions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reach {
    /// The changed variables.
    pub changes: BTreeSet<VarId>,
    /// The spawned machines, with their groups.
    pub spawns: BTreeSet<(GroupId, MachineId)>,
}

/// Computes the possible effects of an action.
pub fn reach(action: &Action, known: &Known<'_>) -> Reach {
    let mut reach = Reach::default();
    block(&action.body, known, &mut reach);
    reach
}

fn block(stmts: &[Stmt], known: &Known<'_>, reach: &mut Reach) {
    for stmt in stmts {
        match &stmt.kind {
            StmtKind::If(condition, yes, no) => {
                let holds = holds(condition, known);
                if holds != Some(false) {
                    block(yes, known, reach);
                }
                if holds != Some(true) {
                    block(no, known, reach);
                }
            }
            StmtKind::Set(id, _) => drop(reach.changes.insert(*id)),
            StmtKind::Spawn { group, machine, .. } => {
                reach.spawns.insert((*group, *machine));
            }
            StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Yield(_) | StmtKind::Stop => {}
            StmtKind::Let(..) | StmtKind::Case(..) | StmtKind::For(..) | StmtKind::Step { .. } => {
                visit::blocks(stmt).into_iter().for_each(|inner| block(inner, known, reach));
            }
            StmtKind::InPlace(change) => change.unexpected(),
        }
    }
}

/// The value of a condition, if the known conditions determine it.
pub fn holds(condition: &Expr, known: &Known<'_>) -> Option<bool> {
    if let Some(truth) = known(condition) {
        return Some(truth);
    }
    match &condition.kind {
        ExprKind::Bool(truth) => Some(*truth),
        ExprKind::Unary(Unary::Not, inner) => holds(inner, known).map(|truth| !truth),
        ExprKind::And(a, b) => match (holds(a, known), holds(b, known)) {
            (Some(false), _) | (_, Some(false)) => Some(false),
            (Some(true), other) | (other, Some(true)) => other,
            _ => None,
        },
        ExprKind::Or(a, b) => match (holds(a, known), holds(b, known)) {
            (Some(true), _) | (_, Some(true)) => Some(true),
            (Some(false), other) | (other, Some(false)) => other,
            _ => None,
        },
        _ => None,
    }
}

/// The operands of a disjunction, without duplicates.
pub fn alternatives(condition: &Expr) -> Vec<&Expr> {
    let mut found: Vec<&Expr> = Vec::new();
    let mut left = vec![condition];
    while let Some(expr) = left.pop() {
        if let ExprKind::Or(a, b) = &expr.kind {
            left.extend([&**b, &**a]);
        } else if !found.iter().any(|known| known.is_same(expr)) {
            found.push(expr);
        }
    }
    found
}

/// The values of the variables that no action changes.
pub struct Constants {
    values: BTreeMap<VarId, Expr>,
    /// The first index of the locals in these values. It is above the locals of every action.
    pub behind: usize,
}

impl Constants {
    /// Finds the constant variables of a machine.
    pub fn of(machine: &Machine) -> Self {
        let behind = machine.actions.iter().map(|action| action.locals.len()).max().unwrap_or(0);
        let init = |id: &VarId| {
            let init = machine.vars.get(id.index())?.init.clone()?;
            Some((*id, shifted(init, behind as u32)))
        };
        let frames = evc_ir::frames::frames(machine);
        let never = frames.affects.iter().filter(|(_, triggers)| triggers.is_empty());
        Self { values: never.filter_map(|(id, _)| init(id)).collect(), behind }
    }

    /// Whether a variable is constant.
    pub fn contains(&self, id: VarId) -> bool {
        self.values.contains_key(&id)
    }

    /// Replaces constant variables in an expression by their values.
    pub fn inlined(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        visit::each_mut(&mut expr, &mut |part| {
            while let ExprKind::When(id) = &part.kind
                && let Some(value) = self.values.get(id)
            {
                *part = value.clone();
            }
        });
        expr
    }
}

/// Adds an offset to the indices of all locals in an expression.
pub fn shifted(mut expr: Expr, by: u32) -> Expr {
    fn shift(pat: &mut Pat, by: u32) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => id.0 += by,
            Pat::Tuple(parts) => parts.iter_mut().for_each(|part| shift(part, by)),
        }
    }
    visit::each_mut(&mut expr, &mut |part| {
        visit::patterns_mut(part).into_iter().for_each(|pat| shift(pat, by));
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = &mut part.kind {
            id.0 += by;
        }
    });
    expr
}
