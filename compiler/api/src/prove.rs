//! Proves claims for all runs and any number of processes.
//!
//! [`prove`] compares the `compiled` automata with their classes, proves the claims by induction,
//! and learns lemmas if the specification has no proof. A short search, the `trial`, then looks for
//! a run that violates a proved claim. A second search looks for a run that violates an unproved
//! claim. [`prove_draft`] first checks the lemmas on simulated `runs`, and can try a part of a
//! proof.

mod breach;
mod chart;
mod compiled;
mod interim;
mod json;
mod omissions;
mod report;
mod runs;
mod searched;
mod steps;
mod text;
mod trial;
mod verdicts;

pub use compiled::{Compared, Lowering};
pub use evc_prove::{Findings, Judgement, Sameness, Verdict};
pub use report::{Learned, Report, Section};
pub use steps::{Draft, Settings, prove, prove_draft, prove_each};

pub use crate::proof::misplaced_word;
