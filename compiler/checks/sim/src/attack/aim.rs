//! Aims: the sets of states within which the attacker tries to keep a run.

use evc_claims::Refused;

use super::continuation::{Continuation, HORIZON};
use super::obligation::{Outcome, Target};
use super::state::State;

/// A set of states within which the attacker tries to keep a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Aim {
    /// Two continuations of the state have different outcomes. This is the criterion of the FLP
    /// impossibility proof.
    Bivalent,
    /// No continuation has an outcome within this number of steps. This aim also finds endless runs
    /// with one possible outcome, such as those of two leaders with one proposal, but no theorem
    /// guarantees that.
    Far(u64),
}

/// Whether a state meets an aim.
pub(crate) enum Judgement {
    Met,
    /// The state misses the aim. Holds the outcome of some continuation, if any has one.
    Missed(Option<Outcome>),
}

/// Decides whether states meet an aim, by running sample continuations.
pub(crate) struct Judge {
    pub(crate) aim: Aim,
    /// The continuations, with those that decided the latest judgements first. This order saves
    /// most of the work, and does not affect any judgement.
    order: Vec<Continuation>,
}

impl Judge {
    pub(crate) fn new(aim: Aim, nodes: usize) -> Self {
        Self { aim, order: Continuation::all(nodes) }
    }

    /// Returns whether `state` meets the aim. A state whose obligation is already fulfilled does
    /// not.
    pub(crate) fn judge_state(
        &mut self,
        state: &State,
        target: &mut Target,
    ) -> Result<Judgement, Refused> {
        if let Some(outcome) = state.outcome() {
            return Ok(Judgement::Missed(Some(outcome.clone())));
        }
        match self.aim {
            Aim::Bivalent => self.judge_bivalence(state, target),
            Aim::Far(steps) => self.judge_distance_to_outcome(state, steps, target),
        }
    }

    /// Checks whether two continuations of `state` have different outcomes.
    fn judge_bivalence(
        &mut self,
        state: &State,
        target: &mut Target,
    ) -> Result<Judgement, Refused> {
        let mut known = None;
        for index in 0..self.order.len() {
            let Some(outcome) = self.order[index].run_to_outcome(state, HORIZON, target)? else {
                continue;
            };
            if known.as_ref() == Some(&outcome) {
                continue;
            }
            self.move_to_front(index);
            if known.replace(outcome).is_some() {
                return Ok(Judgement::Met);
            }
        }
        Ok(Judgement::Missed(known))
    }

    /// Checks that no continuation of `state` reaches an outcome within `steps` steps.
    fn judge_distance_to_outcome(
        &mut self,
        state: &State,
        steps: u64,
        target: &mut Target,
    ) -> Result<Judgement, Refused> {
        for index in 0..self.order.len() {
            if let Some(outcome) = self.order[index].run_to_outcome(state, steps, target)? {
                self.move_to_front(index);
                return Ok(Judgement::Missed(Some(outcome)));
            }
        }
        Ok(Judgement::Met)
    }

    /// Moves the continuation at `index` to the front, so that it is tried first next time.
    fn move_to_front(&mut self, index: usize) {
        self.order[..=index].rotate_right(1);
    }
}
