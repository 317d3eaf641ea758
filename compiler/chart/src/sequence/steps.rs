//! Lists the effects of each step of a run as text: the received message, the changed state
//! variables, and the sent messages. A message is shown in full at its first occurrence, and
//! afterwards in the short form that its arrow has.

use std::collections::BTreeSet;

use anstyle::Style;
use evc_base::join_with_and;

use super::colours::terminal_style;
use super::{Arrow, Boot, Change, Chart, End, Event, Label, Row, Sent, VIOLATES_LEMMA};
use crate::palette::Palette;
use evc_deployment::columns::columns;

#[cfg(test)]
mod tests;

/// The maximum width of a line with both an event and its sends. A wider line is split in two.
const LINE_COLUMNS_MAX: usize = 78;

/// Lists each step of `chart`, which must have recorded states, with its received message, changed
/// variables and sends.
pub fn render_steps(chart: &Chart, palette: &Palette) -> String {
    let margin = chart.events.len().saturating_sub(1).to_string().len();
    let mut list = List { chart, palette, margin, listed: BTreeSet::new() };
    let mut out = String::new();
    for row in &chart.rows {
        list.write_row(row, &mut out);
    }
    out
}

struct List<'a> {
    chart: &'a Chart,
    palette: &'a Palette,
    /// The width of the column of event numbers.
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
    fn append_styled(mut self, style: Style, text: impl Into<String>) -> Self {
        self.parts.push((style, text.into()));
        self
    }

    fn append_plain(self, text: impl Into<String>) -> Self {
        self.append_styled(Style::new(), text)
    }

    fn append_words(mut self, other: Self) -> Self {
        self.parts.extend(other.parts);
        self
    }

    fn width_in_columns(&self) -> usize {
        self.parts.iter().map(|(_, text)| columns(text)).sum()
    }

    fn write_line(&self, out: &mut String) {
        for (style, text) in &self.parts {
            out.push_str(&format!("{style}{text}{style:#}"));
        }
        out.push('\n');
    }
}

impl<'a> List<'a> {
    fn write_row(&mut self, row: &Row, out: &mut String) {
        match row {
            Row::Boots(boots) => {
                for boot in boots {
                    self.write_boot(boot, out);
                }
            }
            Row::Arrow(arrow) => self.write_arrow(arrow, out),
            Row::Change(change) => self.write_environment_change(change, out),
            Row::Fold(fold) => self.write_unnumbered_line(
                Words::default().append_plain(format!("… {}", fold.words())),
                out,
            ),
        }
    }

    /// Prints a line without an event number.
    fn write_unnumbered_line(&self, words: Words, out: &mut String) {
        Words::default()
            .append_plain(" ".repeat(self.margin + 2))
            .append_words(words)
            .write_line(out);
    }

    /// Prints a further line about the previous event.
    fn write_detail_line(&self, words: Words, out: &mut String) {
        self.write_unnumbered_line(Words::default().append_plain("   ").append_words(words), out);
    }

