//! Determines which parts of a machine concern which locations.
//!
//! All locations of a specification run the same machine. `A @ {x} || B @ {y}` becomes conditions
//! on the location in its actions. So code that is unreachable under the known conditions does not
//! concern a location.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Expr, ExprKind, GroupId, Machine, MachineId, Pat, Stmt, StmtKind, Unary, VarId, visit,
};

/// A function that returns the truth value of a condition, if it is known.
pub type Known<'k> = dyn Fn(&Expr) -> Option<bool> + 'k;

/// The possible effects of an action under known conditions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Reach {
    /// The changed variables.
    pub changes: BTreeSet<VarId>,
    /// The spawned machines, with their groups.
    pub spawns: BTreeSet<(GroupId, MachineId)>,
}

/// Returns the variables that `action` may change and the machines that it may spawn, given the
/// `known` conditions.
pub fn possible_effects(action: &Action, known: &Known<'_>) -> Reach {
    let mut reach = Reach::default();
    collect_effects(&action.body, known, &mut reach);
    reach
}

/// Adds the effects of `stmts` to `reach`, and skips the branches that the `known` conditions rule
/// out.
fn collect_effects(stmts: &[Stmt], known: &Known<'_>, reach: &mut Reach) {
    for stmt in stmts {
        match &stmt.kind {
            StmtKind::If(condition, yes, no) => {
                let holds = evaluate_condition(condition, known);
                if holds != Some(false) {
                    collect_effects(yes, known, reach);
                }
                if holds != Some(true) {
                    collect_effects(no, known, reach);
                }
            }
            StmtKind::Set(id, _) => drop(reach.changes.insert(*id)),
            StmtKind::Spawn { group, machine, .. } => {
                reach.spawns.insert((*group, *machine));
            }
            StmtKind::Send { .. } | StmtKind::Perform(_) | StmtKind::Yield(_) | StmtKind::Stop => {}
            StmtKind::Let(..) | StmtKind::Case(..) | StmtKind::For(..) | StmtKind::Step { .. } => {
                for inner in visit::blocks(stmt) {
                    collect_effects(inner, known, reach);
                }
            }
            StmtKind::InPlace(change) => change.panic_unexpected(),
        }
    }
}

/// Returns the truth value of `condition`, if the `known` conditions determine it.
pub fn evaluate_condition(condition: &Expr, known: &Known<'_>) -> Option<bool> {
    if let Some(truth) = known(condition) {
        return Some(truth);
    }
    match &condition.kind {
        ExprKind::Bool(truth) => Some(*truth),
        ExprKind::Unary(Unary::Not, inner) => evaluate_condition(inner, known).map(|truth| !truth),
        ExprKind::And(a, b) => match (evaluate_condition(a, known), evaluate_condition(b, known)) {
            (Some(false), _) | (_, Some(false)) => Some(false),
            (Some(true), other) | (other, Some(true)) => other,
            _ => None,
        },
        ExprKind::Or(a, b) => match (evaluate_condition(a, known), evaluate_condition(b, known)) {
            (Some(true), _) | (_, Some(true)) => Some(true),
            (Some(false), other) | (other, Some(false)) => other,
            _ => None,
        },
        _ => None,
    }
}

/// Returns the operands of the possibly nested disjunction `condition`, without duplicates.
pub fn disjuncts(condition: &Expr) -> Vec<&Expr> {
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
    /// The offset of the local indices in these values, which keeps them apart from the locals of
    /// every action.
    pub behind: usize,
}

impl Constants {
    /// Finds the constant variables of a machine.
    pub fn of_machine(machine: &Machine) -> Self {
        let behind = machine.actions.iter().map(|action| action.locals.len()).max().unwrap_or(0);
        let init = |id: &VarId| {
            let init = machine.vars.get(id.index())?.init.clone()?;
            Some((*id, shift_locals(init, behind as u32)))
        };
        let frames = evc_ir::frames::frame_conditions(machine);
        let never = frames.affects.iter().filter(|(_, triggers)| triggers.is_empty());
        Self { values: never.filter_map(|(id, _)| init(id)).collect(), behind }
    }

    /// Whether a variable is constant.
    pub fn contains(&self, id: VarId) -> bool {
        self.values.contains_key(&id)
    }

    /// Returns `expr` with each constant variable replaced by its value.
    pub fn inline_into(&self, expr: &Expr) -> Expr {
        let mut expr = expr.clone();
        visit::each_subexpr_mut(&mut expr, &mut |part| {
            while let ExprKind::When(id) = &part.kind
                && let Some(value) = self.values.get(id)
            {
                *part = value.clone();
            }
        });
        expr
    }
}

/// Returns `expr` with `by` added to the index of every local.
pub fn shift_locals(mut expr: Expr, by: u32) -> Expr {
    fn shift_pattern(pat: &mut Pat, by: u32) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => id.0 += by,
            Pat::Tuple(parts) => {
                for part in parts.iter_mut() {
                    shift_pattern(part, by);
                }
            }
        }
    }
    visit::each_subexpr_mut(&mut expr, &mut |part| {
        for pat in visit::patterns_mut(part) {
            shift_pattern(pat, by);
        }
        if let ExprKind::Local(id) | ExprKind::Lazy(id) = &mut part.kind {
            id.0 += by;
        }
    });
    expr
}
