//! The attempts to discharge a verification condition, in the order in which they are made.
//!
//! Unnecessary premises slow a solver down, so the first attempts have few premises and a low work
//! limit. Lemmas with stable predicates need few attempts. Lemmas that count comprehensions need
//! many, because no single attempt discharges all their conditions.

use crate::query::Effort;

/// The number of required candidates in [`Premises::Latest`], besides the candidate itself.
pub(crate) const LATEST: usize = 3;

/// Premise selection: the candidates that a query assumes. A candidate is *counted* if it has a
/// cardinality.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Premises {
    /// No premises. A step assumes only the candidate itself, at the Skolem constants of the goal.
    Own,
    /// The premises of `EarlierUncounted` that are guesses, or stand directly before the candidate.
    Latest,
    /// The uncounted premises of `Earlier`, and the candidate itself.
    EarlierUncounted,
    /// All uncounted candidates, and the candidate itself.
    Uncounted,
    /// The premises of `Uncounted`, with all their ground instantiations for the constants of the
    /// query. Triggers miss some of these: the key of a set that a step only compares with the
    /// empty set occurs in no term.
    Ground,
    /// The premises of `EarlierUncounted`, and the counted candidates directly before the
    /// candidate.
    Preceding,
    /// The invariants, and the candidates up to this one in the order of the proof file.
    Earlier,
    All,
    /// All candidates, as clauses with explicit triggers.
    Clauses,
    /// The premises of `Clauses` up to the end of the candidate's section.
    Section,
}

/// One way to build and ask the query for a verification condition.
#[derive(Clone, Copy)]
pub(crate) struct Attempt {
    pub(crate) premises: Premises,
    pub(crate) effort: Effort,
    /// Whether the prover itself instantiates the premises with the constants of the query.
    pub(crate) instantiates: bool,
    /// Whether the query has the axiom that compares the sizes of two subsets.
    pub(crate) compares_sizes: bool,
    /// Whether the query omits the definitions of stable predicates in the post-state. The solver
    /// then knows only that they stay true.
    pub(crate) hides_definitions: bool,
}

impl Attempt {
    /// Whether its formulas have explicit triggers.
    pub(crate) fn has_clauses(self) -> bool {
        matches!(self.premises, Premises::Section | Premises::Clauses)
    }
}

const fn plain(premises: Premises, effort: Effort) -> Attempt {
    Attempt {
        premises,
        effort,
        instantiates: false,
        compares_sizes: false,
        hides_definitions: false,
    }
}

const fn instantiated(premises: Premises, effort: Effort) -> Attempt {
    Attempt { instantiates: true, ..plain(premises, effort) }
}

const fn lazy(premises: Premises, effort: Effort) -> Attempt {
    Attempt { hides_definitions: true, ..plain(premises, effort) }
}

const fn comparing(premises: Premises, effort: Effort) -> Attempt {
    Attempt { compares_sizes: true, ..plain(premises, effort) }
}

/// A proof strategy: the attempts for each kind of verification condition.
#[derive(Clone, Copy)]
pub(crate) struct Method {
    /// The attempts for initiation and consecution of a guess, or of any candidate in a quick pass.
    pub(crate) guess: &'static [Attempt],
    /// The attempts to derive a view of a claim from the earlier candidates, in a quick pass.
    pub(crate) view: &'static [Attempt],
    /// The first attempts for initiation and consecution of a required candidate.
    pub(crate) step: &'static [Attempt],
    /// The attempts to derive a required candidate from the earlier ones, made before `step`.
    pub(crate) consequence: &'static [Attempt],
    /// Further attempts to derive it, made once, when `step` first fails.
    pub(crate) second_consequence: &'static [Attempt],
    /// Longer attempts for the condition on which `step` has failed.
    pub(crate) long_step: &'static [Attempt],
    /// The last attempts to derive the candidate, made when `long_step` has failed.
    pub(crate) last_resort: &'static [Attempt],
    /// The method that replaces this one once a claim or a lemma has failed.
    pub(crate) after_failure: Option<&'static Method>,
}

const GUESS: &[Attempt] = &[plain(Premises::Clauses, Effort::RELEVANCY_QUICK)];

/// Attempts with a very low work limit. It suffices for most steps, given the right premises.
const SHORT_ATTEMPTS: &[Attempt] = &[
    lazy(Premises::Section, Effort::RELEVANCY_SHORT),
    plain(Premises::Section, Effort::RELEVANCY_SHORT),
    plain(Premises::Clauses, Effort::RELEVANCY_SHORT),
];

