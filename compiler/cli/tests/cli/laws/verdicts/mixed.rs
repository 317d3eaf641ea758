//! The monitors of mixed runs against the definition of the language, run by run.

use evc_claims::{Automaton, Joins};
use evc_reference::{Claim, Run, Verdict};
use evc_verify::{Findings, Share};

use super::case::{Case, Compared};
use super::verification::{Verification, told};

/// The number of runs for each claim. The seed 1 gives a patient run, the others do not.
const RUNS: u64 = 3;

/// The number of steps without failures.
const CALM_STEPS: u32 = 100;

/// Checks that a search of one mixed run reports each claim that the definition finds violated on
/// that run. Returns the monitor and the verdict for each comparison.
pub fn monitors(case: &Case) -> Compared<Vec<String>> {
    let mut verification = Verification::new(case, &[])?;
    verification.scope.bounds.mixing.runs = Some(1);
    verification.scope.bounds.mixing.calm_steps = CALM_STEPS;
    let reference = verification.reference.clone();
    let first_messages = verification.scope.deployment.reference_messages(&reference);
    let first_messages = first_messages.map_err(|error| told(error.into()))?;
    let mut words = Vec::new();
    for claim in verification.claims.clone() {
        let automaton = (!matches!(claim, Claim::Refinement(_))
            && !reference.is_convergence(claim))
        .then(|| Automaton::of_violation(&reference, claim).ok());
        let monitor = match automaton.flatten() {
            Some(automaton) if Joins::new(&automaton).is_some() => "joins",
            Some(_) => "residuals",
            None if reference.is_convergence(claim) => continue,
            None => "others",
        };
        for seed in 0..RUNS {
            let mut search = |share| -> Compared<Findings> {
                verification.scope.bounds.mixing.share = share;
                verification.scope.bounds.mixing.seed = seed;
                verification.search(&[claim])
            };
            let trace = search(Share::Single)?.single_run.expect("it was asked for").trace;
            let findings = search(Share::All)?;
            let nodes = verification.scope.deployment.config.internal();
            let run = Run::of(&trace).expect("it was simulated").among(nodes).with_cut(true);
            let run = run.with_initial_messages(first_messages.clone());
            let is_violated = matches!(reference.judge(&run, &[claim])[..], [Verdict::Violated(_)]);
            let is_cut = verification.scope.bounds.seconds_max.is_some()
                && findings.mixed.is_some_and(|counts| counts.runs == 0);
            if is_violated && findings.found.is_none() && !is_cut {
                let name = reference.name(claim);
                return Err(format!(
                    "the mixed run with the seed {seed} violates {name}, unnoticed"
                ));
            }
            let is_monitored = findings.mixed.is_some_and(|counts| counts.judged == 0);
            let judge = if is_monitored { monitor } else { "definition" };
            words.push(format!("{judge}: {}", if is_violated { "violated" } else { "held" }));
        }
    }
    Ok(words)
}
