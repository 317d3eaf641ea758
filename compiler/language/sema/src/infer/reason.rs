//! The reason for an expected type.
//!
//! Most reasons are never printed, because most types agree, so the text is created only when a
//! diagnostic needs it. A reason refers to a type as it was when the reason was created: later
//! solutions may already be consequences of the error.

use evc_base::Span;
use smol_str::SmolStr;

use super::Infer;
use crate::ty::{Moment, TyId};

/// A place and a short text.
pub(super) type Reason = Option<(Span, Why)>;

/// The words of a reason.
#[derive(Clone, Debug)]
pub(super) enum Why {
    /// Static text.
    Fixed(&'static str),
    /// Text that was created earlier.
    Text(String),
    /// A function has this type.
    Function(TyId, Moment),
    /// An operator has this type.
    Operator(SmolStr, TyId, Moment),
    /// The other side of a comparison has this type.
    Compared(TyId, Moment),
}

impl From<&'static str> for Why {
    fn from(words: &'static str) -> Self {
        Self::Fixed(words)
    }
}

impl From<String> for Why {
    fn from(words: String) -> Self {
        Self::Text(words)
    }
}

impl Infer {
    /// The text of a reason.
    pub(super) fn in_words(&self, reason: &Reason) -> Option<(Span, String)> {
        let (place, why) = reason.as_ref()?;
        let show = |ty: &TyId, moment: &Moment| self.hir.types.show_at(*ty, *moment);
        let words = match why {
            Why::Fixed(words) => (*words).to_owned(),
            Why::Text(words) => words.clone(),
            Why::Function(ty, moment) => format!("the function is `{}`", show(ty, moment)),
            Why::Operator(name, ty, moment) => format!("`{name}` is `{}`", show(ty, moment)),
            Why::Compared(ty, moment) => format!("compared with `{}`", show(ty, moment)),
        };
        Some((*place, words))
    }
}
