//! Renders a chart as plain text for terminals.
//!
//! Lanes are columns, and each message is a line. Its label is on the arrow if it fits, otherwise
//! on the line above. On narrow terminals the lanes move closer together. If there is not enough
//! room for them or for a label, the chart becomes a list.

use anstyle::Style;

use super::colours::terminal_style;
use super::{Arrow, Change, Chart, End, Label, Row};
use crate::palette::Palette;
use evc_deployment::columns::{char_columns, columns, wrap_lines};
use evc_deployment::contrast::shortened;

mod canvas;
mod list;

use canvas::Line;

/// The minimum distance between two lifelines.
const GAP_MIN: usize = 8;
/// The number of rows after which the lane names are repeated.
const REPEAT_ROWS: usize = 50;
/// The minimum number of rows between the last two lines of lane names.
const LAST_ROWS_MIN: usize = 10;
/// The columns that an arrow between lifelines needs besides its label.
const ARROW_COLUMNS: usize = 7;
/// The columns that an arrow from outside needs besides its label.
const ENTRY_COLUMNS: usize = 6;

/// Renders a chart without colours. The text ends in a line feed.
///
/// No line is longer than `width` columns, unless names and shortened values do not even fit into a
/// list. Without a width there is no limit.
pub fn render_text(chart: &Chart, width: Option<usize>) -> String {
    render_coloured_text(chart, width, &Palette::PLAIN)
}

/// Renders `chart` as text in the colours of `palette`. It becomes a list if the lanes do not fit
/// into `width` columns.
pub fn render_coloured_text(chart: &Chart, width: Option<usize>, palette: &Palette) -> String {
    let Palette { strong, bad, .. } = palette;
    let mut out = format!("{strong}{}{strong:#}: {}\n", chart.spec, chart.circumstances);
    if let Some(violated) = &chart.violated {
        out.push_str(&format!("{bad}{}{bad:#}\n", violated.title));
    }
    // Without rows, the chart would be only the names of the lanes, twice.
    if chart.rows.is_empty() {
        return out;
    }
    out.push('\n');
    match Columns::fit_to_width(chart, width) {
        Some(columns) => Drawing { chart, columns, width, palette }.write_chart(&mut out),
        None => list::write_list(chart, palette, &mut out),
    }
    out
}

/// Returns the terminal style for a message with the colour index `colour`, or no style if
/// `palette` has no colours.
fn message_style(palette: &Palette, colour: usize) -> Style {
    if palette.is_coloured { terminal_style(colour) } else { Style::new() }
}

/// Formats the event number `number`, preceded by the violated claim's label for that event, if
/// any.
fn event_number_text(chart: &Chart, number: u64) -> String {
    chart.mark(number).map_or_else(|| number.to_string(), |mark| format!("{mark} {number}"))
}

/// The positions of the lifelines.
struct Columns {
    /// The width of the event numbers.
    numbers: usize,
    lanes: Vec<usize>,
}

impl Columns {
    /// Places the lifelines as far apart as the labels require and the width allows; `None` if the
    /// width is too small.
    fn fit_to_width(chart: &Chart, width: Option<usize>) -> Option<Self> {
        let numbers = number_column_width(chart);
        // A label that is shortened again could lose the part in which it differs from others.
        let is_too_wide = |row: &Row| match (row, width) {
            (Row::Arrow(arrow), Some(width)) => numbers + columns(&arrow.label.line()) > width,
            _ => false,
        };
        if chart.rows.iter().any(is_too_wide) {
            return None;
        }
        let floors = minimum_gap_widths(chart);
        // If there is not enough room, the labels of messages that do not pass between nodes are
        // the first to be put above their arrows.
        let wishes = [
            preferred_gap_widths(chart, &floors, true),
            preferred_gap_widths(chart, &floors, false),
        ];
        let fits =
            |gaps: &[usize]| width.is_none_or(|width| numbers + gaps.iter().sum::<usize>() < width);
        let [all, some] = &wishes;
        let widest = some.iter().copied().max().unwrap_or(0);
        let at_most = |most: usize| -> Vec<usize> {
            let gap = |(wish, floor): (&usize, &usize)| (*wish).min(most).max(*floor);
            some.iter().zip(&floors).map(gap).collect()
        };
        let mut choices = std::iter::once(all.clone()).chain((0..=widest).rev().map(at_most));
        let gaps = choices.find(|gaps| fits(gaps))?;
        let mut x = numbers;
        let mut lanes = Vec::with_capacity(chart.lanes.len());
        for gap in gaps.iter().take(chart.lanes.len()) {
            x += gap;
            lanes.push(x);
        }
        Some(Self { numbers, lanes })
    }

