//! The error for a claim that a search cannot check.

use std::fmt::Display;

use evc_base::Span;
use evc_reference::Reference;

/// The fix that is suggested for a variable with too many values.
pub const BOUND_IT: &str = "take the quantified variable's value from an event \
                            (`X observes v @ e`), or give it a lower and an upper bound";

/// The reason why a search cannot check a claim, prefixed by a source location if there is one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Refused(String);

impl Refused {
    /// Creates an error about the whole claim, or from a `reason` that already includes its source
    /// location.
    pub fn new(reason: impl Display) -> Self {
        Self(reason.to_string())
    }

    /// Creates an error about the source code at `span`.
    pub fn at(reference: &Reference, span: Span, reason: impl Display) -> Self {
        Self(format!("{}: {reason}", reference.site(span)))
    }
}
