//! Draws a grid of states.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use evc_deployment::columns::columns;

use super::arrows::{CORRIDOR, Curve, HALF, Spot};
use super::bundles::{Bundle, bundle_transitions};
use super::grid::Grid;
use super::lanes::{Lanes, Traffic};
use super::palette;
use crate::machine::automaton::StateMachine;
use crate::machine::text;
use crate::markup::escape_xml;

/// The width of a character of a state's name.
const CHARACTER: i32 = 7;
/// The distance between two rows.
const ROW: i32 = 42;
/// The distance between two lanes.
const LANE: i32 = 8;
/// The additional height of a row with stubs (`STUBS`), and of a row with self-loops (`LOOPS`).
const STUBS: i32 = 14;
const LOOPS: i32 = 8;
/// The width of a stub or a loop without its dots.
const SLOT: i32 = 22;
/// The minimum distance between two dots.
const DOT: i32 = 8;
/// The candidate positions for dots on a curve, as parameters from 0 to 100, in order of
/// preference.
const DOT_PLACES: [i64; 17] = [30, 46, 62, 38, 54, 22, 70, 34, 42, 50, 58, 26, 66, 18, 74, 14, 10];
/// The height of the heading of a band.
const BAND: i32 = 30;
/// The space around the picture.
const MARGIN: i32 = 18;
/// The height of the legend and of the column headings.
const HEAD: i32 = 92;
/// If a state has more incoming arrows than this, they are drawn as stubs with the state's symbol,
/// as long as unused symbols remain.
const ARROWS_MAX: usize = 10;

/// The vertical offsets that separate the arrows of different messages.
const SHIFTS: [i32; 5] = [-4, 0, 4, 7, -7];

