//! Checks claims about all values of some variables as one instance for each value.
//!
//! The search can observe a class only with given arguments, and can check that something happens
//! for every value only with given values. So such a general claim becomes one case for each
//! combination of the values that occur, and holds if all cases do. The search itself finds out
//! which values occur: it is repeated until there are no new ones.

use std::collections::BTreeMap;

use evc_deployment::Deployment;
use evc_hir::{LocalId, Param, ParamId};
use evc_interp::Program;
use evc_reference::judge::{Candidates, Shown, instantiate};
use evc_reference::{Claim, Reference};
use evc_runtime::{Loc, Value};

use crate::bounds::{Bounds, ReductionKind};
use crate::findings::{Findings, Found, Length, Status};
use crate::occurring::Occurring;
use crate::search::Engines;
use crate::task::judge;
use crate::trouble::{Outcome, Trouble, input};

/// The maximum number of combinations that are tried for a claim.
const CASES_MAX: usize = 64;

/// Searches for violations of claims, some of which are general. Also returns the compiled
/// specification.
pub(crate) fn search(
    engines: &Engines<'_>,
    session: &Deployment,
    reference: &Reference,
    claims: &[Claim],
) -> Outcome<(Findings, Program)> {
    // With symmetry, a value may represent another one that then does not occur.
    let mut bounds = engines.bounds.clone();
    bounds.reductions.remove(&ReductionKind::Symmetry);
    let (mut occurring, mut faulty) = (Occurring::default(), Vec::new());
    // The values that certainly occur in some run, and whether others may.
    let (mut sure, mut is_open) = (Occurring::default(), true);
    let mut cases = Cases::new(session, reference, claims, &occurring, &faulty);
    loop {
        let (findings, program) = cases.search(engines, &bounds, &cases.claims(|_| true))?;
        if is_observed(&findings) {
            let known = faulty.len();
            for claim in claims.iter().filter(|claim| cases.general.contains_key(claim)) {
                let alone = cases.claims(|of| of == *claim);
                if !alone.is_empty() && is_observed(&cases.search(engines, &bounds, &alone)?.0) {
                    faulty.push(*claim);
                }
            }
            if faulty.len() > known {
                cases = Cases::new(session, reference, claims, &occurring, &faulty);
                continue;
            }
        }
        if !findings.is_guess {
            sure.extend(findings.occurring.clone());
        }
        is_open &= findings.found.is_some() || findings.limit.is_some();
        occurring.extend(findings.occurring.clone());
        let more = Cases::new(session, reference, claims, &occurring, &faulty);
        // After a limit has ended the search, the values that have occurred still have to be tried,
        // but not if the user has ended it.
        let is_ended = engines.supervisor.is_over();
        if !is_ended && more.general != cases.general {
            cases = more;
            continue;
        }
        let known = Cases::new(session, reference, claims, &sure, &faulty);
        if !is_ended && cases.is_doubtful(&findings, &known) {
            // The analysis of single processes does not show which values really occur, so states
            // must be visited.
            bounds.reductions.remove(&ReductionKind::Proof);
            (occurring, cases, is_open) = (sure.clone(), known, true);
            continue;
        }
        return Ok((cases.gather(findings, reference, claims, is_open)?, program));
    }
}

/// Whether a search has ended because only an observation faulted.
fn is_observed(findings: &Findings) -> bool {
    findings.found.as_ref().is_some_and(|found| {
        found.claim.is_none() && found.trace.records().iter().all(|record| record.fault.is_none())
    })
}

/// A specification with its general claims replaced by cases.
struct Cases {
    /// The specification, with additional parameters for the values.
    session: Deployment,
    /// The claims to be checked, each after the claim of which it is a case.
    cases: Vec<(Claim, Claim)>,
    /// For each case, its variables with their values.
    chosen: BTreeMap<Claim, Vec<(String, Value)>>,
    /// The general claims, with the values that are tried.
    general: BTreeMap<Claim, Option<Candidates>>,
    /// The results for claims without any case.
    known: Vec<(Claim, Status)>,
}

