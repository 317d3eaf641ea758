//! The states of a search, numbered in the order in which they are found.

use crate::space::hash_index::{self, HashIndex, hash};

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

    /// Adds a row if it is new, and returns its number.
    pub(crate) fn number(&mut self, row: &[u32]) -> u32 {
        if let Some(number) = self.find(row) {
            return number;
        }
        self.all.extend_from_slice(row);
        self.len += 1;
        let all = &self.all;
        let width = self.width;
        self.slots.insert(hash(row), self.len - 1, |number| hash(self::row(all, width, number)));
        self.len - 1
    }

    /// The number of a row, if the table contains it.
    pub(crate) fn find(&self, row: &[u32]) -> Option<u32> {
        self.slots.find(hash(row), |number| self.get(number) == row)
    }

    /// The row with that number.
    pub(crate) fn get(&self, number: u32) -> &[u32] {
        row(&self.all, self.width, number)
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

    /// The memory it takes, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        (self.all.capacity() * size_of::<u32>()) as u64 + self.slots.bytes()
    }
}

fn row(all: &[u32], width: usize, number: u32) -> &[u32] {
    let start = number as usize * width;
    &all[start..start + width]
}
