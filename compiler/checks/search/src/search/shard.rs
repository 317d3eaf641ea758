//! One part of the visited states: their rows, parents and marks, with a hash index.

use std::borrow::Cow;
use std::hint::black_box;
use std::io;

use crate::search::spill::{Disk, Spilled};
use crate::space::hash_index::{self, HashIndex, Vacancy, hash_row, with_width};

/// The number of states that are looked up together.
const TOGETHER: usize = u64::BITS as usize;

/// Identifies a state across all shards.
pub(crate) type StateId = u32;

/// One part of the visited states.
#[derive(Default)]
pub(crate) struct Shard {
    width: usize,
    /// The oldest states, which move to disk if memory runs out.
    spilled: Spilled,
    /// The rows of the states that are still in memory.
    rows: Vec<u32>,
    /// For each state in memory, the state from which it was first reached.
    parents: Vec<StateId>,
    slots: HashIndex,
    /// The marks of each state, `words` words each.
    words: usize,
    marks: Vec<u64>,
    /// Whether each state waits to be explored; empty if there are no marks.
    waits: Vec<bool>,
    /// The states that received new marks after they were explored, and so must be explored again.
    again: Vec<u32>,
    /// The number of states when the search reached the current depth.
    level: u32,
    /// Marks that longer paths set on states still waiting at the current depth, as the states and
    /// their marks. The marks are added only at the next depth, because otherwise the first
    /// violation found would not be the nearest.
    late: (Vec<u32>, Vec<u64>),
    /// For each state, whether only an ample subset of its choices was taken. Empty if no state was
    /// reduced.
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

/// The size of a stored state.
#[derive(Clone, Copy)]
pub(crate) struct StateSize {
    /// The length of its row.
    pub(crate) width: usize,
    /// The number of words of its marks.
    pub(crate) words: usize,
}

/// A batch of reached states, with one array for each field of [`Reached`].
#[derive(Clone, Copy)]
pub(crate) struct Batch<'a> {
    /// The length of a row.
    pub(crate) width: usize,
    /// The number of words of a state's marks.
    pub(crate) words: usize,
    pub(crate) rows: &'a [u32],
    pub(crate) from: &'a [StateId],
    pub(crate) marks: &'a [u64],
}

impl<'a> Batch<'a> {
    /// Returns the state at `index`, and computes its hash.
    pub(crate) fn reached_at(self, index: usize) -> Reached<'a> {
        self.reached_with_hash(index, hash_row(self.row(index)))
    }

    /// Returns the state at `index`, whose `hash` is already known.
    #[inline(always)]
    fn reached_with_hash(self, index: usize, hash: u64) -> Reached<'a> {
        Reached { row: self.row(index), hash, from: self.from[index], marks: self.marks(index) }
    }

    /// The row of a state.
    #[inline(always)]
    pub(crate) fn row(self, index: usize) -> &'a [u32] {
        &self.rows[index * self.width..][..self.width]
    }

    /// The marks of a state.
    #[inline(always)]
    pub(crate) fn marks(self, index: usize) -> &'a [u64] {
        &self.marks[index * self.words..][..self.words]
    }
}

/// Returns whether two rows of the same length are equal. Rows are short, and here nearly always
/// equal, so most are compared without a loop, as two pieces that may overlap.
#[inline(always)]
fn rows_are_equal(one: &[u32], other: &[u32]) -> bool {
    match one.len() {
        4..=8 => {
            (one.first_chunk::<4>() == other.first_chunk())
                & (one.last_chunk::<4>() == other.last_chunk())
        }
        _ => one.iter().zip(other).fold(0, |differences, (a, b)| differences | (a ^ b)) == 0,
    }
}

/// Reads both ends of the rows at `indices`, to prefetch them into the processor's cache.
#[inline(always)]
fn prefetch_rows<T: Copy + Into<u64>>(
    rows: &[T],
    width: usize,
    indices: impl Iterator<Item = usize>,
) {
    let number = |at: usize| rows.get(at).map_or(0, |number| (*number).into());
    let ends = indices.map(|index| number(index * width) ^ number(index * width + width - 1));
    black_box(ends.fold(0, |all, ends| all ^ ends));
}

