//! The corpus: for each feature that runs have had, a prefix of a run that leads to it.
//!
//! A deep mistake needs several unlikely steps. Independent runs have to draw all of them at once.
//! A run that resumes a prefix with a rare feature needs only the next one, as in Go-Explore
//! (A. Ecoffet et al., 2021).

use std::sync::Arc;

use evc_runtime::rng::Rng;
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::features::Feature;
use super::runner::Operation;

/// The greatest number of features, and the greatest length of a prefix. They limit the memory.
const FEATURES_MAX: usize = 1 << 17;
const LENGTH_MAX: u32 = 600;

/// The prefix for a feature.
#[derive(Clone)]
struct Entry {
    /// A run, of which the prefix has `length` operations.
    run: Arc<[Operation]>,
    length: u32,
    /// The number of steps with the feature, plus that of the runs that have resumed the prefix.
    visits: u64,
}

/// The prefixes of some runs, by their features.
#[derive(Clone, Default)]
pub(super) struct Corpus {
    entries: IndexMap<Feature, Entry, FixedState>,
}

impl Corpus {
    /// The number of features.
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    /// Adds the features of a run, each with the length of its prefix.
    pub(super) fn add(&mut self, run: &[Operation], features: &[(Feature, u32)]) {
        let run: Arc<[Operation]> = run[..run.len().min(LENGTH_MAX as usize)].into();
        for &(feature, length) in features.iter().filter(|(_, length)| *length <= LENGTH_MAX) {
            self.visit(feature, &run, length, 1);
        }
    }

    /// Adds the visits that `later` has had since it was a clone of `base`.
    pub(super) fn merge(&mut self, later: &Self, base: &Self) {
        let known = base.entries.values().map(|entry| entry.visits).chain(std::iter::repeat(0));
        for ((feature, entry), known) in later.entries.iter().zip(known) {
            if entry.visits > known {
                self.visit(*feature, &entry.run, entry.length, entry.visits - known);
            }
        }
    }

    /// A short prefix with a rare feature, by tournament selection; `None` if there is none.
    pub(super) fn choose(&mut self, rng: &mut Rng) -> Option<&[Operation]> {
        let count = self.entries.len() as u64;
        let candidates = (0..count.min(1 << rng.within(1, 7))).map(|_| rng.below(count) as usize);
        let cost = |entry: &Entry| entry.visits * u64::from(entry.length);
        let rarest = candidates.min_by_key(|index| cost(&self.entries[*index]))?;
        let entry = &mut self.entries[rarest];
        entry.visits += 1;
        Some(&entry.run[..entry.length as usize])
    }

    /// Counts the visits of a feature, and keeps the shorter prefix: it is replayed sooner, and
    /// leaves more requests and failures for later.
    fn visit(&mut self, feature: Feature, run: &Arc<[Operation]>, length: u32, visits: u64) {
        let has_room = self.entries.len() < FEATURES_MAX;
        let entry = |visits| Entry { run: Arc::clone(run), length, visits };
        match self.entries.get_mut(&feature) {
            Some(known) if length < known.length => *known = entry(known.visits + visits),
            Some(known) => known.visits += visits,
            None => self.entries.extend(has_room.then(|| (feature, entry(visits)))),
        }
    }
}
