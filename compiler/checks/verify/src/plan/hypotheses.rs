//! The random search for a run that satisfies the hypotheses which the other searches ignore.
//!
//! States do not show the hypotheses of a convergence, and some assumptions have no translation. A
//! search without them has more runs, so it misses no violation. But the claim may be vacuous.

use evc_claims::Automaton;
use evc_hir::semantics::implicit_assumptions;
use evc_reference::judge::Obstacle;
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::rng::Rng;

use crate::error::Outcome;
use crate::rounds::random_runs::{LENGTHS, limit_repetitions, make_random_run};
use crate::scope::budget::{EXPRESSIONS_FOR_STATE, HYPOTHESES};
use crate::system::task::Task;
use crate::verdicts::findings::{Findings, Status};

/// The maximum number of runs for one claim.
const RUNS_MAX: u64 = 300;

/// Withdraws the verdict `held` from each claim with ignored hypotheses, unless a random run
/// satisfies them.
pub(crate) fn require_witness_runs(task: &Task<'_>, findings: &mut Findings) -> Outcome {
    for judgement in &mut findings.claims {
        if matches!(judgement.status, Status::Held(_))
            && has_ignored_hypotheses(&task.reference, judgement.claim)
            && !has_witness_run(task, judgement.claim)?
        {
            let reason = "no run violates it, but it may be vacuous: evc found no run that both \
                          tests the claim and satisfies its assumptions";
            judgement.status = Status::NotEvaluated(reason.into());
        }
    }
    Ok(())
}

/// Whether searches ignore a hypothesis of a claim.
fn has_ignored_hypotheses(reference: &Reference, claim: Claim) -> bool {
    let has_assumptions = !reference.assumptions(claim).is_empty();
    match claim {
        Claim::Property(id)
            if reference.is_convergence(claim) || reference.is_global_invariant(claim) =>
        {
            let hir = reference.hir();
            let (parameters, single) = implicit_assumptions(hir, &hir[id]);
            let has_constraints = parameters.iter().any(|id| hir[*id].constraint.is_some());
            has_assumptions || has_constraints || !single.is_empty()
        }
        Claim::Guarantee(_) if has_assumptions => {
            !Automaton::of_violation(reference, claim).is_ok_and(|it| !it.omits_assumptions)
        }
        _ => false,
    }
}

/// Tries random runs, and returns whether one satisfies the hypotheses of `claim` and is a run to
/// which the claim applies.
fn has_witness_run(task: &Task<'_>, claim: Claim) -> Outcome<bool> {
    let network = limit_repetitions(task.bounds.lossy());
    let mut work = 0;
    for seed in 0..RUNS_MAX {
        // Any run satisfies the constraints on parameters, so the first run is always tried.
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
        let run = make_random_run(task, network, length_max as usize, rng)?.run;
        let judgement = task.reference.judge_measured(&run, &[claim]);
        work += judgement.work;
        // The reference interpreter reports an unfinished run only if the hypotheses are true so
        // far.
        if let [Verdict::Held(_) | Verdict::NotEvaluated(Obstacle::Unfinished(_))] =
            judgement.verdicts[..]
        {
            return Ok(true);
        }
    }
    Ok(false)
}
