//! The monitors of all claims along single runs.
//!
//! A monitor only raises alarms, which the definition of the language confirms or refutes. A
//! monitor that fails is disabled for the rest of the run, and one with a false alarm for all
//! further runs. A costly one pauses. The definition then judges its claim on a sample of the runs.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::{
    Automaton, Effect, Form, Formula, GlobalInvariant, Joins, Linearizable, Observed, Reading,
    Refused, Seen, StatePredicate, Statement,
};
use evc_interp::{Message, Messages};
use evc_reference::datum::Universe;
use evc_reference::{Addressed, Claim, Reference};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Send};

use super::convergence_monitor::ConvergenceMonitor;
use super::residual_monitor::ResidualMonitor;
use crate::rounds::convergence::States;
use crate::system::bound::{BoundJudge, StateBound};
use crate::system::observations::output;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;
use crate::system::traffic::{Undelivered, addressed};
use crate::system::valuation::{ObservedInvariants, Valuation};

/// The budget of a monitor: an initial amount, and an amount for each step, in rewritten formulas.
const FIRST_WORK: u64 = 500_000;
const WORK_FOR_STEP: u64 = 8;

/// The monitor of one claim.
pub(super) struct Monitor {
    claim: Claim,
    automaton: Kind,
    /// Whether it follows the current run.
    follows: bool,
    /// Whether it has raised an alarm in the current run.
    is_violated: bool,
    /// Whether the definition has refuted it, so that it follows no further run.
    is_given_up: bool,
    /// Whether it is over its budget.
    pauses: bool,
    /// The headers of the outputs that the claim observes.
    headers: BTreeSet<Header>,
    /// Its part of the current step.
    seen: Seen,
}

enum Kind {
    /// The rules of the violation, and the last step of each node in the current run.
    Rules(Box<Joins>, Vec<Option<Seen>>),
    Residuals(Box<ResidualMonitor>),
    /// The automaton of the histories of calls, and its current state.
    Calls(Box<Linearizable>, u32),
    /// A global invariant, its body, and the numbers of the current values of the nodes.
    States(GlobalInvariant, Box<StatePredicate>, Vec<(Loc, u32)>),
    Convergence(Box<ConvergenceMonitor>),
}

impl Monitor {
    /// The monitor of a claim, or why there is none. `messages` occur before any step.
    pub(super) fn new(
        task: &Task<'_>,
        reference: &Reference,
        messages: &[Msg],
        claim: Claim,
    ) -> Result<Self, Refused> {
        let automaton = if Linearizable::is(reference, claim) {
            Kind::Calls(Linearizable::new(reference, claim)?.into(), 0)
        } else if reference.is_global_invariant(claim) {
            let predicate = StatePredicate::new(reference, claim, messages.to_vec());
            Kind::States(task.global_invariant(claim)?, predicate.into(), Vec::new())
        } else if reference.is_convergence(claim) {
            let judge = States::new(task, reference, claim).map_err(Refused::new)??;
            let monitor = ConvergenceMonitor { judge, current: BTreeMap::new(), open_since: None };
            Kind::Convergence(monitor.into())
        } else {
            let universe = Universe::new(reference, messages);
            let automaton = Automaton::new(reference, universe, claim, Statement::Violation, &[])?;
            match Joins::new(&automaton) {
                Some(joins) => Kind::Rules(joins.into(), Vec::new()),
                None => Kind::Residuals(ResidualMonitor::new(automaton).into()),
            }
        };
        let seen = Seen { loc: Loc::new(""), values: Vec::new(), outputs: Vec::new() };
        let headers = reference.observed_headers(claim);
        let mut monitor = Self {
            claim,
            automaton,
            follows: true,
            is_violated: false,
            is_given_up: false,
            pauses: false,
            headers,
            seen,
        };
        monitor.seen.values = vec![Vec::new(); monitor.observed().len()];
        Ok(monitor)
    }

