//! Judges claims by what a search observes.
//!
//! The class values that a claim observes leave the processes as additional messages
//! (`evc_lower::observe`). Here they become sights: one for each distinct observation that makes a
//! difference to a claim. `evc_claims` says what a sight leaves to be true of the rest of a run
//! that violates the claim. Each such residual from which a violation can follow is a mark of the
//! search, and a violation an alarm.

use std::collections::BTreeSet;

use evc_check::{
    BadTransition, Monitor, MonitorState, Observer, ResponseProperty, SightId, Visibility,
};
use evc_claims::Truth;
use evc_interp::{Message, Messages};
use evc_reference::{Claim, Output};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Send, Value};

use crate::occurring::{Occurring, told};
use crate::process::DifferentialProcess;
pub use claim::MonitoredClaim;
use residuals::Goal;

mod claim;
mod residuals;

/// The minimum number of states that a search visits before it starts again with new marks.
const FIRST_STATES: u64 = 20_000;

/// The factor by which this number grows each time.
const GROWTH: u64 = 8;

/// The environment: messages to external locations leave the system.
#[derive(Clone)]
pub struct Outside {
    /// The messages of the system.
    pub schema: Messages,
    /// The external locations.
    pub locs: BTreeSet<Loc>,
    /// The headers of fair actions.
    pub fair: BTreeSet<Header>,
}

impl Outside {
    /// The messages that leave the system.
    fn outputs(&self, sends: &[Send<Message>]) -> Vec<Output> {
        let output = |send: &Send<Message>| {
            let (header, body) = (self.schema.header(&send.msg), self.schema.body(&send.msg));
            let authentic = self.schema.authentic(&send.msg);
            let msg = Msg { header: header.clone(), body, authentic };
            Output { to: send.to, msg, is_delayed: send.delay_ms > 0 }
        };
        sends.iter().filter(|send| self.locs.contains(&send.to)).map(output).collect()
    }
}

/// Judges claims during a search.
pub struct ClaimMonitor {
    /// The number of declared messages; messages with greater numbers are observations.
    declared: usize,
    /// The messages, and the external locations.
    outside: Outside,
    /// The claims.
    pub claims: Vec<MonitoredClaim>,
    /// For each sight, its claim.
    sights: Vec<usize>,
    rules: Monitor,
    /// Whether there are violations that the current search cannot detect, because it has no marks
    /// for them.
    pub wants_more: bool,
    /// The number of states after which it is worthwhile to start again because of them.
    enough: u64,
    /// Whether no step can be a violation, so that a search may end as soon as all claims are
    /// certain.
    pub nothing_faults: bool,
    /// Which runs count as violations.
    goal: Goal,
    /// The number of nodes that may stop for good in complete runs.
    stops: usize,
    /// The marks of residuals that complete runs must not have, each with its claim.
    due: Vec<(usize, usize)>,
    /// The messages that were handled or sent.
    heard: BTreeSet<Message>,
}

impl ClaimMonitor {
    /// Creates a monitor for some claims of a specification.
    pub fn new(declared: usize, outside: Outside, claims: Vec<MonitoredClaim>) -> Self {
        Self {
            declared,
            outside,
            claims,
            sights: Vec::new(),
            rules: Monitor::default(),
            wants_more: false,
            enough: FIRST_STATES,
            nothing_faults: false,
            goal: Goal::Now,
            stops: 0,
            due: Vec::new(),
            heard: BTreeSet::new(),
        }
    }

    /// Leaves liveness properties to the liveness check.
    pub fn put_off_promises(&mut self) {
        for claim in &mut self.claims {
            claim.is_put_off = claim.is_promise();
        }
    }

    /// The messages and class values that were observed.
    pub fn occurring(&self, schema: &Messages) -> Occurring {
        let mut occurring = Occurring::default();
        occurring.messages.extend(self.heard.iter().map(|msg| told(msg, schema)));
        for claim in self.claims.iter().filter(|own| matches!(own.claim, Claim::Property(_))) {
            for (_, seen, _) in claim.known.keys() {
                for (observed, values) in claim.observed.iter().zip(seen) {
                    let values = values.iter().map(|value| (observed.class.ty, value.clone()));
                    occurring.produced.entry(claim.claim).or_default().extend(values);
                }
            }
        }
        occurring
    }

    fn again(&self, goal: Goal, work: Option<u64>) -> Self {
        let claims = self.claims.iter().map(|own| own.anew(goal, work)).collect();
        Self { goal, ..Self::new(self.declared, self.outside.clone(), claims) }
    }

    /// The same monitor without observations.
    pub fn anew(&self) -> Self {
        self.again(self.goal, None)
    }

