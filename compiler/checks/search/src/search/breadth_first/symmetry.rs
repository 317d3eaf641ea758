//! Keeps the automorphisms of a breadth-first search up to date with the steps that it computes.

use std::ops::ControlFlow;

use evc_runtime::Process;

use super::{End, Search};
use crate::reduce::symmetry::Symmetry;
use crate::report::Limit;
use crate::space::packed::PackedState;
use crate::space::steps::ahead::Job;

impl<'a, P: Process<Msg: Sync> + Sync> Search<'a, P> {
    /// Lets the search use those automorphisms that hold in its first state.
    pub(super) fn enable_symmetry(&mut self, symmetry: &'a mut Symmetry<P>) {
        if !self.has_begun() {
            return;
        }
        let mut initial = PackedState::default();
        self.collapsed.unfold(&self.visited.row(self.first), &mut initial);
        symmetry.orbits.begin(&initial, &self.cache);
        while !symmetry.learn(&mut self.cache, &mut self.collapsed, self.observer) {
            symmetry.orbits.begin(&initial, &self.cache);
        }
        self.symmetry = Some(symmetry).filter(|symmetry| !symmetry.orbits.automorphisms.is_empty());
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

    /// Extends the automorphisms to the new entries, and ends the search if one is wrong.
    pub(super) fn learn_images(&mut self) -> ControlFlow<End> {
        let Some(symmetry) = &mut self.symmetry else { return ControlFlow::Continue(()) };
        if symmetry.learn(&mut self.cache, &mut self.collapsed, self.observer) {
            ControlFlow::Continue(())
        } else {
            ControlFlow::Break(End::Limit(Limit::Misled))
        }
    }
}
