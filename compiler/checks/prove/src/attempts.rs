//! The ways to ask a solver for a condition, in the order in which they are tried.
//!
//! No single way shows all conditions: unnecessary premises slow a solver down, especially premises
//! with cardinalities. So the attempts begin with few premises and little work.

use crate::dialogue::Effort;

/// The number of expected candidates in [`Premises::Latest`], besides the candidate itself.
pub(crate) const LATEST: usize = 3;

/// The candidates that a question assumes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Premises {
    /// None: a step has only the instance of the candidate itself.
    Own,
    /// The premises of `Near` that are guesses, or stand directly before the candidate.
    Latest,
    /// The premises of `Earlier` that have no cardinality, and the candidate itself.
    Near,
    /// The premises of `Near`, and all candidates without a cardinality.
    Simple,
    /// The premises of `Simple`, with all their instances for the constants of the question. No
    /// trigger finds the key of a set that a step only compares with the empty set.
    Ground,
    /// The premises of `Near`, and the candidates with a cardinality that stand directly before the
    /// candidate.
    Preceding,
    /// The invariants and the earlier candidates, as a written proof orders them.
    Earlier,
    All,
}

/// A way to ask for a condition.
#[derive(Clone, Copy)]
pub(crate) struct Attempt {
    pub(crate) premises: Premises,
    pub(crate) effort: Effort,
    /// Whether the premises are instantiated with the constants of the question.
    pub(crate) has_instances: bool,
}

const fn plain(premises: Premises, effort: Effort) -> Attempt {
    Attempt { premises, effort, has_instances: false }
}

const fn instantiated(premises: Premises, effort: Effort) -> Attempt {
    Attempt { premises, effort, has_instances: true }
}

/// The attempts for a guess.
pub(crate) const GUESS: [Attempt; 1] = [plain(Premises::Simple, Effort::QUICK)];

/// The attempts for a step of a candidate that is expected to hold.
pub(crate) const STEP: [Attempt; 11] = [
    plain(Premises::Own, Effort::QUICK),
    plain(Premises::Near, Effort::QUICK),
    plain(Premises::Earlier, Effort::QUICK),
    plain(Premises::Simple, Effort::QUICK),
    instantiated(Premises::Near, Effort::QUICK),
    plain(Premises::Ground, Effort::QUICK),
    plain(Premises::Near, Effort::MODELS),
    plain(Premises::Latest, Effort::LONG),
    plain(Premises::Earlier, Effort::LONG),
    plain(Premises::All, Effort::MODELS),
    instantiated(Premises::All, Effort::LONG),
];

/// The attempts to derive an expected candidate from the earlier ones, before its steps are tried.
pub(crate) const CONSEQUENCE: [Attempt; 2] =
    [plain(Premises::Earlier, Effort::QUICK), instantiated(Premises::Preceding, Effort::QUICK)];

/// The attempts to derive an expected candidate from the earlier ones, after a step has failed.
pub(crate) const LAST_RESORT: [Attempt; 2] =
    [instantiated(Premises::Preceding, Effort::LONG), plain(Premises::Earlier, Effort::MODELS)];

/// The attempt whose models come closest to satisfying all premises.
pub(crate) const MODEL: Attempt = instantiated(Premises::All, Effort::QUICK);
