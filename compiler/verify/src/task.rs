//! What all searches for a verdict share: the processes with the necessary observations, and the
//! replay and confirmation of violating runs.

use std::collections::BTreeSet;
use std::sync::Arc;

use evc_base::Diagnostic;
use evc_check::{
    Choice, Counterexample, Coverage, Limit, Network, Progress, Reduction, Report, Strategy,
    System, Verdict, Violation,
};
use evc_claims::{Observed, Refused};
use evc_deployment::Deployment;
use evc_interp::{Message, Messages, Program};
use evc_lower::observe::Observation;
use evc_net::remote::Remote;
use evc_reference::datum::Universe;
use evc_reference::judge::Violation as Falsity;
use evc_reference::{Claim, Reference, Run, Verdict as Judged};
use evc_runtime::trace::Trace;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc};

use crate::bounds::Bounds;
use crate::filter::MessageFilter;
use crate::findings::{End, Found, Length, Status};
use crate::memory::Memory;
use crate::monitor::{ClaimMonitor, MonitoredClaim, Outside};
use crate::occurring::told;
use crate::process::{DifferentialProcess, EnginePair, Unhandled};
use crate::replay::Replayed;
use crate::supervisor::{Meter, Supervisor};
use crate::system::Setup;
use crate::trouble::{Outcome, Trouble, input};

/// A run that seems to violate something.
pub(crate) struct Suspect<'c> {
    /// The network on which it was found.
    pub(crate) network: Network,
    /// The claim that it seems to violate, unless it is a fault, and how the run continues.
    pub(crate) of: (Option<Claim>, End),
    pub(crate) choices: &'c [Choice<Message>],
    /// Whether no shorter run violates anything.
    pub(crate) is_nearest: bool,
}

/// The verification of a deployment.
pub(crate) struct Task<'a> {
    pub(crate) session: &'a Deployment,
    pub(crate) reference: &'a Reference,
    pub(crate) bounds: &'a Bounds,
    /// The specification without observations.
    pub(crate) plain: Program,
    /// The number of declared messages.
    pub(crate) declared: usize,
    /// Receives the progress, and may end searches.
    pub(crate) supervisor: &'a dyn Supervisor,
    /// What happens to messages that no process handles.
    pub(crate) unhandled: Unhandled,
    /// What several searches for the verdict share.
    pub(crate) memory: Option<&'a Memory>,
}

impl<'a> Task<'a> {
    /// A monitor for the claims that can be observed, and the program that makes the observations.
    /// The status of the other claims is added to `known`; that of refinements is known already,
    /// and convergences are checked later.
    pub(crate) fn observe(
        &self,
        claims: &[Claim],
        known: &mut Vec<(Claim, Status)>,
    ) -> Outcome<(ClaimMonitor, Program)> {
        let is_open = |claim: &&Claim| {
            !matches!(claim, Claim::Refinement(_)) && !self.reference.is_convergence(**claim)
        };
        let mut open = Vec::new();
        for claim in claims.iter().filter(is_open) {
            match self.monitored(*claim, 0)? {
                Ok(own) => open.push(own),
                Err(refused) => {
                    known.push((*claim, Status::NotEvaluated(refused.to_string())));
                }
            }
        }
        if self.observing(&open).is_err() {
            open.retain(|own| match self.observing(std::slice::from_ref(own)) {
                Ok(_) => true,
                Err(found) => {
                    known.push((own.claim, Status::NotEvaluated(reason(found))));
                    false
                }
            });
        }
        self.monitor_of(open)
    }

    /// A claim with what it observes, the first of which has that index.
    fn monitored(&self, claim: Claim, first: usize) -> Outcome<Result<MonitoredClaim, Refused>> {
        let universe = Universe::new(self.reference, &self.messages(&self.plain.schema())?);
        Ok(MonitoredClaim::new(self.reference, &universe, claim, first))
    }

    /// The specification with the observations of some claims.
    fn observing(&self, claims: &[MonitoredClaim]) -> Result<evc_ir::System, Vec<Diagnostic>> {
        let observed = claims.iter().flat_map(|claim| claim.observed.iter().map(observation));
        let observed: Vec<_> = observed.collect();
        evc_analysis::lower_observed(&self.session.analysis, &observed)
    }

