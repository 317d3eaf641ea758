//! Verdicts. Rounds only report evidence, and this module alone turns it into verdicts.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_claims::{Refused, Samples};
use evc_deployment::advice::Followed;
use evc_deployment::reached::Reached;
use evc_hir::MessageId;
use evc_interp::Message;
use evc_liars::{Gap, Lying};
use evc_reference::Claim;
use evc_runtime::Fault;
use evc_runtime::trace::Trace;
use evc_search::{Coverage, Lies, Limit};

use crate::confirm::counterexample::{Found, MERGED, Stall};
use crate::confirm::ends::Ends;
use crate::monitor::Application;
use crate::scope::mixing::{RunCounts, SingleRun};
use crate::scope::round::Reason;
use crate::scope::shortcuts::Shortcut;
use crate::system::confirmation::Confirmed;
use crate::system::lemmas::FalseLemma;
use crate::system::lockstep::Miscompilation;
use crate::system::occurring::Gathered;
use crate::verdicts::evidence::{Applies, Evidence};
use crate::verdicts::first_limit::FirstLimit;
use crate::verdicts::unreached::Unreached;

/// Why a liveness property is vacuous with a bound.
const ONLY_CUT_RUNS: &str = "the bound cuts every run short";

/// The runs for which a verdict was shown. Each variant covers fewer runs than the previous
/// variant.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Environment {
    /// All runs with any loss, duplication, delay and crash.
    AnyNetwork,
    /// All runs on the network of the bounds.
    #[default]
    Searched,
    /// The complete runs with the losses and stops that the bounds allow.
    CompleteRuns,
}

/// The verdict on a claim.
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The claim.
    pub claim: Claim,
    /// Its verdict.
    pub status: Status,
    /// The runs for which the verdict was shown.
    pub environment: Environment,
}

/// The verdict on a claim. A claim with instances gets whichever of their statuses comes last in
/// this list.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    /// No run has an event of the kind that the claim is about. The samples say for which types
    /// only some values were tried, and how many.
    Vacuous(Samples),
    /// The claim is vacuous because an assumption is violated or all runs are cut. The string gives
    /// the reason.
    Unsupposed(String),
    /// No run violates it. The samples say for which types only some values were tried, and how
    /// many.
    Held(Samples),
    /// No explored run violates it, but not all runs were explored.
    Covered,
    /// The claim was not checked, because another claim is violated or a step fails at run time.
    Unasked,
    /// It could not be evaluated, for this reason.
    NotEvaluated(String),
    /// A run violates it.
    Violated,
}

impl Status {
    /// Returns whether the claim was checked for only a sample of the values of some type.
    pub fn is_sampled(&self) -> bool {
        self.samples().is_some_and(|samples| !samples.is_empty())
    }

    /// The types of which only some values were tried, if no run violates the claim.
    pub(crate) fn samples(&self) -> Option<&Samples> {
        let (Self::Held(samples) | Self::Vacuous(samples)) = self else { return None };
        Some(samples)
    }
}

/// The overall result of a verification.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conclusion {
    /// The program that was searched differs from the reference interpreter.
    Miscompiled,
    /// A run violates a claim, or a step fails at run time.
    Violated,
    /// A limit ended a search with this coverage.
    Cut(Limit, Coverage),
    /// A claim was not evaluated.
    Undecided,
    /// Byzantine nodes could send messages that were not tried, for this reason.
    MoreLies(Gap),
    /// All claims are vacuous.
    Vacuous,
    /// No claim is violated, or there is none.
    Verified,
}

/// How a search has ended.
pub(crate) enum Ending {
    /// It has to be repeated.
    Again(Reason),
    /// The search has to be repeated without these claims. Each reads a class that fails with the
    /// given error.
    Without(Vec<(Claim, Refused)>),
    Done(Box<Searched>),
}

/// The result of a search.
#[derive(Default)]
pub(crate) struct Searched {
    pub(crate) claims: Vec<(Claim, Evidence)>,
    /// The runs that the result covers.
    pub(crate) environment: Environment,
    /// A counterexample.
    pub(crate) found: Option<Found>,
    /// The limit that has ended it.
    pub(crate) limit: Option<Limit>,
    pub(crate) coverage: Coverage,
    pub(crate) role: Role,
    /// The values that the search has seen, or `None` if it observes nothing beyond earlier
    /// searches.
    pub(crate) values: Option<Gathered>,
}

