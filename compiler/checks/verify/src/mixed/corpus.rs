//! The corpus: for each feature that runs have had, a prefix of a run that leads to it.
//!
//! A deep mistake needs several unlikely steps. Independent runs have to draw all of them at once.
//! A run that resumes a prefix with a rare feature needs only the next one, as in Go-Explore
//! (A. Ecoffet et al., 2021).

use std::sync::Arc;

use evc_runtime::rng::Rng;
use foldhash::fast::FixedState;
use indexmap::{IndexMap, IndexSet};

use super::features::{Feature, Prefix};
use super::policy::Mode;
use super::runner::Operation;

#[cfg(test)]
mod tests;

/// The greatest number of features, and the greatest length of a prefix. They limit the memory.
const FEATURES_MAX: usize = 1 << 17;
const LENGTH_MAX: u32 = 600;

/// The memory of a feature in its table: the entry, the key, its hash and its index, and as much
/// again for the room into which the table grows.
const FEATURE_BYTES: usize = 2 * (size_of::<Entry>() + 3 * size_of::<u64>());

/// The prefix for a feature.
#[derive(Clone)]
struct Entry {
    /// A run, which begins with the prefix.
    run: Arc<[Operation]>,
    prefix: Prefix,
    /// The number of steps with the feature, plus that of the runs that have resumed the prefix.
    visits: u64,
}

/// The prefixes of some runs. Patient runs resume only each other, because the prefixes of other
/// runs leave them few timers and requests.
#[derive(Clone, Default)]
pub(super) struct Corpus {
    usual: Prefixes,
    patient: Prefixes,
}

impl Corpus {
    /// The number of features.
    pub(super) fn len(&self) -> usize {
        self.usual.entries.len() + self.patient.entries.len()
    }

    /// The memory of a clone, which shares the runs.
    pub(super) fn bytes_of_clone(&self) -> usize {
        self.len() * FEATURE_BYTES
    }

    /// The prefixes that runs of a mode add to, and resume.
    pub(super) fn prefixes(&mut self, mode: Mode) -> &mut Prefixes {
        match mode {
            Mode::Usual | Mode::Calm => &mut self.usual,
            Mode::Patient => &mut self.patient,
        }
    }

    /// Adds the visits that `later` has had since it was a clone of `base`.
    pub(super) fn merge(&mut self, later: &Self, base: &Self) {
        self.usual.merge(&later.usual, &base.usual);
        self.patient.merge(&later.patient, &base.patient);
    }

    /// Forgets the latest features, until the others fit into some memory with their runs.
    pub(super) fn shrink_to(&mut self, bytes_max: usize) {
        let patient_bytes = self.patient.shrink_to(bytes_max / 2);
        self.usual.shrink_to(bytes_max - patient_bytes);
    }
}

/// The prefixes of the runs of one kind, by their features.
#[derive(Clone, Default)]
pub(super) struct Prefixes {
    entries: IndexMap<Feature, Entry, FixedState>,
}

impl Prefixes {
    /// Adds the features of a run, each with its prefix.
    pub(super) fn add(&mut self, run: &[Operation], features: &[(Feature, Prefix)]) {
        let run: Arc<[Operation]> = run[..run.len().min(LENGTH_MAX as usize)].into();
        for &(feature, prefix) in features.iter().filter(|(_, prefix)| prefix.length <= LENGTH_MAX)
        {
            self.visit(feature, &run, prefix, 1);
        }
    }

    fn merge(&mut self, later: &Self, base: &Self) {
        let known = base.entries.values().map(|entry| entry.visits).chain(std::iter::repeat(0));
        for ((feature, entry), known) in later.entries.iter().zip(known) {
            if entry.visits > known {
                self.visit(*feature, &entry.run, entry.prefix, entry.visits - known);
            }
        }
    }

    /// Keeps the first features that fit into some memory, and returns the memory that they take.
    fn shrink_to(&mut self, bytes_max: usize) -> usize {
        let mut runs = IndexSet::with_hasher(FixedState::default());
        let mut bytes = 0;
        for (index, Entry { run, .. }) in self.entries.values().enumerate() {
            let run_bytes = if runs.insert(run.as_ptr()) { size_of_val(&**run) } else { 0 };
            if bytes + FEATURE_BYTES + run_bytes > bytes_max {
                self.entries.truncate(index);
                break;
            }
            bytes += FEATURE_BYTES + run_bytes;
        }
        bytes
    }

    /// A cheap prefix with a rare feature, by tournament selection; `None` if there is none.
    pub(super) fn choose(&mut self, rng: &mut Rng) -> Option<&[Operation]> {
        let count = self.entries.len() as u64;
        let candidates = (0..count.min(1 << rng.within(1, 7))).map(|_| rng.below(count) as usize);
        let cost = |entry: &Entry| entry.visits * u64::from(entry.prefix.cost);
        let rarest = candidates.min_by_key(|index| cost(&self.entries[*index]))?;
        let entry = &mut self.entries[rarest];
        entry.visits += 1;
        Some(&entry.run[..entry.prefix.length as usize])
    }

    /// Counts the visits of a feature, and keeps the better prefix.
    fn visit(&mut self, feature: Feature, run: &Arc<[Operation]>, prefix: Prefix, visits: u64) {
        let has_room = self.entries.len() < FEATURES_MAX;
        let entry = |visits| Entry { run: Arc::clone(run), prefix, visits };
        match self.entries.get_mut(&feature) {
            Some(known) if prefix < known.prefix => *known = entry(known.visits + visits),
            Some(known) => known.visits += visits,
            None => self.entries.extend(has_room.then(|| (feature, entry(visits)))),
        }
    }
}
