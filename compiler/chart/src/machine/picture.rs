//! Draws state machines as SVG pictures.
//!
//! If a variable is a counter, the states form a grid: the counter's values are the columns, and
//! all other variables determine the row. So the structure of the protocol is visible even with
//! hundreds of states. The colour of an arrow shows the message that the process receives, and the
//! dots on the arrow show the messages that it sends. Other machines are drawn as
//! [graphs](crate::graph).

mod arrows;
mod bundles;
mod grid;
mod lanes;
mod palette;
mod svg;

use crate::graph;

use crate::machine::automaton::StateMachine;
use crate::machine::diagram::state_diagram;
use grid::Grid;

/// Renders `machine` as an SVG picture: as a grid if possible, and otherwise as a graph.
pub fn render_svg(machine: &StateMachine) -> String {
    match Grid::for_machine(machine) {
        Some(grid) => svg::draw(machine, &grid),
        None => graph::render_svg(&state_diagram(machine)),
    }
}
