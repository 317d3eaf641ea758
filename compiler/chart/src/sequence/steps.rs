//! Lists the effects of each step of a run as text: the received message, the changed state
//! variables, and the sent messages. A message is whole where the list first has it, and later has
//! the short form of its arrow.

use std::collections::BTreeSet;

use anstyle::Style;

use super::colours::on_terminal;
use super::{Arrow, Boot, Change, Chart, End, Event, Label, Row, Sent};
use crate::palette::Palette;
use evc_deployment::columns::columns;

#[cfg(test)]
mod tests;

/// The greatest width of a line with both an event and its sends. A wider line is split in two.
const LINE_COLUMNS_MAX: usize = 78;

/// The steps of a chart with recorded states, on one or more lines each.
pub fn steps(chart: &Chart, palette: &Palette) -> String {
    let numbers = chart.events.len().saturating_sub(1).to_string().len();
    let marks = (0..chart.events.len()).filter_map(|event| chart.mark(event as u64));
    let marks = marks.map(|mark| columns(&mark) + 1).max().unwrap_or(0);
    let mut list = List { chart, palette, margin: marks + numbers, listed: BTreeSet::new() };
    let mut out = String::new();
    chart.rows.iter().for_each(|row| list.row(row, &mut out));
    out
}

struct List<'a> {
    chart: &'a Chart,
    palette: &'a Palette,
    /// The width of the margin.
    margin: usize,
    /// The full texts of the messages so far.
    listed: BTreeSet<String>,
}

/// Styled text.
#[derive(Default)]
struct Words {
    parts: Vec<(Style, String)>,
}

impl Words {
    fn add(mut self, style: Style, text: impl Into<String>) -> Self {
        self.parts.push((style, text.into()));
        self
    }

    fn plain(self, text: impl Into<String>) -> Self {
        self.add(Style::new(), text)
    }

    fn and(mut self, other: Self) -> Self {
        self.parts.extend(other.parts);
        self
    }

    fn columns(&self) -> usize {
        self.parts.iter().map(|(_, text)| columns(text)).sum()
    }

    fn write(&self, out: &mut String) {
        for (style, text) in &self.parts {
            out.push_str(&format!("{style}{text}{style:#}"));
        }
        out.push('\n');
    }
}

impl<'a> List<'a> {
    fn row(&mut self, row: &Row, out: &mut String) {
        match row {
            Row::Boots(boots) => boots.iter().for_each(|boot| self.boot(boot, out)),
            Row::Arrow(arrow) => self.arrow(arrow, out),
            Row::Change(change) => self.change(change, out),
            Row::Fold(fold) => {
                self.line(Words::default().plain(format!("… {}", fold.words())), out)
            }
        }
    }

    /// Prints a line without an event number.
    fn line(&self, words: Words, out: &mut String) {
        Words::default().plain(" ".repeat(self.margin + 2)).and(words).write(out);
    }

    /// Prints a further line about the previous event.
    fn below(&self, words: Words, out: &mut String) {
        self.line(Words::default().plain("   ").and(words), out);
    }

