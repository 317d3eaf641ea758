//! Tracks the locals into which an action destructures its state variables.

use evc_ir::{Action, Expr, ExprKind, Pat, StmtKind, Unary, VarId, visit};

/// The locals that hold the components of state variables before the event.
#[derive(Default)]
pub struct Parts(Vec<(VarId, Vec<Pat>)>);

impl Parts {
    /// Finds the `let`s in `action` that destructure the old value of a state variable.
    pub fn new(action: &Action) -> Self {
        let mut parts = Vec::new();
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::Let(Pat::Tuple(pats), Expr { kind: ExprKind::When(id), .. }) =
                &stmt.kind
            {
                parts.push((*id, pats.clone()));
            }
        });
        Self(parts)
    }

    /// Returns whether `value` is the old value of component `index` of the variable `var`.
    pub fn is_old_component(&self, var: VarId, index: usize, value: &Expr) -> bool {
        if let ExprKind::Unary(Unary::Field(at), record) = &value.kind {
            return *at as usize == index && record.kind == ExprKind::When(var);
        }
        let ExprKind::Local(local) = value.kind else { return false };
        let mut known = self.0.iter().filter(|(id, _)| *id == var);
        known.any(|(_, pats)| pats.get(index) == Some(&Pat::Local(local)))
    }
}
