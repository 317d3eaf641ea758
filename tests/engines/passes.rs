//! The passes of the IR, one at a time: each keeps the meaning of a system, and each gains
//! something.
//!
//! `EVC_PASSES_SEEDS=1000..9000 cargo test -p evc-tests --test passes random` takes the random
//! specifications of those seeds. `cargo test -p evc-tests --test passes gain -- --ignored
//! --nocapture` prints what each pass gains on the examples.

#[path = "language/cases.rs"]
mod cases;
#[path = "passes/gains.rs"]
mod gains;
#[path = "passes/runs.rs"]
mod runs;
#[path = "passes/stepwise.rs"]
mod stepwise;
#[path = "passes/subject.rs"]
mod subject;
