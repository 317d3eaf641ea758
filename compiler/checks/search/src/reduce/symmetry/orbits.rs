//! Orbits: of several symmetric states, a search visits one.
//!
//! If a state is reachable, so is its image under an [automorphism](Automorphism), and the
//! successors of the image are the images of the state's successors. So a search can visit any of
//! the images of a state instead: it takes the least row. (E. Clarke, R. Enders, T. Filkorn, S.
//! Jha, "Exploiting symmetry in temporal logic model checking", 1996.)
//!
//! The image of a state consists of the images of its components. They are computed together with
//! the components, so exploring threads only read.

use std::collections::BTreeSet;

use evc_runtime::Process;

use crate::ids::{Id as _, OutcomeId};
use crate::observer::{Monitor, Observer, set_mark};
use crate::reduce::symmetry::automorphism::{Automorphism, Rejection};
use crate::reduce::symmetry::canonical::Images;
use crate::reduce::symmetry::pace::{Learned, Pace};
use crate::space::collapse::CollapsedStates;
use crate::space::packed::PackedState;
use crate::space::steps::TransitionCache;
use crate::space::steps::ahead::Job;

/// The automorphisms of a search, with the images of its components.
#[derive(Default)]
pub(crate) struct Orbits {
    /// The automorphisms, without the identity.
    pub(crate) automorphisms: Vec<Automorphism>,
    /// The remaining automorphisms of the largest group, which are unused because their images
    /// currently cost too much.
    pub(super) spare: Vec<Automorphism>,
    pub(crate) pace: Pace,
    /// The images of components.
    pub(crate) images: Images,
    /// For each automorphism, the marks to which it maps each mark.
    marks: Vec<Vec<Vec<usize>>>,
    /// The number of process steps that all automorphisms have mapped.
    followed: usize,
    /// The monitor's change count and the number of mapped labels at the time when the images of
    /// marks were last computed.
    judged: Option<(usize, usize)>,
    /// The automorphisms that were removed, and why.
    rejected: Vec<(Automorphism, Rejection)>,
}

impl Orbits {
    /// Prepares the automorphisms for another search. With deadlines, they also map the component
    /// of the environment, which then holds a timing.
    pub(crate) fn begin_search<P: Process>(
        &mut self,
        initial: &PackedState,
        cache: &TransitionCache<'_, P>,
    ) {
        // If a limit has interrupted a test, the automorphisms that are left need not be a group.
        self.automorphisms.extend(self.rejected.drain(..).map(|(automorphism, _)| automorphism));
        self.automorphisms.sort_by(|one, other| one.initial_images().cmp(other.initial_images()));
        self.pace = Pace::default();
        let maps_environment = cache.has_deadlines();
        for automorphism in &mut self.automorphisms {
            automorphism.begin_search(initial);
        }
        self.images =
            Images::new(&self.automorphisms, initial.nodes.len() + usize::from(maps_environment));
        (self.followed, self.judged) = (0, None);
    }

    /// Extends the automorphisms to all computed steps and components, or until the next pause is
    /// due. Removes any automorphism that does not map runs to runs, or violations to violations.
    pub(crate) fn extend_automorphisms<P: Process>(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
        observer: &mut dyn Observer<P>,
    ) -> Learned {
        if !self.map_steps(usize::MAX, cache, observer) {
            return Learned::Part;
        }
        if self.rejected.is_empty() {
            self.update_mark_images(observer.rules());
        }
        if !self.rejected.is_empty() {
            return Learned::Refuted;
        }
        let learned =
            self.images.compute_new_images(&self.automorphisms, cache, collapsed, &mut self.pace);
        if learned == Learned::Refuted {
            self.retain_automorphisms(|_| Err(Rejection::Message));
        }
        learned
    }

    /// Discards the images of all components, because the components receive new IDs.
    pub(crate) fn forget_components<P: Process>(&mut self, cache: &TransitionCache<'_, P>) {
        let columns = cache.node_count() + usize::from(cache.has_deadlines());
        self.images = Images::new(&self.automorphisms, columns);
    }

