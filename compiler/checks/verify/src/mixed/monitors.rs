//! The monitors of all claims along single runs.
//!
//! A monitor only raises alarms, which the reference interpreter confirms or refutes. A monitor
//! that fails is disabled for the rest of the run, a monitor with a false alarm is disabled for all
//! further runs, and a costly monitor is paused. The reference interpreter then judges its claim on
//! a sample of the runs.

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
use crate::system::observations::reference_output;
use crate::system::process::DifferentialProcess;
use crate::system::task::Task;
use crate::system::traffic::{Undelivered, to_reference_messages};
use crate::system::valuation::{ObservedInvariants, Valuation};

/// The budget of a monitor: an initial amount, and an amount for each step, in rewritten formulas.
const FIRST_WORK: u64 = 500_000;
const WORK_FOR_STEP: u64 = 8;

/// The monitor of one claim.
pub(super) struct Monitor {
    claim: Claim,
    automaton: Kind,
    /// Whether the monitor is active in the current run.
    follows: bool,
    /// Whether it has raised an alarm in the current run.
    is_violated: bool,
    /// Whether the reference interpreter has refuted one of its alarms, which disables it for
    /// further runs.
    is_given_up: bool,
    /// Whether the monitor is paused because it has exceeded its budget.
    pauses: bool,
    /// The headers of the outputs that the claim observes.
    headers: BTreeSet<Header>,
    /// What the claim observes of the current step.
    seen: Seen,
}

enum Kind {
    /// The rules of the violation, and the last step of each node in the current run.
    Rules(Box<Joins>, Vec<Option<Seen>>),
    Residuals(Box<ResidualMonitor>),
    /// The automaton of the histories of calls, and its current state.
    Calls(Box<Linearizable>, u32),
    /// A global invariant, its body, and the ID of each node's current values.
    States(GlobalInvariant, Box<StatePredicate>, Vec<(Loc, u32)>),
    Convergence(Box<ConvergenceMonitor>),
}

