//! Machines as pictures.
//!
//! If a variable is a counter, the states form a grid: the counter's values are the columns, and
//! all other variables determine the row. So the structure of the protocol is visible even with
//! hundreds of states. The colour of an arrow shows the message that the process gets, and the dots
//! on the arrow show the messages that the process sends. Other machines are drawn as
//! [graphs](crate::graph).

mod arrows;
mod bundles;
mod grid;
mod lanes;
mod palette;
mod svg;

use crate::graph;

use crate::machine::automaton::StateMachine;
use crate::machine::diagram::diagram;
use grid::Grid;
pub use svg::escaped;

/// The machine as an SVG picture.
pub fn picture(machine: &StateMachine) -> String {
    match Grid::of(machine) {
        Some(grid) => svg::draw(machine, &grid),
        None => graph::svg(&diagram(machine)),
    }
}
