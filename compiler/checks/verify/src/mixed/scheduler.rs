//! The scheduler of the random phase of a run: random choices, weighted by a policy.

use std::hash::BuildHasher;

use evc_runtime::rng::Rng;
use evc_search::{Stops, Transition, Work};
use foldhash::quality::FixedState;
use indexmap::IndexMap;

use super::adversary::Adversary;
use super::policy::patience::Patience;
use super::policy::{Attributes, Headers, Outage, Policy, header_id};
use super::runner::{Alarm, Job, Reaction, Runner, is_spontaneous};

/// The highest slowness that makes a difference. It is chosen so that the sum of all weights fits
/// into 64 bits.
const SLOWEST: u32 = 44;

/// The number of steps without a new message after which all known messages get slower by one.
/// Timers and heartbeats would otherwise fill the run while the interesting messages are held.
const FADING_STEPS: u32 = 4;

/// The number of steps without a new message after which the run ends.
const IDLE_STEPS_MAX: u32 = 96;

/// The number of steps for which a request is deferred if it would have no effect, for example
/// because its node is not the leader. A patient run defers it until that node takes a step.
const DEFERRAL_STEPS: u32 = 12;

/// One in this many requests and Byzantine messages is delivered even if it has no effect, because
/// claims may observe it.
const NO_OP_GAP: u64 = 32;

/// The number of headers that Byzantine nodes try if nothing else can happen.
const LAST_HEADERS_TRIED: usize = 12;

/// The mean number of attempts to stop a node during a random phase.
const STOPS_FOR_RUN: u64 = 2;

/// The continuation of a run after its random phase.
#[derive(Clone, Copy)]
pub(super) enum Continuation<'a> {
    /// The messages in flight arrive, but not the answers to them.
    Drain,
    /// Nothing follows. Boots and losses also count as steps, because the caller limits the length.
    Nothing,
    /// A calm phase follows, so messages are lost only within the budgets of the network, and the
    /// given nodes may stop.
    Calm(&'a Stops),
}

/// The scheduler of the random phase of one run.
pub(super) struct Scheduler<'a, 'r> {
    runner: &'a mut Runner<'r>,
    rng: &'a mut Rng,
    policy: &'a Policy,
    adversary: Option<Adversary>,
    continuation: Continuation<'a>,
    /// The headers of the delivered messages, if the caller collects them.
    headers: Option<&'a mut Headers>,
    /// Whether each message of the run has been delivered, keyed by its hash. The position of an
    /// entry is the ID of its message, so the run does not depend on the hash values.
    messages: IndexMap<u64, bool, FixedState>,
    /// If set, the only node that takes steps.
    solo: Option<usize>,
    /// The number of the current step.
    step: u32,
    /// The number of steps since a message was delivered for the first time.
    idle_steps: u32,
    /// The number of the current partition of a patient run.
    partition: u32,
    /// For each job, the sum of the weights up to and including its own.
    sums: Vec<u64>,
}

impl<'a, 'r> Scheduler<'a, 'r> {
    pub(super) fn new(
        runner: &'a mut Runner<'r>,
        rng: &'a mut Rng,
        policy: &'a Policy,
        continuation: Continuation<'a>,
        headers: Option<&'a mut Headers>,
    ) -> Self {
        Self {
            adversary: Adversary::new(runner, policy, rng),
            runner,
            rng,
            policy,
            continuation,
            headers,
            messages: IndexMap::default(),
            solo: None,
            step: 0,
            idle_steps: 0,
            partition: 0,
            sums: Vec::new(),
        }
    }