/// Hashes up to [`TOGETHER`] rows into `hashes`, and returns the filled part. The hashes are
/// independent, so the processor computes several at once.
#[inline(always)]
fn hash_rows<'h>(rows: &[u32], width: usize, hashes: &'h mut [u64; TOGETHER]) -> &'h [u64] {
    with_width(
        width,
        #[inline(always)]
        |width| {
            for (slot, row) in hashes.iter_mut().zip(rows.chunks_exact(width)) {
                *slot = hash_row(row);
            }
        },
    );
    &hashes[..TOGETHER.min(rows.len() / width)]
}

/// Appends a state's `marks` to `all`. Most searches have at most one word of marks, which is
/// copied without a function call.
#[inline(always)]
pub(crate) fn append_marks(all: &mut Vec<u64>, marks: &[u64]) {
    match marks {
        [] => {}
        [word] => all.push(*word),
        _ => all.extend_from_slice(marks),
    }
}

/// The size in bytes up to which a vector doubles when it grows. For each small size, the allocator
/// gives each thread its own memory pages, so there should be few such sizes.
const DOUBLED_BYTES: usize = 256 << 10;

/// Reserves room for `more` elements. A large vector grows only by a quarter.
fn reserve_sparingly<T>(all: &mut Vec<T>, more: usize) {
    if all.len() + more > all.capacity() {
        all.reserve_exact(
            more.max(all.len() / 4).max(all.len().min(DOUBLED_BYTES / size_of::<T>())),
        );
    }
}

impl Shard {
    /// Creates an empty shard for states with rows of `width` numbers and `words` words of marks.
    pub(crate) fn new(width: usize, words: usize) -> Self {
        Self { width, spilled: Spilled::new(width), words, ..Self::default() }
    }

    /// The number of states.
    pub(crate) fn len(&self) -> u32 {
        (self.spilled.len() + self.parents.len()) as u32
    }

    /// The position of a state among those in memory; `None` if it is on disk.
    fn index_in_memory(&self, number: u32) -> Option<usize> {
        (number as usize).checked_sub(self.spilled.len())
    }

