//! Evidence: the result of a round for one claim.

use evc_claims::{Refused, Samples, StatePredicate};
use evc_reference::Claim;

use crate::monitor::{Application, ClaimMonitor, MonitoredClaim};
use crate::system::task::Observable;

/// The reason why a claim has no verdict if the search could not show a suspected violation.
pub(crate) const UNSHOWN_VIOLATION: &str = "the search found signs of a violation, but reached a \
                                            limit before it could build a counterexample";

/// The result of a search for one claim.
pub(crate) enum Evidence {
    /// The reference interpreter has confirmed that a run violates the claim.
    Violated,
    /// No run of the search violates it.
    Unviolated {
        applies: Applies,
        /// The types of which only some values were tried.
        samples: Samples,
    },
    /// The claim is about complete runs, and every complete run leaves the bound.
    OnlyCutRuns,
    /// Only complete runs can show whether it holds.
    NeedsCompleteRuns,
    /// Only a search that follows causes and single residuals can show whether it holds. The reason
    /// is `None` if this search has merely found no violation.
    NeedsCauses(Option<Refused>),
    /// Only a search that merges fewer equal messages can show whether it holds.
    NeedsCopies,
    /// No search can show whether it holds.
    Unknown(Refused),
}

impl Evidence {
    /// Whether the search has looked for violations of the claim.
    pub(crate) fn is_searched(&self) -> bool {
        !matches!(self, Self::NeedsCompleteRuns | Self::Unknown(_))
    }
}

/// Whether a claim applies to some run. Otherwise it is vacuous.
pub(crate) enum Applies {
    Never,
    /// The claim applies to a sequence of steps that the search has computed. A further search has
    /// to find out whether any run contains such a sequence.
    Perhaps(Box<Application>),
    Certainly,
}

impl Applies {
    /// Converts the definite answer of a search that has judged whole runs.
    pub(crate) fn from_bool(applies: bool) -> Self {
        if applies { Self::Certainly } else { Self::Never }
    }

    /// Returns whether `claim` applies, as far as the observed steps of `observable` show.
    pub(crate) fn from_observed_steps(claim: &MonitoredClaim, observable: &Observable) -> Self {
        match claim.open_application(observable) {
            Some(question) => Self::Perhaps(question.into()),
            None => Self::from_bool(claim.may_apply()),
        }
    }
}

impl Evidence {
    /// Returns the evidence about a claim on states, after a search has found no violation of
    /// `predicate`.
    pub(crate) fn of_states(predicate: &StatePredicate) -> Self {
        match &predicate.obstacle {
            Some(obstacle) => Self::Unknown(obstacle.clone()),
            None => Self::Unviolated {
                applies: Applies::from_bool(predicate.applies),
                samples: predicate.samples.clone(),
            },
        }
    }

    /// Replaces `Unviolated` by `OnlyCutRuns` if `has_only_cut_runs` is set, because the evidence
    /// about a liveness property then rests on no complete run.
    pub(crate) fn unless_all_cut(self, has_only_cut_runs: bool) -> Self {
        match self {
            Self::Unviolated { .. } if has_only_cut_runs => Self::OnlyCutRuns,
            evidence => evidence,
        }
    }

    /// The evidence about a claim after a search of `observable` has found no violation.
    pub(crate) fn unviolated(claim: &MonitoredClaim, observable: &Observable) -> Self {
        match &claim.obstacle {
            Some(obstacle) => Self::NeedsCauses(Some(obstacle.clone())),
            None if claim.is_postponed => Self::NeedsCompleteRuns,
            None if !claim.is_proved && !claim.is_read_exactly(observable.may_read_earlier) => {
                Self::NeedsCauses(None)
            }
            None => Self::Unviolated {
                applies: Applies::from_observed_steps(claim, observable),
                samples: claim.violation.samples.clone(),
            },
        }
    }
}

impl ClaimMonitor {
    /// Returns the evidence about every claim of the monitor. `judge` computes it for the claims
    /// that have residuals.
    pub(crate) fn collect_evidence(
        &self,
        judge: impl Fn(&MonitoredClaim) -> Evidence,
    ) -> Vec<(Claim, Evidence)> {
        let observed = self.claims.iter().map(|claim| (claim.claim, judge(claim)));
        let refused =
            self.refused.iter().map(|(claim, why)| (*claim, Evidence::Unknown(why.clone())));
        let postponed = self.postponed.iter().map(|claim| (*claim, Evidence::NeedsCompleteRuns));
        let invariants = self.invariants.all.iter().map(|monitored| {
            (monitored.invariant.claim, Evidence::of_states(&monitored.predicate))
        });
        observed.chain(invariants).chain(refused).chain(postponed).collect()
    }
}
