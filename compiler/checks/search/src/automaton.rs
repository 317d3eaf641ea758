//! The transition table of a single process without messages.

use std::hash::{Hash, Hasher};

use crate::space::digest::digest;
use crate::space::hash_index::{self, HashIndex};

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

    /// The number of states.
    pub fn len(&self) -> usize {
        self.starts.len()
    }

    /// Whether it has no state.
    pub fn is_empty(&self) -> bool {
        self.starts.is_empty()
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
        if count == 0 || count > hash_index::CAPACITY as usize {
            return self;
        }
        let mut partition = Partition { blocks: vec![0; count], firsts: vec![0] };
        loop {
            let finer = self.refined(&partition.blocks);
            if finer.firsts.len() <= partition.firsts.len() {
                break;
            }
            partition = finer;
        }
        let Partition { blocks, firsts } = partition;
        let mut merged = Self::default();
        for first in firsts {
            let step = |(action, after): &(u32, u32)| (*action, blocks[*after as usize]);
            merged.push(self.steps(first).iter().map(step));
        }
        merged
    }

    /// Refines a partition: two states stay together only if their blocks, their actions and the
    /// blocks of their successors are equal.
    fn refined(&self, blocks: &[u32]) -> Partition {
        let signature = |state: u32| {
            let steps = self.steps(state).iter();
            let steps = steps.map(|(action, after)| (*action, blocks[*after as usize]));
            (blocks[state as usize], steps)
        };
        let hash = |state: u32| {
            let (block, steps) = signature(state);
            digest(&Steps(block, steps)).hash()
        };
        let is_alike = |one: u32, other: u32| {
            let (block, steps) = signature(one);
            let (other_block, other_steps) = signature(other);
            block == other_block && steps.eq(other_steps)
        };
        let mut slots = HashIndex::new();
        let mut finer = Partition::default();
        for state in 0..self.starts.len() as u32 {
            let key = hash(state);
            let firsts = &mut finer.firsts;
            let known = slots.find(key, |block| is_alike(firsts[block as usize], state));
            finer.blocks.push(known.unwrap_or_else(|| {
                let block = firsts.len() as u32;
                firsts.push(state);
                slots.insert(key, block, |block| hash(firsts[block as usize]));
                block
            }));
        }
        finer
    }
}

/// A partition of the states: those that are not told apart are in the same block.
#[derive(Default)]
struct Partition {
    /// The block of each state.
    blocks: Vec<u32>,
    /// The first state of each block.
    firsts: Vec<u32>,
}

/// The signature of a state: its block, and its steps.
struct Steps<I>(u32, I);

impl<I: Iterator<Item = (u32, u32)> + Clone> Hash for Steps<I> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
        self.1.clone().for_each(|step| step.hash(state));
    }
}
