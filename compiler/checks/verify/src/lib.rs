//! Checks whether any run violates the claims of a specification.
//!
//! [`verify`] searches the states that a deployment can reach and returns [`Findings`]: a verdict
//! on each claim, and a counterexample if a claim is violated. The simulator replays the
//! counterexample and the reference interpreter confirms it. This crate does no I/O and has no
//! clock: the caller implements [`Supervisor`], which receives progress reports and ends searches
//! that take too long.
//!
//! The folders are layers, and each uses only earlier ones: `upgrade`, `scope`, `system`,
//! `monitor`, `confirm`, `verdicts`, `analysis`, `rounds`, `mixed` and `plan`.
//!
//! `settings` resolves options and configuration into a [`Scope`], which says what verdicts cover.
//! `shortcuts` lists each argument by which a search skips runs, and decides when it is sound.
//!
//! `plan` has the main loop. It runs one `round` after the other, and `findings` turns their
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
//! Refinement and safety rounds share their `reductions`, and the `attempts` at the local analysis.
//! `budget` sets how much work each side task may do.
//!
//! Long random runs with injected failures (`mixed`) alternate with a large search
//! (`large_search`), or replace it. When they replace it, they also check the `lemmas` of a proof.
//!
//! `monitor` presents the residuals of `evc_claims` to a search as marks. In an `upgrade`, nodes
//! start with another version of the specification. `growth` measures some mixed runs, to explain
//! why a search does not end. `observed_fault` handles run-time errors in classes that only claims
//! observe, and `plan/vacuity` looks for a run to which a claim applies. `plan/frozen` checks that
//! a verdict does not rest on a state class that its node does not run. `unreached` lists the parts
//! of the specification that no round has reached.
//!
//! Two facts are collected as side effects of computing steps, and each records how certain it is:
//! the values that occur in runs (`occurring`), and the `evidence` that a claim applies to a run.
//!
//! A search steps compiled programs, so its verdict depends on the compiler. Each process therefore
//! carries its `history`, and a `step_log` keeps the steps, or a sample of them. In the
//! `confirmation`, the reference interpreter repeats these steps in `lockstep` with the compiled
//! processes. `built` does the same for random runs of a built program, and `agreement` compares a
//! built program with the interpreter in all states. `cover` exports the steps of some nodes, so
//! that a user's program can be tested on them.
//!
//! # Terms
//!
//! The terms of `evc_claims` and `evc_search` also apply.
//!
//! | term | is |
//! |---|---|
//! | reference interpreter | `evc_reference`, which defines the language; `Definition` in names |
//! | liar, lie | a Byzantine node, and a message that it sends |
//! | fault | a run-time error in a step of a process |
//! | local analysis | the exploration of each process in isolation, before or during a search |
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
//! | `verify/src/confirm/counterexample.rs` | replays a violation, and has it confirmed |
//! | `verify/src/verdicts/findings.rs` | makes the verdicts, each with its environment |
//!
//! The observed classes are lowered together with the main class. Searches read `before` as
//! "earlier in the run" where the form of a claim shows that no violation is lost. A claim about a
//! class with arguments is checked as one instance for each value that occurs (`instances`).
//!
//! For a refinement, the other specification is explored first and stored as a minimal transition
//! table; the search then visits pairs of a system state and a table state. For `linearizable`, the
//! states of the table are sets of linearizations, computed on demand. With Byzantine nodes
//! (liars), searches are repeated with all values that these nodes have learned, and share a
//! `program_cache`. `honest` finds the messages that the same nodes send when they follow the
//! protocol.
//!
//! Generated Rust is stepped over pipes. A search of millions of states needs only some thousand
//! local transitions, so generated programs contain no checker.

#![expect(
    clippy::indexing_slicing,
    reason = "a number that is wrong has to end the verification: to leave out what it stands for \
              would look like a proof"
)]

mod analysis;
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
mod upgrade;
mod verdicts;

pub use confirm::agreement::compare_engines;
pub use confirm::built::{Exercised, confirm_built, confirm_remote};
pub use confirm::counterexample::{End, Found, Length, Stall};
pub use confirm::cover::{Cover, SearchedSteps, Transition};
pub use confirm::ends::Ends;
pub use confirm::replay::Replayed;
pub use error::{Conflict, Outcome, VerifyError};
pub use evc_liars::{Gap, Lying};
pub use plan::node_steps::searched_steps;
pub use plan::verify;
pub use reach::{NoGoal, add_never_claim};
pub use scope::Scope;
pub use scope::bounds::{Bounds, Thresholds};
pub use scope::fairness::is_due;
pub use scope::mixing::{Mixing, RunCounts, Share, SingleRun};
pub use scope::round::Round;
pub use scope::settings::{Resources, Settings};
pub use scope::shortcuts::{Feature, Need, Shortcut};
pub use scope::supervisor::{Meter, Supervisor};
pub use system::confirmation::Confirmed;
pub use system::lemmas::{FalseLemma, LemmaJudge, Lemmas};
pub use system::lockstep::{Difference, Miscompilation};
pub use system::process::{DifferentialProcess, EnginePair, Unhandled};
pub use system::setup::Setup;
pub use system::task::Engines;
pub use upgrade::Upgrade;
pub use verdicts::findings::{Conclusion, Environment, Findings, Judgement, Status};
pub use verdicts::unreached::Unreached;
