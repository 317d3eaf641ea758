//! Searches that run in parts on several machines.
//!
//! Each [`Part`] prints a line with its results, and [`join()`] combines these lines.

mod arguments;
mod join;
mod mixed_tally;
mod part;

pub use join::{Joined, join};
pub use mixed_tally::MixedTally;
pub use part::{Origin, Part};
