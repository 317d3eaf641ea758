//! Explicit-state model checking of any system of processes.
//!
//! A [`Model`] describes which processes run where and what the environment may do. As a [`System`]
//! it has states and, in each state, [choices](Choice) of the environment. [`explore`] visits all
//! reachable states breadth first and checks the [invariants](Invariant) in each. The verdict is
//! one of three: verified; violated, with a shortest sequence of choices that leads to the
//! violation; or incomplete, with what was covered.
//!
//! The checker explores the same processes that deployed nodes run ([`evc_runtime::Process`]),
//! whether interpreted or generated. The crate does not depend on the language in any other way.
//!
//! # What is explored
//!
//! - Messages in flight are delivered in any order, including delayed ones and those that a node
//!   sends to itself: a delay is only a lower bound on the delivery time.
//! - Every node handles its boot message first, but nodes boot in any order and at any time.
//!   Messages sent to a node before it boots wait in flight.
//! - The network loses and duplicates as many messages as its [budgets](Network) allow. Messages
//!   that a node sends to itself are exempt, because they do not pass through the network.
//! - A step that fails at run time consumes its message, changes no process and sends nothing.
//! - Actions happen at any time, except that [deadlines](Deadlines) are never late.
//! - [Byzantine nodes](Lies) send any message that they can construct, at any time.
//!
//! # What verdicts depend on
//!
//! States are stored and compared in full, so hash collisions cannot merge two of them. Processes
//! and messages are compared by their [`Ord`]: if a type ignores a part of its value there, the
//! search misses states.
//!
//! [Functions](evc_runtime::Function) are compared by identity. Functions that a model contains
//! from the start are harmless. If processes or messages hold functions created during the search,
//! equal states may count as different, and a reused address can make different states look equal.
//!
//! The same model gives the same counts and the same counterexample in every run.
//!
//! # Terms
//!
//! | term | is |
//! |---|---|
//! | component | the part of a state that belongs to one node: its process and its messages |
//! | local transition | a step of one process, which the `cache` computes once |
//! | event | a choice of the environment, without the state in which it is made |
//! | label | a number that identifies the values that properties observe in a step |
//! | mark | a bit of a stored state: some path to it takes the monitor to a certain state |
//! | bad transition | a label that violates a property if it occurs after a certain mark |
//! | stage | the one state of a monitor or refined automaton that a search pairs with a state |
//! | row | a state as numbers, one for each component |
//! | turn | the [`DeliveryConstraint`] of a message, in the field [`Flight::turn`] |
//! | offer | an action that a process can take now |
//! | pace | the delay of an offer: how long the process waits before it takes the action |
//! | due | required by fairness: a complete run cannot postpone it for ever |
//! | arrival | a delivery, a boot or an action that is due |
//! | cut state | a state outside the [`Bound`]: it has no successors, and is no end of a run |
//! | idle message | a message that its receiver ignores, now and in all later states |
//! | local analysis | the `reachability` of each process alone, with all messages that can exist |
//!
//! # Techniques
//!
//! The directories are layers, and each layer uses only the earlier ones. The order is: the model
//! at the top level, `space`, `reduce`, `search` and `liveness`.
//!
//! - `space/collapse`, `space/component`: states as rows of numbered components (collapse
//!   compression, as in SPIN).
//! - `space/steps`: each local transition is computed once. The actions of a process without
//!   messages rarely recur, so `space/actions` computes them on all threads instead.
//! - `search/visited`, `search/shard`, `search/batches`: the visited set, in parts that threads
//!   fill without locks. `search/workers` finds successors, and `search/partition` groups them by
//!   these parts.
//! - `search/spill`: visited states on disk, with their index in memory.
//! - `walk`: single runs that store no states, for a scheduler.
//! - `observer`: observer automata. `search/legitimacy` tests the states themselves.
//! - `reduce/reachability`: thread-modular over-approximation (C. Flanagan, S. Qadeer, 2003).
//! - `reduce/precedence`: events that must precede others, by data flow analysis (G. Kildall,
//!   1973).
//! - `reduce/ample`: partial-order reduction with ample and persistent sets (P. Godefroid, 1996).
//! - `reduce/bisimulation`: merging of process states with the same future (P. Kanellakis, S.
//!   Smolka, 1983).
//! - `reduce/symmetry`: one state of each orbit, with automorphisms that follow from local
//!   transitions (E. Clarke et al., 1996).
//! - `reduce/saturation`: a state with more messages in flight subsumes a state with fewer (A.
//!   Finkel, Ph. Schnoebelen, 2001).
//! - `reduce/transactions`: the internal steps of a node are merged with its next visible step (R.
//!   Lipton, 1975).
//! - `space/steps/idle`: a message that its receiver ignores is dropped, and the search tests that
//!   later states ignore it too.
//! - `search/late`: decides when a search enables the last three reductions, and when it abandons
//!   one of them.
//! - `lies`: a Byzantine message is modelled as a message that arrives without having been sent (D.
//!   Dolev, A. Yao, 1983).
//! - `search/strategies`: depth first, random walks and swarms (G. Holzmann, R. Joshi, A. Groce,
//!   2011).
//! - `search/witness`: reconstructs shortest counterexamples.
//! - `liveness`: fair strongly connected components in which a property stays unfulfilled (O.
//!   Lichtenstein, A. Pnueli, 1985; R. Tarjan, 1972).

#![expect(
    clippy::indexing_slicing,
    reason = "a number that is wrong has to end the search: to leave out what it stands for would \
              look like a proof"
)]

mod automaton;
mod bijection;
mod bound;
mod flight;
mod ids;
mod lies;
mod liveness;
mod model;
mod observer;
mod offers;
mod property;
mod reduce;
mod report;
mod search;
mod space;
mod state;
mod system;
#[cfg(test)]
mod tests;
mod threads;
mod timing;
mod tracking;
mod walk;

pub use automaton::Automaton;
pub use bijection::LabelImages;
pub use bound::{Bound, CutStates, NewJudge};
pub use flight::{DeliveryConstraint, Flight};
pub use ids::LabelId;
pub use lies::{Fact, Learning, Lie, Lies};
pub use liveness::check::LivenessCheck;
pub use liveness::response::Keeping;
pub use liveness::runs::{StateGraph, ViolatingRun};
pub use liveness::zeno::has_zeno_run;
pub use model::{Client, Delays, Failures, Links, Model, ModelError, Network, Stops};
pub use observer::{
    BadTransition, Blind, Monitor, MonitorState, Observation, Observer, StateJudge, Visibility,
};
pub use property::{Faults, Invariant, Predicate};
pub use reduce::ample::Ample;
pub use reduce::bisimulation::Bisimulation;
pub use reduce::precedence::always_preceded;
pub use reduce::reachability::{GivenUp, LocalReachability};
pub use reduce::symmetry::share::SymmetryShare;
pub use reduce::symmetry::{Obstacle, Symmetry};
pub use report::{
    Counterexample, Coverage, Limit, Progress, Report, Unrepeatable, Verdict, Violation,
};
pub use search::breadth_first::refinement::check_refinement;
pub use search::breadth_first::{Options, Orders, Reduction, explore, explore_with_observer};
pub use search::late::{LateBudget, LateReductions, LateRules};
pub use search::single_process::{NoAutomaton, explore_process};
pub use search::spill::{Disk, File};
pub use search::strategies::{Strategy, explore_with_strategy};
pub use state::State;
pub use system::{Choice, Colouring, Mention, System, Taken};
pub use timing::Deadlines;
pub use tracking::Tracking;
pub use walk::{Pending, StepHook, Transition, Walk, Work};
