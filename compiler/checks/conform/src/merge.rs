//! Merges the files of a log into one sequence of lines.

use std::collections::BTreeMap;

use crate::line::Line;
use crate::stamp::Clock;

/// Puts the lines of a whole log into the order in which the search takes them.
///
/// Lines with times are sorted, but the lines of one node in one file keep their order. Without
/// times, the files follow each other if a node has lines in several of them.
pub fn merge(lines: Vec<Line>) -> Vec<Line> {
    let time = |line: &Line| line.stamp.filter(|it| it.clock == Clock::Shared).map(|it| it.time);
    let mut files = BTreeMap::new();
    let is_split = lines
        .iter()
        .any(|line| *files.entry(line.node).or_insert(line.origin.file) != line.origin.file);
    if !is_split && lines.iter().all(|line| time(line).is_none()) {
        return lines;
    }
    let mut latest = BTreeMap::new();
    let mut timed = |line: Line| {
        let latest: &mut Option<i128> = latest.entry((line.origin.file, line.node)).or_default();
        *latest = time(&line).max(*latest);
        (*latest, line)
    };
    let mut lines: Vec<_> = lines.into_iter().map(&mut timed).collect();
    lines.sort_by_key(|(time, line)| (*time, line.origin.file, line.origin.number));
    let mut merged: Vec<Line> = Vec::new();
    for (_, mut line) in lines {
        line.origin.order = merged.last().map_or(0, |Line { origin: last, .. }| {
            let is_same = last.file == line.origin.file && last.number == line.origin.number;
            last.order + u64::from(!is_same)
        });
        merged.push(line);
    }
    merged
}