    fn has_lifeline(&self, x: usize) -> bool {
        self.lanes.binary_search(&x).is_ok()
    }

    /// Returns the column of the lifeline of `lane`.
    fn x_of_lane(&self, lane: usize) -> usize {
        self.lanes.get(lane).copied().unwrap_or(self.numbers)
    }
}

/// Returns the width of the column of event numbers: that of the longest number, plus one.
fn number_column_width(chart: &Chart) -> usize {
    let number = |row: &Row| match row {
        Row::Arrow(Arrow { end: End::Event { number: event, .. }, .. }) => {
            columns(&event_number_text(chart, *event))
        }
        _ => "boot".len(),
    };
    chart.rows.iter().map(number).max().unwrap_or(0) + 1
}

/// Returns the minimum width of each gap: before the first lane, between neighbouring lanes, and
/// after the last lane.
fn minimum_gap_widths(chart: &Chart) -> Vec<usize> {
    let half = |lane: Option<&super::Lane>| lane.map_or(0, |lane| columns(&lane.name) / 2 + 1);
    let gap = |number: usize| {
        let before = number.checked_sub(1).and_then(|lane| chart.lanes.get(lane));
        let after = chart.lanes.get(number);
        let names = half(before) + half(after);
        match (before, after) {
            (Some(_), Some(_)) => names.max(GAP_MIN),
            (None, Some(_)) => names.max(ENTRY_COLUMNS),
            (Some(_), None) | (None, None) => names,
        }
    };
    (0..=chart.lanes.len()).map(gap).collect()
}

/// Returns the width that each gap needs so that the labels of messages between neighbouring lanes
/// fit on their arrows. If `all` is set, this includes actions and messages that enter, leave or
/// return to their sender.
fn preferred_gap_widths(chart: &Chart, floors: &[usize], all: bool) -> Vec<usize> {
    let mut wishes = floors.to_vec();
    for row in &chart.rows {
        let Row::Arrow(arrow) = row else { continue };
        let label = columns(&arrow.label.line());
        let (gap, wish) = match (arrow.from.map(|point| point.lane), arrow.to) {
            (None, Some(to)) if arrow.is_action() && all => (to + 1, label + 4),
            (None, Some(_)) if arrow.is_action() => continue,
            (None, Some(to)) if all => (to, label + ENTRY_COLUMNS + 3),
            (Some(from), Some(to)) if from + 1 == to => (to, label + ARROW_COLUMNS),
            (Some(from), Some(to)) if to + 1 == from => (from, label + ARROW_COLUMNS),
            (Some(from), to) if all && (to.is_none() || to == Some(from)) => {
                (from + 1, label + ARROW_COLUMNS)
            }
            _ => continue,
        };
        if let Some(widest) = wishes.get_mut(gap) {
            *widest = wish.max(*widest);
        }
    }
    wishes
}

struct Drawing<'a> {
    chart: &'a Chart,
    columns: Columns,
    width: Option<usize>,
    palette: &'a Palette,
}

/// The part of an arrow on one line: its ends, and the characters to draw.
struct Stroke {
    from: usize,
    to: usize,
    start: Option<char>,
    body: char,
    head: char,
    ink: Style,
}

