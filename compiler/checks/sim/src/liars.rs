//! Determines the Byzantine nodes of a run.

use std::collections::BTreeSet;

use evc_config::Byzantine;
use evc_deployment::Deployment;
use evc_runtime::Loc;

use crate::crash::node_named;
use crate::error::{Outcome, SimError};
use crate::settings::Settings;

/// Returns the Byzantine nodes that `settings` name: those that send arbitrary messages, and the
/// twins.
pub fn byzantine_nodes(settings: &Settings, deployment: &Deployment) -> Outcome<Vec<Loc>> {
    let mut liars = BTreeSet::from_iter(twin_nodes(settings, deployment)?);
    if let Some(text) = &settings.byzantine {
        liars.extend(parse_byzantine_nodes(text, deployment)?);
    }
    Ok(liars.into_iter().collect())
}

/// Returns the Byzantine nodes that `text` names, as in `n3,n4`. Fails if `text` is only a number
/// of nodes.
pub fn parse_byzantine_nodes(text: &str, deployment: &Deployment) -> Outcome<Vec<Loc>> {
    match Byzantine::from(text) {
        Byzantine::Any(_) => Err(SimError::UnnamedLiars),
        named => Ok(deployment.liars_of(&named)?.into_iter().flatten().collect()),
    }
}

/// Returns the nodes that `settings` name as twins, which run two copies of their process.
pub(crate) fn twin_nodes(settings: &Settings, deployment: &Deployment) -> Outcome<Vec<Loc>> {
    settings.twins.iter().map(|name| node_named(name, deployment)).collect()
}
