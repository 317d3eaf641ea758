//! The rounds for a claim that a deterministic automaton decides: that every run is also a run of
//! another specification, or is linearizable.
//!
//! A search visits the pairs of a state of the system and one of the automaton. A step that the
//! automaton refuses is a violation. Usually the other specification is one process, whose steps
//! are the values of classes of the refining specification. That process is explored on its own
//! first. The states of a distributed specification and the histories of calls are computed when
//! the search reaches them.
//!
//! The order of all observed steps matters to the automaton, and so do their locations. So partial
//! order and symmetry reduce only the steps that it does not see, such as those of replicas.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::rc::Rc;

use evc_claims::{Linearizable, Observed, Refused, Samples, Seen};
use evc_hir as hir;
use evc_interp::Message;
use evc_reference::{Claim, Reference};
use evc_runtime::{Header, Loc, Send};
use evc_search::{
    Ample, Automaton, Bisimulation, Faults, LabelId, Limit, LocalReachability, Monitor,
    NoAutomaton, Observer, Options, Progress, Report, Symmetry, Verdict, Violation, Visibility,
    explore_with, refine,
};

use crate::analysis::exploration::within;
use crate::analysis::local::BYTES_MAX;
use crate::analysis::reductions::Reductions;
use crate::confirm::counterexample::{End, Suspect};
use crate::error::{Outcome, input};
use crate::plan::evidence::{Applies, Evidence};
use crate::plan::findings::{Ending, Role, Searched};
use crate::plan::round::{Method, Reason, Round};
use crate::scope::bounds::ReductionKind;
use crate::scope::supervisor::Meter;
use crate::system::observations::Observations;
use crate::system::observed_fault::has_report;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use attempts::Attempt;
use distributed::Distributed;
use refined_step::{RefinedStep, taken};

mod attempts;
mod distributed;
mod refined_step;

/// The maximum number of states of a refined specification.
const STATES_MAX: u64 = 4_000_000;

/// The data that the rounds share.
pub(crate) struct Refinement {
    observable: Observable,
    steps: Steps,
    reductions: Reductions,
    /// The next attempt at the local analysis, if all so far have failed.
    attempt: Option<Attempt>,
}

/// A local analysis. It takes steps that no run has, so it has an observer of its own.
struct Analysis {
    steps: Steps,
    reachability: Option<Rc<LocalReachability<DifferentialProcess>>>,
}

impl Analysis {
    /// Makes an attempt, if there is one. Returns the next attempt if it has failed.
    fn attempt(
        &mut self,
        attempt: Option<Attempt>,
        task: &Task<'_>,
        observable: &Observable,
        meter: &mut dyn Meter,
    ) -> Option<Attempt> {
        let made = attempt?.make(&task.bounds, observable, &mut self.steps, meter);
        self.reachability = made.map(Rc::new);
        attempt?.next().filter(|_| self.reachability.is_none())
    }
}

/// The observer that maps the steps of a system to those of an automaton.
struct Steps {
    reference: Reference,
    observations: Observations,
    /// The headers of the outputs that the claim observes.
    headers: BTreeSet<Header>,
    /// The labels of the steps that the current search has computed.
    occurring: BTreeSet<LabelId>,
    /// Whether some run takes a step in a refined specification.
    has_step: bool,
    /// The distinct steps, indexed by label, and the label of each step.
    seen: Vec<Seen>,
    labels: BTreeMap<Seen, LabelId>,
    /// For each label, the steps that it takes in a refined specification, or why they are unknown.
    taken: Vec<Result<Vec<RefinedStep>, Refused>>,
    /// `None` if the steps are only numbered.
    specification: Option<Specification>,
    rules: Monitor,
    /// The error, if an automaton that is computed on demand has failed.
    obstacle: Option<Refused>,
}

/// The numbers of the actions of an automaton, with their values.
type ActionNumbers = BTreeMap<Message, u32>;

