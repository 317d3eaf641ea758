//! The restart schedule: when a round that lacks marks ends.
//!
//! Such a round has to be repeated. It goes on only to find further residuals, each of which could
//! cost another round. New residuals come in bursts, so it ends once none has come for a while.

use std::cell::Cell;

/// The minimum number of states that a search visits before it starts again with new marks.
const FIRST_STATES: u64 = 20_000;

/// The least factor by which a round is longer than the one before. So all rounds that end early
/// have at most twice the states of the last of them.
const GROWTH_MIN: u64 = 2;

/// The factor by which the greatest length of a round grows each time.
const GROWTH_MAX: u64 = 8;

/// Decides when a round that lacks marks ends.
#[derive(Clone)]
pub(super) struct RestartSchedule {
    /// The number of states before which it does not end.
    least: u64,
    /// The number of states at which it ends although new residuals still come.
    most: u64,
    /// The number of residuals that need a mark.
    residuals: usize,
    /// The number of states when this number has last grown; `None` if it has grown since the
    /// search has last asked.
    grown_at: Cell<Option<u64>>,
    /// The number of states when the search has last asked.
    states: Cell<u64>,
}

impl RestartSchedule {
    /// The schedule of the first round.
    pub(super) fn new() -> Self {
        Self {
            least: FIRST_STATES,
            most: FIRST_STATES,
            residuals: 0,
            grown_at: Cell::new(None),
            states: Cell::new(0),
        }
    }

    /// The schedule of the round after one that has lacked marks.
    pub(super) fn next(&self) -> Self {
        let most = self.most.saturating_mul(GROWTH_MAX);
        Self { least: self.least.max(self.states.get() * GROWTH_MIN), most, ..Self::new() }
    }

    /// Records the number of residuals that need a mark.
    pub(super) fn count(&mut self, residuals: usize) {
        if residuals > self.residuals {
            self.residuals = residuals;
            self.grown_at.set(None);
        }
    }

    /// Whether the round ends after this number of states.
    pub(super) fn is_over(&self, states: u64) -> bool {
        let grown_at = self.grown_at.get().unwrap_or(states);
        self.grown_at.set(Some(grown_at));
        self.states.set(states);
        states >= (grown_at + grown_at / 2).max(self.least).min(self.most)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The states at which a round ends, if new residuals come at these numbers of states.
    fn end(restart_schedule: &mut RestartSchedule, bursts: &[u64]) -> Option<u64> {
        (1..).map(|batch| batch * 1_000).filter(|states| Some(states) >= bursts.first()).find(
            |states| {
                restart_schedule.count(bursts.iter().filter(|burst| *burst <= states).count());
                restart_schedule.is_over(*states)
            },
        )
    }

    #[test]
    fn a_round_ends_when_no_residual_has_come_for_a_while() {
        let mut first = RestartSchedule::new();
        assert_eq!(end(&mut first, &[19_000]), Some(20_000));
        assert_eq!(end(&mut first.next(), &[1_000]), Some(40_000));
        assert_eq!(end(&mut first.next(), &[50_000, 70_000]), Some(105_000));
        assert_eq!(end(&mut first.next(), &[100_000, 140_000]), Some(160_000));
    }
}
