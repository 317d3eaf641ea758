//! Tests across the crate: searches compared with the simulator, and with searches without
//! reductions.

mod actions;
mod deadlines;
mod delivery;
pub(crate) mod fixtures;
mod lies;
mod reductions;
mod simulator;
mod walks;
