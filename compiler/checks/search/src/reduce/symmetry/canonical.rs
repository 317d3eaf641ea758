//! Canonical states: tables of the images of components under all automorphisms.
//!
//! A search replaces each state by the least of its images, and there may be many automorphisms.
//! Only some of them compute images directly. Each of the others composes two earlier
//! automorphisms. The comparison goes column by column, and keeps only the automorphisms that give
//! the least component. For the first column, where all automorphisms take part, a table stores the
//! result for each component.

use std::collections::BTreeMap;
use std::hint::select_unpredictable;

use evc_runtime::Process;

use crate::ids::{ColumnId, ComponentId, Id as _, IdVec, component_at};
use crate::reduce::symmetry::automorphism::Automorphism;
use crate::reduce::symmetry::pace::{Learned, Pace};
use crate::space::collapse::CollapsedStates;
use crate::space::steps::TransitionCache;
use crate::threads::map_chunks;

/// The maximum number of components whose images are computed together.
const BULK_MAX: usize = 1 << 12;

/// The number of images that a thread takes at a time.
const CHUNK: usize = 128;

/// The images of all components that a search has found.
#[derive(Default)]
pub(crate) struct Images {
    /// The number of automorphisms.
    count: usize,
    /// For each automorphism, two earlier automorphisms that compose to it, if there are any.
    parts: Vec<Option<[usize; 2]>>,
    /// For each automorphism and each column, the column that the automorphism maps to it.
    sources: Vec<IdVec<ColumnId, ColumnId>>,
    /// The columns in the order in which they are compared. Columns that automorphisms move come
    /// first.
    order: Vec<ColumnId>,
    /// For each column, the images of each of its components under all automorphisms.
    components: IdVec<ColumnId, Vec<ComponentId>>,
    /// For each component, its least image in the first column of `order`, and the index in `sets`
    /// of the automorphisms that produce that image. The set is empty if the component has no image
    /// in that column.
    least: IdVec<ColumnId, IdVec<ComponentId, (ComponentId, u32)>>,
    sets: Vec<Set>,
    numbers: BTreeMap<Set, u32>,
}

/// A set of automorphisms, as bits: automorphism `m` has bit `m + 1`.
type Set = u128;

/// The set that has only the identity.
const IDENTITY: Set = 1;

/// Returns the index of the first automorphism in the non-empty `set`, or `None` if that is the
/// identity.
fn first_automorphism(set: Set) -> Option<usize> {
    (set.trailing_zeros() as usize).checked_sub(1)
}

/// The running minimum of some images, with the automorphisms that produce it.
struct Least {
    image: ComponentId,
    set: Set,
}

impl Least {
    /// The initial value, before any image has been compared.
    const NONE: Self = Self { image: ComponentId::NONE, set: 0 };

    /// Updates the minimum with `image`, which the automorphisms in `set` produce. The code has no
    /// branches, because the processor cannot predict the comparisons.
    #[inline(always)]
    fn update_minimum(&mut self, image: ComponentId, set: Set) {
        self.set = select_unpredictable(self.image <= image, self.set, 0)
            | select_unpredictable(image <= self.image, set, 0);
        self.image = self.image.min(image);
    }
}

impl Images {
    /// Creates empty image tables for the first `columns` columns of a row.
    pub(crate) fn new(automorphisms: &[Automorphism], columns: usize) -> Self {
        let columns = || (0..columns as u32).map(ColumnId::new);
        let source = |automorphism: &Automorphism, image| {
            let source = columns().find(|column| automorphism.column_image(*column) == image);
            source.expect("each column is the image of one")
        };
        let sources = |automorphism| columns().map(|image| source(automorphism, image)).collect();
        let stays = |column: &ColumnId| {
            automorphisms.iter().all(|automorphism| automorphism.column_image(*column) == *column)
        };
        let (last, mut order): (Vec<_>, Vec<_>) = columns().partition(stays);
        order.extend(last);
        Self {
            count: automorphisms.len(),
            parts: find_decompositions(automorphisms),
            sources: automorphisms.iter().map(sources).collect(),
            order,
            components: columns().map(|_| Vec::new()).collect(),
            least: columns().map(|_| IdVec::default()).collect(),
            sets: Vec::new(),
            numbers: BTreeMap::new(),
        }
    }