    /// Maps the first `steps` process steps under every automorphism, and removes the automorphisms
    /// that fail. Returns false if it pauses before it is done.
    pub(super) fn map_steps<P: Process>(
        &mut self,
        steps: usize,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> bool {
        if self.followed == 0 {
            self.retain_automorphisms(|automorphism| automorphism.map_initial_offers(cache));
        }
        // Mapping a step can compute further steps.
        while self.followed < steps.min(cache.step_count()) {
            if self.pace.take_pause() {
                return false;
            }
            let step = OutcomeId::new(self.followed as u32);
            self.pace.record_images(self.automorphisms.len());
            self.retain_automorphisms(|automorphism| automorphism.map_step(step, cache, observer));
            self.followed += 1;
        }
        true
    }

    /// Reduces `jobs` to the distinct jobs that `cache` lacks, and appends their images, which
    /// [`Self::map_steps`] will need.
    pub(crate) fn add_job_images<P: Process>(
        &self,
        jobs: &mut Vec<Job>,
        cache: &TransitionCache<'_, P>,
    ) {
        jobs.retain(|job| cache.lacks_entry(*job));
        jobs.sort_unstable();
        jobs.dedup();
        for job in jobs.clone() {
            jobs.extend(self.automorphisms.iter().filter_map(|it| it.job_image(job, cache)));
        }
    }

    /// Returns whether there are rejected automorphisms that `take_rejected` has not yet returned.
    pub(super) fn has_rejected(&self) -> bool {
        !self.rejected.is_empty()
    }

    /// Removes and returns the rejected automorphisms, each with the reason.
    pub(crate) fn take_rejected(&mut self) -> Vec<(Automorphism, Rejection)> {
        std::mem::take(&mut self.rejected)
    }

    /// Returns the size of the group in use, including the identity.
    pub(super) fn group_order(&self) -> usize {
        self.automorphisms.len() + 1
    }

    /// Returns the sizes of the groups that can be used, one for each `Extent` among the
    /// automorphisms.
    pub(super) fn available_group_orders(&self) -> Vec<usize> {
        let all = || self.automorphisms.iter().chain(&self.spare);
        let extents: BTreeSet<_> = all().map(|automorphism| automorphism.extent).collect();
        let order = |extent| 1 + all().filter(|it| it.extent <= extent).count();
        extents.into_iter().map(order).collect()
    }

    /// Switches to the largest group with at most `order_max` elements. The search must restart
    /// afterwards.
    pub(super) fn use_group(&mut self, order_max: usize) {
        self.automorphisms.append(&mut self.spare);
        let mut extents: Vec<_> = self.automorphisms.iter().map(|it| it.extent).collect();
        extents.sort_unstable();
        // The identity counts as one element of the group.
        if let Some(excess) = extents.get(order_max - 1) {
            self.spare.extend(self.automorphisms.extract_if(.., |it| it.extent >= *excess));
        }
        self.spare.iter_mut().for_each(Automorphism::forget_images);
        self.images = Images::default();
    }

    /// Whether the automorphisms in use form a group with the identity.
    pub(super) fn forms_group(&self) -> bool {
        let all: BTreeSet<_> =
            self.automorphisms.iter().map(Automorphism::initial_images).collect();
        self.automorphisms.iter().all(|one| {
            let mut others =
                self.automorphisms.iter().filter(|it| it.initial_images() != one.initial_images());
            all.contains(&one.inverse_images())
                && others.all(|other| all.contains(&one.compose_with_inverse(other)))
        })
    }

    /// Keeps the automorphisms that pass `test`, and moves the others to `rejected`.
    fn retain_automorphisms(
        &mut self,
        mut test: impl FnMut(&mut Automorphism) -> Result<(), Rejection>,
    ) {
        let mut reasons = Vec::new();
        let fails = |it: &mut Automorphism| test(it).map_err(|why| reasons.push(why)).is_err();
        let rejected = Vec::from_iter(self.automorphisms.extract_if(.., fails));
        self.rejected.extend(rejected.into_iter().zip(reasons));
    }

    /// Recomputes the images of marks if the monitor `rules` or the mapped labels have changed.
    /// Rejects the automorphisms under which the monitor is not symmetric.
    fn update_mark_images(&mut self, rules: &Monitor) {
        let label_images =
            self.automorphisms.iter().map(|automorphism| automorphism.label_images().len()).sum();
        let judged = Some((rules.change_count(), label_images));
        if std::mem::replace(&mut self.judged, judged) == judged {
            return;
        }
        let mut all = Vec::new();
        self.retain_automorphisms(|automorphism| {
            let marks = rules.mark_images(automorphism.label_images());
            marks.map(|sources| all.push(invert_mark_sources(&sources))).ok_or(Rejection::Monitor)
        });
        self.marks = all;
    }

    /// Returns whether all automorphisms map [visible](Monitor::make_visible) steps to visible
    /// steps, and invisible steps to invisible steps.
    pub(crate) fn preserves_visibility(&self, rules: &Monitor) -> bool {
        let mut pairs = self.automorphisms.iter().flat_map(Automorphism::label_images);
        pairs.all(|(labels, image)| rules.is_visible(labels) == rules.is_visible(image))
    }

    /// Appends to `images` the marks that the image of a state under `automorphism` has, given the
    /// state's `marks`.
    pub(crate) fn append_mark_images(
        &self,
        automorphism: usize,
        marks: &[u64],
        images: &mut Vec<u64>,
    ) {
        let start = images.len();
        images.resize(start + marks.len(), 0);
        // Few marks are set, so the loop visits only the set bits.
        for (at, word) in marks.iter().enumerate() {
            let mut left = *word;
            while left != 0 {
                let targets = &self.marks[automorphism][at * 64 + left.trailing_zeros() as usize];
                for mark in targets {
                    set_mark(&mut images[start..], *mark, true);
                }
                left &= left - 1;
            }
        }
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let automorphisms: u64 = self.automorphisms.iter().map(Automorphism::bytes).sum();
        self.images.bytes() + automorphisms
    }
}

/// Inverts `sources`: returns, for each mark, the marks that have it as their source.
fn invert_mark_sources(sources: &[usize]) -> Vec<Vec<usize>> {
    let mut targets = vec![Vec::new(); sources.len()];
    sources.iter().enumerate().for_each(|(mark, source)| targets[*source].push(mark));
    targets
}
