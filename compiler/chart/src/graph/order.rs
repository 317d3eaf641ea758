//! Orders the spots of each layer so that few arrows cross.
//!
//! Sweeps downwards and upwards sort each layer by the barycentres of its spots' neighbours, and
//! exchange adjacent spots where that removes crossings. The best order of all sweeps is kept.

use super::layers::{Layers, Spot};

/// The neighbours of a spot in one of the adjacent layers.
type Side = fn(&Spot) -> &[usize];

const ABOVE: Side = |spot| &spot.above;
const BELOW: Side = |spot| &spot.below;

/// Orders the spots of all layers to reduce arrow crossings. Afterwards, `x` is the index of a spot
/// in its layer.
pub fn minimise_crossings(layers: &mut Layers) {
    let mut rows = std::mem::take(&mut layers.rows);
    for row in &rows {
        renumber_spots(layers, row);
    }
    let mut best = rows.clone();
    let mut fewest = usize::MAX;
    for sweep in 0..layers.sweep_count() {
        if sweep % 2 == 0 {
            for row in &mut rows {
                sort_by_barycentre(layers, row, ABOVE);
            }
        } else {
            for row in rows.iter_mut().rev() {
                sort_by_barycentre(layers, row, BELOW);
            }
        }
        for row in &mut rows {
            swap_adjacent_spots(layers, row);
        }
        let count = rows.iter().map(|row| count_crossings_below(layers, row)).sum();
        if count < fewest {
            fewest = count;
            best.clone_from(&rows);
        }
        if count == 0 {
            break;
        }
    }
    for row in &best {
        renumber_spots(layers, row);
    }
    layers.rows = best;
}

/// Sets the `x` of each spot in `row` to its index in the row.
fn renumber_spots(layers: &mut Layers, row: &[usize]) {
    for (at, spot) in row.iter().enumerate() {
        layers[*spot].x = at as i32;
    }
}

/// Sorts `row` by the mean position of each spot's neighbours on `side`. Spots without neighbours
/// there keep their positions.
fn sort_by_barycentre(layers: &mut Layers, row: &mut [usize], side: Side) {
    let is_joined = |spot: &usize| !side(&layers[*spot]).is_empty();
    let mut joined: Vec<usize> = row.iter().copied().filter(is_joined).collect();
    joined.sort_by_cached_key(|spot| {
        let others = side(&layers[*spot]);
        let sum: i64 = others.iter().map(|other| i64::from(layers[*other].x)).sum();
        sum * 1000 / others.len() as i64
    });
    let places = row.iter_mut().filter(|spot| is_joined(spot));
    for (place, spot) in places.zip(joined) {
        *place = spot;
    }
    renumber_spots(layers, row);
}

/// Exchanges adjacent spots where that removes crossings.
fn swap_adjacent_spots(layers: &mut Layers, row: &mut [usize]) {
    for at in 1..row.len() {
        if let Some([left, right]) = row.get_mut(at - 1..=at)
            && count_pair_crossings(layers, *right, *left)
                < count_pair_crossings(layers, *left, *right)
        {
            std::mem::swap(left, right);
        }
    }
    renumber_spots(layers, row);
}

/// Counts the crossings between the arrows of two spots of a layer, if `left` is placed to the left
/// of `right`.
fn count_pair_crossings(layers: &Layers, left: usize, right: usize) -> usize {
    let on = |side: Side| -> usize {
        let those = side(&layers[right]);
        let crossed =
            |end: &usize| those.iter().filter(|other| layers[**other].x < layers[*end].x).count();
        side(&layers[left]).iter().map(crossed).sum()
    };
    on(ABOVE) + on(BELOW)
}

/// Counts the arrow crossings between the layer `row` and the next layer.
fn count_crossings_below(layers: &Layers, row: &[usize]) -> usize {
    // The lower ends of the arrows so far, sorted.
    let mut ends: Vec<i32> = Vec::new();
    let mut count = 0;
    for spot in row {
        let mut below: Vec<i32> = layers[*spot].below.iter().map(|end| layers[*end].x).collect();
        below.sort_unstable();
        for end in below {
            let place = ends.partition_point(|other| *other <= end);
            count += ends.len() - place;
            ends.insert(place, end);
        }
    }
    count
}
