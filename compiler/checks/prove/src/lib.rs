//! Proves safety properties for any number of processes, by induction over the steps of a run.
//! A ranking reduces a liveness property to such an induction.
//!
//! The specification is lowered together with the classes that its claims observe, and its IR
//! becomes a theory for an SMT solver. Locations are an uninterpreted sort, and each state variable
//! is a function of the location. A message that was sent can be received at any time and any
//! number of times, or never. A relation records what each class has produced at each event so far.
//!
//! The theory over-approximates the runs of the specification: an expression that it cannot state
//! becomes an unknown value. So a proof may fail for a true claim, but never succeeds for a false
//! one. [`same`] compares the IR with the equations of the classes, and [`learn`] searches for the
//! lemmas of a proof.
//!
//! | term | is |
//! |---|---|
//! | claim | a property or guarantee, as a formula with its universal variables in front |
//! | lemma | a claim of the proof file, which continues a specification |
//! | conjecture | a declared claim or lemma: its name, and its formula or why it has none |
//! | intrinsic | a function that the prover interprets itself, such as `was-sent` |
//! | step | the receipt of one kind of message by any process or client |
//! | instance | one spawned machine; quantifiers have *instantiations* |
//! | group | a parameter that is a bag or list of locations |
//! | global state | the state of all processes, with the messages and observations so far |
//! | pre-state, post-state | any global state (`before`), and its successor (`after`) |
//! | candidate | a formula about a global state that may be an invariant |
//! | guess | a candidate that may be false although all claims are true |
//! | condition | a verification condition: initiation, consecution, or consequence |
//! | obligation | one condition of one candidate, with all that its query may assume |
//! | query | one check of satisfiability: facts, premises and a negated goal |
//! | premise | a candidate that a query assumes, and that the unsat core can name |
//! | work | the solver's deterministic measure of time, as in z3's `rlimit` |
//! | stable predicate | a named formula that no step makes false, and which stays an atom |
//! | section | the lemmas between the first uses of two stable predicates |
//! | access path | a message, a variable, or an entry of a collection in one of these |
//! | contract | a fact about the result of a fold or a recursive function |
//! | postcondition | the formula of a contract, about the parameters and the result |
//! | ranking | the messages of which one is pending as long as a liveness property is false |
//! | link | a guess about what a past event has sent, or about the event that has caused a state |
//! | visibility | the lemmas that a claim may assume, if one proof file includes others |
//! | view | the events that an event variable ranges over: past, in flight, or current |
//!
//! The folders are layers, and each uses only earlier ones. Read them in this order:
//!
//! 1. `claim` translates the text, with `base_classes` and `visibility`. `claim::ranking` has the
//!    rule for liveness, which needs `delivery` and `faults`.
//! 2. In `logic`, `term`, `symbols`, `context`, `value` and `counting` provide terms, sorts and
//!    axioms. `substitution`, `triggers` and `postcondition` give formulas the form that a solver
//!    needs for a `query`.
//! 3. In `symbolic`, `evaluation` and `execution` run the IR on symbolic values, which gives
//!    `effects`. `instances` stands for spawned machines.
//! 4. `theory` builds each `state` and step of a `problem`, with `reaction` for spawned machines,
//!    `clients` for external locations, and `refinement` for ghost state. `encoding` turns a claim
//!    into a term about a state, with `accessors` and `stable`.
//! 5. In `invariants`, `contracts` proves facts about functions. `candidates`, `access_paths` and
//!    `links` propose invariants.
//! 6. `induction` keeps an inductive subset, in `stages`. A `method` turns each `obligation` into a
//!    query.
//! 7. `proof` makes the verdicts, with `counterexample`, `parameters` and `model`, and `vacuity`
//!    tries to prove `false`. With a [`Control`], it tries only a part of the proof.

#![expect(
    clippy::indexing_slicing,
    reason = "a wrong number has to end the proof: to leave out what it stands for would look like \
              a proof"
)]

mod claim;
mod induction;
mod invariants;
mod learn;
mod logic;
mod proof;
mod same;
#[cfg(test)]
mod simulated;
mod symbolic;
#[cfg(test)]
mod tests;
mod theory;

pub use learn::{Lemmas, complete, learn};
pub use proof::prove;
pub use same::{Aspect, Mismatch, Occasion, Sameness, same, same_as_proved, same_by_method};
