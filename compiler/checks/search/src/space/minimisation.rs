//! Merges the states of an automaton that allow the same sequences of actions.

use crate::automaton::Automaton;
use crate::ids::Id as _;
use crate::space::component::ComponentTable;
use crate::space::hash_index::CAPACITY;

impl Automaton {
    /// Returns the minimal automaton, in which states that allow the same sequences of actions are
    /// merged. An automaton that is too large for the tables is returned unchanged.
    ///
    /// All states start in one block. Two states are then separated if their actions differ, or
    /// lead to states that are already separated. This repeats until nothing changes (E. Moore,
    /// 1956).
    pub fn minimised(self) -> Self {
        let count = self.state_count();
        if count > CAPACITY as usize || u32::try_from(count + 2 * self.step_count()).is_err() {
            return self;
        }
        let mut blocks = vec![0; count];
        loop {
            let finer = self.refine_partition(&blocks);
            if finer == blocks {
                break;
            }
            blocks = finer;
        }
        let mut merged = Self::default();
        for (state, block) in (0..).zip(&blocks) {
            if *block as usize == merged.state_count() {
                let step = |(action, after): &(u32, u32)| (*action, blocks[*after as usize]);
                merged.push_state(self.steps_from(state).iter().map(step));
            }
        }
        merged
    }

    /// Refines a partition: two states stay together only if their blocks, their actions and the
    /// blocks of their successors are equal. Blocks are numbered in the order of their states.
    fn refine_partition(&self, blocks: &[u32]) -> Vec<u32> {
        let mut signatures = ComponentTable::default();
        let mut signature = Vec::new();
        let finer = (0..).zip(blocks).map(|(state, block)| {
            signature.clear();
            signature.push(*block);
            for (action, after) in self.steps_from(state) {
                signature.extend([*action, blocks[*after as usize]]);
            }
            signatures.intern(&signature).number()
        });
        finer.collect()
    }
}
