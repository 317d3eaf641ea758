//! Simulates single runs of a deployment, with failures and Byzantine nodes, and evaluates claims
//! on them.
//!
//! The scheduler comes from [`evc_runtime::sim`]. This crate chooses what happens around it: a seed
//! generates requests, failures and Byzantine messages, a trace is replayed or followed, or an
//! [attacker](attack) orders the deliveries. It does no I/O and has no clock: the caller reads the
//! files, and provides the [`Resources`].
//!
//! Reading order: [`Settings`] describe a run. `environment` combines them with a [`network`] file,
//! `injection` generates the requests and failures that the configuration allows, and `adversary`
//! plays the Byzantine nodes, unless the caller does (`chosen_lies`). A `follower` takes the steps
//! of a trace that are still possible. `simulation` steps the processes of any `engine`, while
//! `recording` stores the steps. `verdicts` evaluates the claims on a run, and `survey` does so for
//! many `seeds`. `reaching` counts the conditions and the handlers that these runs reach.

mod adversary;
pub mod attack;
mod chosen_lies;
mod crash;
mod cycle;
mod ending;
mod engine;
mod environment;
mod error;
mod follower;
mod injection;
mod liars;
pub mod network;
mod reaching;
mod recording;
mod replay;
mod seeds;
mod settings;
mod simulation;
mod survey;
mod verdicts;

pub use adversary::Scheme;
pub use chosen_lies::{Liars, Lie, LieError};
pub use environment::{build_environment, check_schedule};
pub use error::SimError;
pub use injection::REQUESTS_MAX;
pub use liars::{byzantine_nodes, parse_byzantine_nodes};
pub use recording::{Needs, PRINTED_EVENTS_MAX};
pub use replay::{Opener, Recorded};
pub use seeds::Resources;
pub use settings::Settings;
pub use simulation::{Run, Simulation, Start};
pub use survey::{Counterexample, Survey, Unevaluated, survey};
pub use verdicts::{Claims, Verdicts, assumptions_suffix, claims_including_named};
