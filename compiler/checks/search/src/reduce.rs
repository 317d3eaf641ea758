//! Reductions: a search visits fewer states and reaches the same verdict.

pub(crate) mod ample;
pub(crate) mod bisimulation;
mod partition_refinement;
pub(crate) mod precedence;
pub(crate) mod reachability;
pub(crate) mod saturation;
pub(crate) mod symmetry;
pub(crate) mod transactions;