/// The specification of the allowed steps.
enum Specification {
    /// One process, whose automaton is in the monitor: the index of the refinement, and the numbers
    /// of the actions.
    Single(usize, ActionNumbers),
    /// The index of the refinement, and its processes.
    Distributed(usize, Box<Distributed>),
    Linearizable(Box<Linearizable>),
}

impl Refinement {
    /// The classes that a claim observes.
    pub(crate) fn observed(reference: &Reference, claim: Claim) -> Result<Vec<Observed>, Refused> {
        let Claim::Refinement(at) = claim else {
            return Ok(Linearizable::new(reference, claim)?.observed.into());
        };
        let steps = reference.hir().refinements[at as usize].steps.iter();
        Ok(steps.map(|step| Observed::whole(step.class.clone().into())).collect())
    }

    /// Whether processes are explored alone, to merge them or to find steps that commute.
    pub(crate) fn analyses(task: &Task<'_>) -> bool {
        // There are three exceptions. A single process is the whole system. A crash resets a
        // process. Processes that count as one can send different values, which liars could use.
        (task.bounds.reductions.contains(&ReductionKind::Alike) || task.bounds.has_partial_order())
            && task.deployment.config.internal().nth(1).is_some()
            && task.bounds.network.crash == 0
            && task.bounds.lies.is_none()
    }

    /// Takes a round.
    pub(crate) fn round(
        kept: &mut Option<Self>,
        task: &Task<'_>,
        round: &Round,
        meter: &mut dyn Meter,
    ) -> Outcome<Ending> {
        let claim = round.claims[0];
        let search = match kept {
            Some(search) => search,
            None => match Self::new(task, claim, meter)? {
                Ok(search) => kept.insert(search),
                Err(reason) => return Ok(Searched::refused(&[claim], &reason).into()),
            },
        };
        if !matches!(round.reason, Reason::Corrected | Reason::Analysed) {
            let first = Self::analyses(task).then(|| Attempt::first(&task.bounds, round));
            let mut analysis = search.empty_analysis(task, claim);
            search.attempt = analysis.attempt(first, task, &search.observable, meter);
            search.reductions = search.reduce(task, round, analysis, meter);
        }
        let Some(Report { verdict, coverage }) = search.search(task, round, meter)? else {
            return Ok(Ending::Again(Reason::Analysed));
        };
        let Self { observable, steps, reductions, .. } = search;
        let values = Some(reductions.gather(steps.observations.occurring()));
        let mut searched = Searched { coverage, values, ..Searched::default() };
        let fault = steps.observations.obstacle();
        let is_complete = verdict == Verdict::Verified;
        let unviolated = Evidence::Unviolated { applies: steps.applies(), samples: Samples::new() };
        let evidence = match verdict {
            Verdict::Incomplete(Limit::Misled) => {
                steps.forget();
                return Ok(Ending::Again(Reason::Corrected));
            }
            _ if let Some(obstacle) = steps.obstacle() => Evidence::Unknown(obstacle),
            Verdict::Verified if let Some(fault) = &fault => Evidence::Unknown(fault.clone()),
            Verdict::Violated(run)
                if let Some(fault) = &fault
                    && observable.has_observed_fault(&run.choices) =>
            {
                Evidence::Unknown(fault.clone())
            }
            Verdict::Verified if let Some(doubt) = steps.doubt() => Evidence::Unknown(doubt),
            Verdict::Verified => unviolated,
            Verdict::Incomplete(Limit::Reduced) => {
                return Ok(Ending::Again(Reason::NoTransactions));
            }
            // The round for safety reports a fault without a run.
            Verdict::Incomplete(limit) | Verdict::Unshown(Violation::Fault(_), limit) => {
                searched.limit = Some(meter.reason(limit));
                fault.or_else(|| steps.doubt()).map_or(unviolated, Evidence::Unknown)
            }
            Verdict::Unshown(_, limit) => {
                searched.limit = Some(meter.reason(limit));
                let reason = "some run may violate it, and a limit ended the search for that run";
                Evidence::Unknown(fault.unwrap_or_else(|| Refused::new(reason)))
            }
            Verdict::Violated(run) => {
                let is_refusal = run.violation == Violation::Refusal;
                let suspect = Suspect {
                    network: task.bounds.network,
                    claim: is_refusal.then_some(claim),
                    end: End::Any,
                    choices: &run.choices,
                    is_shortest: run.is_shortest,
                };
                task.confirm(&suspect)?.map_or_else(Evidence::Unknown, |found| {
                    searched.found = Some(found);
                    if is_refusal { Evidence::Violated } else { unviolated }
                })
            }
        };
        let has_all = is_complete && matches!(evidence, Evidence::Unviolated { .. });
        searched.role = Role::Refinement {
            is_free_of_faults: has_all && coverage.faults == 0,
            remarks: reductions.remarks(&observable.observations.schema, coverage.states),
        };
        searched.claims = vec![(claim, evidence)];
        Ok(searched.into())
    }

