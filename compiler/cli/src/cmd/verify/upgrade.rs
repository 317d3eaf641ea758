//! `evc verify --from`

use std::path::Path;

use evc_reference::Reference;
use evc_runtime::Header;
use evc_search::Network;
use evc_verify::{Findings, Scope, Upgrade};

use super::Arguments;
use crate::cmd::check;
use crate::failure::Outcome;
use crate::output::Output;
use crate::predecessor::Old;

/// Adds the upgrade that the command line asks for, if any. Prints why nodes would refuse it.
pub fn prepare(
    arguments: &Arguments,
    scope: &mut Scope,
    config: &Path,
    output: &Output,
) -> Outcome {
    let Some(old) = &arguments.from else { return Ok(()) };
    let old = Old::open(old, output)?;
    let before = old.deploy(config, output)?;
    let comparison = check::upgrade::of_deployments(&old, &before, &scope.deployment, output)?;
    output.report(&scope.deployment.analysis.sources, &comparison.findings)?;
    let held = arguments.when_upgraded.as_ref().map(|text| Header::new(text.split_whitespace()));
    Ok(scope.begin_with(&before, held.as_ref())?)
}

/// The words with which the command line asks for an upgrade.
#[derive(Clone, Copy)]
pub struct Versions<'a> {
    /// The old version.
    pub old: &'a str,
    /// The header of the messages that wait until all nodes are new.
    pub held: Option<&'a str>,
}

/// The line that says how versions change, and what claims observe of the change.
pub fn words(
    Versions { old, held }: Versions<'_>,
    upgrade: &Upgrade,
    network: Network,
    reference: &Reference,
    findings: &Findings,
) -> String {
    let mut text =
        format!("versions: each node begins with `{old}`, and may turn to this one at any time");
    if let Some(header) = held {
        text += &format!("; `{header}` is sent when all have");
    }
    if network.forgets() {
        text += "; a node that restarts without its state is old again";
    }
    let claims: Vec<_> = findings.claims.iter().map(|judgement| judgement.claim).collect();
    let unobserved = upgrade.unobserved(reference, &claims);
    if !unobserved.is_empty() {
        let names: Vec<_> = unobserved.iter().map(|name| format!("`{name}`")).collect();
        text += &format!("; claims observe {} only at new nodes", evc_verify::listed(&names));
    }
    text + "\n"
}
