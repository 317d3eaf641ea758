//! Builds the older code whose stored state the nodes take over.

use evc_api::upgrade::OldVersion;
use evc_driver::Disk;
use evc_net::Predecessor;

use crate::deployment::Session;
use crate::failure::Outcome;

/// Converts the `old` version to a predecessor for the nodes of `session`. Their data folders may
/// have parameters that the configuration lacks.
fn old_version_predecessor(old: OldVersion, session: &Session) -> Outcome<Predecessor> {
    let mut config = session.config.clone();
    config.constructors = evc_driver::constructor_names(&old.analysis.hir);
    if config.file != "-"
        && let Ok(deployment) = old.read_like(&Disk, session)?.deployment
    {
        config.parameters = deployment.config.parameters;
    }
    Ok(evc_node::interpreted_predecessor(old.system, old.analysis.sources, config))
}

/// Returns the code that the nodes of `session` can take over from: the `old` version, if there is
/// one, and their own version with the parameters in their data folders.
pub fn of(session: &Session, old: Option<OldVersion>) -> Outcome<Predecessor> {
    let old = old.map(|old| old_version_predecessor(old, session)).transpose()?;
    let sources = session.analysis.sources.clone();
    let own =
        evc_node::interpreted_predecessor(session.system.clone(), sources, session.config.clone());
    Ok(own.own().and(old))
}
