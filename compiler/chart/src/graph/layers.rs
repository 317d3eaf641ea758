//! Assigns the boxes, arrows and labels of a graph to layers.
//!
//! Arrows point downwards, except those that close a cycle. An arrow has its own spot (a dummy
//! node) in each layer that it crosses. If arrows between boxes have labels, every second layer has
//! no boxes, and each arrow has one spot in such a layer that is wide enough for its label.

use std::ops::{Index, IndexMut};

use super::sizes::{self, BESIDE, GAP, Size};
use super::{Arrow, Graph};

/// The width that a layer of unconnected boxes may always use, even if the rest of the graph is
/// narrower.
const LOOSE_WIDTH_MIN: i32 = 1000;

/// A slot in a layer, which holds either a box with its self-loop, or a passing arrow with its
/// label.
#[derive(Clone, Debug, Default)]
pub struct Spot {
    /// Its layer.
    pub layer: usize,
    /// The horizontal position of the box's centre, or of the arrow.
    pub x: i32,
    /// Its extent to the left of `x`.
    pub left: i32,
    /// Its extent to the right of `x`.
    pub right: i32,
    /// Its height.
    pub height: i32,
    /// The size of its box; `None` for an arrow.
    pub block: Option<Size>,
    /// Its neighbours in the previous layer, listed once for each arrow.
    pub above: Vec<usize>,
    /// Its neighbours in the next layer.
    pub below: Vec<usize>,
}

/// The spots that an arrow passes through.
#[derive(Clone, Debug, Default)]
pub struct Way {
    /// The spots from top to bottom, with the boxes at both ends. A loop has only its box.
    pub spots: Vec<usize>,
    /// The spot that holds the arrow's label; `None` for a self-loop or an unlabelled arrow.
    pub label: Option<usize>,
}

/// A graph that is arranged in layers. Indexing it with a spot's index gives that spot.
#[derive(Clone, Debug, Default)]
pub struct Layers {
    /// The spots of the boxes in their order, followed by those of arrows.
    pub spots: Vec<Spot>,
    /// For each layer, its spots from left to right.
    pub rows: Vec<Vec<usize>>,
    /// For each arrow, its spots.
    pub ways: Vec<Way>,
}

impl Index<usize> for Layers {
    type Output = Spot;

    fn index(&self, spot: usize) -> &Spot {
        self.spots.get(spot).expect("arrows join boxes of their graph")
    }
}

impl IndexMut<usize> for Layers {
    fn index_mut(&mut self, spot: usize) -> &mut Spot {
        self.spots.get_mut(spot).expect("arrows join boxes of their graph")
    }
}

impl Layers {
    /// Assigns the boxes, arrows and labels of `graph` to layers, in no particular horizontal
    /// order.
    pub fn from_graph(graph: &Graph) -> Self {
        let spots = vec![Spot::default(); graph.boxes.len()];
        let mut layers = Self { spots, ..Self::default() };
        layers.assign_box_layers(graph);
        layers.ways = graph.arrows.iter().map(|arrow| layers.add_arrow_spots(arrow)).collect();
        layers.measure_boxes(graph);
        layers.place_labels(graph);
        layers.place_unconnected_boxes();
        let count = layers.spots.iter().map(|spot| spot.layer + 1).max().unwrap_or(0);
        layers.rows = vec![Vec::new(); count];
        for (at, spot) in layers.spots.iter().enumerate() {
            if let Some(row) = layers.rows.get_mut(spot.layer) {
                row.push(at);
            }
        }
        layers
    }

    /// Returns how many passes over all spots an optimisation makes. Large graphs get fewer passes.
    pub fn sweep_count(&self) -> usize {
        (100_000 / self.spots.len().max(1)).clamp(1, 24)
    }

    /// Assigns each box to a layer below all boxes with arrows to it, except for arrows that close
    /// a cycle.
    fn assign_box_layers(&mut self, graph: &Graph) {
        let is_labelled = |arrow: &Arrow| arrow.from != arrow.to && !arrow.labels.is_empty();
        let step = if graph.arrows.iter().any(is_labelled) { 2 } else { 1 };
        let mut successors = vec![Vec::new(); graph.boxes.len()];
        for arrow in &graph.arrows {
            if let Some(targets) = successors.get_mut(arrow.from) {
                targets.push(arrow.to);
            }
        }
        let mut is_ranked = vec![false; graph.boxes.len()];
        for from in postorder(&successors).into_iter().rev() {
            if let Some(ranked) = is_ranked.get_mut(from) {
                *ranked = true;
            }
            for to in successors.get(from).into_iter().flatten() {
                if is_ranked.get(*to) == Some(&false) {
                    self[*to].layer = self[*to].layer.max(self[from].layer + step);
                }
            }
        }
    }

