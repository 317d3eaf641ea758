//! Draws calls as intervals, one below the other. Time runs to the right, and shows only the order
//! of events, not their distances.

use std::collections::BTreeSet;

use evc_deployment::columns::{columns, printable};
use evc_deployment::contrast::{Widths, shorten_together, shortened};

use crate::markup::escape_xml;

/// The width limits for shortening labels.
const LABEL_WIDTHS: Widths = Widths { shared: 60, differing: 60, distinct: 100 };

/// The maximum width of the actor column and of the position column.
const NAME_COLUMNS_MAX: usize = 60;

/// The dimensions of the SVG picture in pixels: a character, a row, a time step, and the margin.
const CHARACTER: usize = 8;
const ROW: usize = 26;
const STEP: usize = 36;
const MARGIN: usize = 16;

const STYLE: &str = "\
text{font:13px ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace;\
fill:#1f2328;white-space:pre}
.paper{fill:#fff}.title{font-weight:700}.note{fill:#57606a}.rule{stroke:#d0d7de}
.call{fill:#54aeff}.wrong{fill:#fa4549}.open{fill:none;stroke:#8c959f;stroke-dasharray:4 3}
@media (prefers-color-scheme:dark){text{fill:#e6edf3}.paper{fill:#0d1117}.note{fill:#9aa6b2}\
.rule{stroke:#30363d}.call{fill:#1f6feb}.wrong{fill:#da3633}}
";

/// A call, drawn as the interval from its start to its end.
#[derive(Clone, Debug)]
pub struct Interval {
    /// The client.
    pub actor: String,
    /// A description of the operation.
    pub label: String,
    /// The position in the file at which the call is recorded.
    pub place: String,
    /// The time of its start.
    pub from: usize,
    /// The time of its end, if it has one.
    pub to: Option<usize>,
}

/// Returns the actor, label and position of each interval as table cells. Long labels are shortened
/// so that their differences stay visible.
fn table_cells(intervals: &[Interval]) -> Vec<[String; 3]> {
    let labels: Vec<String> = intervals.iter().map(|it| printable(&it.label)).collect();
    let name = |text: &str| shortened(&printable(text), NAME_COLUMNS_MAX);
    let labelled = intervals.iter().zip(shorten_together(&labels, LABEL_WIDTHS));
    labelled
        .map(|(interval, label)| [name(&interval.actor), label, name(&interval.place)])
        .collect()
}

/// The rows of an interval chart. Each row has its padded cells, and the time steps of its start
/// and its end.
struct Layout {
    rows: Vec<(String, usize, Option<usize>)>,
    steps: usize,
}

impl Layout {
    fn from_intervals(intervals: &[Interval]) -> Self {
        let times: BTreeSet<usize> =
            intervals.iter().flat_map(|it| it.to.into_iter().chain([it.from])).collect();
        let step = |time: usize| times.range(..time).count();
        let cells = table_cells(intervals);
        let column = |at: usize| cells.iter().filter_map(move |row| row.get(at));
        let width = |at| column(at).map(|cell| columns(cell)).max().unwrap_or(0);
        let widths = [0, 1, 2].map(width);
        let row = |(interval, cells): (&Interval, &[String; 3])| {
            let padded = cells
                .iter()
                .zip(widths)
                .map(|(cell, width)| format!("{cell}{}", " ".repeat(width + 2 - columns(cell))));
            (padded.collect(), step(interval.from), interval.to.map(step))
        };
        Self { rows: intervals.iter().zip(&cells).map(row).collect(), steps: times.len() }
    }
}

/// Renders `intervals` as indented lines of text, each with a bar such as `├───┤`.
pub fn render_text(intervals: &[Interval]) -> String {
    let Layout { rows, steps } = Layout::from_intervals(intervals);
    let line = |(cells, from, to): (String, usize, Option<usize>)| {
        let bar = match to {
            Some(to) => format!("├{}┤", "─".repeat(2 * (to - from) - 1)),
            None => format!("├{}", "┄".repeat(2 * (steps - from) - 1)),
        };
        format!("  {cells}{}{bar}\n", " ".repeat(2 * from))
    };
    rows.into_iter().map(line).collect()
}

/// Renders `intervals` as an SVG file, with `title` above them and `notes` below. The interval that
/// ends last is highlighted.
pub fn render_svg(title: &str, intervals: &[Interval], notes: &[String]) -> String {
    let Layout { rows, steps } = Layout::from_intervals(intervals);
    let escaped = |text: &str| escape_xml(&printable(text));
    let left = MARGIN + CHARACTER * rows.first().map_or(0, |(cells, ..)| columns(cells));
    let right = left + STEP * steps;
    let longest = notes.iter().map(|note| columns(note)).fold(columns(title), usize::max);
    let width = right.max(MARGIN + CHARACTER * longest) + MARGIN;
    let height = ROW * (rows.len() + notes.len() + 1) + 2 * MARGIN;
    let line = |class: &str, row: usize, text: &str| {
        let y = MARGIN + ROW * row + ROW * 2 / 3;
        format!(
            "<text class=\"{class}\" x=\"{MARGIN}\" y=\"{y}\" xml:space=\"preserve\">{}</text>\n",
            escaped(text)
        )
    };
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" role=\"img\">\n<title>{}</title>\n<style>\n{STYLE}</style>\n\
         <rect class=\"paper\" width=\"{width}\" height=\"{height}\"/>\n{}",
        escaped(title),
        line("title", 0, title),
    );
    let [top, bottom] = [1, rows.len() + 1].map(|row| MARGIN + ROW * row);
    for x in (left..right).step_by(STEP) {
        out += &format!("<path class=\"rule\" d=\"M{x} {top}V{bottom}\"/>\n");
    }
    let last = rows.iter().filter_map(|(.., to)| *to).max();
    for ((cells, from, to), row) in rows.iter().zip(1..) {
        let class = match to {
            None => "open",
            _ if *to == last => "wrong",
            Some(_) => "call",
        };
        out += &line(if to.is_some() { "row" } else { "note" }, row, cells.trim_end());
        out += &format!(
            "<rect class=\"{class}\" x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" rx=\"4\"/>\n",
            left + STEP * from,
            MARGIN + ROW * row + ROW / 4,
            STEP * (to.unwrap_or(steps) - from),
            ROW / 2,
        );
    }
    out.extend(notes.iter().zip(rows.len() + 1..).map(|(note, row)| line("note", row, note)));
    out + "</svg>\n"
}
