//! Collects the steps that selected nodes take in all runs, so that a program can be tested on the
//! same steps.

use std::collections::BTreeSet;

use evc_config::{Byzantine, Failures};
use evc_ir::System;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;
use evc_verify::{Scope, SearchedSteps, Setup, Unhandled};

use super::covered::describe_limit;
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
}

/// Collects the steps that `nodes` take, by searching all states without reductions and without
/// Byzantine nodes. `system` is the lowered specification.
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
    let Scope { deployment, bounds, .. } = &resolve_scope(settings, deployment.clone(), host)?;
    let setup = Setup {
        deployment,
        program: &deployment.program(system)?,
        network: bounds.network,
        unhandled: Unhandled::Dropped,
        lies: None,
        program_cache: None,
        upgrade: None,
    };
    let supervisor = host.supervisor(bounds);
    let steps = evc_verify::searched_steps(&setup, nodes, bounds, &*supervisor)?;
    supervisor.pause();

    let mut left_out = LeftOut::default();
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
    let environment = &deployment.environment;
    let is_forgetful = |node: &Loc| {
        environment.crashes.count > 0
            && environment.crashes.includes(*node)
            && environment.recovery(*node) == Recovery::Fresh
    };
    let forgetful_nodes = nodes.iter().copied().filter(is_forgetful).collect();
    Ok(NodeSteps { steps, forgetful_nodes, left_out })
}