impl Monitor {
    /// Creates the monitor of `claim`, or returns why the claim cannot be monitored. `messages`
    /// count as occurring before the first step.
    pub(super) fn new(
        task: &Task<'_>,
        reference: &Reference,
        messages: &[Msg],
        claim: Claim,
    ) -> Result<Self, Refused> {
        let automaton = if Linearizable::is_linearizability_claim(reference, claim) {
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
    fn state_predicate(&self) -> Option<&StatePredicate> {
        match &self.automaton {
            Kind::States(_, predicate, _) => Some(predicate),
            Kind::Convergence(convergence) => Some(&convergence.judge.predicate),
            Kind::Rules(..) | Kind::Residuals(_) | Kind::Calls(..) => None,
        }
    }

    /// Returns the residual monitor, if the claim has one and it is still active.
    fn active_residuals(&self) -> Option<&ResidualMonitor> {
        let Kind::Residuals(residuals) = &self.automaton else { return None };
        self.follows.then_some(residuals)
    }

    /// Returns whether the monitor detects every prefix of a run that violates the claim, if
    /// `before` may be read as "earlier in the run" or does not occur.
    fn is_exact(&self, may_read_earlier: bool) -> bool {
        self.follows
            && match &self.automaton {
                Kind::Rules(joins, _) => joins.samples.is_empty(),
                Kind::Residuals(it) => {
                    let is_read_exactly = match it.form().reading {
                        Reading::Complete => true,
                        Reading::Causes | Reading::Effects => may_read_earlier,
                        Reading::Incomplete => false,
                    };
                    is_read_exactly && !it.is_sampled()
                }
                Kind::Calls(..) => true,
                Kind::States(_, predicate, _) => predicate.samples.is_empty(),
                Kind::Convergence(it) => it.judge.predicate.samples.is_empty(),
            }
    }

    /// Resets the monitor for a new run, and checks the initial state.
    fn begin_run(&mut self, nodes: &[Loc], undelivered: &[Addressed]) -> Result<Effect, Refused> {
        match &mut self.automaton {
            Kind::Rules(joins, last) => {
                joins.begin_run();
                *last = vec![None; nodes.len()];
                Ok(Effect::Nothing)
            }
            Kind::Residuals(residuals) => residuals.begin_run().map(effect_of_verdict),
            Kind::Calls(_, state) => {
                *state = 0;
                Ok(Effect::Nothing)
            }
            Kind::States(invariant, predicate, state) => {
                let first = |node: &Loc| {
                    (*node, predicate.intern_node_values(&invariant.initial_values(*node)))
                };
                *state = nodes.iter().map(first).collect();
                evaluate_invariant(predicate, state, undelivered, None)
            }
            Kind::Convergence(convergence) => {
                convergence.current.clear();
                convergence.open_since = None;
                Ok(Effect::Nothing)
            }
        }
    }

    /// Tests a global invariant after `node` has changed to `valuation`. `have_changed` says
    /// whether the same step has changed the undelivered messages.
    fn check_invariant(
        &mut self,
        node: usize,
        valuation: &Valuation,
        undelivered: &[Addressed],
        have_changed: bool,
    ) -> Result<Effect, Refused> {
        let Kind::States(_, predicate, state) = &mut self.automaton else {
            return Ok(Effect::Nothing);
        };
        let number = predicate.intern_node_values(valuation.values_for(self.claim));
        let has_new_messages = have_changed && !predicate.undelivered_headers().is_empty();
        if std::mem::replace(&mut state[node].1, number) == number && !has_new_messages {
            return Ok(Effect::Nothing);
        }
        evaluate_invariant(predicate, state, undelivered, Some(node))
    }

    /// Advances the monitor by the step in `self.seen`, which `node` has taken.
    fn observe_step(&mut self, node: usize, step: usize) -> Result<Effect, Refused> {
        let Self { automaton, seen, .. } = self;
        match automaton {
            Kind::Residuals(residuals) => residuals.observe_step(seen, step).map(effect_of_verdict),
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
                let effect = joins.observe_step(seen, last[node].as_ref())?;
                std::mem::swap(last[node].get_or_insert_with(|| seen.clone()), seen);
                Ok(effect)
            }
            Kind::Calls(calls, state) => {
                let Some(after) = calls.successor(*state, seen)? else {
                    return Ok(Effect::Violation);
                };
                *state = after;
                Ok(Effect::Nothing)
            }
        }
    }
}

/// Evaluates a global invariant in a new `state`, and returns the resulting effect.
fn evaluate_invariant(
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

fn effect_of_verdict(is_violated: bool) -> Effect {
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

/// The monitors of all claims. Each step is split up, and each monitor receives the part that it
/// observes.
pub(super) struct Monitors {
    all: Vec<Monitor>,
    /// For each observed class, the index of its monitor and its index within that monitor.
    classes: Vec<(usize, usize)>,
    schema: Messages,
    /// The number of declared messages. Messages with higher indices are observations.
    declared: usize,
    /// The locations at which messages are outputs.
    external: Vec<Loc>,
    undelivered: Undelivered,
    /// Whether the last step has changed the undelivered messages.
    have_messages_changed: bool,
    bound: Option<BoundJudge>,
}

impl Monitors {
    /// Combines the monitors `all` for a program that observes their classes in the same order.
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
        let headers = all.iter().filter_map(Monitor::state_predicate);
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
            bound: bound.map(StateBound::new_judge),
        }
    }

    /// Replaces the tracker of the undelivered messages.
    pub(super) fn with_undelivered(self, undelivered: Undelivered) -> Self {
        Self { undelivered, ..self }
    }

    /// Returns the global invariants and the `on all` convergence claims, each with the message
    /// index of its first observation.
    pub(super) fn observed_invariants(&self) -> ObservedInvariants {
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

    /// Returns whether there are no monitors.
    pub(super) fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Whether a message is an observation.
    pub(super) fn is_observation(&self, msg: &Message) -> bool {
        msg.index.is_some_and(|index| index as usize >= self.declared)
    }

    /// Returns whether a monitor detects every prefix of a run that violates `claim`. With
    /// `may_read_earlier`, it may miss one in which an earlier event is no cause.
    pub(super) fn can_decide(&self, claim: Claim, may_read_earlier: bool) -> bool {
        self.all.iter().any(|monitor| monitor.claim == claim && monitor.is_exact(may_read_earlier))
    }

    /// Returns whether the monitor of `claim` has raised an alarm in the current run. Returns
    /// `None` if the claim has no monitor, or if the monitor failed before any alarm.
    pub(super) fn is_violated(&self, claim: Claim) -> Option<bool> {
        let monitor = self.all.iter().find(|monitor| monitor.claim == claim)?;
        (monitor.is_violated || monitor.follows).then_some(monitor.is_violated)
    }

    /// Whether each monitor has raised an alarm in the current run.
    pub(super) fn are_all_violated(&self) -> bool {
        self.all.iter().all(|monitor| monitor.is_violated)
    }

    /// Returns whether `claim` has an active monitor and only complete runs can violate it.
    pub(super) fn is_liveness(&self, claim: Claim) -> bool {
        self.is_convergence(claim) || self.form(claim).is_some_and(|form| form.is_liveness)
    }

    /// Returns whether `claim` is a convergence claim with an active monitor.
    pub(super) fn is_convergence(&self, claim: Claim) -> bool {
        self.active_convergences().any(|(other, _)| other == claim)
    }

    /// Returns the form of `claim`, if an active monitor tracks its residuals.
    pub(super) fn form(&self, claim: Claim) -> Option<Form> {
        self.active_residual_monitors()
            .find(|(other, _)| *other == claim)
            .map(|(_, residuals)| residuals.form())
    }

    /// Whether some claim can have an open obligation.
    pub(super) fn may_stay_open(&self) -> bool {
        self.active_residual_monitors().any(|(_, residuals)| residuals.form().may_stay_open)
            || self.active_convergences().next().is_some()
    }

    /// Returns the step at which the oldest open obligation arose, and its claim.
    pub(super) fn oldest_open_obligation(&self) -> Option<(usize, Claim)> {
        let open =
            self.active_residual_monitors().filter(|(_, residuals)| residuals.form().may_stay_open);
        let open = open.map(|(claim, residuals)| (claim, residuals.open_since()));
        let illegitimate = self.active_convergences().map(|(claim, it)| (claim, it.open_since));
        open.chain(illegitimate).filter_map(|(claim, since)| Some((since?, claim))).min()
    }

    /// The residuals of a claim.
    pub(super) fn residual_formulas(&self, claim: Claim) -> Vec<Formula> {
        let own = self.active_residual_monitors().filter(|(other, _)| *other == claim);
        own.flat_map(|(_, residuals)| residuals.formulas()).collect()
    }

    /// Disables the monitor of `claim` for further runs.
    pub(super) fn disable_monitor(&mut self, claim: Claim) {
        for monitor in &mut self.all {
            monitor.is_given_up |= monitor.claim == claim;
        }
    }

    /// Enables all disabled monitors again.
    pub(super) fn enable_all(&mut self) {
        for monitor in &mut self.all {
            monitor.is_given_up = false;
        }
    }

    /// Pauses the monitors that have exceeded their budget for `steps` steps, so that one claim
    /// does not slow down the runs for all others. Monitors of obligations never pause, because a
    /// calm phase needs them.
    pub(super) fn pause_costly_monitors(&mut self, steps: u64) {
        if self.all.len() == 1 {
            return;
        }
        for Monitor { automaton, pauses, .. } in &mut self.all {
            *pauses = matches!(automaton, Kind::Residuals(it)
                if !it.form().may_stay_open && it.work() > FIRST_WORK + WORK_FOR_STEP * steps);
        }
    }

    /// Returns the number of formulas that the monitors have rewritten. Each takes as long as
    /// visiting a state.
    pub(super) fn work(&self) -> u64 {
        let work = |monitor: &Monitor| match &monitor.automaton {
            Kind::Residuals(residuals) => residuals.work(),
            Kind::Rules(..) | Kind::Calls(..) | Kind::States(..) | Kind::Convergence(_) => 0,
        };
        self.all.iter().map(work).sum()
    }

    /// Resumes the monitor of `claim` if it is paused.
    pub(super) fn unpause_monitor(&mut self, claim: Claim) {
        for monitor in &mut self.all {
            monitor.pauses &= monitor.claim != claim;
        }
    }

    /// Resets all monitors for a new run of `nodes`, and checks the initial state.
    pub(super) fn begin_run(&mut self, nodes: &[Loc]) -> Effects {
        for monitor in &mut self.all {
            monitor.follows = !monitor.is_given_up && !monitor.pauses;
            monitor.is_violated = false;
        }
        self.undelivered.begin_run(nodes);
        let undelivered = to_reference_messages(self.undelivered(), &self.schema);
        self.apply_to_active(|monitor| monitor.begin_run(nodes, &undelivered))
    }

    /// Passes step number `step` of `node` to the monitors, and removes the observations from
    /// `sends`. `received` is the message that the step handles, if it is [tracked](Self::tracks).
    pub(super) fn observe_step(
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
                monitor.seen.outputs.push(reference_output(send, &self.schema));
            }
        }
        self.have_messages_changed = self.undelivered.track_step(loc, received, sends);
        self.apply_to_active(|monitor| monitor.observe_step(node, step))
    }