    /// The classes that the claim observes.
    pub(super) fn observed(&self) -> &[Observed] {
        match &self.automaton {
            Kind::Rules(joins, _) => &joins.observed,
            Kind::Residuals(residuals) => residuals.observed(),
            Kind::Calls(calls, _) => &calls.observed,
            Kind::States(invariant, ..) => &invariant.observed,
            Kind::Convergence(it) => &it.judge.classes,
        }
    }

    /// The body of the claim, if it is about states.
    fn predicate(&self) -> Option<&StatePredicate> {
        match &self.automaton {
            Kind::States(_, predicate, _) => Some(predicate),
            Kind::Convergence(convergence) => Some(&convergence.judge.predicate),
            Kind::Rules(..) | Kind::Residuals(_) | Kind::Calls(..) => None,
        }
    }

    /// The residuals of the claim, if it has some and is still followed.
    fn residuals(&self) -> Option<&ResidualMonitor> {
        let Kind::Residuals(residuals) = &self.automaton else { return None };
        self.follows.then_some(residuals)
    }

    /// Whether it detects each prefix of a run that violates the claim.
    fn is_exact(&self) -> bool {
        self.follows
            && match &self.automaton {
                Kind::Rules(joins, _) => joins.samples.is_empty(),
                Kind::Residuals(it) => !it.is_sampled() && it.form().reading != Reading::Incomplete,
                Kind::Calls(..) => true,
                Kind::States(_, predicate, _) => predicate.samples.is_empty(),
                Kind::Convergence(it) => it.judge.predicate.samples.is_empty(),
            }
    }

    fn begin(&mut self, nodes: &[Loc], undelivered: &[Addressed]) -> Result<Effect, Refused> {
        match &mut self.automaton {
            Kind::Rules(joins, last) => {
                joins.begin();
                *last = vec![None; nodes.len()];
                Ok(Effect::Nothing)
            }
            Kind::Residuals(residuals) => residuals.begin().map(effect),
            Kind::Calls(_, state) => {
                *state = 0;
                Ok(Effect::Nothing)
            }
            Kind::States(invariant, predicate, state) => {
                let first = |node: &Loc| (*node, predicate.number(&invariant.first(*node)));
                *state = nodes.iter().map(first).collect();
                test(predicate, state, undelivered, None)
            }
            Kind::Convergence(convergence) => {
                convergence.current.clear();
                convergence.open_since = None;
                Ok(Effect::Nothing)
            }
        }
    }

    /// Tests a global invariant after a node has changed. `have_changed` says whether the same step
    /// has changed the undelivered messages.
    fn read(
        &mut self,
        node: usize,
        valuation: &Valuation,
        undelivered: &[Addressed],
        have_changed: bool,
    ) -> Result<Effect, Refused> {
        let Kind::States(_, predicate, state) = &mut self.automaton else {
            return Ok(Effect::Nothing);
        };
        let number = predicate.number(valuation.of(self.claim));
        let has_new_messages = have_changed && !predicate.undelivered_headers().is_empty();
        if std::mem::replace(&mut state[node].1, number) == number && !has_new_messages {
            return Ok(Effect::Nothing);
        }
        test(predicate, state, undelivered, Some(node))
    }

    fn see(&mut self, node: usize, step: usize) -> Result<Effect, Refused> {
        let Self { automaton, seen, .. } = self;
        match automaton {
            Kind::Residuals(residuals) => residuals.see(seen, step).map(effect),
            Kind::States(..) => Ok(Effect::Nothing),
            Kind::Convergence(convergence) => {
                convergence.current.remove(&seen.loc);
                Ok(Effect::Nothing)
            }
            _ if seen.outputs.is_empty() && seen.values.iter().all(Vec::is_empty) => {
                Ok(Effect::Nothing)
            }
            Kind::Rules(joins, last) => {
                // Most steps leave most values of a state as they are.
                let effect = joins.see(seen, last[node].as_ref())?;
                std::mem::swap(last[node].get_or_insert_with(|| seen.clone()), seen);
                Ok(effect)
            }
            Kind::Calls(calls, state) => {
                let Some(after) = calls.after(*state, seen)? else { return Ok(Effect::Violation) };
                *state = after;
                Ok(Effect::Nothing)
            }
        }
    }
}