impl Drawing<'_> {
    /// Appends all rows of the chart to `out`, with the lane names at the top, at the bottom and at
    /// regular intervals.
    fn write_chart(&self, out: &mut String) {
        self.lane_names_line().write(out);
        for (number, row) in self.chart.rows.iter().enumerate() {
            let left = self.chart.rows.len() - number;
            if number > 0 && number % REPEAT_ROWS == 0 && left >= LAST_ROWS_MIN {
                self.lane_names_line().write(out);
            }
            match row {
                Row::Boots(boots) => {
                    let mut line = self.lifelines_line();
                    line.put_styled_text(0, "boot", self.palette.faint);
                    for boot in boots {
                        line.put_text(
                            self.columns.x_of_lane(boot.lane),
                            if boot.halted { "○" } else { "●" },
                        );
                    }
                    line.write(out);
                }
                Row::Change(change) => self.write_environment_change(change, out),
                Row::Fold(fold) => self.write_banner('⋮', &format!("… {}", fold.advice()), out),
                Row::Arrow(arrow) => self.write_message(arrow, out),
            }
        }
        self.lane_names_line().write(out);
    }

    fn write_environment_change(&self, change: &Change, out: &mut String) {
        let words = change.words(self.chart);
        let Some(lane) = change.lane() else { return self.write_banner('═', &words, out) };
        let sign = if matches!(change, Change::Recovery(_)) { '●' } else { '╳' };
        let mut line = self.lifelines_line();
        let is_good = matches!(change, Change::Recovery(_));
        let style = if is_good { self.palette.good } else { self.palette.bad };
        line.put_styled_text(self.columns.x_of_lane(lane), &format!("{sign} {words}"), style);
        line.write(out);
    }

    /// Draws a text across all lanes, in a line of the character `sign`.
    fn write_banner(&self, sign: char, words: &str, out: &mut String) {
        let mut line = Line::default().with_pen(self.palette.unsure);
        let end = self.columns.lanes.last().copied().unwrap_or(self.columns.numbers);
        for x in self.columns.numbers..=end {
            line.put_char(x, if sign == '═' || self.columns.has_lifeline(x) { sign } else { ' ' });
        }
        self.write_at(&format!(" {words}"), self.columns.numbers + 2, &mut line);
        line.write(out);
    }

    fn lane_names_line(&self) -> Line {
        let mut line = Line::default().with_pen(self.palette.strong);
        for (number, lane) in self.chart.lanes.iter().enumerate() {
            let x = self.columns.x_of_lane(number);
            line.put_text(x.saturating_sub(columns(&lane.name) / 2), &lane.name);
        }
        line
    }

    /// Returns a line that contains only the lifelines.
    fn lifelines_line(&self) -> Line {
        let mut line = Line::default().with_pen(self.palette.faint);
        for (number, lane) in self.chart.lanes.iter().enumerate() {
            line.put_text(self.columns.x_of_lane(number), if lane.external { "┊" } else { "│" });
        }
        line.with_pen(Style::new())
    }

    /// Writes the arrow of a message. Its label is on the arrow if it fits, and otherwise on the
    /// line above.
    fn write_message(&self, arrow: &Arrow, out: &mut String) {
        if arrow.returns() {
            return self.write_self_message(arrow, out);
        }
        if arrow.is_action() {
            return self.write_action(arrow, out);
        }
        let label = arrow.label.line();
        let Some(stroke) = self.stroke_for_arrow(arrow, columns(&label)) else { return };
        let left = stroke.from.min(stroke.to);
        let right = stroke.from.max(stroke.to);
        let mut line = self.lifelines_line();
        self.draw_stroke(&stroke, &mut line);
        // Between the ends, there must be room for the label, a blank on either side, a part of the
        // line, and the head.
        if right - left >= columns(&label) + 6 {
            // The head takes one of the remaining columns.
            let spare = right - left - columns(&label);
            let middle = left + if stroke.from < stroke.to { spare / 2 } else { spare.div_ceil(2) };
            line.put_text(middle - 1, &format!(" {label} "));
            self.colour_header(arrow, middle, &label, &mut line);
        } else {
            let mut above = self.lifelines_line();
            let x = self.write_at(&label, left + 2, &mut above);
            self.colour_header(arrow, x, &label, &mut above);
            above.write(out);
        }
        self.paint_event_number(arrow, &mut line);
        line.write(out);
        self.write_fault(arrow, out);
    }

    /// Computes the ends and the characters of `arrow`, whose label is `label` columns wide.
    /// Returns `None` if the arrow touches no lane.
    fn stroke_for_arrow(&self, arrow: &Arrow, label: usize) -> Option<Stroke> {
        let body = match arrow.end {
            End::Pending | End::Undelivered => '┄',
            _ => '─',
        };
        let from = arrow.from.map(|point| self.columns.x_of_lane(point.lane));
        let same = arrow.from.map(|point| point.lane) == arrow.to;
        let ink = message_style(self.palette, arrow.colour);
        match (from, arrow.to.map(|lane| self.columns.x_of_lane(lane))) {
            (None, None) => None,
            (None, Some(to)) => {
                let before = self.columns.lanes.iter().rev().copied().find(|lane| *lane < to);
                let room = to - before.map_or(self.columns.numbers, |lane| lane + 1);
                let from = if label + 8 <= room { to - label - 7 } else { to - room.min(5) };
                Some(Stroke {
                    from,
                    to,
                    start: Some('o'),
                    body,
                    head: self.tip_character(arrow, '>'),
                    ink,
                })
            }
            (Some(from), to) if to.is_none() || same => {
                let next = self.columns.lanes.iter().copied().find(|lane| *lane > from);
                let room = next.or(self.width).map_or(usize::MAX, |end| end - from.min(end));
                let to = from + if label + 7 <= room { label + 6 } else { 5 };
                Some(Stroke {
                    from,
                    to,
                    start: Some('├'),
                    body,
                    head: self.tip_character(arrow, '>'),
                    ink,
                })
            }
            (Some(from), Some(to)) => {
                let (start, head) = if from < to { ('├', '>') } else { ('┤', '<') };
                Some(Stroke {
                    from,
                    to,
                    start: Some(start),
                    body,
                    head: self.tip_character(arrow, head),
                    ink,
                })
            }
            (Some(_), None) => None,
        }
    }

    /// Returns the character at the end of `arrow`: `head` if the message arrived, `×` if it was
    /// lost, or else a blank.
    fn tip_character(&self, arrow: &Arrow, head: char) -> char {
        match arrow.end {
            End::Event { .. } | End::Output => head,
            End::Lost => '×',
            End::Pending | End::Undelivered => ' ',
        }
    }

    fn draw_stroke(&self, stroke: &Stroke, line: &mut Line) {
        let Stroke { from, to, start, body, head, ink } = *stroke;
        line.pen = ink;
        let left = from.min(to) + 1;
        let right = from.max(to);
        for x in left..right {
            let crossed = self.columns.has_lifeline(x) && body == '─';
            line.put_char(x, if crossed { '┼' } else { body });
        }
        if let Some(start) = start {
            line.put_char(from, start);
        }
        // The arrow of a message that did not arrive ends before the lifeline.
        let short = if matches!(head, '<' | '>') { 1 } else { 2 };
        let tip = if from < to { to - short } else { to + short };
        for x in tip.min(to) + 1..tip.max(to) {
            line.put_char(x, ' ');
        }
        line.pen = if head == '×' { self.palette.bad } else { ink };
        line.put_char(tip, head);
        line.pen = Style::new();
    }

    /// Repaints the header at the start of `label`, which begins at column `x`, in the message's
    /// colour.
    fn colour_header(&self, arrow: &Arrow, x: usize, label: &str, line: &mut Line) {
        let Label { header, .. } = &arrow.label;
        if label.starts_with(header) {
            line.put_styled_text(x, header, message_style(self.palette, arrow.colour));
        }
    }

    /// Writes the looped arrow of a message that a node sent to itself.
    fn write_self_message(&self, arrow: &Arrow, out: &mut String) {
        let x = arrow.to.map_or(0, |lane| self.columns.x_of_lane(lane));
        let ink = message_style(self.palette, arrow.colour);
        let mut line = self.lifelines_line();
        line.put_styled_text(x, "├──╮", ink);
        line.write(out);
        let mut line = self.lifelines_line();
        line.put_styled_text(x + 1, "<─╯", ink);
        let label = arrow.label.line();
        let fits = self.width.is_none_or(|width| x + 5 + columns(&label) <= width);
        if fits {
            line.put_text(x + 4, &format!(" {label}"));
            self.colour_header(arrow, x + 5, &label, &mut line);
        }
        self.paint_event_number(arrow, &mut line);
        line.write(out);
        if !fits {
            let mut below = self.lifelines_line();
            let x = self.write_at(&label, x + 2, &mut below);
            self.colour_header(arrow, x, &label, &mut below);
            below.write(out);
        }
        self.write_fault(arrow, out);
    }

    /// Writes an action, a step that a process takes by itself, as a `◆` on its lifeline with the
    /// label beside it.
    fn write_action(&self, arrow: &Arrow, out: &mut String) {
        let x = arrow.to.map_or(0, |lane| self.columns.x_of_lane(lane));
        let label = arrow.label.line();
        let fits = self.width.is_none_or(|width| x + 3 + columns(&label) <= width);
        let mut line = self.lifelines_line();
        if fits {
            line.put_text(x + 2, &format!("{label} "));
            self.colour_header(arrow, x + 2, &label, &mut line);
        } else {
            let mut above = self.lifelines_line();
            let at = self.write_at(&label, x + 2, &mut above);
            self.colour_header(arrow, at, &label, &mut above);
            above.write(out);
        }
        line.put_styled_text(x, "◆", message_style(self.palette, arrow.colour));
        self.paint_event_number(arrow, &mut line);
        line.write(out);
        self.write_fault(arrow, out);
    }

    fn paint_event_number(&self, arrow: &Arrow, line: &mut Line) {
        if let End::Event { number: event, .. } = arrow.end {
            let number = event_number_text(self.chart, event);
            let is_marked = self.chart.mark(event).is_some();
            let style = if is_marked { self.palette.bad } else { self.palette.faint };
            let x = self.columns.numbers.saturating_sub(columns(&number) + 1);
            line.put_styled_text(x, &number, style);
        }
    }

    /// Writes the run-time error of the event that received `arrow`, if it had one.
    fn write_fault(&self, arrow: &Arrow, out: &mut String) {
        let (End::Event { fault: Some(fault), .. }, Some(lane)) = (&arrow.end, arrow.to) else {
            return;
        };
        let texts = wrap_lines("! ", "  ", fault, self.available_columns());
        let widest = texts.iter().map(|text| columns(text)).max().expect("a text has a line");
        let x = self
            .columns
            .x_of_lane(lane)
            .min(self.columns.numbers + self.available_columns().saturating_sub(widest));
        for text in texts {
            let mut line = self.lifelines_line();
            line.pen = self.palette.bad;
            self.write_at(&text, x, &mut line);
            line.write(out);
        }
    }

    /// The number of columns to the right of the event numbers.
    fn available_columns(&self) -> usize {
        self.width.unwrap_or(usize::MAX).saturating_sub(self.columns.numbers)
    }

    /// Writes a text at a column, or further left if the width requires it, shortened if necessary.
    /// Returns the column.
    fn write_at(&self, text: &str, x: usize, line: &mut Line) -> usize {
        let text = shortened(text, self.available_columns());
        let end = self.width.unwrap_or(usize::MAX);
        let x = x.min(end.saturating_sub(columns(&text)));
        line.put_text(x, &format!("{text} "));
        x
    }
}
