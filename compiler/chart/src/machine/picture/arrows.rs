//! The lines of arrows between boxes in a grid. They run between the columns and the rows, where
//! no boxes are.

/// The half height of a box.
pub const HALF: i32 = 11;
/// The distance between the boxes of two columns.
pub const CORRIDOR: i32 = 64;

/// The centre of a box with its half width, and the indices of its row and column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spot {
    /// The x coordinate of the centre.
    pub x: i32,
    /// The y coordinate of the centre.
    pub y: i32,
    /// Half of its width.
    pub half: i32,
    /// Its row.
    pub row: i32,
    /// Its column.
    pub column: i32,
    /// The index of its band, the group of rows with the same value of the second counter.
    pub band: usize,
}

/// A cubic Bézier curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Curve([(i32, i32); 4]);

impl Curve {
    /// Returns the curve of an arrow between two boxes in the same column or in adjacent columns.
    /// `shift` is a vertical offset that separates parallel arrows.
    pub fn between_boxes(from: Spot, to: Spot, shift: i32) -> Self {
        let start_y = from.y + shift;
        let end_y = to.y + shift;
        let right = from.x + from.half;
        let left = from.x - from.half;
        if from.column == to.column {
            let rows = (from.row - to.row).abs();
            let bend = (12 + 6 * rows + 2 * shift).clamp(10, CORRIDOR - 14);
            // Arrows to another band are on the other side.
            let (x, out) =
                if from.band == to.band { (right, right + bend) } else { (left, left - bend) };
            return Self([(x, start_y), (out, start_y), (out, end_y), (x, end_y)]);
        }
        let side = (to.column - from.column).signum();
        Self::with_horizontal_ends(
            (from.x + side * from.half, start_y),
            (to.x - side * to.half, end_y),
        )
    }

    /// Returns the three curves of an arrow that skips columns: into the horizontal lane at height
    /// `lane`, along it, and out of it.
    pub fn along_lane(from: Spot, to: Spot, shift: i32, lane: i32) -> Vec<Self> {
        let side = (to.column - from.column).signum();
        let start = (from.x + side * from.half, from.y + shift);
        let end = (to.x - side * to.half, to.y + shift);
        let entry = (start.0 + side * CORRIDOR, lane);
        let exit = (end.0 - side * CORRIDOR, lane);
        vec![
            Self::with_horizontal_ends(start, entry),
            Self::with_horizontal_ends(entry, exit),
            Self::with_horizontal_ends(exit, end),
        ]
    }

    /// Returns the curve between two points that is horizontal at both ends.
    fn with_horizontal_ends((x, y): (i32, i32), (to_x, to_y): (i32, i32)) -> Self {
        let bend = (to_x - x).signum() * CORRIDOR * 5 / 8;
        Self([(x, y), (x + bend, y), (to_x - bend, to_y), (to_x, to_y)])
    }

    /// Returns the curve of an arrow from the box `spot` to itself, `offset` pixels from the box's
    /// left edge.
    pub fn self_loop(spot: Spot, offset: i32) -> Self {
        let x = spot.x - spot.half + offset;
        let y = spot.y - HALF;
        Self([(x - 5, y), (x - 9, y - 17), (x + 6, y - 17), (x + 6, y)])
    }

    /// Returns a stub: a short arrow that replaces a long one. It leaves the box `from` at `offset`
    /// pixels from the left edge.
    pub fn stub(from: Spot, offset: i32) -> Self {
        let x = from.x - from.half + offset;
        let y = from.y + HALF;
        Self([(x, y), (x, y + 2), (x, y + 6), (x, y + 9)])
    }

    /// Returns the `d` attribute of the SVG path that consists of the consecutive `curves`.
    pub fn svg_path_data(curves: &[Self]) -> String {
        let start = curves.first().map(|Self([(x, y), ..])| format!("M{x} {y}"));
        let part = |Self([_, (a, b), (c, d), (x, y)]): &Self| format!("C{a} {b} {c} {d} {x} {y}");
        start.into_iter().chain(curves.iter().map(part)).collect()
    }

    /// Returns the `d` attribute of the SVG path for the arrowhead at the end of the curve.
    pub fn arrowhead_path_data(self) -> String {
        let [.., (before, _), (x, y)] = self.0;
        match (before - x).signum() {
            0 => format!("M{x} {y}l-4 -6h8z"),
            side => format!("M{x} {y}l{} -4v8z", 7 * side),
        }
    }

    /// Returns the point of the curve at the parameter `at`, which runs from 0 to 100.
    pub fn point_at(self, at: i64) -> (i32, i32) {
        let rest = 100 - at;
        let weights = [rest * rest * rest, 3 * rest * rest * at, 3 * rest * at * at, at * at * at];
        let sum = |of: fn(&(i32, i32)) -> i32| {
            let parts = self.0.iter().zip(weights);
            let sum: i64 = parts.map(|(point, weight)| i64::from(of(point)) * weight).sum();
            (sum / 1_000_000) as i32
        };
        (sum(|point| point.0), sum(|point| point.1))
    }

    /// Returns the end point of the curve.
    pub fn end_point(self) -> (i32, i32) {
        self.0[3]
    }
}