/// The effect of a new state on a global invariant.
fn test(
    predicate: &mut StatePredicate,
    state: &[(Loc, u32)],
    undelivered: &[Addressed],
    changed: Option<usize>,
) -> Result<Effect, Refused> {
    match predicate.holds(state, undelivered, changed) {
        Some(true) => Ok(Effect::Facts),
        Some(false) => Ok(Effect::Violation),
        None => Err(predicate.obstacle.clone().expect("an unknown truth has a reason")),
    }
}

fn effect(is_violated: bool) -> Effect {
    if is_violated { Effect::Violation } else { Effect::Nothing }
}

/// The effects of a step on all claims.
#[derive(Clone, Copy, Default)]
pub(super) struct Effects {
    /// The first claim that the run seems to violate.
    pub(super) violated: Option<Claim>,
    /// Whether the rules of some claim have a new fact, or a global invariant a new state.
    pub(super) has_facts: bool,
}

/// Gives each monitor its part of each step.
pub(super) struct Monitors {
    all: Vec<Monitor>,
    /// For each observed class, the index of its monitor and its index there.
    classes: Vec<(usize, usize)>,
    schema: Messages,
    /// The number of declared messages. Messages with greater numbers are observations.
    declared: usize,
    /// The locations at which messages are outputs.
    external: Vec<Loc>,
    undelivered: Undelivered,
    /// Whether the last step has changed the undelivered messages.
    have_messages_changed: bool,
    bound: Option<BoundJudge>,
}

impl Monitors {
    /// Monitors for a program that observes their classes, in order.
    pub(super) fn new(
        mut all: Vec<Monitor>,
        schema: Messages,
        declared: usize,
        external: Vec<Loc>,
        first_messages: Vec<(Loc, Message)>,
        bound: Option<&StateBound>,
    ) -> Self {
        let mut classes = Vec::new();
        for (index, monitor) in all.iter_mut().enumerate() {
            if let Kind::Convergence(convergence) = &mut monitor.automaton {
                convergence.judge.observed = declared + classes.len();
            }
            classes.extend((0..monitor.observed().len()).map(|class| (index, class)));
        }
        let headers = all.iter().filter_map(Monitor::predicate);
        let headers = headers.map(StatePredicate::undelivered_headers);
        let headers = headers.chain(bound.map(StateBound::undelivered_headers));
        let headers = headers.flatten().cloned().collect();
        let undelivered = Undelivered::new(headers, schema.clone(), first_messages);
        Self {
            classes,
            all,
            schema,
            declared,
            external,
            undelivered,
            have_messages_changed: false,
            bound: bound.map(StateBound::judge),
        }
    }

    /// The global invariants and the convergences `on all`, with the numbers of their observations.
    pub(super) fn invariants(&self) -> ObservedInvariants {
        let mut invariants = Vec::new();
        let mut number = self.declared;
        for monitor in &self.all {
            invariants.extend(match &monitor.automaton {
                Kind::States(invariant, ..) => Some((invariant.clone(), number as u32)),
                Kind::Convergence(convergence) => convergence.judge.numbered_invariant(),
                Kind::Rules(..) | Kind::Residuals(_) | Kind::Calls(..) => None,
            });
            number += monitor.observed().len();
        }
        invariants
    }

    /// Whether some claim reads the undelivered copies of a message.
    pub(super) fn tracks(&self, msg: &Message) -> bool {
        self.undelivered.tracks(msg)
    }

    /// The undelivered messages that some claim reads.
    pub(super) fn undelivered(&self) -> &[(Loc, Message)] {
        &self.undelivered.messages
    }

    /// Whether there are none.
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether a message is an observation.
    pub(super) fn is_observation(&self, msg: &Message) -> bool {
        msg.index.is_some_and(|index| index as usize >= self.declared)
    }

    /// Whether a monitor detects each prefix of a run that violates a claim.
    pub(super) fn decide(&self, claim: Claim) -> bool {
        self.all.iter().any(|monitor| monitor.claim == claim && monitor.is_exact())
    }

