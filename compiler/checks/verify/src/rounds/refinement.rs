//! The rounds for a claim that a deterministic automaton decides: that every run is also a run of
//! another specification, or is linearizable.
//!
//! A search visits pairs of a system state and an automaton state. A step that the automaton
//! rejects is a violation. Usually the other specification is one process, whose steps are the
//! values of classes of the refining specification. That process is explored on its own first. The
//! states of a distributed specification and the histories of calls are computed when the search
//! reaches them.
//!
//! The order of all observed steps matters to the automaton, so nodes are interchangeable only if
//! the automaton cannot distinguish their steps.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_claims::{Linearizable, Observed, Refused, Samples, Seen};
use evc_hir as hir;
use evc_interp::Message;
use evc_reference::{Claim, Reference};
use evc_runtime::{Header, Loc, Send};
use evc_search::{
    Automaton, Bisimulation, Faults, LabelId, Limit, LocalReachability, Monitor, NoAutomaton,
    Observer, Options, Progress, Report, Verdict, Violation, Visibility,
};

use crate::analysis::exploration::Exploration;
use crate::analysis::reductions::{Reductions, Searching};
use crate::confirm::counterexample::{End, Suspect};
use crate::error::Outcome;
use crate::scope::round::{Reason, Round};
use crate::scope::shortcuts::Shortcut;
use crate::scope::supervisor::Meter;
use crate::system::observations::Observations;
use crate::system::observed_fault::has_fault_report;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};
use crate::verdicts::evidence::{Applies, Evidence, UNSHOWN_VIOLATION};
use crate::verdicts::findings::{Ending, Role, Searched};
use distributed::Distributed;
use refined_step::{RefinedStep, refined_steps_for};

mod distributed;
mod refined_step;

/// The maximum number of states of a refined specification.
const STATES_MAX: u64 = 4_000_000;

/// The data that the rounds for one refinement claim share.
pub(crate) struct Refinement {
    observable: Observable,
    steps: Steps,
    reductions: Reductions,
    /// The number of states that the earlier search of the refined specification visited.
    refined_states: u64,
}

/// A local analysis. It takes steps that no run has, so it has an observer of its own.
struct Analysis {
    steps: Steps,
    reachability: Rc<LocalReachability<DifferentialProcess>>,
}

impl Analysis {
    /// Runs the local analysis for `claim`. Returns `None` if it takes too much effort.
    fn new(
        task: &Task<'_>,
        claim: Claim,
        observable: &Observable,
        exploration: &mut Exploration<'_>,
    ) -> Option<Self> {
        let mut steps = Steps::new(task, claim, observable.observations.clone());
        let mut precisions = exploration.precisions().into_iter();
        let reachability =
            precisions.find_map(|it| exploration.explore_and_label(it, &mut steps))?.into();
        Some(Self { steps, reachability })
    }
}

/// The observer that maps the steps of a system to those of an automaton.
struct Steps {
    reference: Reference,
    observations: Observations,
    /// The headers of the outputs that the claim observes.
    headers: BTreeSet<Header>,
    /// The location of all steps, if the automaton is one process or object.
    site: Option<Loc>,
    /// The labels of the steps that the current search has computed.
    occurring: BTreeSet<LabelId>,
    /// Whether some run takes a step in a refined specification.
    has_step: bool,
    /// The distinct steps, indexed by label, and the label of each step.
    seen: Vec<Seen>,
    labels: BTreeMap<Seen, LabelId>,
    /// For each label, the corresponding steps of the refined specification, or why they are
    /// unknown.
    taken: Vec<Result<Vec<RefinedStep>, Refused>>,
    /// The specification that the steps are checked against, or `None` if the observer only assigns
    /// labels.
    specification: Option<Specification>,
    rules: Monitor,
    /// The error, if an automaton that is computed on demand has failed.
    obstacle: Option<Refused>,
}

/// The ID of each action of an automaton, keyed by the action with its value.
type ActionNumbers = BTreeMap<Message, u32>;

/// The specification of the allowed steps.
enum Specification {
    /// A single process, whose automaton is in the monitor. The fields are the index of the
    /// refinement and the IDs of the actions.
    Single(usize, ActionNumbers),
    /// The index of the refinement, and its processes.
    Distributed(usize, Box<Distributed>),
    Linearizable(Box<Linearizable>),
}

