//! The transition table of a single process without messages.

use crate::ids::Id as _;
use crate::space::component::ComponentTable;
use crate::space::hash_index::CAPACITY;

#[cfg(test)]
mod tests;

/// A deterministic automaton: the states of a process and the transitions of its actions, as
/// numbers. The initial state is the first.
#[derive(Clone, Debug, Default)]
pub struct Automaton {
    /// For each state, the index of its first step in `steps`.
    starts: Vec<usize>,
    /// The steps of each state, sorted: each action with the state after it.
    steps: Vec<(u32, u32)>,
}

impl Automaton {
    /// Adds a state with its steps: each action with the state after it.
    pub fn push(&mut self, steps: impl Iterator<Item = (u32, u32)>) {
        let start = self.steps.len();
        self.starts.push(start);
        self.steps.extend(steps);
        self.steps[start..].sort_unstable();
    }

    /// Returns the number of its states.
    pub fn state_count(&self) -> usize {
        self.starts.len()
    }

    /// The state after an action, if it is possible.
    pub(crate) fn after(&self, state: u32, action: u32) -> Option<u32> {
        let steps = self.steps(state);
        let position = steps.binary_search_by_key(&action, |(other, _)| *other).ok()?;
        Some(steps[position].1)
    }

    /// The steps of a state.
    fn steps(&self, state: u32) -> &[(u32, u32)] {
        let state = state as usize;
        let end = self.starts.get(state + 1).copied().unwrap_or(self.steps.len());
        &self.steps[self.starts[state]..end]
    }

    /// The minimal automaton: one state for all those that allow the same sequences of actions.
    ///
    /// At first, all states count as one. Then two states are told apart if their actions differ,
    /// or lead to states that are told apart already. This repeats until nothing changes (E. Moore,
    /// 1956).
    pub fn merged(self) -> Self {
        let count = self.starts.len();
        if count > CAPACITY as usize || u32::try_from(count + 2 * self.steps.len()).is_err() {
            return self;
        }
        let mut blocks = vec![0; count];
        loop {
            let finer = self.refined(&blocks);
            if finer == blocks {
                break;
            }
            blocks = finer;
        }
        let mut merged = Self::default();
        for (state, block) in (0..).zip(&blocks) {
            if *block as usize == merged.starts.len() {
                let step = |(action, after): &(u32, u32)| (*action, blocks[*after as usize]);
                merged.push(self.steps(state).iter().map(step));
            }
        }
        merged
    }

    /// Refines a partition: two states stay together only if their blocks, their actions and the
    /// blocks of their successors are equal. Blocks are numbered in the order of their states.
    fn refined(&self, blocks: &[u32]) -> Vec<u32> {
        let mut signatures = ComponentTable::default();
        let mut signature = Vec::new();
        let finer = (0..).zip(blocks).map(|(state, block)| {
            signature.clear();
            signature.push(*block);
            for (action, after) in self.steps(state) {
                signature.extend([*action, blocks[*after as usize]]);
            }
            signatures.number(&signature).number()
        });
        finer.collect()
    }
}
