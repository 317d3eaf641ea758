//! The states of one search that are outside the [bound](Bound) of its system.

use evc_runtime::Process;
use foldhash::fast::FixedState;
use hashbrown::HashSet;

use crate::bound::Bound;
use crate::observer::StateJudge;
use crate::space::collapse::CollapsedStates;
use crate::space::hash_index::hash_row;
use crate::space::legitimacy::Legitimacy;
use crate::space::steps::TransitionCache;

/// Tests states against a bound, and counts the states outside it (cut states).
pub(crate) struct Cuts<P: Process> {
    bound: Bound<P>,
    judge: Box<dyn StateJudge<P>>,
    legitimacy: Legitimacy,
    /// The hashes of the cut states. They serve only the count, because a search may test a state
    /// several times.
    hashes: HashSet<u64, FixedState>,
}

impl<P: Process> Cuts<P> {
    /// Creates the bound test for the system of `cache`. Returns `None` if the system has no bound.
    pub(crate) fn new(cache: &TransitionCache<'_, P>) -> Option<Self> {
        let bound = cache.system().bound.clone()?;
        let judge = (bound.judge)();
        Some(Self { bound, judge, legitimacy: Legitimacy::default(), hashes: HashSet::default() })
    }

    /// Returns whether the state `row` is outside the bound, and counts it if so.
    pub(crate) fn is_outside_bound(
        &mut self,
        row: &[u32],
        cache: &TransitionCache<'_, P>,
        collapsed: &CollapsedStates,
    ) -> bool {
        let components = collapsed.node_components(row);
        let undelivered = collapsed.undelivered_messages(row);
        let refusal = self.legitimacy.check_state(
            components,
            undelivered,
            cache,
            collapsed,
            &mut *self.judge,
        );
        if refusal.is_some() && self.hashes.insert(hash_row(&row[..collapsed.width()])) {
            self.bound.cut_states.record_count(self.hashes.len() as u64);
        }
        refusal.is_some()
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.legitimacy.bytes() + self.hashes.allocation_size() as u64
    }
}
