//! Proves safety properties by symbolic execution, with ghost state, contracts and loop invariants.
//!
//! `evc-prove` encodes a whole step as one formula, and searches for the premises that it needs.
//! That suits small handlers. This prover is for large handlers, such as those of Raft and PBFT. It
//! executes the typed tree on symbolic values, one path at a time, and sends the solver many small
//! queries. It guesses nothing: the proof file contains all invariants, and its lemmas choose their
//! own triggers.
//!
//! The theory over-approximates the runs of a specification. Any message that was sent can arrive
//! at any time. With Byzantine nodes, any message without a forged signature can arrive. So a proof
//! may fail for a true claim, but never succeeds for a false one.
//!
//! | term | is |
//! |---|---|
//! | ghost | a ghost variable, which only the proof uses: a growing relation, or a function |
//! | version | the value of a ghost variable at one moment |
//! | history | the whole ghost state: a version of each ghost variable |
//! | hook | a `writes` declaration: how a call or a message changes the ghost state |
//! | machine | a state machine: a `State`, a `Memory` or a `process` |
//! | node | a location with the state of each machine |
//! | invariant | a lemma about the history and at most one node, proved by induction |
//! | theorem | a lemma that follows from earlier lemmas |
//! | hidden function | a function that is uninterpreted unless its `definition` is a premise |
//! | cut | a cut point: a point inside a step at which all invariants hold |
//! | base | the history and the node at the last cut, or at the beginning of the step |
//! | footprint | the ghost variables that some code may change |
//! | clause | generators, a guard and an element: a part of a comprehension |
//! | unit | a part of the proof that is explored by itself, such as the step for one message |
//! | obligation | the goals at one point of one path, with the facts known there |
//! | side condition | a goal on which the theory itself rests, such as that a state has one value |
//! | authentic | without forged signatures: each is recorded, or its signer is Byzantine |
//!
//! Reading order:
//!
//! 1. `words` and `outline` read the forms of the proof file, and `support` checks the machines.
//! 2. `sort`, `types` and `term` have the language of the solver, and `value` the other values.
//! 3. `evaluation` states the lemmas of the `theory`, and finds each `obligation` of a unit.
//! 4. `sequent` decomposes a goal. `script` writes it in SMT-LIB, with `axioms`, `triggers` and
//!    `venn`, and `discharge` queries the solver.
//! 5. `plan` chooses units and premises, `clients` checks that the theory covers external
//!    locations, and `proof` makes the verdicts.
//! 6. `refutation` checks lemmas on simulated runs, with the `model` of terms. It also serves the
//!    proofs of `evc-prove`.

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the proof: to leave out what it stands for would look like \
              a proof"
)]

mod axioms;
mod clients;
mod discharge;
mod evaluation;
mod model;
mod obligation;
mod outline;
mod plan;
mod proof;
mod refutation;
mod script;
mod sequent;
mod sort;
mod support;
mod term;
#[cfg(test)]
mod tests;
mod theory;
mod triggers;
mod types;
mod value;
mod venn;
mod words;

pub use outline::{applies, choosing_word};
pub use proof::{Deduction, Failure, check, prove};
pub use refutation::{Refutation, Refuter};
