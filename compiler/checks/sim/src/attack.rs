//! An adversarial scheduler that orders the deliveries so that a liveness claim stays unfulfilled.
//!
//! A deterministic protocol that decides although one process may stop has a run that never decides
//! (Fischer, Lynch and Paterson 1985). The attacker follows the constructive proofs of Völzer
//! (2004) and Constable (2011), with a few sample runs in the place of their witness function. It
//! loses no message. If it gives up, that proves nothing.
//!
//! | term | is |
//! |---|---|
//! | obligation | what the claim still requires of a run, such as a decision for slot 1 |
//! | outcome | the observation that fulfils the oldest obligation |
//! | continuation | a rule that completes a run, such as "oldest message first, and `p2` is slow" |
//! | bivalent state | a state from which two continuations have different outcomes |
//! | aim | the states in which the attacker keeps the run: bivalent, or far from any outcome |
//! | leap | many repetitions of the last steps, after which only the final state is judged |
//!
//! Reading order: `obligation` observes the claim, `state` has the processes and what the network
//! allows, `continuation` and `aim` judge states, `attacker` chooses the steps, and `plan` tries
//! one aim after the other and makes the [`Report`]. `series` attacks the runs of a simulation.

#![expect(
    clippy::indexing_slicing,
    reason = "the numbers of nodes and of messages in flight come from the state that they index"
)]

mod aim;
mod attacker;
mod continuation;
mod obligation;
mod plan;
mod report;
mod series;
pub(crate) mod state;

pub use crate::simulation::Delivery;
pub use obligation::Outcome;
pub use report::{Defeat, End, Report, Settling, Success};
pub use series::{Attacked, NoAttack, Series};