    /// Searches once. Returns `None` if an analysis has succeeded meanwhile, and has given new
    /// reductions.
    fn search(
        &mut self,
        task: &Task<'_>,
        round: &Round,
        meter: &mut dyn Meter,
    ) -> Outcome<Option<Report<Message>>> {
        let mut analysis = self.empty_analysis(task, round.claims[0]);
        let Self { observable, steps, reductions, attempt } = self;
        let options = round.options(&task.bounds);
        let reduction = reductions.of(round.method);
        let mut progress = |progress: &Progress| {
            meter.watch(progress)?;
            if attempt.is_some_and(|attempt| attempt.is_due(observable, progress)) {
                *attempt = analysis.attempt(*attempt, task, observable, meter);
            }
            analysis.reachability.iter().try_for_each(|_| ControlFlow::Break(()))
        };
        let system = &observable.system;
        let report = match round.method {
            Method::Strategy(strategy, seed) => {
                explore_with(system, steps, reduction, strategy, seed, &options, &mut progress)
            }
            _ => refine(system, steps, reduction, &options, &mut progress).map_err(input)?,
        };
        observable.check()?;
        if let Verdict::Incomplete(limit) | Verdict::Unshown(_, limit) = report.verdict
            && matches!(limit, Limit::States(_) | Limit::Memory(_) | Limit::Depth(_))
        {
            *attempt = analysis.attempt(attempt.map(Attempt::last), task, observable, meter);
        }
        if analysis.reachability.is_none() {
            return Ok(Some(report));
        }
        steps.forget();
        self.reductions = self.reduce(task, round, analysis, meter);
        Ok(None)
    }

    fn empty_analysis(&self, task: &Task<'_>, claim: Claim) -> Analysis {
        let steps = Steps::new(task, claim, self.observable.observations.clone());
        Analysis { steps, reachability: None }
    }

    fn new(task: &Task<'_>, claim: Claim, meter: &mut dyn Meter) -> Outcome<Result<Self, Refused>> {
        let observable = match Self::observed(&task.reference, claim) {
            Ok(observed) => task.observe(&observed, task.bounds.network)?,
            Err(reason) => Err(reason),
        };
        let observable = match observable {
            Ok(observable) => observable,
            Err(reason) => return Ok(Err(reason)),
        };
        let mut steps = Steps::new(task, claim, observable.observations.clone());
        steps.rules = Monitor::lazy();
        let specification = match claim {
            Claim::Refinement(at) => {
                let refinement = &task.deployment.analysis.hir.refinements[at as usize];
                if refinement.is_distributed() {
                    Distributed::new(task, at as usize)?
                        .map(|spec| Specification::Distributed(at as usize, spec.into()))
                } else {
                    explore(task, at as usize, meter)?.map(|(automaton, actions)| {
                        steps.rules = Monitor::refining(automaton);
                        steps.rules.await_step(true);
                        Specification::Single(at as usize, actions)
                    })
                }
            }
            _ => Linearizable::new(&task.reference, claim)
                .map(|spec| Specification::Linearizable(spec.into())),
        };
        Ok(specification.map(|spec| Self {
            observable,
            steps: Steps { specification: Some(spec), ..steps },
            reductions: Reductions::default(),
            attempt: None,
        }))
    }