/// The role of a search, with the data that it adds to the report.
#[derive(Default)]
pub(crate) enum Role {
    /// The search adds nothing to the report.
    #[default]
    Auxiliary,
    /// The search visits the states for a refinement. The flag says whether it also shows that no
    /// step fails at run time.
    Refinement { is_free_of_faults: bool, reduced: Reduced },
    /// The search visits the states for run-time errors and safety properties.
    Safety(Reduced),
    /// The search visits the states for liveness properties or convergences. Each violation is
    /// reported, not only the first.
    Liveness,
    /// The search checks all claims while a part of each state is forgotten. It has tested that
    /// forgetting makes no difference up to the protocol's round `tested_round`.
    Forgetting { tested_round: Option<i64> },
}

/// The report on the reductions of a search.
pub(crate) struct Reduced {
    pub(crate) remarks: Remarks,
    /// The enabled reductions that it could not use, each with the reason.
    pub(crate) obstacles: BTreeMap<Shortcut, &'static str>,
    /// Whether the local analysis has given up.
    pub(crate) is_unanalysed: bool,
    /// A state limit that suffices for the search to find the same reductions.
    pub(crate) states_needed: u64,
}

/// Remarks on a search for refinements, or for run-time errors and safety properties.
#[derive(Default)]
pub struct Remarks {
    /// The number of local transitions, if the local analysis has explored each process alone.
    pub alone: Option<u64>,
    /// The interchangeable locations, or why there are none, if that is worth reporting.
    pub symmetry: Option<String>,
    /// Whether saturation has left out steps.
    pub is_saturated: bool,
    /// A run-time error that occurs in some run, if a limit has ended the search for that run, so
    /// that the run cannot be shown.
    pub unshown: Option<Fault>,
}

impl From<Searched> for Ending {
    fn from(searched: Searched) -> Self {
        Self::Done(searched.into())
    }
}

impl Searched {
    /// The result if nothing is searched, because these claims cannot be judged.
    pub(crate) fn refused(claims: &[Claim], reason: &Refused) -> Self {
        let claims = claims.iter().map(|claim| (*claim, Evidence::Unknown(reason.clone())));
        Self { claims: claims.collect(), ..Self::default() }
    }
}

/// The results of all searches together.
#[derive(Default)]
pub struct Findings {
    /// The verdicts on the claims, in order.
    pub claims: Vec<Judgement>,
    /// A counterexample, if one was found.
    pub found: Option<Found>,
    /// The actions that are enabled at the end of `found`, but need not happen.
    pub postponed: Vec<MessageId>,
    /// The lemma that `found` violates, if it violates no claim and has no run-time error.
    pub false_lemma: Option<FalseLemma>,
    /// The number of mixed runs on which lemmas were checked.
    pub lemma_runs: u64,
    /// Whether `found` is a random run that contradicts a claim verified by a search.
    pub is_contradicted: bool,
    /// The coverage of the mixed runs, if there were any.
    pub mixed: Option<RunCounts>,
    /// The conditions and the handlers that mixed runs have reached, if there is no other search.
    pub reached: Reached,
    /// The seed of the mixed run from which `found` was derived, if any.
    pub seed: Option<u64>,
    /// Whether the mixed run with the counterexample or the stall has resumed another run. The seed
    /// is then that of the whole search.
    pub is_resumed: bool,
    /// A suspected stall, if a claim without a verdict has one and nothing is violated.
    pub stall: Option<Stall>,
    /// The mixed run, if the settings ask for a single one.
    pub single_run: Option<SingleRun>,
    /// How many steps of the advice trace mixed runs could follow, if there is such a trace.
    pub followed: Option<Followed>,
    /// The number of random runs that reach a terminal state. It is set if runs were made and all
    /// claims are safety claims that hold.
    pub ends: Option<Ends>,
    /// The limit that made a search incomplete, if any.
    pub(crate) limit: FirstLimit,
    /// The parts that grow in long runs, if the system was too large for the limits: a sentence for
    /// each part.
    pub growth: Vec<String>,
    /// The parts of the specification that were not reached, unless there is a counterexample.
    pub unreached: Unreached,
    /// The coverage of the search for run-time errors and safety properties.
    pub coverage: Coverage,
    /// The maximum number of states outside the bound that any one search has visited, if there is
    /// a bound.
    pub cut_states: Option<u64>,
    /// Remarks on the search that `coverage` describes.
    pub remarks: Remarks,
    /// The enabled reductions that the search for `coverage` could not use, each with the reason.
    pub obstacles: BTreeMap<Shortcut, &'static str>,
    /// A limit of states that suffices for all searches on which the verdicts depend.
    pub states_needed: u64,
    /// The coverage of the last round for safety properties, even if a refinement had more states.
    pub safety_coverage: Coverage,
    /// Whether the local analysis for the last safety round has given up.
    pub is_unanalysed: bool,
    /// The largest coverage of any search for liveness properties, if there was one.
    pub liveness_coverage: Option<Coverage>,
    /// The round of the protocol up to which the search has tested that forgetting makes no
    /// difference.
    pub tested_round: Option<i64>,
    /// A report on the Byzantine messages that were tried, if there are Byzantine nodes.
    pub lying: Option<Lying>,
    /// The messages that Byzantine nodes can send.
    pub lies: Option<Arc<Lies<Message>>>,
    /// The comparison of the searched programs with the reference interpreter, if a verdict needs
    /// it.
    pub confirmation: Option<Result<Confirmed, Miscompilation>>,
    /// The runs in which no step fails at run time.
    faults: Environment,
    /// Whether a search for a refinement has shown that no step fails at run time.
    pub(crate) is_free_of_faults: bool,
}