    /// A monitor for the analysis of single processes, which computes at most so many steps between
    /// residuals for each claim.
    pub fn in_haste(&self, work: u64) -> Self {
        self.again(Goal::AtEnd, Some(work))
    }

    /// A monitor for complete runs in which up to `stops` nodes stop for good. A search that does
    /// not know cycles then finds violations of liveness properties in runs that end.
    pub fn of_complete_runs(&self, stops: usize) -> Self {
        Self { stops, ..self.again(Goal::AtEnd, None) }
    }

    /// The claim that an alarm belongs to.
    pub fn alarmed(&mut self, alarm: BadTransition) -> &mut MonitoredClaim {
        &mut self.claims[self.sights[alarm.at.index()]]
    }

    /// The claim that a complete run violates if a mark is set.
    pub fn unkept(&mut self, mark: usize) -> &mut MonitoredClaim {
        let due = self.due.iter().find(|(own, _)| *own == mark);
        let (_, claim) = due.expect("only marks of open liveness properties are due");
        &mut self.claims[*claim]
    }

    /// The sights that violate a claim unless another one has occurred before, with these others.
    pub fn excusable(&self) -> Vec<(SightId, &BTreeSet<SightId>)> {
        let excuse = |alarm: &BadTransition| {
            let mark = &self.rules.marks()[alarm.after?];
            (mark.is_first && mark.from.is_empty()).then_some((alarm.at, &mark.until))
        };
        self.rules.all_alarms().iter().filter_map(excuse).collect()
    }

    /// The response properties that a claim consists of, according to the observations so far, and
    /// whether something has to happen again and again.
    pub fn promises(&mut self, claim: usize) -> (Vec<ResponseProperty>, bool) {
        let own = &mut self.claims[claim];
        own.refine();
        own.obstacle = own.obstacle.take().or_else(|| own.doubt_at_end());
        let (promises, recurs) = own.promises();
        let promises = promises.unwrap_or_else(|| {
            own.obstacle.get_or_insert_with(|| claim::TOO_MANY.to_owned());
            Vec::new()
        });
        (promises, recurs)
    }

    /// For each claim, whether it is proved, given all alarms that can occur at single locations
    /// and the sights that always have an excuse before them.
    pub fn proved(
        &mut self,
        alarms: &BTreeSet<BadTransition>,
        excused: &BTreeSet<SightId>,
    ) -> Vec<bool> {
        let mut proved = Vec::new();
        for number in 0..self.claims.len() {
            let is_own = |alarm: &&BadTransition| self.sights[alarm.at.index()] == number;
            let all = self.rules.all_alarms();
            let mut own = all.iter().filter(is_own);
            let is_excused = |alarm: &BadTransition| {
                let mark = alarm.after.map(|after| &self.rules.marks()[after]);
                let is_excusable = mark.is_some_and(|mark| mark.is_first && mark.from.is_empty());
                is_excusable && excused.contains(&alarm.at)
            };
            let is_harmless = own.clone().next().is_none() || own.all(is_excused);
            let happens_alone = alarms.iter().any(|alarm| is_own(&alarm));
            let claim = &mut self.claims[number];
            let is_safe = is_harmless || !happens_alone && claim.is_local();
            proved.push(is_safe && claim.obstacle.is_none() && !claim.begins_open());
        }
        proved
    }

    /// The visibility of each sight. `claims` are the same claims, some of which may be certain.
    pub fn worth(&self, claims: &[MonitoredClaim]) -> Vec<Visibility> {
        let orders: Vec<Visibility> = claims
            .iter()
            .zip(&self.claims)
            .map(|(claim, own)| match (claim.is_certain, claim.applies()) {
                (true, true) => Visibility::Unseen,
                // Only whether it is vacuous is still open.
                (true, false) => Visibility::Free,
                (false, _) => own.visibility(),
            })
            .collect();
        self.sights.iter().map(|claim| orders[*claim]).collect()
    }

