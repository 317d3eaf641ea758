//! Proves claims for all runs and any number of processes.
//!
//! [`prove`] compares the `compiled` automata with their classes, proves the claims by induction,
//! and learns lemmas if the specification has no proof. A short search, the `trial`, then looks for
//! a run that violates a proved claim. A second search looks for a run that violates an unproved
//! claim. Before all that, the lemmas of a proof file are checked on simulated `runs`.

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
pub use evc_prove::Sameness;
pub use evc_solver::{Findings, Judgement, Verdict};
pub use report::{Learned, Report, Section};
pub use steps::{Settings, prove};

pub use crate::proof::misplaced_word;
