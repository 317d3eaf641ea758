//! The images of lies and facts under a permutation of the honest nodes.
//!
//! No step sends a lie, so its image cannot be learned from steps. A [`Renaming`] proposes it. The
//! proposal counts if it permutes the lies and the facts, and the image of each lie needs the
//! images of its facts. The steps of a lie and of its image are then compared like all others.

use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::Loc;

use crate::lies::{Fact, Lies, Permutation, Renaming};

/// A permutation of the lies, with one of the facts.
pub(super) struct LieImages {
    /// For each lie, the index of its image.
    pub(super) lies: Vec<usize>,
    pub(super) facts: BTreeMap<Fact, Fact>,
}

/// An index of lies, by their destinations and the messages that they stand for.
pub(super) struct LieIndex<'a, M> {
    lies: &'a Lies<M>,
    renaming: &'a dyn Renaming<M>,
    indices: BTreeMap<(Loc, M), usize>,
}

impl<'a, M: Ord> LieIndex<'a, M> {
    /// The index of some lies, if they have a renaming.
    pub(super) fn new(lies: &'a Lies<M>) -> Option<Self> {
        let renaming = lies.renaming.as_deref()?;
        let key = |to: Loc, msg: &M| (to, renaming.message(msg, &Permutation::new()));
        let mut indices: BTreeMap<_, _> =
            lies.all().iter().map(|(lie, _)| key(lie.to, &lie.msg)).zip(0..).collect();
        for ((to, msg), told) in lies.alike.iter() {
            let index = indices[&key(*to, told)];
            indices.entry(key(*to, msg)).or_insert(index);
        }
        Some(Self { lies, renaming, indices })
    }

    /// The images under a permutation of all nodes, if liars can do the same after it. They have
    /// the `initial` facts from the start.
    pub(super) fn images(&self, permutation: &Permutation, initial: &[Fact]) -> Option<LieImages> {
        let facts = self.renaming.facts(permutation)?;
        let image_of = |set: &BTreeSet<Fact>| -> Option<BTreeSet<Fact>> {
            set.iter().map(|fact| facts.get(fact).copied()).collect()
        };
        for fixed in [facts.keys().copied().collect(), initial.iter().copied().collect()] {
            image_of(&fixed).filter(|image| *image == fixed)?;
        }
        let all = self.lies.all();
        let mut lies = Vec::new();
        let mut taken = BTreeSet::new();
        for (lie, needs) in all {
            let key = (permutation[&lie.to], self.renaming.message(&lie.msg, permutation));
            let index = *self.indices.get(&key)?;
            let (_, other_needs) = &all[index];
            if !taken.insert(index) || image_of(needs)? != *other_needs {
                return None;
            }
            lies.push(index);
        }
        Some(LieImages { lies, facts })
    }
}