    /// Creates the marks and alarms for all violations that are known, for another search.
    pub fn prepare(&mut self) {
        let (mut marks, mut due) = (Vec::new(), Vec::new());
        for (number, claim) in self.claims.iter_mut().enumerate() {
            claim.refine();
            let count = claim.residuals.all.len();
            (claim.marks, claim.always) = (vec![None; count], vec![false; count]);
            if !claim.is_open() || claim.is_certain {
                continue;
            }
            for residual in 0..count {
                let own = &claim.residuals.all[residual];
                if !own.is_live || claim.is_violation(residual) {
                    continue;
                }
                if claim.is_lasting(residual) {
                    claim.always[residual] = true;
                    continue;
                }
                if own.at_end != Truth::False && self.goal == Goal::AtEnd {
                    due.push((marks.len(), number));
                }
                claim.marks[residual] = Some(marks.len());
                let is_first = residual < claim.residuals.first;
                marks.push(MonitorState { is_first, ..MonitorState::default() });
            }
        }
        self.rules = Monitor::new(marks);
        self.rules.let_stop(self.stops);
        due.iter().for_each(|(mark, _)| self.rules.due(*mark));
        self.due = due;
        if std::mem::replace(&mut self.wants_more, false) {
            self.enough = self.enough.saturating_mul(GROWTH);
        }
        for sight in 0..self.sights.len() {
            self.follow(SightId::new(sight as u32));
        }
        assert!(!self.wants_more, "there are marks for all that is known");
    }

    /// Adds what a sight does to the marks of its claim.
    fn follow(&mut self, sight: SightId) {
        let claim = &self.claims[self.sights[sight.index()]];
        if !claim.is_open() || claim.is_certain {
            return;
        }
        let mark = |residual: usize| claim.marks.get(residual).copied().flatten();
        let is_always = |residual: usize| claim.always.get(residual).is_some_and(|own| *own);
        let all = &claim.residuals.all;
        for (residual, own) in all.iter().enumerate() {
            let is_marked = is_always(residual) || mark(residual).is_some();
            if claim.is_violation(residual) || !own.is_live {
                continue;
            }
            self.wants_more |= !is_marked;
            let Some(after) = own.after.get(&sight).filter(|_| is_marked) else { continue };
            let from = mark(residual);
            if !after.contains(&residual) {
                match from {
                    Some(mark) => self.rules.end(mark, sight),
                    None => self.wants_more = true,
                }
            }
            for next in after.iter().filter(|next| **next != residual) {
                if claim.is_violation(*next) {
                    self.rules.alarm(BadTransition { after: from, at: sight });
                } else if let Some(mark) = mark(*next) {
                    self.rules.enter(from, sight, mark);
                }
            }
        }
    }

    /// The sight of a claim for an event that sends these outputs, if the claim observes anything
    /// relevant.
    fn sight(
        &mut self,
        number: usize,
        loc: Loc,
        values: &[Vec<Value>],
        outputs: &[Output],
    ) -> Option<SightId> {
        let claim = &mut self.claims[number];
        // In the analysis of single processes, observations count even if they cannot be judged.
        let is_over = !claim.is_open() || claim.is_certain && claim.applies();
        if is_over && !claim.is_hasty {
            return None;
        }
        let count = claim.observed.len();
        let own = values[claim.first..claim.first + count].to_vec();
        let heard = outputs.iter().filter(|output| claim.headers.contains(&output.msg.header));
        let seen = (loc, own, heard.cloned().collect());
        if let Some(known) = claim.known.get(&seen) {
            return *known;
        }
        let entered = claim.enter(&seen, SightId::new(self.sights.len() as u32));
        claim.known.insert(seen, entered.map(|(sight, _)| sight));
        let (sight, is_new) = entered?;
        if is_new {
            self.sights.push(number);
            self.follow(sight);
        }
        Some(sight)
    }
}

impl Observer<DifferentialProcess> for ClaimMonitor {
    fn see(&mut self, loc: Loc, msg: &Message, sends: &mut Vec<Send<Message>>) -> Vec<SightId> {
        self.heard.insert(msg.clone());
        let observed: usize = self.claims.iter().map(|claim| claim.observed.len()).sum();
        let mut values = vec![Vec::new(); observed];
        let declared = self.declared;
        let place = |send: &Send<Message>| (send.msg.index? as usize).checked_sub(declared);
        for send in sends.extract_if(.., |send| place(send).is_some()) {
            let place = place(&send).expect("only observations are extracted");
            values[place].push(send.msg.body);
        }
        self.heard.extend(sends.iter().map(|send| send.msg.clone()));
        let (claims, outputs) = (0..self.claims.len(), self.outside.outputs(sends));
        claims.filter_map(|claim| self.sight(claim, loc, &values, &outputs)).collect()
    }

    fn is_fair(&self, action: &Message) -> bool {
        self.outside.fair.contains(self.outside.schema.header(action))
    }

    fn rules(&self) -> &Monitor {
        &self.rules
    }

    fn has_enough(&self, states: u64) -> bool {
        // A certain claim only has to be shown not to be vacuous.
        let is_certain =
            |claim: &MonitoredClaim| claim.is_put_off || claim.is_certain && claim.applies();
        let is_over = self.nothing_faults && self.claims.iter().all(is_certain);
        is_over || self.wants_more && states >= self.enough
    }
}
