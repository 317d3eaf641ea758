//! Merges the files of a log into one sequence of lines.

use std::collections::BTreeMap;

use crate::line::{Line, Origin};
use crate::timestamp::Clock;

/// Sorts the lines of a whole log into the order in which the search takes them. `lines` has the
/// files one after the other.
///
/// Lines are sorted by time, and a line without a time stays after the previous line of its node.
/// If no line has a time, the files are interleaved in proportion to their lengths. They are
/// concatenated instead if some node has lines in several files.
pub fn merge(lines: Vec<Line>) -> Vec<Line> {
    let time =
        |line: &Line| Some(line.timestamp.filter(|it| !matches!(it.clock, Clock::File(_)))?.time);
    let mut files = BTreeMap::new();
    let is_split = lines
        .iter()
        .any(|line| *files.entry(line.node).or_insert(line.origin.file) != line.origin.file);
    let is_interleaved = !is_split && lines.iter().all(|line| time(line).is_none());
    let lengths: BTreeMap<usize, usize> =
        lines.iter().map(|line| (line.origin.file, line.origin.number)).collect();
    let mut latest = BTreeMap::new();
    let mut keyed = |line: Line| {
        let Origin { file, number, .. } = line.origin;
        let latest: &mut Option<i128> = latest.entry((file, line.node)).or_default();
        *latest = if is_interleaved {
            lengths.get(&file).map(|length| ((number as i128) << 32) / *length as i128)
        } else {
            time(&line).or(*latest)
        };
        (*latest, line)
    };
    let mut lines: Vec<_> = lines.into_iter().map(&mut keyed).collect();
    lines.sort_by_key(|(key, _)| *key);
    let mut merged: Vec<Line> = Vec::new();
    for (_, mut line) in lines {
        let place = |origin: Origin| (origin.file, origin.number, origin.item);
        line.origin.order = merged.last().map_or(0, |Line { origin: last, .. }| {
            last.order + u64::from(place(*last) != place(line.origin))
        });
        merged.push(line);
    }
    merged
}
