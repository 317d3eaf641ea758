//! Orders the spots of each layer so that few arrows cross.
//!
//! Sweeps downwards and upwards sort each layer by the barycentres of its spots' neighbours, and
//! exchange adjacent spots where that removes crossings. The best order of all sweeps is kept.

use super::layers::{Layers, Spot};

/// The neighbours of a spot in one of the adjacent layers.
type Side = fn(&Spot) -> &[usize];

const ABOVE: Side = |spot| &spot.above;
const BELOW: Side = |spot| &spot.below;

/// Orders all layers. Afterwards, `x` is the index of a spot in its layer.
pub fn order(layers: &mut Layers) {
    let mut rows = std::mem::take(&mut layers.rows);
    rows.iter().for_each(|row| number(layers, row));
    let mut best = rows.clone();
    let mut fewest = usize::MAX;
    for sweep in 0..layers.sweeps() {
        if sweep % 2 == 0 {
            rows.iter_mut().for_each(|row| sort(layers, row, ABOVE));
        } else {
            rows.iter_mut().rev().for_each(|row| sort(layers, row, BELOW));
        }
        rows.iter_mut().for_each(|row| exchange(layers, row));
        let count = rows.iter().map(|row| crossings_below(layers, row)).sum();
        if count < fewest {
            fewest = count;
            best.clone_from(&rows);
        }
        if count == 0 {
            break;
        }
    }
    best.iter().for_each(|row| number(layers, row));
    layers.rows = best;
}

fn number(layers: &mut Layers, row: &[usize]) {
    row.iter().enumerate().for_each(|(at, spot)| layers[*spot].x = at as i32);
}

/// Sorts a layer by the barycentres on one side. Spots without neighbours there keep their places.
fn sort(layers: &mut Layers, row: &mut [usize], side: Side) {
    let is_joined = |spot: &usize| !side(&layers[*spot]).is_empty();
    let mut joined: Vec<usize> = row.iter().copied().filter(is_joined).collect();
    joined.sort_by_cached_key(|spot| {
        let others = side(&layers[*spot]);
        let sum: i64 = others.iter().map(|other| i64::from(layers[*other].x)).sum();
        sum * 1000 / others.len() as i64
    });
    let places = row.iter_mut().filter(|spot| is_joined(spot));
    places.zip(joined).for_each(|(place, spot)| *place = spot);
    number(layers, row);
}

/// Exchanges adjacent spots where that removes crossings.
fn exchange(layers: &mut Layers, row: &mut [usize]) {
    for at in 1..row.len() {
        if let Some([left, right]) = row.get_mut(at - 1..=at)
            && crossings(layers, *right, *left) < crossings(layers, *left, *right)
        {
            std::mem::swap(left, right);
        }
    }
    number(layers, row);
}

/// The number of crossings between the arrows of two spots of a layer, in this order.
fn crossings(layers: &Layers, left: usize, right: usize) -> usize {
    let on = |side: Side| -> usize {
        let those = side(&layers[right]);
        let crossed =
            |end: &usize| those.iter().filter(|other| layers[**other].x < layers[*end].x).count();
        side(&layers[left]).iter().map(crossed).sum()
    };
    on(ABOVE) + on(BELOW)
}

/// The number of crossings between a layer and the next one.
fn crossings_below(layers: &Layers, row: &[usize]) -> usize {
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
