//! The lines of arrows between boxes in a grid. They run between the columns and the rows, where
//! no boxes are.

/// The half height of a box.
pub const HALF: i32 = 11;
/// The distance between the boxes of two columns.
pub const CORRIDOR: i32 = 64;

/// The centre of a box with its half width, and the indices of its row and column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spot {
    /// The centre.
    pub x: i32,
    /// The centre.
    pub y: i32,
    /// Half of its width.
    pub half: i32,
    /// Its row.
    pub row: i32,
    /// Its column.
    pub column: i32,
    /// The number of its band.
    pub band: usize,
}

/// A cubic Bézier curve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Curve([(i32, i32); 4]);

impl Curve {
    /// The arrow between two boxes of the same or of adjacent columns. `shift` separates arrows
    /// that would run side by side.
    pub fn between(from: Spot, to: Spot, shift: i32) -> Self {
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
        Self::level((from.x + side * from.half, start_y), (to.x - side * to.half, end_y))
    }

    /// The parts of an arrow that passes columns on a lane at some height.
    pub fn along(from: Spot, to: Spot, shift: i32, lane: i32) -> Vec<Self> {
        let side = (to.column - from.column).signum();
        let start = (from.x + side * from.half, from.y + shift);
        let end = (to.x - side * to.half, to.y + shift);
        let entry = (start.0 + side * CORRIDOR, lane);
        let exit = (end.0 - side * CORRIDOR, lane);
        vec![Self::level(start, entry), Self::level(entry, exit), Self::level(exit, end)]
    }

    /// The curve between two points that is horizontal at both.
    fn level((x, y): (i32, i32), (to_x, to_y): (i32, i32)) -> Self {
        let bend = (to_x - x).signum() * CORRIDOR * 5 / 8;
        Self([(x, y), (x + bend, y), (to_x - bend, to_y), (to_x, to_y)])
    }

    /// The arrow from a box to itself, at some distance from its left edge.
    pub fn turn(spot: Spot, offset: i32) -> Self {
        let x = spot.x - spot.half + offset;
        let y = spot.y - HALF;
        Self([(x - 5, y), (x - 9, y - 17), (x + 6, y - 17), (x + 6, y)])
    }

    /// A stub: a short arrow that stands for a longer one. It leaves the box `offset` from the
    /// box's left edge.
    pub fn stub(from: Spot, offset: i32) -> Self {
        let x = from.x - from.half + offset;
        let y = from.y + HALF;
        Self([(x, y), (x, y + 2), (x, y + 6), (x, y + 9)])
    }

    /// Consecutive curves as the data of an SVG path.
    pub fn path(curves: &[Self]) -> String {
        let start = curves.first().map(|Self([(x, y), ..])| format!("M{x} {y}"));
        let part = |Self([_, (a, b), (c, d), (x, y)]): &Self| format!("C{a} {b} {c} {d} {x} {y}");
        start.into_iter().chain(curves.iter().map(part)).collect()
    }

    /// The head at its end as the data of an SVG path.
    pub fn head(self) -> String {
        let [.., (before, _), (x, y)] = self.0;
        match (before - x).signum() {
            0 => format!("M{x} {y}l-4 -6h8z"),
            side => format!("M{x} {y}l{} -4v8z", 7 * side),
        }
    }

    /// The point of the curve at the parameter `at`, in hundredths.
    pub fn point(self, at: i64) -> (i32, i32) {
        let rest = 100 - at;
        let weights = [rest * rest * rest, 3 * rest * rest * at, 3 * rest * at * at, at * at * at];
        let sum = |of: fn(&(i32, i32)) -> i32| {
            let parts = self.0.iter().zip(weights);
            let sum: i64 = parts.map(|(point, weight)| i64::from(of(point)) * weight).sum();
            (sum / 1_000_000) as i32
        };
        (sum(|point| point.0), sum(|point| point.1))
    }

    /// Its last point.
    pub fn end(self) -> (i32, i32) {
        self.0[3]
    }
}
