//! Values that a machine computes when it is created, and the conditions under which it does.
//!
//! A value that may fault is computed only where its class is selected: by a conditional, or by
//! `@`. Elsewhere its variable holds an arbitrary value. If a class is used again under other
//! conditions, these values are computed under those, too.

use evc_ir::{self as ir, Expr, ExprKind, Ty, VarId};

use crate::classes::NodeId;
use crate::classes::scope::{Computed, Demand, Known, Scope, Slot};
use crate::conditions::{both, either, is};
use crate::program::key::NodeKey;

impl Scope<'_> {
    /// Adds a variable that never changes. If its value may fault, it is computed only if the class
    /// under construction is selected.
    pub fn add_constant(&mut self, name: &str, value: Expr) -> VarId {
        let given = if value.may_fault() { self.given.clone() } else { Vec::new() };
        self.conditional += given.len();
        let var = self.add(Slot { given, ..Slot::constant(name, value) });
        self.demand(Computed::Constant(var), self.given.clone());
        var
    }

    /// Makes the machine evaluate an expression for its faults at installation, provided that the
    /// class under construction is selected.
    pub fn compute_when_installed(&mut self, expr: Expr) {
        self.conditional += 1;
        self.installation.push((expr, self.given.clone()));
        self.demand(Computed::ForFaults(self.installation.len() - 1), self.given.clone());
    }

    /// Makes the machine compute a value if all the `given` conditions hold, besides where it does
    /// so already.
    pub fn demand(&mut self, value: Computed, given: Vec<Expr>) {
        let so_far = match value {
            Computed::Constant(var) => &mut self.slot_mut(var).given,
            Computed::ForFaults(at) => &mut self.installation.get_mut(at).expect("it was added").1,
        };
        let all = |conditions: &[Expr]| conditions.iter().cloned().reduce(both);
        let Some(old) = all(so_far) else { return };
        if !are_among(so_far, &given) {
            *so_far = all(&given).map(|new| either(old, new)).into_iter().collect();
        }
        self.demands.push(Demand { value, given });
    }

    /// The node of an equivalent class, if there is one that is valid under the current conditions.
    pub fn reuse(&mut self, key: &NodeKey) -> Option<NodeId> {
        let known = self.known.get(key).filter(|known| are_among(&known.needed, &self.given))?;
        let node = known.node;
        for Demand { value, given } in known.demands.clone() {
            self.demand(value, [self.given.clone(), given].concat());
        }
        Some(node)
    }

    /// Remembers the node of a class. Before its construction, there were `conditional` conditional
    /// values and `demanded` demands.
    pub fn share(&mut self, key: NodeKey, node: NodeId, conditional: usize, demanded: usize) {
        let needed = if self.conditional > conditional { self.given.clone() } else { Vec::new() };
        let mut demands: Vec<Demand> = Vec::new();
        for Demand { value, given } in self.demands.iter().skip(demanded) {
            let given: Vec<_> = given.iter().skip(self.given.len()).cloned().collect();
            if !demands.iter().any(|it| it.value == *value && are_among(&it.given, &given)) {
                demands.push(Demand { value: *value, given });
            }
        }
        self.known.insert(key, Known { node, needed, demands });
    }
}

/// Whether each of some conditions is one of the others.
fn are_among(some: &[Expr], others: &[Expr]) -> bool {
    some.iter().all(|one| others.iter().any(|other| other.is_same(one)))
}

/// Evaluates an expression only for its faults, under a condition.
pub(crate) fn computed(expr: Expr, given: Option<Expr>) -> Expr {
    let span = expr.span;
    let unit = || Expr::new(ExprKind::Unit, Ty::Unit, span);
    let kind = ExprKind::Let(ir::Pat::Wild, expr.into(), unit().into());
    let computed = Expr::new(kind, Ty::Unit, span);
    match given {
        Some(given) if !is(&given, true) => {
            let kind = ExprKind::If(given.into(), computed.into(), unit().into());
            Expr::new(kind, Ty::Unit, span)
        }
        _ => computed,
    }
}
