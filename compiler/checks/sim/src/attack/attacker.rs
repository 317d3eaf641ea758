//! Chooses the steps of an attack: it delivers the most urgent message, takes a detour before it,
//! or repeats a period of steps many times (a leap).

use evc_claims::Refused;
use evc_runtime::Schema;

use super::aim::{Aim, Judge, Judgement};
use super::continuation::{Continuation, HORIZON};
use super::obligation::{Outcome, Target, short_message_name};
use super::report::{Defeat, Settling};
use super::state::{Label, State};
use crate::simulation::Delivery;

/// The maximum number of steps of a detour.
const DETOUR_MAX: usize = 500;

/// The maximum number of steps of a period.
const PERIOD_MAX: usize = 1000;

/// The number of consecutive times that a sequence of steps has to occur to count as a period.
const REPETITIONS: usize = 3;

/// The limits that end a run.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// The maximum number of steps.
    pub steps: u64,
    /// The time after which no step is taken.
    pub duration_ms: Option<u64>,
}

/// A run that the attacker is constructing.
#[derive(Clone)]
pub(crate) struct Run {
    pub(crate) state: State,
    limits: Limits,
    /// Whether a limit has prevented a step, and so ended the run.
    pub(crate) is_cut: bool,
    /// The deliveries so far, if they are recorded.
    pub(crate) schedule: Option<Vec<Delivery>>,
}

impl Run {
    pub(crate) fn new(state: State, limits: Limits, keeps_schedule: bool) -> Self {
        Self { state, limits, is_cut: false, schedule: keeps_schedule.then(Vec::new) }
    }

    /// Delivers the message at `index` at `time_ms`, or ends the run if that would exceed a limit.
    pub(crate) fn deliver_at(
        &mut self,
        index: usize,
        time_ms: u64,
        target: &mut Target,
    ) -> Result<(), Refused> {
        self.is_cut |= self.state.totals.steps >= self.limits.steps
            || self.limits.duration_ms.is_some_and(|end_ms| time_ms > end_ms);
        if self.is_cut {
            return Ok(());
        }
        let delivery = Delivery { message: self.state.flights[index].number, time_ms };
        if let Some(schedule) = &mut self.schedule {
            schedule.push(delivery);
        }
        self.state.deliver_at(index, time_ms, target)
    }

    /// Delivers the message at `index` as early as it can arrive, or ends the run if that would
    /// exceed a limit.
    pub(crate) fn deliver(&mut self, index: usize, target: &mut Target) -> Result<(), Refused> {
        self.deliver_at(index, self.state.earliest_ms(index), target)
    }
}

/// Chooses deliveries so that a run stays within the states of an aim.
pub(crate) struct Attacker<'a> {
    run: &'a mut Run,
    target: &'a mut Target,
    judge: Judge,
    /// The labels of the steps that `choose_next_delivery` has chosen since the last leap ended
    /// early.
    past: Vec<Label>,
}

impl<'a> Attacker<'a> {
    pub(crate) fn new(run: &'a mut Run, target: &'a mut Target, aim: Aim) -> Self {
        let judge = Judge::new(aim, run.state.locations().len());
        Self { run, target, judge, past: Vec::new() }
    }

    /// Keeps the run within the aim until a limit ends it. Returns the period of its last steps, if
    /// they are periodic, or the reason why the attack failed earlier.
    pub(crate) fn attack_until_limit(mut self) -> Result<Result<Option<usize>, Defeat>, Refused> {
        if let Judgement::Missed(outcome) = self.judge.judge_state(&self.run.state, self.target)? {
            return Ok(Err(Defeat::Univalent(outcome)));
        }
        while !self.run.is_cut {
            if let Some(period) = find_period(&self.past) {
                let labels = self.past.split_off(self.past.len() - period);
                self.past.clear();
                let mut times = 1;
                while self.try_repeating_steps(&labels, times)? {
                    if self.run.is_cut {
                        return Ok(Ok(Some(period)));
                    }
                    times *= 2;
                }
                // The last leap was too long. Shorter ones get close to where the period ends.
                while times > 1 && !self.run.is_cut {
                    times /= 2;
                    self.try_repeating_steps(&labels, times)?;
                }
            } else if let Some(choices) = self.choose_next_delivery()? {
                return Ok(Err(Defeat::Cornered(choices)));
            }
        }
        Ok(Ok(None))
    }

