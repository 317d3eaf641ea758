//! A layered layout, after Sugiyama, Tagawa and Toda (1981).
//!
//! Boxes and labels lie within layers, each in a spot of its own. Arrows are vertical within layers
//! and bend only between them. So nothing covers a label or a box.

use std::collections::BTreeMap;

use super::layers::{Layers, Way};
use super::order::minimise_crossings;
use super::positions::{Room, Wish, assign_x_positions, spread_apart};
use super::sizes::{self, BESIDE, LOOP, PORT};
use super::{Arrow, Graph};

/// The space around the picture.
const MARGIN: i32 = 20;
/// The minimum and maximum height of the bends between two layers.
const BEND_MIN: i32 = 14;
const BEND_MAX: i32 = 90;
/// The straight part of an arrow at a box, which has room for its head.
const STEM: i32 = 10;
/// The distance of a loop's ends from the middle of its box.
const LOOP_END: i32 = 9;

/// A point of the picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Point {
    /// The distance from the left edge.
    pub x: i32,
    /// The distance from the upper edge.
    pub y: i32,
}

/// The position of a label.
#[derive(Clone, Copy, Debug)]
pub struct Label {
    /// The label's upper corner on the side that faces its arrow.
    pub corner: Point,
    /// Whether it is to the left of its arrow.
    pub is_left: bool,
}

/// The path of an arrow, and the position of its label.
#[derive(Clone, Debug)]
pub struct Route {
    /// Its points from start to end. The arrow is vertical at each. A loop has only its two ends.
    pub points: Vec<Point>,
    /// The position of the arrow's label, if it has one.
    pub label: Option<Label>,
}

/// The position and size of a box.
#[derive(Clone, Copy, Debug)]
pub struct Frame {
    /// Its upper left corner.
    pub corner: Point,
    /// Its size.
    pub size: sizes::Size,
}

/// The positions of all parts of a graph.
#[derive(Clone, Debug)]
pub struct Layout {
    /// The boxes, in their order.
    pub frames: Vec<Frame>,
    /// The arrows, in their order.
    pub routes: Vec<Route>,
    /// The size of the picture.
    pub size: sizes::Size,
}

/// Computes the layout of a graph.
pub fn compute_layout(graph: &Graph) -> Layout {
    let mut layers = Layers::from_graph(graph);
    minimise_crossings(&mut layers);
    assign_x_positions(&mut layers);
    let left = layers.spots.iter().map(|spot| spot.x - spot.left).min().unwrap_or(0);
    for spot in &mut layers.spots {
        spot.x += MARGIN - left;
    }
    let right = layers.spots.iter().map(|spot| spot.x + spot.right).max().unwrap_or(0);
    let placed =
        Placed { ports: compute_ports(&layers), bands: compute_bands(&layers), layers: &layers };
    let bottom = placed.bands.last().map_or(0, |band| band.bottom);
    let arrows = graph.arrows.iter().zip(&layers.ways).enumerate();
    Layout {
        frames: (0..graph.boxes.len()).map(|spot| placed.box_frame(spot)).collect(),
        routes: arrows.map(|(at, (arrow, way))| placed.route_arrow(at, arrow, way)).collect(),
        size: sizes::Size { width: right + MARGIN, height: bottom + MARGIN },
    }
}

/// The vertical extent of a layer.
#[derive(Clone, Copy, Default)]
struct Band {
    top: i32,
    bottom: i32,
}

/// Computes the vertical extent of each layer. The gap between two layers grows with the sideways
/// shift of the arrows in that gap.
fn compute_bands(layers: &Layers) -> Vec<Band> {
    let mut bands: Vec<Band> = Vec::new();
    for row in &layers.rows {
        let spots = || row.iter().map(|spot| &layers[*spot]);
        let shifts = spots().flat_map(|spot| spot.above.iter().map(|it| layers[*it].x - spot.x));
        let bend = (BEND_MIN + shifts.map(i32::abs).max().unwrap_or(0) / 9).min(BEND_MAX);
        let stem = if spots().any(|spot| spot.block.is_some()) { STEM } else { 0 };
        let top = bands.last().map_or(MARGIN - stem, |last| last.bottom + bend);
        let height = spots().map(|spot| spot.height).max().unwrap_or(0);
        bands.push(Band { top, bottom: top + height + 2 * stem });
    }
    bands
}

/// The end of an arrow at a box.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Port {
    arrow: usize,
    block: usize,
}

