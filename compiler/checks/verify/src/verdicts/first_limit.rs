//! The record of a limit that a search has hit.

use evc_reference::Claim;
use evc_search::{Coverage, Limit};

/// The first limit that has ended a search of a verification, with the coverage at that point. No
/// method removes it, so a later complete search cannot hide it. The limits of later searches are
/// also kept.
#[derive(Debug, Default)]
pub(crate) struct FirstLimit {
    hits: Vec<(Limit, Coverage)>,
    /// The claims of the search that has hit the first limit, in order.
    claims: Vec<Claim>,
}

impl FirstLimit {
    /// Records the limit of a search, if it has hit one.
    pub(crate) fn record_hit(&mut self, limit: Option<Limit>, coverage: Coverage) {
        self.hits.extend(limit.map(|limit| (limit, coverage)));
    }

    /// Records `claims` as the claims of the first search that hits a limit. Call it before that
    /// limit is recorded; afterwards it does nothing.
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

    /// Returns the first limit that was hit, with the coverage at that point.
    pub(crate) fn get(&self) -> Option<(Limit, Coverage)> {
        self.hits.first().copied()
    }

    /// Returns all limits that were hit, in order.
    pub(crate) fn all_limits(&self) -> impl Iterator<Item = Limit> {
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
