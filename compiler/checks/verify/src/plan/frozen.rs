//! The second check of a global invariant that reads state classes which some nodes do not run.
//!
//! A search computes such a state from the messages of the node. The real node does not have that
//! state, so the invariant must also hold if the state keeps its initial value there. That takes a
//! separate search, in a specification in which the state ignores its inputs at these nodes.

use std::collections::BTreeSet;

use evc_base::Span;
use evc_deployment::Deployment;
use evc_hir::ty::Con;
use evc_hir::{Expr, ExprKind};
use evc_reference::{ForeignStates, Reference};
use evc_runtime::{Loc, Value};

use super::instances::add_parameter;
use crate::error::{Outcome, other_error};
use crate::scope::Scope;

/// Returns a copy of `scope` in which the `foreign` states keep their initial values. Returns
/// `None` in an upgrade, or if that would also change a state that a node runs.
pub(super) fn with_frozen_states(
    scope: &Scope,
    reference: &Reference,
    foreign: &ForeignStates,
) -> Outcome<Option<Scope>> {
    if scope.upgrade.is_some() {
        return Ok(None);
    }
    let mut frozen = scope.clone();
    for (place, nodes) in &foreign.places {
        for node in nodes {
            if !reference.state_instances(*node, *place).map_err(other_error)?.is_empty() {
                return Ok(None);
            }
        }
        freeze_state_at(&mut frozen.deployment, *place, nodes);
    }
    Ok(Some(frozen))
}

/// Rewrites the class `State (i, t, X)` at source location `place` into `State (i, t, X @ others)`,
/// where `others` are all locations except `nodes`.
fn freeze_state_at(deployment: &mut Deployment, place: Span, nodes: &BTreeSet<Loc>) {
    let all = deployment.config.internal().chain(deployment.config.external());
    let others: Vec<Value> = all.filter(|loc| !nodes.contains(loc)).map(Value::Loc).collect();
    let types = &mut deployment.analysis.hir.types;
    let location = types.atom(Con::Loc);
    let ty = types.con(Con::Bag, vec![location]);
    let parameter = add_parameter(deployment, ty, Value::bag(others));
    let mut restrict = |expr: &mut Expr| {
        let ExprKind::State(_, _, transitions, _) = &mut expr.kind else { return };
        if expr.span != place {
            return;
        }
        for (_, class) in transitions {
            let locations = Expr { kind: ExprKind::Param(parameter), ty, span: class.span };
            class.kind = ExprKind::At(class.clone().into(), locations.into());
        }
    };
    let hir = &mut deployment.analysis.hir;
    let definitions = hir.defs.iter_mut().map(|definition| &mut definition.body);
    let classes = hir.properties.iter_mut().flat_map(|property| {
        let further = property.further.iter_mut().map(|binder| &mut binder.class);
        further.chain([&mut property.class])
    });
    for expr in definitions.chain(classes) {
        expr.for_each_subexpr_mut(&mut restrict);
    }
}
