//! The engines, the passes and the checker, compared with each other and with independent models.
//!
//! The only generated Rust here is the committed module of the ring, so no build script runs first.

#[rustfmt::skip]
#[path = "../codegen/leader-ring.rs"]
mod leader_ring;
mod oracle;
mod passes;
mod ring_module;
mod ring_runs;
mod ring_search;
mod swaps;
