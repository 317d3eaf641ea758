//! Draws graphs as self-contained pictures. All coordinates are integers, so the same graph gives
//! the same bytes on every machine.

use std::fmt::Write as _;

use super::layout::{Frame, Label, Point, Route, compute_layout};
use super::sizes::{LINE, LOOP, PADDING, Size, displayed_text};
use super::{Arrow, Block, Graph};
use crate::markup::escape_xml;
use evc_deployment::columns::printable;

const STYLE: &str = "\
text{font:13px ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace;\
fill:#1f2328;white-space:pre}
.paper{fill:#fff}.box{fill:#f6f8fa;stroke:#8c959f;stroke-width:1.2}
.box.outside{fill:#fff;stroke-dasharray:4 3}.title{font-weight:700}
.way{fill:none;stroke:#57606a;stroke-width:1.4}.head{fill:#57606a}
.label{fill:#0969da}.left{text-anchor:end}
";

const DARK_STYLE: &str = "\
text{fill:#e6edf3}.paper,.box.outside{fill:#0d1117}.box{fill:#161b22;stroke:#6e7681}
.way{stroke:#9aa6b2}.head{fill:#9aa6b2}.label{fill:#58a6ff}
";

/// The distance from the upper edge of a line to its baseline.
const ASCENT: i32 = 13;

/// Renders a graph as an SVG file.
pub fn render_svg(graph: &Graph) -> String {
    let layout = compute_layout(graph);
    let Size { width, height } = layout.size;
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" role=\"img\">\n<title>{}</title>\n<style>\n{STYLE}\
         @media (prefers-color-scheme:dark){{\n{DARK_STYLE}}}\n</style>\n\
         <defs><marker id=\"head\" viewBox=\"0 0 8 8\" refX=\"7\" refY=\"4\" markerWidth=\"7\" \
         markerHeight=\"7\" orient=\"auto\">\
         <path class=\"head\" d=\"M0 0L8 4L0 8z\"/></marker></defs>\n\
         <rect class=\"paper\" width=\"{width}\" height=\"{height}\"/>\n",
        escape_xml(&printable(&graph.title)),
    );
    for (at, (block, frame)) in graph.boxes.iter().zip(&layout.frames).enumerate() {
        write_box(&mut out, at, block, frame);
    }
    for (arrow, route) in graph.arrows.iter().zip(&layout.routes) {
        write_arrow(&mut out, arrow, route);
    }
    out + "</svg>\n"
}

fn write_box(out: &mut String, number: usize, block: &Block, frame: &Frame) {
    let class = if block.outside { "box outside" } else { "box" };
    let Frame { corner: Point { x, y }, size: Size { width, height } } = *frame;
    let _ = writeln!(
        out,
        "<g id=\"s{number}\"><rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{width}\" \
         height=\"{height}\" rx=\"6\"/>",
    );
    let corner = Point { x: x + PADDING, y: y + PADDING };
    write_lines(out, "title", corner, std::slice::from_ref(&block.title));
    write_lines(out, "line", Point { y: corner.y + LINE, ..corner }, &block.lines);
    out.push_str("</g>\n");
}

fn write_arrow(out: &mut String, arrow: &Arrow, route: &Route) {
    let Arrow { from, to, labels } = arrow;
    let path = match route.points[..] {
        [start, end] if from == to => {
            // A cubic curve reaches three quarters of the way to its control points.
            let far = start.x + LOOP * 4 / 3;
            let Point { x, y } = end;
            format!("M{x} {}C{far} {} {far} {} {x} {y}", start.y, start.y - 7, y + 7)
        }
        _ => svg_path_data(&route.points),
    };
    let _ = writeln!(
        out,
        "<g data-from=\"{from}\" data-to=\"{to}\"><path class=\"way\" d=\"{path}\" \
         marker-end=\"url(#head)\"/>"
    );
    if let Some(Label { corner, is_left }) = route.label {
        write_lines(out, if is_left { "label left" } else { "label" }, corner, labels);
    }
    out.push_str("</g>\n");
}

/// Returns the `d` attribute of an SVG path through `points` that is vertical at each point.
fn svg_path_data(points: &[Point]) -> String {
    let mut path = String::new();
    let mut last: Option<Point> = None;
    for run in points.chunk_by(|one, next| one.x == next.x) {
        let Some((&Point { x, y }, end)) = run.first().zip(run.last()) else { continue };
        let _ = match last {
            None => write!(path, "M{x} {y}"),
            Some(last) => {
                let middle = (last.y + y) / 2;
                write!(path, "C{} {middle} {x} {middle} {x} {y}", last.x)
            }
        };
        if end.y != y {
            let _ = write!(path, "L{x} {}", end.y);
        }
        last = Some(*end);
    }
    path
}

/// Writes `lines` as SVG text elements, starting at the upper `corner`. A tooltip shows the full
/// text of a shortened line.
fn write_lines(out: &mut String, class: &str, corner: Point, lines: &[String]) {
    let x = corner.x;
    for (at, line) in (0..).zip(lines) {
        let y = corner.y + ASCENT + at * LINE;
        let text = escape_xml(&printable(&displayed_text(line)));
        let whole = escape_xml(&printable(line));
        let more = if text == whole { String::new() } else { format!("<title>{whole}</title>") };
        let _ = writeln!(out, "<text class=\"{class}\" x=\"{x}\" y=\"{y}\">{text}{more}</text>");
    }
}
