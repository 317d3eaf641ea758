//! What a search has to look for to find a violation of a claim.
//!
//! A claim is a statement of first-order logic about the events of a run. `statement` and `normal`
//! translate its negation to a formula; `formula` has the normal form. The search observes single
//! steps: `residual` says what is left to be true after one, and `decision` whether the run
//! violates the claim. `alternatives` splits this into states that paths can share, and
//! [`Automaton`] puts all of it together.
//!
//! This crate knows nothing of searches, and evaluates expressions on values only by the definition
//! of the language ([`evc_reference`]).

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the verification: to leave out what it stands for would \
              look like a proof"
)]

mod alternatives;
mod automaton;
mod decision;
mod formula;
mod normal;
mod order;
mod residual;
mod statement;
mod term;
#[cfg(test)]
mod tests;

pub use automaton::{Automaton, Letter, is_promise, observed};
pub use decision::{Samples, Truth};
pub use formula::Formula;
pub use normal::{Observed, Refused};
pub use order::Reading;
