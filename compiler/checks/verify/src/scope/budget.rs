//! The budget of a verification: how much work its side tasks get.
//!
//! The unit of [work](evc_search::Progress::work) is one visited state. Other work counts as the
//! number of states that take about as long, so a result does not depend on the machine. There is
//! one rule: a side task gets a fixed [`Share`] of the work that the search has done so far.

use evc_search::SymmetryShare;

use crate::scope::bounds::Thresholds;

/// A percentage of the work of a search, with a minimum for small searches.
#[derive(Clone, Copy)]
pub(crate) struct Share {
    percent: u64,
    least: u64,
}

impl Share {
    const fn percent(percent: u64) -> Self {
        Self { percent, least: 0 }
    }

    const fn at_least(self, least: u64) -> Self {
        Self { least, ..self }
    }

    /// Returns the work that a side task may do once the search has done `work`.
    pub(crate) fn allowance_for(self, work: u64) -> u64 {
        (work.saturating_mul(self.percent) / 100).max(self.least)
    }

    /// Returns how much work the search must have done before a side task may do `work`.
    pub(crate) const fn search_work_needed(self, work: u64) -> u64 {
        work.saturating_mul(100) / self.percent
    }
}

// The costs of other work.

/// The program size, in branches, at which one step costs as much as visiting a state. A step of
/// Raft takes as long as twenty steps of a small protocol.
pub(crate) const BRANCHES_FOR_STATE: u64 = 200;

/// The cost of a step between two residuals of a claim.
pub(crate) const STATES_FOR_RESIDUAL: u64 = 4;

/// The cost of one step of a mixed run. These steps are not cached.
pub(crate) const STATES_FOR_MIXED_STEP: u64 = 8;

/// The cost of compiling a branch of a program, which each block of mixed runs has to do.
pub(crate) const STATES_FOR_COMPILED_BRANCH: u64 = 8;

/// The cost of delivering a candidate Byzantine message to a process, to see whether it has an
/// effect.
pub(crate) const STATES_FOR_TRIED_LIE: u64 = 30;

/// The number of expressions that the reference interpreter evaluates in the time it takes to visit
/// a state.
pub(crate) const EXPRESSIONS_FOR_STATE: u64 = 30;

/// The number of expressions per state when the reference interpreter judges mixed runs. It is
/// lower because the simulator has to replay each run first.
pub(crate) const EXPRESSIONS_OF_RUN_FOR_STATE: u64 = 4;

// The shares.

/// The factor by which the limit grows between two attempts at a task that cannot be resumed. All
/// failed attempts together then cost a quarter of the last one.
pub(crate) const GROWTH: u64 = 5;

/// The share of the local analysis. It can make a search a hundred times smaller, but often does
/// not terminate.
const ANALYSIS: Share = Share::percent(25).at_least(8_000);

/// The share of the local analysis in a refinement, up to [`Thresholds::refinement_steps`]. Each
/// state is paired with many states of an automaton, so merging processes saves more.
pub(crate) const ANALYSIS_OF_REFINEMENT: Share = Share::percent(100);

/// The share of the final attempt at the local analysis, when the search has hit a limit and has
/// nothing to lose.
pub(crate) const LAST_ANALYSIS: Share = Share::percent(100);

/// The sizes that follow from [`ANALYSIS`], and the size below which saturation costs more than it
/// saves. Tests lower them, so that small systems get these reductions.
pub(crate) const THRESHOLDS: Thresholds = Thresholds {
    local_steps: ANALYSIS.least,
    reanalysis_states: ANALYSIS.search_work_needed(GROWTH * ANALYSIS.least),
    refinement_steps: 400_000,
    saturation_states: 10_000,
};

/// The maximum size of the searches that were discarded because they dropped a needed message, as a
/// percentage of the last such search. Beyond this size, a search keeps all messages.
pub(crate) const DISCARDED_PERCENT: u64 = 400;

/// The number of images under permutations that can be computed in the time of one transition of
/// the local analysis, including its claims.
const IMAGES_FOR_LOCAL_STEP: u64 = 128;

/// Returns the budget for computing images under permutations. A search uses its largest symmetry
/// group until the images have cost as much as the first local analysis may. Tests that lower that
/// threshold therefore also exercise changes of the group.
pub(crate) const fn symmetry_share(thresholds: &Thresholds) -> SymmetryShare {
    SymmetryShare {
        images_for_transition: 8,
        next_choice: thresholds.local_steps.saturating_mul(IMAGES_FOR_LOCAL_STEP),
        growth: GROWTH,
        small_size: THRESHOLDS.local_steps * IMAGES_FOR_LOCAL_STEP,
    }
}