    /// Repeats the deliveries `labels` `times` times, provided that the resulting state meets the
    /// aim. Returns whether it does.
    ///
    /// A state from which a bivalent one can be reached is bivalent, so it suffices to judge the
    /// last state.
    fn try_repeating_steps(&mut self, labels: &[Label], times: usize) -> Result<bool, Refused> {
        let mut next =
            Run::new(self.run.state.clone(), self.run.limits, self.run.schedule.is_some());
        for label in labels.iter().cycle().take(labels.len() * times) {
            let state = &next.state;
            let index = (0..state.flights.len()).find(|index| state.label(*index) == *label);
            let Some(index) = index.filter(|index| state.may_deliver_next(*index)) else {
                return Ok(false);
            };
            next.deliver(index, self.target)?;
            if next.is_cut || next.state.outcome().is_some() {
                break;
            }
        }
        if let Judgement::Missed(_) = self.judge.judge_state(&next.state, self.target)? {
            return Ok(false);
        }
        self.run.state = next.state;
        self.run.is_cut = next.is_cut;
        if let (Some(schedule), Some(more)) = (&mut self.run.schedule, next.schedule) {
            schedule.extend(more);
        }
        Ok(true)
    }

    /// Delivers the most urgent message, at once or after a detour, so that the aim is met. If that
    /// is impossible, takes any step that meets the aim. If no step does, returns the outcome to
    /// which each step leads.
    fn choose_next_delivery(&mut self) -> Result<Option<Vec<Settling>>, Refused> {
        let state = self.run.state.clone();
        let mut allowed: Vec<usize> =
            state.deliverable_messages().filter(|index| state.may_deliver_next(*index)).collect();
        if state.is_timed {
            allowed.sort_by_key(|index| state.flights[*index].due_ms);
        }
        let mut choices = Vec::new();
        for index in allowed {
            let mut next = state.clone();
            next.deliver(index, self.target)?;
            let Judgement::Missed(outcome) = self.judge.judge_state(&next, self.target)? else {
                self.take_path(&[index])?;
                return Ok(None);
            };
            let flight = &state.flights[index];
            if choices.is_empty()
                && let Some(path) = self.find_detour(&state, flight.number, outcome.as_ref())?
            {
                self.take_path(&path)?;
                return Ok(None);
            }
            let location = |node| state.locations().nth(node).expect("it is a node of this state");
            choices.push(Settling {
                message: short_message_name(self.target.schema.header(&flight.msg)),
                from: flight.from.map(location),
                to: location(flight.to),
                outcome,
            });
        }
        Ok(Some(choices))
    }

    /// Searches for a sequence of deliveries that ends with `message`, in a state that meets the
    /// aim.
    ///
    /// This is the one-step lemma of the proof. If the message makes an outcome `certain`, some
    /// continuation has another outcome. The path follows that continuation until delivering the
    /// message meets the aim.
    fn find_detour(
        &mut self,
        state: &State,
        message: u64,
        certain: Option<&Outcome>,
    ) -> Result<Option<Vec<usize>>, Refused> {
        for continuation in Continuation::all(state.locations().len()) {
            let outcome = continuation.run_to_outcome(state, HORIZON, self.target)?;
            if outcome.is_none() || self.judge.aim == Aim::Bivalent && outcome.as_ref() == certain {
                continue;
            }
            let mut before = state.clone();
            let mut path = Vec::new();
            while path.len() < DETOUR_MAX
                && before.outcome().is_none()
                && let Some(step) =
                    continuation.next_message(&before).filter(|step| before.may_deliver_next(*step))
                && before.flights[step].number != message
            {
                path.push(step);
                before.deliver(step, self.target)?;
                let last = before.flights.iter().position(|flight| flight.number == message);
                let Some(last) = last.filter(|last| before.may_deliver_next(*last)) else { break };
                let mut end = before.clone();
                end.deliver(last, self.target)?;
                if let Judgement::Met = self.judge.judge_state(&end, self.target)? {
                    path.push(last);
                    return Ok(Some(path));
                }
            }
        }
        Ok(None)
    }

    /// Performs the deliveries in `path` and records their labels, unless a limit ends the run.
    fn take_path(&mut self, path: &[usize]) -> Result<(), Refused> {
        for index in path {
            if !self.run.is_cut {
                self.past.push(self.run.state.label(*index));
                self.run.deliver(*index, self.target)?;
            }
        }
        Ok(())
    }
}

/// Returns the length of the shortest sequence of steps that occurs `REPETITIONS` times in a row at
/// the end of `past`.
fn find_period(past: &[Label]) -> Option<usize> {
    (1..=PERIOD_MAX.min(past.len() / REPETITIONS)).find(|period| {
        let last = &past[past.len() - REPETITIONS * period..];
        last[..last.len() - period] == last[*period..]
    })
}
