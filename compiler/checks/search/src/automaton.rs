//! The transition table of a single process without messages.

#[cfg(test)]
mod tests;

/// A deterministic automaton whose states are the states of a process and whose transitions are its
/// actions. Both are represented by IDs, and state 0 is the initial state.
#[derive(Clone, Debug, Default)]
pub struct Automaton {
    /// For each state, the index of its first step in `steps`.
    starts: Vec<usize>,
    /// The transitions of each state as sorted `(action, next state)` pairs.
    steps: Vec<(u32, u32)>,
}

impl Automaton {
    /// Adds the next state, with its outgoing transitions as `(action, next state)` pairs.
    pub fn push_state(&mut self, steps: impl Iterator<Item = (u32, u32)>) {
        let start = self.steps.len();
        self.starts.push(start);
        self.steps.extend(steps);
        self.steps[start..].sort_unstable();
    }

    /// Returns the number of states.
    pub fn state_count(&self) -> usize {
        self.starts.len()
    }

    /// Returns the number of transitions.
    pub(crate) fn step_count(&self) -> usize {
        self.steps.len()
    }

    /// Returns the state that `action` leads to from `state`, or `None` if the action is not
    /// enabled there.
    pub(crate) fn next_state(&self, state: u32, action: u32) -> Option<u32> {
        let steps = self.steps_from(state);
        let position = steps.binary_search_by_key(&action, |(other, _)| *other).ok()?;
        Some(steps[position].1)
    }

    /// Returns the outgoing transitions of `state` as sorted `(action, next state)` pairs.
    pub(crate) fn steps_from(&self, state: u32) -> &[(u32, u32)] {
        let state = state as usize;
        let end = self.starts.get(state + 1).copied().unwrap_or(self.steps.len());
        &self.steps[self.starts[state]..end]
    }
}
