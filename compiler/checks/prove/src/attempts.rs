//! The ways to ask a solver for a condition, in the order in which they are tried.
//!
//! Unnecessary premises slow a solver down, so the attempts begin with few premises and little
//! work. Lemmas with stable predicates need few attempts. Those that count comprehensions need
//! many: no single way shows all their conditions.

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
    /// All, with triggers by rule.
    Clauses,
    /// The premises of `Clauses` that a proof states before it uses a further stable predicate.
    Section,
}

/// A way to ask for a condition.
#[derive(Clone, Copy)]
pub(crate) struct Attempt {
    pub(crate) premises: Premises,
    pub(crate) effort: Effort,
    /// Whether the premises are instantiated with the constants of the question.
    pub(crate) has_instances: bool,
    /// Whether clauses come with the axioms that compare the sizes of sets.
    pub(crate) compares: bool,
    /// Whether all that is known of a stable predicate after the step is that it stays true.
    pub(crate) is_lazy: bool,
}

impl Attempt {
    /// Whether its formulas have triggers by rule.
    pub(crate) fn has_clauses(self) -> bool {
        matches!(self.premises, Premises::Section | Premises::Clauses)
    }
}

const fn plain(premises: Premises, effort: Effort) -> Attempt {
    Attempt { premises, effort, has_instances: false, compares: false, is_lazy: false }
}

const fn instantiated(premises: Premises, effort: Effort) -> Attempt {
    Attempt { has_instances: true, ..plain(premises, effort) }
}

const fn lazy(premises: Premises, effort: Effort) -> Attempt {
    Attempt { is_lazy: true, ..plain(premises, effort) }
}

const fn comparing(premises: Premises, effort: Effort) -> Attempt {
    Attempt { compares: true, ..plain(premises, effort) }
}

/// The attempts for each kind of condition.
#[derive(Clone, Copy)]
pub(crate) struct Method {
    /// Those for a guess.
    pub(crate) guess: &'static [Attempt],
    /// Those to derive a guess from the earlier candidates, if it is a view of a claim.
    pub(crate) view: &'static [Attempt],
    /// Those for a step of a candidate that is expected to hold.
    pub(crate) step: &'static [Attempt],
    /// Those to derive such a candidate from the earlier ones, before its steps are tried.
    pub(crate) consequence: &'static [Attempt],
    /// Those to derive it when the attempts for a step have failed.
    pub(crate) second_consequence: &'static [Attempt],
    /// Those for that step if they fail, too.
    pub(crate) long_step: &'static [Attempt],
    /// Those to derive it when all of them have failed.
    pub(crate) last_resort: &'static [Attempt],
    /// The method that replaces it once a claim or a lemma has failed.
    pub(crate) after_failure: Option<&'static Method>,
}

const GUESS: &[Attempt] = &[plain(Premises::Clauses, Effort::GUESS)];

/// Most steps need little work, if the question has the right facts.
const GLANCES: &[Attempt] = &[
    lazy(Premises::Section, Effort::GLANCE),
    plain(Premises::Section, Effort::GLANCE),
    plain(Premises::Clauses, Effort::GLANCE),
];

/// The method for lemmas with stable predicates: first triggers, then models.
pub(crate) const TRIGGERS: Method = Method {
    guess: GUESS,
    view: GUESS,
    step: GLANCES,
    consequence: &[plain(Premises::Clauses, Effort::GLANCE)],
    second_consequence: &[plain(Premises::Clauses, Effort::GUESS)],
    long_step: &[
        plain(Premises::Section, Effort::GUESS),
        lazy(Premises::Section, Effort::GUESS),
        plain(Premises::Clauses, Effort::GUESS),
        plain(Premises::Section, Effort::CLAUSES),
        plain(Premises::Clauses, Effort::MODELS),
    ],
    last_resort: &[
        plain(Premises::Clauses, Effort::CLAUSES),
        plain(Premises::Clauses, Effort::MODELS),
    ],
    after_failure: Some(&HASTY),
};

/// The method for such lemmas if one has failed. Most of the others then fail, too, and the user
/// needs only the first.
const HASTY: Method = Method {
    second_consequence: &[],
    long_step: &[plain(Premises::Section, Effort::GUESS)],
    last_resort: &[],
    after_failure: None,
    guess: GUESS,
    view: GUESS,
    step: GLANCES,
    consequence: &[plain(Premises::Clauses, Effort::GLANCE)],
};

/// The same for a refinement, which compares the counts of two specifications.
pub(crate) const COMPARISON: Method = Method {
    step: &[plain(Premises::Section, Effort::GLANCE), comparing(Premises::Section, Effort::GLANCE)],
    second_consequence: &[
        plain(Premises::Clauses, Effort::GUESS),
        comparing(Premises::Clauses, Effort::GUESS),
    ],
    long_step: &[
        plain(Premises::Section, Effort::GUESS),
        comparing(Premises::Section, Effort::GUESS),
        plain(Premises::Clauses, Effort::GUESS),
        comparing(Premises::Section, Effort::DEEP),
        comparing(Premises::Clauses, Effort::DEEP),
        plain(Premises::Clauses, Effort::MODELS),
    ],
    last_resort: &[comparing(Premises::Clauses, Effort::DEEP)],
    ..TRIGGERS
};

/// The method for lemmas whose definitions are written out, and which count comprehensions.
pub(crate) const SELECTION: Method = Method {
    guess: &[plain(Premises::Simple, Effort::QUICK)],
    view: &[],
    step: &[
        plain(Premises::Own, Effort::QUICK),
        plain(Premises::Near, Effort::QUICK),
        plain(Premises::Earlier, Effort::QUICK),
        plain(Premises::Simple, Effort::QUICK),
        instantiated(Premises::Near, Effort::QUICK),
        plain(Premises::Ground, Effort::QUICK),
        plain(Premises::Section, Effort::GUESS),
    ],
    consequence: &[
        plain(Premises::Earlier, Effort::QUICK),
        instantiated(Premises::Preceding, Effort::QUICK),
    ],
    second_consequence: &[instantiated(Premises::Preceding, Effort::MEDIUM)],
    long_step: &[
        plain(Premises::Near, Effort::MODELS),
        plain(Premises::Latest, Effort::LONG),
        plain(Premises::Earlier, Effort::LONG),
        plain(Premises::All, Effort::MODELS),
        instantiated(Premises::All, Effort::LONG),
    ],
    last_resort: &[
        instantiated(Premises::Preceding, Effort::LONG),
        plain(Premises::Earlier, Effort::MODELS),
    ],
    after_failure: None,
};

/// The attempt whose models come closest to satisfying all premises.
pub(crate) const MODEL: Attempt = instantiated(Premises::All, Effort::QUICK);

/// The same for a proof with stable predicates.
pub(crate) const MODEL_OF_CLAUSES: Attempt = plain(Premises::Section, Effort::GUESS);
