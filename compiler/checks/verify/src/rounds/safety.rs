//! The rounds that look for a step that fails at run time or violates a claim whatever follows, and
//! for a state that violates a global invariant.
//!
//! Most specifications need only one round. If a new sequence of labels violates a claim, the
//! search may lack the marks to detect it; then it ends early, so that the next round finds the
//! violation soon.

use evc_claims::{Refused, Truth};
use evc_interp::Message;
use evc_reference::Claim;
use evc_search::{
    Counterexample, Coverage, Limit, Options, Progress, Reduction, Report, Strategy, Verdict,
    Violation,
};

use crate::analysis::exploration::Exploration;
use crate::analysis::local::Local;
use crate::analysis::reductions::{Reductions, Searching};
use crate::confirm::counterexample::{End, Found, Length, Suspect};
use crate::error::{Outcome, other_error};
use crate::monitor::{ClaimMonitor, Goal};
use crate::scope::budget;
use crate::scope::round::{Method, Question, Reason, Round};
use crate::scope::shortcuts::Shortcut;
use crate::scope::supervisor::Meter;
use crate::system::occurring::Gathered;
use crate::system::task::{Observable, Task};
use crate::verdicts::evidence::{Evidence, UNSHOWN_VIOLATION};
use crate::verdicts::findings::{Ending, Environment, Role, Searched};

/// The maximum number of states visited to find out whether proved claims are vacuous. It does not
/// depend on `--max-states`, because the result decides how many states the search needs.
const VACUITY_STATES_MAX: u64 = 2_000;

/// The data that the repetitions of a safety round share.
pub(crate) struct Safety {
    observable: Observable,
    monitor: ClaimMonitor,
    local: Option<Local>,
    /// A monitor that has observed nothing, for further attempts at the local analysis.
    unused: ClaimMonitor,
    /// Whether a search with this monitor has begun.
    has_begun: bool,
    reductions: Reductions,
    /// The report of a known violation. The current round looks for a run to it, or for a shorter
    /// run.
    pending: Option<Report<Message>>,
    /// The shortest counterexample from a round that could not detect all violations.
    nearest: Option<Found>,
}

impl Safety {
    /// Searches for a run-time error or a violation of the claims of `round`. `kept` holds the data
    /// that repetitions of the round share. In a liveness round, it also finds finite complete runs
    /// that violate a claim; only a search along single runs can do that.
    pub(crate) fn run_round(
        kept: &mut Option<Self>,
        task: &Task<'_>,
        round: &Round,
        meter: &mut dyn Meter,
    ) -> Outcome<Ending> {
        let search = match kept {
            Some(search) => search,
            None => kept.insert(Self::new(task, round, meter)?),
        };
        if std::mem::replace(&mut search.has_begun, true) {
            return search.run_search(task, round, meter);
        }
        if let Some(found) = search.find_initial_violation(task)? {
            let coverage = Coverage { states: 1, ..Coverage::default() };
            return search.final_result(task, coverage, None, Some(found));
        }
        if let Some(coverage) = search.probe_vacuity(task, meter) {
            return search.final_result(task, coverage, Some(Limit::Observer), None);
        }
        search.set_up_reductions(task, meter);
        search.run_search(task, round, meter)
    }

    fn new(task: &Task<'_>, round: &Round, meter: &mut dyn Meter) -> Outcome<Self> {
        let bounds = &task.bounds;
        let is_liveness = round.question == Question::Liveness;
        let (mut monitor, observable) = if is_liveness {
            ClaimMonitor::new(task, &round.claims, Goal::Complete, bounds.lossy())?
        } else {
            ClaimMonitor::new(task, &round.claims, Goal::BadPrefix, bounds.network)?
        };
        let mut reductions = Reductions::choose(task, round, &observable);
        let proves = bounds.shortcuts.contains(&Shortcut::Proof);
        let is_wanted =
            !is_liveness && (proves || reductions.kinds_needing_analysis(bounds).next().is_some());
        let unused = monitor.clone();
        let analyse =
            |exploration: &mut Exploration<'_>| Local::analyse(bounds, exploration, &mut monitor);
        let local = is_wanted
            .then(|| reductions.try_first_analysis(bounds, round, &observable, meter, analyse));
        Ok(Self {
            observable,
            monitor,
            local: local.flatten(),
            unused,
            has_begun: false,
            reductions,
            pending: None,
            nearest: None,
        })
    }

