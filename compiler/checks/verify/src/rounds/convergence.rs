//! Checks convergences: conditions that hold from some time on.
//!
//! The whole state graph is explored, as for other liveness properties. In each state, the class of
//! a convergence has the values that it would have at an event at which nothing happens, so the
//! processes are asked for the observations that they would make there.

use std::collections::BTreeMap;

use evc_claims::{Observed, Refused, Samples};
use evc_interp::Message;
use evc_reference::judge::{Obstacle, Sample};
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Schema, Value};
use evc_search::{Keeping, Limit, LivenessCheck, Progress, StateJudge};

use crate::confirm::counterexample::{Found, Length, Refuted};
use crate::error::Outcome;
use crate::plan::evidence::{Applies, Evidence};
use crate::plan::findings::{Ending, Environment, Role, Searched};
use crate::plan::round::{Reason, Round};
use crate::scope::supervisor::Meter;
use crate::system::process::DifferentialProcess;
use crate::system::task::{ObservationFilter, Task};

/// Why the states of a search do not decide some convergences.
const ABOUT_EVENTS: &str = "its body is about events, but a search knows only states: keep the \
                            values that the body needs in the observed class";

/// The number that stands for the values of a class that faults.
const UNKNOWN: u32 = u32::MAX;

/// Takes the round.
pub(crate) fn round(task: &Task<'_>, round: &Round, meter: &mut dyn Meter) -> Outcome<Ending> {
    let bounds = &task.bounds;
    if bounds.route.is_some() {
        let reason = "only a breadth-first search checks what holds from some time on";
        return Ok(Searched::refused(&round.claims, &Refused::new(reason)).into());
    }
    let claims = &round.claims;
    let observed: Vec<_> = claims.iter().map(|claim| class(task, *claim)).collect();
    let network = match bounds.keeping {
        Keeping::Always => bounds.merged(round.due),
        // A run that could settle only because messages are merged would hide a violation.
        Keeping::Possible => bounds.lossy(),
    };
    let observable = match task.observe(&observed, network)? {
        Ok(observable) => observable,
        Err(_) if claims.len() > 1 => return Ok(Ending::Again(Reason::OneClaimEach)),
        Err(reason) => return Ok(Searched::refused(claims, &reason).into()),
    };
    let mut observer = ObservationFilter::new(Some(observable.observations.clone()));
    let mut progress = |progress: &Progress| meter.watch(progress);
    let mut check = LivenessCheck::new(
        &observable.system,
        &mut observer,
        None,
        &bounds.options(),
        &mut progress,
    );
    check.runs.set_strong_fairness(|choice| task.is_strongly_fair(choice));
    observable.check()?;
    let nodes = evc_deployment::machines(&task.plain, task.deployment.config.internal())?;
    let nodes: Vec<Loc> =
        nodes.into_iter().filter_map(|(loc, machine)| machine.map(|_| loc)).collect();
    let messages = task.messages()?;
    let mut searched = Searched::default();
    for (at, claim) in claims.iter().copied().enumerate() {
        let observed = observable.observations.declared + at;
        let nothing = observable.observations.schema.boot();
        let mut states = States::new(&task.reference, claim, observed, nothing, &nodes, &messages);
        let is_due = meter.poll().is_continue();
        let violating_run =
            is_due.then(|| check.divergence(&mut states, bounds.keeping, &bounds.stops));
        let mut violating_run = violating_run.flatten();
        if violating_run.is_none() && states.obstacle.is_some() {
            // A whole run may decide what its last state does not. If the run goes on for ever,
            // later events could change that verdict.
            states.suspects_undecided = true;
            let suspect = check.divergence(&mut states, bounds.keeping, &bounds.stops);
            violating_run = suspect.filter(|suspect| suspect.repeated == 0);
        }
        if states.has_fault {
            if claims.len() > 1 {
                return Ok(Ending::Again(Reason::OneClaimEach));
            }
            states.obstacle = observer.obstacle().or(states.obstacle);
            violating_run = violating_run
                .filter(|violating_run| !observable.has_observed_fault(&violating_run.choices));
        }
        let confirmed = violating_run
            .map(|violating_run| task.confirm_violating_run(claim, &violating_run, network));
        let evidence = match (confirmed.transpose()?, states.obstacle) {
            (Some(Ok(found)), _) => {
                searched.found = Found::shorter(searched.found, found);
                Evidence::Violated
            }
            (Some(Err(Refuted::Merged)), _) => Evidence::NeedsCopies,
            (_, Some(obstacle)) => Evidence::Unknown(obstacle),
            (Some(Err(refuted)), None) => Evidence::Unknown(refuted.into()),
            (None, None) => Evidence::Unviolated {
                applies: Applies::known(states.applies),
                samples: states.samples,
            },
        };
        searched.claims.push((claim, evidence));
    }
    if check.runs.is_budget_spent() {
        searched.found.iter_mut().for_each(|found| found.length = Length::Any);
    }
    let limit = check.limit().or_else(|| meter.poll().is_break().then_some(Limit::Stopped));
    Ok(Searched {
        environment: Environment::CompleteRuns,
        limit: limit.map(|limit| meter.reason(limit)),
        coverage: check.coverage(),
        role: Role::Liveness,
        ..searched
    }
    .into())
}

