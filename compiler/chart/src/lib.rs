//! Pictures of runs and of specifications, as data, text, SVG and HTML.
//!
//! [`sequence`] draws a run as a sequence chart, [`graph`] draws the machines and messages of a
//! specification, [`machine`] draws a process as a finite-state machine, and [`intervals`] draws
//! calls. This crate does no I/O: the caller provides the width of the terminal and the colours.

pub mod graph;
pub mod intervals;
pub mod machine;
mod markup;
mod palette;
pub mod sequence;

pub use palette::Palette;
