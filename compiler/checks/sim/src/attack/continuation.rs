//! Continuations: the sample runs from which the attacker learns what a state can lead to.

use evc_claims::Refused;

use super::obligation::{Outcome, Target};
use super::state::State;

/// The number of steps after which a continuation counts as having no outcome.
pub(crate) const HORIZON: u64 = 2000;

/// A rule that chooses each further step of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Continuation {
    /// The oldest message comes first.
    Oldest,
    /// The newest message comes first.
    Newest,
    /// The oldest message comes first, but messages from and to this node arrive as late as
    /// possible, or never if there is no clock.
    Slow(usize),
    /// The oldest message comes first, but this node receives nothing. This is only for states
    /// without a clock.
    Stopped(usize),
}

impl Continuation {
    /// Returns the continuations that the attacker uses to judge the states of a system with
    /// `nodes` nodes.
    pub(crate) fn all(nodes: usize) -> Vec<Self> {
        [Self::Oldest].into_iter().chain((0..nodes).map(Self::Slow)).chain([Self::Newest]).collect()
    }

    /// Returns the index of the message in flight that this continuation delivers next in `state`.
    pub(crate) fn next_message(self, state: &State) -> Option<usize> {
        let is_heard = |index: &usize| {
            let flight = &state.flights[*index];
            match self {
                Self::Oldest | Self::Newest => true,
                Self::Slow(node) => flight.to != node && flight.from != Some(node),
                Self::Stopped(node) => flight.to != node,
            }
        };
        let heard = || state.deliverable_messages().filter(is_heard);
        if state.is_timed {
            let next = match self {
                Self::Newest => heard().max_by_key(|index| state.earliest_ms(*index)),
                _ => heard().min_by_key(|index| state.earliest_ms(*index)),
            };
            return next.or_else(|| state.most_urgent_message());
        }
        // Without a clock, a timer fires only if nothing else is left.
        let mut prompt = heard().filter(|index| !state.flights[*index].is_delayed);
        let next = if self == Self::Newest { prompt.next_back() } else { prompt.next() };
        next.or_else(|| heard().next())
    }

    /// Runs this continuation from `state` for at most `steps` steps, and returns the outcome that
    /// it reaches, if any.
    pub(crate) fn run_to_outcome(
        self,
        state: &State,
        steps: u64,
        target: &mut Target,
    ) -> Result<Option<Outcome>, Refused> {
        let mut state = state.clone();
        for _ in 0..steps {
            if state.outcome().is_some() {
                break;
            }
            let Some(next) = self.next_message(&state) else { break };
            state.deliver(next, target)?;
        }
        Ok(state.outcome().cloned())
    }
}
