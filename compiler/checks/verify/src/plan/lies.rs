//! The repetitions of a plan that give liars further lies.
//!
//! At first, each place of a lie has the values that occur at this place. When searches find no
//! further ones, a short search also tries the values that occur only elsewhere. Their combinations
//! are often too many, so its limit does not take the earlier verdicts back: the report then says
//! which lies they cover.

use evc_claims::Automaton;
use evc_deployment::Deployment;
use evc_liars::Liars;
use evc_reference::Claim;
use evc_search::Limit;

use super::{Plan, is_refinement};
use crate::budget::{OTHER_PLACES, STATES_FOR_TRIED_LIE};
use crate::error::{Outcome, VerifyError};
use crate::plan::findings::Conclusion;
use crate::plan::round::Reason;
use crate::rounds::refinement::Refinement;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;

/// How often the liars have got new values from each source.
#[derive(Default)]
pub(super) struct NewLies {
    trials: usize,
    /// Whole searches, since the last values from runs without liars.
    searches: usize,
    honest_runs: usize,
}

/// The liars of a deployment. They get the observations of the claims, to tell which lies differ.
pub(super) fn liars<'a>(
    task: &Task<'_>,
    deployment: &'a Deployment,
    system: &'a evc_ir::System,
    claims: &[Claim],
) -> Outcome<Liars<'a>> {
    let classes = claims.iter().map(|claim| {
        if is_refinement(&task.reference, *claim) {
            Refinement::observed(&task.reference, *claim).ok()
        } else if task.reference.is_global_invariant(*claim) {
            Some(vec![task.global_invariant(*claim).ok()?.observed])
        } else {
            Some(Automaton::of_violation(&task.reference, *claim).ok()?.observed.to_vec())
        }
    });
    let classes: Option<Vec<_>> = classes.collect();
    let observed =
        classes.and_then(|all| task.lowerings.get(&deployment.analysis, &all.concat()).ok());
    Ok(Liars::new(deployment, system, observed.as_deref(), task.bounds.bodies)?)
}

impl Plan<'_> {
    /// Whether liars can send more with the values that have occurred, and another search is due.
    pub(super) fn has_new_lies(&mut self, is_trial: bool) -> Outcome<bool> {
        let is_over = self.is_over();
        let Some(liars) = &mut self.liars else { return Ok(false) };
        let is_cut = self.findings.limit.is_some() && self.findings.found.is_none();
        if is_cut && self.earlier.is_none() && liars.have_other_places() {
            // A search with other places is discarded at a limit, so new lies would be in vain.
            return Ok(false);
        }
        let is_full = matches!(self.findings.limit.get(), Some((Limit::Memory(_), _)));
        if is_cut && (is_full || self.whole.supervisor.is_over()) && liars.lying().gap().is_some() {
            // A new list takes time and memory, and no claim holds with the present one either.
            return Ok(false);
        }
        liars.hear(&self.gathered.values().messages)?;
        let NewLies { trials, searches, .. } = &mut self.new_lies;
        let count = if is_trial { trials } else { searches };
        Ok(!is_over && tries_more(liars, count, self.whole.bounds.new_lies_max))
    }

    /// Whether the nodes of the liars can send more when they are honest than the liars have tried,
    /// and another search is due.
    pub(super) fn imitates_more(&mut self, meter: &mut dyn Meter) -> Outcome<bool> {
        let is_over = self.is_over();
        let liars = self.liars.as_mut().filter(|liars| !is_over && !liars.have_more());
        let Some(liars) = liars else { return Ok(false) };
        let to_liars = &self.gathered.values().to_liars;
        liars.imitate(&self.honest.messages(&self.whole, to_liars, meter)?)?;
        self.new_lies.searches = 0;
        Ok(tries_more(liars, &mut self.new_lies.honest_runs, self.whole.bounds.new_lies_max))
    }

    /// Repeats the plan with the values of other places, if all its searches have ended without a
    /// violation. The new findings count if they decide the claims.
    pub(super) fn try_other_places(&mut self, meter: &mut dyn Meter) -> Outcome {
        use Conclusion::{Cut, Miscompiled, MoreLies, Undecided, Violated};
        let Some(liars) = &mut self.liars else { return Ok(()) };
        if matches!(self.findings.conclusion(), Miscompiled | Violated | Cut(..)) {
            return Ok(());
        }
        // A condition of `[verify.only]` need not be defined for such lies.
        if liars.use_other_places((OTHER_PLACES / STATES_FOR_TRIED_LIE) as usize).is_err() {
            return Ok(());
        }
        if !liars.have_more() {
            let lying = liars.lying();
            if lying.gap().is_none() {
                self.findings.lying = Some(lying);
            }
            return Ok(());
        }
        liars.try_more();
        let bounds = &mut self.whole.bounds;
        let states = OTHER_PLACES / liars.lies().all().len().max(1) as u64;
        bounds.states_max = Some(bounds.states_max.map_or(states, |most| most.min(states)));
        bounds.unreduced_states_max = bounds.unreduced_states_max.min(states);
        bounds.new_lies_max = bounds.new_lies_max.min(1);
        self.new_lies = NewLies::default();
        self.portfolio = None;
        let earlier = std::mem::take(&mut self.findings);
        self.begin(Reason::OtherPlaces)?;
        let is_open = match self.take_rounds(meter) {
            Ok(()) => matches!(self.findings.conclusion(), Cut(..) | MoreLies(_) | Undecided),
            // Nor need it be defined for the answers to them.
            Err(VerifyError::DeploymentError(_)) => true,
            Err(error) => return Err(error),
        };
        if is_open {
            self.findings = earlier;
            // With more time, the search might have found a violation.
            if self.whole.supervisor.is_over() {
                self.findings.miss(Some(meter.reason(Limit::Stopped)));
            }
        }
        Ok(())
    }
}

/// Lets liars try the new lies that they have, unless they have done so too often. Returns whether
/// they do.
fn tries_more(liars: &mut Liars<'_>, count: &mut usize, count_max: usize) -> bool {
    let is_due = liars.have_more() && *count < count_max;
    if is_due {
        liars.try_more();
        *count += 1;
    }
    is_due
}
