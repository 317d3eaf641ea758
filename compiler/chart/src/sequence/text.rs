//! Renders a chart as plain text for terminals.
//!
//! Lanes are columns, and each message is a line. Its label is on the arrow if it fits, otherwise
//! on the line above. On narrow terminals the lanes move closer together. If there is not enough
//! room for them or for a label, the chart becomes a list.

use anstyle::Style;

use super::colours::on_terminal;
use super::{Arrow, Change, Chart, End, Label, Row};
use crate::palette::Palette;
use evc_deployment::columns::{char_columns, columns, lines};
use evc_deployment::contrast::shortened;

mod canvas;
mod list;

use canvas::Line;

/// The least distance between two lifelines.
const GAP_MIN: usize = 8;
/// The number of rows after which the lane names are repeated.
const REPEAT_ROWS: usize = 50;
/// The least number of rows between the last two lines of names.
const LAST_ROWS_MIN: usize = 10;
/// The columns that an arrow between lifelines needs besides its label.
const ARROW_COLUMNS: usize = 7;
/// The columns that an arrow from outside needs besides its label.
const ENTRY_COLUMNS: usize = 6;

/// Renders a chart without colours. The text ends in a line feed.
///
/// No line is longer than `width` columns, unless names and shortened values do not even fit into a
/// list. Without a width there is no limit.
pub fn text(chart: &Chart, width: Option<usize>) -> String {
    painted(chart, width, &Palette::PLAIN)
}

/// The chart as text with the styles of a terminal.
pub fn painted(chart: &Chart, width: Option<usize>, palette: &Palette) -> String {
    let Palette { strong, bad, .. } = palette;
    let mut out = format!("{strong}{}{strong:#}: {}\n", chart.spec, chart.circumstances);
    if let Some(violated) = &chart.violated {
        out.push_str(&format!("{bad}{}{bad:#}\n", violated.title));
    }
    out.push('\n');
    match Columns::fitted(chart, width) {
        Some(columns) => Drawing { chart, columns, width, palette }.write(&mut out),
        None => list::write(chart, palette, &mut out),
    }
    out
}

/// The style of a message.
fn ink(palette: &Palette, colour: usize) -> Style {
    if palette.is_coloured { on_terminal(colour) } else { Style::new() }
}

