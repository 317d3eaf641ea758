//! Records why a type is expected, for the label of a type mismatch.
//!
//! Most reasons are never printed, because most types agree, so the text is created only when a
//! diagnostic needs it. A reason shows a type as it was when the reason was created, because later
//! unifications may already be consequences of the error.

use evc_base::Span;
use smol_str::SmolStr;

use super::Infer;
use crate::ty::{Moment, TyId};

/// Why a type is expected, if known: the source location to label in a type mismatch, and the
/// label's content.
pub(super) type Reason = Option<(Span, Why)>;

/// The content of a label that explains why a type is expected. It is formatted only when needed.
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
    /// Formats `reason` as a diagnostic label, and returns it with its source location.
    pub(super) fn format_reason(&self, reason: &Reason) -> Option<(Span, String)> {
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
