//! Translates claims to automata, with which a search finds their violations.
//!
//! A claim is a statement of first-order logic about the events of a run. `statement` and `normal`
//! translate its negation to a formula, whose normal form `formula` defines. A search observes
//! single steps: `residual` says what is left to be true after one, and `decision` whether the run
//! violates the claim, with the values that `range` finds. [`Automaton`] puts these together.
//! Along single runs, [`Joins`] follow a violation faster if it has the form of a `rule`.
//! [`Linearizable`] is a deterministic automaton for claims of that form. A [`GlobalInvariant`]
//! needs none: it is a [`StatePredicate`].
//!
//! | term | is |
//! |---|---|
//! | event | a receipt or an output, with the values that the observed classes have there |
//! | step | a receipt, followed by the outputs that it sends |
//! | letter | the steps that a claim cannot tell apart |
//! | residual | a formula that the rest of a run has to satisfy to violate the claim |
//! | colour | a mark that messages and locations pass on from an event to its effects |
//! | instance | a claim with given values for the arguments of its classes |
//! | key | an argument of a class that is only compared for equality |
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
pub use instance::{Arguments, Candidates, instantiate};
pub use joins::{Effect, Joins};
pub use linearizable::Linearizable;
pub use refused::{BOUND_IT, Refused};
pub use statement::{Statement, never_applying};
pub use states::StatePredicate;
pub use step::{Observed, Seen};
