//! Checks whether any run violates the claims of a specification.
//!
//! [`verify`] searches the states that a deployment can reach and returns [`Findings`]: a verdict
//! on each claim, and a run that violates one, replayed by the simulator and confirmed by the
//! definition of the language. This crate does no I/O and has no clock: the caller implements
//! [`Supervisor`], which receives the progress and ends searches that take too long.
//!
//! `settings` resolves options and configuration into a [`Scope`], which says what verdicts cover.
//!
//! `plan` has the only loop. It takes one `round` after the other, and `findings` turns their
//! evidence into verdicts. Each kind of round has a module in `rounds`:
//!
//! | module | looks for |
//! |---|---|
//! | `refinement` | a step that another specification, or a linearizable object, does not allow |
//! | `safety` | a step that faults or violates a claim, or a state against a global invariant |
//! | `liveness` | a complete run that violates a claim |
//! | `convergence` | a complete run that ends in an illegitimate state, or keeps returning to one |
//! | `causal` | any violation of one claim, slowly but with `before` as the causal order |
//! | `forgetting` | a fault or a violation, in states that it compares by their views |
//! | `random_runs` | a violation that the searches have missed |
//!
//! The first two share their `reductions`, with the `attempts` at the local analysis. `budget` has
//! the work that each side task gets.
//!
//! Long random runs (`mixed`) take turns with a large search (`large_search`), or replace it. Then
//! they also check the `lemmas` of a proof.
//!
//! `monitor` gives the residuals of `evc_claims` to a search as marks. In an `upgrade`, nodes begin
//! with another version. `growth` measures some mixed runs, to explain why a search does not end.
//! `observed_fault` handles faults in classes that only claims observe, and `plan/vacuity`
//! looks for a run to which a claim applies. `plan/frozen` checks that a verdict does not rest on a
//! state that its node does not run. `unreached` lists the parts of the specification that
//! no round has seen.
//!
//! Two facts are side effects of computing steps, and each carries its own certainty: the values
//! that are `occurring`, and the `evidence` that a claim applies to a run.
//!
//! A search steps compiled programs, so its verdict depends on the compiler. Each process therefore
//! has its `history`, and a `step_log` keeps the steps, or a sample of them. In the `confirmation`,
//! the definition of the language takes these steps in `lockstep` with the compiled processes.
//! `built` does the same for random runs of a program that was built, and `agreement` compares
//! such a program with the interpreter in all states. `cover` hands out the steps of some nodes, so
//! that a program of the user can take them.
//!
//! # Terms
//!
//! Those of `evc_claims` and `evc_search` apply too.
//!
//! | term | is |
//! |---|---|
//! | the definition | `evc_reference`, the evaluator that defines the language |
//! | round | one search for some claims; with `[verify.forget]`, also a round of the protocol |
//! | trial | a short first round, which another replaces if the system is large |
//! | observation | a value of a class, which a process sends as a further message for a monitor |
//! | valuation | the values of a process that global invariants read |
//! | complete run | a fair run: an infinite one, or one that ends with no choice due |
//! | application | a run that satisfies the hypotheses of a claim, so that it is not vacuous |
//! | obstacle | a reason why a round cannot decide a claim |
//! | calm phase | the end of a mixed run, without failures (`--calm`) |
//! | stall | an obligation that stays open during a whole calm phase |
//! | shadow | in an upgrade, the machine of a node that has only the observed classes |
//!
//! # From the text of a claim to its verdict
//!
//! | in `compiler/checks` | does |
//! |---|---|
//! | `claims/src/statement.rs` | states what violates the claim |
//! | `claims/src/normal.rs` | replaces names, predicates, `if`, `let` and `case` |
//! | `claims/src/formula.rs` | keeps formulas in a normal form |
//! | `claims/src/residual.rs` | computes the residual after a step |
//! | `claims/src/decision.rs` | says whether a residual is a violation |
//! | `verify/src/monitor/residuals.rs` | turns residuals into the marks of a search |
//! | `verify/src/plan.rs` | lists the rounds, and takes them |
//! | `verify/src/rounds/safety.rs` | searches; `liveness.rs` does so for complete runs |
//! | `verify/src/confirm/counterexample.rs` | replays a violation, which the definition confirms |
//! | `verify/src/plan/findings.rs` | makes the verdicts, each with its environment |
//!
//! The observed classes are lowered together with the main class. Searches read `before` as
//! "earlier in the run" where the form of a claim shows that no violation is lost. A claim about a
//! class with arguments is checked as one instance for each value that occurs (`instances`).
//!
//! For a refinement, the other specification is explored first and kept as a minimal table; the
//! search then visits pairs of a state of the system and one of that table. For `linearizable`, the
//! states of the table are sets of linearizations, computed on demand. With liars, searches are
//! repeated with all values that the liars have learned, and share a `program_cache`. `honest`
//! finds the messages that their nodes send in runs without liars.
//!
//! Generated Rust is stepped over pipes. A search of millions of states needs only some thousand
//! local transitions, so generated programs contain no checker.

#![expect(
    clippy::indexing_slicing,
    reason = "a number that is wrong has to end the verification: to leave out what it stands for \
              would look like a proof"
)]

mod analysis;
mod budget;
mod confirm;
mod error;
mod mixed;
mod monitor;
mod parallel;
mod plan;
mod reach;
mod rounds;
mod scope;
mod system;

pub use confirm::agreement::compare_engines;
pub use confirm::built::{Exercised, confirm_built, confirm_remote};
pub use confirm::confirmation::Confirmed;
pub use confirm::counterexample::{End, Found, Length, Stall};
pub use confirm::cover::{Cover, SearchedSteps, Transition, searched_steps};
pub use confirm::ends::Ends;
pub use confirm::lockstep::{Difference, Miscompilation};
pub use confirm::replay::Replayed;
pub use error::{Conflict, Outcome, VerifyError};
pub use evc_liars::{Gap, Lying};
pub use mixed::lemmas::{FalseLemma, LemmaJudge, Lemmas};
pub use plan::findings::{Conclusion, Environment, Findings, Judgement, Status};
pub use plan::round::Round;
pub use plan::unreached::Unreached;
pub use plan::verify;
pub use reach::{NoGoal, never};
pub use scope::Scope;
pub use scope::bounds::{Bounds, ReductionKind, Thresholds};
pub use scope::fairness::is_due;
pub use scope::mixing::{Mixing, RunCounts, Share, SingleRun};
pub use scope::settings::{Resources, Settings};
pub use scope::supervisor::{Meter, Supervisor};
pub use system::process::{DifferentialProcess, EnginePair, Unhandled};
pub use system::setup::Setup;
pub use system::task::Engines;
pub use system::upgrade::Upgrade;
