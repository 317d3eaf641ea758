//! Proves safety properties for any number of processes, by induction over the steps of a run.
//!
//! The specification is lowered together with the classes that its claims observe, and its IR
//! becomes a theory for an SMT solver. Locations are an uninterpreted sort, and each state variable
//! is a function of the location. A message that was sent can be received at any time and any
//! number of times, or never. A relation records what each class has produced at each event so far.
//!
//! The theory over-approximates the runs of the specification: an expression that it cannot state
//! becomes an unknown value. So a proof may fail for a true claim, but never succeeds for a false
//! one. [`same`] compares the IR with the equations of the classes, and [`learn`] searches for the
//! lemmas of a proof. Only [`Solver`] does I/O.
//!
//! | term | is |
//! |---|---|
//! | claim | a property or guarantee, as a formula whose universal variables stand in front |
//! | lemma | a claim of the proof, which is the text that continues a specification |
//! | step | the receipt of one kind of message by any process |
//! | instance | one of the machines of a kind that were spawned |
//! | moment | the state at the start, before a step, or after it |
//! | candidate | a formula about a moment that may be an invariant |
//! | guess | a candidate that no claim needs to be true |
//! | stable predicate | a named formula that no step makes false, and which stays an atom |
//! | place | a message, a variable or an entry of a collection, with the values in it |
//! | contract | a fact about the result of a fold or a recursive function |
//! | promise | the formula of a contract, about the parameters and the result |
//! | home | the proof that a claim belongs to, if one proof includes others |
//! | view | the reading of an event of a claim in a candidate: past, in flight, or current |
//!
//! Reading order: `problem`, `claim` and `mention` translate the text, with `assumption`, `heard`,
//! `homes` and `clients`; `term`, `symbols`, `script`, `value` and `counting` are the vocabulary;
//! `tree`, `triggers`, `stable` and `promise` give formulas the form that a solver needs;
//! `evaluation` and `execution` run the IR on unknown values, which gives `effects`; `theory` makes
//! each `moment` and step, with `instances` and `reaction` for spawned machines, and `refinement`
//! for a refined specification; `statement` states a claim about a moment; `contracts` proves facts
//! about functions; `candidates` and `places` propose invariants; `induction` keeps an inductive
//! subset in `stages`, with `attempts`, `dialogue` and `reply`; `vacuity` tries to prove `false`;
//! and `proof` makes the verdicts, with `counterexample` and `model`.

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the proof: to leave out what it stands for would look like \
              a proof"
)]

mod assumption;
mod attempts;
mod candidates;
mod claim;
mod clients;
mod contracts;
mod counterexample;
mod counting;
mod dialogue;
mod effects;
mod evaluation;
mod execution;
mod heard;
mod homes;
mod induction;
mod instances;
mod learn;
mod mention;
mod model;
mod moment;
mod places;
mod problem;
mod process;
mod promise;
mod proof;
mod reaction;
mod refinement;
mod reply;
mod same;
mod script;
#[cfg(test)]
mod simulated;
mod stable;
mod stages;
mod statement;
mod symbols;
mod term;
#[cfg(test)]
mod tests;
mod theory;
mod tree;
mod triggers;
mod vacuity;
mod value;

pub use assumption::Assumption;
pub use claim::Refusal;
pub use counterexample::{Change, Counterexample, Row};
pub use learn::{complete, learn};
pub use problem::Task;
pub use process::{Program, Solver};
pub use proof::{Findings, Judgement, ProveError, Verdict, prove};
pub use same::{Aspect, Mismatch, Occasion, Sameness, same};