    /// The run so far.
    pub(super) fn runner(&self) -> &Runner<'r> {
        self.runner
    }

    /// Extends the run to at most `length` steps, and then adds its continuation. With
    /// [`Continuation::Nothing`], a further call can extend it again.
    pub(super) fn run(&mut self, length: u32) -> Result<(), Alarm> {
        if !self.policy.is_uniform && !matches!(self.continuation, Continuation::Nothing) {
            self.boot_all_nodes()?;
        }
        self.extend_run(length)?;
        match (self.continuation, self.policy.outage) {
            (Continuation::Drain, _) => self.drain_messages(),
            (Continuation::Calm(_), Some(outage)) => self.end_with_outage(outage),
            (Continuation::Nothing | Continuation::Calm(_), _) => Ok(()),
        }
    }

    /// Extends the run to at most `length` steps.
    fn extend_run(&mut self, length: u32) -> Result<(), Alarm> {
        let is_limited = matches!(self.continuation, Continuation::Nothing);
        let has_stops =
            matches!(self.continuation, Continuation::Calm(_)) && self.policy.outage.is_none();
        while self.step < length && self.idle_steps <= IDLE_STEPS_MAX {
            if has_stops && self.rng.below(length.into()) < STOPS_FOR_RUN {
                let victim = self.pick_node_to_stop();
                self.runner.stopped.extend(victim);
            }
            let total = self.compute_weights()?;
            if is_limited && self.runner.choices.len() >= length as usize {
                break;
            }
            let transition = match self.pick_failure(total == 0) {
                Some(transition) => transition,
                None if total == 0 && self.policy.patience.is_none() && self.release_deferred() => {
                    continue;
                }
                None if total == 0 => break,
                None => match self.pick_weighted_job(total) {
                    Some(transition) => transition,
                    None => continue,
                },
            };
            self.take_transition(transition)?;
            self.step += 1;
        }
        Ok(())
    }

    /// Ends the random phase with `outage`, as far as the bounds allow stops and losses.
    fn end_with_outage(&mut self, outage: Outage) -> Result<(), Alarm> {
        if let Some(victim) = self.pick_node_to_stop() {
            self.solo = Some(victim);
            self.idle_steps = 0;
            self.extend_run(self.step + outage.solo_steps)?;
            self.runner.stopped.push(victim);
        }
        while let Some(victim) = self.pick_node_to_stop()
            && self.rng.below(2) == 0
        {
            self.runner.stopped.push(victim);
        }
        let is_lost = |runner: &Runner<'_>, index: usize| {
            let job = &runner.walk.pending()[index];
            job.is_between_nodes()
                && outage.loses_header(header_id(job.msg()))
                && runner.walk.allows(Transition::Lose(index))
        };
        while let Some(index) = (0..self.jobs().len()).rfind(|it| is_lost(self.runner, *it)) {
            self.runner.take_transition(Transition::Lose(index))?;
        }
        Ok(())
    }

    fn jobs(&self) -> &[Job] {
        self.runner.walk.pending()
    }

    /// Boots all nodes.
    fn boot_all_nodes(&mut self) -> Result<(), Alarm> {
        while let Some(index) = self.jobs().iter().position(|job| job.work == Work::Boot) {
            self.runner.take_transition(Transition::Take(index))?;
        }
        Ok(())
    }

    /// Picks a random node that the bounds allow to stop for good.
    fn pick_node_to_stop(&mut self) -> Option<usize> {
        let Continuation::Calm(stops) = self.continuation else { return None };
        if self.runner.stopped.len() >= stops.count as usize {
            return None;
        }
        let Runner { stopped, .. } = &*self.runner;
        let may_stop =
            |node: &usize| stops.includes(self.runner.locs()[*node]) && !stopped.contains(node);
        let nodes: Vec<usize> = (0..self.runner.locs().len()).filter(may_stop).collect();
        nodes.get(self.rng.below(nodes.len() as u64) as usize).copied()
    }

    /// Computes the weights of all jobs, and returns their sum. New messages may be lost at this
    /// point.
    fn compute_weights(&mut self) -> Result<u64, Alarm> {
        self.sums.clear();
        let mut total = 0;
        while let Some(job) = self.jobs().get(self.sums.len()) {
            let index = self.sums.len();
            let is_ready = self.runner.walk.is_ready(job)
                && !self.runner.stopped.contains(&job.to)
                && self.solo.is_none_or(|node| node == job.to);
            if is_ready && job.tag.slowdown.until <= self.step && self.renew_slowdown(index) {
                self.discard_message(index)?;
                if self.runner.walk.system().network().waits() {
                    // Other messages may have become ready.
                    self.sums.clear();
                    total = 0;
                }
                continue;
            }
            if is_ready {
                total += self.weight(&self.jobs()[index]);
            }
            self.sums.push(total);
        }
        Ok(total)
    }

    /// Returns the weight with which `job` is chosen. It halves with each level of slowness, and is
    /// 0 for a deferred job.
    #[inline]
    fn weight(&self, job: &Job) -> u64 {
        if job.tag.deferred_until > self.step {
            return 0;
        }
        let mut slowness = job.tag.slowdown.slowness;
        if !self.policy.is_uniform && job.tag.number.is_some_and(|number| self.messages[number]) {
            slowness += self.idle_steps / FADING_STEPS;
            slowness += if is_spontaneous(job) { 0 } else { self.policy.repetition };
        }
        1 << (SLOWEST - slowness.min(SLOWEST))
    }

    /// Assigns the job at `index` its slowdown from the current step on. Returns whether it is a
    /// new message that should be lost.
    fn renew_slowdown(&mut self, index: usize) -> bool {
        let job = &self.runner.walk.pending()[index];
        let is_new = job.tag.number.is_none();
        let number = job.tag.number.unwrap_or_else(|| {
            // Equal messages from outside get different numbers.
            let outside = job.from.is_none().then_some(self.messages.len());
            let hash = FixedState::default().hash_one((job.from, job.to, job.msg(), outside));
            let entry = self.messages.entry(hash);
            let number = entry.index();
            entry.or_insert(false);
            number
        });
        let attributes = Attributes {
            header: header_id(job.msg()),
            from: if job.is_between_nodes() { job.from } else { None },
            to: job.to,
            number,
            is_spontaneous: is_spontaneous(job),
            is_request: job.from.is_none(),
            is_stale: job.tag.is_stale,
        };
        let slowdown = self.policy.slowdown(attributes, self.step, self.partition);
        let is_copy = || {
            let mut others = self.runner.walk.pending().iter();
            self.policy.merges && others.any(|other| other.tag.number == Some(number))
        };
        let is_lost = is_new
            && job.flight().is_some()
            && self.may_discard(index)
            && (is_copy()
                || slowdown.is_held
                    && attributes.from.is_some()
                    && self.rng.below(64) < self.policy.loss);
        let tag = self.runner.walk.tag_mut(index);
        tag.number = Some(number);
        tag.slowdown = slowdown;
        is_lost
    }

    /// Returns whether a message can be lost by simply never delivering it: no other message waits
    /// for it, and the run need not be complete.
    fn may_forget(&self) -> bool {
        !matches!(self.continuation, Continuation::Calm(_))
            && !self.runner.walk.system().network().waits()
    }

    fn may_discard(&self, index: usize) -> bool {
        self.may_forget() || self.runner.walk.allows(Transition::Lose(index))
    }

    fn discard_message(&mut self, index: usize) -> Result<(), Alarm> {
        if self.may_forget() {
            self.runner.forget_message(index);
            return Ok(());
        }
        self.runner.take_transition(Transition::Lose(index))
    }

    /// Picks a crash or a Byzantine message at random, at the rates of the policy. `is_last` says
    /// that nothing else can happen; each then has a chance of at least three in four.
    fn pick_failure(&mut self, is_last: bool) -> Option<Transition> {
        let network = self.runner.walk.system().network();
        let is_due = |rng: &mut Rng, gap: u64| rng.below(gap) == 0 || is_last && rng.below(4) > 0;
        if network.crash > 0 && is_due(self.rng, self.policy.crash_gap) {
            let crashes = |node: &usize| {
                self.runner.walk.allows(Transition::Crash(*node))
                    && !self.runner.stopped.contains(node)
            };
            let nodes: Vec<usize> = (0..self.runner.locs().len()).filter(crashes).collect();
            if let Some(node) = nodes.get(self.rng.below(nodes.len() as u64) as usize) {
                return Some(Transition::Crash(*node));
            }
        }
        let adversary = self.adversary.as_mut()?;
        if let Some(lie) = adversary.continue_burst(self.runner, self.rng) {
            return Some(lie);
        }
        let is_certain = is_last && adversary.tactic.prolongs;
        if !(is_certain || is_due(self.rng, self.policy.lie_gap)) {
            return None;
        }
        let least = match self.rng.below(NO_OP_GAP) {
            0 => Reaction::Nothing,
            _ if adversary.tactic.provokes && !is_last => Reaction::Answer,
            _ => Reaction::Change,
        };
        let headers = std::iter::repeat_n(least, if is_last { LAST_HEADERS_TRIED } else { 1 });
        let last_resort = (is_last && self.rng.below(4) > 0).then_some(Reaction::Nothing);
        headers
            .chain(last_resort)
            .find_map(|least| adversary.pick_lie(self.runner, self.rng, least))
    }

    /// Makes the deferred requests eligible again. Returns whether there were any.
    fn release_deferred(&mut self) -> bool {
        let mut has_deferred = false;
        for index in 0..self.jobs().len() {
            has_deferred |=
                std::mem::take(&mut self.runner.walk.tag_mut(index).deferred_until) > self.step;
        }
        has_deferred
    }

    /// Picks a random job by weight. Returns `None` if it is a request that would have no effect
    /// and is therefore deferred.
    fn pick_weighted_job(&mut self, total: u64) -> Option<Transition> {
        let drawn = self.rng.below(total);
        let index = self.sums.partition_point(|sum| *sum <= drawn);
        let job = &self.runner.walk.pending()[index];
        let is_patient = self.policy.patience.is_some();
        if job.from.is_none()
            && let Some(msg) = job.msg()
            && (is_patient || self.rng.below(NO_OP_GAP) > 0)
            && self.runner.probe_reaction(job.to, msg) == Reaction::Nothing
        {
            self.runner.walk.tag_mut(index).deferred_until =
                if is_patient { u32::MAX } else { self.step + DEFERRAL_STEPS };
            return None;
        }
        let duplicates = self.runner.walk.allows(Transition::Duplicate(index))
            && self.rng.below(64) < self.policy.duplication;
        Some(if duplicates { Transition::Duplicate(index) } else { Transition::Take(index) })
    }

    /// Takes `transition`, and updates the count of idle steps and the collected headers.
    fn take_transition(&mut self, transition: Transition) -> Result<(), Alarm> {
        if let Some(patience) = self.policy.patience {
            self.prepare_patient_step(transition, patience);
        }
        let mut linked = None;
        if let Transition::Take(index) | Transition::Duplicate(index) = transition {
            let job = &self.runner.walk.pending()[index];
            let number = job.tag.number.expect("a job that has a weight has a number");
            let is_known = std::mem::replace(&mut self.messages[number], true);
            let fades = is_known && !self.policy.is_uniform;
            self.idle_steps = if fades { self.idle_steps + 1 } else { 0 };
            linked = job.is_between_nodes().then(|| header_id(job.msg()));
        }
        self.runner.take_transition(transition)?;
        if let Some((headers, header)) = self.headers.as_mut().zip(linked) {
            headers.linked.insert(header);
            headers.observed.extend(self.runner.has_facts.then_some(header));
        }
        Ok(())
    }

    /// Makes the deferred requests at the node of `transition` eligible again, because they may
    /// have an effect after it. A step that has waited for the system to come to rest may also
    /// start a new partition.
    fn prepare_patient_step(&mut self, transition: Transition, patience: Patience) {
        let job = match transition {
            Transition::Take(index) | Transition::Duplicate(index) => {
                Some(&self.runner.walk.pending()[index])
            }
            Transition::Crash(_) | Transition::Lie(_) | Transition::Lose(_) => None,
        };
        let node = job.map(|job| job.to);
        let is_new_partition =
            job.is_some_and(|job| patience.ends_partition(job.tag.slowdown, self.rng));
        self.partition += u32::from(is_new_partition);
        for index in 0..self.jobs().len() {
            if node.is_none_or(|node| node == self.jobs()[index].to) {
                self.runner.walk.tag_mut(index).deferred_until = 0;
            }
            if is_new_partition {
                self.runner.walk.tag_mut(index).slowdown.until = 0;
            }
        }
    }

    /// Delivers the messages in flight, but not the answers to them. A message that was held may be
    /// the one that a claim observes.
    fn drain_messages(&mut self) -> Result<(), Alarm> {
        for index in 0..self.jobs().len() {
            let is_drained = !is_spontaneous(&self.jobs()[index]);
            self.runner.walk.tag_mut(index).due_ms = is_drained.then_some(0);
        }
        let is_next =
            |runner: &Runner<'_>, job: &Job| job.tag.due_ms.is_some() && runner.walk.is_ready(job);
        while let Some(index) = self.jobs().iter().position(|job| is_next(self.runner, job)) {
            self.runner.take_transition(Transition::Take(index))?;
        }
        Ok(())
    }
}
