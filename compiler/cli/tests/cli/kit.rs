//! Tools that only the tests of this program use.

pub mod browser;
pub mod geometry;
pub mod sketch;
pub mod terminal;
