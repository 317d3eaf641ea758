//! The visited states, stored in full.
//!
//! A state is a row of component numbers, each of which takes four bytes. For systems of up to four
//! nodes this is less than a reliable fingerprint would take, and for others little more. So states
//! are stored and compared in full, verdicts do not depend on the absence of hash collisions, and
//! states that wait to be explored take no additional memory.
//!
//! The table has [`SHARDS`] parts, selected by the hashes of the states, so that several threads
//! can add states at the same time. Each shard receives its states in the same order for any number
//! of threads, so the result is the same.

use crate::space::hash_index::{self, HashIndex, hash};
use crate::space::state_table::StateTable;

#[cfg(test)]
mod tests;

/// The number of shards. The order in which states are explored depends on it.
pub(crate) const SHARDS: usize = 64;

/// The number of bits of a state's number that select its shard.
const SHARD_BITS: u32 = SHARDS.ilog2();

/// In how many parts states are counted.
const COUNTED_PARTS: usize = 8;

/// The number of a state.
pub(crate) type StateId = u32;

/// The maximum number of states.
pub(crate) const CAPACITY: u64 = hash_index::CAPACITY as u64 * SHARDS as u64 / 8 * 7;

/// One part of the visited states.
pub(crate) struct Shard {
    width: usize,
    rows: Vec<u32>,
    /// For each state, the state from which it was first reached.
    parents: Vec<StateId>,
    slots: HashIndex,
    /// The marks of each state, `words` words each.
    words: usize,
    marks: Vec<u64>,
    /// Whether each state waits to be explored; empty if there are no marks.
    waits: Vec<bool>,
    /// States with marks that were added after they were explored.
    again: Vec<u32>,
    /// The number of states when the search reached the current depth.
    level: u32,
    /// States at the current depth that wait to be explored, with marks that only longer paths set.
    /// These marks are added at the next depth; otherwise the first violation found would not be
    /// the nearest.
    late: (Vec<u32>, Vec<u64>),
    /// Whether only some choices of each state were taken; empty if all choices were taken
    /// everywhere.
    reduced: Vec<bool>,
}

/// A state that was reached, with its predecessor and the marks of the path.
#[derive(Clone, Copy)]
pub(crate) struct Reached<'a> {
    pub(crate) row: &'a [u32],
    pub(crate) hash: u64,
    pub(crate) from: StateId,
    pub(crate) marks: &'a [u64],
}

/// Reserves room for `more` elements, but grows by a quarter rather than doubling.
fn reserve<T>(all: &mut Vec<T>, more: usize) {
    if all.len() + more > all.capacity() {
        all.reserve_exact(more.max(all.len() / 4));
    }
}

impl Shard {
    fn new(width: usize, words: usize) -> Self {
        Self {
            width,
            rows: Vec::new(),
            parents: Vec::new(),
            slots: HashIndex::new(),
            words,
            marks: Vec::new(),
            waits: Vec::new(),
            again: Vec::new(),
            level: 0,
            late: (Vec::new(), Vec::new()),
            reduced: Vec::new(),
        }
    }

    fn row(&self, number: u32) -> &[u32] {
        row(&self.rows, self.width, number)
    }

    fn find(&self, hash: u64, row: &[u32]) -> Option<u32> {
        assert_eq!(row.len(), self.width, "all states have as many places");
        // Compares without early exit: rows are short, and here they are nearly always equal.
        let differs = |(own, other): (&u32, &u32)| own ^ other;
        let is_it =
            |number| self.row(number).iter().zip(row).map(differs).fold(0, |a, b| a | b) == 0;
        self.slots.find(hash, is_it)
    }

    /// Reads what adding a state will read, to prefetch it into the processor's cache.
    pub(crate) fn touch(&self, hash: u64) -> u32 {
        let number = self.slots.touch(hash) & hash_index::CAPACITY;
        // A free slot names no row, and then there is nothing to prefetch.
        self.rows.get(number as usize * self.width).copied().unwrap_or(0)
    }