    /// Whether the monitor of a claim has raised an alarm in the current run; `None` if the claim
    /// has no monitor, or if that has failed before any alarm.
    pub(super) fn is_violated(&self, claim: Claim) -> Option<bool> {
        let monitor = self.all.iter().find(|monitor| monitor.claim == claim)?;
        (monitor.is_violated || monitor.follows).then_some(monitor.is_violated)
    }

    /// Whether each monitor has raised an alarm in the current run.
    pub(super) fn are_all_violated(&self) -> bool {
        self.all.iter().all(|monitor| monitor.is_violated)
    }

    /// Whether a monitor follows a claim that only complete runs violate.
    pub(super) fn is_liveness(&self, claim: Claim) -> bool {
        self.is_convergence(claim) || self.form(claim).is_some_and(|form| form.is_liveness)
    }

    /// Whether a monitor follows a claim that is a convergence.
    pub(super) fn is_convergence(&self, claim: Claim) -> bool {
        self.convergences().any(|(other, _)| other == claim)
    }

    /// The form of a claim, if a monitor follows its residuals.
    pub(super) fn form(&self, claim: Claim) -> Option<Form> {
        self.followed().find(|(other, _)| *other == claim).map(|(_, residuals)| residuals.form())
    }

    /// Whether some claim can have an open obligation.
    pub(super) fn may_stay_open(&self) -> bool {
        self.followed().any(|(_, residuals)| residuals.form().may_stay_open)
            || self.convergences().next().is_some()
    }

    /// The step since which the oldest obligation is open, and its claim.
    pub(super) fn oldest_open(&self) -> Option<(usize, Claim)> {
        let open = self.followed().filter(|(_, residuals)| residuals.form().may_stay_open);
        let open = open.map(|(claim, residuals)| (claim, residuals.open_since()));
        let illegitimate = self.convergences().map(|(claim, it)| (claim, it.open_since));
        open.chain(illegitimate).filter_map(|(claim, since)| Some((since?, claim))).min()
    }

    /// The residuals of a claim.
    pub(super) fn formulas(&self, claim: Claim) -> Vec<Formula> {
        let own = self.followed().filter(|(other, _)| *other == claim);
        own.flat_map(|(_, residuals)| residuals.formulas()).collect()
    }

    /// Stops following a claim.
    pub(super) fn give_up(&mut self, claim: Claim) {
        self.all.iter_mut().for_each(|monitor| monitor.is_given_up |= monitor.claim == claim);
    }

    /// Follows all claims again.
    pub(super) fn revive(&mut self) {
        self.all.iter_mut().for_each(|monitor| monitor.is_given_up = false);
    }

    /// Lets the monitors pause that have exceeded the budget for some steps, so that one claim
    /// does not slow down the search for all others. A calm phase needs those of its obligations.
    pub(super) fn ration(&mut self, steps: u64) {
        if self.all.len() == 1 {
            return;
        }
        for Monitor { automaton, pauses, .. } in &mut self.all {
            *pauses = matches!(automaton, Kind::Residuals(it)
                if !it.form().may_stay_open && it.work() > FIRST_WORK + WORK_FOR_STEP * steps);
        }
    }

    /// The number of formulas that the monitors have rewritten. Each takes as long as a state.
    pub(super) fn work(&self) -> u64 {
        let work = |monitor: &Monitor| match &monitor.automaton {
            Kind::Residuals(residuals) => residuals.work(),
            Kind::Rules(..) | Kind::Calls(..) | Kind::States(..) | Kind::Convergence(_) => 0,
        };
        self.all.iter().map(work).sum()
    }

    /// Ends the pause of the monitor of a claim.
    pub(super) fn wake(&mut self, claim: Claim) {
        self.all.iter_mut().for_each(|monitor| monitor.pauses &= monitor.claim != claim);
    }

