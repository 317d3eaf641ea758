//! Values that a machine computes when it is created, and the conditions under which it does.
//!
//! A value that may fail at run time is computed only where its class is selected, by a conditional
//! or by `@`. Elsewhere its variable holds an arbitrary value. If a class is used again under other
//! conditions, its values are computed under those conditions too.

use evc_ir::{self as ir, Expr, ExprKind, Ty, VarId};

use crate::classes::NodeId;
use crate::classes::scope::{Computed, Demand, Known, Scope, Slot};
use crate::conditions::{conjoin, disjoin, is_bool_literal};
use crate::program::key::NodeKey;

impl Scope<'_> {
    /// Adds a variable that never changes. If `value` may fail at run time, it is computed only if
    /// the class under construction is selected.
    pub fn add_constant(&mut self, name: &str, value: Expr) -> VarId {
        let given = if value.may_fault() { self.given.clone() } else { Vec::new() };
        self.conditional += given.len();
        let var = self.add_slot(Slot { given, ..Slot::constant(name, value) });
        self.demand_constant(var);
        var
    }

    /// Makes the machine also compute the constant `var` if the class under construction is
    /// selected.
    pub fn demand_constant(&mut self, var: VarId) {
        self.demand_value(Computed::Constant(var), self.given.clone());
    }

    /// Makes the machine evaluate `expr` at installation, only to raise its run-time errors,
    /// provided that the class under construction is selected.
    pub fn compute_when_installed(&mut self, expr: Expr) {
        self.conditional += 1;
        self.installation.push((expr, self.given.clone()));
        self.demand_value(Computed::ForFaults(self.installation.len() - 1), self.given.clone());
    }

    /// Makes the machine also compute `value` when all the `given` conditions hold.
    pub fn demand_value(&mut self, value: Computed, given: Vec<Expr>) {
        let so_far = match value {
            Computed::Constant(var) => &mut self.slot_mut(var).given,
            Computed::ForFaults(at) => &mut self.installation.get_mut(at).expect("it was added").1,
        };
        let all = |conditions: &[Expr]| conditions.iter().cloned().reduce(conjoin);
        let Some(old) = all(so_far) else { return };
        if !is_condition_subset(so_far, &given) {
            *so_far = all(&given).map(|new| disjoin(old, new)).into_iter().collect();
        }
        self.demands.push(Demand { value, given });
    }

    /// Returns the node that is known for `key`, if it is valid under the current conditions. The
    /// values that it uses are then computed under these conditions too.
    pub fn reuse_node(&mut self, key: &NodeKey) -> Option<NodeId> {
        let known =
            self.known.get(key).filter(|known| is_condition_subset(&known.needed, &self.given))?;
        let node = known.node;
        for Demand { value, given } in known.demands.clone() {
            self.demand_value(value, [self.given.clone(), given].concat());
        }
        Some(node)
    }

    /// Records `node` under `key` for reuse. `conditional` and `demanded` are the numbers of
    /// conditional values and of demands before the node was built.
    pub fn record_for_reuse(
        &mut self,
        key: NodeKey,
        node: NodeId,
        conditional: usize,
        demanded: usize,
    ) {
        let needed = if self.conditional > conditional { self.given.clone() } else { Vec::new() };
        let mut demands: Vec<Demand> = Vec::new();
        for Demand { value, given } in self.demands.iter().skip(demanded) {
            let given: Vec<_> = given.iter().skip(self.given.len()).cloned().collect();
            if !demands
                .iter()
                .any(|it| it.value == *value && is_condition_subset(&it.given, &given))
            {
                demands.push(Demand { value: *value, given });
            }
        }
        self.known.insert(key, Known { node, needed, demands });
    }
}

/// Returns whether every condition in `some` also occurs in `others`.
fn is_condition_subset(some: &[Expr], others: &[Expr]) -> bool {
    some.iter().all(|one| others.iter().any(|other| other.is_same(one)))
}

/// Returns `if given then (let _ = expr in ()) else ()`, which evaluates `expr` only to raise its
/// run-time errors. Without a condition, the `if` is omitted.
pub(crate) fn evaluate_and_discard(expr: Expr, given: Option<Expr>) -> Expr {
    let span = expr.span;
    let unit = || Expr::new(ExprKind::Unit, Ty::Unit, span);
    let kind = ExprKind::Let(ir::Pat::Wild, expr.into(), unit().into());
    let computed = Expr::new(kind, Ty::Unit, span);
    match given {
        Some(given) if !is_bool_literal(&given, true) => {
            let kind = ExprKind::If(given.into(), computed.into(), unit().into());
            Expr::new(kind, Ty::Unit, span)
        }
        _ => computed,
    }
}
