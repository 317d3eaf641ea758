//! The calm phase of a run: nothing fails any more, and every message arrives in virtual time.
//!
//! A correct protocol now serves its open requests. In the first half of the phase, messages take
//! random times, as in `evc sim`, so that nodes do not disturb each other in lockstep for ever. In
//! the second half, they all take the same time. The run then depends on its state alone, so it is
//! infinite and fair if that state repeats. Brent's algorithm detects this with one stored state.

use std::collections::BTreeSet;

use evc_claims::Formula;
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::Loc;
use evc_runtime::rng::Rng;
use evc_search::{Transition, Walk, Work};

use super::runner::{Alarm, Job, Runner, Tag};
use crate::system::process::DifferentialProcess;

/// The maximum latency of a message, in milliseconds.
const LATENCY_MS_MAX: u64 = 20;

/// The number of steps without an open obligation after which the run ends.
const SERVED_STEPS: u32 = 50;

/// The latency of messages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Latency {
    /// Latencies are random in the first half of the phase.
    Random,
    /// Latencies are equal from the start.
    Equal,
}

/// The settings of a calm phase.
#[derive(Clone, Copy)]
pub(super) struct Calm<'a> {
    /// The maximum number of steps.
    pub(super) steps: u32,
    pub(super) latency: Latency,
    pub(super) seed: u64,
    /// Whether an action has to happen if it stays possible.
    pub(super) is_fair: &'a dyn Fn(&Message) -> bool,
}

/// A state that a run may return to.
struct Snapshot<'r> {
    walk: Walk<'r, DifferentialProcess, Tag>,
    now_ms: u64,
    /// The number of choices that were made before this state.
    steps: usize,
    /// The claim with the oldest open obligation, and its residuals.
    claim: Claim,
    residuals: Vec<Formula>,
    /// The undelivered messages that claims read. With losses, they can grow although the rest of
    /// the state recurs.
    undelivered: Vec<(Loc, Message)>,
    /// The fair actions that were offered since the snapshot, each with its node. `taken` has those
    /// that were taken.
    offered: BTreeSet<(usize, Message)>,
    taken: BTreeSet<(usize, Message)>,
}

