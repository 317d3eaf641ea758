//! Partial bijections between IDs.

use std::collections::BTreeSet;
use std::marker::PhantomData;

use crate::ids::{Id, LabelId};

/// Marks an ID that has no partner.
const NONE: u32 = u32::MAX;

/// A one-to-one relation between ids of one type.
#[derive(Clone)]
pub(crate) struct Bijection<I> {
    there: Vec<u32>,
    back: Vec<u32>,
    ids: PhantomData<I>,
}

impl<I: Id> Bijection<I> {
    /// Creates an empty bijection.
    pub(crate) fn new() -> Self {
        Self { there: Vec::new(), back: Vec::new(), ids: PhantomData }
    }

    /// Adds a pair. Returns false if either element already has another partner.
    pub(crate) fn insert_pair(&mut self, one: I, other: I) -> bool {
        let one = one.number();
        let other = other.number();
        try_set_partner(&mut self.there, one, other) && try_set_partner(&mut self.back, other, one)
    }

    /// Returns the ID that `one` is mapped to, if any.
    pub(crate) fn get(&self, one: I) -> Option<I> {
        let other = self.there.get(one.number() as usize).filter(|other| **other != NONE);
        other.map(|other| I::new(*other))
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        ((self.there.capacity() + self.back.capacity()) * size_of::<u32>()) as u64
    }
}

/// Stores `number` at index `at`, growing `all` if necessary. Returns false, and stores nothing, if
/// the slot already holds a different number.
fn try_set_partner(all: &mut Vec<u32>, at: u32, number: u32) -> bool {
    let at = at as usize;
    if all.len() <= at {
        all.resize(at + 1, NONE);
    }
    let is_free = all[at] == NONE || all[at] == number;
    if is_free {
        all[at] = number;
    }
    is_free
}

/// Pairs the labels of each step with the labels of the step that a symmetry maps it to.
pub type LabelImages = BTreeSet<(Vec<LabelId>, Vec<LabelId>)>;