/// The class of a convergence.
fn class(task: &Task<'_>, claim: Claim) -> Observed {
    let Claim::Property(id) = claim else { panic!("a convergence is a property") };
    Observed::whole(task.reference.hir()[id].class.clone().into())
}

/// Judges states by a convergence.
struct States<'a> {
    reference: &'a Reference,
    claim: Claim,
    /// The number of the message that contains a value of its class.
    observed: usize,
    /// The message of an event at which nothing happens.
    nothing: Message,
    /// The locations at which processes run.
    nodes: &'a [Loc],
    /// The messages whose values are tried if the claim is about all values of a type.
    messages: &'a [Msg],
    /// The distinct values that the class has in a state, by number.
    values: Vec<Vec<Value>>,
    /// Their numbers.
    numbers: BTreeMap<Vec<Value>, u32>,
    /// Whether the values at two locations, given by their numbers, satisfy the claim; `None` if
    /// they do not decide it.
    verdicts: BTreeMap<Vec<u32>, Option<bool>>,
    /// Whether a state counts as illegitimate if its values do not decide the claim.
    suspects_undecided: bool,
    /// Whether the claim applies to some state.
    applies: bool,
    /// The types of which only the occurring values were tried, with their maximum number.
    samples: Samples,
    /// The reason, if the claim cannot be evaluated.
    obstacle: Option<Refused>,
    /// Whether a process has no observations because a class has faulted.
    has_fault: bool,
}

impl<'a> States<'a> {
    fn new(
        reference: &'a Reference,
        claim: Claim,
        observed: usize,
        nothing: Message,
        nodes: &'a [Loc],
        messages: &'a [Msg],
    ) -> Self {
        Self {
            reference,
            claim,
            observed,
            nothing,
            nodes,
            messages,
            values: Vec::new(),
            numbers: BTreeMap::new(),
            verdicts: BTreeMap::new(),
            suspects_undecided: false,
            applies: false,
            samples: Samples::new(),
            obstacle: None,
            has_fault: false,
        }
    }

    /// Whether the values at one or two locations satisfy the claim.
    fn judge(&mut self, observed: &[(Loc, u32)]) -> bool {
        let mut key: Vec<u32> = observed.iter().map(|(_, number)| *number).collect();
        key.sort_unstable();
        if let Some(known) = self.verdicts.get(&key) {
            return known.unwrap_or(!self.suspects_undecided);
        }
        let values = |number: u32| self.values[number as usize].clone();
        let states: Vec<_> = observed.iter().map(|(loc, number)| (*loc, values(*number))).collect();
        let verdict = self.reference.judge_states(self.claim, &states, self.messages);
        self.applies |= matches!(verdict, Verdict::Held(_) | Verdict::Violated(_));
        let is_decided = !matches!(verdict, Verdict::NotEvaluated(_));
        let is_legitimate = is_decided.then_some(!matches!(verdict, Verdict::Violated(_)));
        match verdict {
            Verdict::Held(samples) => {
                for Sample { ty, values } in samples {
                    let known = self.samples.entry(ty).or_default();
                    *known = values.max(*known);
                }
            }
            Verdict::NotEvaluated(Obstacle::Unknown) => {
                self.obstacle = Some(Refused::new(ABOUT_EVENTS));
            }
            Verdict::NotEvaluated(obstacle) => self.obstacle = Some(Refused::new(obstacle)),
            Verdict::Violated(_) | Verdict::Vacuous(_) => {}
        }
        self.verdicts.insert(key, is_legitimate);
        is_legitimate.unwrap_or(!self.suspects_undecided)
    }
}

impl StateJudge<DifferentialProcess> for States<'_> {
    fn observe(&mut self, loc: Loc, process: &DifferentialProcess) -> Option<u32> {
        if !self.nodes.contains(&loc) {
            return None;
        }
        if process.machine().is_none() {
            // Processes that observe classes are at every node, until they report a fault.
            self.has_fault = true;
            return Some(UNKNOWN);
        }
        let sends = match process.sends_after(self.nothing.clone()) {
            Ok(sends) => sends,
            Err(fault) => {
                self.obstacle = Some(Refused::new(fault));
                self.has_fault = true;
                return Some(UNKNOWN);
            }
        };
        let observed = self.observed as u32;
        let outputs = sends.into_iter().filter(|send| send.msg.index == Some(observed));
        let values: Vec<Value> = outputs.map(|send| send.msg.body).collect();
        Some(*self.numbers.entry(values.clone()).or_insert_with(|| {
            self.values.push(values);
            self.values.len() as u32 - 1
        }))
    }

    fn is_legitimate(&mut self, observed: &[(Loc, u32)]) -> bool {
        if observed.iter().any(|(_, number)| *number == UNKNOWN) {
            return true;
        }
        let relates_two = self.reference.relates_two(self.claim);
        let mut is_legitimate = true;
        for (at, one) in observed.iter().enumerate() {
            if !relates_two {
                is_legitimate &= self.judge(&[*one]);
                continue;
            }
            for other in &observed[at + 1..] {
                is_legitimate &= self.judge(&[*one, *other]);
            }
        }
        is_legitimate
    }
}
