//! Checks refinements: whether every run is one of another specification.
//!
//! Usually the other specification is one process (see `distributed` for others), which takes the
//! steps that the classes of this one see. It is explored on its own first. Then a search visits
//! the pairs of a state of the system and one of that process. A step that the process does not
//! offer is a violation.

use std::collections::BTreeMap;

use evc_check::{
    Automaton, Bisimulation, Coverage, Endless, Faults, Limit, LocalReachability, Monitor,
    Observer, Options, Progress, Report, SightId, System, Verdict, Visibility,
};
use evc_hir::{self as hir, Step};
use evc_interp::Message;
use evc_lower::observe::Observation;
use evc_reference::Claim;
use evc_runtime::{Loc, Send};

use crate::bounds::ReductionKind;
use crate::distributed::Compared;
use crate::findings::{End, Findings, Found, Status};
use crate::process::DifferentialProcess;
use crate::steps::taken;
use crate::supervisor::Meter;
use crate::task::{Suspect, Task, reason};
use crate::trouble::{Outcome, input};

/// The maximum number of states of a refined specification.
const STATES_MAX: u64 = 4_000_000;

/// The maximum number of steps for which the processes of a system are explored alone.
const ALONE_MAX: u64 = 400_000;

/// This limit if the system has at most [`FEW_STATES`] states.
const ALONE_MAX_OF_FEW: u64 = 4_000;

/// Visiting this many states is faster than exploring large processes alone.
const FEW_STATES: u64 = 10_000;

/// The maximum memory for that, in bytes.
const ALONE_BYTES_MAX: u64 = 512 << 20;

/// What is known of a refinement.
struct Refinement {
    status: Status,
    /// A run that violates it.
    found: Option<Found>,
    coverage: Coverage,
}

impl Refinement {
    fn unknown(reason: String) -> Self {
        let (status, coverage) = (Status::NotEvaluated(reason), Coverage::default());
        Self { status, found: None, coverage }
    }
}

/// The steps of a refined specification: its messages, as they are numbered in its automaton.
type Actions = BTreeMap<Message, u32>;

/// Sees the steps that a system takes in a specification that it refines.
struct Steps<'a> {
    refined: Actions,
    /// The number of declared messages; messages with greater numbers are observations.
    declared: usize,
    steps: &'a [Step],
    sights: BTreeMap<Vec<Message>, SightId>,
    rules: Monitor,
}

impl Steps<'_> {
    /// The same observer, before it has seen anything.
    fn anew(&self) -> Self {
        let Self { refined, declared, steps, .. } = self;
        let (sights, rules) = (BTreeMap::new(), Monitor::default());
        Self { refined: refined.clone(), declared: *declared, steps, sights, rules }
    }
}

impl Observer<DifferentialProcess> for Steps<'_> {
    fn see(&mut self, _: Loc, _: &Message, sends: &mut Vec<Send<Message>>) -> Vec<SightId> {
        let taken = taken(self.declared, self.steps, sends);
        if taken.is_empty() {
            return Vec::new();
        }
        let number = |step: &Message| self.refined.get(step).copied();
        let known = self.sights.entry(taken);
        let sight =
            known.or_insert_with_key(|taken| self.rules.take(taken.iter().map(number).collect()));
        vec![*sight]
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }
}

