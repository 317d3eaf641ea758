//! The calm phase of a run: nothing fails any more, and every message arrives in virtual time.
//!
//! A correct protocol now serves its open requests. In the first half, messages take random times,
//! as in `evc sim`, so that nodes do not disturb each other in lockstep for ever. In the second
//! half, they all take the same time. The run then depends on its state alone, so it is infinite
//! and fair if that state repeats. Brent's algorithm detects this with one stored state.

use std::collections::BTreeSet;

use evc_claims::Formula;
use evc_interp::Message;
use evc_reference::Claim;
use evc_runtime::Loc;
use evc_runtime::rng::Rng;
use evc_search::{Transition, Walk, Work};

use super::runner::{Alarm, Job, Runner, Tag};
use crate::system::process::DifferentialProcess;

/// The greatest time that a message takes, in milliseconds.
const LATENCY_MS_MAX: u64 = 20;

/// The number of steps without an open obligation after which the run ends.
const SERVED_STEPS: u32 = 50;

/// The latency of messages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Latency {
    /// In the first half, they are random.
    Random,
    /// They are equal from the start.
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
    /// The number of choices before it.
    steps: usize,
    /// The claim with the oldest open obligation, and its residuals.
    claim: Claim,
    residuals: Vec<Formula>,
    /// The undelivered messages that claims read. With losses, they grow although the rest recurs.
    undelivered: Vec<(Loc, Message)>,
    /// The fair actions that were offered since, and those that were taken, each with its node.
    offered: BTreeSet<(usize, Message)>,
    taken: BTreeSet<(usize, Message)>,
}

impl Calm<'_> {
    /// Goes on with a run until its obligations are fulfilled.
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
            self.schedule(runner, now_ms, rng.as_mut());
            let is_held = self.admit(runner, now_ms, step >= self.steps / 8);
            // A convergence is also violated if it is only false again and again.
            let open = runner.oldest_open().map(|(since, claim)| {
                (if runner.monitors.is_convergence(claim) { 0 } else { since }, claim)
            });
            let Some((due_ms, index)) = next(runner, now_ms) else {
                return open.map_or(Ok(()), |(_, claim)| Err(Alarm::End(claim)));
            };
            let is_admitted = |job: &Job| job.from.is_none() && job.tag.due_ms.is_some();
            let is_served =
                open.is_none() && !is_held && !runner.walk.pending().iter().any(is_admitted);
            served_steps = if is_served { served_steps + 1 } else { 0 };
            if served_steps > SERVED_STEPS || open.is_some_and(|(since, _)| since > latest) {
                return Ok(());
            }
            if let Some((since, claim)) = open.filter(|_| rng.is_none() && !is_held) {
                if let Some(earlier) = snapshot.as_ref().filter(|it| it.recurs(runner, now_ms))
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
            snapshot.iter_mut().for_each(|snapshot| snapshot.note(runner.walk.pending(), index));
            now_ms = due_ms;
            runner.make(Transition::Take(index))?;
        }
        let open = runner.oldest_open().filter(|(since, _)| *since <= latest);
        open.map_or(Ok(()), |(since, claim)| Err(Alarm::Stall { claim, since }))
    }

    /// Lets the next message from outside arrive if only timers are in flight, or `is_urgent`. So
    /// requests usually come one after the other. Returns whether some are still held back.
    fn admit(self, runner: &mut Runner<'_>, now_ms: u64, is_urgent: bool) -> bool {
        let jobs = runner.walk.pending();
        let is_held =
            |job: &Job| job.from.is_none() && job.tag.due_ms.is_none() && self.is_due(job);
        let is_busy =
            |job: &Job| job.tag.due_ms.is_some() && job.delay_ms == 0 && runner.walk.is_ready(job);
        let is_next = |job: &Job| is_held(job) && runner.walk.is_ready(job);
        let next = jobs.iter().position(is_next).filter(|_| is_urgent || !jobs.iter().any(is_busy));
        next.into_iter().for_each(|index| runner.walk.tag(index).due_ms = Some(now_ms));
        runner.walk.pending().iter().any(|job| is_held(job) && runner.walk.is_ready(job))
    }

    /// Gives a time to each new job of the nodes that has to be done, and forgets the jobs of nodes
    /// that have stopped.
    fn schedule(self, runner: &mut Runner<'_>, now_ms: u64, mut rng: Option<&mut Rng>) {
        let mut index = 0;
        while let Some(job) = runner.walk.pending().get(index) {
            if runner.stopped.contains(&job.to) {
                runner.walk.forget(index);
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
                runner.walk.tag(index).due_ms = Some(due_ms);
            }
            index += 1;
        }
    }

    /// Whether a complete run has to do a job.
    fn is_due(self, job: &Job) -> bool {
        match &job.work {
            Work::Boot => true,
            Work::Message(flight) => flight.turn.is_due(),
            Work::Action(action) => (self.is_fair)(action),
            Work::Offer(_) => false,
        }
    }
}

/// The time and the index of the job that is done next.
fn next(runner: &Runner<'_>, now_ms: u64) -> Option<(u64, usize)> {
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
            residuals: runner.monitors.formulas(claim),
            undelivered: runner.monitors.undelivered().to_vec(),
            offered: BTreeSet::new(),
            taken: BTreeSet::new(),
        }
    }

    /// Records the fair actions among some jobs, of which the one with an index is done next.
    fn note(&mut self, jobs: &[Job], next: usize) {
        for (index, job) in jobs.iter().enumerate().filter(|(_, job)| job.tag.due_ms.is_some()) {
            let Work::Action(action) = &job.work else { continue };
            let actions = if index == next { &mut self.taken } else { &mut self.offered };
            actions.insert((job.to, action.clone()));
        }
    }

    /// Whether a run is in this state again, and has done all that is due in between.
    fn recurs(&self, runner: &Runner<'r>, now_ms: u64) -> bool {
        let left = |job: &Job, now_ms: u64| job.tag.due_ms.map(|due| due.saturating_sub(now_ms));
        let then = self.walk.pending().iter().map(|job| left(job, self.now_ms));
        now_ms > self.now_ms
            && then.eq(runner.walk.pending().iter().map(|job| left(job, now_ms)))
            && self.walk.is_like(&runner.walk)
            && self.offered.is_subset(&self.taken)
            && self.residuals == runner.monitors.formulas(self.claim)
            && self.undelivered == runner.monitors.undelivered()
    }
}
