//! The record of a limit that a search has hit.

use evc_reference::Claim;
use evc_search::{Coverage, Limit};

/// The first limit that has ended a search of a verification, with the coverage at that point. No
/// method takes it back, so a later search that is complete cannot hide it. The limits of later
/// searches are kept, too.
#[derive(Debug, Default)]
pub(crate) struct FirstLimit {
    hits: Vec<(Limit, Coverage)>,
    /// The claims of the search that has hit the first limit, in order.
    claims: Vec<Claim>,
}

impl FirstLimit {
    /// Records the limit of a search, if it has hit one.
    pub(crate) fn hit(&mut self, limit: Option<Limit>, coverage: Coverage) {
        self.hits.extend(limit.map(|limit| (limit, coverage)));
    }

    /// Records the claims of a search whose limit is about to be recorded, if that is the first.
    pub(crate) fn attribute_to(&mut self, claims: impl Iterator<Item = Claim>) {
        if self.is_none() {
            self.claims = claims.collect();
            self.claims.sort_unstable();
            self.claims.dedup();
        }
    }

    /// The claims of the search that has hit the first limit.
    pub(crate) fn claims(&self) -> &[Claim] {
        &self.claims
    }

    /// The limit and the coverage.
    pub(crate) fn get(&self) -> Option<(Limit, Coverage)> {
        self.hits.first().copied()
    }

    /// Returns the first limit and all later ones.
    pub(crate) fn with_later(&self) -> impl Iterator<Item = Limit> {
        self.hits.iter().map(|(limit, _)| *limit)
    }

    /// Whether a search has hit a limit.
    pub(crate) fn is_some(&self) -> bool {
        !self.hits.is_empty()
    }

    /// Whether all searches were complete.
    pub(crate) fn is_none(&self) -> bool {
        self.hits.is_empty()
    }
}
