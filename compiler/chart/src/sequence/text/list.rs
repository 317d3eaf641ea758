//! Renders a chart as a list, for terminals that are too narrow for lanes.

use super::{columns, event_number_text, message_style};
use crate::palette::Palette;
use crate::sequence::{Arrow, Change, Chart, End, Row};

/// The placeholder for the sender of a message from outside the system.
const OUTSIDE: &str = "·";
/// The placeholder for a receiver that is not a location of the system.
const NOBODY: &str = "?";

/// Appends `chart` to `out` as a list, with one line per row.
pub(super) fn write_list(chart: &Chart, palette: &Palette, out: &mut String) {
    let names = chart.lanes.iter().map(|lane| columns(&lane.name));
    let widest = names.max().unwrap_or(0).max(1);
    let numbers = super::number_column_width(chart);
    for row in &chart.rows {
        match row {
            Row::Boots(boots) => {
                let names: Vec<&str> =
                    boots.iter().map(|boot| lane_name(chart, boot.lane)).collect();
                out.push_str(&format!("{:>numbers$}  {}\n", "boot", names.join(" ")));
            }
            Row::Change(change) => {
                let lane = change
                    .lane()
                    .map_or(String::new(), |lane| lane_name(chart, lane).to_owned() + " ");
                let style = match change {
                    Change::Recovery(_) | Change::Heal(_) => palette.good,
                    _ => palette.bad,
                };
                let words = change.words(chart);
                out.push_str(&format!("{:numbers$}  {lane}{style}{words}{style:#}\n", ""));
            }
            Row::Fold(fold) => out.push_str(&format!("{:numbers$}  … {}\n", "", fold.advice())),
            Row::Arrow(arrow) => write_message_line(chart, palette, arrow, numbers, widest, out),
        }
    }
}

/// Appends a line such as `3  a ──> b  ping` for the message `arrow`. The event number is padded to
/// `numbers` columns, and the names to `widest`.
fn write_message_line(
    chart: &Chart,
    palette: &Palette,
    arrow: &Arrow,
    numbers: usize,
    widest: usize,
    out: &mut String,
) {
    let number = match arrow.end {
        End::Event { number: event, .. } => event_number_text(chart, event),
        _ => String::new(),
    };
    let stroke = match arrow.end {
        End::Event { .. } | End::Output => "──>",
        End::Lost => "──×",
        End::Pending | End::Undelivered => "┄┄ ",
    };
    let from = arrow.from.map_or(OUTSIDE, |point| lane_name(chart, point.lane));
    let to = arrow.to.map_or(NOBODY, |lane| lane_name(chart, lane));
    let (from, stroke, to) = if arrow.is_action() { (to, " ◆ ", "") } else { (from, stroke, to) };
    let from = pad_right(from, widest);
    let to = pad_right(to, widest);
    let ink = message_style(palette, arrow.colour);
    let line = arrow.label.line();
    let rest = line.strip_prefix(&arrow.label.header).unwrap_or_default();
    let header = &arrow.label.header;
    let blanks = " ".repeat(numbers.saturating_sub(columns(&number)));
    out.push_str(&format!("{blanks}{number}  {from} {stroke} {to}  {ink}{header}{ink:#}{rest}\n"));
    if let End::Event { fault: Some(fault), .. } = &arrow.end {
        let bad = palette.bad;
        out.push_str(&format!("{:numbers$}  {bad}! {fault}{bad:#}\n", ""));
    }
}

fn lane_name(chart: &Chart, lane: usize) -> &str {
    chart.lanes.get(lane).map_or(NOBODY, |lane| lane.name.as_str())
}

fn pad_right(text: &str, width: usize) -> String {
    let blanks = width.saturating_sub(columns(text));
    format!("{text}{}", " ".repeat(blanks))
}
