//! The set of visited process states, as an open-addressing hash table of their indices.

use std::hash::{DefaultHasher, Hash, Hasher};

/// The value that marks a free slot.
const FREE: u32 = u32::MAX;

/// A hash index from process states to their indices. The caller stores the states themselves.
pub struct Visited {
    /// The slots, each with the index of a process or [`FREE`]. The number of slots is a power of
    /// two, or 0.
    slots: Vec<u32>,
    /// For each process, its hash.
    hashes: Vec<u64>,
    /// The number of initial processes that lookups ignore.
    hidden: usize,
}

impl Visited {
    /// Creates a set whose first `hidden` indices are reserved for processes that lookups ignore.
    pub fn hiding(hidden: usize) -> Self {
        Self { slots: Vec::new(), hashes: vec![0; hidden], hidden }
    }

    /// Looks `process` up among the `known` processes, and returns its index and whether it is new.
    /// A new process receives the next index, and the caller must then append it to `known`.
    pub fn place<P: Eq + Hash>(&mut self, process: &P, known: &[P]) -> (u32, bool) {
        if 2 * self.hashes.len() >= self.slots.len() {
            self.grow();
        }
        let mut hasher = DefaultHasher::new();
        process.hash(&mut hasher);
        let hash = hasher.finish();
        let is_same = |at: u32| {
            self.hashes.get(at as usize) == Some(&hash) && known.get(at as usize) == Some(process)
        };
        let slot = self.probe(hash, is_same);
        let index = self.hashes.len() as u32;
        let slot = self.slots.get_mut(slot).expect("a probe ends at a slot");
        if *slot != FREE {
            return (*slot, false);
        }
        *slot = index;
        self.hashes.push(hash);
        (index, true)
    }

    /// Probes from the slot of `hash`, and returns the first slot that is free or whose index
    /// satisfies `is_same`.
    fn probe(&self, hash: u64, is_same: impl Fn(u32) -> bool) -> usize {
        let mask = self.slots.len() - 1;
        let mut slot = hash as usize & mask;
        while self.slots.get(slot).is_some_and(|at| *at != FREE && !is_same(*at)) {
            slot = (slot + 1) & mask;
        }
        slot
    }

    /// Doubles the number of slots, and reinserts all indices.
    fn grow(&mut self) {
        self.slots = vec![FREE; (2 * self.slots.len()).max(64)];
        for (at, hash) in self.hashes.iter().enumerate().skip(self.hidden) {
            let slot = self.probe(*hash, |_| false);
            self.slots.get_mut(slot).into_iter().for_each(|slot| *slot = at as u32);
        }
    }
}
