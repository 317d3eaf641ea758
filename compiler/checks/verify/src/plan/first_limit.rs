//! The record of a limit that a search has hit.

use evc_search::{Coverage, Limit};

/// The first limit that has ended a search of a verification, with the coverage at that point. No
/// method takes it back, so a later search that is complete cannot hide it. The limits of later
/// searches are kept, too.
#[derive(Debug, Default)]
pub(crate) struct FirstLimit(Vec<(Limit, Coverage)>);

impl FirstLimit {
    /// Records the limit of a search, if it has hit one.
    pub(crate) fn hit(&mut self, limit: Option<Limit>, coverage: Coverage) {
        self.0.extend(limit.map(|limit| (limit, coverage)));
    }

    /// The limit and the coverage.
    pub(crate) fn get(&self) -> Option<(Limit, Coverage)> {
        self.0.first().copied()
    }

    /// Returns the first limit and all later ones.
    pub(crate) fn with_later(&self) -> impl Iterator<Item = Limit> {
        self.0.iter().map(|(limit, _)| *limit)
    }

    /// Whether a search has hit a limit.
    pub(crate) fn is_some(&self) -> bool {
        !self.0.is_empty()
    }

    /// Whether all searches were complete.
    pub(crate) fn is_none(&self) -> bool {
        self.0.is_empty()
    }
}
