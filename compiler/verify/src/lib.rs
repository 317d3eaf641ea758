//! Checks whether any run violates the claims of a specification.
//!
//! [`verify`] searches the states that a deployment can reach and returns [`Findings`]: a verdict
//! on each claim, and a run that violates one, replayed by the simulator and confirmed by the
//! definition of the language. This crate does no I/O and has no clock: the caller implements
//! [`Supervisor`], which receives the progress and ends searches that take too long.
//!
//! `plan` has the only loop. It takes one `round` after the other, and `findings` turns their
//! evidence into verdicts. Each kind of round has a module:
//!
//! | module | looks for |
//! |---|---|
//! | `refinement` | a step that another specification, or a linearizable object, does not allow |
//! | `safety` | a step that faults, or violates a claim whatever follows (see also `local`) |
//! | `liveness` | a complete run that violates a claim |
//! | `convergence` | a complete run that ends in a wrong state, or returns to one for ever |
//! | `causal` | any violation of one claim, slowly but with `before` as the causal order |
//! | `forgetting` | a fault or a violation, in states that it compares by their views |
//! | `random_runs` | a violation that the searches have missed |
//!
//! `monitor` gives the residuals of `evc_claims` to a search as marks. In an `upgrade`, nodes
//! begin with another version. `growth` finds out why a search does not end.

#![expect(
    clippy::indexing_slicing,
    reason = "a number that is wrong has to end the verification: to leave out what it stands for \
              would look like a proof"
)]

mod bounds;
mod causal;
mod convergence;
mod counterexample;
mod distributed;
mod findings;
mod forgetting;
mod growth;
mod instances;
mod interpreted;
mod liveness;
mod local;
mod memory;
mod monitor;
mod observations;
mod plan;
mod process;
mod random_runs;
mod reach;
mod refinement;
mod replay;
mod round;
mod safety;
mod supervisor;
mod symmetry_report;
mod system;
mod task;
mod trouble;
mod upgrade;

pub use bounds::{Bounds, ReductionKind};
pub use counterexample::{End, Found, Length};
pub use evc_liars::Lying;
pub use findings::{Conclusion, Environment, Findings, Judgement, Status};
pub use plan::verify;
pub use process::{DifferentialProcess, EnginePair, Unhandled};
pub use reach::{NoGoal, never};
pub use replay::Replayed;
pub use round::Round;
pub use supervisor::{Meter, Supervisor};
pub use symmetry_report::listed;
pub use system::Setup;
pub use task::Engines;
pub use trouble::{Outcome, Trouble};
pub use upgrade::Upgrade;