    /// Sets up the reductions. They can leave out more if proved claims are known not to be
    /// vacuous.
    fn set_up_reductions(&mut self, task: &Task<'_>, meter: &mut dyn Meter) {
        let bounds = &task.bounds;
        let Self { observable, monitor, local, reductions, .. } = self;
        for local in local.iter() {
            reductions.adopt_analysis(task, local, monitor);
        }
        // If no violation is possible, the search ends as soon as no claim is vacuous.
        if !monitor.is_proved {
            monitor.run_speculatively(|monitor| {
                reductions.find_symmetry(bounds, observable, monitor, meter)
            });
        }
    }

    /// Returns a counterexample without steps, if a claim is violated before any event.
    fn find_initial_violation(&mut self, task: &Task<'_>) -> Outcome<Option<Found>> {
        let network = self.observable.system.network();
        for monitored in &mut self.monitor.claims {
            if monitored.violation.initial_residuals().iter().any(|first| first.now == Truth::True)
            {
                let claim = Some(monitored.claim);
                let suspect =
                    Suspect { network, claim, end: End::Any, choices: &[], is_shortest: true };
                match task.confirm_suspect(&suspect)? {
                    Ok(found) => return Ok(Some(found)),
                    Err(reason) => monitored.obstacle = Some(reason),
                }
            }
        }
        Ok(None)
    }

    /// Visits a few states depth first to find out whether the proved claims are vacuous. Returns
    /// the coverage if none is vacuous and no violation is possible, so that no search is needed.
    fn probe_vacuity(&mut self, task: &Task<'_>, meter: &mut dyn Meter) -> Option<Coverage> {
        let bounds = &task.bounds;
        if !self.monitor.claims.iter().any(|claim| claim.is_proved) || bounds.route.is_some() {
            return None;
        }
        let options = Options { states_max: Some(VACUITY_STATES_MAX), ..bounds.options() };
        let mut on = |_: &Progress| meter.poll();
        let system = &self.observable.system;
        let report = evc_search::explore_with_strategy(
            system,
            &mut self.monitor,
            Reduction::NONE,
            Strategy::Depth,
            0,
            &options,
            &mut on,
        );
        (self.monitor.is_proved && report.verdict == Verdict::Incomplete(Limit::Observer))
            .then_some(report.coverage)
    }

