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

/// The number of states that show how many states each one stands for.
const SAMPLE_STATES: usize = 64;

/// The usual number of transitions of a state.
const TRANSITIONS_FOR_STATE: u64 = 8;

impl<'a, P: Process<Msg: Sync> + Sync> Search<'a, P> {
    /// Lets the search use those automorphisms that hold in its first state.
    pub(super) fn enable_symmetry(&mut self, symmetry: &'a mut Symmetry<P>) {
        if !self.has_begun() {
            return;
        }
        let mut initial = PackedState::default();
        self.collapsed.unfold(&self.visited.row(self.first), &mut initial);
        symmetry.orbits.begin(&initial, &self.cache);
        loop {
            match symmetry.learn(&mut self.cache, &mut self.collapsed, self.observer) {
                Learned::All => break,
                Learned::Part => {}
                Learned::Refuted => symmetry.orbits.begin(&initial, &self.cache),
            }
        }
        if symmetry.orbits.automorphisms.is_empty() {
            self.unused_symmetry = Some(symmetry).filter(|symmetry| symmetry.has_larger_group());
        } else {
            self.symmetry = Some(symmetry);
        }
        if self.symmetry.is_some() {
            self.cache.keep_actions();
        }
    }

    /// Computes some steps and their images on all threads.
    pub(super) fn compute_ahead(&mut self, mut jobs: Vec<Job>) {
        if let Some(symmetry) = &self.symmetry {
            symmetry.orbits.add_images(&mut jobs, &self.cache);
        }
        self.cache.compute_ahead(jobs);
    }

    /// Extends the automorphisms to the new entries. Ends the search if one is wrong, or if their
    /// images exceed a limit or their share.
    pub(super) fn learn_images(&mut self) -> ControlFlow<End> {
        while let Some(symmetry) = &mut self.symmetry {
            match symmetry.learn(&mut self.cache, &mut self.collapsed, self.observer) {
                Learned::All => break,
                Learned::Refuted => return ControlFlow::Break(End::Limit(Limit::Misled)),
                Learned::Part => {
                    self.regroup()?;
                    self.check_room(self.room())?;
                    self.watch_work()?;
                }
            }
        }
        ControlFlow::Continue(())
    }

    /// Ends the search if it has to begin again with another group of automorphisms.
    pub(super) fn regroup(&mut self) -> ControlFlow<End> {
        if self.level.is_empty() {
            return ControlFlow::Continue(());
        }
        // Discarded searches have used the same images, and a group saves transactions too.
        let in_transactions =
            TRANSITIONS_FOR_STATE * self.transactions.as_ref().map_or(0, Transactions::work);
        let transitions = self.coverage.transitions + self.discarded.transitions + in_transactions;
        let symmetry = self.symmetry.as_mut().or(self.unused_symmetry.as_mut());
        let Some(symmetry) = symmetry.filter(|it| it.is_choice_due(transitions)) else {
            return ControlFlow::Continue(());
        };
        let parts = self.cache.step_count() as u64 + self.collapsed.components_and_uncached_steps();
        let sample = self.level.iter().step_by(self.level.len().div_ceil(SAMPLE_STATES));
        let sample: Vec<_> = sample.map(|state| self.visited.row(*state).to_vec()).collect();
        match symmetry.regroup(transitions, parts, &sample) {
            true => ControlFlow::Break(End::Limit(Limit::Misled)),
            false => ControlFlow::Continue(()),
        }
    }

    /// The work for the images, as a number of states.
    pub(super) fn images_work(&self) -> u64 {
        self.symmetry.as_ref().map_or(0, |symmetry| symmetry.work())
    }

    /// The memory of the images, in bytes.
    pub(super) fn images_bytes(&self) -> u64 {
        self.symmetry.as_ref().map_or(0, |symmetry| symmetry.orbits.bytes())
    }
}