impl Findings {
    /// The findings before any search.
    pub(crate) fn new(claims: &[Claim]) -> Self {
        let environment = Environment::Searched;
        let unasked =
            |claim: &Claim| Judgement { claim: *claim, status: Status::Unasked, environment };
        Self { claims: claims.iter().map(unasked).collect(), ..Self::default() }
    }

    /// Turns the evidence in `searched` into verdicts. A claim holds only if the search was
    /// complete. Returns the claims that hold but may be vacuous, which the caller has to decide.
    #[must_use]
    pub(crate) fn record_search(&mut self, searched: Searched) -> Vec<Application> {
        let mut open = Vec::new();
        let Searched { claims, environment, found, limit, coverage, role, .. } = searched;
        let goes_on = matches!(role, Role::Liveness | Role::Forgetting { .. });
        let is_complete = limit.is_none() && (found.is_none() || goes_on);
        for (claim, evidence) in claims {
            let status = match evidence {
                Evidence::Violated => Status::Violated,
                Evidence::Unviolated { .. } | Evidence::OnlyCutRuns if !is_complete => {
                    Status::Covered
                }
                Evidence::OnlyCutRuns => Status::Unsupposed(ONLY_CUT_RUNS.to_owned()),
                Evidence::Unviolated { applies, samples } => match applies {
                    Applies::Never => Status::Vacuous(samples),
                    Applies::Perhaps(question) => {
                        open.push(*question);
                        Status::Held(samples)
                    }
                    Applies::Certainly => Status::Held(samples),
                },
                Evidence::NeedsCompleteRuns => Status::Unasked,
                Evidence::NeedsCopies => Status::NotEvaluated(MERGED.to_owned()),
                Evidence::NeedsCauses(None) => Status::Covered,
                Evidence::NeedsCauses(Some(reason)) | Evidence::Unknown(reason) => {
                    Status::NotEvaluated(reason.to_string())
                }
            };
            let judgement = self.claims.iter_mut().find(|judgement| judgement.claim == claim);
            *judgement.expect("rounds judge the claims of the plan") =
                Judgement { claim, status, environment };
        }
        self.found = found;
        self.limit.record_hit(limit, coverage);
        self.raise_states_needed(coverage.states);
        // A search that starts when the time is up visits nothing, and must not hide the coverage
        // of earlier searches.
        let is_wider = self.coverage.states < coverage.states;
        let counts = limit.is_none() || self.found.is_some();
        match role {
            Role::Auxiliary => {}
            Role::Refinement { is_free_of_faults, reduced } => {
                self.raise_states_needed(reduced.states_needed);
                if is_wider || counts {
                    self.coverage = coverage;
                    self.remarks = reduced.remarks;
                    self.obstacles = reduced.obstacles;
                }
                self.is_free_of_faults = is_free_of_faults;
            }
            Role::Safety(Reduced { remarks, obstacles, is_unanalysed, states_needed }) => {
                self.raise_states_needed(states_needed);
                self.is_unanalysed = is_unanalysed;
                self.safety_coverage = coverage;
                // A proof visits fewer states than the search for a refinement before it.
                if is_wider || counts && environment != Environment::AnyNetwork {
                    self.coverage = coverage;
                    self.remarks = remarks;
                    self.obstacles = obstacles;
                } else {
                    self.remarks.alone = remarks.alone;
                    self.remarks.unshown = remarks.unshown;
                }
                self.faults = environment;
            }
            Role::Forgetting { tested_round } => {
                self.liveness_coverage = Some(coverage);
                self.tested_round = tested_round;
            }
            Role::Liveness => {
                self.liveness_coverage = self
                    .liveness_coverage
                    .filter(|known| known.states > coverage.states)
                    .or(Some(coverage));
            }
        }
        open
    }

