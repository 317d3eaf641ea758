//! The nodes that lie in a run.

use std::collections::BTreeSet;

use evc_config::Byzantine;
use evc_deployment::Deployment;
use evc_runtime::Loc;

use crate::crash::node_named;
use crate::error::{Outcome, SimError};
use crate::settings::Settings;

/// The nodes that lie or run twice.
pub fn liars(settings: &Settings, deployment: &Deployment) -> Outcome<Vec<Loc>> {
    let mut liars = BTreeSet::from_iter(twins(settings, deployment)?);
    if let Some(text) = &settings.byzantine {
        liars.extend(named_liars(text, deployment)?);
    }
    Ok(liars.into_iter().collect())
}

/// The liars that a text names, as in `n3,n4`.
pub fn named_liars(text: &str, deployment: &Deployment) -> Outcome<Vec<Loc>> {
    match Byzantine::from(text) {
        Byzantine::Any(_) => Err(SimError::UnnamedLiars),
        named => Ok(deployment.liars_of(&named)?.into_iter().flatten().collect()),
    }
}

/// The nodes that run twice.
pub(crate) fn twins(settings: &Settings, deployment: &Deployment) -> Outcome<Vec<Loc>> {
    settings.twins.iter().map(|name| node_named(name, deployment)).collect()
}
