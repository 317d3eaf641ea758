//! The reason for which a search cannot judge a claim.

use std::fmt::Display;

use evc_base::Span;
use evc_reference::Reference;

/// The fix for a variable that has too many values.
pub const BOUND_IT: &str = "take the variable from an observation, or bound it on both sides";

/// Why a search cannot judge a claim, with the place in its text if there is one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Refused(String);

impl Refused {
    /// A reason about the whole claim, or one that has its place already.
    pub fn new(reason: impl Display) -> Self {
        Self(reason.to_string())
    }

    /// A reason about a part of the text.
    pub fn at(reference: &Reference, span: Span, reason: impl Display) -> Self {
        Self(format!("{}: {reason}", reference.site(span)))
    }
}