    /// A monitor for these claims, and the program that makes the observations.
    pub(crate) fn monitor(&self, claims: &[Claim]) -> Outcome<(ClaimMonitor, Program)> {
        let mut examined = Vec::new();
        for claim in claims {
            examined.push(self.monitored(*claim, 0)?.map_err(input)?);
        }
        self.monitor_of(examined)
    }

    fn monitor_of(&self, mut claims: Vec<MonitoredClaim>) -> Outcome<(ClaimMonitor, Program)> {
        let mut count = 0;
        for claim in &mut claims {
            claim.first = count;
            count += claim.observed.len();
        }
        let system = self.observing(&claims);
        let system = system.map_err(|_| input("the properties cannot be observed together"))?;
        let declared = system.messages.len() - count;
        let program = self.program(&system)?;
        let schema = program.schema();
        let mut locs: BTreeSet<Loc> = self.session.config.external().collect();
        // What liars receive is no output.
        locs.retain(|loc| !self.session.liars.contains(loc));
        let outside = Outside { schema, locs, fair: self.fair() };
        Ok((ClaimMonitor::new(declared, outside, claims), program))
    }

    /// The first messages of the deployment.
    pub(crate) fn messages(&self, schema: &Messages) -> Outcome<Vec<Msg>> {
        let messages = self.session.messages(schema)?.into_iter();
        Ok(messages.map(|(_, msg)| told(&msg, schema)).collect())
    }

    /// The headers of the fair actions.
    pub(crate) fn fair(&self) -> BTreeSet<Header> {
        let declared = self.session.analysis.hir.messages.iter();
        let fair = declared.zip(self.reference.headers()).filter(|(own, _)| own.fair);
        fair.map(|(_, header)| header.clone()).collect()
    }

    /// The program of a system, which an earlier search may have compiled.
    pub(crate) fn program(&self, system: &evc_ir::System) -> Outcome<Program> {
        match self.memory {
            Some(memory) => memory.program(self.session, system),
            None => Ok(self.session.program(system)?),
        }
    }

