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
use crate::observer::{Monitor, Observer, put};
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
    /// The further automorphisms of the largest group, whose images cost too much at present.
    pub(super) spare: Vec<Automorphism>,
    pub(crate) pace: Pace,
    /// The images of components.
    pub(crate) images: Images,
    /// For each automorphism, the marks to which it maps each mark.
    marks: Vec<Vec<Vec<usize>>>,
    /// The number of process steps that all automorphisms have mapped.
    followed: usize,
    /// The number of changes of the monitor, and of mapped labels, when the images of marks were
    /// last computed.
    judged: Option<(usize, usize)>,
    /// The automorphisms that were removed, and why.
    rejected: Vec<(Automorphism, Rejection)>,
}

impl Orbits {
    /// Prepares the automorphisms for another search. They also map the component of the
    /// environment, if that has a timing.
    pub(crate) fn begin<P: Process>(
        &mut self,
        initial: &PackedState,
        cache: &TransitionCache<'_, P>,
    ) {
        // If a limit has interrupted a test, the automorphisms that are left need not be a group.
        self.automorphisms.extend(self.rejected.drain(..).map(|(automorphism, _)| automorphism));
        self.automorphisms.sort_by(|one, other| one.first().cmp(other.first()));
        self.pace = Pace::default();
        let maps_environment = cache.has_deadlines();
        self.automorphisms.iter_mut().for_each(|automorphism| automorphism.begin(initial));
        self.images =
            Images::new(&self.automorphisms, initial.nodes.len() + usize::from(maps_environment));
        (self.followed, self.judged) = (0, None);
    }

    /// Extends the automorphisms to everything that was computed, up to the next pause. Removes
    /// those that do not map runs to runs or violations to violations.
    pub(crate) fn learn<P: Process>(
        &mut self,
        cache: &mut TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
        observer: &mut dyn Observer<P>,
    ) -> Learned {
        if !self.follow(usize::MAX, cache, observer) {
            return Learned::Part;
        }
        if self.rejected.is_empty() {
            self.judge(observer.rules());
        }
        if !self.rejected.is_empty() {
            return Learned::Refuted;
        }
        let learned = self.images.learn(&self.automorphisms, cache, collapsed, &mut self.pace);
        if learned == Learned::Refuted {
            self.keep(|_| Err(Rejection::Message));
        }
        learned
    }

    /// Forgets the images of all components, because the components get new numbers.
    pub(crate) fn forget_components<P: Process>(&mut self, cache: &TransitionCache<'_, P>) {
        let columns = cache.nodes() + usize::from(cache.has_deadlines());
        self.images = Images::new(&self.automorphisms, columns);
    }

    /// Lets all automorphisms map the first `steps` process steps, and removes those that fail.
    /// Returns false at a pause.
    pub(super) fn follow<P: Process>(
        &mut self,
        steps: usize,
        cache: &mut TransitionCache<'_, P>,
        observer: &mut dyn Observer<P>,
    ) -> bool {
        if self.followed == 0 {
            self.keep(|automorphism| automorphism.offer(cache));
        }
        // Following a step can compute others.
        while self.followed < steps.min(cache.step_count()) {
            if self.pace.take_pause() {
                return false;
            }
            let step = OutcomeId::new(self.followed as u32);
            self.pace.count(self.automorphisms.len());
            self.keep(|automorphism| automorphism.follow(step, cache, observer));
            self.followed += 1;
        }
        true
    }

    /// Adds the images of the missing steps among some jobs, which [`Self::follow`] will need.
    pub(crate) fn add_images<P: Process>(
        &self,
        jobs: &mut Vec<Job>,
        cache: &TransitionCache<'_, P>,
    ) {
        jobs.retain(|job| cache.lacks(*job));
        jobs.sort_unstable();
        jobs.dedup();
        for job in jobs.clone() {
            jobs.extend(self.automorphisms.iter().filter_map(|it| it.job(job, cache)));
        }
    }

    /// Whether automorphisms were removed and not yet taken.
    pub(super) fn has_rejected(&self) -> bool {
        !self.rejected.is_empty()
    }

    /// Takes the automorphisms that were removed.
    pub(crate) fn rejected(&mut self) -> Vec<(Automorphism, Rejection)> {
        std::mem::take(&mut self.rejected)
    }