impl Task<'_> {
    /// Checks the refinements among some claims, and adds their status to `known`. Returns the
    /// findings if a run violates one, or if nothing is left to be searched for. `is_enough` says
    /// whether visiting every state once is enough.
    pub(crate) fn refines(
        &self,
        claims: &[Claim],
        known: &mut Vec<(Claim, Status)>,
        is_enough: bool,
    ) -> Outcome<Option<Findings>> {
        let mut covered = None;
        for claim in claims.iter().filter(|claim| matches!(claim, Claim::Refinement(_))) {
            let Refinement { status, found, coverage } = self.refine(*claim)?;
            let is_known = matches!(status, Status::Held { .. } | Status::Vacuous { .. });
            covered = Some(coverage).filter(|own| is_known && own.faults == 0);
            known.push((*claim, status));
            if found.is_some() {
                let status = |claim: &Claim| {
                    let known = known.extract_if(.., |(known, _)| known == claim).next();
                    known.unwrap_or((*claim, Status::Unasked))
                };
                let claims = claims.iter().map(status).collect();
                return Ok(Some(Findings::of_run(claims, found, coverage)));
            }
        }
        // The search for a refinement visits every state. If no step faults and there is no other
        // claim, another search would find out nothing.
        let is_all = known.len() == claims.len() && self.bounds.route.is_none();
        let covered = covered.filter(|_| is_enough && is_all);
        Ok(covered.map(|covered| Findings::of_run(std::mem::take(known), None, covered)))
    }

    /// Checks a refinement in every reachable state.
    fn refine(&self, claim: Claim) -> Outcome<Refinement> {
        let Claim::Refinement(at) = claim else { panic!("only a refinement is one") };
        let hir = &self.session.analysis.hir;
        let refinement = &hir.refinements[at as usize];
        let mut meter = self.supervisor.begin();
        let meter = &mut *meter;
        let observed = refinement.steps.iter();
        let observed = observed.map(|step| Observation { class: &step.class, before: false });
        let observed: Vec<_> = observed.collect();
        let system = evc_analysis::lower_observed(&self.session.analysis, &observed);
        let system = match system {
            Ok(system) => system,
            Err(found) => return Ok(Refinement::unknown(reason(found))),
        };
        let declared = system.messages.len() - observed.len();
        let program = self.program(&system)?;
        let network = self.bounds.network;
        let (system, beside) = self.system(&program, network, None)?;
        let compared = match refinement.is_distributed() {
            true => self.compare_distributed(&system, (refinement, declared), meter)?,
            false => self.compare(&system, (refinement, declared), meter)?,
        };
        let (Report { verdict, coverage }, is_idle) = match compared {
            Ok(compared) => compared,
            Err(reason) => return Ok(Refinement::unknown(reason)),
        };
        meter.end(&coverage);
        beside.check()?;
        let (status, found) = match verdict {
            Verdict::Violated(run) => {
                let (of, is_nearest) = ((Some(claim), End::Any), run.is_shortest);
                let suspect = Suspect { network, of, choices: &run.choices, is_nearest };
                match self.found(&suspect)? {
                    Ok(found) => (Status::Violated, Some(found)),
                    Err(verdict) => (Status::NotEvaluated(verdict), None),
                }
            }
            Verdict::Verified if is_idle => (Status::Vacuous { samples: Vec::new() }, None),
            Verdict::Verified if self.may_stand_still(meter)? => (Status::Covered, None),
            Verdict::Verified => (Status::Held { samples: Vec::new(), is_strict: false }, None),
            Verdict::Incomplete(_) | Verdict::Unshown(..) => {
                (Status::NotEvaluated("a limit ended its search".into()), None)
            }
        };
        Ok(Refinement { status, found, coverage })
    }

    /// Whether the search may have missed runs, because no time passes in others.
    fn may_stand_still(&self, meter: &mut dyn Meter) -> Outcome<bool> {
        let (monitor, program) = self.monitor(&[])?;
        let (system, _) = self.system(&program, self.bounds.network, None)?;
        Ok(self.standstill(&system, &monitor, meter).is_some())
    }

    /// Compares a system with a refined specification that is one process. Also returns whether the
    /// system takes no step there.
    fn compare(
        &self,
        system: &System<DifferentialProcess>,
        (refinement, declared): (&hir::Refinement, usize),
        meter: &mut dyn Meter,
    ) -> Outcome<Result<Compared, String>> {
        let (automaton, refined) = match self.refined(refinement, meter)? {
            Ok(refined) => refined,
            Err(reason) => return Ok(Err(reason)),
        };
        // Otherwise a system that forgets something is paired with all that this one remembers.
        let merges = self.bounds.reductions.contains(&ReductionKind::Alike);
        let rules = Monitor::refining(if merges { automaton.merged() } else { automaton });
        let (steps, sights) = (&refinement.steps[..], BTreeMap::new());
        let mut watcher = Steps { refined, declared, steps, sights, rules };
        let report = self.pairs(system, &mut watcher, meter)?;
        Ok(Ok((report, watcher.sights.is_empty())))
    }

    /// Visits the pairs of a state of the system and one of the refined specification.
    fn pairs(
        &self,
        system: &System<DifferentialProcess>,
        watcher: &mut Steps<'_>,
        meter: &mut dyn Meter,
    ) -> Outcome<Report<Message>> {
        let uses = |reduction| self.bounds.reductions.contains(&reduction);
        let options = self.bounds.options();
        // Exploring processes alone that can hear every lie at any time takes longer.
        let transactions = self.bounds.lies.is_some()
            && uses(ReductionKind::Order)
            && options.allow_transactions(self.bounds.network);
        // One process alone is the whole system, and a crash undoes what a process has done.
        let is_useful =
            self.bounds.network.crash == 0 && system.initial().processes().nth(1).is_some();
        if transactions || !(uses(ReductionKind::Alike) && is_useful) {
            let mut progress = |progress: &Progress| meter.watch(progress);
            let report =
                evc_check::refine(system, None, transactions, watcher, &options, &mut progress);
            return report.map_err(input);
        }
        let few = options.states_max.map_or(FEW_STATES, |max| max.min(FEW_STATES));
        let few = Options { states_max: Some(few), ..options };
        let report = self.reduced(system, watcher, (ALONE_MAX_OF_FEW, &few), meter)?;
        let is_over = options.states_max.is_some_and(|max| max <= FEW_STATES);
        match report.verdict {
            Verdict::Incomplete(Limit::States(_)) if !is_over => {
                self.reduced(system, watcher, (ALONE_MAX, &options), meter)
            }
            _ => Ok(report),
        }
    }

    /// The same, where processes with the same future behaviour count as one if they can be
    /// explored alone in so many steps.
    fn reduced(
        &self,
        system: &System<DifferentialProcess>,
        watcher: &mut Steps<'_>,
        (steps_max, options): (u64, &Options),
        meter: &mut dyn Meter,
    ) -> Outcome<Report<Message>> {
        let mut alone = watcher.anew();
        let soup = {
            let mut goes_on = self.within(ALONE_BYTES_MAX, meter);
            let mut explore = |is_exact: bool| match is_exact {
                false => LocalReachability::new(system, &mut alone, steps_max, &mut goes_on),
                true => LocalReachability::exact(system, &mut alone, steps_max, &mut goes_on),
            };
            explore(false).or_else(|| explore(true))
        };
        // Each sight takes other steps, so none stands for another.
        let worth = vec![Visibility::Global; alone.sights.len()];
        let quotient = soup.as_ref().map(|soup| Bisimulation::new(soup, &worth));
        let mut progress = |progress: &Progress| meter.watch(progress);
        let report =
            evc_check::refine(system, quotient.as_ref(), false, watcher, options, &mut progress);
        report.map_err(input)
    }

    /// Explores a refined specification. Returns why if it has no finite description.
    fn refined(
        &self,
        refinement: &hir::Refinement,
        meter: &mut dyn Meter,
    ) -> Outcome<Result<(Automaton, Actions), String>> {
        // It is one process, wherever its main class would place some.
        let mut spec = refinement.spec.clone();
        if let Some(main) = &mut spec.main {
            let nothing = hir::Expr { kind: hir::ExprKind::Null, ..main.clone() };
            // A class that does not halt.
            main.kind = hir::ExprKind::Form(hir::ClassForm::Prior, nothing.into());
        }
        let system = match evc_lower::lower(&spec, &refinement.name) {
            Ok(system) => system,
            Err(found) => return Ok(Err(reason(found))),
        };
        let program = self.session.program(&system)?;
        let loc = Loc::new(&refinement.name);
        let process = match program.at(loc) {
            Ok(process) => process.expect("its main class is everywhere"),
            Err(fault) => return Ok(Err(fault.to_string())),
        };
        let mut options = self.bounds.options();
        options.states_max = Some(options.states_max.map_or(STATES_MAX, |own| own.min(STATES_MAX)));
        (options.depth_max, options.faults) = (None, Faults::Allowed);
        let mut progress = |progress: &Progress| meter.watch(progress);
        let process = DifferentialProcess::interpreted(process);
        let known = evc_check::alone(loc, process, &options, &mut progress);
        Ok(known.map_err(|endless| match endless {
            Endless::Fault(fault) => fault.to_string(),
            Endless::Limit(_, states) => {
                format!("a limit ended the search of `{loc}` after {states} states")
            }
        }))
    }
}
