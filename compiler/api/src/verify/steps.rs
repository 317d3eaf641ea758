//! Collects the steps that selected nodes take in all runs, so that a program can be tested on the
//! same steps.

use std::collections::BTreeSet;

use evc_config::{Byzantine, Failures};
use evc_ir::System;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;
use evc_verify::SearchedSteps;

use super::bound::describe_bound;
use super::covered::describe_limit;
use super::inherited::inherited_omissions;
use super::settings::resolve_scope;
use crate::error::Result;
use crate::host::Host;
use crate::left_out::{LeftOut, Omission, OmissionKind};

/// The result of the search for the steps of some nodes.
pub(crate) struct NodeSteps {
    pub(crate) steps: SearchedSteps,
    /// The nodes that may restart without their state.
    pub(crate) forgetful_nodes: BTreeSet<Loc>,
    /// The steps that are missing.
    pub(crate) left_out: LeftOut,
    /// The clause that says how the bound has limited the search. It is empty without a bound.
    pub(crate) clause_on_bound: String,
}

/// Collects the steps that `nodes` take, by searching all states inside the bound, without
/// reductions and without Byzantine nodes. `system` is the lowered specification.
pub(crate) fn collect_node_steps(
    deployment: &evc_deployment::Deployment,
    system: &System,
    nodes: &BTreeSet<Loc>,
    failures: &Failures,
    host: &dyn Host,
) -> Result<NodeSteps> {
    let liars = deployment.configuration.verify.byzantine.as_ref();
    let has_liars = liars.is_some_and(|liars| !matches!(liars, Byzantine::Any(0)));
    let settings = evc_verify::Settings {
        failures: failures.clone(),
        byzantine: Some(Byzantine::Any(0)),
        ..evc_verify::Settings::default()
    };
    let scope = &resolve_scope(settings, deployment.clone(), host)?;
    let supervisor = host.supervisor(&scope.bounds);
    let steps = evc_verify::searched_steps(scope, system, nodes, &*supervisor)?;
    supervisor.pause();

    let mut left_out = inherited_omissions(scope);
    let some_steps = |reason| Omission::described(OmissionKind::Run, "some steps", reason);
    if let Some(limit) = steps.limit {
        left_out.add(some_steps(format!("without reductions, {}", describe_limit(limit))));
    }
    if steps.is_sample {
        left_out.add(some_steps(
            "the nodes have so many steps that evc keeps only a sample".to_owned(),
        ));
    }
    if has_liars {
        left_out.add(some_steps("evc collects the steps without Byzantine nodes".to_owned()));
    }
    let environment = &scope.deployment.environment;
    let is_forgetful = |node: &Loc| {
        environment.crashes.count > 0
            && environment.crashes.includes(*node)
            && environment.recovery(*node) == Recovery::Fresh
    };
    let forgetful_nodes = nodes.iter().copied().filter(is_forgetful).collect();
    let bound = deployment.configuration.suite.bound.as_ref();
    let clause_on_bound = bound.map(|bound| describe_bound(&bound.text, steps.cut_states));
    let clause_on_bound = clause_on_bound.unwrap_or_default();
    Ok(NodeSteps { steps, forgetful_nodes, left_out, clause_on_bound })
}