    fn name(&self, lane: usize) -> &'a str {
        self.chart.lanes.get(lane).map_or("", |lane| lane.name.as_str())
    }

    /// Prints a boot event if it had an effect.
    fn boot(&mut self, boot: &Boot, out: &mut String) {
        let event = usize::try_from(boot.event).ok().and_then(|event| self.chart.events.get(event));
        let does = |event: &Event| !event.moment.changes.is_empty() || !event.sends.is_empty();
        if event.is_some_and(does) {
            let words = Words::default().add(self.palette.strong, self.name(boot.lane));
            self.event(boot.event, words.plain(" boots"), out);
        }
    }

    fn arrow(&mut self, arrow: &Arrow, out: &mut String) {
        let to = arrow.to.map_or("nobody", |lane| self.name(lane));
        match &arrow.end {
            End::Event { number, fault, .. } => {
                let from = match arrow.from {
                    Some(_) if arrow.returns() => " from itself".to_owned(),
                    Some(point) => format!(" from {}", self.name(point.lane)),
                    None => String::new(),
                };
                let does = if arrow.is_action() { " acts: " } else { " receives " };
                let words = Words::default().add(self.palette.strong, to).plain(does);
                let words = words.and(self.message(&arrow.label, arrow.colour)).plain(from);
                self.event(*number, words, out);
                if let Some(fault) = fault {
                    let words = Words::default().add(self.palette.bad, format!("fault: {fault}"));
                    self.below(words, out);
                }
            }
            End::Lost => {
                let label = Label { notes: Vec::new(), ..arrow.label.clone() };
                let words = self.message(&label, arrow.colour).plain(format!(" to {to}"));
                let words = words.add(self.palette.bad, " is lost");
                self.line(words, out);
            }
            // These are listed with the sending event.
            End::Output | End::Pending | End::Undelivered => {}
        }
    }

    fn change(&self, change: &Change, out: &mut String) {
        let words = Words::default();
        let words = match change.lane() {
            Some(lane) => words.add(self.palette.strong, self.name(lane)).plain(" "),
            None => words,
        };
        let style = match change {
            Change::Recovery(_) | Change::Heal(_) => self.palette.good,
            _ => self.palette.bad,
        };
        self.line(words.add(style, change.words(self.chart)), out);
    }

    /// Prints an event with its changes and sent messages.
    fn event(&mut self, number: u64, words: Words, out: &mut String) {
        let mark = self.chart.mark(number).unwrap_or_default();
        let digits = number.to_string();
        let gap = self.margin - columns(&mark) - digits.len();
        let head = match mark.is_empty() {
            true => Words::default().plain(" ".repeat(gap)).add(self.palette.faint, digits),
            false => {
                let text = format!("{mark}{}{digits}", " ".repeat(gap));
                Words::default().add(self.palette.bad, text)
            }
        };
        let head = head.plain("  ").and(words);
        let event = usize::try_from(number).ok().and_then(|event| self.chart.events.get(event));
        let Some(event) = event else { return head.write(out) };
        let sends = self.sends(&event.sends);
        let fits = |sends: &Words| head.columns() + 2 + sends.columns() <= LINE_COLUMNS_MAX;
        match sends {
            Some(sends) if fits(&sends) => {
                head.plain("; ").and(sends).write(out);
                self.changes(event, out);
            }
            sends => {
                head.write(out);
                self.changes(event, out);
                sends.into_iter().for_each(|sends| self.below(sends, out));
            }
        }
    }

    fn changes(&self, event: &Event, out: &mut String) {
        for changed in &event.moment.changes {
            let words = Words::default().plain(format!("{}: ", changed.name));
            let before = match changed.before.is_empty() {
                true => String::new(),
                false => format!("{} → ", changed.before),
            };
            let words = words.add(self.palette.faint, before);
            self.below(words.add(self.palette.strong, &changed.after), out);
        }
    }

    /// The messages that an event sent. A message to several destinations is listed once.
    fn sends(&mut self, sends: &[Sent]) -> Option<Words> {
        let mut told: Vec<(&Sent, Vec<&str>)> = Vec::new();
        for send in sends {
            match told.iter_mut().find(|(known, _)| known.label == send.label) {
                Some((_, to)) => to.push(&send.to),
                None => told.push((send, vec![&send.to])),
            }
        }
        let each = told.into_iter().map(|(send, to)| {
            self.message(&send.label, send.colour).plain(format!(" to {}", to.join(", ")))
        });
        let joined = each.reduce(|words, next| words.plain("; ").and(next))?;
        Some(Words::default().plain("sends ").and(joined))
    }

    fn message(&mut self, label: &Label, colour: usize) -> Words {
        let style = if self.palette.is_coloured { on_terminal(colour) } else { Style::new() };
        let words = Words::default().add(style, &label.header);
        let is_new = self.listed.insert(label.full());
        let words = match label.value.is_empty() {
            true => words,
            false if is_new => words.plain(format!(" {}", label.full_value)),
            false => words.plain(format!(" {}", label.value)),
        };
        match label.notes.is_empty() {
            true => words,
            false => words.add(self.palette.faint, format!(" {}", label.remarks())),
        }
    }
}
