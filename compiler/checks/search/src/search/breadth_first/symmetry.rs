//! Keeps the automorphisms of a breadth-first search up to date with the steps that it computes.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Search};
use crate::reduce::symmetry::Symmetry;
use crate::reduce::symmetry::pace::Learned;
use crate::reduce::transactions::Transactions;
use crate::report::Limit;
use crate::space::packed::PackedState;
use crate::space::steps::ahead::Job;

/// The number of states that are sampled to estimate the average orbit size.
const SAMPLE_STATES: usize = 64;

/// The usual number of transitions of a state.
const TRANSITIONS_FOR_STATE: u64 = 8;

impl<'a, P: Process<Msg: Sync> + Sync> Search<'a, P> {
    /// Enables symmetry reduction with the automorphisms that hold in the initial state.
    pub(super) fn enable_symmetry(&mut self, symmetry: &'a mut Symmetry<P>) {
        if !self.has_initial_state() {
            return;
        }
        let mut initial = PackedState::default();
        self.collapsed.decode_state(&self.visited.row(self.first), &mut initial);
        symmetry.orbits.begin_search(&initial, &self.cache);
        loop {
            match symmetry.extend_automorphisms(&mut self.cache, &mut self.collapsed, self.observer)
            {
                Learned::All => break,
                Learned::Part => {}
                Learned::Refuted => symmetry.orbits.begin_search(&initial, &self.cache),
            }
        }
        if symmetry.orbits.automorphisms.is_empty() {
            self.unused_symmetry = Some(symmetry).filter(|symmetry| symmetry.has_larger_group());
        } else {
            self.symmetry = Some(symmetry);
        }
        if self.symmetry.is_some() {
            self.cache.enable_action_caching();
        }
    }

    /// Computes `jobs` and their symmetric images on all threads.
    pub(super) fn compute_ahead(&mut self, mut jobs: Vec<Job>) {
        if let Some(symmetry) = &self.symmetry {
            symmetry.orbits.add_job_images(&mut jobs, &self.cache);
        }
        self.cache.compute_ahead(jobs);
    }

    /// Extends the automorphisms to the new cache entries. Ends the search if an automorphism is
    /// refuted, or if the images exceed a limit or their share of the work.
    pub(super) fn extend_symmetry_images(&mut self) -> ControlFlow<End> {
        while let Some(symmetry) = &mut self.symmetry {
            match symmetry.extend_automorphisms(&mut self.cache, &mut self.collapsed, self.observer)
            {
                Learned::All => break,
                Learned::Refuted => return ControlFlow::Break(End::Limit(Limit::Misled)),
                Learned::Part => {
                    self.regroup_if_due()?;
                    self.check_cache_memory(self.cache_memory_budget())?;
                    self.report_progress_in_batch()?;
                }
            }
        }
        ControlFlow::Continue(())
    }

    /// Chooses the symmetry group again if that is due. If the group changes, ends the search with
    /// `Limit::Misled`, so that it restarts.
    pub(super) fn regroup_if_due(&mut self) -> ControlFlow<End> {
        if self.level.is_empty() {
            return ControlFlow::Continue(());
        }
        // Discarded searches have used the same images, and a group saves transactions too.
        let in_transactions =
            TRANSITIONS_FOR_STATE * self.transactions.as_ref().map_or(0, Transactions::work_done);
        let transitions = self.coverage.transitions + self.discarded.transitions + in_transactions;
        let symmetry = self.symmetry.as_mut().or(self.unused_symmetry.as_mut());
        let Some(symmetry) = symmetry.filter(|it| it.is_regroup_due(transitions)) else {
            return ControlFlow::Continue(());
        };
        let parts = self.cache.step_count() as u64 + self.collapsed.components_and_uncached_steps();
        let sample = self.level.iter().step_by(self.level.len().div_ceil(SAMPLE_STATES));
        let sample: Vec<_> = sample.map(|state| self.visited.row(*state).to_vec()).collect();
        if symmetry.regroup(transitions, parts, &sample) {
            ControlFlow::Break(End::Limit(Limit::Misled))
        } else {
            ControlFlow::Continue(())
        }
    }

    /// Returns the work spent on symmetry images, as an equivalent number of states.
    pub(super) fn images_work(&self) -> u64 {
        self.symmetry.as_ref().map_or(0, |symmetry| symmetry.work_done())
    }

    /// Returns the memory that the symmetry images use, in bytes.
    pub(super) fn images_bytes(&self) -> u64 {
        self.symmetry.as_ref().map_or(0, |symmetry| symmetry.orbits.bytes())
    }
}
