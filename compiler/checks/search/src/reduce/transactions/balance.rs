//! Estimates whether transactions save more than they cost.
//!
//! Transactions save the states in which a node is between two visible steps. But a state has a
//! successor for each transaction. If a node counts to 300 in internal steps and can send at each
//! count, it has 150 transactions in place of two steps, and still stops at each count.

use std::collections::BTreeMap;

use fixedbitset::FixedBitSet;

use crate::ids::{ComponentId, Id as _, NodeId};

/// The number of local transitions that take as long to examine as one state takes to explore.
const STEPS_FOR_STATE: u64 = 16;

/// The cost in steps up to which transactions always count as worthwhile. A small search has
/// computed many transactions that it has not yet used.
const STEPS_MIN: u64 = 1 << 19;

/// The factor by which transactions may seem to cost more than they save, since both are estimates.
const TOLERANCE: f64 = 3.0;

/// The number of local transitions that the searches for transactions may examine for each state of
/// the state limit. A search of Raft with reads examines about 200 for each state that it visits.
const STEPS_FOR_ALLOWED_STATE: u64 = 512;

/// The number of local transitions that any state limit allows.
const STEPS_ALWAYS_ALLOWED: u64 = 1 << 15;

/// The components of one node that the searches for transactions have met.
#[derive(Default)]
struct NodeComponents {
    /// The components at which transactions begin.
    sources: FixedBitSet,
    /// All components that transactions begin at or pass through. A search without transactions
    /// would stop at each of them.
    passed: FixedBitSet,
    /// The number of searches for transactions.
    searches: u64,
    /// The number of single steps from the sources of these searches.
    single_steps: u64,
}

/// The figures that show what transactions cost and save.
#[derive(Default)]
pub(super) struct Balance {
    nodes: BTreeMap<NodeId, NodeComponents>,
    /// The number of local transitions that the searches for transactions have looked at.
    examined_steps: u64,
}

impl Balance {
    /// Records a search for the transactions of `component`, which has `steps` local transitions of
    /// its own.
    pub(super) fn record_source(&mut self, node: NodeId, component: ComponentId, steps: usize) {
        let components = self.nodes.entry(node).or_default();
        components.sources.grow_and_insert(component.index());
        components.searches += 1;
        components.single_steps += steps as u64;
    }

    /// Records that a search for transactions has examined the `steps` local transitions of
    /// `component`.
    pub(super) fn record_passed(&mut self, node: NodeId, component: ComponentId, steps: usize) {
        self.nodes.entry(node).or_default().passed.grow_and_insert(component.index());
        self.examined_steps += steps as u64;
    }

    /// Returns the work spent on finding transactions, as an equivalent number of states.
    pub(super) fn work_done(&self) -> u64 {
        self.examined_steps / STEPS_FOR_STATE
    }

    /// Returns the smallest state limit that allows the steps examined so far.
    pub(super) fn states_needed(&self) -> u64 {
        self.examined_steps.saturating_sub(STEPS_ALWAYS_ALLOWED).div_ceil(STEPS_FOR_ALLOWED_STATE)
    }

    /// Returns whether a search in single steps would probably cost more than the current search,
    /// which has explored `states` states and taken `transactions` transactions.
    pub(super) fn is_worthwhile(&self, states: u64, transactions: u64) -> bool {
        let steps = transactions + self.examined_steps;
        if steps <= STEPS_MIN {
            return true;
        }
        // The nodes take their internal steps independently, so their savings multiply.
        let mut single_states = states as f64;
        let mut steps_for_state = 0.0;
        for NodeComponents { sources, passed, searches, single_steps } in self.nodes.values() {
            single_states *= passed.count_ones(..) as f64 / sources.count_ones(..) as f64;
            steps_for_state += *single_steps as f64 / *searches as f64;
        }
        steps as f64 <= TOLERANCE * single_states * steps_for_state
    }
}
