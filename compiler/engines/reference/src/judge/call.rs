//! Looks into calls of helper functions whose arguments contain unbound variables.

use evc_hir::{Expr, ExprKind, LocalId, PatKind};

use super::Judge;
use crate::meaning::{Env, Meaning};
use crate::stack::{self, Level};

/// The body of a helper, with the arguments of a call.
pub(super) struct Call<'e> {
    pub body: &'e Expr,
    /// The values of the parameters that have one.
    pub env: Env,
    /// The parameters whose arguments contain unbound variables, with those arguments.
    pub open: Vec<(LocalId, &'e Expr)>,
}

impl Judge<'_> {
    /// Calls `visit` on the body of the helper function that `expr` calls. Returns `None` if the
    /// helper is unknown, is recursive, or destructures an argument that contains one of the
    /// `unbound` variables.
    pub(super) fn visit_callee<T: Send>(
        &mut self,
        expr: &Expr,
        unbound: &[LocalId],
        env: &Env,
        visit: impl FnOnce(&mut Self, Call<'_>) -> T + Send,
    ) -> Option<T> {
        let is_known =
            |expr: &Expr| !expr.free_variables().iter().any(|local| unbound.contains(local));
        let (head, args) = expr.head_and_args();
        if !is_known(head) {
            return None;
        }
        let helper = match self.reference.eval(head, env).ok()? {
            Meaning::Closure(helper) if helper.recursive.is_none() => helper,
            _ => return None,
        };
        let mut call = Call { body: &helper.code, env: helper.env.clone(), open: Vec::new() };
        for arg in args {
            let ExprKind::Lambda(pat, body) = &call.body.kind else { return None };
            call.body = body;
            if is_known(arg) {
                let value = self.reference.eval(arg, env).ok()?;
                call.env = self.reference.bind_pattern(pat, value, call.env).ok()?;
            } else {
                let PatKind::Var(param) = pat.kind else { return None };
                call.open.push((param, arg));
            }
        }
        let _level = Level::enter()?;
        Some(stack::grow_if_needed(|| visit(self, call)))
    }
}