    /// The size of the group in use, with the identity.
    pub(super) fn order(&self) -> usize {
        self.automorphisms.len() + 1
    }

    /// The sizes of the groups that can be used: one for each extent.
    pub(super) fn orders(&self) -> Vec<usize> {
        let all = || self.automorphisms.iter().chain(&self.spare);
        let extents: BTreeSet<_> = all().map(|automorphism| automorphism.extent).collect();
        let order = |extent| 1 + all().filter(|it| it.extent <= extent).count();
        extents.into_iter().map(order).collect()
    }

    /// Uses the largest group of at most that size. A search has to begin again with it.
    pub(super) fn use_group(&mut self, order_max: usize) {
        self.automorphisms.append(&mut self.spare);
        let mut extents: Vec<_> = self.automorphisms.iter().map(|it| it.extent).collect();
        extents.sort_unstable();
        // The identity takes one place.
        if let Some(excess) = extents.get(order_max - 1) {
            self.spare.extend(self.automorphisms.extract_if(.., |it| it.extent >= *excess));
        }
        self.spare.iter_mut().for_each(Automorphism::forget_images);
        self.images = Images::default();
    }

    /// Whether the automorphisms in use form a group with the identity.
    pub(super) fn are_group(&self) -> bool {
        let all: BTreeSet<_> = self.automorphisms.iter().map(Automorphism::first).collect();
        self.automorphisms.iter().all(|one| {
            let mut others = self.automorphisms.iter().filter(|it| it.first() != one.first());
            all.contains(&one.inverse()) && others.all(|other| all.contains(&one.without(other)))
        })
    }

    /// Keeps the automorphisms that pass a test.
    fn keep(&mut self, mut test: impl FnMut(&mut Automorphism) -> Result<(), Rejection>) {
        let mut reasons = Vec::new();
        let fails = |it: &mut Automorphism| test(it).map_err(|why| reasons.push(why)).is_err();
        let rejected = Vec::from_iter(self.automorphisms.extract_if(.., fails));
        self.rejected.extend(rejected.into_iter().zip(reasons));
    }

    /// Computes the images of marks again, if the monitor or the mapped labels have changed.
    fn judge(&mut self, rules: &Monitor) {
        let label_images =
            self.automorphisms.iter().map(|automorphism| automorphism.label_images().len()).sum();
        let judged = Some((rules.changes(), label_images));
        if std::mem::replace(&mut self.judged, judged) == judged {
            return;
        }
        let mut all = Vec::new();
        self.keep(|automorphism| {
            let marks = rules.mark_images(automorphism.label_images());
            marks.map(|sources| all.push(inverse(&sources))).ok_or(Rejection::Monitor)
        });
        self.marks = all;
    }

    /// Whether the image of a step is [visible](Monitor::make_visible) exactly if the step is.
    pub(crate) fn keep_visibility(&self, rules: &Monitor) -> bool {
        let mut pairs = self.automorphisms.iter().flat_map(Automorphism::label_images);
        pairs.all(|(labels, image)| rules.is_visible(labels) == rules.is_visible(image))
    }

    /// Appends the marks of a state's image, given the marks of the state.
    pub(crate) fn mark(&self, automorphism: usize, marks: &[u64], images: &mut Vec<u64>) {
        let start = images.len();
        images.resize(start + marks.len(), 0);
        // Few marks are set.
        for (at, word) in marks.iter().enumerate() {
            let mut left = *word;
            while left != 0 {
                let targets = &self.marks[automorphism][at * 64 + left.trailing_zeros() as usize];
                targets.iter().for_each(|mark| put(&mut images[start..], *mark, true));
                left &= left - 1;
            }
        }
    }

    /// The memory they take, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let automorphisms: u64 = self.automorphisms.iter().map(Automorphism::bytes).sum();
        self.images.bytes() + automorphisms
    }
}

/// For each mark, the marks that have it as their source.
fn inverse(sources: &[usize]) -> Vec<Vec<usize>> {
    let mut targets = vec![Vec::new(); sources.len()];
    sources.iter().enumerate().for_each(|(mark, source)| targets[*source].push(mark));
    targets
}
