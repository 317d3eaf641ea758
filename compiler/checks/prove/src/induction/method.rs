//! Proof methods: the attempts to discharge a verification condition, in the order in which they
//! are made.
//!
//! Unnecessary premises slow a solver down, so the first attempts have few premises and a low work
//! limit. There are two families of methods, and each builds its own queries:
//!
//! - [`triggers`] gives the solver clauses with explicit triggers. It proves lemmas with stable
//!   predicates, and refinements.
//! - [`selection`] tries many selections of premises, and lets the solver choose the triggers. It
//!   proves the other lemmas, such as those that count comprehensions.

use crate::induction::obligation::Obligation;
use crate::logic::query::{Effort, Query};

pub(crate) mod selection;
pub(crate) mod triggers;

/// One way to build and run the query for a verification condition.
pub(crate) trait Attempt {
    /// Builds the query for `obligation`.
    fn query(&self, obligation: &mut Obligation<'_, '_>) -> Query;

    fn effort(&self) -> Effort;

    /// Returns whether this attempt's query contains all premises that the method can use. If such
    /// a query has a model, the remaining attempts are skipped.
    fn has_all_premises(&self) -> bool;
}

/// A list of attempts, which are made in order until one succeeds.
pub(crate) type Attempts = &'static [&'static dyn Attempt];

/// A proof strategy: the attempts for each kind of verification condition.
#[derive(Clone, Copy)]
pub(crate) struct Method {
    /// The attempts for initiation and consecution of a guess, or of any candidate in a quick pass.
    pub(crate) guess: Attempts,
    /// The attempts to derive a view of a claim from the earlier candidates, in a quick pass.
    pub(crate) view: Attempts,
    /// The first attempts for initiation and consecution of a required candidate.
    pub(crate) step: Attempts,
    /// The attempts to derive a required candidate from the earlier ones, made before `step`.
    pub(crate) consequence: Attempts,
    /// Further attempts to derive the candidate from the earlier ones. They are made once, when
    /// `step` first fails.
    pub(crate) second_consequence: Attempts,
    /// Longer attempts for the condition on which `step` has failed.
    pub(crate) long_step: Attempts,
    /// The last attempts to derive the candidate, made when `long_step` has failed.
    pub(crate) last_resort: Attempts,
    /// The method that replaces this one once a claim or a lemma has failed.
    pub(crate) after_failure: Option<&'static Method>,
}