    /// Adds a spot for `arrow` in each layer between its ends, and returns the arrow's path.
    fn add_arrow_spots(&mut self, arrow: &Arrow) -> Way {
        if arrow.from == arrow.to {
            return Way { spots: vec![arrow.from], label: None };
        }
        let mut ends = [arrow.from, arrow.to];
        ends.sort_by_key(|end| self[*end].layer);
        let [top, bottom] = ends;
        let mut spots = vec![top];
        for layer in self[top].layer + 1..self[bottom].layer {
            spots.push(self.spots.len());
            self.spots.push(Spot { layer, ..Spot::default() });
        }
        spots.push(bottom);
        for (upper, lower) in spots.iter().zip(spots.iter().skip(1)) {
            self[*upper].below.push(*lower);
            self[*lower].above.push(*upper);
        }
        Way { spots, label: None }
    }

    /// Sets the extents of boxes, with room for the ends of their arrows and for their loops.
    fn measure_boxes(&mut self, graph: &Graph) {
        for (block, spot) in graph.boxes.iter().zip(&mut self.spots) {
            let size = sizes::box_size(block, spot.above.len().max(spot.below.len()));
            spot.block = Some(size);
            spot.left = size.width / 2;
            spot.right = size.width / 2;
            spot.height = size.height;
        }
        for arrow in graph.arrows.iter().filter(|arrow| arrow.from == arrow.to) {
            let label = sizes::label_size(&arrow.labels);
            let spot = &mut self[arrow.from];
            spot.right += sizes::LOOP + BESIDE + label.width;
            spot.height = spot.height.max(label.height);
        }
    }

    /// Puts each label into a layer without boxes: the narrowest one that its arrow passes. The
    /// labels of short arrows are placed first.
    fn place_labels(&mut self, graph: &Graph) {
        let mut ways = std::mem::take(&mut self.ways);
        let mut all: Vec<_> = ways.iter_mut().zip(&graph.arrows).collect();
        all.sort_by_key(|(way, _)| way.spots.len());
        let count = self.spots.iter().map(|spot| spot.layer + 1).max().unwrap_or(0);
        let mut widths = vec![0; count];
        for (way, arrow) in all.into_iter().filter(|(_, arrow)| !arrow.labels.is_empty()) {
            let choices = way.spots.iter().copied().skip(1).step_by(2);
            way.label = choices.min_by_key(|spot| widths.get(self[*spot].layer).copied());
            if let Some(spot) = way.label {
                let size = sizes::label_size(&arrow.labels);
                self[spot].right = BESIDE + size.width;
                self[spot].height = size.height;
                if let Some(total) = widths.get_mut(self[spot].layer) {
                    *total += size.width;
                }
            }
        }
        self.ways = ways;
    }

    /// Moves the unconnected boxes into separate layers at the bottom. These layers are no wider
    /// than the widest other layer or `LOOSE_WIDTH_MIN`, whichever is larger.
    fn place_unconnected_boxes(&mut self) {
        let is_loose = |spot: &Spot| spot.above.is_empty() && spot.below.is_empty();
        let width = |spot: &Spot| spot.left + spot.right + GAP;
        let mut widths: Vec<i32> = Vec::new();
        for spot in self.spots.iter().filter(|spot| !is_loose(spot)) {
            widths.resize(widths.len().max(spot.layer + 1), 0);
            if let Some(total) = widths.get_mut(spot.layer) {
                *total += width(spot);
            }
        }
        let room = widths.iter().copied().max().unwrap_or(0).max(LOOSE_WIDTH_MIN);
        let mut layer = widths.len();
        let mut taken = 0;
        for spot in self.spots.iter_mut().filter(|spot| is_loose(spot)) {
            if taken > 0 && taken + width(spot) > room + GAP {
                layer += 1;
                taken = 0;
            }
            spot.layer = layer;
            taken += width(spot);
        }
    }
}

/// Returns the boxes in depth-first postorder. An arrow closes a cycle if its target does not come
/// before its source in this order.
fn postorder(successors: &[Vec<usize>]) -> Vec<usize> {
    let mut is_seen = vec![false; successors.len()];
    let mut enter = |at: usize| {
        let is_new = !std::mem::replace(is_seen.get_mut(at)?, true);
        if is_new { Some((at, successors.get(at)?.iter())) } else { None }
    };
    let mut order = Vec::new();
    for start in 0..successors.len() {
        let mut path: Vec<_> = enter(start).into_iter().collect();
        while let Some((at, rest)) = path.last_mut() {
            match rest.next() {
                Some(next) => path.extend(enter(*next)),
                None => {
                    order.push(*at);
                    path.pop();
                }
            }
        }
    }
    order
}
