//! Tests the assumptions of the late reductions during a search, and restarts the search if one
//! fails.
//!
//! A restart keeps the cache of steps, because process steps cost most, and because they show which
//! messages are needed.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, FIRST, Search};
use crate::reduce::transactions::Transactions;
use crate::report::{Coverage, Limit};
use crate::search::late::{LateReductions, LateRules};
use crate::search::visited::{SHARDS, Visited};
use crate::search::witness::WitnessSearch;
use crate::space::collapse::CollapsedStates;
use crate::space::packed::PackedState;
use crate::space::steps::idle::Drops;

/// The factor by which a search keeps growing after it has dropped a needed message, before it
/// restarts. Wrong drops come in bursts, and each burst would otherwise cost another restart.
const GROWTH_AFTER_WRONG_DROP: u64 = 3;

/// Messages count as accumulating without bound once this many additional messages are in flight to
/// one node.
const PILED_MESSAGES_MAX: usize = 256;

/// The sums over the searches that were discarded.
#[derive(Default)]
pub(super) struct Discarded {
    pub(super) states: u64,
    pub(super) work: u64,
    pub(super) transitions: u64,
    /// The number of states that the discarded searches have explored.
    explored: u64,
    /// The number of states at which the present search is discarded too, if it has dropped a
    /// needed message.
    next_at: Option<u64>,
}