    /// The processes without observations on a network.
    pub(crate) fn setup(&self, network: Network) -> Setup<'_> {
        let Self { session, plain: program, unhandled, .. } = self;
        let lies = self.bounds.lies.as_deref();
        Setup { session, program, network, unhandled: *unhandled, lies, memory: self.memory }
    }

    /// The transition system on a network, with the comparison of generated Rust and the
    /// interpreter.
    pub(crate) fn system(
        &self,
        program: &Program,
        network: Network,
        remote: Option<&Remote>,
    ) -> Outcome<(System<DifferentialProcess>, Beside)> {
        let beside = |remote| (remote, EnginePair::new(remote, program, self.declared, false));
        let pair = remote.map(beside);
        let setup = Setup { program, ..self.setup(network) };
        let (system, followed) = setup.system(pair.as_ref())?;
        Ok((system, Beside { pair: pair.map(|(_, pair)| pair), followed }))
    }

    /// Searches until all violations have been covered, or a violating run is found.
    pub(crate) fn explore<'s>(
        &self,
        system: &'s System<DifferentialProcess>,
        monitor: &mut ClaimMonitor,
        Reduction { quotient, mut ample, mut symmetry, transactions }: Reduction<
            '_,
            's,
            DifferentialProcess,
        >,
        meter: &mut dyn Meter,
    ) -> Outcome<(Report<Message>, Option<Found>)> {
        let network = system.network();
        if let Some(found) = self.false_initially(network, monitor)? {
            let coverage = Coverage { states: 1, ..Coverage::default() };
            let verdict = Verdict::Incomplete(Limit::Observer);
            return Ok((Report { verdict, coverage }, Some(found)));
        }
        let mut nearest: Option<Found> = None;
        loop {
            monitor.prepare();
            let (ample, symmetry) = (ample.as_deref_mut(), symmetry.as_deref_mut());
            let reduction = Reduction { quotient, ample, symmetry, transactions };
            let report = self.look(system, monitor, reduction, meter)?;
            match &report.verdict {
                Verdict::Violated(run) => {
                    match self.confirm(network, run, monitor, &mut nearest)? {
                        Some(found) => return Ok((report, Some(found))),
                        None => continue,
                    }
                }
                Verdict::Unshown(Violation::BadTransition(alarm), _) => {
                    let claim = monitor.alarmed(*alarm);
                    let reason =
                        "some run may violate it, and a limit ended the search for that run";
                    claim.obstacle = Some(reason.to_owned());
                }
                Verdict::Unshown(..) | Verdict::Incomplete(Limit::Stopped) => {}
                Verdict::Verified | Verdict::Incomplete(_) if monitor.wants_more => continue,
                Verdict::Verified | Verdict::Incomplete(_) => {}
            }
            let found = nearest.map(|found| found.beside(&report.coverage));
            return Ok((report, found));
        }
    }

    /// Finds a claim that is violated before any event.
    fn false_initially(
        &self,
        network: Network,
        monitor: &mut ClaimMonitor,
    ) -> Outcome<Option<Found>> {
        let is_false = |own: &&mut MonitoredClaim| own.begins_false();
        for claim in monitor.claims.iter_mut().filter(is_false) {
            let of = (Some(claim.claim), End::Any);
            match self.found(&Suspect { network, of, choices: &[], is_nearest: true })? {
                Ok(found) => return Ok(Some(found)),
                Err(verdict) => claim.obstacle = Some(verdict),
            }
        }
        Ok(None)
    }

    /// Replays a run that seems to violate something. Returns `None` if the search has to be
    /// repeated: the run violates nothing, or a later search may find a nearer one than `nearest`.
    fn confirm(
        &self,
        network: Network,
        run: &Counterexample<Message>,
        monitor: &mut ClaimMonitor,
        nearest: &mut Option<Found>,
    ) -> Outcome<Option<Found>> {
        let Counterexample { violation, choices, is_shortest } = run;
        let (claim, end) = match violation {
            Violation::BadTransition(alarm) => (Some(monitor.alarmed(*alarm)), End::Any),
            Violation::Due(mark) => (Some(monitor.unkept(*mark)), End::Over),
            Violation::Fault(_) | Violation::Invariant(_) => (None, End::Any),
            Violation::Refusal => panic!("only the search for a refinement finds one"),
        };
        let of = (claim.as_ref().map(|own| own.claim), end);
        let suspect = Suspect { network, of, choices, is_nearest: *is_shortest };
        match (self.found(&suspect)?, claim) {
            (Ok(found), _) => {
                let length = found.choices.len();
                let is_nearer = nearest.as_ref().is_none_or(|own| length < own.choices.len());
                if !is_shortest || !monitor.wants_more || !is_nearer {
                    return Ok(Some(found));
                }
                // This search could not detect all violations, and one of them may be nearer.
                *nearest = Some(found);
            }
            // The search mistook an earlier event for a cause.
            (Err(verdict), Some(claim)) => claim.obstacle = Some(verdict),
            (Err(verdict), None) => return Err(input(verdict)),
        }
        Ok(None)
    }

    /// Searches once. If the limits do not suffice to find a shortest run to a known violation,
    /// tries to find any.
    fn look<'s>(
        &self,
        system: &'s System<DifferentialProcess>,
        monitor: &mut ClaimMonitor,
        reduction: Reduction<'_, 's, DifferentialProcess>,
        meter: &mut dyn Meter,
    ) -> Outcome<Report<Message>> {
        let options = self.bounds.options();
        let mut progress = |progress: &Progress| meter.watch(progress);
        if let Some(route) = self.bounds.route {
            return Ok(evc_check::explore_with(system, monitor, route, &options, &mut progress));
        }
        let report = evc_check::watch(system, monitor, reduction, &options, &mut progress);
        let report = report.map_err(input)?;
        if !matches!(report.verdict, Verdict::Unshown(..)) || self.supervisor.is_over() {
            return Ok(report);
        }
        let route = (Strategy::Swarm, 0);
        let other = evc_check::explore_with(system, monitor, route, &options, &mut progress);
        let is_found = matches!(other.verdict, Verdict::Violated(_));
        Ok(if is_found { other } else { report })
    }

    /// Why a run violates a claim, according to the definition of the language; otherwise why it
    /// does not.
    pub(crate) fn judge(&self, claim: Claim, trace: &Trace) -> Outcome<Result<Falsity, String>> {
        judge(self.reference, claim, trace)
    }

    /// Replays and shortens a run that violates a claim or, if there is no claim, ends in a fault.
    pub(crate) fn found(&self, suspect: &Suspect<'_>) -> Outcome<Result<Found, String>> {
        let of =
            |claim| format!("the {} {}", self.reference.kind(claim), self.reference.name(claim));
        let what = suspect.of.0.map_or_else(|| "that no step faults".to_owned(), of);
        self.supervisor.suspect(Some(what));
        let found = self.judged(suspect);
        self.supervisor.suspect(None);
        found
    }

    fn judged(&self, suspect: &Suspect<'_>) -> Outcome<Result<Found, String>> {
        let Suspect { network, of: (claim, end), choices, is_nearest } = *suspect;
        let whole = self.setup(network).replay(choices)?;
        if let Some(claim) = claim
            && let Err(verdict) = self.judge(claim, &whole.trace)?
        {
            return Ok(Err(verdict));
        }
        let choices = self.needed(suspect, |replayed| match claim {
            Some(_) if end == End::Over && !replayed.is_over => Ok(false),
            Some(claim) => Ok(self.judge(claim, &replayed.trace)?.is_ok()),
            None => {
                let mut records = replayed.trace.records().iter();
                Ok(records.any(|record| record.fault.is_some() || record.offer_fault.is_some()))
            }
        })?;
        let replayed = self.setup(network).replay(&choices)?;
        let Replayed { trace, journal, .. } = replayed;
        let falsity = claim.map(|claim| Ok::<_, Trouble>((claim, self.judge(claim, &trace)?)));
        let claim = match falsity.transpose()? {
            Some((claim, Ok(falsity))) => Some((claim, falsity)),
            Some((_, Err(verdict))) => return Ok(Err(verdict)),
            None => None,
        };
        let length = match is_nearest {
            true => Length::Shortest,
            false if self.supervisor.is_over() => Length::Any,
            false => Length::Needed,
        };
        Ok(Ok(Found { choices, trace, journal, length, end, claim }))
    }

    /// Removes unnecessary choices from a violating run, as long as there is time. A breadth-first
    /// search makes no unnecessary choices, but may have duplicated a message needlessly.
    fn needed(
        &self,
        suspect: &Suspect<'_>,
        is_wrong: impl Fn(&Replayed) -> Outcome<bool>,
    ) -> Outcome<Vec<Choice<Message>>> {
        let does = |choices: &[Choice<Message>]| {
            if self.supervisor.is_over() {
                return Ok(None);
            }
            let replayed = self.setup(suspect.network).try_replay(choices)?;
            Ok::<_, Trouble>(is_wrong(&replayed)?.then_some(replayed.choices))
        };
        let choices = suspect.choices.to_vec();
        let mut left =
            if suspect.is_nearest { choices } else { evc_check::shorten(choices, does)? };
        for at in 0..left.len() {
            let Choice::Duplicate(flight) = &left[at] else { continue };
            let mut calmer = left.clone();
            calmer[at] = Choice::Deliver(flight.clone());
            if does(&calmer)?.is_some_and(|made| made.len() == left.len()) {
                left = calmer;
            }
        }
        Ok(left)
    }
}