    /// Finds the reductions for a round. A trial only merges processes.
    fn reduce(
        &self,
        task: &Task<'_>,
        round: &Round,
        Analysis { mut steps, reachability }: Analysis,
        meter: &mut dyn Meter,
    ) -> Reductions {
        let bounds = &task.bounds;
        let is_large = round.trial.is_none() && round.method == Method::Reduced;
        let mut reductions = Reductions::default();
        if let Some(reachability) = reachability {
            reductions.analysed = task.needs_all_values().then(|| steps.observations.occurring());
            // Each label takes other steps, so none stands for another.
            let visibility = vec![Visibility::Global; steps.seen.len()];
            let merges = bounds.reductions.contains(&ReductionKind::Alike);
            reductions.quotient =
                merges.then(|| Bisimulation::new(&reachability, &visibility).into());
            // A partial order can move a violation beyond a limit of depth.
            if is_large && bounds.has_partial_order() && bounds.depth_max.is_none() {
                reductions.ample =
                    Ample::new(&reachability, reductions.quotient.clone(), visibility);
            }
        }
        if is_large {
            reductions.saturate(bounds, &self.observable.system);
        }
        if is_large && bounds.lies.is_none() && bounds.reductions.contains(&ReductionKind::Symmetry)
        {
            let mut goes_on = within(bounds, BYTES_MAX, meter);
            let quotient = reductions.quotient.as_deref();
            reductions.symmetry =
                Some(Symmetry::new(&self.observable.system, quotient, &mut steps, &mut goes_on));
        }
        reductions
    }
}

impl Steps {
    fn new(task: &Task<'_>, claim: Claim, observations: Observations) -> Self {
        Self {
            reference: task.reference.clone(),
            observations,
            headers: task.reference.observed_headers(claim),
            occurring: BTreeSet::new(),
            has_step: false,
            taken: Vec::new(),
            seen: Vec::new(),
            labels: BTreeMap::new(),
            specification: None,
            rules: Monitor::default(),
            obstacle: None,
        }
    }

    /// Forgets which steps occur. A wrong automorphism may have given steps that no run has.
    fn forget(&mut self) {
        self.occurring.clear();
        if let Some(Specification::Single(..)) = self.specification {
            self.has_step = false;
            self.rules.await_step(true);
        }
        self.observations.fault = None;
    }

    /// The steps that the occurring labels take in a refined specification.
    fn taken(&self) -> impl Iterator<Item = &Result<Vec<RefinedStep>, Refused>> {
        self.occurring.iter().map(|label| &self.taken[label.index()])
    }

    /// The error, if the automaton has failed.
    fn obstacle(&self) -> Option<Refused> {
        match &self.specification {
            Some(Specification::Single(..)) => {
                self.taken().filter_map(|steps| steps.as_ref().err()).last().cloned()
            }
            _ => self.obstacle.clone(),
        }
    }

    /// Why a run that the automaton has not refused may still violate the claim.
    fn doubt(&self) -> Option<Refused> {
        match &self.specification {
            Some(Specification::Linearizable(calls)) => calls.doubt.clone(),
            _ => None,
        }
    }

    /// Whether the claim applies to the runs so far.
    fn applies(&self) -> Applies {
        Applies::known(match &self.specification {
            Some(Specification::Linearizable(calls)) => calls.has_answers,
            _ => self.has_step,
        })
    }

    /// The label of a step that has none yet.
    fn add(&mut self, seen: Seen) -> LabelId {
        if let Some(Specification::Single(index, _) | Specification::Distributed(index, _)) =
            &self.specification
        {
            self.taken.push(taken(&self.reference, *index, &seen));
        }
        if let Some(Specification::Single(_, numbers)) = &self.specification {
            let number = |step: &RefinedStep| numbers.get(&step.msg).copied();
            self.rules.take(match self.taken.last().expect("it was just added") {
                Ok(steps) => steps.iter().map(number).collect(),
                // The search ends there, and the obstacle is reported instead of a violation.
                Err(_) => vec![None],
            });
        }
        let label = LabelId::new(self.seen.len() as u32);
        self.seen.push(seen.clone());
        self.labels.insert(seen, label);
        label
    }
}

