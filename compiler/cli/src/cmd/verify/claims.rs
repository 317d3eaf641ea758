//! Searches for runs that violate the claims of a specification.

use evc_deployment::Deployment;
use evc_interp::Program;
use evc_net::remote::Remote;
use evc_reference::{Claim, Reference};
use evc_verify::{Engines, Findings, Unhandled, VerifyError};

use super::explore::explore;
use super::output::Printer;
use super::progress::Watch;
use super::tally::Tally;
use super::{Arguments, Engine, reach};
use crate::cmd::generated;
use crate::cmd::sim::verdicts::claims;
use crate::deployment::lower;
use crate::failure::{Failure, Outcome, input};
use crate::interruption;
use crate::output::{Output, print};

/// Searches for violations, prints the results, and adds them to a tally.
pub fn verify(
    deployment: &Deployment,
    watch: &Watch,
    arguments: &Arguments,
    goal: Option<Claim>,
    tally: &mut Tally,
    output: &Output,
) -> Outcome {
    let reference = reference(deployment)?;
    let claims = match goal {
        Some(goal) => {
            reach::check(&reference, goal, arguments.reach.as_deref().unwrap_or_default())?;
            vec![goal]
        }
        None => claims(&reference, &arguments.check)?,
    };
    let (findings, program) =
        find(deployment, &reference, &claims, watch, arguments.engine, output)?;
    // The search is over, so the limits no longer apply.
    watch.limits.end();
    let printer = Printer {
        deployment,
        reference: &reference,
        bounds: &watch.bounds,
        upgrade: watch.upgrade.as_deref(),
        arguments,
        output,
    };
    let outcome = printer.print(&findings);
    tally.add(&findings, arguments.seed());
    match arguments.explore {
        Some(port) => {
            interruption::end_on_signal();
            explore(&printer, &program, &findings, port)
        }
        None => outcome,
    }
}

/// Searches for violations of the claims with some names, and prints the results only if it finds
/// one.
pub fn look_for_violation(
    deployment: &Deployment,
    watch: &Watch,
    arguments: &Arguments,
    names: &[String],
    output: &Output,
) -> Outcome {
    let reference = reference(deployment)?;
    let mut claims = reference.claims();
    claims.retain(|claim| names.iter().any(|name| *name == reference.name(*claim)));
    let (findings, _) = find(deployment, &reference, &claims, watch, arguments.engine, output)?;
    watch.limits.end();
    if findings.found.as_ref().is_none_or(|found| found.claim.is_none()) {
        return Ok(());
    }
    print("\n")?;
    let bounds = &watch.bounds;
    Printer { deployment, reference: &reference, bounds, upgrade: None, arguments, output }
        .print(&findings)
}

/// The evaluator for the claims of a deployment.
pub fn reference(deployment: &Deployment) -> Outcome<Reference> {
    deployment.reference().map_err(input)
}

/// Searches for violations.
pub fn find(
    deployment: &Deployment,
    reference: &Reference,
    claims: &[Claim],
    watch: &Watch,
    engine: Engine,
    output: &Output,
) -> Outcome<(Findings, Program)> {
    let find = |generated: Option<&Remote>| {
        let unhandled = Unhandled::with_claims(!claims.is_empty());
        let engines = Engines {
            bounds: &watch.bounds,
            supervisor: watch,
            generated,
            unhandled,
            upgrade: watch.upgrade.as_ref(),
        };
        let found = evc_verify::verify(&engines, deployment, reference, claims);
        found.map_err(|error| match error {
            VerifyError::NotLowered(found) => {
                match output.report(&deployment.analysis.sources, &found) {
                    Err(failure) => failure,
                    Ok(()) => input("the specification cannot be lowered"),
                }
            }
            error => Failure::from(error),
        })
    };
    match engine {
        Engine::Interp => find(None),
        Engine::Native => {
            let plain = lower(&deployment.analysis, output)?;
            // Building the program does not count towards the time limit.
            watch.limits.pause();
            let found = generated::with(deployment, &plain, output, |remote| {
                watch.limits.resume();
                find(Some(remote))
            });
            watch.limits.resume();
            found
        }
    }
}
