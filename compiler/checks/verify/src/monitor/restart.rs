//! The restart schedule: when a round that lacks marks ends.
//!
//! Such a round has to be repeated. It continues only to find further residuals, each of which
//! could cost another round. New residuals come in bursts, so the round ends once none has appeared
//! for a while.

use std::cell::Cell;

use crate::scope::budget::{GROWTH, LACKING_MARKS};

/// Decides when a round that lacks marks ends.
#[derive(Clone)]
pub(super) struct RestartSchedule {
    /// The number of states at which the round ends even if new residuals keep appearing.
    most: u64,
    /// The number of residuals that need a mark.
    residuals: usize,
    /// The number of states when `residuals` last grew, or `None` if it has grown since the last
    /// call of `is_over`.
    grown_at: Cell<Option<u64>>,
}

impl RestartSchedule {
    /// The schedule of the first round.
    pub(super) fn new() -> Self {
        Self { most: LACKING_MARKS.allowance_for(0), residuals: 0, grown_at: Cell::new(None) }
    }

    /// Returns the schedule for the next round, after this round has lacked marks.
    pub(super) fn next(&self) -> Self {
        Self { most: self.most.saturating_mul(GROWTH), ..Self::new() }
    }

    /// Records the number of residuals that need a mark.
    pub(super) fn record_residual_count(&mut self, residuals: usize) {
        if residuals > self.residuals {
            self.residuals = residuals;
            self.grown_at.set(None);
        }
    }

    /// Returns whether the round should end after `states` states.
    pub(super) fn is_over(&self, states: u64) -> bool {
        let grown_at = self.grown_at.get().unwrap_or(states);
        self.grown_at.set(Some(grown_at));
        states >= LACKING_MARKS.allowance_for(grown_at).min(self.most)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The states at which a round ends, if new residuals come at these numbers of states.
    fn end(restart_schedule: &mut RestartSchedule, bursts: &[u64]) -> Option<u64> {
        (1..).map(|batch| batch * 1_000).filter(|states| Some(states) >= bursts.first()).find(
            |states| {
                restart_schedule
                    .record_residual_count(bursts.iter().filter(|burst| *burst <= states).count());
                restart_schedule.is_over(*states)
            },
        )
    }

    #[test]
    fn a_round_ends_when_no_residual_has_come_for_a_while() {
        let mut first = RestartSchedule::new();
        assert_eq!(end(&mut first, &[19_000]), Some(20_000));
        assert_eq!(end(&mut first.next(), &[30_000, 40_000]), Some(60_000));
        assert_eq!(end(&mut first.next(), &[50_000, 70_000]), Some(100_000));
    }
}
