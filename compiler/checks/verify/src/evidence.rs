//! Evidence: the result of a round for one claim.

use evc_claims::{Refused, Samples};

/// The result of a search for one claim.
pub(crate) enum Evidence {
    /// The definition of the language has confirmed that a run violates it.
    Violated,
    /// No run of the search violates it.
    Unviolated {
        /// Whether it applies to some run, unless a search for such a run shows otherwise.
        applies: bool,
        /// The types of which only some values were tried.
        samples: Samples,
    },
    /// Only complete runs can show whether it holds.
    NeedsCompleteRuns,
    /// Only a search that follows causes and single residuals can show whether it holds. The reason
    /// is `None` if this search has merely found no violation.
    NeedsCauses(Option<Refused>),
    /// Only a search that merges fewer equal messages can show whether it holds.
    NeedsCopies,
    /// No search can show whether it holds.
    Unknown(Refused),
}