impl Calm<'_> {
    /// Continues the run of `runner` without failures until its obligations are fulfilled or the
    /// steps are used up. Returns an alarm if the run ends, repeats or stalls with an open
    /// obligation.
    pub(super) fn run<'r>(self, runner: &mut Runner<'r>) -> Result<(), Alarm> {
        let mut rng = (self.latency == Latency::Random).then(|| Rng::new(!self.seed));
        // An obligation that arises later has too little time to count as a stall.
        let latest = runner.choices.len() + self.steps as usize / 4;
        let mut snapshot: Option<Snapshot<'r>> = None;
        let mut steady_steps: u32 = 0;
        let mut served_steps = 0;
        let mut now_ms = 0;
        for step in 0..self.steps {
            rng.take_if(|_| step >= self.steps / 2);
            self.schedule_new_jobs(runner, now_ms, rng.as_mut());
            let is_held = self.admit_next_request(runner, now_ms, step >= self.steps / 8);
            // A convergence claim is also violated if the state merely keeps returning to an
            // illegitimate one.
            let open = runner.oldest_open_obligation().map(|(since, claim)| {
                (if runner.monitors.is_convergence(claim) { 0 } else { since }, claim)
            });
            let Some((due_ms, index)) = earliest_job(runner, now_ms) else {
                return open.map_or(Ok(()), |(_, claim)| Err(Alarm::End(claim)));
            };
            let is_admitted = |job: &Job| job.from.is_none() && job.tag.due_ms.is_some();
            let is_served =
                open.is_none() && !is_held && !runner.walk.pending().iter().any(is_admitted);
            served_steps = if is_served { served_steps + 1 } else { 0 };
            if served_steps > SERVED_STEPS || open.is_some_and(|(since, _)| since > latest) {
                return Ok(());
            }
            if rng.is_none()
                && !is_held
                && let Some((since, claim)) = open
            {
                if let Some(earlier) =
                    snapshot.as_ref().filter(|it| it.has_recurred(runner, now_ms))
                    && earlier.claim == claim
                    && since <= earlier.steps
                {
                    let steps = runner.choices.len() - earlier.steps;
                    return Err(Alarm::Cycle { claim, steps });
                }
                steady_steps += 1;
                if steady_steps.is_power_of_two() {
                    snapshot = Some(Snapshot::new(runner, now_ms, claim));
                }
            }
            if let Some(snapshot) = &mut snapshot {
                snapshot.record_fair_actions(runner.walk.pending(), index);
            }
            now_ms = due_ms;
            runner.take_transition(Transition::Take(index))?;
        }
        let open = runner.oldest_open_obligation().filter(|(since, _)| *since <= latest);
        open.map_or(Ok(()), |(since, claim)| Err(Alarm::Stall { claim, since }))
    }

    /// Schedules the next message from outside if only timers are in flight or `is_urgent` is set,
    /// so that requests usually arrive one at a time. Returns whether any are still held back.
    fn admit_next_request(self, runner: &mut Runner<'_>, now_ms: u64, is_urgent: bool) -> bool {
        let jobs = runner.walk.pending();
        let is_held =
            |job: &Job| job.from.is_none() && job.tag.due_ms.is_none() && self.is_due(job);
        let is_busy =
            |job: &Job| job.tag.due_ms.is_some() && job.delay_ms == 0 && runner.walk.is_ready(job);
        let is_next = |job: &Job| is_held(job) && runner.walk.is_ready(job);
        if let Some(index) = jobs.iter().position(is_next)
            && (is_urgent || !jobs.iter().any(is_busy))
        {
            runner.walk.tag_mut(index).due_ms = Some(now_ms);
        }
        runner.walk.pending().iter().any(|job| is_held(job) && runner.walk.is_ready(job))
    }

    /// Assigns a due time to each new job from a node that fairness requires, and drops the jobs of
    /// stopped nodes.
    fn schedule_new_jobs(self, runner: &mut Runner<'_>, now_ms: u64, mut rng: Option<&mut Rng>) {
        let mut index = 0;
        while let Some(job) = runner.walk.pending().get(index) {
            if runner.stopped.contains(&job.to) {
                runner.walk.forget_message(index);
                continue;
            }
            if job.tag.due_ms.is_none() && job.from.is_some() && self.is_due(job) {
                let latency_ms = rng.as_mut().map_or(1, |rng| rng.within(1, LATENCY_MS_MAX));
                let jitter_ms = match &mut rng {
                    Some(rng) if job.spread_ms > 0 => rng.within(0, job.spread_ms),
                    // Without random latencies, the timers of two nodes still differ.
                    _ => job.spread_ms / (job.to as u64 + 1),
                };
                let waits = [job.delay_ms, jitter_ms, latency_ms];
                let due_ms = waits.into_iter().fold(now_ms, u64::saturating_add);
                runner.walk.tag_mut(index).due_ms = Some(due_ms);
            }
            index += 1;
        }
    }

    /// Returns whether fairness requires a complete run to do `job`.
    fn is_due(self, job: &Job) -> bool {
        match &job.work {
            Work::Boot => true,
            Work::Message(flight) => flight.turn.is_due(),
            Work::Action(action) => (self.is_fair)(action),
            Work::Offer(_) => false,
        }
    }
}

/// Returns the due time and the index of the earliest ready job.
fn earliest_job(runner: &Runner<'_>, now_ms: u64) -> Option<(u64, usize)> {
    let ready = runner.walk.pending().iter().enumerate().filter(|it| runner.walk.is_ready(it.1));
    ready.filter_map(|(index, job)| Some((job.tag.due_ms?.max(now_ms), index))).min()
}

impl<'r> Snapshot<'r> {
    fn new(runner: &Runner<'r>, now_ms: u64, claim: Claim) -> Self {
        Self {
            walk: runner.walk.clone(),
            now_ms,
            steps: runner.choices.len(),
            claim,
            residuals: runner.monitors.residual_formulas(claim),
            undelivered: runner.monitors.undelivered().to_vec(),
            offered: BTreeSet::new(),
            taken: BTreeSet::new(),
        }
    }

    /// Records the fair actions among `jobs`: the job at index `next` as taken, and the others as
    /// offered.
    fn record_fair_actions(&mut self, jobs: &[Job], next: usize) {
        for (index, job) in jobs.iter().enumerate().filter(|(_, job)| job.tag.due_ms.is_some()) {
            let Work::Action(action) = &job.work else { continue };
            let actions = if index == next { &mut self.taken } else { &mut self.offered };
            actions.insert((job.to, action.clone()));
        }
    }

    /// Returns whether `runner` is back in the state of this snapshot, and has taken every fair
    /// action that was offered in between.
    fn has_recurred(&self, runner: &Runner<'r>, now_ms: u64) -> bool {
        let left = |job: &Job, now_ms: u64| job.tag.due_ms.map(|due| due.saturating_sub(now_ms));
        let then = self.walk.pending().iter().map(|job| left(job, self.now_ms));
        now_ms > self.now_ms
            && then.eq(runner.walk.pending().iter().map(|job| left(job, now_ms)))
            && self.walk.has_same_state(&runner.walk)
            && self.offered.is_subset(&self.taken)
            && self.residuals == runner.monitors.residual_formulas(self.claim)
            && self.undelivered == runner.monitors.undelivered()
    }
}
