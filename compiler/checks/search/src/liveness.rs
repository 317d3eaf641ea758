//! Liveness: claims that something eventually happens, judged over complete runs.

pub(crate) mod check;
pub(crate) mod convergence;
pub(crate) mod product;
pub(crate) mod response;
pub(crate) mod runs;
pub(crate) mod state_graph;
pub(crate) mod zeno;