    /// Tests the global invariants after a step or a restart of a node.
    pub(super) fn check_invariants(&mut self, node: usize, valuation: &Valuation) -> Effects {
        let have_changed = std::mem::take(&mut self.have_messages_changed);
        let undelivered = to_reference_messages(self.undelivered(), &self.schema);
        self.apply_to_active(|monitor| {
            monitor.check_invariant(node, valuation, &undelivered, have_changed)
        })
    }

    /// Returns whether the current state, which has `processes`, is outside the bound on states.
    pub(super) fn is_outside_bound<'p>(
        &mut self,
        processes: impl Iterator<Item = (Loc, &'p DifferentialProcess)>,
    ) -> bool {
        self.bound
            .as_mut()
            .is_some_and(|bound| bound.is_outside_bound(processes, &self.undelivered.messages))
    }

    /// Tests the convergence claims on the running `processes` after `step` steps.
    pub(super) fn check_convergences<'p>(
        &mut self,
        processes: impl Iterator<Item = (Loc, &'p DifferentialProcess)> + Clone,
        step: usize,
    ) {
        for monitor in self.all.iter_mut().filter(|monitor| monitor.follows) {
            let Kind::Convergence(convergence) = &mut monitor.automaton else { continue };
            let undelivered = &self.undelivered.messages;
            monitor.follows =
                convergence.check_legitimacy(processes.clone(), undelivered, step).is_ok();
        }
    }