    /// Begins a run of some nodes.
    pub(super) fn begin(&mut self, nodes: &[Loc]) -> Effects {
        for monitor in &mut self.all {
            monitor.follows = !monitor.is_given_up && !monitor.pauses;
            monitor.is_violated = false;
        }
        self.undelivered.begin(nodes);
        let undelivered = addressed(self.undelivered(), &self.schema);
        self.each(|monitor| monitor.begin(nodes, &undelivered))
    }

    /// Follows the step with a number, and removes the observations from its messages. `received`
    /// is the message of the step, if it is [tracked](Self::tracks).
    pub(super) fn see(
        &mut self,
        node: usize,
        loc: Loc,
        step: usize,
        received: Option<&Message>,
        sends: &mut Vec<Send<Message>>,
    ) -> Effects {
        for Monitor { seen, .. } in &mut self.all {
            seen.loc = loc;
            seen.values.iter_mut().for_each(Vec::clear);
            seen.outputs.clear();
        }
        let declared = self.declared;
        let class = |send: &Send<Message>| (send.msg.index? as usize).checked_sub(declared);
        for send in sends.extract_if(.., |send| class(send).is_some()) {
            let (index, class) = self.classes[class(&send).expect("it is an observation")];
            self.all[index].seen.values[class].push(send.msg.body);
        }
        for send in sends.iter().filter(|send| self.external.contains(&send.to)) {
            let header = self.schema.header(&send.msg);
            for monitor in self.all.iter_mut().filter(|monitor| monitor.headers.contains(header)) {
                monitor.seen.outputs.push(output(send, &self.schema));
            }
        }
        self.have_messages_changed = self.undelivered.follow(loc, received, sends);
        self.each(|monitor| monitor.see(node, step))
    }

    /// Tests the global invariants after a step or a restart of a node.
    pub(super) fn read(&mut self, node: usize, valuation: &Valuation) -> Effects {
        let have_changed = std::mem::take(&mut self.have_messages_changed);
        let undelivered = addressed(self.undelivered(), &self.schema);
        self.each(|monitor| monitor.read(node, valuation, &undelivered, have_changed))
    }

    /// Whether the current state, which has these processes, is outside the bound.
    pub(super) fn cuts<'p>(
        &mut self,
        processes: impl Iterator<Item = (Loc, &'p DifferentialProcess)>,
    ) -> bool {
        self.bound.as_mut().is_some_and(|bound| bound.cuts(processes, &self.undelivered.messages))
    }

    /// Tests the convergences on the processes that go on, after a number of steps.
    pub(super) fn settle<'p>(
        &mut self,
        processes: impl Iterator<Item = (Loc, &'p DifferentialProcess)> + Clone,
        step: usize,
    ) {
        for monitor in self.all.iter_mut().filter(|monitor| monitor.follows) {
            let Kind::Convergence(convergence) = &mut monitor.automaton else { continue };
            let undelivered = &self.undelivered.messages;
            monitor.follows = convergence.test(processes.clone(), undelivered, step).is_ok();
        }
    }

    fn convergences(&self) -> impl Iterator<Item = (Claim, &ConvergenceMonitor)> {
        self.all.iter().filter_map(|monitor| match &monitor.automaton {
            Kind::Convergence(it) if monitor.follows => Some((monitor.claim, &**it)),
            _ => None,
        })
    }

    fn followed(&self) -> impl Iterator<Item = (Claim, &ResidualMonitor)> {
        self.all.iter().filter_map(|monitor| Some((monitor.claim, monitor.residuals()?)))
    }

    fn each(&mut self, mut act: impl FnMut(&mut Monitor) -> Result<Effect, Refused>) -> Effects {
        let mut effects = Effects::default();
        for monitor in self.all.iter_mut().filter(|monitor| monitor.follows) {
            match act(monitor) {
                Ok(Effect::Nothing) => {}
                Ok(Effect::Facts) => effects.has_facts = true,
                Ok(Effect::Violation) => {
                    monitor.is_violated = true;
                    effects.violated = effects.violated.or(Some(monitor.claim))
                }
                // The definition judges the claim on this run instead, and reports its own error if
                // it fails too.
                Err(_) => monitor.follows = false,
            }
        }
        effects
    }
}
