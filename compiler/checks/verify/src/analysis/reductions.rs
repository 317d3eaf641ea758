//! The reductions of the rounds for safety and for refinements, and the search that uses them.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::rc::Rc;

use evc_interp::Message;
use evc_reference::Claim;
use evc_search::{
    Ample, Bisimulation, LabelImages, LateBudget, LateReductions, LateRules, Limit, Observer,
    Orders, Progress, Reduction, Report, Symmetry, Verdict,
};

use crate::analysis::attempts::{self, Attempt};
use crate::analysis::exploration::{BYTES_MAX, Effort, Exploration, limit_checker};
use crate::analysis::local::Local;
use crate::analysis::symmetry_report;
use crate::error::{Outcome, other_error};
use crate::monitor::ClaimMonitor;
use crate::scope::bounds::Bounds;
use crate::scope::budget::{DISCARDED_PERCENT, symmetry_share};
use crate::scope::round::{Method, Question, Reason, Round};
use crate::scope::shortcuts::{Feature, Shortcut};
use crate::scope::supervisor::Meter;
use crate::system::occurring::{Gathered, Occurring};
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use crate::verdicts::findings::{Reduced, Remarks};

/// The reason that is reported for missing reductions if no attempt at the local analysis has
/// succeeded.
const UNANALYSED: &str = "evc reached a limit while it explored each node in isolation";

/// The reductions that are enabled and sound for a system and its claims.
#[derive(Default)]
pub(crate) struct Reductions {
    /// The reductions that would be unsound, each with the reason.
    obstacles: BTreeMap<Shortcut, &'static str>,
    quotient: Option<Rc<Bisimulation<DifferentialProcess>>>,
    ample: Option<Ample<DifferentialProcess>>,
    /// The values seen by the local analysis that produced `quotient` and `ample`, if the task
    /// needs all occurring values.
    analysed: Option<Occurring>,
    symmetry: Option<Symmetry<DifferentialProcess>>,
    late: Option<LateReductions>,
    /// Whether every attempt at the local analysis has given up.
    is_unanalysed: bool,
    /// The next attempt at the local analysis, if any.
    attempt: Option<Attempt>,
    /// The smallest state limit under which a search would still make the successful attempt.
    states_needed: u64,
    /// The state limit of the searches for a run to a known violation, while they go on.
    pub(crate) budget: Option<u64>,
}

/// The result of a search, during which a local analysis `A` may succeed.
pub(crate) enum Searching<A> {
    Ended(Report<Message>),
    /// The search has to begin again with this analysis.
    Analysed(A),
}

impl Reductions {
    /// Chooses the reductions for the question of a round.
    pub(crate) fn choose(task: &Task<'_>, round: &Round, observable: &Observable) -> Self {
        let bounds = &task.bounds;
        let system = &observable.system;
        let is_refinement = round.question == Question::Refinement;
        let has_invariants = round.claims.iter().any(|it| task.reference.is_global_invariant(*it));
        let features = task.features(system.network());
        let has_liars = features.has(Feature::Liars);
        let features = features
            .with(Feature::Undelivered, system.tracks_messages())
            .with(Feature::Refinement, is_refinement)
            .with(Feature::LiarsInRefinement, is_refinement && has_liars)
            .with(Feature::GlobalInvariants, has_invariants);
        let order = if has_liars { Shortcut::Transactions } else { Shortcut::Order };
        let mut reductions = Self::default();
        for shortcut in [Shortcut::Alike, order, Shortcut::Symmetry, Shortcut::Saturation] {
            if bounds.shortcuts.contains(&shortcut)
                && let Some(feature) = features.obstacle_to(shortcut)
            {
                reductions.obstacles.insert(shortcut, feature.reason());
            }
        }
        let wanted = LateRules {
            saturation: task.may_take(Shortcut::Saturation, &features),
            // A search tests that a message stays idle, so it needs only saturation for that.
            idle_messages: bounds.shortcuts.contains(&Shortcut::Alike),
            // With Byzantine nodes, transactions are used only after the trial round.
            transactions: task.may_take(Shortcut::Transactions, &features) && !has_liars,
        };
        // If a search needs these reductions to end within its state limit, they must start well
        // before that limit.
        let states_min = bounds.thresholds.saturation_states;
        let states_min = bounds.states_max.map_or(states_min, |max| states_min.min(max / 2));
        let budget = LateBudget { states_min, discarded_percent: DISCARDED_PERCENT };
        reductions.late = LateReductions::new(system, &bounds.options(), wanted, budget);
        reductions
    }

    /// Whether a reduction is enabled and sound.
    pub(crate) fn allows(&self, bounds: &Bounds, kind: Shortcut) -> bool {
        bounds.shortcuts.contains(&kind) && !self.obstacles.contains_key(&kind)
    }

