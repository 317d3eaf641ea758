//! Assigns lanes: the horizontal tracks above a row, along which the arrows that skip columns run.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// Identifies the arrows that may share a lane: they have the same kind of message, lead to the
/// same state, and come from the same side.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Traffic<'a> {
    /// The row of the state.
    pub row: usize,
    /// Its column.
    pub column: usize,
    /// Whether the arrows come from the left.
    pub is_from_left: bool,
    /// The kind of message.
    pub message: &'a str,
}

impl<'a> Traffic<'a> {
    /// Returns the lane-sharing group of an arrow from the column `from` to the given cell, or
    /// `None` if the arrow skips no column.
    pub fn for_arrow(from: usize, (row, column): (usize, usize), message: &'a str) -> Option<Self> {
        let traffic = Self { row, column, is_from_left: from < column, message };
        (from.abs_diff(column) > 1).then_some(traffic)
    }
}

/// The lanes of all rows.
#[derive(Default)]
pub struct Lanes<'a> {
    numbers: BTreeMap<Traffic<'a>, usize>,
    counts: BTreeMap<usize, usize>,
}

impl<'a> Lanes<'a> {
    /// Assigns a lane to each of `arrows`, which are given by their group and their start column.
    /// Groups whose column ranges do not overlap may share a lane.
    pub fn assign(arrows: impl Iterator<Item = (Traffic<'a>, usize)>) -> Self {
        let mut spans: BTreeMap<Traffic<'a>, RangeInclusive<usize>> = BTreeMap::new();
        for (traffic, from) in arrows {
            let span = spans.entry(traffic).or_insert(traffic.column..=traffic.column);
            *span = from.min(*span.start())..=from.max(*span.end());
        }
        let mut spans: Vec<_> = spans.into_iter().collect();
        spans.sort_by_key(|(_, span)| *span.start());
        // For each row and lane, the last column that is taken.
        let mut taken: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
        let mut numbers = BTreeMap::new();
        for (traffic, span) in spans {
            let ends = taken.entry(traffic.row).or_default();
            let number = ends.iter().position(|end| end <= span.start()).unwrap_or(ends.len());
            match ends.get_mut(number) {
                Some(end) => *end = *span.end(),
                None => ends.push(*span.end()),
            }
            numbers.insert(traffic, number);
        }
        Self { numbers, counts: taken.into_iter().map(|(row, ends)| (row, ends.len())).collect() }
    }

    /// Returns the index of the lane for `traffic`, counted upwards from the row.
    pub fn lane_index(&self, traffic: Traffic<'a>) -> usize {
        *self.numbers.get(&traffic).expect("all arrows have been given")
    }

    /// The number of lanes above a row.
    pub fn lane_count(&self, row: usize) -> usize {
        self.counts.get(&row).copied().unwrap_or(0)
    }
}
