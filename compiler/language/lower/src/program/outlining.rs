//! Outlining: generates calls instead of copies for a specification that inlining would make too
//! large.
//!
//! Usually the type of a function decides up to which size it is inlined, and constants and local
//! functions are always inlined. So the code doubles with each definition that applies the previous
//! one twice. With [`Passes::outline`](crate::Passes::outline), one limit holds for all
//! definitions, and the system grows only in proportion to the specification.

use evc_hir::{self as hir, DefId, ExprKind, FunctionName, LocalId, PatKind};
use evc_ir::{self as ir, Expr, StateVar, System, Ty, visit};

use crate::program::functions::{Named, WRITTEN_OUT_MAX};
use crate::program::types::contains_class;
use crate::program::value::{Bound, Env, Value};
use crate::{Lowered, Lowering};

impl<'a> Lowering<'a> {
    /// Returns whether outlining is on and the definition `id` is too large to inline, whatever its
    /// type.
    pub(crate) fn is_outlined(&mut self, id: DefId) -> bool {
        self.passes.outline && self.definition_weight(id) > WRITTEN_OUT_MAX
    }

    /// If the local definition `pat = code` is a function that can be outlined, lowers it to an IR
    /// function and returns the environment for `body`.
    pub(crate) fn outline_local(
        &mut self,
        pat: &hir::Pat,
        code: &'a hir::Expr,
        body: &hir::Expr,
        env: &Env<'a>,
    ) -> Lowered<Option<Env<'a>>> {
        let (PatKind::Var(id), ExprKind::Lambda(..)) = (&pat.kind, &code.kind) else {
            return Ok(None);
        };
        let local = &self.hir[*id];
        let is_passed = |free: &LocalId| {
            let bound = env.lookup_local(*free);
            matches!(bound, Some(Bound::Value(it)) if can_be_argument(it))
        };
        let is_outlined = self.passes.outline
            && local.scheme.generics.is_empty()
            && !contains_class(&self.lower_type(code.ty, env))
            && self.cached_free_variables(code).iter().all(is_passed)
            && is_always_fully_applied(*id, code.strip_lambdas().1, body);
        if !is_outlined {
            return Ok(None);
        }
        let named = Named { name: &local.name, doc: None, id: FunctionName::Local(*id) };
        let mut inside = env.clone();
        inside.bind(*id, Bound::Value(self.lower_function(code, env, named, None, local.span)?));
        Ok(Some(inside))
    }
}

/// Returns whether `value` can be passed to an IR function without copying code and without a
/// possible run-time error.
fn can_be_argument(value: &Value<'_>) -> bool {
    match value {
        Value::Dynamic(expr) => !expr.may_fault(),
        Value::Tuple(parts) | Value::Record(_, parts) | Value::Operator(_, parts) => {
            parts.iter().all(can_be_argument)
        }
        Value::List(_) | Value::Closure(_) | Value::Class(_) => false,
    }
}

/// Returns whether every use of the local `function` in `body` supplies all `params` arguments. If
/// it were passed to `reduce`, its last argument would have to be lazy.
fn is_always_fully_applied(function: LocalId, params: usize, body: &hir::Expr) -> bool {
    let mut uses = 0;
    let mut applications = 0;
    body.for_each_subexpr(&mut |part| {
        let (head, args) = part.head_and_args();
        if FunctionName::Local(function).is_named_by(head) {
            uses += usize::from(args.is_empty());
            applications += usize::from(args.len() == params);
        }
    });
    uses == applications
}

/// Returns whether inlining could change the stored states or public types of the outlined
/// `system`. For example, inlining may show that a spawned machine does not read an argument, or
/// that a bag has one element.
pub(crate) fn may_change_layout(system: &System) -> bool {
    let [root] = &system.machines[..] else { return true };
    let calls =
        |init: &Expr| visit::any_subexpr(init, &|kind| matches!(kind, ir::ExprKind::Invoke(..)));
    let may_change = |var: &StateVar| {
        var.parts.is_empty()
            || matches!(var.ty, Ty::Tuple(_) | Ty::Bag(_))
            || var.init.iter().any(calls)
    };
    root.vars.iter().any(may_change) || calls(&root.placement) || system.uses_authentication()
}
