//! The common base of both provers: the SMT solver process, the task and the verdicts of a proof,
//! and the check of [`Witnesses`]. It contains no terms and no theory, so that a bug in those parts
//! of one prover does not also affect the other. Only [`Solver`] does I/O.

mod assumption;
mod control;
mod counterexample;
mod dialogue;
mod process;
mod reply;
mod task;
mod verdict;
mod witness;

pub use assumption::Assumption;
pub use control::{Control, OTHER_LEMMAS, Progress};
pub use counterexample::{Change, Counterexample, Row};
pub use dialogue::Dialogue;
pub use process::{Cache, Program, Solver};
pub use reply::{Reply, SExpr, Satisfiability};
pub use task::Task;
pub use verdict::{Findings, Judgement, ProveError, REFINES, Refusal, Verdict};
pub use witness::{Call, Witnesses};
