//! The passes of the IR, one at a time: each keeps the meaning of a system, and each gains
//! something.
//!
//! `EVC_PASSES_SEEDS=1000..9000 .ci/slow --test engines of_random` takes the random
//! specifications of those seeds. `cargo test --test engines passes::gains -- --ignored
//! --nocapture` prints what each pass gains on the examples.

mod gains;
mod in_place;
mod instructions;
mod runs;
mod spellings;
mod stepwise;
mod subject;
