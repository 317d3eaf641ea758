//! Selects a part of a chart.
//!
//! Each omitted part is replaced by a row that lists the omitted events and actions of the
//! environment. A message that was sent in an omitted part and received outside it starts at that
//! row.

use std::ops::RangeInclusive;

use super::{Arrow, Change, Chart, End, Fold, Point, Row};

#[cfg(test)]
mod tests;

impl Chart {
    /// Returns the chart with only the events in the range `events`, and the messages that they
    /// sent. The row of boot events is kept.
    pub fn window(&self, events: &RangeInclusive<u64>) -> Self {
        self.keep_event_ranges(std::slice::from_ref(events))
    }

    /// Returns the chart reduced to its first and last events if it has more than `events_max`
    /// events.
    pub fn folded(&self, events_max: u64) -> Self {
        let numbers = self.rows.iter().filter_map(event_number);
        let (Some(first), Some(last)) = (numbers.clone().min(), numbers.max()) else {
            return self.clone();
        };
        if last - first < events_max {
            return self.clone();
        }
        let head = events_max * 2 / 3;
        let tail = events_max - head;
        self.keep_event_ranges(&[
            0..=first + head.saturating_sub(1),
            last.saturating_sub(tail) + 1..=last,
        ])
    }

    /// Returns the chart with only the events in `ranges`. Each omitted stretch of rows becomes a
    /// fold.
    fn keep_event_ranges(&self, ranges: &[RangeInclusive<u64>]) -> Self {
        let mut rows: Vec<Row> = Vec::new();
        let mut moved = Vec::with_capacity(self.rows.len());
        let mut event = 0;
        for row in &self.rows {
            event = event_number(row).unwrap_or(event);
            let boots = matches!(row, Row::Boots(_));
            if boots || ranges.iter().any(|range| range.contains(&event)) {
                rows.push(row.clone());
            } else {
                match rows.last_mut() {
                    Some(Row::Fold(fold)) => fold.absorb_row(row),
                    _ => rows.push(Row::Fold(Fold::from_row(row))),
                }
            }
            moved.push(rows.len() - 1);
        }
        let mut left_out = Vec::new();
        for row in &mut rows {
            match row {
                Row::Arrow(Arrow { from: Some(Point { row, .. }), .. }) => {
                    *row = moved.get(*row).copied().unwrap_or(*row);
                }
                Row::Fold(fold) => left_out.push(fold.words()),
                _ => {}
            }
        }
        let mut circumstances = self.circumstances.clone();
        for words in left_out {
            circumstances.push_str(&format!("; {words}"));
        }
        Self { rows, circumstances, ..self.clone() }
    }
}

impl Fold {
    fn from_row(row: &Row) -> Self {
        let mut fold = Self { events: None, messages: 0, changes: Vec::new() };
        fold.absorb_row(row);
        fold
    }

    /// Adds the omitted `row` to this fold.
    fn absorb_row(&mut self, row: &Row) {
        match row {
            Row::Arrow(_) => {
                if let Some(number) = event_number(row) {
                    let first = self.events.map_or(number, |(first, _)| first);
                    self.events = Some((first, number));
                } else {
                    self.messages += 1;
                }
            }
            Row::Change(change) => self.changes.push(change.clone()),
            Row::Fold(fold) => {
                let first = self.events.or(fold.events).map(|(first, _)| first);
                let last = fold.events.or(self.events).map(|(_, last)| last);
                self.events = first.zip(last);
                self.messages += fold.messages;
                self.changes.extend(fold.changes.iter().cloned());
            }
            Row::Boots(_) => {}
        }
    }

    /// Describes the omitted part, and names the options that would show it.
    pub fn advice(&self) -> String {
        let words = self.words();
        match self.events {
            Some((first, last)) => {
                format!("{words} (--chart-from {first} --chart-to {last} shows them)")
            }
            None => words,
        }
    }

    /// Describes the omitted part, as in `events 3 to 9, 1 crash left out`.
    pub fn words(&self) -> String {
        let mut parts = Vec::new();
        match self.events {
            Some((first, last)) if first == last => parts.push(format!("event {first}")),
            Some((first, last)) => parts.push(format!("events {first} to {last}")),
            None if self.messages > 0 => parts.push(counted(self.messages, "message")),
            None => {}
        }
        let count = |is: fn(&Change) -> bool| self.changes.iter().filter(|c| is(c)).count();
        for (count, what) in [
            (count(|change| matches!(change, Change::Crash(_))), "crash"),
            (count(|change| matches!(change, Change::Recovery(_))), "recovery"),
            (count(|change| matches!(change, Change::Partition(_))), "partition"),
        ] {
            if count > 0 {
                parts.push(counted(count, what));
            }
        }
        let words =
            if parts.is_empty() { "the end of a partition".to_owned() } else { parts.join(", ") };
        format!("{words} left out")
    }
}

/// Formats `count` with the singular or plural of `what`, as in `2 crashes`.
fn counted(count: usize, what: &str) -> String {
    let plural = match what {
        "crash" => "crashes".to_owned(),
        "recovery" => "recoveries".to_owned(),
        _ => format!("{what}s"),
    };
    if count == 1 { format!("1 {what}") } else { format!("{count} {plural}") }
}

/// Returns the number of the event in `row`, if the row has one.
fn event_number(row: &Row) -> Option<u64> {
    match row {
        Row::Arrow(Arrow { end: End::Event { number, .. }, .. }) => Some(*number),
        _ => None,
    }
}
