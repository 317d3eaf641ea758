//! The random search for a run that satisfies the hypotheses which the other searches ignore.
//!
//! States do not show the hypotheses of a convergence, and some assumptions have no translation. A
//! search without them has more runs, so it misses no violation. But the claim may be vacuous.

use evc_claims::Automaton;
use evc_hir::semantics::suppositions;
use evc_reference::judge::Obstacle;
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::rng::Rng;

use crate::budget::{EXPRESSIONS_FOR_STATE, HYPOTHESES};
use crate::confirm::random_runs::{LENGTHS, random_run, repeating_less};
use crate::error::Outcome;
use crate::plan::findings::{Findings, Status};
use crate::system::task::Task;

/// The maximum number of runs for one claim.
const RUNS_MAX: u64 = 300;

/// Takes back the verdict `held` from a claim with ignored hypotheses, unless a random run
/// satisfies them.
pub(crate) fn require_runs(task: &Task<'_>, findings: &mut Findings) -> Outcome {
    for judgement in &mut findings.claims {
        if matches!(judgement.status, Status::Held(_))
            && are_ignored(&task.reference, judgement.claim)
            && !find_run(task, judgement.claim)?
        {
            let reason = "no run violates it, but it may be vacuous: evc has found no run that \
                          satisfies its assumptions, and to which it applies";
            judgement.status = Status::NotEvaluated(reason.into());
        }
    }
    Ok(())
}

/// Whether searches ignore a hypothesis of a claim.
fn are_ignored(reference: &Reference, claim: Claim) -> bool {
    let has_assumptions = !reference.assumptions(claim).is_empty();
    match claim {
        Claim::Property(id)
            if reference.is_convergence(claim) || reference.is_global_invariant(claim) =>
        {
            let hir = reference.hir();
            let (parameters, single) = suppositions(hir, &hir[id]);
            let has_constraints = parameters.iter().any(|id| hir[*id].constraint.is_some());
            has_assumptions || has_constraints || !single.is_empty()
        }
        Claim::Guarantee(_) if has_assumptions => {
            !Automaton::of_violation(reference, claim).is_ok_and(|it| !it.omits_assumptions)
        }
        _ => false,
    }
}

/// Whether a random run satisfies the hypotheses of a claim, and the claim applies to that run.
fn find_run(task: &Task<'_>, claim: Claim) -> Outcome<bool> {
    let network = repeating_less(task.bounds.lossy());
    let mut work = 0;
    for seed in 0..RUNS_MAX {
        // Any run satisfies the constraints of parameters, so the first one is always tried.
        if work > HYPOTHESES * EXPRESSIONS_FOR_STATE || seed > 0 && task.supervisor.is_over() {
            break;
        }
        let rng = &mut Rng::new(seed);
        // A convergence is about the end of a run. Other claims may apply to a prefix alone.
        let length_max = if task.reference.is_convergence(claim) || seed % 2 == 0 {
            *LENGTHS.end()
        } else {
            seed / 16 + 1
        };
        let run = random_run(task, network, length_max as usize, rng)?.run;
        let judgement = task.reference.judge_measured(&run, &[claim]);
        work += judgement.work;
        // The judge asks for the end of a run only if the hypotheses are true so far.
        if let [Verdict::Held(_) | Verdict::NotEvaluated(Obstacle::Unfinished(_))] =
            judgement.verdicts[..]
        {
            return Ok(true);
        }
    }
    Ok(false)
}
