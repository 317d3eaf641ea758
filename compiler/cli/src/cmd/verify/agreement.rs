//! `evc verify --agree`: compares generated Rust with the interpreter in every state.
//!
//! evc checks only their agreement, not the properties. It compares the unmodified output of
//! `evc build`, uses no reductions, and counts a step that faults in both engines as agreement.

use evc_runtime::remote::Remote;
use evc_search::{Faults, Options, Progress, Report, Verdict, Violation};
use evc_verify::{End, EnginePair, Length, Meter as _, Replayed, Scope, Setup, Unhandled};

use super::Arguments;
use super::covered::{environment, incomplete};
use super::output::{Shown, shown};
use super::progress::{Meter, Watch};
use crate::answer::Answer;
use crate::cmd::generated;
use crate::deployment::lower;
use crate::failure::{Outcome, input};
use crate::output::{Output, print};

/// Compares the engines, and shows a shortest run in which they differ.
pub fn agree(
    Scope { deployment, bounds, .. }: &Scope,
    watch: &Watch,
    arguments: &Arguments,
    output: &Output,
) -> Outcome<Answer> {
    let ir = lower(&deployment.analysis, output)?;
    let program = deployment.program(&ir)?;
    let setup = Setup {
        deployment,
        program: &program,
        network: bounds.network,
        unhandled: Unhandled::Dropped,
        lies: None,
        memory: None,
        upgrade: None,
    };
    // Building the program does not count towards the time limit.
    watch.limits.pause();
    let compare = |remote: &Remote| {
        watch.limits.resume();
        let pair = EnginePair::new(remote, &program, ir.messages.len(), true);
        let native = (remote, pair.clone());
        let (system, filter) = setup.system(Some(&native))?;
        let options = Options { faults: Faults::Violations, ..bounds.options() };
        let mut meter = Meter::new(watch);
        let mut progress = |progress: &Progress| meter.watch(progress);
        let report = evc_search::explore(&system, &[], &options, &mut progress);
        let mut report = report.map_err(input)?;
        if let Verdict::Incomplete(limit) = &mut report.verdict {
            *limit = meter.reason(*limit);
        }
        filter.map_or(Ok(()), |filter| filter.check())?;
        meter.end(&report.coverage);
        Ok((report, pair.outcome().0))
    };
    let (Report { verdict, coverage }, agreed) = generated::with(deployment, &ir, output, compare)?;
    // The search is over, so the limits no longer apply.
    watch.limits.end();
    let name = deployment.name();
    let transitions = coverage.transitions;
    let states = coverage.states;
    let environment = environment(bounds.network);
    let found = match verdict {
        Verdict::Violated(found) => found,
        verdict => {
            print(&format!(
                "{name}: generated Rust and the interpreter agree on all {transitions} transitions \
                 of {states} states, {environment}; {agreed} local transitions\n"
            ))?;
            let limit = match verdict {
                Verdict::Incomplete(limit) => limit,
                Verdict::Unshown(..) => unreachable!("an unreduced search always has a trace"),
                Verdict::Verified | Verdict::Violated(_) => {
                    return print("identical\n").map(|()| Answer::Yes);
                }
            };
            print(&incomplete(limit, &coverage, bounds.network))?;
            return Ok(Answer::Unknown);
        }
    };
    let Replayed { trace, journal, .. } = setup.replay(&found.choices)?;
    let run = Shown { trace: &trace, journal: &journal, violated: None };
    let run = shown(deployment, arguments.files(), run, End::Any, Length::Shortest)?;
    let difference = difference(found.violation);
    print(&format!(
        "{name}: generated Rust and the interpreter differ after agreeing on {transitions} \
         transitions\n\n{run}\nIn the last step of this run, {difference}.\nNo shorter run has a \
         difference.\n\ndifferent\n"
    ))?;
    Ok(Answer::No)
}

/// How the engines differ in a step.
fn difference(violation: Violation) -> String {
    match violation {
        Violation::Fault(fault) => fault.kind.to_string(),
        violation => violation.to_string(),
    }
}