    /// Adds a state, or adds marks to it if it was visited. Returns whether it is new.
    pub(crate) fn add(&mut self, reached: Reached<'_>) -> bool {
        let Reached { row, hash, from, marks } = reached;
        if let Some(number) = self.find(hash, row) {
            if self.words > 0 {
                self.mark(number, marks);
            }
            return false;
        }
        let number = self.parents.len() as u32;
        reserve(&mut self.rows, self.width);
        self.rows.extend_from_slice(row);
        reserve(&mut self.parents, 1);
        self.parents.push(from);
        if self.words > 0 {
            reserve(&mut self.marks, self.words);
            self.marks.extend_from_slice(marks);
            self.waits.push(true);
        }
        let rows = &self.rows;
        let width = self.width;
        self.slots.insert(hash, number, |number| hash_index::hash(self::row(rows, width, number)));
        true
    }

    /// Adds marks to a state. New marks may require that it is explored again.
    fn mark(&mut self, number: u32, marks: &[u64]) {
        let start = number as usize * self.words;
        let own = &mut self.marks[start..start + self.words];
        assert_eq!(marks.len(), own.len(), "all states have as many marks");
        let new = |(own, new): (&u64, &u64)| new & !own != 0;
        if !own.iter().zip(marks).any(new) {
            return;
        }
        let waits = &mut self.waits[number as usize];
        if *waits && number < self.level {
            self.late.0.push(number);
            self.late.1.extend_from_slice(marks);
            return;
        }
        if !std::mem::replace(waits, true) {
            self.again.push(number);
        }
        own.iter_mut().zip(marks).for_each(|(own, new)| *own |= new);
    }

    /// Moves on to the next depth. Returns the states that have to be explored again there.
    fn deepen(&mut self) -> Vec<u32> {
        self.level = 0;
        let (states, marks) = std::mem::take(&mut self.late);
        for (number, marks) in states.iter().zip(marks.chunks(self.words.max(1))) {
            self.mark(*number, marks);
        }
        self.level = self.parents.len() as u32;
        std::mem::take(&mut self.again)
    }

    /// The memory in use. Reserved memory that was never written to does not count.
    fn bytes(&self) -> u64 {
        let numbers = self.rows.len() + self.parents.len() + self.again.len();
        let marks = (self.marks.len() + self.late.1.len()) * size_of::<u64>();
        let marks = marks + self.waits.len() + self.reduced.len();
        (numbers * size_of::<u32>() + marks) as u64 + self.slots.bytes()
    }
}

fn row(rows: &[u32], width: usize, number: u32) -> &[u32] {
    let start = number as usize * width;
    &rows[start..start + width]
}

/// The shard of a state.
pub(crate) fn shard_of(hash: u64) -> usize {
    hash as usize % SHARDS
}

/// The states visited.
pub(crate) struct Visited {
    width: usize,
    words: usize,
    pub(crate) shards: Vec<Shard>,
}

impl Visited {
    /// Creates an empty table for rows of `width` numbers, each with `words` words of marks.
    pub(crate) fn new(width: usize, words: usize) -> Self {
        Self { width, words, shards: (0..SHARDS).map(|_| Shard::new(width, words)).collect() }
    }

    /// The number of states.
    pub(crate) fn len(&self) -> u64 {
        self.shards.iter().map(|shard| shard.parents.len() as u64).sum()
    }

    /// The number of states that differ in the first `width` numbers of their rows.
    pub(crate) fn distinct(&self, width: usize) -> u64 {
        let rows = || self.shards.iter().flat_map(|shard| shard.rows.chunks_exact(self.width));
        let count = |part| {
            let mut found = StateTable::new(width);
            let is_in = |row: &&[u32]| shard_of(hash(row)) % COUNTED_PARTS == part;
            for row in rows().map(|row| &row[..width]).filter(is_in) {
                found.number(row);
            }
            found.len()
        };
        // One part after the other: all at once would take as much memory as the search.
        (0..COUNTED_PARTS).map(count).sum()
    }

