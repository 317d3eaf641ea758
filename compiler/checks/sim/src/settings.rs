//! The choices that determine a run, besides its configuration.

use evc_runtime::rng::Probability;
use evc_runtime::sim::{Delay, Schedule};

/// The seed, the schedule, the limits and the failures of a run.
#[derive(Clone, Debug)]
pub struct Settings {
    /// The seed of all random choices.
    pub seed: u64,
    /// The maximum number of steps.
    pub steps: u64,
    /// The maximum virtual time.
    pub duration_ms: Option<u64>,
    /// Which message is delivered next.
    pub schedule: Schedule,
    /// How long messages take. The default is 1 to 20 ms, unless there is a network file.
    pub delay: Option<Delay>,
    /// The probability that a message is lost.
    pub drop_rate: Probability,
    /// The probability that a message is duplicated.
    pub dup_rate: Probability,
    /// Crashes, as in `n1@12`, `n1@12+100` or `n1@12+100:kept`.
    pub crash_at: Vec<String>,
    /// The Byzantine nodes, as in `n3,n4`.
    pub byzantine: Option<String>,
    /// The Byzantine nodes that run two copies of their process.
    pub twins: Vec<String>,
    /// The maximum number of arbitrary messages that Byzantine nodes send.
    pub lies: u64,
    /// Whether a run may have run-time errors. A step with one has no effect.
    pub allows_faults: bool,
}

impl Settings {
    /// The default limit for the steps, because some runs are infinite.
    pub const STEPS: u64 = 100_000;

    /// The default limit for the arbitrary messages of Byzantine nodes.
    pub const LIES: u64 = 50;
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            seed: 0,
            steps: Self::STEPS,
            duration_ms: None,
            schedule: Schedule::Timed,
            delay: None,
            drop_rate: Probability::NEVER,
            dup_rate: Probability::NEVER,
            crash_at: Vec::new(),
            byzantine: None,
            twins: Vec::new(),
            lies: Self::LIES,
            allows_faults: false,
        }
    }
}
