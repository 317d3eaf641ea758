//! The reductions of the rounds for safety and for refinements, and the search that uses them.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::rc::Rc;

use evc_interp::Message;
use evc_reference::Claim;
use evc_search::{
    Ample, Bisimulation, Delays, LabelImages, LateBudget, LateReductions, LateRules, Limit,
    Network, Observer, Orders, Progress, Reduction, Report, Symmetry, Verdict,
    obstacle_to_saturation,
};

use crate::analysis::attempts::{self, Attempt};
use crate::analysis::exploration::{BYTES_MAX, Effort, Exploration, within};
use crate::analysis::local::Local;
use crate::analysis::symmetry_report;
use crate::budget::{DISCARDED_PERCENT, symmetry_share};
use crate::error::{Outcome, input};
use crate::monitor::ClaimMonitor;
use crate::plan::findings::{Reduced, Remarks};
use crate::plan::round::{Method, Question, Reason, Round};
use crate::scope::bounds::{Bounds, ReductionKind};
use crate::scope::supervisor::Meter;
use crate::system::occurring::{Gathered, Occurring};
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, READS_EACH_STATE, Task};

/// Why reductions are missing if no attempt at the local analysis has succeeded.
const UNANALYSED: &str = "the analysis of each process alone has reached a limit";

/// The reductions that are enabled and sound for a system and its claims.
#[derive(Default)]
pub(crate) struct Reductions {
    /// The reductions that would be unsound, each with the reason.
    obstacles: BTreeMap<ReductionKind, &'static str>,
    quotient: Option<Rc<Bisimulation<DifferentialProcess>>>,
    ample: Option<Ample<DifferentialProcess>>,
    /// The values of the local analysis for these two, if the task needs all values.
    analysed: Option<Occurring>,
    symmetry: Option<Symmetry<DifferentialProcess>>,
    late: Option<LateReductions>,
    /// Whether the local analysis has given up each time.
    is_unanalysed: bool,
    /// The next attempt at it, if there is one.
    attempt: Option<Attempt>,
    /// The limit of states with which a search still gets the attempt that has succeeded.
    states_needed: u64,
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
        let liars = bounds.lies.as_ref().map(|_| "there are liars");
        let route = bounds.route.map(|_| "the search is not breadth first");
        // A crash resets a process, so its future depends on more than its class. Processes that
        // count as one for a refinement can send different values, which liars could use.
        let crashes = (bounds.network.crash > 0).then_some("nodes restart");
        let alike = crashes.or(liars.filter(|_| round.question == Question::Refinement));
        let bound = task.bound.as_ref().map(|_| READS_EACH_STATE);
        let saturation = bound.or(obstacle_to_saturation(system, bounds.depth_max)).or(route);
        let obstacles = [
            (ReductionKind::Alike, alike),
            (ReductionKind::Order, bound.or(obstacle_to_order(task, round))),
            (ReductionKind::Symmetry, bound.or(liars).or(route)),
            (ReductionKind::Saturation, saturation),
        ];
        let messages = system.tracks_messages().then_some("undelivered messages are counted");
        let obstacles = obstacles.map(|(kind, reason)| (kind, messages.or(reason)));
        let wanted = obstacles.into_iter().filter(|(kind, _)| bounds.reductions.contains(kind));
        let mut reductions = Self {
            obstacles: wanted.filter_map(|(kind, reason)| Some((kind, reason?))).collect(),
            ..Self::default()
        };
        let wanted = LateRules {
            saturation: reductions.allows(bounds, ReductionKind::Saturation),
            idle_messages: bounds.reductions.contains(&ReductionKind::Alike),
            // With liars, transactions begin after the trial.
            transactions: bounds.reductions.contains(&ReductionKind::Order) && liars.is_none(),
        };
        // A search that ends within its limit only with these reductions has to get them in time.
        let states_min = bounds.thresholds.saturation_states;
        let states_min = bounds.states_max.map_or(states_min, |max| states_min.min(max / 2));
        let budget = LateBudget { states_min, discarded_percent: DISCARDED_PERCENT };
        reductions.late = LateReductions::new(system, &bounds.options(), wanted, budget);
        reductions
    }

    /// Whether a reduction is enabled and sound.
    pub(crate) fn allows(&self, bounds: &Bounds, kind: ReductionKind) -> bool {
        bounds.reductions.contains(&kind) && !self.obstacles.contains_key(&kind)
    }

    /// The allowed reductions that need the local analysis. With liars, `order` stands for
    /// transactions, which do not.
    pub(crate) fn of_analysis(&self, bounds: &Bounds) -> impl Iterator<Item = ReductionKind> {
        let order = bounds.lies.is_none().then_some(ReductionKind::Order);
        [ReductionKind::Alike].into_iter().chain(order).filter(|kind| self.allows(bounds, *kind))
    }

    /// Makes the first attempt at a local analysis. If it fails, searches make further ones.
    pub(crate) fn analyse<A>(
        &mut self,
        bounds: &Bounds,
        round: &Round,
        observable: &Observable,
        meter: &mut dyn Meter,
        analyse: impl FnOnce(&mut Exploration<'_>) -> Option<A>,
    ) -> Option<A> {
        let effort = attempts::first(bounds, observable, meter);
        let analysis = analyse(&mut Exploration::new(bounds, observable, effort, meter));
        self.is_unanalysed = analysis.is_none();
        self.attempt = Attempt::second(bounds, round, observable).filter(|_| self.is_unanalysed);
        analysis
    }

    /// Makes no further attempts, because a new search would forget a known violation.
    pub(crate) fn stop_analysing(&mut self) {
        self.attempt = None;
    }

    /// Merges processes from now on. `analysed` are the values of the local analysis, if the task
    /// needs all values.
    pub(crate) fn merge(
        &mut self,
        quotient: Bisimulation<DifferentialProcess>,
        analysed: Option<Occurring>,
    ) {
        self.quotient = Some(quotient.into());
        self.analysed = analysed;
    }

    /// Adds the reductions that a local analysis gives to the claims of a monitor.
    pub(crate) fn adopt(&mut self, task: &Task<'_>, local: &Local, monitor: &ClaimMonitor) {
        if self.allows(&task.bounds, ReductionKind::Alike) {
            self.quotient = Some(local.quotient(monitor).into());
        }
        if self.allows(&task.bounds, ReductionKind::Order) {
            let visibility = local.monitor.visibility(&monitor.claims);
            self.ample = Ample::new(&local.reachability, self.quotient.clone(), visibility);
        }
        self.analysed = local.values(task);
    }

    /// Looks for interchangeable nodes, if that is allowed. The observer sees the steps meanwhile.
    pub(crate) fn find_symmetry(
        &mut self,
        bounds: &Bounds,
        observable: &Observable,
        observer: &mut dyn Observer<DifferentialProcess>,
        meter: &mut dyn Meter,
    ) {
        let mut goes_on = within(bounds, BYTES_MAX, meter);
        let quotient = self.quotient.as_deref();
        let find = || Symmetry::new(&observable.system, quotient, observer, &mut goes_on);
        let symmetry = self.allows(bounds, ReductionKind::Symmetry).then(find);
        self.symmetry = symmetry.map(|it| it.with_share(symmetry_share(&bounds.thresholds)));
    }

    /// Searches once, and makes the attempts at the local analysis that become due.
    pub(crate) fn search<A>(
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
            && self.allows(bounds, ReductionKind::Order)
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
            Some((attempt.states_for(exploration.steps_needed), analysis))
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
        let options = round.options(bounds);
        let reduction = self.of(round.method);
        let report = match round.method {
            Method::Strategy(strategy, seed) => Ok(evc_search::explore_with(
                system, observer, reduction, strategy, seed, &options, &mut watch,
            )),
            _ if round.question == Question::Refinement => {
                evc_search::refine(system, observer, reduction, &options, &mut watch)
            }
            _ => evc_search::watch(system, observer, reduction, &options, &mut watch),
        };
        let report = report.map_err(input)?;
        // A group that does not pay in time may still bring the search within its limit of states.
        if matches!(report.verdict, Verdict::Incomplete(Limit::States(_)))
            && round.trial.is_none()
            && !matches!(round.method, Method::Strategy(..))
            && self.symmetry.as_mut().is_some_and(Symmetry::use_largest_group)
        {
            self.attempt = self.attempt.or(next);
            let verdict = Verdict::Incomplete(Limit::Misled);
            return Ok(Searching::Ended(Report { verdict, ..report }));
        }
        if let Verdict::Incomplete(Limit::States(_) | Limit::Memory(_)) = report.verdict
            && round.trial.is_none()
            && let Some(attempt) = next.and_then(|it| it.last(report.coverage.states))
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

    /// Whether searches take transactions because they have liars. A search in single steps, which
    /// would find a shorter run, is then too large.
    pub(crate) fn has_transactions_with_liars(&self) -> bool {
        let rules = self.late.as_ref().map(LateReductions::rules);
        rules.is_some_and(|rules| rules.transactions && !rules.saturation)
    }

    /// Those that a search with that method uses.
    fn of(&mut self, method: Method) -> Reduction<'_, DifferentialProcess> {
        let orders = match (method, &mut self.late) {
            (Method::Reduced, Some(late)) if self.ample.is_none() => Orders::Late(late),
            (Method::Reduced | Method::Strategy(..), _) => Orders::Reduced(self.ample.as_mut()),
            (Method::AllOrders, _) => Orders::All,
        };
        Reduction { quotient: self.quotient.as_deref(), symmetry: self.symmetry.as_mut(), orders }
    }

    /// The values of a search with these reductions. Merged processes and other orders can have
    /// further values.
    pub(crate) fn gather(&self, seen: Occurring) -> Gathered {
        if self.quotient.is_none() && self.ample.is_none() {
            return Gathered::exact(seen);
        }
        Gathered::reduced(seen, self.analysed.as_ref())
    }

    /// The report on them after a search that has visited so many states. `asymmetric` names a
    /// claim that tells some labels from their images.
    pub(crate) fn report(
        &self,
        task: &Task<'_>,
        observable: &Observable,
        states: u64,
        asymmetric: &dyn Fn(&LabelImages) -> Option<Claim>,
    ) -> Reduced {
        let merges = self.quotient.is_some();
        let describe =
            |it| symmetry_report::describe(it, task, observable, merges, states, asymmetric);
        let remarks = Remarks {
            symmetry: self.symmetry.as_ref().and_then(describe),
            is_saturated: self.late.as_ref().is_some_and(LateReductions::has_saturated),
            ..Remarks::default()
        };
        let mut obstacles = self.obstacles.clone();
        let bounds = &task.bounds;
        if self.is_unanalysed && bounds.local_max.is_none() {
            obstacles.extend(self.of_analysis(bounds).map(|kind| (kind, UNANALYSED)));
        }
        // These two have a late form, which other obstacles stop.
        let late = self.late.as_ref().map(LateReductions::rules).unwrap_or_default();
        if late.idle_messages {
            obstacles.remove(&ReductionKind::Alike);
        }
        if late.transactions {
            obstacles.remove(&ReductionKind::Order);
        }
        let discarded_states = self.late.as_ref().map_or(0, LateReductions::states_needed);
        let states_needed = self.states_needed.max(discarded_states);
        Reduced { remarks, obstacles, is_unanalysed: self.is_unanalysed, states_needed }
    }
}

/// Why a search has to try all orders of steps, if it has to.
fn obstacle_to_order(task: &Task<'_>, round: &Round) -> Option<&'static str> {
    let bounds = &task.bounds;
    let Network { crash, delays, copies, drift, .. } = bounds.network;
    let has_invariants = round.claims.iter().any(|it| task.reference.is_global_invariant(*it));
    let obstacles = [
        (crash > 0, "nodes restart"),
        (delays == Delays::Timed, "delays are timed"),
        (drift.is_some(), "deadlines make the order of steps matter"),
        (copies != u32::MAX, "`copies` makes the order of messages matter"),
        (bounds.depth_max.is_some(), "the depth is limited"),
        (round.question == Question::Refinement, "a refinement reads the order of steps"),
        (has_invariants, "a global invariant reads each state"),
    ];
    let route = bounds.route.map(|_| "the search is not breadth first");
    route.or_else(|| match bounds.lies {
        Some(_) => task.obstacle_to_transactions(),
        None => obstacles.into_iter().find_map(|(applies, reason)| applies.then_some(reason)),
    })
}
