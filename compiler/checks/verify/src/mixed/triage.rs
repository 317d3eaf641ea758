//! Triage of the runs in which a monitor has raised an alarm.
//!
//! First the run is shortened with the monitors as the test, which is fast. Then the simulator
//! replays it, and the reference interpreter decides whether it is a counterexample.

use std::convert::Infallible;
use std::mem::discriminant;

use evc_interp::Message;
use evc_reference::Claim;
use evc_search::{Choice, ViolatingRun};

use super::calm::Latency;
use super::instrumented::mixed_run_network;
use super::runner::{Alarm, Impossible};
use super::worker::{Ended, Worker};
use crate::confirm::counterexample::{End, Found, Length, Stall, Suspect};
use crate::error::Outcome;
use crate::system::lemmas::FalseLemma;

/// The number of calm steps of a stall that are shown.
const SHOWN_STEPS: usize = 12;

/// The number of calm steps of a stall that the reference interpreter judges.
const JUDGED_STEPS: usize = 500;

/// The number of calm steps in each of the many runs that shorten a stall.
const BRIEF_CALM_STEPS: u32 = 1_500;

/// The maximum length of a run that is shortened again with the reference interpreter, after the
/// monitors. That rarely removes a step, and its time grows with the cube of the length.
pub(super) const SHORTENED_AGAIN_MAX: usize = 48;

/// A run that ends a block: a confirmed alarm, or the refutation of a lemma.
pub(super) enum Finding {
    Violation(Box<Found>),
    FalseLemma(Box<Found>, FalseLemma),
    Stall(Box<Stall>),
}

