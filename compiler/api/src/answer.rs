//! Maps the verdicts of all checks to exit statuses.

use anstyle::Style;
use evc_chart::Palette;
use serde::Serialize;

/// The overall result of a check. The variants are ordered from best to worst, and the combined
/// result of several checks is the worst of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Answer {
    /// Everything that was checked is verified, reached, proved or explained.
    Yes,
    /// The result is inconclusive: a limit was hit, a claim was not evaluated, or a verdict is
    /// vacuous.
    Unknown,
    /// The check has refuted something, for example a claim.
    No,
}

impl Answer {
    /// Returns the command's exit status: 0 for `Yes`, 3 for `Unknown` and 1 for `No`.
    pub fn exit_status(self) -> u8 {
        match self {
            Self::Yes => 0,
            Self::Unknown => 3,
            Self::No => 1,
        }
    }

    /// Returns the terminal style in which a verdict with this answer is printed.
    pub(crate) fn style(self, palette: &Palette) -> Style {
        match self {
            Self::Yes => palette.good,
            Self::Unknown => palette.unsure,
            Self::No => palette.bad,
        }
    }
}
