//! The states of a search, numbered in the order in which they are found.

use crate::space::hash_index::{self, HashIndex, hash_row};

/// Distinct rows of equal width.
pub(crate) struct StateTable {
    width: usize,
    all: Vec<u32>,
    len: u32,
    slots: HashIndex,
}

impl StateTable {
    /// Creates an empty table.
    pub(crate) fn new(width: usize) -> Self {
        Self { width, all: Vec::new(), len: 0, slots: HashIndex::default() }
    }

    /// Adds `row` if it is new, and returns its ID.
    pub(crate) fn intern(&mut self, row: &[u32]) -> u32 {
        if let Some(number) = self.find(row) {
            return number;
        }
        self.all.extend_from_slice(row);
        self.len += 1;
        let all = &self.all;
        let width = self.width;
        self.slots.insert(hash_row(row), self.len - 1, |number| {
            hash_row(self::nth_row(all, width, number))
        });
        self.len - 1
    }

    /// Returns the ID of `row`, if the table contains it.
    pub(crate) fn find(&self, row: &[u32]) -> Option<u32> {
        self.slots.find(hash_row(row), |number| self.get(number) == row)
    }

    /// Returns the row with the ID `number`.
    pub(crate) fn get(&self, number: u32) -> &[u32] {
        nth_row(&self.all, self.width, number)
    }

    /// The number of rows.
    pub(crate) fn len(&self) -> u64 {
        self.len.into()
    }

    /// The length of a row.
    pub(crate) fn width(&self) -> usize {
        self.width
    }

    /// Whether there is room for `more` further rows.
    pub(crate) fn has_room(&self, more: u64) -> bool {
        self.len() + more < hash_index::CAPACITY.into()
    }

    /// Returns the memory in use, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.all.capacity() * size_of::<u32>()) as u64 + self.slots.bytes()
    }
}

/// Returns the row with index `number` from `all`, which concatenates rows of length `width`.
fn nth_row(all: &[u32], width: usize, number: u32) -> &[u32] {
    let start = number as usize * width;
    &all[start..start + width]
}