    /// Runs one search, and decides whether the round is finished or has to be repeated.
    fn run_search(
        &mut self,
        task: &Task<'_>,
        round: &Round,
        meter: &mut dyn Meter,
    ) -> Outcome<Ending> {
        // A known violation refers to marks by their indices, so the marks must not change.
        if self.pending.is_none() {
            self.monitor.rebuild_rules();
        }
        let Self { observable, monitor, unused, reductions, .. } = self;
        let reduces = reductions.kinds_needing_analysis(&task.bounds).next().is_some();
        let analyse = |exploration: &mut Exploration<'_>| {
            let mut marked = unused.clone();
            let local = Local::analyse(&task.bounds, exploration, &mut marked)?;
            (reduces || marked.is_proved).then_some((local, marked))
        };
        let report = match reductions
            .search_with_analysis(task, round, observable, monitor, meter, analyse)?
        {
            Searching::Ended(report) => report,
            Searching::Analysed((local, marked)) => {
                self.local = Some(local);
                self.monitor = marked;
                self.has_begun = false;
                return Ok(Ending::Again(Reason::Analysed));
            }
        };
        if self.monitor.observations.fault.is_some()
            && !self.avoids_observed_faults(&report.verdict)
            && let Some(faulting) =
                self.monitor.claims_with_faults(task, self.observable.system.network())?
        {
            return Ok(Ending::Without(faulting));
        }
        let report = match (&report.verdict, round.method) {
            (Verdict::Incomplete(Limit::Misled), _) => return Ok(Ending::Again(Reason::Corrected)),
            (
                Verdict::Unshown(_, Limit::Reduced)
                | Verdict::Violated(Counterexample { is_shortest: false, .. }),
                Method::Reduced,
            ) if !self.reductions.has_transactions_with_liars() => {
                self.reductions.budget = Some(budget::states_for_run(report.coverage.states));
                self.keep_pending(task, report);
                return Ok(Ending::Again(Reason::Shorter));
            }
            _ => self.merge_pending_report(report)?,
        };
        // Without any run, the two searches for one take turns, with a budget that grows.
        if let Some(states) = self.reductions.budget.take()
            && matches!(report.verdict, Verdict::Unshown(_, Limit::States(max)) if max == states)
        {
            let is_turn_over = round.method != Method::AllOrders;
            self.reductions.budget = Some(if is_turn_over { 4 * states } else { states });
            self.keep_pending(task, report);
            return Ok(Ending::Again(if is_turn_over { Reason::Shorter } else { Reason::AnyRun }));
        }
        let is_last = matches!(round.method, Method::Strategy(..)) || round.trial.is_some();
        if matches!(report.verdict, Verdict::Unshown(..)) && !is_last && !task.supervisor.is_over()
        {
            self.keep_pending(task, report);
            return Ok(Ending::Again(Reason::AnyRun));
        }
        self.conclude_search(task, report, meter)
    }

    /// Returns whether a search for a single global invariant can ignore the run-time errors in
    /// observed classes: it has found a violation whose run avoids them, or it has to be repeated
    /// anyway.
    fn avoids_observed_faults(&self, verdict: &Verdict<Message>) -> bool {
        self.monitor.has_one_invariant()
            && match verdict {
                Verdict::Violated(run) => !self.observable.has_observed_fault(&run.choices),
                Verdict::Unshown(_, Limit::Reduced) | Verdict::Incomplete(Limit::Misled) => true,
                _ => false,
            }
    }

    /// Keeps the report of a violation while the next round looks for a run to it.
    fn keep_pending(&mut self, task: &Task<'_>, report: Report<Message>) {
        if let Verdict::Violated(Counterexample { violation, .. })
        | Verdict::Unshown(violation, _) = &report.verdict
        {
            task.announce_violation(self.violated_claim(violation));
        }
        self.pending = Some(report);
    }

    /// Returns the claim that `violation` violates, or `None` for a run-time error.
    fn violated_claim(&mut self, violation: &Violation) -> Option<Claim> {
        let monitor = &mut self.monitor;
        Some(match violation {
            Violation::BadTransition(bad) => {
                monitor.claims[monitor.claim_of_transition(*bad)].claim
            }
            Violation::Due(mark) => monitor.claims[monitor.claim_of_mark(*mark)].claim,
            Violation::Illegitimate => {
                monitor.invariants.last_violated.expect("an invariant has refused the state")
            }
            Violation::Fault(_) => return None,
            other => panic!("a search for claims finds no {other:?}"),
        })
    }

    /// Combines the report of a round with the pending report, if the round has looked for a run to
    /// a known violation.
    fn merge_pending_report(&mut self, report: Report<Message>) -> Outcome<Report<Message>> {
        let Some(Report { verdict: known, coverage }) = self.pending.take() else {
            return Ok(report);
        };
        let verdict = match (report.verdict, known) {
            (verdict @ (Verdict::Violated(_) | Verdict::Incomplete(Limit::Observer)), _) => verdict,
            (Verdict::Verified, _) => return Err(other_error(evc_search::Unrepeatable)),
            (
                Verdict::Incomplete(limit) | Verdict::Unshown(_, limit),
                Verdict::Unshown(violation, Limit::Reduced | Limit::States(_)),
            ) => Verdict::Unshown(violation, limit),
            (_, known) => known,
        };
        Ok(Report { verdict, coverage })
    }

    /// Turns the report of a search into the ending of the round. A violation is confirmed first,
    /// and the round is repeated if marks were missing.
    fn conclude_search(
        &mut self,
        task: &Task<'_>,
        Report { verdict, coverage }: Report<Message>,
        meter: &mut dyn Meter,
    ) -> Outcome<Ending> {
        self.monitor.refresh_values();
        let limit = match &verdict {
            Verdict::Violated(run) => return self.confirm_counterexample(task, run, coverage),
            Verdict::Unshown(_, limit) | Verdict::Incomplete(limit @ Limit::Stopped) => {
                Some(*limit)
            }
            _ if self.monitor.lacks_marks => return Ok(Ending::Again(Reason::NewResiduals)),
            Verdict::Incomplete(limit) => Some(*limit),
            Verdict::Verified => None,
        };
        let mut found = self.nearest.take();
        if let Some(found) = found
            .as_mut()
            .filter(|found| (coverage.depth_covered as usize) + 1 < found.choices.len())
        {
            found.length = Length::Any;
        }
        let mut ending =
            self.final_result(task, coverage, limit.map(|limit| meter.reason(limit)), found)?;
        if let (Verdict::Unshown(violation, _), Ending::Done(searched)) = (verdict, &mut ending) {
            self.report_unshown(violation, searched);
        }
        Ok(ending)
    }

    /// Records in `searched` a `violation` for which no run could be found.
    fn report_unshown(&mut self, violation: Violation, searched: &mut Searched) {
        let claim = self.violated_claim(&violation);
        if let Some((_, evidence)) = searched.claims.iter_mut().find(|(it, _)| Some(*it) == claim) {
            *evidence = Evidence::Unknown(Refused::new(UNSHOWN_VIOLATION));
        }
        if let (Violation::Fault(fault), Role::Safety(reduced)) = (violation, &mut searched.role) {
            reduced.remarks.unshown = Some(fault);
        }
    }

    /// Replays and confirms the counterexample `run`. Asks for another round if it is refuted, or
    /// if a shorter counterexample may have been missed.
    fn confirm_counterexample(
        &mut self,
        task: &Task<'_>,
        run: &Counterexample<Message>,
        coverage: Coverage,
    ) -> Outcome<Ending> {
        let Counterexample { violation, choices, is_shortest } = run;
        let claim = self.violated_claim(violation);
        let end = if matches!(violation, Violation::Due(_)) { End::Over } else { End::Any };
        let network = self.observable.system.network();
        let suspect = Suspect { network, claim, end, choices, is_shortest: *is_shortest };
        let monitored = self.monitor.claims.iter().find(|it| Some(it.claim) == claim);
        let confirmed = match (task.confirm_suspect(&suspect)?, monitored) {
            (Ok(found), Some(it)) => {
                task.reject_if_premature(found, it.violation.automaton.form)?
            }
            (confirmed, _) => confirmed,
        };
        let found = match confirmed {
            Ok(found) => found,
            Err(reason) => {
                // A run-time error is refuted only if it needs a dropped copy.
                let Some(claim) = claim else {
                    return self.final_result(task, coverage, Some(Limit::Copies), None);
                };
                // The search may have mistaken an earlier event for a cause.
                self.monitor.give_up_claim(claim, &reason);
                // The next search ignores the claim, so it shows nothing about shorter runs.
                if let Some(found) = &mut self.nearest {
                    found.length = Length::Any;
                }
                return Ok(Ending::Again(Reason::Refuted));
            }
        };
        let is_nearer =
            self.nearest.as_ref().is_none_or(|nearest| found.choices.len() < nearest.choices.len());
        if *is_shortest && self.monitor.lacks_marks && is_nearer {
            // This round could not detect all violations, and one of them may have a shorter run.
            self.nearest = Some(found);
            self.reductions.stop_analysing();
            return Ok(Ending::Again(Reason::NewResiduals));
        }
        self.final_result(task, coverage, None, Some(found))
    }

    /// Builds the result of the final round. A `limit` of [`Limit::Observer`] means that the search
    /// ended because everything is proved.
    fn final_result(
        &self,
        task: &Task<'_>,
        coverage: Coverage,
        limit: Option<Limit>,
        found: Option<Found>,
    ) -> Outcome<Ending> {
        self.observable.check_stepping_errors()?;
        let is_proved = limit == Some(Limit::Observer);
        assert!(!is_proved || self.monitor.is_proved, "only a proof replaces a search");
        let network = self.observable.system.network();
        let violated = found.as_ref().and_then(|found| Some(found.claim.as_ref()?.0));
        let mut claims = self.monitor.collect_evidence(|claim| match claim.obstacle {
            None if !network.expects && claim.needs_complete_runs() => Evidence::NeedsCompleteRuns,
            _ => Evidence::unviolated(claim, &self.observable),
        });
        if let Some((_, evidence)) = claims.iter_mut().find(|(it, _)| Some(*it) == violated) {
            *evidence = Evidence::Violated;
        }
        let seen = self.monitor.occurring_values(task);
        let values = match &self.local {
            // A proof visits hardly any state.
            Some(local) if is_proved => {
                Gathered::reduced(seen, Some(&local.monitor.occurring_values(task)))
            }
            _ => self.reductions.gather_values(seen),
        };
        let asymmetric = |labels: &_| self.monitor.find_asymmetric_claim(labels);
        let mut reduced =
            self.reductions.report(task, &self.observable, coverage.states, &asymmetric);
        reduced.remarks.alone = self.local.as_ref().map(|local| local.reachability.step_count());
        let (environment, role) = if network.expects {
            (Environment::CompleteRuns, Role::Liveness)
        } else if is_proved {
            (Environment::AnyNetwork, Role::Safety(reduced))
        } else {
            (Environment::Searched, Role::Safety(reduced))
        };
        let limit = if is_proved { None } else { limit };
        // A search along single runs does not cover infinite runs, and ends at the first violation.
        let limit = limit.or(network.expects.then_some(Limit::Endless));
        let values = Some(values);
        let searched = Searched { claims, environment, found, limit, coverage, role, values };
        Ok(searched.into())
    }
}