    /// The row of a state.
    #[inline]
    pub(crate) fn row(&self, number: u32) -> Cow<'_, [u32]> {
        match self.index_in_memory(number) {
            Some(at) => Cow::Borrowed(&self.rows[at * self.width..][..self.width]),
            None => Cow::Owned(self.spilled.read_row(number as usize)),
        }
    }

    /// Returns the state from which the state `number` was first reached.
    pub(crate) fn parent(&self, number: u32) -> StateId {
        let on_disk = || self.spilled.read_parent(number as usize);
        self.index_in_memory(number).map_or_else(on_disk, |at| self.parents[at])
    }

    /// The marks of a state.
    pub(crate) fn marks(&self, number: u32) -> &[u64] {
        &self.marks[number as usize * self.words..][..self.words]
    }

    /// Records that the state `number` is being explored with its current marks, and no longer
    /// waits.
    pub(crate) fn set_explored(&mut self, number: u32) {
        self.waits[number as usize] = false;
    }

    /// Records that only an ample subset of the choices of the state `number` is taken.
    pub(crate) fn set_reduced(&mut self, number: u32) {
        self.reduced.resize(self.len() as usize, false);
        self.reduced[number as usize] = true;
    }

    /// Whether only some choices of a state were taken.
    pub(crate) fn is_reduced(&self, number: u32) -> bool {
        // The vector ends with the states that existed when the last reduced state was recorded.
        self.reduced.get(number as usize).is_some_and(|reduced| *reduced)
    }

    /// Looks up the state with `row` and `hash`. Returns its index in the shard, or else the vacant
    /// slot of the hash index where it would be inserted.
    #[inline(always)]
    pub(crate) fn find_or_vacancy(&self, hash: u64, row: &[u32]) -> Result<u32, Vacancy> {
        assert_eq!(row.len(), self.width, "all states have as many components");
        self.slots.find_or_vacancy(hash, |number| match self.index_in_memory(number) {
            Some(at) => rows_are_equal(&self.rows[at * row.len()..][..row.len()], row),
            None => self.spilled.has_row(number as usize, row, hash),
        })
    }

    /// Adds the states of `batch` in order. `hashes` contains their hashes.
    pub(crate) fn add_all(&mut self, batch: Batch<'_>, hashes: &[u64]) {
        with_width(
            batch.width,
            #[inline(always)]
            |width| {
                let batch = Batch { width, ..batch };
                for (start, part) in (0..).step_by(TOGETHER).zip(hashes.chunks(TOGETHER)) {
                    let mut open = self.possibly_new_mask(batch, start, part);
                    while open != 0 {
                        let index = start + open.trailing_zeros() as usize;
                        self.add(batch.reached_with_hash(index, hashes[index]));
                        open &= open - 1;
                    }
                }
            },
        );
    }

    /// Returns a bit mask for the states of `batch` from `start` on, whose hashes are `hashes`. A
    /// bit is set if adding the state may change the shard.
    ///
    /// Most states were visited before, and change nothing. Loops without unpredictable branches
    /// filter them out. The shortest loops only read, so that the processor fetches many states at
    /// once.
    #[inline(always)]
    fn possibly_new_mask(&self, batch: Batch<'_>, start: usize, hashes: &[u64]) -> u64 {
        black_box(hashes.iter().fold(0, |all, hash| all ^ self.slots.prefetch_slot(*hash)));
        let mut guesses = [0; TOGETHER];
        let guesses = &mut guesses[..hashes.len()];
        for (guess, hash) in guesses.iter_mut().zip(hashes) {
            *guess = self.slots.guess_row(*hash);
        }
        let in_memory = |guess: &u32| (*guess as usize).saturating_sub(self.spilled.len());
        prefetch_rows(&self.rows, batch.width, guesses.iter().map(in_memory));
        let numbers = guesses.iter().map(|guess| *guess as usize);
        match self.words {
            0 => {}
            1 => prefetch_rows(&self.marks, 1, numbers),
            words => prefetch_rows(&self.marks, words, numbers),
        }
        let mut open = 0;
        for (bit, guess) in guesses.iter().enumerate() {
            open |= u64::from(!self.covers(*guess, batch, start + bit)) << bit;
        }
        open
    }

    /// Returns whether the stored state `number` is in memory, and already has the row and all
    /// marks of the state at `index` of `batch`.
    #[inline(always)]
    fn covers(&self, number: u32, batch: Batch<'_>, index: usize) -> bool {
        let Some(at) = self.index_in_memory(number).filter(|at| *at < self.parents.len()) else {
            return false;
        };
        let is_equal =
            rows_are_equal(&self.rows[at * batch.width..][..batch.width], batch.row(index));
        let missing = match self.words {
            0 => 0,
            1 => batch.marks[index] & !self.marks[number as usize],
            _ => {
                let marks = self.marks(number).iter().zip(batch.marks(index));
                marks.fold(0, |missing, (old, new)| missing | new & !old)
            }
        };
        is_equal & (missing == 0)
    }

    /// Moves the states with an index below `end` to `disk`.
    pub(crate) fn spill_to_disk(&mut self, end: u32, disk: &dyn Disk) -> io::Result<()> {
        let Some(count @ 1..) = self.index_in_memory(end) else { return Ok(()) };
        let (rows, other_rows) = self.rows.split_at(count * self.width);
        let (parents, other_parents) = self.parents.split_at(count);
        self.spilled.append(disk, rows, parents)?;
        self.rows = other_rows.to_vec();
        self.parents = other_parents.to_vec();
        Ok(())
    }

    /// Enlarges the hash index. The rows are read in order, which is faster than reading them in
    /// the order of the index, both in memory and on disk.
    #[cold]
    fn enlarge_index(&mut self) {
        let mut slots = std::mem::take(&mut self.slots).emptied_and_enlarged();
        let mut number = 0;
        let mut insert = |hash| {
            slots.insert_without_growing(hash, number);
            number += 1;
        };
        self.spilled.for_each_row(&mut |row| insert(hash_row(row)));
        let mut hashes = [0; TOGETHER];
        for rows in self.rows.chunks(TOGETHER * self.width) {
            hash_rows(rows, self.width, &mut hashes).iter().copied().for_each(&mut insert);
        }
        self.slots = slots;
    }

    /// Adds the state `reached`, or only its marks if it was already visited. Returns whether the
    /// state is new.
    #[inline(always)]
    pub(crate) fn add(&mut self, reached: Reached<'_>) -> bool {
        if self.slots.is_full() {
            self.enlarge_index();
        }
        match self.find_or_vacancy(reached.hash, reached.row) {
            Ok(number) => {
                if self.words > 0 {
                    self.add_marks(number, reached.marks);
                }
                false
            }
            Err(vacancy) => {
                self.add_new(vacancy, reached);
                true
            }
        }
    }

    /// Appends a state that is not yet in the shard, and enters it into the hash index at
    /// `vacancy`.
    #[inline(always)]
    fn add_new(&mut self, vacancy: Vacancy, Reached { row, from, marks, .. }: Reached<'_>) {
        self.slots.fill_vacancy(vacancy, self.len());
        reserve_sparingly(&mut self.rows, row.len());
        hash_index::append_row(&mut self.rows, row);
        reserve_sparingly(&mut self.parents, 1);
        self.parents.push(from);
        if self.words > 0 {
            reserve_sparingly(&mut self.marks, self.words);
            append_marks(&mut self.marks, marks);
            self.waits.push(true);
        }
    }

    /// Adds `marks` to the state `number`, and schedules the state to be explored again if any mark
    /// is new.
    fn add_marks(&mut self, number: u32, marks: &[u64]) {
        let start = number as usize * self.words;
        let stored = &mut self.marks[start..start + self.words];
        assert_eq!(marks.len(), stored.len(), "all states have as many marks");
        let new = |(old, new): (&u64, &u64)| new & !old != 0;
        if !stored.iter().zip(marks).any(new) {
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
        stored.iter_mut().zip(marks).for_each(|(old, new)| *old |= new);
    }

    /// Moves on to the next depth. Returns the states that have to be explored again there.
    pub(crate) fn advance_depth(&mut self) -> Vec<u32> {
        self.level = 0;
        let (states, marks) = std::mem::take(&mut self.late);
        for (number, marks) in states.iter().zip(marks.chunks(self.words.max(1))) {
            self.add_marks(*number, marks);
        }
        self.level = self.len();
        std::mem::take(&mut self.again)
    }

    /// The memory in use. Reserved memory that was never written to does not count.
    pub(crate) fn bytes(&self) -> u64 {
        let numbers = self.rows.len() + self.parents.len() + self.again.len();
        let marks = (self.marks.len() + self.late.1.len()) * size_of::<u64>();
        let marks = marks + self.waits.len() + self.reduced.len();
        (numbers * size_of::<u32>() + marks) as u64 + self.slots.bytes() + self.spilled.bytes()
    }

    /// Returns how many bytes [`Self::spill_to_disk`] would free by moving the states before `end`
    /// to disk.
    pub(crate) fn spillable_bytes(&self, end: u32) -> u64 {
        (self.index_in_memory(end).unwrap_or(0) * (self.width + 1) * size_of::<u32>()) as u64
    }

    /// Returns the additional bytes that the hash index needs when it next grows.
    pub(crate) fn bytes_grown(&self) -> u64 {
        self.slots.bytes_grown()
    }
}