    /// Returns the allowed reductions that need the local analysis. With Byzantine nodes, `order`
    /// means transactions, which need no analysis.
    pub(crate) fn kinds_needing_analysis(&self, bounds: &Bounds) -> impl Iterator<Item = Shortcut> {
        let order = bounds.lies.is_none().then_some(Shortcut::Order);
        [Shortcut::Alike].into_iter().chain(order).filter(|kind| self.allows(bounds, *kind))
    }

    /// Makes the first attempt at the local analysis. If it fails, schedules a second attempt for
    /// during the search.
    pub(crate) fn try_first_analysis<A>(
        &mut self,
        bounds: &Bounds,
        round: &Round,
        observable: &Observable,
        meter: &mut dyn Meter,
        analyse: impl FnOnce(&mut Exploration<'_>) -> Option<A>,
    ) -> Option<A> {
        let effort = attempts::first_attempt_limits(bounds, observable, meter);
        let analysis = analyse(&mut Exploration::new(bounds, observable, effort, meter));
        self.is_unanalysed = analysis.is_none();
        self.attempt =
            if self.is_unanalysed { Attempt::second(bounds, round, observable) } else { None };
        analysis
    }

    /// Cancels further attempts at the local analysis, because restarting the search would lose a
    /// known violation.
    pub(crate) fn stop_analysing(&mut self) {
        self.attempt = None;
    }

    /// Makes later searches merge the processes that `quotient` treats as equivalent. `analysed`
    /// has the values of the local analysis, if the task needs all occurring values.
    pub(crate) fn merge_processes(
        &mut self,
        quotient: Bisimulation<DifferentialProcess>,
        analysed: Option<Occurring>,
    ) {
        self.quotient = Some(quotient.into());
        self.analysed = analysed;
    }

    /// Enables the process merging and partial-order reduction that `local` justifies for the
    /// claims of `monitor`, where they are allowed.
    pub(crate) fn adopt_analysis(
        &mut self,
        task: &Task<'_>,
        local: &Local,
        monitor: &ClaimMonitor,
    ) {
        if self.allows(&task.bounds, Shortcut::Alike) {
            self.quotient = Some(local.bisimulation_quotient(monitor).into());
        }
        if self.kinds_needing_analysis(&task.bounds).any(|kind| kind == Shortcut::Order) {
            let visibility = local.monitor.visibility(&monitor.claims);
            self.ample = Ample::new(&local.reachability, self.quotient.clone(), visibility);
        }
        self.analysed = local.occurring_values(task);
    }

    /// Looks for interchangeable nodes, if symmetry reduction is allowed. `observer` sees the steps
    /// that are taken to find them.
    pub(crate) fn find_symmetry(
        &mut self,
        bounds: &Bounds,
        observable: &Observable,
        observer: &mut dyn Observer<DifferentialProcess>,
        meter: &mut dyn Meter,
    ) {
        let mut goes_on = limit_checker(bounds, BYTES_MAX, meter);
        let quotient = self.quotient.as_deref();
        let find = || Symmetry::new(&observable.system, quotient, observer, &mut goes_on);
        let symmetry = self.allows(bounds, Shortcut::Symmetry).then(find);
        self.symmetry = symmetry.map(|it| it.with_share(symmetry_share(&bounds.thresholds)));
    }

    /// Runs one search, pausing it for each attempt at the local analysis that becomes due. Ends
    /// the search early if an attempt succeeds.
    pub(crate) fn search_with_analysis<A>(
        &mut self,
        task: &Task<'_>,
        round: &Round,
        observable: &Observable,
        observer: &mut dyn Observer<DifferentialProcess>,
        meter: &mut dyn Meter,
        mut analyse: impl FnMut(&mut Exploration<'_>) -> Option<A>,
    ) -> Outcome<Searching<A>> {
        let bounds = &task.bounds;
        if round.reason == Reason::ManyStates
            && task.has_transactions_with_liars()
            && self.allows(bounds, Shortcut::Transactions)
        {
            let wanted = LateRules { transactions: true, ..LateRules::default() };
            let budget = LateBudget { states_min: 0, discarded_percent: DISCARDED_PERCENT };
            self.late = LateReductions::new(&observable.system, &bounds.options(), wanted, budget);
        }
        let mut next = self.attempt.take_if(|_| round.method == Method::Reduced);
        let mut make = |attempt: Attempt, bytes_used: u64, meter: &mut dyn Meter| {
            let bytes = bounds.memory_max_bytes.saturating_sub(bytes_used);
            let effort = Effort::new(attempt.steps, bytes);
            let mut exploration = Exploration::new(bounds, observable, effort, meter);
            let analysis = exploration.may_succeed().then(|| analyse(&mut exploration))??;
            Some((attempt.states_needed_for(exploration.steps_needed), analysis))
        };
        let mut made = None;
        let mut watch = |progress: &Progress| {
            meter.watch(progress)?;
            if let Some(attempt) = next.filter(|it| it.is_due(progress) && made.is_none()) {
                next = Some(attempt.next());
                made = make(attempt, progress.memory_bytes, meter);
            }
            if made.is_some() { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        };
        let system = &observable.system;
        let mut options = round.search_options(bounds);
        options.states_max = options.states_max.into_iter().chain(self.budget).min();
        let reduction = self.for_method(round.method);
        let report = match round.method {
            Method::Strategy(strategy, seed) => Ok(evc_search::explore_with_strategy(
                system, observer, reduction, strategy, seed, &options, &mut watch,
            )),
            _ if round.question == Question::Refinement => {
                evc_search::check_refinement(system, observer, reduction, &options, &mut watch)
            }
            _ => {
                evc_search::explore_with_observer(system, observer, reduction, &options, &mut watch)
            }
        };
        let report = report.map_err(other_error)?;
        // A symmetry group that costs more time than it saves may still bring the search within its
        // state limit.
        if matches!(report.verdict, Verdict::Incomplete(Limit::States(_)))
            && round.trial.is_none()
            && self.budget.is_none()
            && !matches!(round.method, Method::Strategy(..))
            && self.symmetry.as_mut().is_some_and(Symmetry::use_largest_group)
        {
            self.attempt = self.attempt.or(next);
            let verdict = Verdict::Incomplete(Limit::Misled);
            return Ok(Searching::Ended(Report { verdict, ..report }));
        }
        if let Verdict::Incomplete(Limit::States(_) | Limit::Memory(_)) = report.verdict
            && round.trial.is_none()
            && let Some(attempt) = next.and_then(|it| it.final_attempt(report.coverage.states))
        {
            next = Some(attempt.next());
            made = make(attempt, 0, meter);
        }
        let Some((states_needed, analysis)) = made else {
            self.attempt = self.attempt.or(next);
            return Ok(Searching::Ended(report));
        };
        self.is_unanalysed = false;
        self.states_needed = states_needed;
        Ok(Searching::Analysed(analysis))
    }

    /// Returns whether searches combine steps into transactions because there are Byzantine nodes.
    /// A search in single steps, which would find a shorter run, is then too large.
    pub(crate) fn has_transactions_with_liars(&self) -> bool {
        let rules = self.late.as_ref().map(LateReductions::active_rules);
        rules.is_some_and(|rules| rules.transactions && !rules.saturation)
    }

    /// Returns the reductions that a search with `method` uses.
    fn for_method(&mut self, method: Method) -> Reduction<'_, DifferentialProcess> {
        let orders = match (method, &mut self.late) {
            (Method::Reduced, Some(late)) if self.ample.is_none() => Orders::Late(late),
            (Method::Reduced | Method::Strategy(..), _) => Orders::Reduced(self.ample.as_mut()),
            (Method::AllOrders, _) => Orders::All,
        };
        Reduction { quotient: self.quotient.as_deref(), symmetry: self.symmetry.as_mut(), orders }
    }

    /// Combines the values `seen` by a search with those of the local analysis. A reduced search
    /// can miss values that occur in merged processes or in other orders of steps.
    pub(crate) fn gather_values(&self, seen: Occurring) -> Gathered {
        if self.quotient.is_none() && self.ample.is_none() {
            return Gathered::exact(seen);
        }
        Gathered::reduced(seen, self.analysed.as_ref())
    }

    /// Returns a report on the reductions after a search that has visited `states` states.
    /// `asymmetric` finds a claim that distinguishes some labels from their images under a
    /// permutation.
    pub(crate) fn report(
        &self,
        task: &Task<'_>,
        observable: &Observable,
        states: u64,
        asymmetric: &dyn Fn(&LabelImages) -> Option<Claim>,
    ) -> Reduced {
        let merges = self.quotient.is_some();
        let describe = |it| {
            symmetry_report::describe_symmetry(it, task, observable, merges, states, asymmetric)
        };
        let remarks = Remarks {
            symmetry: self.symmetry.as_ref().and_then(describe),
            is_saturated: self.late.as_ref().is_some_and(LateReductions::has_saturated),
            ..Remarks::default()
        };
        let mut obstacles = self.obstacles.clone();
        let bounds = &task.bounds;
        if self.is_unanalysed && bounds.local_max.is_none() {
            obstacles.extend(self.kinds_needing_analysis(bounds).map(|kind| (kind, UNANALYSED)));
        }
        // `Alike` and `Order` each have a late variant, which is subject to different obstacles.
        let late = self.late.as_ref().map(LateReductions::active_rules).unwrap_or_default();
        if late.idle_messages {
            obstacles.remove(&Shortcut::Alike);
        }
        if late.transactions {
            obstacles.remove(&Shortcut::Order);
        }
        let needed_by_late = self.late.as_ref().map_or(0, LateReductions::states_needed);
        let states_needed = self.states_needed.max(needed_by_late);
        Reduced { remarks, obstacles, is_unanalysed: self.is_unanalysed, states_needed }
    }
}