impl Observer<DifferentialProcess> for Steps {
    fn see(&mut self, loc: Loc, msg: &Message, sends: &mut Vec<Send<Message>>) -> Vec<LabelId> {
        // The label of an observed fault takes no steps, but keeps processes apart.
        let is_reported = has_report(sends);
        let mut seen = self.observations.take(loc, msg, sends);
        seen.outputs.retain(|output| self.headers.contains(&output.msg.header));
        if !is_reported && seen.outputs.is_empty() && seen.values.iter().all(Vec::is_empty) {
            return Vec::new();
        }
        let label = self.labels.get(&seen).copied().unwrap_or_else(|| self.add(seen));
        self.occurring.insert(label);
        vec![label]
    }

    fn extend(&mut self, stage: u32, label: LabelId) {
        if self.rules.knows_step(stage, label) {
            return;
        }
        let seen = &self.seen[label.index()];
        let after = match &mut self.specification {
            Some(Specification::Distributed(_, processes)) => {
                let taken = self.taken[label.index()].as_ref().map_err(Refused::clone);
                self.has_step |= taken.as_ref().is_ok_and(|steps| !steps.is_empty());
                taken.and_then(|steps| processes.after(stage, steps))
            }
            Some(Specification::Linearizable(calls)) => calls.after(stage, seen),
            Some(Specification::Single(..)) => {
                self.has_step = true;
                return self.rules.await_step(false);
            }
            None => panic!("no search has an observer that only numbers steps"),
        };
        // The search ends at a step that is refused, and the obstacle is reported instead of a
        // violation.
        let after = after.unwrap_or_else(|reason| {
            self.obstacle = Some(reason);
            None
        });
        self.rules.add_step(stage, label, after);
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

/// The automaton of a refined specification that is one process, and the numbers of its actions; or
/// why it has none.
fn explore(
    task: &Task<'_>,
    index: usize,
    meter: &mut dyn Meter,
) -> Outcome<Result<(Automaton, ActionNumbers), Refused>> {
    let loc = Loc::new(&task.deployment.analysis.hir.refinements[index].name);
    let process = match task.refined(index, as_one_process, [loc].into_iter())? {
        Ok(mut nodes) => nodes.remove(&loc).flatten().expect("its main class is everywhere"),
        Err(reason) => return Ok(Err(reason)),
    };
    let states_max = Some(task.bounds.states_max.map_or(STATES_MAX, |limit| limit.min(STATES_MAX)));
    let options =
        Options { states_max, depth_max: None, faults: Faults::Allowed, ..task.bounds.options() };
    let mut progress = |progress: &Progress| meter.watch(progress);
    let explored = evc_search::explore_process(loc, process, &options, &mut progress);
    // Without merging, each state of a system that forgets something would be paired with many
    // equivalent states of the refined specification.
    let merges = task.bounds.reductions.contains(&ReductionKind::Alike);
    Ok(match explored {
        Ok((automaton, actions)) => {
            Ok((if merges { automaton.merged() } else { automaton }, actions))
        }
        Err(NoAutomaton::Fault(fault)) => Err(Refused::new(fault)),
        Err(NoAutomaton::Limit(_, states)) => {
            Err(Refused::new(format!("a limit ended the search of `{loc}` after {states} states")))
        }
    })
}

/// A refined specification as one process, wherever its main class would place processes.
fn as_one_process(refinement: &hir::Refinement) -> hir::Hir {
    let mut spec = hir::Hir::clone(&refinement.spec);
    if let Some(main) = &mut spec.main {
        let nothing = hir::Expr { kind: hir::ExprKind::Null, ..main.clone() };
        // A class that does not halt.
        main.kind = hir::ExprKind::Form(hir::ClassForm::Prior, nothing.into());
    }
    spec
}