/// Why a run violates a claim, according to the definition of the language; otherwise why it does
/// not.
///
/// # Errors
/// If an event of the run comes before its cause.
pub fn judge(
    reference: &Reference,
    claim: Claim,
    trace: &Trace,
) -> Outcome<Result<Falsity, String>> {
    let run = Run::of(trace).map_err(input)?;
    let verdict = reference.judge(&run, &[claim]).pop().expect("each claim gets a verdict");
    Ok(match verdict {
        Judged::Violated(falsity) => Ok(falsity),
        verdict => Err(format!(
            "a run has the events that could violate it, but for this run it is {verdict}"
        )),
    })
}

/// Errors that may occur while processes are stepped.
pub(crate) struct Beside {
    /// The comparison of generated Rust with the interpreter.
    pair: Option<Arc<EnginePair>>,
    followed: Option<Arc<MessageFilter>>,
}

impl Beside {
    /// # Errors
    /// If generated Rust and the interpreter differ, or a condition of `[verify.only]` faulted for
    /// a message.
    pub(crate) fn check(self) -> Outcome {
        self.followed.map_or(Ok(()), |followed| followed.check())?;
        match self.pair.and_then(|pair| pair.outcome().1) {
            Some(difference) => Err(Trouble::Difference(difference)),
            None => Ok(()),
        }
    }
}

/// Why something cannot be lowered: the message of the first diagnostic.
pub(crate) fn reason(found: Vec<Diagnostic>) -> String {
    found.into_iter().next().expect("what cannot be lowered has a diagnostic").message
}

/// The observation of a class on which a claim depends.
pub(crate) fn observation(observed: &Observed) -> Observation<'_> {
    Observation { class: &observed.class, before: observed.before }
}
