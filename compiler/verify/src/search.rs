//! Runs the searches for a verdict.
//!
//! Most specifications need only one. If a new sequence of sights violates a claim, the current
//! search may lack the marks to detect it, so another search starts with them. If there are such
//! sequences, the search ends early, so that violations are found soon.

use evc_check::{
    Bisimulation, Coverage, Delays, Limit, Progress, Reduction, Report, System, Verdict, Violation,
};
use evc_deployment::Deployment;
use evc_interp::{Message, Program};
use evc_net::remote::Remote;
use evc_reference::{Claim, Reference};
use evc_runtime::Fault;

use crate::bounds::{Bounds, ReductionKind};
use crate::findings::{Findings, Found, Status};
use crate::liveness::LivenessResult;
use crate::memory::Memory;
use crate::monitor::{ClaimMonitor, MonitoredClaim};
use crate::process::{DifferentialProcess, Unhandled};
use crate::supervisor::{Meter, Supervisor};
use crate::symmetry_report;
use crate::task::Task;
use crate::trouble::Outcome;

/// What several searches have found.
struct Results {
    /// A run that violates something.
    found: Option<Found>,
    /// How much the searches for liveness properties have explored, if there were any.
    survey: Option<Coverage>,
    /// The limit that made a search incomplete, with the coverage at that point.
    limit: Option<(Limit, Coverage)>,
}

/// What a verification uses: bounds, supervisor and engines.
#[derive(Clone, Copy)]
pub struct Engines<'a> {
    /// The bounds of the searches.
    pub bounds: &'a Bounds,
    /// Receives the progress, and may end searches.
    pub supervisor: &'a dyn Supervisor,
    /// The program generated from the specification, if its processes are to be stepped together
    /// with the interpreted ones.
    pub generated: Option<&'a Remote>,
    /// What happens to messages that no process handles.
    pub unhandled: Unhandled,
    /// What several searches for the verdict share.
    pub memory: Option<&'a Memory>,
}

impl Engines<'_> {
    /// Searches for violations of some claims. Also returns the compiled specification.
    pub(crate) fn search(
        &self,
        session: &Deployment,
        reference: &Reference,
        plain: &evc_ir::System,
        bounds: &Bounds,
        claims: &[Claim],
    ) -> Outcome<(Findings, Program)> {
        let (program, declared) = (session.program(plain)?, plain.messages.len());
        let supervisor = self.supervisor;
        let Self { unhandled, memory, .. } = *self;
        let plain = program;
        let task =
            Task { session, reference, bounds, plain, declared, supervisor, unhandled, memory };
        let mut known = Vec::new();
        let mut findings = match task.refines(claims, &mut known, self.generated.is_none())? {
            Some(findings) => findings,
            None => task.search(claims, known, self.generated)?,
        };
        // A refinement is compared in the environment of the search.
        let has_refinement = claims.iter().any(|claim| matches!(claim, Claim::Refinement(_)));
        findings.is_for_any_network &= !has_refinement;
        let is_covered = |(_, status): &(Claim, Status)| matches!(status, Status::Covered);
        if findings.found.is_none() && findings.limit.is_none() {
            // A refinement is only covered if no time passes in some run.
            let is_late = findings.claims.iter().any(is_covered);
            findings.limit = is_late.then_some((Limit::Standstill, findings.coverage));
        }
        Ok((findings, task.plain))
    }
}