    /// Computes the images of all new components under `automorphisms`, or until the next pause is
    /// due.
    pub(crate) fn compute_new_images<P: Process>(
        &mut self,
        automorphisms: &[Automorphism],
        cache: &mut TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
        pace: &mut Pace,
    ) -> Learned {
        let is_known =
            |(column, least): (_, &IdVec<_, _>)| least.len() == collapsed.component_count(column);
        if self.count == 0 || self.least.entries().all(is_known) {
            return Learned::All;
        }
        let whole: Vec<usize> =
            (0..self.count).filter(|automorphism| self.parts[*automorphism].is_none()).collect();
        let mut is_done = false;
        while !is_done {
            is_done = true;
            for column in self.components.ids() {
                let images = &mut self.components[column];
                // The image of a component may itself be a new component.
                while images.len() / self.count < collapsed.component_count(column) {
                    if pace.take_pause() {
                        return Learned::Part;
                    }
                    let new = images.len() / self.count..collapsed.component_count(column);
                    let new = new.take(BULK_MAX).map(|number| ComponentId::new(number as u32));
                    let pairs = |component| whole.iter().map(move |at| (component, *at));
                    let pairs: Vec<_> = new.clone().flat_map(pairs).collect();
                    let Some(found) =
                        compute_component_images(&pairs, column, automorphisms, cache, collapsed)
                    else {
                        return Learned::Refuted;
                    };
                    pace.record_images(new.len() * self.count);
                    // Each placeholder is replaced, here or by `fill_composed_images`.
                    images.resize(images.len() + new.len() * self.count, ComponentId::NONE);
                    for ((component, at), image) in pairs.into_iter().zip(found) {
                        images[component.index() * self.count + at] = match image {
                            Image::Known(number) => number,
                            Image::New(row) => collapsed.intern_component(
                                cache,
                                automorphisms[at].column_image(column),
                                &row,
                            ),
                        };
                    }
                    is_done = false;
                }
            }
        }
        self.fill_composed_images(automorphisms);
        self.record_least_images();
        Learned::All
    }

    /// Fills in the images of new components under the automorphisms that are compositions of two
    /// earlier ones.
    fn fill_composed_images(&mut self, automorphisms: &[Automorphism]) {
        for (at, parts) in self.parts.iter().enumerate() {
            let Some([first, second]) = *parts else { continue };
            for column in self.components.ids() {
                let between = automorphisms[first].column_image(column);
                let known = self.least[column].len();
                let all = self.components[column].len() / self.count;
                for component in known..all {
                    let image =
                        self.component_image(column, ComponentId::new(component as u32), first);
                    let image = self.component_image(between, image, second);
                    self.components[column][component * self.count + at] = image;
                }
            }
        }
    }

    /// Records, for each new component, its least image in the column that is compared first.
    fn record_least_images(&mut self) {
        let first = self.order[0];
        for column in self.components.ids() {
            for component in self.least[column].len()..self.components[column].len() / self.count {
                let component = ComponentId::new(component as u32);
                let mut least = Least::NONE;
                if column == first {
                    least.update_minimum(component, IDENTITY);
                }
                for at in (0..self.count).filter(|at| self.sources[*at][first] == column) {
                    least.update_minimum(self.component_image(column, component, at), 2 << at);
                }
                let number = *self.numbers.entry(least.set).or_insert_with(|| {
                    self.sets.push(least.set);
                    self.sets.len() as u32 - 1
                });
                self.least[column].push((least.image, number));
            }
        }
    }

    /// The image of a component under an automorphism.
    fn component_image(
        &self,
        column: ColumnId,
        component: ComponentId,
        automorphism: usize,
    ) -> ComponentId {
        self.components[column][component.index() * self.count + automorphism]
    }

    /// Returns the component that the image of the state `row` under `automorphism` has in
    /// `column`.
    pub(crate) fn image_at_column(
        &self,
        row: &[u32],
        automorphism: usize,
        column: ColumnId,
    ) -> ComponentId {
        let source = self.sources[automorphism][column];
        self.component_image(source, component_at(row, source), automorphism)
    }

