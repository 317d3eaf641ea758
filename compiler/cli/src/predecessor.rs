//! The code that nodes take over from.

use std::path::Path;

use evc_api::upgrade::OldVersion;
use evc_driver::Disk;
use evc_net::{Config, Predecessor};

use crate::deployment::Session;
use crate::failure::Outcome;

/// The old version for nodes with the configuration `now`. Their data folders may have parameters
/// that `now` lacks.
fn for_nodes(old: OldVersion, now: &Config) -> Outcome<Predecessor> {
    let mut config = now.clone();
    config.constructors = evc_driver::constructors(&old.analysis.hir);
    if now.file != "-"
        && let Ok(deployment) = old.read_configuration(&Disk, Path::new(&now.file))?.deployment
    {
        config.parameters = deployment.config.parameters;
    }
    Ok(evc_node::predecessor(old.system, old.analysis.sources, config))
}

/// The code that the nodes of a session take over from: an old version, if there is one, and their
/// own version with the parameters in their data folders.
pub fn of(session: &Session, old: Option<OldVersion>) -> Outcome<Predecessor> {
    let old = old.map(|old| for_nodes(old, &session.config)).transpose()?;
    let sources = session.analysis.sources.clone();
    let own = evc_node::predecessor(session.system.clone(), sources, session.config.clone());
    Ok(own.own().and(old))
}