impl Refinement {
    /// The classes that a claim observes.
    pub(crate) fn observed_classes(
        reference: &Reference,
        claim: Claim,
    ) -> Result<Vec<Observed>, Refused> {
        let Claim::Refinement(at) = claim else {
            return Ok(Linearizable::new(reference, claim)?.observed.into());
        };
        let steps = reference.hir().refinements[at as usize].steps.iter();
        Ok(steps.map(|step| Observed::whole(reference, step.class.clone())).collect())
    }

    /// Searches for a step that violates the refinement or linearizability claim of `round`. `kept`
    /// holds the data that repetitions of the round share.
    pub(crate) fn run_round(
        kept: &mut Option<Self>,
        task: &Task<'_>,
        round: &Round,
        meter: &mut dyn Meter,
    ) -> Outcome<Ending> {
        let claim = round.claims[0];
        let search = match kept {
            Some(search) => search,
            None => match Self::new(task, round, meter)? {
                Ok(search) => kept.insert(search),
                Err(reason) => return Ok(Searched::refused(&[claim], &reason).into()),
            },
        };
        let Self { observable, steps, reductions, refined_states } = search;
        let analyse = |it: &mut Exploration<'_>| Analysis::new(task, claim, observable, it);
        let searching =
            reductions.search_with_analysis(task, round, observable, steps, meter, analyse)?;
        observable.check_stepping_errors()?;
        let Report { verdict, coverage } = match searching {
            Searching::Ended(report) => report,
            Searching::Analysed(analysis) => {
                steps.clear_occurring();
                search.set_up_reductions(task, claim, Some(analysis), meter);
                return Ok(Ending::Again(Reason::Analysed));
            }
        };
        let values = Some(reductions.gather_values(steps.observations.occurring_values()));
        let mut searched = Searched { coverage, values, ..Searched::default() };
        let fault = steps.observations.obstacle();
        let is_complete = verdict == Verdict::Verified;
        let unviolated = Evidence::Unviolated { applies: steps.applies(), samples: Samples::new() };
        let evidence = match verdict {
            Verdict::Incomplete(Limit::Misled) => {
                steps.clear_occurring();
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
            Verdict::Verified if let Some(doubt) = steps.reason_for_doubt() => {
                Evidence::Unknown(doubt)
            }
            Verdict::Verified => unviolated,
            // A run-time error for which no run is known is reported by the round for safety.
            Verdict::Incomplete(limit) | Verdict::Unshown(Violation::Fault(_), limit) => {
                searched.limit = Some(meter.reason(limit));
                fault.or_else(|| steps.reason_for_doubt()).map_or(unviolated, Evidence::Unknown)
            }
            Verdict::Unshown(_, limit) => {
                searched.limit = Some(meter.reason(limit));
                Evidence::Unknown(fault.unwrap_or_else(|| Refused::new(UNSHOWN_VIOLATION)))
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
                task.confirm_suspect(&suspect)?.map_or_else(Evidence::Unknown, |found| {
                    searched.found = Some(found);
                    if is_refusal { Evidence::Violated } else { unviolated }
                })
            }
        };
        let has_all = is_complete && matches!(evidence, Evidence::Unviolated { .. });
        let mut reduced = reductions.report(task, observable, coverage.states, &|_| Some(claim));
        reduced.states_needed = reduced.states_needed.max(*refined_states);
        searched.role =
            Role::Refinement { is_free_of_faults: has_all && coverage.faults == 0, reduced };
        searched.claims = vec![(claim, evidence)];
        Ok(searched.into())
    }

    fn new(
        task: &Task<'_>,
        round: &Round,
        meter: &mut dyn Meter,
    ) -> Outcome<Result<Self, Refused>> {
        let claim = round.claims[0];
        let observable = match Self::observed_classes(&task.reference, claim) {
            Ok(observed) => task.system_observing(&observed, task.bounds.network)?,
            Err(reason) => Err(reason),
        };
        let observable = match observable {
            Ok(observable) => observable,
            Err(reason) => return Ok(Err(reason)),
        };
        let mut steps = Steps::new(task, claim, observable.observations.clone());
        steps.rules = Monitor::lazy();
        let mut refined_states = 0;
        let specification = match claim {
            Claim::Refinement(at) => {
                let refinement = &task.deployment.analysis.hir.refinements[at as usize];
                if refinement.is_distributed() {
                    Distributed::new(task, at as usize)?
                        .map(|spec| Specification::Distributed(at as usize, spec.into()))
                } else {
                    build_refined_automaton(task, at as usize, meter)?.map(
                        |(automaton, actions)| {
                            refined_states = automaton.state_count() as u64;
                            // Without merging, each state of a system that forgets something would
                            // be paired with many equivalent states of the refined specification.
                            let merges = task.bounds.shortcuts.contains(&Shortcut::Alike);
                            let automaton = if merges { automaton.minimised() } else { automaton };
                            steps.rules = Monitor::for_refinement(automaton);
                            steps.rules.await_step(true);
                            Specification::Single(at as usize, actions)
                        },
                    )
                }
            }
            _ => Linearizable::new(&task.reference, claim)
                .map(|spec| Specification::Linearizable(spec.into())),
        };
        steps.specification = match specification {
            Ok(specification) => Some(specification),
            Err(reason) => return Ok(Err(reason)),
        };
        let mut reductions = Reductions::choose(task, round, &observable);
        // A single process is the whole system, so its analysis would repeat the search.
        let is_wanted = reductions.allows(&task.bounds, Shortcut::Alike)
            && task.deployment.config.internal().nth(1).is_some();
        let analyse = |it: &mut Exploration<'_>| Analysis::new(task, claim, &observable, it);
        let analysis = is_wanted.then(|| {
            reductions.try_first_analysis(&task.bounds, round, &observable, meter, analyse)
        });
        let mut search = Self { observable, steps, reductions, refined_states };
        search.set_up_reductions(task, claim, analysis.flatten(), meter);
        Ok(Ok(search))
    }

    /// Merges the processes that `analysis` finds equivalent, and looks for symmetry.
    fn set_up_reductions(
        &mut self,
        task: &Task<'_>,
        claim: Claim,
        analysis: Option<Analysis>,
        meter: &mut dyn Meter,
    ) {
        let Self { observable, reductions, .. } = self;
        if let Some(Analysis { steps, reachability }) = analysis {
            let visibility = vec![Visibility::Global; steps.seen.len()];
            // Processes that take the same steps may still be on different sides of a bound.
            let quotient = Bisimulation::with_observation(&reachability, &visibility, |process| {
                process.bound_valuation().cloned()
            });
            reductions.merge_processes(
                quotient,
                task.needs_all_values().then(|| steps.observations.occurring_values()),
            );
        }
        let mut steps = Steps::new(task, claim, observable.observations.clone());
        reductions.find_symmetry(&task.bounds, observable, &mut steps, meter);
    }
}

impl Steps {
    fn new(task: &Task<'_>, claim: Claim, observations: Observations) -> Self {
        let refinements = &task.reference.hir().refinements;
        let is_distributed =
            matches!(claim, Claim::Refinement(at) if refinements[at as usize].is_distributed());
        Self {
            site: (!is_distributed).then(|| Loc::new(&task.reference.name(claim))),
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

    /// Forgets which steps have occurred, because a wrong automorphism may have produced steps that
    /// no run takes.
    fn clear_occurring(&mut self) {
        self.occurring.clear();
        if let Some(Specification::Single(..)) = self.specification {
            self.has_step = false;
            self.rules.await_step(true);
        }
        self.observations.fault = None;
    }

    /// Returns the steps of the refined specification for each label that has occurred.
    fn occurring_refined_steps(&self) -> impl Iterator<Item = &Result<Vec<RefinedStep>, Refused>> {
        self.occurring.iter().map(|label| &self.taken[label.index()])
    }

    /// Returns the error that has stopped the automaton, if any.
    fn obstacle(&self) -> Option<Refused> {
        match &self.specification {
            Some(Specification::Single(..)) => self
                .occurring_refined_steps()
                .filter_map(|steps| steps.as_ref().err())
                .last()
                .cloned(),
            _ => self.obstacle.clone(),
        }
    }

    /// Returns the reason, if any, why a run that the automaton accepts may still violate the
    /// claim.
    fn reason_for_doubt(&self) -> Option<Refused> {
        match &self.specification {
            Some(Specification::Linearizable(calls)) => calls.doubt.clone(),
            _ => None,
        }
    }

    /// Whether the claim applies to the runs so far.
    fn applies(&self) -> Applies {
        Applies::from_bool(match &self.specification {
            Some(Specification::Linearizable(calls)) => calls.has_answers,
            _ => self.has_step,
        })
    }

    /// Assigns a new label to the step `seen`, and records the corresponding steps of the refined
    /// specification.
    fn add_label(&mut self, seen: Seen) -> LabelId {
        if let Some(Specification::Single(index, _) | Specification::Distributed(index, _)) =
            &self.specification
        {
            self.taken.push(refined_steps_for(&self.reference, *index, &seen));
        }
        if let Some(Specification::Single(_, numbers)) = &self.specification {
            let number = |step: &RefinedStep| numbers.get(&step.msg).copied();
            self.rules.add_refinement_label(match self.taken.last().expect("it was just added") {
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
    fn label_step(
        &mut self,
        loc: Loc,
        msg: &Message,
        sends: &mut Vec<Send<Message>>,
    ) -> Vec<LabelId> {
        // The label of a run-time error in an observed class takes no steps, but prevents processes
        // from being merged.
        let is_reported = has_fault_report(sends);
        let mut seen = self.observations.extract_observations(loc, msg, sends);
        seen.loc = self.site.unwrap_or(loc);
        seen.outputs.retain(|output| self.headers.contains(&output.msg.header));
        if !is_reported && seen.outputs.is_empty() && seen.values.iter().all(Vec::is_empty) {
            return Vec::new();
        }
        let label = self.labels.get(&seen).copied().unwrap_or_else(|| self.add_label(seen));
        self.occurring.insert(label);
        vec![label]
    }

    fn extend_monitor(&mut self, stage: u32, label: LabelId) {
        let seen = &self.seen[label.index()];
        let after = match &mut self.specification {
            Some(Specification::Distributed(_, processes)) => {
                let taken = self.taken[label.index()].as_ref().map_err(Refused::clone);
                self.has_step |= taken.as_ref().is_ok_and(|steps| !steps.is_empty());
                taken.and_then(|steps| processes.state_after(stage, steps))
            }
            Some(Specification::Linearizable(calls)) => calls.successor(stage, seen),
            Some(Specification::Single(..)) => {
                self.has_step = true;
                return self.rules.await_step(false);
            }
            None => panic!("no search has an observer that only numbers steps"),
        };
        // The search ends at a rejected step, and the obstacle is reported instead of a violation.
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

/// Explores refinement `index`, whose specification is one process. Returns its automaton and the
/// IDs of its actions, or the reason why it has no automaton.
fn build_refined_automaton(
    task: &Task<'_>,
    index: usize,
    meter: &mut dyn Meter,
) -> Outcome<Result<(Automaton, ActionNumbers), Refused>> {
    let loc = Loc::new(&task.deployment.analysis.hir.refinements[index].name);
    let process = match task.install_refined(index, as_one_process, [loc].into_iter())? {
        Ok(mut nodes) => nodes.remove(&loc).flatten().expect("its main class is everywhere"),
        Err(reason) => return Ok(Err(reason)),
    };
    let states_max = Some(task.bounds.states_max.map_or(STATES_MAX, |limit| limit.min(STATES_MAX)));
    let options =
        Options { states_max, depth_max: None, faults: Faults::Allowed, ..task.bounds.options() };
    let mut progress = |progress: &Progress| meter.watch(progress);
    let explored = evc_search::explore_process(loc, process, &options, &mut progress);
    Ok(match explored {
        Ok(automaton) => Ok(automaton),
        Err(NoAutomaton::Fault(fault)) => Err(Refused::new(fault)),
        Err(NoAutomaton::Limit(_, states)) => {
            Err(Refused::new(format!("a limit ended the search of `{loc}` after {states} states")))
        }
    })
}

/// Returns the refined specification with a main class that runs at every location, so that it can
/// be installed as one process anywhere.
fn as_one_process(refinement: &hir::Refinement) -> hir::Hir {
    let mut spec = hir::Hir::clone(&refinement.spec);
    if let Some(main) = &mut spec.main {
        let nothing = hir::Expr { kind: hir::ExprKind::Null, ..main.clone() };
        // The replacement has to be a class that never halts.
        main.kind = hir::ExprKind::Form(hir::ClassForm::Prior, nothing.into());
    }
    spec
}
