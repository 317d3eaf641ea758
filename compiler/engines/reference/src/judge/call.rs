//! Calls of helpers whose arguments contain variables without values.

use evc_hir::{Expr, ExprKind, LocalId, PatKind};

use super::Judge;
use crate::meaning::{Env, Meaning};
use crate::stack::{self, Level};

/// The body of a helper, with the arguments of a call.
pub(super) struct Call<'e> {
    pub body: &'e Expr,
    /// The values of the parameters that have one.
    pub env: Env,
    /// The other parameters, with their arguments.
    pub open: Vec<(LocalId, &'e Expr)>,
}

impl Judge<'_> {
    /// Applies a function to the body of the helper that an expression calls; `None` if the helper
    /// is not known, is recursive, or destructures an argument that has no value.
    pub(super) fn in_call<T: Send>(
        &mut self,
        expr: &Expr,
        unbound: &[LocalId],
        env: &Env,
        visit: impl FnOnce(&mut Self, Call<'_>) -> T + Send,
    ) -> Option<T> {
        let is_known =
            |expr: &Expr| !expr.free_variables().iter().any(|local| unbound.contains(local));
        let (head, args) = expr.spine();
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
                call.env = self.reference.bind(pat, value, call.env).ok()?;
            } else {
                let PatKind::Var(param) = pat.kind else { return None };
                call.open.push((param, arg));
            }
        }
        let _level = Level::enter()?;
        Some(stack::go_on(|| visit(self, call)))
    }
}
