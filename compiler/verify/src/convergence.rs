//! Checks convergences: what holds from some time on.
//!
//! The whole state graph is explored, as for other liveness properties. In each state, the class of
//! a convergence has the values that it would have at an event at which nothing happens, so the
//! processes are asked for the observations that they would make there.

use std::collections::BTreeMap;

use evc_check::{Limit, LivenessCheck, Progress, StateJudge};
use evc_claims::{Observed, Refused, Samples};
use evc_interp::Message;
use evc_reference::judge::Sample;
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Schema, Value};

use crate::counterexample::{Found, Length};
use crate::error::{Outcome, input};
use crate::findings::{Environment, Evidence, Role, Searched};
use crate::process::DifferentialProcess;
use crate::round::Round;
use crate::supervisor::Meter;
use crate::task::{Task, Unobserving};

/// Takes the round.
pub(crate) fn round(task: &Task<'_>, round: &Round, meter: &mut dyn Meter) -> Outcome<Searched> {
    let bounds = &task.bounds;
    if bounds.route.is_some() {
        let reason = "only a breadth-first search checks what holds from some time on";
        return Ok(Searched::refused(&round.claims, &Refused::new(reason)));
    }
    let mut searched = Searched::default();
    let mut claims = Vec::new();
    let mut observed = Vec::new();
    for claim in &round.claims {
        match observable_class(task, *claim) {
            Ok(class) => {
                claims.push(*claim);
                observed.push(class);
            }
            Err(reason) => searched.claims.push((*claim, Evidence::Unknown(reason))),
        }
    }
    if claims.is_empty() {
        return Ok(searched);
    }
    let observable = task.observable(&task.lower(&observed).map_err(input)?, bounds.lossy())?;
    let mut observer = Unobserving::new(Some(observable.observations.clone()));
    let mut progress = |progress: &Progress| meter.watch(progress);
    let mut check = LivenessCheck::new(
        &observable.system,
        &mut observer,
        None,
        &bounds.options(),
        &mut progress,
    );
    observable.check()?;
    let nodes = evc_deployment::machines(&task.plain, task.deployment.config.internal())?;
    let nodes: Vec<Loc> =
        nodes.into_iter().filter_map(|(loc, machine)| machine.map(|_| loc)).collect();
    let messages = task.messages()?;
    for (at, claim) in claims.into_iter().enumerate() {
        let observed = observable.observations.declared + at;
        let nothing = observable.observations.schema.boot();
        let mut states = States::new(&task.reference, claim, observed, nothing, &nodes, &messages);
        let is_due = meter.poll().is_continue();
        let breach = is_due.then(|| check.divergence(&mut states, bounds.keeping, &bounds.stops));
        let confirmed =
            breach.flatten().map(|breach| task.confirm_breach(claim, &breach, bounds.lossy()));
        let evidence = match (confirmed.transpose()?, states.obstacle) {
            (Some(Ok(found)), _) => {
                searched.found = Found::shorter(searched.found, found);
                Evidence::Violated
            }
            (Some(Err(refuted)), _) => Evidence::Unknown(refuted.into()),
            (None, Some(obstacle)) => Evidence::Unknown(obstacle),
            (None, None) => {
                Evidence::Unviolated { applies: states.applies, samples: states.samples }
            }
        };
        searched.claims.push((claim, evidence));
    }
    if check.runs.is_tired() {
        searched.found.iter_mut().for_each(|found| found.length = Length::Any);
    }
    let limit = check.limit().or_else(|| meter.poll().is_break().then_some(Limit::Stopped));
    Ok(Searched {
        environment: Environment::CompleteRuns,
        limit: limit.map(|limit| meter.reason(limit)),
        coverage: check.coverage(),
        role: Role::Liveness,
        ..searched
    })
}

/// The class of a convergence, or why processes cannot observe it.
fn observable_class(task: &Task<'_>, claim: Claim) -> Result<Observed, Refused> {
    let Claim::Property(id) = claim else { panic!("a convergence is a property") };
    let class = Observed::whole(task.reference.hir()[id].class.clone().into());
    task.lower(std::slice::from_ref(&class))?;
    Ok(class)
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
    /// Whether the values at two locations, given by their numbers, satisfy the claim.
    right: BTreeMap<Vec<u32>, bool>,
    /// Whether it says something of any state.
    applies: bool,
    /// The types of which only the occurring values were tried, with their maximum number.
    samples: Samples,
    /// Why it cannot be evaluated, if so.
    obstacle: Option<Refused>,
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
            right: BTreeMap::new(),
            applies: false,
            samples: Samples::new(),
            obstacle: None,
        }
    }

    /// Whether the values at one or two locations satisfy the claim.
    fn judge(&mut self, observed: &[(Loc, u32)]) -> bool {
        let mut key: Vec<u32> = observed.iter().map(|(_, number)| *number).collect();
        key.sort_unstable();
        if let Some(known) = self.right.get(&key) {
            return *known;
        }
        let values = |number: u32| self.values[number as usize].clone();
        let states: Vec<_> = observed.iter().map(|(loc, number)| (*loc, values(*number))).collect();
        let verdict = self.reference.judge_states(self.claim, &states, self.messages);
        self.applies |= matches!(verdict, Verdict::Held(_) | Verdict::Violated(_));
        let is_right = !matches!(verdict, Verdict::Violated(_));
        match verdict {
            Verdict::Held(samples) => {
                for Sample { ty, values } in samples {
                    let known = self.samples.entry(ty).or_default();
                    *known = values.max(*known);
                }
            }
            Verdict::NotEvaluated(obstacle) => self.obstacle = Some(Refused::new(obstacle)),
            Verdict::Violated(_) | Verdict::Vacuous(_) => {}
        }
        self.right.insert(key, is_right);
        is_right
    }
}

impl StateJudge<DifferentialProcess> for States<'_> {
    fn observe(&mut self, loc: Loc, process: &DifferentialProcess) -> Option<u32> {
        if !self.nodes.contains(&loc) {
            return None;
        }
        let sends = match process.sends_after(self.nothing.clone()) {
            Ok(sends) => sends,
            Err(fault) => {
                self.obstacle = Some(Refused::new(fault));
                return None;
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

    fn is_right(&mut self, observed: &[(Loc, u32)]) -> bool {
        let relates_two = self.reference.relates_two(self.claim);
        let mut is_right = true;
        for (at, one) in observed.iter().enumerate() {
            if !relates_two {
                is_right &= self.judge(&[*one]);
                continue;
            }
            for other in &observed[at + 1..] {
                is_right &= self.judge(&[*one, *other]);
            }
        }
        is_right
    }
}