    /// Records that a verdict depends on a search with `states` states.
    pub(crate) fn raise_states_needed(&mut self, states: u64) {
        self.states_needed = self.states_needed.max(states);
    }

    /// Adds the results of mixed runs: their coverage, a counterexample with its seed, and a stall.
    /// They never make a claim hold, and the counterexample of another search takes precedence.
    pub(crate) fn record_mixed(
        &mut self,
        counts: RunCounts,
        found: Option<(u64, Found)>,
        stall: Option<Stall>,
    ) {
        self.mixed = Some(counts);
        if self.found.is_none()
            && let Some((seed, found)) = found
        {
            if let Some((claim, _)) = &found.claim {
                let status = self.status_mut(*claim);
                self.is_contradicted = *status < Status::Covered && !status.is_sampled();
            }
            self.record_counterexample(found);
            self.seed = Some(seed);
        }
        self.stall = stall.filter(|stall| {
            let (claim, _) = stall.found.claim.as_ref().expect("a stall has a claim");
            self.found.is_none() && *self.status_mut(*claim) >= Status::Covered
        });
    }

    /// Adds a counterexample that the last round for its claim has not found.
    pub(crate) fn record_counterexample(&mut self, found: Found) {
        if let Some((claim, _)) = &found.claim {
            *self.status_mut(*claim) = Status::Violated;
        }
        self.found = Some(found);
    }

    /// Returns a mutable reference to the verdict on `claim`, which must be one of the plan's
    /// claims.
    pub(crate) fn status_mut(&mut self, claim: Claim) -> &mut Status {
        let judgement = self.claims.iter_mut().find(|judgement| judgement.claim == claim);
        &mut judgement.expect("rounds judge the claims of the plan").status
    }

    /// Inserts `claim` at position `place` as not evaluated, for `reason`.
    pub(crate) fn insert_not_evaluated(&mut self, place: usize, claim: Claim, reason: &Refused) {
        let status = Status::NotEvaluated(reason.to_string());
        self.claims.insert(place, Judgement { claim, status, environment: Environment::Searched });
    }

    /// Withdraws all verdicts, because the observations of the searches cannot be trusted.
    pub(crate) fn withdraw_all_verdicts(&mut self, reason: &str) {
        self.found.take_if(|found| found.claim.is_some());
        self.stall = None;
        for judgement in &mut self.claims {
            judgement.status = Status::NotEvaluated(reason.to_owned());
        }
    }

    /// Withdraws the counterexample or the stall, if `reason` returns a reason to distrust its
    /// trace.
    pub(crate) fn retract_counterexample(
        &mut self,
        reason: impl Fn(Claim, &Trace) -> Option<String>,
    ) {
        let distrusted = |found: &Found| {
            let (claim, _) = found.claim.as_ref()?;
            Some((*claim, reason(*claim, &found.trace)?))
        };
        self.stall.take_if(|stall| distrusted(&stall.found).is_some());
        let Some((claim, reason)) = self.found.as_ref().and_then(distrusted) else { return };
        self.found = None;
        // Other violations have lost their runs, and the searches have ended early.
        for judgement in &mut self.claims {
            if !matches!(judgement.status, Status::NotEvaluated(_)) {
                judgement.status = Status::Covered;
            }
        }
        *self.status_mut(claim) = Status::NotEvaluated(reason);
    }

    /// Marks each verified or vacuous claim as not evaluated, if `reason` returns a reason for it.
    pub(crate) fn withdraw_held_verdicts(&mut self, reason: impl Fn(&Judgement) -> Option<String>) {
        for judgement in &mut self.claims {
            if judgement.status < Status::Covered
                && let Some(reason) = reason(judgement)
            {
                judgement.status = Status::NotEvaluated(reason);
            }
        }
    }

