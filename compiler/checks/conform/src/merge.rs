//! Merges the files of a log into one sequence of lines.

use std::collections::BTreeMap;

use crate::guess::Reading;
use crate::line::{Line, Origin};
use crate::mapping::{Mapping, Order};
use crate::timestamp::Clock;

/// The lines of a whole log.
#[non_exhaustive]
pub struct Merged {
    /// The lines in the order in which the search processes them.
    pub lines: Vec<Line>,
    /// The lines in file order, as an alternative. This is set only if a node's timestamps go
    /// backwards and the mapping does not say which order is right.
    pub unsorted: Option<Vec<Line>>,
}

/// An error that can be detected only from the whole log, not from a single line.
#[derive(Debug)]
#[non_exhaustive]
pub struct LogError {
    /// The line at which the error is reported.
    pub origin: Origin,
    /// The reason, with a fix.
    pub reason: String,
}

/// Merges `lines`, which holds the files of a log one after another, into the order for the search.
/// Calls `guess` if that order is only a guess.
///
/// # Errors
/// If the times of the lines cannot be compared.
pub fn merge_files(
    lines: Vec<Line>,
    mapping: &Mapping,
    guess: impl FnOnce(Origin, Reading),
) -> Result<Merged, LogError> {
    let without_times = |lines: &[Line]| {
        let without = |line: &Line| Line { timestamp: None, vector: None, ..line.clone() };
        sort_lines(lines.iter().map(without).collect())
    };
    let mut unsorted = None;
    match (find_time_reversal(&lines), mapping.order) {
        (None, _) | (_, Some(Order::Time)) => {}
        // A clock that goes back does not order the lines of different nodes either.
        (Some(_), Some(Order::File)) => {
            return Ok(Merged { lines: without_times(&lines), unsorted });
        }
        (Some((before, line)), None) => {
            guess(line.origin, Reading::Sorted { node: line.node, after: before.origin.number });
            unsorted = Some(without_times(&lines));
        }
    }
    let lines = sort_lines(lines);
    if mapping.clock.is_none() {
        check_vector_clocks(&lines)?;
    }
    Ok(Merged { lines, unsorted })
}

/// Returns the first pair of successive timestamped lines of one node and file in which the time
/// goes backwards.
fn find_time_reversal(lines: &[Line]) -> Option<(&Line, &Line)> {
    let mut latest = BTreeMap::new();
    lines.iter().find_map(|line| {
        let timestamp = line.timestamp.filter(|it| !matches!(it.clock, Clock::File(_)))?;
        let (before, then) = latest.insert((line.origin.file, line.node), (line, timestamp))?;
        timestamp.is_earlier(then).then_some((before, line))
    })
}

/// Fails if timestamps that evc guessed to be vector clocks cannot be vector clocks. If one
/// timestamp is a vector, all must be vectors, and no entry may decrease between the lines of one
/// node.
fn check_vector_clocks(sorted: &[Line]) -> Result<(), LogError> {
    let Some(first) = sorted.iter().find(|line| line.vector.is_some()) else { return Ok(()) };
    let error = |line: &Line, problem: &str| {
        let fix = "in the mapping, write `clock = \"seconds\"`, or `clock = \"vector\"` if the \
                   guess is right";
        let reason =
            format!("evc guessed that this timestamp is a vector clock, but {problem}; {fix}");
        Err(LogError { origin: line.origin, reason })
    };
    let mut latest = BTreeMap::new();
    for line in sorted {
        let Some(vector) = &line.vector else {
            if line.timestamp.is_some() {
                return error(first, "other lines have numbers or dates");
            }
            continue;
        };
        if latest.insert(line.node, vector).is_some_and(|it| it != vector && !it.is_earlier(vector))
        {
            return error(
                line,
                &format!("one of its entries decreases between two lines of {}", line.node),
            );
        }
    }
    Ok(())
}

/// Sorts `lines` into the order in which the search processes them.
///
/// Lines are sorted by time, and a line without a time stays after the previous line of its node.
/// If no line has a time, the files are interleaved in proportion to their lengths. They are
/// concatenated instead if some node has lines in several files.
fn sort_lines(lines: Vec<Line>) -> Vec<Line> {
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
