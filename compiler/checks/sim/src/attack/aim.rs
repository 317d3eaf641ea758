//! Aims: the states in which the attacker keeps a run.

use evc_claims::Refused;

use super::continuation::{Continuation, HORIZON};
use super::obligation::{Outcome, Target};
use super::state::State;

/// A set of states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Aim {
    /// Two continuations have different outcomes. This is the criterion of the proof.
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

/// Judges states by an aim.
pub(crate) struct Judge {
    pub(crate) aim: Aim,
    /// The continuations; those that decided the latest judgements come first. The order saves most
    /// of the work, and changes no judgement.
    order: Vec<Continuation>,
}

impl Judge {
    pub(crate) fn new(aim: Aim, nodes: usize) -> Self {
        Self { aim, order: Continuation::all(nodes) }
    }

    pub(crate) fn judge(
        &mut self,
        state: &State,
        target: &mut Target,
    ) -> Result<Judgement, Refused> {
        if let Some(outcome) = state.outcome() {
            return Ok(Judgement::Missed(Some(outcome.clone())));
        }
        match self.aim {
            Aim::Bivalent => self.bivalent(state, target),
            Aim::Far(steps) => self.far(state, steps, target),
        }
    }

    fn bivalent(&mut self, state: &State, target: &mut Target) -> Result<Judgement, Refused> {
        let mut known = None;
        for index in 0..self.order.len() {
            let Some(outcome) = self.order[index].outcome(state, HORIZON, target)? else {
                continue;
            };
            if known.as_ref() == Some(&outcome) {
                continue;
            }
            self.prefer(index);
            if known.replace(outcome).is_some() {
                return Ok(Judgement::Met);
            }
        }
        Ok(Judgement::Missed(known))
    }

    fn far(
        &mut self,
        state: &State,
        steps: u64,
        target: &mut Target,
    ) -> Result<Judgement, Refused> {
        for index in 0..self.order.len() {
            if let Some(outcome) = self.order[index].outcome(state, steps, target)? {
                self.prefer(index);
                return Ok(Judgement::Missed(Some(outcome)));
            }
        }
        Ok(Judgement::Met)
    }

    /// Moves a continuation to the front.
    fn prefer(&mut self, index: usize) {
        self.order[..=index].rotate_right(1);
    }
}