impl Cases {
    /// Creates the cases of some claims for the values that occur. For `faulty` claims, an
    /// observation faults for some of these values.
    fn new(
        session: &Deployment,
        reference: &Reference,
        claims: &[Claim],
        occurring: &Occurring,
        faulty: &[Claim],
    ) -> Self {
        let (chosen, general, known) = (BTreeMap::new(), BTreeMap::new(), Vec::new());
        let mut cases =
            Self { session: session.clone(), cases: Vec::new(), chosen, general, known };
        let locs: Vec<Loc> = session.config.places.iter().map(|place| place.loc).collect();
        let messages: Vec<_> = occurring.messages.iter().cloned().collect();
        for claim in claims {
            let variables = reference.arguments(*claim);
            if variables.is_empty() {
                cases.cases.push((*claim, *claim));
                continue;
            }
            // Only the values of classes without arguments are used.
            let is_closed =
                |own: &Claim| claims.contains(own) && reference.arguments(*own).is_empty();
            let produced = occurring.produced.iter().filter(|(own, _)| is_closed(own));
            let produced = produced.flat_map(|(_, values)| values);
            let candidates = reference.candidates(&variables, &locs, &messages, produced);
            let candidates = candidates.map_err(|obstacle| obstacle.to_string());
            cases.general.insert(*claim, candidates.as_ref().ok().cloned());
            let added = match candidates {
                _ if faulty.contains(claim) => {
                    Err("a class that it observes faults for some arguments that occur".to_owned())
                }
                Ok(candidates) => cases.add(*claim, &variables, &candidates),
                Err(obstacle) => Err(obstacle),
            };
            let obstacle = added.err().map(|why| (*claim, Status::NotEvaluated(why)));
            cases.known.extend(obstacle);
        }
        cases
    }

    /// The cases of the selected claims.
    fn claims(&self, is_wanted: impl Fn(Claim) -> bool) -> Vec<Claim> {
        let wanted = self.cases.iter().filter(|(of, _)| is_wanted(*of));
        wanted.map(|(_, case)| *case).collect()
    }

    fn search(
        &self,
        engines: &Engines<'_>,
        bounds: &Bounds,
        claims: &[Claim],
    ) -> Outcome<(Findings, Program)> {
        let reference = self.session.reference().map_err(input)?;
        let plain = evc_analysis::lower(&self.session.analysis).map_err(Trouble::NotLowered)?;
        // Other cases have other values for the same parameters.
        let engines = Engines { memory: None, ..*engines };
        engines.search(&self.session, &reference, &plain, bounds, claims)
    }

    /// Adds a case for each combination of the values of a claim's variables.
    fn add(
        &mut self,
        claim: Claim,
        variables: &[LocalId],
        candidates: &Candidates,
    ) -> Result<(), String> {
        let values = &candidates.values;
        let count = values.iter().fold(1_usize, |count, own| count.saturating_mul(own.len()));
        if count > CASES_MAX {
            return Err(format!(
                "it has {count} instances to check, and at most {CASES_MAX} are checked"
            ));
        }
        if count == 0 {
            self.known.push((claim, Status::Vacuous { samples: Vec::new() }));
        }
        let mut params: Vec<Vec<ParamId>> = Vec::new();
        for (variable, values) in variables.iter().zip(values) {
            let values = values.iter().cloned();
            params.push(values.map(|value| self.param(*variable, value)).collect());
        }
        for mut number in 0..count {
            let mut chosen = BTreeMap::new();
            for (variable, params) in variables.iter().zip(&params) {
                chosen.insert(*variable, params[number % params.len()]);
                number /= params.len();
            }
            let Deployment { analysis, values, .. } = &mut self.session;
            let shown = chosen.iter().map(|(variable, param)| {
                let name = analysis.hir[*variable].name.to_string();
                (name, values[param.0 as usize].clone())
            });
            let shown = shown.collect();
            let case = instantiate(&mut analysis.hir, claim, &chosen);
            self.chosen.insert(case, shown);
            self.cases.push((claim, case));
        }
        Ok(())
    }

