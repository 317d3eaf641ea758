//! Translates claims to automata, with which a search finds their violations.
//!
//! A claim is a statement of first-order logic about the events of a run. `statement` and `normal`
//! translate its negation to a formula, in the normal form that `formula` defines. A search
//! observes single steps: `residual` computes what remains to be satisfied after a step, and
//! `decision` decides whether the run violates the claim, using the values that `range` finds.
//! [`Automaton`] combines these. Along single runs, [`Joins`] detect a violation faster if it has
//! the form of a `rule`. [`Linearizable`] is a deterministic automaton for linearizability claims.
//! A [`GlobalInvariant`] needs no automaton: it is a [`StatePredicate`].
//!
//! | term | is |
//! |---|---|
//! | event | a receipt or an output, with the values that the observed classes have there |
//! | step | a receipt, followed by the outputs that it sends |
//! | letter | a class of steps that a claim cannot distinguish |
//! | residual | a formula that the rest of a run has to satisfy to violate the claim |
//! | colour | a mark that messages and locations pass on from an event to its effects |
//! | instance | a claim with given values for the arguments of its classes |
//! | key | an argument of a class that is only compared for equality |
//!
//! This crate does not depend on any search, and evaluates expressions only with the reference
//! interpreter ([`evc_reference`]).

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the verification: to leave out what it stands for would \
              look like a proof"
)]

mod alternatives;
mod automaton;
mod colours;
mod decision;
mod form;
mod formula;
mod global;
mod instance;
mod joins;
mod keys;
mod linearizable;
mod normal;
mod range;
mod refused;
mod residual;
mod rule;
mod selection;
mod statement;
mod states;
mod step;
mod term;
#[cfg(test)]
mod tests;

pub use automaton::{Automaton, Letter};
pub use colours::{NEW_COLOUR, Renaming};
pub use decision::{Samples, Truth};
pub use form::{Form, Reading};
pub use formula::Formula;
pub use global::GlobalInvariant;
pub use instance::{Arguments, Candidates, instantiate_claim};
pub use joins::{Effect, Joins};
pub use linearizable::Linearizable;
pub use refused::{BOUND_IT, Refused};
pub use statement::{Statement, add_vacuity_claim};
pub use states::StatePredicate;
pub use step::{Observed, Seen};
