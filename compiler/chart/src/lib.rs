//! Pictures of runs and of specifications, as data, text, SVG and HTML.
//!
//! [`history`] stores what happened in a run besides its trace, [`sequence`] draws it as a sequence
//! chart, and [`graph`] draws the machines and messages of a specification. This crate does no I/O:
//! the caller provides the width of the terminal and the colours.

mod columns;
mod contrast;
pub mod graph;
pub mod history;
mod palette;
mod remembered;
mod roles;
pub mod sequence;

pub use columns::columns;
pub use palette::Palette;
pub use remembered::{Remembered, Setting, State};