const STYLE: &str = "\
text{font:12px ui-monospace,SFMono-Regular,Menlo,Consolas,'DejaVu Sans Mono',monospace;\
fill:#1f2328;white-space:pre}
.paper{fill:#fff}.box{fill:#f6f8fa;stroke:#8c959f}.first{stroke:#1f2328;stroke-width:2}
.name{font-size:11px;text-anchor:middle}.head{font-weight:700}.quiet{fill:#57606a}
.rule{stroke:#d0d7de}.way{fill:none;stroke:currentColor;stroke-width:1.3}.sends{stroke-width:1.9}
.tip{fill:currentColor}.dot{fill:currentColor;stroke:#fff;stroke-width:.8}
.goal{font-size:10px;text-anchor:middle;fill:currentColor}
";

const DARK_STYLE: &str = "\
text{fill:#e6edf3}.paper{fill:#0d1117}.box{fill:#161b22;stroke:#6e7681}.first{stroke:#e6edf3}
.quiet{fill:#9aa6b2}.rule{stroke:#30363d}.dot{stroke:#0d1117}
";

/// Renders `machine`, whose states are arranged in `grid`, as an SVG picture.
pub fn draw(machine: &StateMachine, grid: &Grid) -> String {
    let drawing = Drawing::new(machine, grid);
    let width = drawing.width;
    let height = drawing.height;
    let (light, dark) = palette::colour_style_sheets();
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
         viewBox=\"0 0 {width} {height}\" role=\"img\">\n<title>{}</title>\n<style>\n{STYLE}{light}\n\
         @media (prefers-color-scheme:dark){{\n{DARK_STYLE}{dark}}}\n</style>\n\
         <rect class=\"paper\" width=\"{width}\" height=\"{height}\"/>\n",
        escape_xml(&text::summary_line(machine)),
    );
    drawing.write_legend(&mut out);
    drawing.write_headings(&mut out);
    drawing.write_arrows(&mut out);
    drawing.write_state_boxes(&mut out);
    out + "</svg>\n"
}

struct Drawing<'a> {
    machine: &'a StateMachine,
    grid: &'a Grid,
    kinds: Vec<&'a str>,
    /// For each state, its arrows.
    bundles: Vec<Vec<Bundle<'a>>>,
    lanes: Lanes<'a>,
    spots: Vec<Spot>,
    rows: Vec<Level>,
    /// For each state, the symbol that identifies it if its incoming arrows are drawn as stubs.
    signs: Vec<Option<String>>,
    /// Where the columns begin.
    left: i32,
    /// The width of a box.
    own: i32,
    width: i32,
    height: i32,
}

/// The vertical position of a row.
#[derive(Clone, Copy, Default)]
struct Level {
    /// Its upper edge, below the heading of its band.
    top: i32,
    /// Its lowest lane.
    lane: i32,
    /// The centre of its boxes.
    y: i32,
    /// The number of its band.
    band: usize,
}

/// How an arrow is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form<'a> {
    /// As a line to another state.
    Line(usize),
    /// As a loop above its box.
    Loop,
    /// As a stub below its box, with the symbol of its target.
    Stub(&'a str),
}

impl<'a> Form<'a> {
    /// Chooses how the arrow `bundle` that leaves `state` is drawn.
    fn for_bundle(state: usize, bundle: &Bundle<'_>, signs: &'a [Option<String>]) -> Self {
        match bundle.next {
            None => Self::Stub("…"),
            Some(next) if next == state => Self::Loop,
            Some(next) => match signs.get(next) {
                Some(Some(sign)) => Self::Stub(sign),
                _ => Self::Line(next),
            },
        }
    }
}

/// The width of a stub or a loop with its dots.
fn slot_width(bundle: &Bundle<'_>) -> i32 {
    SLOT + DOT * bundle.sent.len() as i32
}

/// Returns the width in pixels of `text`, which is not a state's name. State names use a smaller
/// font.
fn text_width(text: &str) -> i32 {
    columns(text) as i32 * (CHARACTER + 1)
}

impl<'a> Drawing<'a> {
    fn new(machine: &'a StateMachine, grid: &'a Grid) -> Self {
        let mut drawing = Self {
            machine,
            grid,
            kinds: palette::message_kinds(machine),
            bundles: (0..machine.states.len())
                .map(|state| bundle_transitions(machine, state))
                .collect(),
            lanes: Lanes::default(),
            spots: Vec::new(),
            rows: Vec::new(),
            signs: assign_state_symbols(machine),
            left: 0,
            own: 0,
            width: 0,
            height: 0,
        };
        drawing.lanes = Lanes::assign(drawing.all_arrows().filter_map(|(state, bundle, form)| {
            let Form::Line(next) = form else { return None };
            Some((drawing.traffic_of_arrow(state, next, bundle)?, grid.places.get(state)?.1))
        }));
        drawing.lay_out_columns();
        drawing.lay_out_rows();
        let spot = |(row, column): &(usize, usize)| {
            let level = drawing.rows.get(*row).copied().unwrap_or_default();
            Spot {
                x: drawing.left + drawing.own / 2 + *column as i32 * (drawing.own + CORRIDOR),
                y: level.y,
                half: drawing.own / 2,
                row: *row as i32,
                column: *column as i32,
                band: level.band,
            }
        };
        drawing.spots = grid.places.iter().map(spot).collect();
        drawing
    }

    /// Returns each arrow with the state that it leaves and the form in which it is drawn.
    fn all_arrows(&self) -> impl Iterator<Item = (usize, &Bundle<'a>, Form<'_>)> {
        self.bundles.iter().enumerate().flat_map(move |(state, bundles)| {
            bundles
                .iter()
                .map(move |bundle| (state, bundle, Form::for_bundle(state, bundle, &self.signs)))
        })
    }

    /// Returns the lane-sharing group of the arrow from `state` to `next`, or `None` if the arrow
    /// needs no lane.
    fn traffic_of_arrow(
        &self,
        state: usize,
        next: usize,
        bundle: &Bundle<'a>,
    ) -> Option<Traffic<'a>> {
        let (_, column) = self.grid.places.get(state)?;
        Traffic::for_arrow(*column, *self.grid.places.get(next)?, bundle.message)
    }

    /// Computes the horizontal sizes, with room for all texts, stubs and loops.
    fn lay_out_columns(&mut self) {
        let grid = self.grid;
        let names = self.machine.names.iter().zip(&self.signs).map(|(name, sign)| {
            CHARACTER * (columns(name) as i32 + if sign.is_some() { 2 } else { 0 }) + 12
        });
        let slots = self.bundles.iter().enumerate().map(|(state, bundles)| {
            let sum = |is_counted: fn(Form<'_>) -> bool| -> i32 {
                let counted = bundles
                    .iter()
                    .filter(|it| is_counted(Form::for_bundle(state, it, &self.signs)));
                counted.map(slot_width).sum()
            };
            sum(|form| form == Form::Loop).max(sum(|form| matches!(form, Form::Stub(_))))
        });
        let headings = grid.columns.iter().map(|heading| text_width(heading) - CORRIDOR / 2);
        let widest = names.chain(slots).chain(headings).max().unwrap_or(0);
        self.own = widest + widest % 2;
        let labels = grid.rows.iter().flat_map(|row| row.band.iter().chain([&row.label]));
        let labels =
            labels.chain([&grid.counter]).map(|label| text_width(label)).max().unwrap_or(0);
        self.left = MARGIN + labels + CORRIDOR - 8;
        let legend: i32 = self.kinds.iter().map(|kind| text_width(kind) + 44).sum();
        let right = self.left + grid.columns.len() as i32 * (self.own + CORRIDOR);
        self.width = right.max(MARGIN + legend.max(text_width(&self.legend_note()))) + MARGIN;
    }

    /// Computes the vertical positions, with room for lanes, loops and stubs.
    fn lay_out_rows(&mut self) {
        let mut with_loops = BTreeSet::new();
        let mut with_stubs = BTreeSet::new();
        for (state, _, form) in self.all_arrows() {
            let row = self.grid.places.get(state).map(|(row, _)| *row);
            match form {
                Form::Line(_) => {}
                Form::Loop => with_loops.extend(row),
                Form::Stub(_) => with_stubs.extend(row),
            }
        }
        let mut top = HEAD;
        let mut band = 0;
        for (at, row) in self.grid.rows.iter().enumerate() {
            top += if row.band.is_some() { BAND } else { 0 };
            band += usize::from(row.band.is_some());
            let lane = top + LANE * self.lanes.lane_count(at) as i32;
            let y = lane + if with_loops.contains(&at) { LOOPS } else { 0 } + ROW / 2;
            self.rows.push(Level { top, lane, y, band });
            top = y + ROW / 2 + if with_stubs.contains(&at) { STUBS } else { 0 };
        }
        self.height = top + MARGIN;
    }

    /// Returns the legend line that explains arrows, dots and symbols.
    fn legend_note(&self) -> String {
        let mut note = "arrow: the message received; dots: the messages sent".to_owned();
        for (name, sign) in self.machine.names.iter().zip(&self.signs) {
            if let Some(sign) = sign {
                let _ = write!(note, "; {sign}: to {name}");
            }
        }
        note
    }

    fn colour_class(&self, name: &str) -> usize {
        palette::colour_class(&self.kinds, name)
    }

    fn write_legend(&self, out: &mut String) {
        let mut x = MARGIN;
        for kind in &self.kinds {
            let class = self.colour_class(kind);
            let _ = writeln!(
                out,
                "<g class=\"k{class}\"><path class=\"way sends\" d=\"M{x} 22h22\"/>\
                 <circle class=\"dot\" cx=\"{}\" cy=\"22\" r=\"4\"/></g>\
                 <text x=\"{}\" y=\"26\">{}</text>",
                x + 11,
                x + 28,
                escape_xml(kind),
            );
            x += text_width(kind) + 44;
        }
        let _ = writeln!(
            out,
            "<text class=\"quiet\" x=\"{MARGIN}\" y=\"48\">{}</text>",
            escape_xml(&self.legend_note())
        );
    }

    /// Writes the headings of the columns and bands, and the labels of the rows.
    fn write_headings(&self, out: &mut String) {
        let y = HEAD - 12;
        let _ = writeln!(
            out,
            "<text class=\"head\" x=\"{MARGIN}\" y=\"{y}\">{}</text>",
            escape_xml(&self.grid.counter)
        );
        for (at, column) in self.grid.columns.iter().enumerate() {
            let x = self.left + self.own / 2 + at as i32 * (self.own + CORRIDOR);
            let column = escape_xml(column);
            let _ = writeln!(
                out,
                "<text class=\"head\" x=\"{x}\" y=\"{y}\" text-anchor=\"middle\">{column}</text>"
            );
        }
        for (row, Level { top, y, .. }) in self.grid.rows.iter().zip(&self.rows) {
            if let Some(band) = &row.band {
                let line = top - BAND + 4;
                let text = top - BAND + 22;
                let end = self.width - MARGIN;
                let band = escape_xml(band);
                let _ = writeln!(
                    out,
                    "<path class=\"rule\" d=\"M{MARGIN} {line}H{end}\"/>\
                     <text class=\"head\" x=\"{MARGIN}\" y=\"{text}\">{band}</text>"
                );
            }
            let x = MARGIN + 12;
            let y = y + 4;
            let label = escape_xml(&row.label);
            let _ = writeln!(out, "<text class=\"quiet\" x=\"{x}\" y=\"{y}\">{label}</text>");
        }
    }

    fn write_state_boxes(&self, out: &mut String) {
        for (state, (spot, name)) in self.spots.iter().zip(&self.machine.names).enumerate() {
            let x = spot.x - spot.half;
            let y = spot.y - HALF;
            let width = 2 * spot.half;
            let class = if state == 0 { "box first" } else { "box" };
            let sign = self.signs.get(state).cloned().flatten();
            let sign = sign.map(|sign| format!(" {sign}")).unwrap_or_default();
            let _ = writeln!(
                out,
                "<g id=\"s{state}\"><rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{width}\" \
                 height=\"{}\" rx=\"5\"/><text class=\"name\" x=\"{}\" y=\"{}\">{}{sign}</text></g>",
                2 * HALF,
                spot.x,
                spot.y + 4,
                escape_xml(name),
            );
        }
    }

    fn write_arrows(&self, out: &mut String) {
        let mut dots = Dots::default();
        for (state, (spot, bundles)) in self.spots.iter().zip(&self.bundles).enumerate() {
            let mut loops = SLOT / 2;
            let mut stubs = SLOT / 2;
            let take =
                |offset: &mut i32, bundle| std::mem::replace(offset, *offset + slot_width(bundle));
            for bundle in bundles {
                let form = Form::for_bundle(state, bundle, &self.signs);
                let curves = match form {
                    Form::Line(next) => self.arrow_curves(state, next, bundle),
                    Form::Loop => vec![Curve::self_loop(*spot, take(&mut loops, bundle))],
                    Form::Stub(_) => vec![Curve::stub(*spot, take(&mut stubs, bundle))],
                };
                let class = self.colour_class(bundle.message);
                let to = bundle.next.map(|next| next.to_string()).unwrap_or_default();
                let tip = escape_xml(&bundle.texts.join("\n"));
                let sends = if bundle.sent.is_empty() { "" } else { " sends" };
                let _ = write!(
                    out,
                    "<g class=\"k{class}\" data-from=\"{state}\" data-to=\"{to}\">\
                     <title>{tip}</title><path class=\"way{sends}\" d=\"{}\"/>",
                    Curve::svg_path_data(&curves)
                );
                self.write_head_and_dots(out, &mut dots, bundle, form, &curves);
                out.push_str("</g>\n");
            }
        }
    }

    /// Returns the curves of the arrow from `state` to the different state `next`.
    fn arrow_curves(&self, state: usize, next: usize, bundle: &Bundle<'a>) -> Vec<Curve> {
        let spot = |state: usize| *self.spots.get(state).expect("each state has a place");
        let kind = self.kinds.iter().position(|kind| *kind == bundle.message);
        let shift = SHIFTS.get(kind.unwrap_or(0) % SHIFTS.len()).copied().unwrap_or(0);
        let Some(traffic) = self.traffic_of_arrow(state, next, bundle) else {
            return vec![Curve::between_boxes(spot(state), spot(next), shift)];
        };
        let lowest = self.rows.get(traffic.row).map_or(0, |level| level.lane);
        let lane = lowest - LANE * self.lanes.lane_index(traffic) as i32;
        Curve::along_lane(spot(state), spot(next), shift, lane)
    }

    /// Draws an arrow's head, or a stub's symbol, and a dot for each kind of message that the
    /// transition sends.
    fn write_head_and_dots(
        &self,
        out: &mut String,
        dots: &mut Dots,
        bundle: &Bundle<'_>,
        form: Form<'_>,
        curves: &[Curve],
    ) {
        let Some((first, last)) = curves.first().zip(curves.last()) else { return };
        let (x, y) = last.end_point();
        let _ = match form {
            Form::Stub(sign) => {
                write!(out, "<text class=\"goal\" x=\"{x}\" y=\"{}\">{sign}</text>", y + 9)
            }
            _ => write!(out, "<path class=\"tip\" d=\"{}\"/>", last.arrowhead_path_data()),
        };
        for (at, kind) in (0..).zip(&bundle.sent) {
            let (x, y) = match form {
                Form::Line(_) => dots.place_dot(*first),
                Form::Loop => (x + 2 + DOT * at, y - 11),
                Form::Stub(_) => (x + 7 + DOT * at, y - 4),
            };
            let class = self.colour_class(kind);
            let _ = write!(out, "<circle class=\"dot k{class}\" cx=\"{x}\" cy=\"{y}\" r=\"3.4\"/>");
        }
    }
}

/// The centres of the dots on lines.
#[derive(Default)]
struct Dots(BTreeSet<(i32, i32)>);

impl Dots {
    /// Chooses and records the centre of a new dot on `curve`: the first free candidate position,
    /// or else the preferred one.
    fn place_dot(&mut self, curve: Curve) -> (i32, i32) {
        let is_free = |&(x, y): &(i32, i32)| {
            (x - DOT..=x + DOT).all(|other_x| {
                let mut near = self.0.range((other_x, y - DOT)..=(other_x, y + DOT));
                near.all(|(_, other_y)| (other_x - x).pow(2) + (other_y - y).pow(2) >= DOT * DOT)
            })
        };
        let [preferred, ..] = DOT_PLACES;
        let free = DOT_PLACES.into_iter().map(|at| curve.point_at(at)).find(is_free);
        let centre = free.unwrap_or_else(|| curve.point_at(preferred));
        self.0.insert(centre);
        centre
    }
}

/// Assigns a symbol such as `◆` to each of the first states that have many incoming arrows.
fn assign_state_symbols(machine: &StateMachine) -> Vec<Option<String>> {
    let mut counts = vec![0; machine.states.len()];
    for step in machine.table.all_steps() {
        if let Some(count) = counts.get_mut(step.next as usize) {
            *count += 1;
        }
    }
    let mut signs = ["◎", "◆", "▲", "■", "★"].into_iter();
    let sign = |count| if count > ARROWS_MAX { signs.next() } else { None };
    counts.into_iter().map(sign).map(|sign| sign.map(str::to_owned)).collect()
}
