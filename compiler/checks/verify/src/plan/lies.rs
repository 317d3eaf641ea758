//! Repeats a plan with further Byzantine messages (lies).
//!
//! At first, each position in a lie takes only the values that occur at that position. When
//! searches find no further values, a short search also tries the values that occur only elsewhere.
//! Their combinations are often too many, so hitting a limit in that search does not withdraw the
//! earlier verdicts: the report then says which lies they cover.

use evc_claims::Automaton;
use evc_deployment::Deployment;
use evc_liars::Liars;
use evc_reference::Claim;
use evc_search::Limit;

use super::{Plan, is_refinement};
use crate::error::{Outcome, VerifyError};
use crate::rounds::refinement::Refinement;
use crate::scope::budget::{OTHER_PLACES, STATES_FOR_TRIED_LIE};
use crate::scope::round::Reason;
use crate::scope::shortcuts::Shortcut;
use crate::scope::supervisor::Meter;
use crate::system::task::Task;
use crate::verdicts::findings::Conclusion;

/// How often the Byzantine nodes have received new values from each source.
#[derive(Default)]
pub(super) struct NewLies {
    trials: usize,
    /// The count for full searches, since values last came from runs without Byzantine nodes.
    searches: usize,
    honest_runs: usize,
}

/// Creates the Byzantine nodes of `deployment`. They are given the observations of `claims` and of
/// the bound, so that they can tell which messages differ.
pub(super) fn create_liars<'a>(
    task: &Task<'_>,
    deployment: &'a Deployment,
    system: &'a evc_ir::System,
    claims: &[Claim],
) -> Outcome<Liars<'a>> {
    let classes = claims.iter().map(|claim| {
        if is_refinement(&task.reference, *claim) {
            Refinement::observed_classes(&task.reference, *claim).ok()
        } else if task.reference.is_global(*claim) {
            Some(task.global_invariant(*claim).ok()?.observed)
        } else {
            Some(Automaton::of_violation(&task.reference, *claim).ok()?.observed.to_vec())
        }
    });
    let of_bound = Some(task.observed_by_bound().to_vec());
    let classes: Option<Vec<_>> = classes.chain([of_bound]).collect();
    let observed = classes
        .filter(|_| task.bounds.shortcuts.contains(&Shortcut::Lies))
        .and_then(|all| task.lowerings.get_or_lower(&deployment.analysis, &all.concat()).ok());
    Ok(Liars::new(deployment, system, observed.as_deref(), task.bounds.bodies)?)
}

impl Plan<'_> {
    /// Passes the values that have occurred to the Byzantine nodes. Returns whether they have new
    /// messages with which the plan should restart.
    pub(super) fn learn_new_lies(&mut self, is_trial: bool) -> Outcome<bool> {
        let is_over = self.is_over();
        let Some(liars) = &mut self.liars else { return Ok(false) };
        let is_cut = self.findings.limit.is_some() && self.findings.found.is_none();
        if is_cut && self.earlier.is_none() && liars.uses_other_places() {
            // A search with values from other positions is discarded at a limit, so new messages
            // would be useless.
            return Ok(false);
        }
        let is_full = matches!(self.findings.limit.get(), Some((Limit::Memory(_), _)));
        if is_cut && (is_full || self.whole.supervisor.is_over()) && liars.summary().gap().is_some()
        {
            // A new list takes time and memory, and no claim holds with the current list either.
            return Ok(false);
        }
        liars.add_observed_messages(&self.gathered.values().messages)?;
        let NewLies { trials, searches, .. } = &mut self.new_lies;
        let count = if is_trial { trials } else { searches };
        Ok(!is_over && enable_new_lies(liars, count, self.whole.bounds.new_lies_max))
    }

    /// Lets the Byzantine nodes imitate their honest behaviour. Returns whether that gives them new
    /// messages with which the plan should restart.
    pub(super) fn learn_honest_messages(&mut self, meter: &mut dyn Meter) -> Outcome<bool> {
        let is_over = self.is_over();
        let liars = self.liars.as_mut().filter(|liars| !is_over && !liars.has_untried_lies());
        let Some(liars) = liars else { return Ok(false) };
        let to_liars = &self.gathered.values().to_liars;
        liars.add_honest_messages(&self.honest.find_honest_messages(
            &self.whole,
            to_liars,
            meter,
        )?)?;
        self.new_lies.searches = 0;
        Ok(enable_new_lies(liars, &mut self.new_lies.honest_runs, self.whole.bounds.new_lies_max))
    }

    /// If all searches have ended without a violation, repeats the plan with Byzantine messages
    /// that use values from other positions. The new findings are kept if they decide the claims.
    pub(super) fn try_other_places(&mut self, meter: &mut dyn Meter) -> Outcome {
        use Conclusion::{Cut, Miscompiled, MoreLies, Undecided, Violated};
        let Some(liars) = &mut self.liars else { return Ok(()) };
        if matches!(self.findings.conclusion(), Miscompiled | Violated | Cut(..)) {
            return Ok(());
        }
        // A condition of `[verify.only]` need not be defined for such messages.
        if liars.use_other_places((OTHER_PLACES / STATES_FOR_TRIED_LIE) as usize).is_err() {
            return Ok(());
        }
        if !liars.has_untried_lies() {
            let lying = liars.summary();
            if lying.gap().is_none() {
                self.findings.lying = Some(lying);
            }
            return Ok(());
        }
        liars.use_all_known_lies();
        let bounds = &mut self.whole.bounds;
        let states = OTHER_PLACES / liars.lies().all().len().max(1) as u64;
        bounds.states_max = Some(bounds.states_max.map_or(states, |most| most.min(states)));
        bounds.unreduced_states_max = bounds.unreduced_states_max.min(states);
        bounds.new_lies_max = bounds.new_lies_max.min(1);
        self.new_lies = NewLies::default();
        self.portfolio = None;
        let earlier = std::mem::take(&mut self.findings);
        self.restart_rounds(Reason::OtherPlaces)?;
        let is_open = match self.run_rounds(meter) {
            Ok(()) => matches!(self.findings.conclusion(), Cut(..) | MoreLies(_) | Undecided),
            // A condition of `[verify.only]` need not be defined for the answers to such messages
            // either.
            Err(VerifyError::DeploymentError(_)) => true,
            Err(error) => return Err(error),
        };
        if is_open {
            self.findings = earlier;
            // With more time, the search might have found a violation.
            if self.whole.supervisor.is_over() {
                self.findings.record_missed_runs(Some(meter.reason(Limit::Stopped)));
            }
        }
        Ok(())
    }
}

/// Enables the new messages of `liars`, unless `count` has reached `count_max`. Returns whether any
/// were enabled.
fn enable_new_lies(liars: &mut Liars<'_>, count: &mut usize, count_max: usize) -> bool {
    let is_due = liars.has_untried_lies() && *count < count_max;
    if is_due {
        liars.use_all_known_lies();
        *count += 1;
    }
    is_due
}
