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

    /// The work that a side task may do beside a search with this work.
    pub(crate) fn of(self, work: u64) -> u64 {
        (work.saturating_mul(self.percent) / 100).max(self.least)
    }

    /// The work of a search beside which a side task may do this work.
    pub(crate) const fn affording(self, work: u64) -> u64 {
        work.saturating_mul(100) / self.percent
    }
}

// The costs of other work.

/// The branches of a program whose step costs a state. A step of Raft takes as long as twenty steps
/// of a small protocol.
pub(crate) const BRANCHES_FOR_STATE: u64 = 200;

/// The cost of a step between two residuals of a claim.
pub(crate) const STATES_FOR_RESIDUAL: u64 = 4;

/// The cost of a step of a mixed run, which no cache shortens.
pub(crate) const STATES_FOR_MIXED_STEP: u64 = 8;

/// The cost of compiling a branch of a program, which each block of mixed runs has to do.
pub(crate) const STATES_FOR_COMPILED_BRANCH: u64 = 8;

/// The cost of giving a process a possible lie, to see whether the lie has an effect.
pub(crate) const STATES_FOR_TRIED_LIE: u64 = 30;

/// The expressions that the definition of the language evaluates in the time of a state.
pub(crate) const EXPRESSIONS_FOR_STATE: u64 = 30;

/// The same if it judges mixed runs, each of which the simulator has to replay first.
pub(crate) const EXPRESSIONS_OF_RUN_FOR_STATE: u64 = 4;

// The shares.

/// The factor between two attempts at a task that cannot be resumed. All failed attempts together
/// then cost a quarter of the last one.
pub(crate) const GROWTH: u64 = 5;

/// The local analysis. It can make a search a hundred times smaller, but often has no end.
const ANALYSIS: Share = Share::percent(25).at_least(8_000);

/// The same for a refinement, up to [`Thresholds::refinement_steps`]. Each state is paired with
/// many states of an automaton, so merged processes save more.
pub(crate) const ANALYSIS_OF_REFINEMENT: Share = Share::percent(100);

/// The last attempt at the local analysis, when the search has reached a limit. The search has
/// nothing to lose then.
pub(crate) const LAST_ANALYSIS: Share = Share::percent(100);

/// The sizes that follow from [`ANALYSIS`], and the size below which saturation costs more than it
/// saves. Tests lower them, so that small systems get these reductions.
pub(crate) const THRESHOLDS: Thresholds = Thresholds {
    local_steps: ANALYSIS.least,
    reanalysis_states: ANALYSIS.affording(GROWTH * ANALYSIS.least),
    refinement_steps: 400_000,
    saturation_states: 10_000,
};

/// The searches that are discarded because they have dropped a needed message, as a percentage of
/// the last of them. Beyond it, a search keeps all messages.
pub(crate) const DISCARDED_PERCENT: u64 = 400;

/// The images that take as long as a transition of the local analysis with its claims.
const IMAGES_FOR_LOCAL_STEP: u64 = 128;

/// The images of symmetry. Until they have cost as much as the first local analysis may, a search
/// uses its largest group. So tests that lower that threshold also get changes of the group.
pub(crate) const fn symmetry_share(thresholds: &Thresholds) -> SymmetryShare {
    SymmetryShare {
        images_for_transition: 8,
        next_choice: thresholds.local_steps.saturating_mul(IMAGES_FOR_LOCAL_STEP),
        growth: GROWTH,
        small_size: THRESHOLDS.local_steps * IMAGES_FOR_LOCAL_STEP,
    }
}

/// The length of a search that lacks marks, by its length at the last new residual. The search has
/// to be repeated, but new residuals come in bursts, and each burst could cost another repetition.
pub(crate) const LACKING_MARKS: Share = Share::percent(150).at_least(20_000);

/// The work at which a search is no longer small, and the work that mixed runs then get at once.
/// That takes less than half a second, and suffices for many mistakes that are too deep for any
/// search.
pub(crate) const SMALL: u64 = 25_000;
pub(crate) const FIRST_MIXED: u64 = 350_000;

/// The work at which a search is large, so that further mixed runs cost little beside it.
pub(crate) const LARGE: u64 = 200_000;

/// The further work of mixed runs, by all work of all searches so far, also of discarded ones.
pub(crate) const MIXED_WORK: Share = Share::percent(10);

/// The number of states from which a search with many waiting states gets [`MIXED_EARLY`] instead.
pub(crate) const WIDE: u64 = 50_000;

/// The further work by the part of the searches' work beyond [`LONG`], which takes about ten
/// seconds.
pub(crate) const MIXED_WORK_OF_LONG: Share = Share::percent(100);
pub(crate) const LONG: u64 = 10_000_000;

/// The steps of mixed runs, whatever they cost, by the states of a large search that may end.
pub(crate) const MIXED: Share = Share::percent(50);

/// The same while many states are waiting, so that the search is far from its end. A larger search
/// has more levels, so half, a quarter and an eighth of the states suffice from [`EARLY_FROM`] on.
pub(crate) const MIXED_EARLY: Share = Share::percent(200);
pub(crate) const EARLY_FROM: [u64; 3] = [0, GROWTH * LARGE, GROWTH * GROWTH * LARGE];

/// The same if something grows in long runs. The search then probably never ends, so its only
/// possible verdict is a violation, which runs find sooner.
pub(crate) const MIXED_ENDLESS: Share = Share::percent(6_400);

/// The same if liars send only a sample of their lies, from the work [`LARGE_WITH_SAMPLE`] on. No
/// search is complete then, and each of its states costs many steps.
pub(crate) const MIXED_SAMPLED: Share = Share::percent(25_600);
pub(crate) const LARGE_WITH_SAMPLE: u64 = 10_000;

/// The most work that these last two get without a time limit. The search then fills the memory at
/// its full speed, and ends.
pub(crate) const MIXED_MAX: u64 = 160_000_000;

/// The length of a search after mixed runs have found a violation, by its length until then. The
/// search may still find a shortest run.
pub(crate) const SHORTEST_RUN: Share = Share::percent(125).at_least(2 * SMALL);

/// The memory for the corpus of mixed runs, by the limit of the search. The clones of the corpus
/// that threads work on get as much again.
pub(crate) const CORPUS: Share = Share::percent(4);

/// The same if there is no other search.
pub(crate) const CORPUS_ALONE: Share = Share::percent(30);

/// The random search for a run to which a claim applies. That search has no reductions, but nearly
/// always ends at once.
pub(crate) const VACUITY: Share = Share::percent(1_000).at_least(5_000);

/// The confirmation of compiled steps by the definition, by the transitions of the searches. Most
/// transitions repeat a known step, so a small share compares most steps.
pub(crate) const CONFIRMATION: Share = Share::percent(1).at_least(40_000);

// The side tasks that gain nothing from a larger search have fixed amounts of work.

/// The list of the lies that are made of values from other places, and as much again for their
/// search, where a state costs one unit for each lie. They only widen a verdict that stands.
pub(crate) const OTHER_PLACES: u64 = 1_000_000;

/// The random runs that the definition judges before a verdict. They guard against mistakes of evc,
/// which a large search is no more likely to have.
pub(crate) const RANDOM_RUNS: u64 = 50_000;

/// The random runs that look for one that satisfies the ignored hypotheses of a claim. Without such
/// a run, the claim has no verdict.
pub(crate) const HYPOTHESES: u64 = 500_000;