/// The method for lemmas with stable predicates: E-matching on explicit triggers first, and
/// model-based quantifier instantiation last.
pub(crate) const TRIGGERS: Method = Method {
    guess: GUESS,
    view: GUESS,
    step: SHORT_ATTEMPTS,
    consequence: &[plain(Premises::Clauses, Effort::RELEVANCY_SHORT)],
    second_consequence: &[plain(Premises::Clauses, Effort::RELEVANCY_QUICK)],
    long_step: &[
        plain(Premises::Section, Effort::RELEVANCY_QUICK),
        lazy(Premises::Section, Effort::RELEVANCY_QUICK),
        plain(Premises::Clauses, Effort::RELEVANCY_QUICK),
        plain(Premises::Section, Effort::RELEVANCY_LONG),
        plain(Premises::Clauses, Effort::MBQI),
    ],
    last_resort: &[
        plain(Premises::Clauses, Effort::RELEVANCY_LONG),
        plain(Premises::Clauses, Effort::MBQI),
    ],
    after_failure: Some(&AFTER_FAILURE),
};

/// The short form of [`TRIGGERS`], used once a lemma has failed. Most of the others then fail too,
/// and the user needs only the first failure.
const AFTER_FAILURE: Method = Method {
    second_consequence: &[],
    long_step: &[plain(Premises::Section, Effort::RELEVANCY_QUICK)],
    last_resort: &[],
    after_failure: None,
    guess: GUESS,
    view: GUESS,
    step: SHORT_ATTEMPTS,
    consequence: &[plain(Premises::Clauses, Effort::RELEVANCY_SHORT)],
};

/// The form of [`TRIGGERS`] for a refinement, which compares the cardinalities of two
/// specifications.
pub(crate) const COMPARISON: Method = Method {
    step: &[
        plain(Premises::Section, Effort::RELEVANCY_SHORT),
        comparing(Premises::Section, Effort::RELEVANCY_SHORT),
    ],
    second_consequence: &[
        plain(Premises::Clauses, Effort::RELEVANCY_QUICK),
        comparing(Premises::Clauses, Effort::RELEVANCY_QUICK),
    ],
    long_step: &[
        plain(Premises::Section, Effort::RELEVANCY_QUICK),
        comparing(Premises::Section, Effort::RELEVANCY_QUICK),
        plain(Premises::Clauses, Effort::RELEVANCY_QUICK),
        comparing(Premises::Section, Effort::RELEVANCY_DEEP),
        comparing(Premises::Clauses, Effort::RELEVANCY_DEEP),
        plain(Premises::Clauses, Effort::MBQI),
    ],
    last_resort: &[comparing(Premises::Clauses, Effort::RELEVANCY_DEEP)],
    ..TRIGGERS
};

/// The method for lemmas that count comprehensions and have no stable predicates. It tries several
/// selections of premises, and mostly lets the solver choose the triggers.
pub(crate) const SELECTION: Method = Method {
    guess: &[plain(Premises::Uncounted, Effort::QUICK)],
    view: &[],
    step: &[
        plain(Premises::Own, Effort::QUICK),
        plain(Premises::EarlierUncounted, Effort::QUICK),
        plain(Premises::Earlier, Effort::QUICK),
        plain(Premises::Uncounted, Effort::QUICK),
        instantiated(Premises::EarlierUncounted, Effort::QUICK),
        plain(Premises::Ground, Effort::QUICK),
        plain(Premises::Section, Effort::RELEVANCY_QUICK),
    ],
    consequence: &[
        plain(Premises::Earlier, Effort::QUICK),
        instantiated(Premises::Preceding, Effort::QUICK),
    ],
    second_consequence: &[instantiated(Premises::Preceding, Effort::MEDIUM)],
    long_step: &[
        plain(Premises::EarlierUncounted, Effort::MBQI),
        plain(Premises::Latest, Effort::LONG),
        plain(Premises::Earlier, Effort::LONG),
        plain(Premises::All, Effort::MBQI),
        instantiated(Premises::All, Effort::LONG),
    ],
    last_resort: &[
        instantiated(Premises::Preceding, Effort::LONG),
        plain(Premises::Earlier, Effort::MBQI),
    ],
    after_failure: None,
};

/// The attempt that produces counterexamples: its models come closest to satisfying all premises.
pub(crate) const MODEL: Attempt = instantiated(Premises::All, Effort::QUICK);

/// The attempt that produces counterexamples for a proof with stable predicates.
pub(crate) const MODEL_OF_CLAUSES: Attempt = plain(Premises::Section, Effort::RELEVANCY_QUICK);
