//! Renders a chart as a self-contained SVG file.
//!
//! All coordinates are integers, so the same chart gives the same bytes on every machine. The
//! picture follows the reader's preference for a light or dark background. Tooltips show the full
//! text of shortened labels.

use std::collections::BTreeSet;
use std::fmt::{self, Display, Formatter};

use super::colours::css_colours;
use super::place::{
    BANNER_COLUMNS_MAX, GROUND_EDGE, GUTTER, MARGIN, MARK_COLUMNS_MAX, NAME_BOX, Placement, ROW,
    Side, Texts, banner_text, compute_placement, name_width,
};
use super::{Arrow, Boot, Change, Chart, End, Lane, Row};
use evc_deployment::contrast::shortened;

const STYLE: &str = "\
text{font:12px ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace;\
fill:#1f2328;white-space:pre}
.paper{fill:#fff}.outside{fill:#f3f5f8}
.title{font:600 17px system-ui,-apple-system,'Segoe UI','DejaVu Sans',sans-serif}
.about{font:400 12px system-ui,-apple-system,'Segoe UI','DejaVu Sans',sans-serif;fill:#656d76}
.box{fill:#fff;stroke:#8c959f;stroke-width:1.2}.box.ext{stroke-dasharray:4 3;fill:#f3f5f8}
.name{font-weight:600;font-size:13px;text-anchor:middle}
.life{stroke:#d0d7de;stroke-width:1.5}.ext.life,.dead{stroke-dasharray:3 5}
.no{fill:#8c959f;font-size:10px;text-anchor:end}.note{fill:#656d76}.h{font-weight:700}
.line{fill:none;stroke-width:1.5;stroke-linejoin:round}
.open .line{stroke-dasharray:5 4}
.ring{fill:#fff;stroke-width:1.5}
.boot{fill:#fff;stroke:#8c959f;stroke-width:1.5}.boot.halted{stroke-dasharray:2 2}
.cross{stroke:#cf222e;stroke-width:2;fill:none}.alarm{fill:#cf222e}
.m:hover .line{stroke-width:3}
.seen{fill:none;stroke:#cf222e;stroke-width:2}.no.alarm{font-weight:700}
.fold rect{fill:#eaeef2}.fold text,.parting text{fill:#57606a;font-style:italic}
.parted{fill:#fff4d6}.parting rect{fill:#ffe7a8}.risen{fill:#1a7f37}
";

const DARK_STYLE: &str = "\
text{fill:#e6edf3}.paper{fill:#0d1117}.outside{fill:#161b22}.about,.note{fill:#8b949e}
.box{fill:#0d1117;stroke:#6e7681}.box.ext{fill:#161b22}.life{stroke:#30363d}.no{fill:#6e7681}
.fold rect{fill:#21262d}.fold text,.parting text{fill:#adbac7}
.parted{fill:#241f12}.parting rect{fill:#4a3a10}.risen{fill:#3fb950}
.ring,.boot{fill:#0d1117}.boot{stroke:#6e7681}.cross,.seen{stroke:#ff7b72}.alarm{fill:#ff7b72}
";

/// Renders a chart as an SVG file.
pub fn render_svg(chart: &Chart) -> String {
    Picture { chart, placement: compute_placement(chart) }.to_string()
}

/// Escapes a text for XML.
struct Escaped<'a>(&'a str);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for c in self.0.chars() {
            match c {
                '&' => f.write_str("&amp;")?,
                '<' => f.write_str("&lt;")?,
                '>' => f.write_str("&gt;")?,
                '"' => f.write_str("&quot;")?,
                '\'' => f.write_str("&apos;")?,
                _ => write!(f, "{c}")?,
            }
        }
        Ok(())
    }
}

struct Picture<'a> {
    chart: &'a Chart,
    placement: Placement,
}

impl Display for Picture<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Placement { width, height, .. } = self.placement;
        let spec = Escaped(&self.chart.spec);
        let about = Escaped(&self.chart.circumstances);
        writeln!(
            f,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"0 0 {width} {height}\" role=\"img\" xml:space=\"preserve\">"
        )?;
        writeln!(f, "<title>{spec}: {about}</title>")?;
        self.write_style_sheet(f)?;
        writeln!(f, "<rect class=\"paper\" width=\"{width}\" height=\"{height}\"/>")?;
        self.draw_external_background(f)?;
        self.draw_partitions(f)?;
        write!(
            f,
            "<text class=\"title\" x=\"{MARGIN}\" y=\"28\">{spec}\
             <tspan class=\"about\" dx=\"12\">{about}</tspan>"
        )?;
        if let Some(violated) = &self.chart.violated {
            let title = Escaped(&violated.title);
            write!(f, "<tspan class=\"about alarm\" dx=\"12\">{title}</tspan>")?;
        }
        f.write_str("</text>\n")?;
        for (lane, x) in self.chart.lanes.iter().zip(&self.placement.lanes) {
            self.draw_lifeline(lane, *x, f)?;
        }
        self.draw_downtimes(f)?;
        let rows = self.chart.rows.iter().zip(&self.placement.rows);
        for ((row, y), texts) in rows.zip(&self.placement.texts) {
            self.draw_row(row, *y, texts, f)?;
        }
        // Dots are drawn over the lines that start at them.
        for (row, y) in self.chart.rows.iter().zip(&self.placement.rows) {
            match row {
                Row::Arrow(arrow) => self.draw_event_dot(arrow, *y, f)?,
                // Lines must not cross the text of a fold.
                Row::Fold(fold) => self.draw_banner("fold", &fold.advice(), *y, f)?,
                Row::Boots(_) | Row::Change(_) => {}
            }
        }
        for y in &self.placement.bands {
            self.draw_lane_names(*y, f)?;
        }
        f.write_str("</svg>\n")
    }
}

impl Picture<'_> {
    fn write_style_sheet(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let colour = |f: &mut Formatter<'_>, number: usize, colour: &str| {
            writeln!(
                f,
                ".c{number} .line,.c{number} .ring,.c{number}.ring{{stroke:{colour}}}\
                 .c{number} .head,.c{number} .h,.c{number}.dot{{fill:{colour}}}"
            )
        };
        let arrows = self.chart.rows.iter().filter_map(|row| match row {
            Row::Arrow(arrow) => Some(arrow.colour),
            _ => None,
        });
        let colours: BTreeSet<usize> = arrows.collect();
        write!(f, "<style>\n{STYLE}")?;
        for number in &colours {
            colour(f, *number, css_colours(*number).0)?;
        }
        write!(f, "@media (prefers-color-scheme:dark){{\n{DARK_STYLE}")?;
        for number in &colours {
            colour(f, *number, css_colours(*number).1)?;
        }
        f.write_str("}\n</style>\n")
    }

    /// Draws the background of external lanes.
    fn draw_external_background(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut lanes = self.chart.lanes.iter().zip(&self.placement.lanes);
        let Some((lane, x)) = lanes.find(|(lane, _)| lane.external) else { return Ok(()) };
        let left = x - name_width(&lane.name) / 2 - GROUND_EDGE;
        let (top, bottom) = self.lifeline_extent();
        let right = self.placement.width - left - MARGIN / 2;
        let height = bottom - top;
        writeln!(
            f,
            "<rect class=\"outside\" x=\"{left}\" y=\"{}\" width=\"{right}\" height=\"{}\" \
             rx=\"8\"/>",
            top - NAME_BOX / 2 - 6,
            height + NAME_BOX + 12
        )
    }

    /// The vertical positions of the start and the end of lifelines.
    fn lifeline_extent(&self) -> (i64, i64) {
        let bands = &self.placement.bands;
        (bands.first().copied().unwrap_or(0), bands.last().copied().unwrap_or(0))
    }

    fn draw_lifeline(&self, lane: &Lane, x: i64, f: &mut Formatter<'_>) -> fmt::Result {
        let (top, bottom) = self.lifeline_extent();
        let class = if lane.external { "life ext" } else { "life" };
        writeln!(f, "<path class=\"{class}\" d=\"M{x} {top}V{bottom}\"/>")
    }

    /// Returns the vertical position of `row`, or the bottom of the lifelines if `row` is `None`.
    fn y_of_row_or_bottom(&self, row: Option<usize>) -> i64 {
        row.map_or(self.lifeline_extent().1, |row| self.y_of_row(row))
    }

    /// Draws the lifelines of crashed nodes as dashed for as long as the nodes are down.
    fn draw_downtimes(&self, f: &mut Formatter<'_>) -> fmt::Result {
        for (lane, row, end) in self.chart.downs() {
            let Some(x) = self.placement.lanes.get(lane) else { continue };
            let y = self.y_of_row(row);
            let bottom = self.y_of_row_or_bottom(end);
            writeln!(
                f,
                "<path class=\"paper\" d=\"M{} {y}h4V{bottom}h-4z\"/>\
                 <path class=\"life dead\" d=\"M{x} {y}V{bottom}\"/>",
                x - 2
            )?;
        }
        Ok(())
    }

    /// Draws the backgrounds of the periods in which the network was partitioned.
    fn draw_partitions(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let left = self.placement.numbers - 8;
        let right = self.placement.width - MARGIN / 2;
        for (row, end) in self.chart.partitions() {
            let y = self.y_of_row(row);
            let bottom = self.y_of_row_or_bottom(end);
            writeln!(
                f,
                "<rect class=\"parted\" x=\"{left}\" y=\"{y}\" width=\"{}\" height=\"{}\"/>",
                right - left,
                bottom - y
            )?;
        }
        Ok(())
    }

    fn draw_lane_names(&self, y: i64, f: &mut Formatter<'_>) -> fmt::Result {
        for (lane, x) in self.chart.lanes.iter().zip(&self.placement.lanes) {
            let width = name_width(&lane.name);
            let class = if lane.external { "box ext" } else { "box" };
            writeln!(
                f,
                "<rect class=\"{class}\" x=\"{}\" y=\"{}\" width=\"{width}\" \
                 height=\"{NAME_BOX}\" rx=\"6\"/><text class=\"name\" x=\"{x}\" y=\"{}\">{}</text>",
                x - width / 2,
                y - NAME_BOX / 2,
                y + 5,
                Escaped(&lane.name)
            )?;
        }
        Ok(())
    }

    fn draw_row(&self, row: &Row, y: i64, texts: &Texts, f: &mut Formatter<'_>) -> fmt::Result {
        match row {
            Row::Boots(boots) => self.draw_boot_row(boots, y, f),
            Row::Arrow(arrow) => self.draw_message(arrow, y, texts, f),
            Row::Change(change) => self.draw_environment_change(row, change, y, texts, f),
            Row::Fold(_) => Ok(()),
        }
    }

    /// Draws an action of the environment: a cross for a crash, a dot for a recovery, or else a
    /// banner.
    fn draw_environment_change(
        &self,
        row: &Row,
        change: &Change,
        y: i64,
        texts: &Texts,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        let Some(x) = change.lane().and_then(|lane| self.placement.lanes.get(lane)) else {
            return self.draw_banner(
                "parting",
                &banner_text(self.chart, row).unwrap_or_default(),
                y,
                f,
            );
        };
        let class = if matches!(change, Change::Recovery(_)) {
            writeln!(f, "<circle class=\"risen\" cx=\"{x}\" cy=\"{y}\" r=\"5\"/>")?;
            "risen"
        } else {
            draw_cross(*x, y, 7, f)?;
            "alarm"
        };
        self.draw_status_text(class, &change.words(self.chart), texts, f)
    }

    /// Draws a text across all lanes.
    fn draw_banner(&self, class: &str, words: &str, y: i64, f: &mut Formatter<'_>) -> fmt::Result {
        let left = self.placement.numbers - 8;
        let top = y - ROW / 2 + 3;
        let height = ROW - 6;
        let width = self.placement.width - MARGIN / 2 - left;
        writeln!(
            f,
            "<g class=\"{class}\"><title>{}</title>\
             <rect x=\"{left}\" y=\"{top}\" width=\"{width}\" height=\"{height}\" rx=\"4\"/>\
             <text x=\"{}\" y=\"{}\">{}</text></g>",
            Escaped(words),
            left + 12,
            y + 4,
            Escaped(&shortened(words, BANNER_COLUMNS_MAX))
        )
    }

    /// The horizontal position at which the numbers of events end.
    fn numbers_end(&self) -> i64 {
        self.placement.numbers - 14
    }

    fn draw_boot_row(&self, boots: &[Boot], y: i64, f: &mut Formatter<'_>) -> fmt::Result {
        let x = self.numbers_end();
        writeln!(f, "<text class=\"no\" x=\"{x}\" y=\"{}\">boot</text>", y + 4)?;
        for boot in boots {
            let Some(x) = self.placement.lanes.get(boot.lane) else { continue };
            let class = if boot.halted { "boot halted" } else { "boot" };
            writeln!(f, "<path class=\"{class}\" d=\"M{} {y}h12\"/>", x - 6)?;
        }
        Ok(())
    }

    /// Draws the message `arrow` with its tooltip, its label, and the number of the event that
    /// received it.
    fn draw_message(
        &self,
        arrow: &Arrow,
        y: i64,
        texts: &Texts,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        let open = if arrow.arrives() { "" } else { " open" };
        writeln!(f, "<g class=\"m c{}{open}\">", arrow.colour)?;
        writeln!(f, "<title>{}</title>", Escaped(&self.tooltip_text(arrow)))?;
        self.draw_arrow_line(arrow, y, texts, f)?;
        if let Some(at) = &texts.label {
            let label = &arrow.label;
            let header = Escaped(&label.header);
            write!(f, "<text x=\"{}\" y=\"{}\"><tspan class=\"h\">{header}</tspan>", at.x, at.y)?;
            if !label.value.is_empty() {
                write!(f, " {}", Escaped(&label.value))?;
            }
            if !label.notes.is_empty() {
                write!(f, "<tspan class=\"note\"> {}</tspan>", Escaped(&label.remarks()))?;
            }
            f.write_str("</text>\n")?;
        }
        if let End::Event { number, fault, .. } = &arrow.end {
            let x = self.numbers_end();
            let mark = self.chart.mark(*number);
            let class = if mark.is_some() { "no alarm" } else { "no" };
            writeln!(f, "<text class=\"{class}\" x=\"{x}\" y=\"{}\">{number}</text>", y + 4)?;
            if let Some(mark) = mark {
                let mark = shortened(&mark, MARK_COLUMNS_MAX);
                let y = y + 15;
                let mark = Escaped(&mark);
                writeln!(f, "<text class=\"no alarm\" x=\"{x}\" y=\"{y}\">{mark}</text>")?;
            }
            if fault.is_some()
                && let Some((_, text)) = super::place::status_text(&Row::Arrow(arrow.clone()))
            {
                self.draw_status_text("alarm", &text, texts, f)?;
            }
        }
        f.write_str("</g>\n")
    }

    /// Draws a note beside a lifeline.
    fn draw_status_text(
        &self,
        class: &str,
        text: &str,
        texts: &Texts,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        let Some(at) = &texts.alarm else { return Ok(()) };
        let text = Escaped(text);
        writeln!(f, "<text class=\"{class}\" x=\"{}\" y=\"{}\">{text}</text>", at.x, at.y)
    }

    /// Returns the tooltip of `arrow`, with its event, sender, receiver and unshortened text.
    fn tooltip_text(&self, arrow: &Arrow) -> String {
        let name = |lane: usize| self.chart.lanes.get(lane).map_or("", |lane| lane.name.as_str());
        let from = arrow.from.map_or("outside", |point| name(point.lane));
        let to = arrow.to.map_or("nobody", name);
        let way = if arrow.is_action() { format!("{to} acts") } else { format!("{from} → {to}") };
        let mut words = match &arrow.end {
            End::Event { number, .. } => match self.chart.time_ms(*number) {
                Some(time) => format!("event {number} at {time} ms: "),
                None => format!("event {number}: "),
            },
            _ => String::new(),
        };
        words.push_str(&format!("{way}: {}", arrow.label.full()));
        if !arrow.label.notes.is_empty() {
            words.push_str(&format!(" {}", arrow.label.remarks()));
        }
        if let End::Event { fault: Some(fault), .. } = &arrow.end {
            words.push_str(&format!(", fault at {fault}"));
        }
        words
    }

    /// Draws the line and the head of a message's arrow.
    fn draw_arrow_line(
        &self,
        arrow: &Arrow,
        y: i64,
        texts: &Texts,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        let x_of = |lane: usize| self.placement.lanes.get(lane).copied().unwrap_or(0);
        let label = texts.label.as_ref();
        let (label_x, label_width) = label.map_or((0, 0), |label| (label.x, label.width));
        match (Side::for_arrow(arrow), arrow.from) {
            (Some(Side::CloseLeft(to)), _) => {
                let x = x_of(to);
                let start = label_x - 6;
                writeln!(f, "<circle class=\"head\" cx=\"{start}\" cy=\"{y}\" r=\"3\"/>")?;
                if !arrow.arrives() {
                    let end = x - (GUTTER - 10);
                    writeln!(f, "<path class=\"line\" d=\"M{start} {y}H{end}\"/>")?;
                    return self.draw_undelivered_end(arrow, end, y, f);
                }
                writeln!(f, "<path class=\"line\" d=\"M{start} {y}H{}\"/>", x - 10)?;
                draw_arrowhead(x - 4, y, 1, f)?;
            }
            (Some(Side::CloseRight(_)), Some(from)) => {
                let x = x_of(from.lane);
                let y_from = self.y_of_row(from.row);
                if arrow.returns() {
                    return draw_self_message(x, y_from, y, f);
                }
                let end = label_x + label_width + 4;
                self.begin_arrow_path(x, y_from, y, 1, f)?;
                writeln!(f, "H{end}\"/>")?;
                self.draw_undelivered_end(arrow, end, y, f)?;
            }
            (Some(side), Some(from)) => {
                let dir = if matches!(side, Side::Left(_)) { 1 } else { -1 };
                let x = arrow.to.map_or(0, x_of);
                self.begin_arrow_path(x_of(from.lane), self.y_of_row(from.row), y, dir, f)?;
                if arrow.arrives() {
                    writeln!(f, "H{}\"/>", x - dir * 10)?;
                    draw_arrowhead(x - dir * 4, y, dir, f)?;
                } else {
                    let end = x - dir * (GUTTER - 10);
                    writeln!(f, "H{end}\"/>")?;
                    self.draw_undelivered_end(arrow, end, y, f)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn y_of_row(&self, row: usize) -> i64 {
        self.placement.rows.get(row).copied().unwrap_or(0)
    }

    /// Writes the start of a message's SVG path, which runs down the gutter beside the lifeline and
    /// then turns horizontal at `to_y`. The caller closes the element.
    fn begin_arrow_path(
        &self,
        x: i64,
        y: i64,
        to_y: i64,
        dir: i64,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        let steep = (to_y - y - 8).max(1);
        let side = GUTTER - 16;
        let bend = side + (8 * side / steep).min(8);
        write!(
            f,
            "<path class=\"line\" d=\"M{x} {y}L{} {}Q{} {to_y} {} {to_y}",
            x + dir * side,
            to_y - 8,
            x + dir * bend,
            x + dir * GUTTER
        )
    }

    /// Draws the end of an arrow whose message did not arrive.
    fn draw_undelivered_end(
        &self,
        arrow: &Arrow,
        x: i64,
        y: i64,
        f: &mut Formatter<'_>,
    ) -> fmt::Result {
        match arrow.end {
            End::Lost => draw_cross(x, y, 5, f),
            _ => writeln!(f, "<circle class=\"ring\" cx=\"{x}\" cy=\"{y}\" r=\"3\"/>"),
        }
    }

    /// Draws the dot of the event that received a message, or the diamond of an action.
    fn draw_event_dot(&self, arrow: &Arrow, y: i64, f: &mut Formatter<'_>) -> fmt::Result {
        let End::Event { halted, fault, .. } = &arrow.end else { return Ok(()) };
        let x = arrow.to.and_then(|lane| self.placement.lanes.get(lane)).copied().unwrap_or(0);
        if let End::Event { number, .. } = arrow.end
            && self.chart.mark(number).is_some()
        {
            writeln!(f, "<circle class=\"seen\" cx=\"{x}\" cy=\"{y}\" r=\"8\"/>")?;
        }
        if fault.is_some() {
            return draw_cross(x, y, 5, f);
        }
        let class = if *halted { "ring" } else { "dot" };
        let colour = arrow.colour;
        if arrow.is_action() {
            let d = format!("M{} {y}l7 -7l7 7l-7 7z", x - 7);
            return writeln!(f, "<path class=\"c{colour} dot\" d=\"{d}\"/>");
        }
        writeln!(f, "<circle class=\"c{colour} {class}\" cx=\"{x}\" cy=\"{y}\" r=\"4\"/>")
    }
}

/// Draws an arrowhead with its tip at this point. It points right if `dir` is 1, and left if it is
/// -1.
fn draw_arrowhead(x: i64, y: i64, dir: i64, f: &mut Formatter<'_>) -> fmt::Result {
    let back = x - dir * 9;
    writeln!(f, "<path class=\"head\" d=\"M{x} {y}L{back} {}V{}z\"/>", y - 4, y + 4)
}

fn draw_cross(x: i64, y: i64, arm: i64, f: &mut Formatter<'_>) -> fmt::Result {
    let left = x - arm;
    let top = y - arm;
    let both = 2 * arm;
    writeln!(
        f,
        "<path class=\"cross\" d=\"M{left} {top}l{both} {both}m0 -{both}l-{both} {both}\"/>"
    )
}

/// Draws a message that a node sent to itself.
fn draw_self_message(x: i64, from: i64, y: i64, f: &mut Formatter<'_>) -> fmt::Result {
    let side = x + GUTTER - 6;
    let top = from + 8;
    let bottom = y - 8;
    writeln!(
        f,
        "<path class=\"line\" d=\"M{x} {from}Q{side} {from} {side} {top}V{bottom}\
             Q{side} {y} {} {y}H{}\"/>",
        side - 8,
        x + 10
    )?;
    draw_arrowhead(x + 4, y, -1, f)
}
