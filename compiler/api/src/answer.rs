//! The one way from a verdict to an exit status.

use anstyle::Style;
use evc_chart::Palette;
use serde::Serialize;

/// The answer of a check to its question, from the best to the worst. The answer to several
/// questions is the worst one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Answer {
    /// Everything that was asked is shown: verified, reached, proved or explained.
    Yes,
    /// A part is open: a limit was hit, a claim was not evaluated, or a verdict is vacuous.
    Unknown,
    /// The opposite is shown.
    No,
}

impl Answer {
    /// The exit status of the command: 0, 3 or 1.
    pub fn exit_status(self) -> u8 {
        match self {
            Self::Yes => 0,
            Self::Unknown => 3,
            Self::No => 1,
        }
    }

    /// The style of the word that gives this answer.
    pub(crate) fn style(self, palette: &Palette) -> Style {
        match self {
            Self::Yes => palette.good,
            Self::Unknown => palette.unsure,
            Self::No => palette.bad,
        }
    }
}
