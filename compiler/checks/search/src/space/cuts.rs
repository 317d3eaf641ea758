//! The states of one search that are outside the [bound](Bound) of its system.

use evc_runtime::Process;
use foldhash::fast::FixedState;
use hashbrown::HashSet;

use crate::bound::Bound;
use crate::observer::StateJudge;
use crate::space::collapse::CollapsedStates;
use crate::space::hash_index::hash;
use crate::space::legitimacy::Legitimacy;
use crate::space::steps::TransitionCache;

/// Tests states against a bound, and counts those that are cut.
pub(crate) struct Cuts<P: Process> {
    bound: Bound<P>,
    judge: Box<dyn StateJudge<P>>,
    legitimacy: Legitimacy,
    /// The hashes of the cut states. They serve only the count, because a search may test a state
    /// several times.
    hashes: HashSet<u64, FixedState>,
}

impl<P: Process> Cuts<P> {
    /// Returns the test for the system of a cache, if that system has a bound.
    pub(crate) fn new(cache: &TransitionCache<'_, P>) -> Option<Self> {
        let bound = cache.system().bound.clone()?;
        let judge = (bound.judge)();
        Some(Self { bound, judge, legitimacy: Legitimacy::default(), hashes: HashSet::default() })
    }

    /// Whether the state with a row is cut.
    pub(crate) fn contains(
        &mut self,
        row: &[u32],
        cache: &TransitionCache<'_, P>,
        collapsed: &CollapsedStates,
    ) -> bool {
        let components = collapsed.nodes_of(row);
        let undelivered = collapsed.undelivered(row);
        let refusal =
            self.legitimacy.test(components, undelivered, cache, collapsed, &mut *self.judge);
        if refusal.is_some() && self.hashes.insert(hash(&row[..collapsed.width()])) {
            self.bound.cut_states.raise(self.hashes.len() as u64);
        }
        refusal.is_some()
    }

    /// The memory that it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.legitimacy.bytes() + self.hashes.allocation_size() as u64
    }
}
