//! Searches for runs that violate the claims of a specification.

use evc_chart::Palette;
use evc_deployment::Deployment;
use evc_interp::Program;
use evc_reference::{Claim, Reference};
use evc_runtime::remote::Remote;
use evc_verify::{Engines, Findings, Scope, Unhandled, VerifyError};

use super::covered::all_liars;
use super::explore::explore;
use super::output::Printer;
use super::progress::Watch;
use super::tally::Tally;
use super::upgrade::Versions;
use super::{Arguments, Engine, reach};
use crate::answer::Answer;
use crate::cmd::generated;
use crate::cmd::sim::verdicts::claims;
use crate::deployment::lower;
use crate::failure::{Failure, Outcome, input};
use crate::output::{Output, print};
use crate::{interruption, terminal};

/// Searches for violations with one set of liars after the other, until a run decides the question.
/// Prints the results.
pub fn verify(
    scope: &Scope,
    watch: &Watch,
    arguments: &Arguments,
    goal: Option<Claim>,
    output: &Output,
) -> Outcome<Answer> {
    let decisive = if goal.is_some() { Answer::Yes } else { Answer::No };
    let mut tally = Tally::default();
    let mut open = Vec::new();
    let mut last = decisive;
    for case in scope.cases() {
        last = verify_case(&case, watch, arguments, goal, &mut tally, output)?;
        match last {
            Answer::Unknown => open.extend(case.liars),
            _ if last == decisive => break,
            _ => {}
        }
    }
    let answer = if last == decisive || open.is_empty() { last } else { Answer::Unknown };
    if answer != decisive && scope.liars.len() > 1 {
        let line = all_liars(answer, scope.liars.len(), &open);
        print(&format!("\n{}", Palette::led(answer.style(&terminal::output_palette()), &line)))?;
    }
    tally.is_complete = answer == Answer::Yes;
    arguments.part.map_or(Ok(()), |part| part.report(&scope.deployment, None, &tally))?;
    Ok(answer)
}

/// Searches for violations with one set of liars, prints the results, and adds them to a tally.
fn verify_case(
    scope: &Scope,
    watch: &Watch,
    arguments: &Arguments,
    goal: Option<Claim>,
    tally: &mut Tally,
    output: &Output,
) -> Outcome<Answer> {
    let reference = reference(&scope.deployment)?;
    let claims = match goal {
        Some(goal) => {
            reach::check(&reference, goal, arguments.reach.as_deref().unwrap_or_default())?;
            vec![goal]
        }
        None => claims(&reference, &arguments.check)?,
    };
    let (findings, program) = find(scope, &reference, &claims, watch, arguments.engine, output)?;
    // The search is over, so the limits no longer apply.
    watch.limits.end();
    let held = arguments.when_upgraded.as_deref();
    let printer = Printer {
        scope,
        reference: &reference,
        goal: arguments.reach.as_deref(),
        versions: arguments.from.as_deref().map(|old| Versions { old, held }),
        files: arguments.files(),
        output,
    };
    let answer = printer.print(&findings)?;
    tally.add(&findings, arguments.seed());
    if let Some(port) = arguments.explore {
        interruption::end_on_signal();
        explore(&printer, &program, &findings, port)?;
    }
    Ok(answer)
}

/// The evaluator for the claims of a deployment.
pub fn reference(deployment: &Deployment) -> Outcome<Reference> {
    deployment.reference().map_err(input)
}

/// Searches for violations.
pub fn find(
    scope: &Scope,
    reference: &Reference,
    claims: &[Claim],
    watch: &Watch,
    engine: Engine,
    output: &Output,
) -> Outcome<(Findings, Program)> {
    let deployment = &scope.deployment;
    let find = |generated: Option<&Remote>| {
        let unhandled = Unhandled::with_claims(!claims.is_empty());
        let engines = Engines { supervisor: watch, generated, unhandled };
        let found = evc_verify::verify(&engines, scope, reference, claims);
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