impl Worker<'_> {
    /// Shortens and confirms `suspect`, a run with an alarm. Returns `None` if the reference
    /// interpreter refutes the alarm.
    pub(super) fn triage_alarm(&mut self, suspect: &Ended) -> Outcome<Option<Finding>> {
        // The monitors may accept a shorter run on which the reference interpreter has a different
        // verdict.
        let shorter = self.shorten_stall(suspect).or_else(|| self.shorten_run(suspect));
        match shorter
            .map(|run| self.confirm_alarm(&run, SHORTENED_AGAIN_MAX))
            .transpose()?
            .flatten()
        {
            Some(finding) => Ok(Some(finding)),
            None => self.confirm_alarm(suspect, usize::MAX),
        }
    }

    /// If `suspect` is a stall, shortens it using brief calm phases. Returns the shorter run if it
    /// also raises an alarm with a calm phase of full length.
    fn shorten_stall(&mut self, suspect: &Ended) -> Option<Ended> {
        let Some(Alarm::Stall { .. }) = suspect.alarm else { return None };
        let whole = self.calm_steps;
        self.calm_steps = whole.min(BRIEF_CALM_STEPS);
        let shorter = self.shorten_run(suspect);
        self.calm_steps = whole;
        let Ended { seed, choices, calm_from, stopped, .. } = shorter?;
        let choices = &choices[..calm_from?];
        let run = self.rerun(seed, choices, Impossible::Skip, &stopped, Some(Latency::Random));
        run.alarm.is_some().then_some(run)
    }

    /// Removes the choices and stops that `suspect` does not need to raise the same kind of alarm.
    fn shorten_run(&mut self, suspect: &Ended) -> Option<Ended> {
        let alarm = suspect.alarm.expect("the run has an alarm");
        let is_alike = |run: &Ended| {
            let kind = |alarm: Alarm| (discriminant(&alarm), alarm.claim());
            run.alarm.map(kind) == Some(kind(alarm))
        };
        let calm = match alarm {
            Alarm::Cut | Alarm::Fault | Alarm::Violation(_) => None,
            Alarm::End(_) | Alarm::Cycle { .. } => Some(Latency::Equal),
            Alarm::Stall { .. } => Some(Latency::Random),
        };
        let first_phase = |run: &Ended| match run.calm_from {
            Some(length) if calm.is_some() => run.choices[..length].to_vec(),
            _ => run.choices.clone(),
        };
        let mut rerun = |choices: &[Choice<Message>], impossible, stopped: &[_]| {
            let is_over = self.task.supervisor.is_over();
            let run = || self.rerun(suspect.seed, choices, impossible, stopped, calm);
            (!is_over).then(run).filter(is_alike)
        };
        // The alarm may depend on the latencies of the first calm steps, so these may have to stay.
        let first = first_phase(suspect).len();
        let all = suspect.choices.len();
        let longer = |length: &usize| (*length < all).then(|| all.min(2 * length + 1));
        let mut lengths = std::iter::successors(Some(first), longer);
        let mut best = lengths
            .find_map(|it| rerun(&suspect.choices[..it], Impossible::Skip, &suspect.stopped))?;
        // Substitutes are tried second, because in a long run they bring back the steps that should
        // vanish together with a removed step.
        for impossible in [Impossible::Skip, Impossible::Substitute] {
            let Ok(_) =
                evc_deployment::shorten_run::<_, Infallible>(first_phase(&best), |choices| {
                    let Some(run) = rerun(choices, impossible, &suspect.stopped) else {
                        return Ok(None);
                    };
                    best = run;
                    Ok(Some(first_phase(&best)))
                });
        }
        for node in &suspect.stopped {
            let others: Vec<_> = best.stopped.iter().copied().filter(|it| it != node).collect();
            best = rerun(&first_phase(&best), Impossible::Skip, &others).unwrap_or(best);
        }
        Some(best)
    }

    /// Has the reference interpreter confirm the alarm of `run`, and returns the resulting finding.
    /// A finite counterexample with at most `length_max` choices is shortened further.
    fn confirm_alarm(&self, run: &Ended, length_max: usize) -> Outcome<Option<Finding>> {
        let task = self.task;
        let network = mixed_run_network(task);
        let alarm = run.alarm.expect("the run has an alarm");
        let found = match alarm {
            Alarm::Cut => unreachable!("a worker drops this alarm"),
            // A final state lasts for ever, so it is treated as an empty cycle.
            Alarm::End(claim) if task.reference.is_convergence(claim) => {
                self.confirm_cycle(run, claim, 0)?
            }
            Alarm::Fault | Alarm::Violation(_) | Alarm::End(_) => {
                // After a run-time error in an observed class, the program without that class may
                // take other steps.
                let replayed = task.setup(network).replay_possible(&run.choices)?;
                let is_end = matches!(alarm, Alarm::End(_));
                let is_real = match alarm {
                    Alarm::Fault => replayed.has_fault(),
                    _ => !is_end || task.can_end_by_stopping(&replayed),
                };
                let end = if is_end { End::Over } else { End::Any };
                let choices = &replayed.choices;
                let candidate =
                    Suspect { network, claim: alarm.claim(), end, choices, is_shortest: false };
                let found = if is_real {
                    task.confirm_with_length_limit(&candidate, length_max)?.ok()
                } else {
                    None
                };
                match (found, alarm.claim().and_then(|claim| self.monitors.form(claim))) {
                    (Some(found), Some(form)) => task.reject_if_premature(found, form)?.ok(),
                    (found, _) => found,
                }
            }
            Alarm::Cycle { claim, steps } => self.confirm_cycle(run, claim, steps)?,
            Alarm::Stall { claim, since } => {
                let calm_from = run.calm_from.expect("a stall has a calm part");
                let from = since.max(calm_from);
                let until = |steps: usize| &run.choices[..run.choices.len().min(from + steps)];
                // A convergence claim is false in one particular state, which has to be the last
                // state shown.
                let is_convergence = task.reference.is_convergence(claim);
                let found = task.confirm_open_obligation(
                    claim,
                    network,
                    until(SHOWN_STEPS),
                    until(if is_convergence { SHOWN_STEPS } else { JUDGED_STEPS }),
                    calm_from,
                    &run.stopped,
                )?;
                let steps = (run.choices.len() - from) as u64;
                let stall = |found| Stall { found, seed: run.seed, steps };
                return Ok(found.map(|found| Finding::Stall(stall(found).into())));
            }
        };
        Ok(found.map(|found| Finding::Violation(found.into())))
    }

    /// Confirms that `run` violates `claim` if its last `steps` steps repeat for ever. With 0
    /// steps, the run has to be complete.
    fn confirm_cycle(&self, run: &Ended, claim: Claim, steps: usize) -> Outcome<Option<Found>> {
        let network = mixed_run_network(self.task);
        let cycle = &run.choices[run.choices.len() - steps..];
        let twice = [&run.choices, cycle].concat();
        let replayed = self.task.setup(network).replay_possible(&twice)?;
        let is_over =
            || self.task.waiting_nodes(&replayed).iter().all(|it| run.stopped.contains(it));
        if replayed.choices.len() < twice.len() || steps == 0 && !is_over() {
            return Ok(None);
        }
        let violating_run = ViolatingRun {
            choices: run.choices.clone(),
            is_complete: true,
            repeated: steps,
            // One run does not show what other steps could do.
            could_keep: None,
            stopped: run.stopped.clone(),
        };
        let found = self.task.replay_lasso(claim, &violating_run, cycle, network)?.ok();
        // One run does not show that no other run is shorter.
        Ok(found.map(|found| Found { length: Length::Any, ..found }))
    }
}
