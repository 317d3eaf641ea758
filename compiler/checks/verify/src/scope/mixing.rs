//! The settings and the results of mixed runs.

use evc_deployment::history::Journal;
use evc_runtime::trace::Trace;

/// The share of mixed runs in a verification.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Share {
    /// Mixed runs alternate with a breadth-first search, once that search is no longer small.
    #[default]
    Part,
    /// No mixed runs are made.
    Nothing,
    /// Only mixed runs are made, with no exhaustive search.
    All,
    /// There is one run, and the findings have its trace instead of verdicts.
    Single,
}

/// The settings of mixed runs.
#[derive(Clone, Copy, Debug)]
pub struct Mixing {
    /// Their share in the verification.
    pub share: Share,
    /// The seed of the first run.
    pub seed: u64,
    /// The difference between the seeds of consecutive runs. With 1, the runs are simulations of a
    /// range of seeds, so none of them resumes another.
    pub seed_gap: u64,
    /// The number of runs, if there is no other search. By default, they go on until the time
    /// limit; without one, there are [`Self::RUNS`].
    pub runs: Option<u64>,
    /// The number of steps without failures for which a run waits until its requests are served.
    pub calm_steps: u32,
}

impl Mixing {
    /// The default number of runs.
    pub const RUNS: u64 = 10_000;

    /// The default number of steps without failures.
    pub const CALM_STEPS: u32 = 10_000;

    /// Returns whether mixed runs are made without an exhaustive search.
    pub fn is_alone(&self) -> bool {
        matches!(self.share, Share::All | Share::Single)
    }

    /// Whether the runs are the simulations of a range of seeds.
    pub(crate) fn is_simulation(&self) -> bool {
        self.seed_gap == 1
    }

    /// Returns the index of the first run from which the corpus learns. Most bugs are found before
    /// it, and a single seed then reproduces them.
    pub(crate) fn first_learning_run(&self) -> u64 {
        if self.is_simulation() { u64::MAX } else { 512 }
    }
}

impl Default for Mixing {
    /// With this gap, searches with the seeds 0 to 9,999 have no run in common.
    fn default() -> Self {
        let calm_steps = Self::CALM_STEPS;
        Self { share: Share::Part, seed: 0, seed_gap: 10_000, runs: None, calm_steps }
    }
}

/// The origin of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The run depends only on this seed.
    Seed(u64),
    /// The run has resumed another run, or was chosen for its features. Only repeating its series
    /// reproduces it.
    Corpus,
}

/// How much mixed runs have covered.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RunCounts {
    /// The number of runs.
    pub runs: u64,
    /// The number of their steps.
    pub steps: u64,
    /// The number of runs that had a calm phase, in which nothing fails.
    pub calm: u64,
    /// The number of runs on which the reference interpreter has judged the claims that no monitor
    /// decides.
    pub judged: u64,
}

impl std::ops::AddAssign for RunCounts {
    fn add_assign(&mut self, Self { runs, steps, calm, judged }: Self) {
        self.runs += runs;
        self.steps += steps;
        self.calm += calm;
        self.judged += judged;
    }
}

/// A whole mixed run, as the simulator has replayed it.
pub struct SingleRun {
    /// The run.
    pub trace: Trace,
    /// The states of the processes during the run.
    pub journal: Journal,
}