/// Computes the horizontal position at which each arrow meets a box. At each box, the ends are in
/// the order of the spots that they lead to, and as close to those spots as the box allows.
fn compute_ports(layers: &Layers) -> BTreeMap<Port, i32> {
    // For each box and adjacent layer: the position of each connected spot in that layer, with its
    // arrow.
    let mut edges: BTreeMap<(usize, usize), Vec<(i32, usize)>> = BTreeMap::new();
    for (arrow, way) in layers.ways.iter().enumerate() {
        let mut add = |block: usize, next: usize| {
            edges.entry((block, layers[next].layer)).or_default().push((layers[next].x, arrow));
        };
        if let ([top, second, ..], [.., previous, bottom]) = (&way.spots[..], &way.spots[..]) {
            add(*top, *second);
            add(*bottom, *previous);
        }
    }
    let mut ports = BTreeMap::new();
    for ((block, _), mut ends) in edges {
        ends.sort_unstable();
        let Room { min, max } = Room::for_ports(layers, block);
        let wish =
            |(x, _): &(i32, usize)| Wish { x: *x.clamp(&min, &max), weight: 1, distance: PORT };
        let places = spread_apart(&ends.iter().map(wish).collect::<Vec<_>>());
        let last = ends.len() as i32 - 1;
        for ((at, (_, arrow)), x) in (0..).zip(ends).zip(places) {
            ports.insert(Port { arrow, block }, x.clamp(min + at * PORT, max - (last - at) * PORT));
        }
    }
    ports
}

/// Layers with all their coordinates.
struct Placed<'a> {
    layers: &'a Layers,
    bands: Vec<Band>,
    ports: BTreeMap<Port, i32>,
}

impl Placed<'_> {
    /// Returns the vertical extent of the layer that contains `spot`.
    fn band_of_spot(&self, spot: usize) -> Band {
        *self.bands.get(self.layers[spot].layer).expect("each layer has a band")
    }

    /// Returns the y coordinate of the top of an item of `height` that is centred in the layer of
    /// `spot`.
    fn centred_top(&self, spot: usize, height: i32) -> i32 {
        let Band { top, bottom } = self.band_of_spot(spot);
        (top + bottom - height) / 2
    }

    /// Returns the position and size of the box in `spot`.
    fn box_frame(&self, spot: usize) -> Frame {
        let size = self.layers[spot].block.expect("the first spots are boxes");
        let x = self.layers[spot].x - size.width / 2;
        Frame { corner: Point { x, y: self.centred_top(spot, size.height) }, size }
    }

    /// Computes the points of `arrow`, whose index is `number`, and the position of its label.
    fn route_arrow(&self, number: usize, arrow: &Arrow, way: &Way) -> Route {
        let height = sizes::label_size(&arrow.labels).height;
        // A path with a single spot is a self-loop, which is drawn on the right of its box.
        let [top, inner @ .., bottom] = &way.spots[..] else {
            let Frame { corner, size } = self.box_frame(arrow.from);
            let x = corner.x + size.width;
            let y = corner.y + size.height / 2;
            let corner = Point { x: x + LOOP + BESIDE, y: self.centred_top(arrow.from, height) };
            return Route {
                points: vec![Point { x, y: y - LOOP_END }, Point { x, y: y + LOOP_END }],
                label: Some(Label { corner, is_left: false }),
            };
        };
        let port = |block: usize| {
            *self.ports.get(&Port { arrow: number, block }).expect("each end has a port")
        };
        let mut points = Vec::new();
        let mut descend = |x: i32, Band { top, bottom }| {
            points.extend([Point { x, y: top }, Point { x, y: bottom }]);
        };
        let Frame { corner, size } = self.box_frame(*top);
        descend(port(*top), Band { top: corner.y + size.height, ..self.band_of_spot(*top) });
        for spot in inner {
            descend(self.layers[*spot].x, self.band_of_spot(*spot));
        }
        descend(
            port(*bottom),
            Band { bottom: self.box_frame(*bottom).corner.y, ..self.band_of_spot(*bottom) },
        );
        if *top != arrow.from {
            points.reverse();
        }
        let label = way.label.map(|spot| {
            let is_left = self.layers[spot].left > 0;
            let x = self.layers[spot].x + if is_left { -BESIDE } else { BESIDE };
            Label { corner: Point { x, y: self.centred_top(spot, height) }, is_left }
        });
        Route { points, label }
    }
}