    /// Returns whether the result depends on any steps besides those of a counterexample to a
    /// claim.
    pub(crate) fn depends_on_searches(&self) -> bool {
        let is_open =
            self.found.as_ref().map_or(self.limit.is_none(), |found| found.claim.is_none());
        is_open
            || self.remarks.unshown.is_some()
            || self.claims.iter().any(|judgement| judgement.status < Status::Covered)
    }

    /// Records `miscompilation`, and withdraws all verdicts and the counterexample, because they
    /// are about a different program.
    pub(crate) fn record_miscompilation(&mut self, miscompilation: Miscompilation) {
        self.withdraw_all_verdicts("the compiled program differs from the reference interpreter");
        self.found = None;
        self.false_lemma = None;
        self.remarks.unshown = None;
        self.confirmation = Some(Err(miscompilation));
    }

    /// Records which Byzantine messages were tried. If further messages are possible, no claim is
    /// known to hold. The same applies after a violation, because Byzantine nodes then learn no
    /// further values.
    pub(crate) fn record_lies(&mut self, lying: Lying) {
        let is_open = self.found.is_some() || lying.gap().is_some();
        if is_open {
            for judgement in &mut self.claims {
                judgement.status = judgement.status.clone().max(Status::Covered);
            }
        }
        self.lying = Some(lying);
    }

    /// Whether the verdicts so far depend on time passing in every run.
    pub(crate) fn depends_on_time_passing(&self) -> bool {
        let shown = self.claims.iter().filter(|judgement| judgement.status < Status::Covered);
        let faults = self.limit.is_none().then_some(self.faults);
        let mut all = shown.map(|judgement| judgement.environment).chain(faults);
        all.any(|environment| environment != Environment::AnyNetwork)
    }

    /// If `reason` is a limit that made the searches miss some runs, records it and downgrades the
    /// verdicts that need every run.
    pub(crate) fn record_missed_runs(&mut self, reason: Option<Limit>) {
        if reason.is_none() {
            return;
        }
        self.limit.record_hit(reason, self.liveness_coverage.unwrap_or(self.coverage));
        for judgement in self
            .claims
            .iter_mut()
            .filter(|judgement| judgement.environment != Environment::AnyNetwork)
        {
            judgement.status = judgement.status.clone().max(Status::Covered);
        }
    }

    /// Returns the runs for which all safety properties, and the absence of run-time errors, were
    /// shown. If there are only liveness properties, these are the runs on the network of the
    /// bounds.
    pub fn environment(&self) -> Environment {
        let all = self.claims.iter().map(|judgement| judgement.environment);
        match all.filter(|environment| *environment != Environment::CompleteRuns).max() {
            _ if self.found.is_some() && self.liveness_coverage.is_none() => Environment::Searched,
            None if self.claims.is_empty() => self.faults,
            None => Environment::Searched,
            Some(weakest) => weakest.max(self.faults),
        }
    }

    /// Returns the limit of each search that was cut. The [conclusion](Self::conclusion) has only
    /// the first one.
    pub fn limits(&self) -> impl Iterator<Item = Limit> {
        self.limit.all_limits()
    }

    /// Returns the claims of the search that has reached the first limit.
    pub fn claims_at_limit(&self) -> &[Claim] {
        self.limit.claims()
    }

    /// Returns the overall result, which is no stronger than the verdict on the weakest claim.
    pub fn conclusion(&self) -> Conclusion {
        let weakest = self.claims.iter().map(|judgement| &judgement.status).max();
        match (weakest, self.limit.get()) {
            _ if matches!(self.confirmation, Some(Err(_))) => Conclusion::Miscompiled,
            _ if self.found.is_some() => Conclusion::Violated,
            (_, Some((limit, coverage))) => Conclusion::Cut(limit, coverage),
            (Some(Status::Violated), _) => panic!("a violated claim has a counterexample"),
            _ if let Some(gap) = self.lying.as_ref().and_then(Lying::gap) => {
                Conclusion::MoreLies(gap)
            }
            (Some(Status::Covered | Status::Unasked | Status::NotEvaluated(_)), _) => {
                Conclusion::Undecided
            }
            _ if self.confirmation.is_none() => panic!("a complete search is confirmed"),
            (Some(Status::Vacuous(_) | Status::Unsupposed(_)), _) => Conclusion::Vacuous,
            (Some(Status::Held(_)) | None, _) => Conclusion::Verified,
        }
    }
}