impl Task<'_> {
    /// Searches with interpreted processes, or with generated ones in addition.
    fn search(
        &self,
        claims: &[Claim],
        mut known: Vec<(Claim, Status)>,
        remote: Option<&Remote>,
    ) -> Outcome<Findings> {
        let mut meter = self.supervisor.begin();
        let meter = &mut *meter;
        let (mut monitor, program) = self.observe(claims, &mut known)?;
        monitor.put_off_promises();
        let (system, beside) = self.system(&program, self.bounds.network, remote)?;
        let alone = self.analyse_locally(&system, &mut monitor, meter);
        let glance = self.glance(&system, &mut monitor, meter);
        let uses = |shortcut| self.bounds.reductions.contains(&shortcut);
        // A crash undoes what a process has done, so nothing commutes with it.
        let simple = alone.as_ref().filter(|_| self.bounds.network.crash == 0);
        let quotient = simple.filter(|_| uses(ReductionKind::Alike));
        let quotient = quotient.map(|alone| Bisimulation::new(&alone.soup, &alone.worth(&monitor)));
        let mut ample = simple.and_then(|alone| self.ample(alone, quotient.as_ref(), &monitor));
        let (quotient, ample) = (quotient.as_ref(), ample.as_mut());
        let mut symmetry = self.symmetry(&system, quotient, &mut monitor, meter);
        // Other reductions do not know liars.
        let transactions = self.bounds.lies.is_some() && uses(ReductionKind::Order);
        let reduction = Reduction { quotient, ample, symmetry: symmetry.as_mut(), transactions };
        let explored = match glance {
            Some(report) => (report, None),
            None => self.explore(&system, &mut monitor, reduction, meter)?,
        };
        let (Report { verdict, coverage }, found) = explored;
        let symmetry = symmetry
            .and_then(|own| symmetry_report::said(&own, &program.schema(), coverage.states));
        let (limit, unshown) = self.missed(&verdict, &system, &monitor, meter);
        meter.end(&coverage);
        beside.check()?;
        let limit = limit.map(|limit| (meter.reason(limit), coverage));
        let by_processes = verdict == Verdict::Incomplete(Limit::Observer);
        let mut occurring = monitor.occurring(&program.schema());
        if let Some(alone) = alone.as_ref().filter(|_| by_processes) {
            // The search has not visited everything that can happen.
            occurring.extend(alone.hasty.occurring(&program.schema()));
        }
        let alone = alone.as_ref().map(|alone| alone.soup.steps());
        for claim in &mut monitor.claims {
            claim.is_put_off |= claim.obstacle.is_none() && claim.needs_complete_runs();
        }
        let promises = monitor.claims.extract_if(.., |claim| claim.is_put_off);
        let promises: Vec<_> = promises.map(|claim| claim.claim).collect();
        let is_complete = found.is_none() && limit.is_none();
        known.extend(statuses(&monitor.claims, found.as_ref(), is_complete));
        let so_far = Results { found, survey: None, limit };
        let results = self.check_liveness((claims, &promises), remote, so_far, &mut known)?;
        let Results { found, survey, limit } = results;
        known.sort_by_key(|(claim, _)| claims.iter().position(|own| own == claim));
        Ok(Findings {
            claims: known,
            found,
            is_contradicted: false,
            unshown,
            limit,
            coverage,
            is_for_any_network: by_processes,
            alone,
            symmetry,
            survey,
            occurring,
            is_guess: by_processes && alone.is_some(),
            lying: None,
            lies: None,
        })
    }

    /// Checks liveness properties, as long as nothing is violated, and adds their status to
    /// `known`. `promises` are those that the first search has left to this one.
    fn check_liveness(
        &self,
        (claims, promises): (&[Claim], &[Claim]),
        remote: Option<&Remote>,
        Results { mut found, mut survey, mut limit }: Results,
        known: &mut Vec<(Claim, Status)>,
    ) -> Outcome<Results> {
        if found.is_none() && !promises.is_empty() {
            if let Some(kept) = self.keep(promises, remote, known)? {
                let late = kept.limit.map(|limit| (limit, kept.coverage));
                (found, survey, limit) = (kept.found, Some(kept.coverage), limit.or(late));
            }
        } else {
            known.extend(promises.iter().map(|claim| (*claim, Status::Unasked)));
        }
        if let Some(last) = self.converge(claims, remote, (found.is_none(), known))? {
            let late = last.limit.map(|limit| (limit, last.coverage));
            (found, limit) = (last.found, limit.or(late));
            let is_wider = |own: &Coverage| own.states > last.coverage.states;
            survey = survey.filter(is_wider).or(Some(last.coverage));
        }
        Ok(Results { found, survey, limit })
    }

    /// Why a search is incomplete, if it is, and a fault for which it has no run.
    fn missed(
        &self,
        verdict: &Verdict<Message>,
        system: &System<DifferentialProcess>,
        monitor: &ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> (Option<Limit>, Option<Fault>) {
        match verdict {
            // The search ended because nothing was left to find out.
            Verdict::Incomplete(Limit::Observer) | Verdict::Violated(_) => (None, None),
            Verdict::Verified => (self.standstill(system, monitor, meter), None),
            Verdict::Unshown(Violation::Fault(fault), limit) => (Some(*limit), Some(fault.clone())),
            Verdict::Incomplete(limit) | Verdict::Unshown(_, limit) => (Some(*limit), None),
        }
    }

    /// Checks liveness properties, if that is possible, and adds their status to `known`.
    fn keep(
        &self,
        promises: &[Claim],
        remote: Option<&Remote>,
        known: &mut Vec<(Claim, Status)>,
    ) -> Outcome<Option<LivenessResult>> {
        if !self.session.configuration.only.is_empty() {
            let reason = "it is a liveness property, and `[verify.only]` cuts runs short";
            let unknown = |claim: &Claim| (*claim, Status::NotEvaluated(reason.to_owned()));
            known.extend(promises.iter().map(unknown));
            return Ok(None);
        }
        let kept = match self.bounds.route {
            None => self.survey(promises, remote)?,
            Some(_) => self.try_runs(promises, remote)?,
        };
        known.extend(statuses(&kept.claims, kept.found.as_ref(), kept.is_complete));
        Ok(Some(kept))
    }

    /// What a search may have missed although it visited every state: with timed delays, there may
    /// be runs in which no time passes.
    pub(crate) fn standstill(
        &self,
        system: &System<DifferentialProcess>,
        monitor: &ClaimMonitor,
        meter: &mut dyn Meter,
    ) -> Option<Limit> {
        if self.bounds.network.delays == Delays::Any {
            return None;
        }
        // Use a copy: the observations of this exploration are not needed.
        let mut monitor = monitor.anew();
        let mut progress = |progress: &Progress| meter.watch(progress);
        let options = self.bounds.options();
        match evc_check::has_zeno_run(system, &mut monitor, &options, &mut progress) {
            Ok(stands) => stands.then_some(Limit::Standstill),
            Err(limit) => Some(limit),
        }
    }
}

/// The status of each claim after a search.
fn statuses<'c>(
    claims: &'c [MonitoredClaim],
    found: Option<&Found>,
    is_complete: bool,
) -> impl Iterator<Item = (Claim, Status)> + use<'c> {
    let culprit = found.and_then(|found| Some(found.claim.as_ref()?.0));
    claims.iter().map(move |claim| {
        let status = match &claim.obstacle {
            _ if claim.is_broken || culprit == Some(claim.claim) => Status::Violated,
            Some(obstacle) => Status::NotEvaluated(obstacle.clone()),
            None if !is_complete => Status::Covered,
            None if !claim.applies() => Status::Vacuous { samples: Vec::new() },
            None => Status::Held { samples: claim.samples(), is_strict: claim.is_strict() },
        };
        (claim.claim, status)
    })
}