impl<P: Process<Msg: Sync> + Sync> Search<'_, P> {
    /// Visits all states, and restarts until the late reductions need no further correction.
    pub(in crate::search) fn run_with_restarts(&mut self) -> ControlFlow<End> {
        loop {
            match self.visit_levels() {
                ControlFlow::Continue(()) if self.discarded.next_at.is_some() => {
                    self.weigh_wrong_drops();
                }
                // Wrong drops can add states, so the corrected search may be within the limit.
                ControlFlow::Break(End::Limit(Limit::States(_)))
                    if self.count_drops()?.wrong > 0 =>
                {
                    self.weigh_wrong_drops();
                }
                ControlFlow::Break(End::Corrected) => {}
                end => return end,
            }
            if let Some(late) = &mut self.late {
                late.raise_states_needed(self.visited.len());
            }
            self.restart();
            self.extend_symmetry_images()?;
        }
    }

    /// Returns the late reductions that the present search uses.
    pub(super) fn late_rules(&self) -> LateRules {
        self.late.as_deref().map(LateReductions::active_rules).unwrap_or_default()
    }

    /// Prepares the late reductions for a search that has explored nothing yet.
    pub(super) fn enable_late_reductions(&mut self) {
        let rules = self.late.as_mut().map(|late| late.begin_search()).unwrap_or_default();
        self.transactions = rules.transactions.then(|| Transactions::new(rules.saturation));
        // The equivalence of the local analysis already knows all idle messages.
        if rules.idle_messages && !self.cache.has_quotient() {
            self.cache.begin_assuming_idle();
        } else {
            self.cache.stop_assuming_idle();
        }
        self.is_pruned = rules.saturation && (rules.transactions || self.cache.assumes_idle());
    }

    /// Forgets all visited states, and adds the initial state again.
    pub(super) fn restart(&mut self) {
        if !self.has_initial_state() {
            return;
        }
        self.discarded.states += self.visited.len();
        self.discarded.work += self.visited.len();
        self.discarded.work += self.transactions.as_ref().map_or(0, Transactions::work_done);
        self.discarded.transitions += self.coverage.transitions;
        self.discarded.explored = self.explored;
        self.discarded.next_at = None;
        let mut row = self.visited.row(self.first)[..self.collapsed.width()].to_vec();
        if self.cache.assumes_idle() {
            row = self.forget_components(&row);
        }
        let mut mark_words = self.observer.rules().initial_marks().len();
        if self.witness_search.is_some() {
            WitnessSearch::add_first_stage(&mut row, &self.collapsed);
            mark_words = 0;
        }
        self.visited = Visited::new(row.len(), mark_words);
        self.bounds = ([0; SHARDS], [0; SHARDS]);
        self.level.clear();
        self.done = 0;
        self.size = FIRST;
        self.coverage = Coverage::default();
        self.enable_late_reductions();
        self.add_initial_state(&row);
    }

    /// Discards all components, because they lack the messages that were dropped. `first` is the
    /// old row of the initial state, and the result is its new row.
    fn forget_components(&mut self, first: &[u32]) -> Vec<u32> {
        let mut initial = PackedState::default();
        self.collapsed.decode_state(first, &mut initial);
        self.discarded.work += self.collapsed.work_done();
        let (collapsed, row) = CollapsedStates::new(&self.cache, &initial);
        self.collapsed = collapsed;
        if let Some(symmetry) = &mut self.symmetry {
            symmetry.orbits.forget_components(&self.cache);
        }
        row
    }

    /// Returns the work that the current search has spent on components and transactions, as an
    /// equivalent number of states.
    pub(super) fn work_for_components(&self) -> u64 {
        self.collapsed.work_done() + self.transactions.as_ref().map_or(0, Transactions::work_done)
    }

    /// Tests the assumptions of the late reductions after a batch.
    pub(super) fn test_late_reductions(&mut self) -> ControlFlow<End> {
        // A witness search has rules of its own, which do not change.
        if self.witness_search.is_none()
            && let (Some(transactions), Some(late)) = (&mut self.transactions, &mut self.late)
            && transactions.are_outdated(self.observer.rules())
        {
            late.record_corrected_transactions();
            return ControlFlow::Break(End::Corrected);
        }
        // The judge also sees the images of a state. If it observes only some of the
        // interchangeable nodes, then the internal steps of the others change these images.
        if self.transactions.is_some()
            && let Some(symmetry) = &self.symmetry
            && !symmetry.orbits.preserves_visibility(self.observer.rules())
        {
            return ControlFlow::Break(self.give_up_transactions());
        }
        if self.late_rules().saturation
            && self.collapsed.growth_of_components() > PILED_MESSAGES_MAX
        {
            self.late.as_mut().expect("saturation is a late reduction").give_up_all();
            return ControlFlow::Break(End::Corrected);
        }
        // The cost is weighed only with saturation. With Byzantine nodes, a search in single steps
        // has already proved too large.
        let explored = self.explored - self.discarded.explored;
        if self.late_rules().saturation
            && let Some(transactions) = &self.transactions
            && !transactions.are_worthwhile(explored, self.coverage.transitions)
        {
            return ControlFlow::Break(self.give_up_transactions());
        }
        if self.count_drops()?.wrong == 0 {
            return ControlFlow::Continue(());
        }
        let states = self.visited.len();
        if states <= *self.discarded.next_at.get_or_insert(GROWTH_AFTER_WRONG_DROP * states) {
            return ControlFlow::Continue(());
        }
        self.weigh_wrong_drops();
        ControlFlow::Break(End::Corrected)
    }

    /// Gives up transactions if finding them has taken more work than the state limit allows. The
    /// states inside a transaction are not stored, so the limit would otherwise not bound the time.
    pub(super) fn check_work_in_transactions(&mut self) -> ControlFlow<End> {
        // With Byzantine nodes, a search in single steps has already proved too large.
        if !self.late_rules().saturation {
            return ControlFlow::Continue(());
        }
        let transactions = self.transactions.as_ref().expect("the search has just found some");
        let states_needed = transactions.states_needed();
        if states_needed > self.states_max() {
            return ControlFlow::Break(self.give_up_transactions_and_caches());
        }
        let late = self.late.as_mut().expect("transactions are a late reduction");
        late.raise_states_needed(states_needed);
        ControlFlow::Continue(())
    }

    /// Tests the assumptions about idle messages against all computed steps and their images.
    /// Returns how many drops were valid and how many were wrong.
    fn count_drops(&mut self) -> ControlFlow<End, Drops> {
        loop {
            let drops = self.cache.test_idle_assumptions(self.observer);
            // A test caches a step, whose image may be a step that needs further tests.
            let tested_steps = self.cache.step_count();
            self.extend_symmetry_images()?;
            if self.cache.step_count() == tested_steps {
                return ControlFlow::Continue(drops);
            }
        }
    }

    /// Decides from the work that wrong drops have wasted whether the next search still drops idle
    /// messages.
    fn weigh_wrong_drops(&mut self) {
        let drops = self.cache.test_idle_assumptions(self.observer);
        let present = self.visited.len() + self.work_for_components();
        let late = self.late.as_mut().expect("only a late reduction drops messages");
        late.weigh_wrong_drops(drops, present, self.discarded.work);
    }

    /// Disables transactions, because they cost too much or skip a state that matters. Returns the
    /// `End` that restarts the search.
    pub(super) fn give_up_transactions(&mut self) -> End {
        self.late.as_mut().expect("transactions are a late reduction").give_up_transactions();
        End::Corrected
    }

    /// Disables transactions, because following internal steps has taken too much work. Returns the
    /// `End` that asks the caller for a new search. Most cached steps lie deep inside transactions,
    /// and a restart that kept them would compute all their symmetric images.
    pub(super) fn give_up_transactions_and_caches(&mut self) -> End {
        let late = self.late.as_mut().expect("transactions are a late reduction");
        late.raise_states_needed(self.visited.len());
        late.give_up_transactions();
        End::Limit(Limit::Misled)
    }
}
