//! Renders a chart as a list, for terminals that are too narrow for lanes.

use super::{columns, ink, number};
use crate::palette::Palette;
use crate::sequence::{Arrow, Change, Chart, End, Row};

/// Stands for the sender of a message from outside the system.
const OUTSIDE: &str = "·";
/// Stands for a receiver that is not a location of the system.
const NOBODY: &str = "?";

/// Appends the list to `out`, with one line per row.
pub(super) fn write(chart: &Chart, palette: &Palette, out: &mut String) {
    let names = chart.lanes.iter().map(|lane| columns(&lane.name));
    let widest = names.max().unwrap_or(0).max(1);
    let numbers = super::numbers(chart);
    for row in &chart.rows {
        match row {
            Row::Boots(boots) => {
                let names: Vec<&str> = boots.iter().map(|boot| name(chart, boot.lane)).collect();
                out.push_str(&format!("{:>numbers$}  {}\n", "boot", names.join(" ")));
            }
            Row::Change(change) => {
                let lane =
                    change.lane().map_or(String::new(), |lane| name(chart, lane).to_owned() + " ");
                let style = match change {
                    Change::Recovery(_) | Change::Heal(_) => palette.good,
                    _ => palette.bad,
                };
                let words = change.words(chart);
                out.push_str(&format!("{:numbers$}  {lane}{style}{words}{style:#}\n", ""));
            }
            Row::Fold(fold) => out.push_str(&format!("{:numbers$}  … {}\n", "", fold.advice())),
            Row::Arrow(arrow) => message(chart, palette, arrow, numbers, widest, out),
        }
    }
}

/// A line about a message, after an event number. Names are padded to the given width.
fn message(
    chart: &Chart,
    palette: &Palette,
    arrow: &Arrow,
    numbers: usize,
    widest: usize,
    out: &mut String,
) {
    let number = match arrow.end {
        End::Event { number: event, .. } => number(chart, event),
        _ => String::new(),
    };
    let stroke = match arrow.end {
        End::Event { .. } | End::Output => "──>",
        End::Lost => "──×",
        End::Pending | End::Undelivered => "┄┄ ",
    };
    let from = arrow.from.map_or(OUTSIDE, |point| name(chart, point.lane));
    let to = arrow.to.map_or(NOBODY, |lane| name(chart, lane));
    let (from, stroke, to) = if arrow.is_action() { (to, " ◆ ", "") } else { (from, stroke, to) };
    let from = padded(from, widest);
    let to = padded(to, widest);
    let ink = ink(palette, arrow.colour);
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

fn name(chart: &Chart, lane: usize) -> &str {
    chart.lanes.get(lane).map_or(NOBODY, |lane| lane.name.as_str())
}

fn padded(text: &str, width: usize) -> String {
    let blanks = width.saturating_sub(columns(text));
    format!("{text}{}", " ".repeat(blanks))
}