    /// The number of distinct images of a state, including the state.
    pub(crate) fn orbit_size(&self, row: &[u32]) -> usize {
        let keeps_state = |automorphism: &usize| {
            let mut columns = self.components.ids();
            columns.all(|it| self.image_at_column(row, *automorphism, it) == component_at(row, it))
        };
        (self.count + 1) / (1 + (0..self.count).filter(keeps_state).count())
    }

    /// Replaces the state `row` by the least of its images. Returns the index of the automorphism
    /// that produces this image, or `None` for the identity.
    pub(crate) fn canonicalize(&self, row: &mut [u32], buffer: &mut Vec<u32>) -> Option<usize> {
        if self.count == 0 {
            return None;
        }
        let (_, others) = self.order.split_first()?;
        let mut least = Least::NONE;
        for (column, components) in self.least.entries() {
            let (image, set) = components[component_at(row, column)];
            least.update_minimum(image, self.sets[set as usize]);
        }
        for column in others {
            if least.set.is_power_of_two() {
                break;
            }
            let mut left = std::mem::replace(&mut least, Least::NONE).set;
            while left != 0 {
                let bit = left & left.wrapping_neg();
                let image = |automorphism| self.image_at_column(row, automorphism, *column);
                least.update_minimum(
                    first_automorphism(bit).map_or(component_at(row, *column), image),
                    bit,
                );
                left ^= bit;
            }
        }
        let automorphism = first_automorphism(least.set)?;
        buffer.clear();
        buffer.extend(
            self.components
                .ids()
                .map(|column| self.image_at_column(row, automorphism, column).number()),
        );
        row.iter_mut().zip(buffer).for_each(|(cell, image)| *cell = *image);
        Some(automorphism)
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let images: usize = self.components.iter().map(Vec::capacity).sum();
        let least: usize = self.least.iter().map(IdVec::capacity).sum();
        ((images + 2 * least) * size_of::<u32>()) as u64
    }
}

/// The image of a component: its ID if it is already interned, or else its contents.
enum Image {
    Known(ComponentId),
    New(Vec<u32>),
}

/// Computes an image for each `(component, automorphism index)` in `pairs`, whose components belong
/// to `column`. Returns `None` if any image does not exist. For the column of a node, the work is
/// spread over all threads.
fn compute_component_images<P: Process>(
    pairs: &[(ComponentId, usize)],
    column: ColumnId,
    automorphisms: &[Automorphism],
    cache: &mut TransitionCache<'_, P>,
    collapsed: &CollapsedStates,
) -> Option<Vec<Image>> {
    let contents = |component| collapsed.contents(column, component);
    let Some(node) = automorphisms[0].node_of_column(column) else {
        let image = |&(component, at): &(_, usize)| {
            automorphisms[at].environment_image(contents(component), cache).map(Image::New)
        };
        return pairs.iter().map(image).collect();
    };
    let choices = cache.choices_view();
    let image = |&(component, at): &(_, usize)| {
        let row = automorphisms[at].component_image(node, contents(component), &choices)?;
        let known = collapsed.find_component(automorphisms[at].column_image(column), &row);
        Some(known.map_or(Image::New(row), Image::Known))
    };
    let images = |chunk: &[_]| Vec::from_iter(chunk.iter().map(image));
    map_chunks(cache.threads(), pairs, CHUNK, images).into_iter().flatten().collect()
}

/// Returns, for each automorphism, the indices of two earlier automorphisms that compose to it, if
/// there are any.
fn find_decompositions(automorphisms: &[Automorphism]) -> Vec<Option<[usize; 2]>> {
    let mut before = BTreeMap::new();
    let mut parts = Vec::new();
    for (at, automorphism) in automorphisms.iter().enumerate() {
        let second = |first: &usize| {
            let second = before.get(&automorphism.compose_with_inverse(&automorphisms[*first]))?;
            Some([*first, *second])
        };
        parts.push((0..at).find_map(|first| second(&first)));
        before.insert(automorphism.initial_images().clone(), at);
    }
    parts
}