    /// Adds a parameter that replaces a variable.
    fn param(&mut self, variable: LocalId, value: Value) -> ParamId {
        let hir = &mut self.session.analysis.hir;
        let local = &hir[variable];
        let id = ParamId(hir.params.len() as u32);
        // Names in specifications cannot contain spaces, so this name is unique.
        let name = format!("{} {}", local.name, id.0).into();
        let (ty, span) = (local.scheme.ty, local.span);
        hir.params.push(Param { name, ty, constraint: None, doc: None, span });
        self.session.values.push(value);
        id
    }

    /// Whether the violated case has values that do not occur among the cases in `sure`.
    fn is_doubtful(&self, findings: &Findings, sure: &Self) -> bool {
        let claim = findings.found.as_ref().and_then(|found| found.claim.as_ref());
        let Some(values) = claim.and_then(|(claim, _)| self.chosen.get(claim)) else {
            return false;
        };
        !sure.chosen.values().any(|own| own == values)
    }

    /// Combines the results of the cases to those of the claims. If `is_open`, other values may
    /// occur.
    fn gather(
        self,
        findings: Findings,
        reference: &Reference,
        claims: &[Claim],
        is_open: bool,
    ) -> Outcome<Findings> {
        let of = |own: Claim| {
            let case = self.cases.iter().find(|(_, case)| *case == own);
            case.expect("only cases are searched").0
        };
        let mut known: BTreeMap<Claim, Status> = BTreeMap::new();
        for (case, status) in findings.claims {
            let claim = of(case);
            let status = self.sampled(claim, status);
            let status = match known.remove(&claim) {
                Some(other) => worse(other, status),
                None => status,
            };
            known.insert(claim, status);
        }
        let mut found = findings.found;
        if let Some(Found { claim: Some((claim, falsity)), trace, length, .. }) = &mut found {
            let is_sampled = |own: &Candidates| !own.samples.is_empty();
            let of = of(*claim);
            let general = self.general.get(&of).and_then(Option::as_ref);
            if is_open && general.is_some_and(is_sampled) && *length == Length::Shortest {
                // With another value, a shorter run may violate the claim.
                *length = Length::Needed;
            }
            // Also report the values of its variables, if they occur in this run.
            match judge(reference, of, trace)? {
                Ok(general) => *falsity = general,
                Err(_) => {
                    let chosen = self.chosen.get(claim).into_iter().flatten();
                    let chosen =
                        chosen.map(|(name, value)| (name.clone(), Shown::Value(value.clone())));
                    falsity.variables.extend(chosen);
                }
            }
            *claim = of;
        }
        let is_partial = found.is_some() || findings.limit.is_some();
        for (claim, status) in self.known {
            // More values may occur in the states that were not visited.
            let is_open = is_partial && self.general.get(&claim).is_some_and(Option::is_none);
            known.insert(claim, if is_open { Status::Covered } else { status });
        }
        let ordered = claims.iter().filter_map(|claim| Some((*claim, known.remove(claim)?)));
        Ok(Findings { claims: ordered.collect(), found, ..findings })
    }

    /// Adds the types of which only some values were tried to a status.
    fn sampled(&self, claim: Claim, status: Status) -> Status {
        let (mut samples, strict) = match status {
            Status::Held { samples, is_strict } => (samples, Some(is_strict)),
            Status::Vacuous { samples } => (samples, None),
            status => return status,
        };
        let tried = self.general.get(&claim).and_then(Option::as_ref);
        for sample in tried.into_iter().flat_map(|tried| &tried.samples) {
            if !samples.iter().any(|(own, _)| *own == sample.ty) {
                samples.push((sample.ty.clone(), sample.values));
            }
        }
        match strict {
            Some(is_strict) => Status::Held { samples, is_strict },
            None => Status::Vacuous { samples },
        }
    }
}

/// The status of a claim, given those of two of its cases.
fn worse(one: Status, other: Status) -> Status {
    let rank = |status: &Status| match status {
        Status::Vacuous { .. } | Status::Unsupposed(_) => 0,
        Status::Held { .. } => 1,
        Status::Covered => 2,
        Status::Unasked => 3,
        Status::NotEvaluated(_) => 4,
        Status::Violated => 5,
    };
    if rank(&other) > rank(&one) { other } else { one }
}