/// The number of an event, with the violated claim's name for it.
fn number(chart: &Chart, number: u64) -> String {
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
    fn fitted(chart: &Chart, width: Option<usize>) -> Option<Self> {
        let numbers = numbers(chart);
        // A label that is shortened again could lose the part in which it differs from others.
        let is_too_wide = |row: &Row| match (row, width) {
            (Row::Arrow(arrow), Some(width)) => numbers + columns(&arrow.label.line()) > width,
            _ => false,
        };
        if chart.rows.iter().any(is_too_wide) {
            return None;
        }
        let floors = floors(chart);
        // If there is not enough room, the labels of messages that do not pass between nodes are
        // the first to be put above their arrows.
        let wishes = [wishes(chart, &floors, true), wishes(chart, &floors, false)];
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

    fn of(&self, lane: usize) -> usize {
        self.lanes.get(lane).copied().unwrap_or(self.numbers)
    }
}

/// The width of the longest event number, plus one.
fn numbers(chart: &Chart) -> usize {
    let number = |row: &Row| match row {
        Row::Arrow(Arrow { end: End::Event { number: event, .. }, .. }) => {
            columns(&number(chart, *event))
        }
        _ => "boot".len(),
    };
    chart.rows.iter().map(number).max().unwrap_or(0) + 1
}

/// The least widths of the gaps: before the first lane, between neighbours, and after the last
/// lane.
fn floors(chart: &Chart) -> Vec<usize> {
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

/// The widths that the gaps need so that the labels of messages between neighbours fit on their
/// arrows. If `all` holds, this includes messages that enter, return or leave.
fn wishes(chart: &Chart, floors: &[usize], all: bool) -> Vec<usize> {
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
    fn write(&self, out: &mut String) {
        self.names().write(out);
        for (number, row) in self.chart.rows.iter().enumerate() {
            let left = self.chart.rows.len() - number;
            if number > 0 && number % REPEAT_ROWS == 0 && left >= LAST_ROWS_MIN {
                self.names().write(out);
            }
            match row {
                Row::Boots(boots) => {
                    let mut line = self.lifelines();
                    line.paint(0, "boot", self.palette.faint);
                    for boot in boots {
                        line.put(self.columns.of(boot.lane), if boot.halted { "○" } else { "●" });
                    }
                    line.write(out);
                }
                Row::Change(change) => self.change(change, out),
                Row::Fold(fold) => self.banner('⋮', &format!("… {}", fold.advice()), out),
                Row::Arrow(arrow) => self.message(arrow, out),
            }
        }
        self.names().write(out);
    }

    fn change(&self, change: &Change, out: &mut String) {
        let words = change.words(self.chart);
        let Some(lane) = change.lane() else { return self.banner('═', &words, out) };
        let sign = if matches!(change, Change::Recovery(_)) { '●' } else { '╳' };
        let mut line = self.lifelines();
        let is_good = matches!(change, Change::Recovery(_));
        let style = if is_good { self.palette.good } else { self.palette.bad };
        line.paint(self.columns.of(lane), &format!("{sign} {words}"), style);
        line.write(out);
    }

    /// Draws a text across all lanes, in a line of the character `sign`.
    fn banner(&self, sign: char, words: &str, out: &mut String) {
        let mut line = Line::default().with(self.palette.unsure);
        let end = self.columns.lanes.last().copied().unwrap_or(self.columns.numbers);
        for x in self.columns.numbers..=end {
            line.set(x, if sign == '═' || self.columns.has_lifeline(x) { sign } else { ' ' });
        }
        self.write_at(&format!(" {words}"), self.columns.numbers + 2, &mut line);
        line.write(out);
    }

    fn names(&self) -> Line {
        let mut line = Line::default().with(self.palette.strong);
        for (number, lane) in self.chart.lanes.iter().enumerate() {
            let x = self.columns.of(number);
            line.put(x.saturating_sub(columns(&lane.name) / 2), &lane.name);
        }
        line
    }

    fn lifelines(&self) -> Line {
        let mut line = Line::default().with(self.palette.faint);
        for (number, lane) in self.chart.lanes.iter().enumerate() {
            line.put(self.columns.of(number), if lane.external { "┊" } else { "│" });
        }
        line.with(Style::new())
    }

    fn message(&self, arrow: &Arrow, out: &mut String) {
        if arrow.returns() {
            return self.loop_back(arrow, out);
        }
        if arrow.is_action() {
            return self.action(arrow, out);
        }
        let label = arrow.label.line();
        let Some(stroke) = self.stroke(arrow, columns(&label)) else { return };
        let left = stroke.from.min(stroke.to);
        let right = stroke.from.max(stroke.to);
        let mut line = self.lifelines();
        self.draw(&stroke, &mut line);
        // Between the ends, there must be room for the label, a blank on either side, a part of the
        // line, and the head.
        if right - left >= columns(&label) + 6 {
            // The head takes one of the remaining columns.
            let spare = right - left - columns(&label);
            let middle = left + if stroke.from < stroke.to { spare / 2 } else { spare.div_ceil(2) };
            line.put(middle - 1, &format!(" {label} "));
            self.header(arrow, middle, &label, &mut line);
        } else {
            let mut above = self.lifelines();
            let x = self.write_at(&label, left + 2, &mut above);
            self.header(arrow, x, &label, &mut above);
            above.write(out);
        }
        self.number(arrow, &mut line);
        line.write(out);
        self.fault(arrow, out);
    }

    /// The line of an arrow whose label has this width; `None` if the arrow touches no lane.
    fn stroke(&self, arrow: &Arrow, label: usize) -> Option<Stroke> {
        let body = match arrow.end {
            End::Pending | End::Undelivered => '┄',
            _ => '─',
        };
        let from = arrow.from.map(|point| self.columns.of(point.lane));
        let same = arrow.from.map(|point| point.lane) == arrow.to;
        let ink = ink(self.palette, arrow.colour);
        match (from, arrow.to.map(|lane| self.columns.of(lane))) {
            (None, None) => None,
            (None, Some(to)) => {
                let before = self.columns.lanes.iter().rev().copied().find(|lane| *lane < to);
                let room = to - before.map_or(self.columns.numbers, |lane| lane + 1);
                let from = if label + 8 <= room { to - label - 7 } else { to - room.min(5) };
                Some(Stroke { from, to, start: Some('o'), body, head: self.tip(arrow, '>'), ink })
            }
            (Some(from), to) if to.is_none() || same => {
                let next = self.columns.lanes.iter().copied().find(|lane| *lane > from);
                let room = next.or(self.width).map_or(usize::MAX, |end| end - from.min(end));
                let to = from + if label + 7 <= room { label + 6 } else { 5 };
                Some(Stroke { from, to, start: Some('├'), body, head: self.tip(arrow, '>'), ink })
            }
            (Some(from), Some(to)) => {
                let (start, head) = if from < to { ('├', '>') } else { ('┤', '<') };
                Some(Stroke {
                    from,
                    to,
                    start: Some(start),
                    body,
                    head: self.tip(arrow, head),
                    ink,
                })
            }
            (Some(_), None) => None,
        }
    }

    fn tip(&self, arrow: &Arrow, head: char) -> char {
        match arrow.end {
            End::Event { .. } | End::Output => head,
            End::Lost => '×',
            End::Pending | End::Undelivered => ' ',
        }
    }

    fn draw(&self, stroke: &Stroke, line: &mut Line) {
        let Stroke { from, to, start, body, head, ink } = *stroke;
        line.pen = ink;
        let left = from.min(to) + 1;
        let right = from.max(to);
        for x in left..right {
            let crossed = self.columns.has_lifeline(x) && body == '─';
            line.set(x, if crossed { '┼' } else { body });
        }
        if let Some(start) = start {
            line.set(from, start);
        }
        // The arrow of a message that did not arrive ends before the lifeline.
        let short = if matches!(head, '<' | '>') { 1 } else { 2 };
        let tip = if from < to { to - short } else { to + short };
        for x in tip.min(to) + 1..tip.max(to) {
            line.set(x, ' ');
        }
        line.pen = if head == '×' { self.palette.bad } else { ink };
        line.set(tip, head);
        line.pen = Style::new();
    }

    /// Repeats the header at the start of a label in its colour.
    fn header(&self, arrow: &Arrow, x: usize, label: &str, line: &mut Line) {
        let Label { header, .. } = &arrow.label;
        if label.starts_with(header) {
            line.paint(x, header, ink(self.palette, arrow.colour));
        }
    }

    fn loop_back(&self, arrow: &Arrow, out: &mut String) {
        let x = arrow.to.map_or(0, |lane| self.columns.of(lane));
        let ink = ink(self.palette, arrow.colour);
        let mut line = self.lifelines();
        line.paint(x, "├──╮", ink);
        line.write(out);
        let mut line = self.lifelines();
        line.paint(x + 1, "<─╯", ink);
        let label = arrow.label.line();
        let fits = self.width.is_none_or(|width| x + 5 + columns(&label) <= width);
        if fits {
            line.put(x + 4, &format!(" {label}"));
            self.header(arrow, x + 5, &label, &mut line);
        }
        self.number(arrow, &mut line);
        line.write(out);
        if !fits {
            let mut below = self.lifelines();
            let x = self.write_at(&label, x + 2, &mut below);
            self.header(arrow, x, &label, &mut below);
            below.write(out);
        }
        self.fault(arrow, out);
    }

    /// A step that a process takes by itself: a mark on its lifeline, with the label beside it.
    fn action(&self, arrow: &Arrow, out: &mut String) {
        let x = arrow.to.map_or(0, |lane| self.columns.of(lane));
        let label = arrow.label.line();
        let fits = self.width.is_none_or(|width| x + 3 + columns(&label) <= width);
        let mut line = self.lifelines();
        if fits {
            line.put(x + 2, &format!("{label} "));
            self.header(arrow, x + 2, &label, &mut line);
        } else {
            let mut above = self.lifelines();
            let at = self.write_at(&label, x + 2, &mut above);
            self.header(arrow, at, &label, &mut above);
            above.write(out);
        }
        line.paint(x, "◆", ink(self.palette, arrow.colour));
        self.number(arrow, &mut line);
        line.write(out);
        self.fault(arrow, out);
    }

    fn number(&self, arrow: &Arrow, line: &mut Line) {
        if let End::Event { number: event, .. } = arrow.end {
            let number = number(self.chart, event);
            let is_marked = self.chart.mark(event).is_some();
            let style = if is_marked { self.palette.bad } else { self.palette.faint };
            let x = self.columns.numbers.saturating_sub(columns(&number) + 1);
            line.paint(x, &number, style);
        }
    }

    fn fault(&self, arrow: &Arrow, out: &mut String) {
        let (End::Event { fault: Some(fault), .. }, Some(lane)) = (&arrow.end, arrow.to) else {
            return;
        };
        let texts = lines("! ", "  ", fault, self.room());
        let widest = texts.iter().map(|text| columns(text)).max().expect("a text has a line");
        let x =
            self.columns.of(lane).min(self.columns.numbers + self.room().saturating_sub(widest));
        for text in texts {
            let mut line = self.lifelines();
            line.pen = self.palette.bad;
            self.write_at(&text, x, &mut line);
            line.write(out);
        }
    }

    /// The number of columns to the right of the event numbers.
    fn room(&self) -> usize {
        self.width.unwrap_or(usize::MAX).saturating_sub(self.columns.numbers)
    }

    /// Writes a text at a column, or further left if the width requires it, shortened if necessary.
    /// Returns the column.
    fn write_at(&self, text: &str, x: usize, line: &mut Line) -> usize {
        let text = shortened(text, self.room());
        let end = self.width.unwrap_or(usize::MAX);
        let x = x.min(end.saturating_sub(columns(&text)));
        line.put(x, &format!("{text} "));
        x
    }
}