/// How long a search continues although it lacks marks, relative to its length when it found the
/// last new residual. The search has to be repeated anyway, but new residuals come in bursts, and
/// each burst could cost another repetition.
pub(crate) const LACKING_MARKS: Share = Share::percent(150).at_least(20_000);

/// A search that has done `SMALL` work is no longer small, and mixed runs then get `FIRST_MIXED`
/// work at once. That takes less than half a second, and finds many bugs that are too deep for any
/// search.
pub(crate) const SMALL: u64 = 25_000;
pub(crate) const FIRST_MIXED: u64 = 350_000;

/// The work from which a search counts as large, so that further mixed runs add little to its cost.
pub(crate) const LARGE: u64 = 200_000;

/// The additional work for mixed runs, relative to the work of all searches so far, including
/// discarded searches.
pub(crate) const MIXED_WORK: Share = Share::percent(10);

/// The number of states from which [`MIXED_EARLY`] applies instead, if many states are waiting to
/// be expanded.
pub(crate) const WIDE: u64 = 50_000;

/// The additional work for mixed runs, relative to the search work in excess of [`LONG`] (about ten
/// seconds).
pub(crate) const MIXED_WORK_OF_LONG: Share = Share::percent(100);
pub(crate) const LONG: u64 = 10_000_000;

/// The number of steps for mixed runs, whatever they cost, relative to the states of a large search
/// that may terminate.
pub(crate) const MIXED: Share = Share::percent(50);

/// The steps for mixed runs while many states are waiting, which shows that the search is far from
/// its end. A larger search has more levels, so from the sizes in [`EARLY_FROM`] on it suffices
/// that a half, a quarter and an eighth of the states are waiting.
pub(crate) const MIXED_EARLY: Share = Share::percent(200);
pub(crate) const EARLY_FROM: [u64; 3] = [0, GROWTH * LARGE, GROWTH * GROWTH * LARGE];

/// The steps for mixed runs if something grows in long runs. The search then probably never ends,
/// so its only possible verdict is a violation, which mixed runs find sooner.
pub(crate) const MIXED_ENDLESS: Share = Share::percent(6_400);

/// The steps for mixed runs if Byzantine nodes send only a sample of their possible messages, once
/// the work has reached [`LARGE_WITH_SAMPLE`]. No search is complete then, and each state costs
/// many steps.
pub(crate) const MIXED_SAMPLED: Share = Share::percent(25_600);
pub(crate) const LARGE_WITH_SAMPLE: u64 = 10_000;

/// The maximum work for `MIXED_ENDLESS` and `MIXED_SAMPLED` if there is no time limit. After that,
/// the search fills the memory at full speed and ends.
pub(crate) const MIXED_MAX: u64 = 160_000_000;

/// How long a search continues after mixed runs have found a violation, relative to its length
/// until then. The search may still find a shortest counterexample.
pub(crate) const SHORTEST_RUN: Share = Share::percent(125).at_least(2 * SMALL);

/// The memory for the corpus of mixed runs, relative to the memory limit of the search. The
/// threads' clones of the corpus get as much again.
pub(crate) const CORPUS: Share = Share::percent(4);

/// The memory for the corpus of mixed runs if no exhaustive search runs beside them.
pub(crate) const CORPUS_ALONE: Share = Share::percent(30);

/// The share of the random search for a run to which a claim applies. That search has no
/// reductions, but nearly always ends at once.
pub(crate) const VACUITY: Share = Share::percent(1_000).at_least(5_000);

/// The share for confirming compiled steps with the reference interpreter, relative to the
/// transitions of the searches. Most transitions repeat a known step, so a small share compares
/// most steps.
pub(crate) const CONFIRMATION: Share = Share::percent(1).at_least(40_000);

// The side tasks that gain nothing from a larger search have fixed amounts of work.

/// The work for listing the Byzantine messages that are built from values seen in other places.
/// Searching with them gets as much again, where a state costs one unit per message. They only
/// widen the scope of an existing verdict.
pub(crate) const OTHER_PLACES: u64 = 1_000_000;

/// The work for the random runs that the reference interpreter judges before a verdict is given.
/// They guard against bugs in evc, which are no more likely in a large search.
pub(crate) const RANDOM_RUNS: u64 = 50_000;

/// The work for the random runs that try to satisfy the ignored hypotheses of a claim. If no run
/// does, the claim has no verdict.
pub(crate) const HYPOTHESES: u64 = 500_000;

/// Returns the state limit of the search for a shortest run to a violation that a reduced search
/// has found after `states` states. Without reductions, there may be vastly more states before it.
pub(crate) fn states_for_run(states: u64) -> u64 {
    states.saturating_mul(20).max(50_000)
}
