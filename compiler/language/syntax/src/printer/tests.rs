//! Expected layouts, and properties of the printer.

mod generator;
pub(crate) mod laws;
pub(crate) mod layouts;