    fn active_convergences(&self) -> impl Iterator<Item = (Claim, &ConvergenceMonitor)> {
        self.all.iter().filter_map(|monitor| match &monitor.automaton {
            Kind::Convergence(it) if monitor.follows => Some((monitor.claim, &**it)),
            _ => None,
        })
    }

    fn active_residual_monitors(&self) -> impl Iterator<Item = (Claim, &ResidualMonitor)> {
        self.all.iter().filter_map(|monitor| Some((monitor.claim, monitor.active_residuals()?)))
    }

    /// Applies `act` to each active monitor, and combines the effects. A monitor that fails is
    /// disabled for the rest of the run.
    fn apply_to_active(
        &mut self,
        mut act: impl FnMut(&mut Monitor) -> Result<Effect, Refused>,
    ) -> Effects {
        let mut effects = Effects::default();
        for monitor in self.all.iter_mut().filter(|monitor| monitor.follows) {
            match act(monitor) {
                Ok(Effect::Nothing) => {}
                Ok(Effect::Facts) => effects.has_facts = true,
                Ok(Effect::Violation) => {
                    monitor.is_violated = true;
                    effects.violated = effects.violated.or(Some(monitor.claim))
                }
                // The reference interpreter judges the claim on this run instead, and reports its
                // own error if it fails too.
                Err(_) => monitor.follows = false,
            }
        }
        effects
    }
}
