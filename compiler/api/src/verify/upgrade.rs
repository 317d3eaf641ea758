//! Verifications in which nodes begin with an older version.

use evc_base::join_with_and;
use evc_driver::Files;
use evc_reference::Reference;
use evc_runtime::Header;
use evc_search::Network;
use evc_verify::{Findings, Scope};

use crate::error::Result;
use crate::host::{Host, warn_or_fail};
use crate::upgrade::{Comparison, OldVersion};

/// An upgrade: each node begins with an older version, and may switch to the new one at any time.
#[derive(Clone, Debug)]
pub struct Upgrade {
    /// The path of the old version.
    pub old: String,
    /// The header of the initial messages that are held back until all nodes are upgraded.
    pub held: Option<String>,
}

impl Upgrade {
    /// Adds the upgrade to `scope`. Fails with the reasons if nodes would reject the upgrade.
    pub(super) fn add_to_scope(
        &self,
        scope: &mut Scope,
        files: &dyn Files,
        host: &dyn Host,
    ) -> Result {
        let old = OldVersion::load(files, &self.old)?;
        let before = old.configure_like(files, &scope.deployment)?;
        let comparison = Comparison::of_deployments(&old, &before, &scope.deployment)?;
        warn_or_fail(host, &scope.deployment.analysis.sources, comparison.findings)?;
        let held = self.held.as_ref().map(|text| Header::new(text.split_whitespace()));
        Ok(scope.begin_with(&before, held.as_ref())?)
    }

    /// Returns the report's `versions:` line, which says how nodes change versions and what claims
    /// observe only at upgraded nodes.
    pub(super) fn versions_line(
        &self,
        upgrade: &evc_verify::Upgrade,
        network: Network,
        reference: &Reference,
        findings: &Findings,
    ) -> String {
        let Self { old, held } = self;
        let mut text =
            format!("versions: each node starts with `{old}` and may be upgraded at any time");
        if let Some(header) = held {
            text += &format!("; `{header}` is sent once all nodes are upgraded");
        }
        if network.forgets() {
            text += "; a node that restarts without its state runs the old version again";
        }
        let claims: Vec<_> = findings.claims.iter().map(|judgement| judgement.claim).collect();
        let unobserved = upgrade.unobserved(reference, &claims);
        if !unobserved.is_empty() {
            let names: Vec<_> = unobserved.iter().map(|name| format!("`{name}`")).collect();
            text += &format!("; evc checks {} only at upgraded nodes", join_with_and(&names));
        }
        text + "\n"
    }
}