    fn lane_name(&self, lane: usize) -> &'a str {
        self.chart.lanes.get(lane).map_or("", |lane| lane.name.as_str())
    }

    /// Prints a boot event if it had an effect.
    fn write_boot(&mut self, boot: &Boot, out: &mut String) {
        let event = usize::try_from(boot.event).ok().and_then(|event| self.chart.events.get(event));
        let does = |event: &Event| !event.moment.changes.is_empty() || !event.sends.is_empty();
        if event.is_some_and(does) {
            let words =
                Words::default().append_styled(self.palette.strong, self.lane_name(boot.lane));
            self.write_event(boot.event, words.append_plain(" boots"), out);
        }
    }

    /// Prints the event that received the message `arrow`, or a line that says that the message is
    /// lost.
    fn write_arrow(&mut self, arrow: &Arrow, out: &mut String) {
        let to = arrow.to.map_or("nobody", |lane| self.lane_name(lane));
        match &arrow.end {
            End::Event { number, fault, .. } => {
                let from = match arrow.from {
                    Some(_) if arrow.returns() => " from itself".to_owned(),
                    Some(point) => format!(" from {}", self.lane_name(point.lane)),
                    None => String::new(),
                };
                let does = if arrow.is_action() { " acts: " } else { " receives " };
                let words =
                    Words::default().append_styled(self.palette.strong, to).append_plain(does);
                let words = words
                    .append_words(self.format_message(&arrow.label, arrow.colour))
                    .append_plain(from);
                self.write_event(*number, words, out);
                if let Some(fault) = fault {
                    let words =
                        Words::default().append_styled(self.palette.bad, format!("fault: {fault}"));
                    self.write_detail_line(words, out);
                }
            }
            End::Lost => {
                let label = Label { notes: Vec::new(), ..arrow.label.clone() };
                let words =
                    self.format_message(&label, arrow.colour).append_plain(format!(" to {to}"));
                let words = words.append_styled(self.palette.bad, " is lost");
                self.write_unnumbered_line(words, out);
            }
            // These are listed with the sending event.
            End::Output | End::Pending | End::Undelivered => {}
        }
    }

    /// Prints a line for an action of the environment, such as a crash or a partition.
    fn write_environment_change(&self, change: &Change, out: &mut String) {
        let words = Words::default();
        let words = match change.lane() {
            Some(lane) => {
                words.append_styled(self.palette.strong, self.lane_name(lane)).append_plain(" ")
            }
            None => words,
        };
        let style = match change {
            Change::Recovery(_) | Change::Heal(_) => self.palette.good,
            _ => self.palette.bad,
        };
        self.write_unnumbered_line(words.append_styled(style, change.words(self.chart)), out);
    }

    /// Says what the event `number` has to do with the violated claim, if anything.
    fn describe_mark(&self, number: u64) -> Option<String> {
        let title = &self.chart.violated.as_ref()?.title;
        let names = self.chart.names_in_claim(number);
        if names.is_empty() {
            return None;
        }
        if title.starts_with(VIOLATES_LEMMA) {
            return Some(title.clone());
        }
        let names: Vec<String> = names.iter().map(|name| format!("`{name}`")).collect();
        Some(format!("{} in the claim", join_with_and(&names)))
    }

    /// Prints an event with its changes and sent messages. If variables of a violated claim stand
    /// for the event, they end its line, as in ``6  b receives ask from a  ← `e1` in the claim``.
    fn write_event(&mut self, number: u64, words: Words, out: &mut String) {
        let mark = self.describe_mark(number);
        let style = if mark.is_some() { self.palette.bad } else { self.palette.faint };
        let digits = number.to_string();
        let mut head = Words::default()
            .append_plain(" ".repeat(self.margin - digits.len()))
            .append_styled(style, digits)
            .append_plain("  ")
            .append_words(words);
        let event = usize::try_from(number).ok().and_then(|event| self.chart.events.get(event));
        let mut sends = event.and_then(|event| self.format_sends(&event.sends));
        let fits = |sends: &mut Words| {
            head.width_in_columns() + 2 + sends.width_in_columns() <= LINE_COLUMNS_MAX
        };
        if let Some(sends) = sends.take_if(fits) {
            head = head.append_plain("; ").append_words(sends);
        }
        if let Some(mark) = mark {
            head = head.append_plain("  ").append_styled(style, format!("← {mark}"));
        }
        head.write_line(out);
        if let Some(event) = event {
            self.write_changed_variables(event, out);
        }
        if let Some(sends) = sends {
            self.write_detail_line(sends, out);
        }
    }

    /// Prints a line `name: before → after` for each state variable that `event` changed.
    fn write_changed_variables(&self, event: &Event, out: &mut String) {
        for changed in &event.moment.changes {
            let words = Words::default().append_plain(format!("{}: ", changed.name));
            let before = if changed.before.is_empty() { "(no value)" } else { &changed.before };
            let words = words.append_styled(self.palette.faint, format!("{before} → "));
            self.write_detail_line(words.append_styled(self.palette.strong, &changed.after), out);
        }
    }

    /// Formats `sends` as in `sends ping to a, b`, or returns `None` if there are none. A message
    /// to several destinations is listed once.
    fn format_sends(&mut self, sends: &[Sent]) -> Option<Words> {
        let mut told: Vec<(&Sent, Vec<&str>)> = Vec::new();
        for send in sends {
            match told.iter_mut().find(|(known, _)| known.label == send.label) {
                Some((_, to)) => to.push(&send.to),
                None => told.push((send, vec![&send.to])),
            }
        }
        let each = told.into_iter().map(|(send, to)| {
            self.format_message(&send.label, send.colour)
                .append_plain(format!(" to {}", to.join(", ")))
        });
        let joined =
            each.reduce(|words, next| words.append_plain("; sends ").append_words(next))?;
        Some(Words::default().append_plain("sends ").append_words(joined))
    }

    /// Formats a message in its colour. Its body is shown in full the first time, and shortened
    /// afterwards.
    fn format_message(&mut self, label: &Label, colour: usize) -> Words {
        let style = if self.palette.is_coloured { terminal_style(colour) } else { Style::new() };
        let words = Words::default().append_styled(style, &label.header);
        let is_new = self.listed.insert(label.full());
        let value = if is_new { &label.full_value } else { &label.value };
        let words =
            if label.value.is_empty() { words } else { words.append_plain(format!(" {value}")) };
        if label.notes.is_empty() {
            words
        } else {
            words.append_styled(self.palette.faint, format!(" {}", label.remarks()))
        }
    }
}