    /// The length of a row, and the number of words of its marks.
    pub(crate) fn size(&self) -> (usize, usize) {
        (self.width, self.words)
    }

    /// The number of states in each shard.
    pub(crate) fn sizes(&self) -> [u32; SHARDS] {
        let mut sizes = [0; SHARDS];
        let all = sizes.iter_mut().zip(&self.shards);
        all.for_each(|(size, shard)| *size = shard.parents.len() as u32);
        sizes
    }

    /// The state with that row, if it was visited.
    pub(crate) fn find(&self, row: &[u32]) -> Option<StateId> {
        let hash = hash(row);
        let number = self.shards[shard_of(hash)].find(hash, row)?;
        Some(id(shard_of(hash), number))
    }

    /// Adds a state. Returns whether it is new.
    pub(crate) fn add(&mut self, reached: Reached<'_>) -> bool {
        self.shards[shard_of(reached.hash)].add(reached)
    }

    /// The row of a state.
    pub(crate) fn row(&self, id: StateId) -> &[u32] {
        let (shard, number) = place(id);
        self.shards[shard].row(number)
    }

    /// The state from which a state was first reached; the initial state is its own parent.
    pub(crate) fn parent(&self, id: StateId) -> StateId {
        let (shard, number) = place(id);
        self.shards[shard].parents[number as usize]
    }

    /// The marks of a state.
    pub(crate) fn marks(&self, id: StateId) -> &[u64] {
        let (shard, number) = place(id);
        let start = number as usize * self.words;
        &self.shards[shard].marks[start..start + self.words]
    }

    /// Marks states as explored with their current marks.
    pub(crate) fn begin(&mut self, states: &[StateId]) {
        for (shard, number) in states.iter().map(|id| place(*id)).filter(|_| self.words > 0) {
            self.shards[shard].waits[number as usize] = false;
        }
    }

    /// Records that only some choices of a state are taken.
    pub(crate) fn reduce(&mut self, id: StateId) {
        let (shard, number) = place(id);
        let shard = &mut self.shards[shard];
        if shard.reduced.len() < shard.parents.len() {
            shard.reduced.resize(shard.parents.len(), false);
        }
        shard.reduced[number as usize] = true;
    }

    /// Whether only some choices of a state were taken.
    pub(crate) fn is_reduced(&self, id: StateId) -> bool {
        let (shard, number) = place(id);
        // The vector ends with the states that existed when the last reduced state was recorded.
        self.shards[shard].reduced.get(number as usize).is_some_and(|reduced| *reduced)
    }

    /// Moves on to the next depth. Returns the states that have to be explored again there.
    pub(crate) fn deepen(&mut self) -> Vec<StateId> {
        let all = self.shards.iter_mut().enumerate();
        let again = |(shard, own): (usize, &mut Shard)| {
            own.deepen().into_iter().map(move |number| id(shard, number))
        };
        all.flat_map(again).collect()
    }

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        self.shards.iter().map(Shard::bytes).sum()
    }

    /// The memory that the table may take after `more` states are added, in bytes.
    pub(crate) fn bytes_with(&self, more: u64) -> u64 {
        let state = (self.width + 1) * size_of::<u32>() + self.words * size_of::<u64>() + 1;
        let slots: u64 = self.shards.iter().map(|shard| shard.slots.bytes_grown()).sum();
        self.bytes() + slots + more * state as u64
    }
}

/// The number of a state, from its shard and its number there.
pub(crate) fn id(shard: usize, number: u32) -> StateId {
    number << SHARD_BITS | shard as u32
}

/// The shard of a state, and its number there.
pub(crate) fn place(id: StateId) -> (usize, u32) {
    ((id as usize) % SHARDS, id >> SHARD_BITS)
}
