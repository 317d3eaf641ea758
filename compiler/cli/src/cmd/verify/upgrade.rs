//! `evc verify --from`

use std::path::Path;
use std::sync::Arc;

use evc_check::Delays;
use evc_deployment::Deployment;
use evc_reference::Reference;
use evc_runtime::Header;
use evc_verify::{Bounds, Findings, Upgrade};

use super::Arguments;
use crate::cmd::check;
use crate::failure::{Outcome, environment};
use crate::output::Output;
use crate::predecessor::Old;

/// The upgrade that the command line asks for, if any. Prints why nodes would refuse it.
pub fn prepare(
    arguments: &Arguments,
    deployment: &mut Deployment,
    config: &Path,
    bounds: &Bounds,
    output: &Output,
) -> Outcome<Option<Arc<Upgrade>>> {
    let Some(old) = &arguments.from else { return Ok(None) };
    if bounds.network.delays == Delays::Timed {
        return Err(environment(
            "`--delays timed` cannot be combined with `--from`: nodes are upgraded at any time, but \
             timed delays do not cover every time",
        ));
    }
    if deployment.configuration.verify.byzantine.is_some() {
        return Err(environment(
            "`byzantine` in the configuration cannot be combined with `--from`",
        ));
    }
    let old = Old::open(old, output)?;
    let before = old.deploy(config, output)?;
    let comparison = check::upgrade::of_deployments(&old, &before, deployment, output)?;
    output.report(&deployment.analysis.sources, &comparison.findings)?;
    let held = arguments.when_upgraded.as_ref().map(|text| Header::new(text.split_whitespace()));
    Ok(Some(Upgrade::new(&before, deployment, held.as_ref())?))
}

/// The line that says how versions change, and what claims observe of the change.
pub fn words(
    arguments: &Arguments,
    upgrade: &Upgrade,
    reference: &Reference,
    findings: &Findings,
) -> String {
    let old = arguments.from.as_deref().expect("an upgrade has an old version");
    let mut text =
        format!("versions: each node begins with `{old}`, and may turn to this one at any time");
    if let Some(header) = &arguments.when_upgraded {
        text += &format!("; `{header}` is sent when all have");
    }
    let claims: Vec<_> = findings.claims.iter().map(|judgement| judgement.claim).collect();
    let unobserved = upgrade.unobserved(reference, &claims);
    if !unobserved.is_empty() {
        let names: Vec<_> = unobserved.iter().map(|name| format!("`{name}`")).collect();
        text += &format!("; claims observe {} only at new nodes", evc_verify::listed(&names));
    }
    text + "\n"
}
