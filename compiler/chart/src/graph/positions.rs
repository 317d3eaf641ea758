//! Computes the horizontal positions of ordered spots, so that arrows are short and straight.

use super::layers::{Layers, Way};
use super::sizes::{GAP, PORT};

/// The weight of an arrow's segment between two of its own spots. A segment that ends at a box has
/// weight 1.
const INNER_WEIGHT: i64 = 4;

/// An item to be placed on a line, after its predecessor.
pub struct Wish {
    /// Its preferred position.
    pub x: i32,
    /// The weight of the item's distance from its preferred position.
    pub weight: i64,
    /// The minimum distance from the previous item.
    pub distance: i32,
}

/// Returns positions for `wishes` that keep the minimum distances and minimise the weighted sum of
/// squared distances from the preferred positions. This is an isotonic regression: neighbours that
/// would be too close move as one group.
pub fn spread_apart(wishes: &[Wish]) -> Vec<i32> {
    struct Group {
        /// The weighted sum of the positions that its members prefer for the start of the line.
        sum: i64,
        weight: i64,
        count: usize,
    }
    let start = |group: &Group| (group.sum + group.weight / 2).div_euclid(group.weight);
    let mut offsets = Vec::new();
    let mut groups: Vec<Group> = Vec::new();
    for Wish { x, weight, distance } in wishes {
        let offset = offsets.last().map_or(0, |last| last + distance);
        offsets.push(offset);
        let mut group = Group { sum: i64::from(x - offset) * weight, weight: *weight, count: 1 };
        while let Some(last) = groups.pop_if(|last| start(last) >= start(&group)) {
            group.sum += last.sum;
            group.weight += last.weight;
            group.count += last.count;
        }
        groups.push(group);
    }
    let starts = groups.iter().flat_map(|group| std::iter::repeat_n(start(group), group.count));
    starts.zip(offsets).map(|(start, offset)| start as i32 + offset).collect()
}

/// Sets the horizontal positions of all spots. On entry, `x` is the index of a spot in its layer.
pub fn assign_x_positions(layers: &mut Layers) {
    choose_label_sides(layers);
    let rows = layers.rows.clone();
    let mut neighbours = vec![Neighbours::default(); layers.spots.len()];
    for row in &rows {
        for (left, right) in row.iter().zip(row.iter().skip(1)) {
            if let Some(beside) = neighbours.get_mut(*left) {
                beside.right = Some(*right);
            }
            if let Some(beside) = neighbours.get_mut(*right) {
                beside.left = Some(*left);
            }
        }
    }
    for spot in &mut layers.spots {
        spot.x = 0;
    }
    for _ in 0..layers.sweep_count() {
        for row in rows.iter().chain(rows.iter().rev()) {
            move_towards_neighbours(layers, row);
        }
    }
    let ways = std::mem::take(&mut layers.ways);
    // An arrow that has moved may have made room for an earlier one.
    for way in ways.iter().chain(ways.iter().rev()) {
        straighten_arrow(layers, way, &neighbours);
    }
    layers.ways = ways;
}

/// Moves labels to the left of their arrows where that brings arrows closer together. This applies
/// to the first arrow of a layer, and to the first of two arrows between the same boxes.
fn choose_label_sides(layers: &mut Layers) {
    let mut ends = vec![None; layers.spots.len()];
    for way in &layers.ways {
        for spot in way.spots.iter().filter(|spot| layers[**spot].block.is_none()) {
            let pair = way.spots.first().copied().zip(way.spots.last().copied());
            if let Some(ends) = ends.get_mut(*spot) {
                *ends = pair;
            }
        }
    }
    for row in layers.rows.clone() {
        for (spot, next) in row.iter().zip(row.iter().skip(1)) {
            let is_pair = ends.get(*spot) == ends.get(*next);
            let spot = &mut layers[*spot];
            if spot.block.is_none() && (spot.x == 0 || is_pair) {
                std::mem::swap(&mut spot.left, &mut spot.right);
            }
        }
    }
}

/// Moves the spots of a layer as close as possible to the spots that arrows join them to.
fn move_towards_neighbours(layers: &mut Layers, row: &[usize]) {
    let mut wishes = Vec::new();
    let mut behind = 0;
    for spot in row.iter().map(|spot| &layers[*spot]) {
        let mut sum = 0;
        let mut total = 0;
        for other in spot.above.iter().chain(&spot.below).map(|other| &layers[*other]) {
            let is_inner = spot.block.is_none() && other.block.is_none();
            let weight = if is_inner { INNER_WEIGHT } else { 1 };
            sum += weight * i64::from(other.x);
            total += weight;
        }
        let weight = total.max(1);
        let x = (sum + weight / 2).div_euclid(weight) as i32;
        wishes.push(Wish { x, weight, distance: behind + GAP + spot.left });
        behind = spot.right;
    }
    for (spot, x) in row.iter().zip(spread_apart(&wishes)) {
        layers[*spot].x = x;
    }
}

/// The left and right neighbours of a spot in its layer.
#[derive(Clone, Copy, Default)]
struct Neighbours {
    left: Option<usize>,
    right: Option<usize>,
}

/// An inclusive range of horizontal positions.
#[derive(Clone, Copy)]
pub struct Room {
    /// The minimum position.
    pub min: i32,
    /// The maximum position.
    pub max: i32,
}

impl Room {
    const ANY: Self = Self { min: i32::MIN, max: i32::MAX };

    /// Returns the range of horizontal positions at which arrows can meet the box in `spot`.
    pub fn for_ports(layers: &Layers, spot: usize) -> Self {
        let spot = &layers[spot];
        let reach = spot.block.map_or(0, |size| size.width / 2 - PORT);
        Self { min: spot.x - reach, max: spot.x + reach }
    }

    fn intersection(self, other: Self) -> Option<Self> {
        let shared = Self { min: self.min.max(other.min), max: self.max.min(other.max) };
        (shared.min <= shared.max).then_some(shared)
    }
}

/// Aligns consecutive spots of an arrow vertically where their neighbours leave room. Prefers a
/// position at which the arrow meets its boxes without a bend.
fn straighten_arrow(layers: &mut Layers, way: &Way, neighbours: &[Neighbours]) {
    let [top, inner @ .., bottom] = &way.spots[..] else { return };
    let mut rest = inner;
    while let Some(first) = rest.first() {
        let mut room = Room::ANY;
        let mut count = 0;
        for spot in rest {
            let Neighbours { left, right } = neighbours.get(*spot).copied().unwrap_or_default();
            let spot = &layers[*spot];
            let min = left.map_or(i32::MIN, |it| layers[it].x + layers[it].right + GAP + spot.left);
            let max =
                right.map_or(i32::MAX, |it| layers[it].x - layers[it].left - GAP - spot.right);
            let Some(shared) = room.intersection(Room { min, max }) else { break };
            room = shared;
            count += 1;
        }
        let (run, behind) = rest.split_at(count.max(1));
        let ends =
            [(rest.len() == inner.len()).then_some(top), behind.is_empty().then_some(bottom)];
        for end in ends.into_iter().flatten() {
            room = room.intersection(Room::for_ports(layers, *end)).unwrap_or(room);
        }
        let middle = run.get(run.len() / 2).unwrap_or(first);
        let x = layers[*middle].x.clamp(room.min, room.max);
        for spot in run {
            layers[*spot].x = x;
        }
        rest = behind;
    }
}
