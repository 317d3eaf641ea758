//! Merges the files of a log into one sequence of lines.

use std::collections::BTreeMap;

use crate::guess::Reading;
use crate::line::{Line, Origin};
use crate::mapping::{Mapping, Order};
use crate::timestamp::Clock;

/// The lines of a whole log.
#[non_exhaustive]
pub struct Merged {
    /// The lines in the order in which the search takes them.
    pub lines: Vec<Line>,
    /// The lines in the order of their files, if the time of a node goes back and the mapping does
    /// not say which order is right.
    pub unsorted: Option<Vec<Line>>,
}

/// An error that shows only in the log as a whole.
#[derive(Debug)]
#[non_exhaustive]
pub struct LogError {
    /// The line at which it shows.
    pub origin: Origin,
    /// The reason, with a fix.
    pub reason: String,
}

/// Merges the lines of a log, which has the files one after the other. Calls `guess` if the order
/// is a guess.
///
/// # Errors
/// If the times of the lines cannot be compared.
pub fn merge(
    lines: Vec<Line>,
    mapping: &Mapping,
    guess: impl FnOnce(Origin, Reading),
) -> Result<Merged, LogError> {
    let without_times = |lines: &[Line]| {
        let without = |line: &Line| Line { timestamp: None, vector: None, ..line.clone() };
        sorted(lines.iter().map(without).collect())
    };
    let mut unsorted = None;
    match (step_back(&lines), mapping.order) {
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
    let lines = sorted(lines);
    if mapping.clock.is_none() {
        check_clocks(&lines)?;
    }
    Ok(Merged { lines, unsorted })
}

/// The first two lines of one node in one file of which the second has an earlier time.
fn step_back(lines: &[Line]) -> Option<(&Line, &Line)> {
    let mut latest = BTreeMap::new();
    lines.iter().find_map(|line| {
        let timestamp = line.timestamp.filter(|it| !matches!(it.clock, Clock::File(_)))?;
        let (before, then) = latest.insert((line.origin.file, line.node), (line, timestamp))?;
        timestamp.is_earlier(then).then_some((before, line))
    })
}

/// Fails if times that evc has taken for vector clocks are none. All times of the log have to be
/// vectors then, and those of one node never fall in any entry.
fn check_clocks(sorted: &[Line]) -> Result<(), LogError> {
    let Some(first) = sorted.iter().find(|line| line.vector.is_some()) else { return Ok(()) };
    let error = |line: &Line, problem: &str| {
        let fix = "write `clock = \"seconds\"` or `\"vector\"` in the mapping";
        let reason = format!("evc takes this time for a vector clock, but {problem}: {fix}");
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
            return error(line, &format!("an entry of it falls at {}", line.node));
        }
    }
    Ok(())
}

/// Sorts lines into the order in which the search takes them.
///
/// Lines are sorted by time, and a line without a time stays after the previous line of its node.
/// If no line has a time, the files are interleaved in proportion to their lengths. They are
/// concatenated instead if some node has lines in several files.
fn sorted(lines: Vec<Line>) -> Vec<Line> {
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
