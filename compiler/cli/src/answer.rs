//! The one way from a verdict to an exit status.

use anstyle::Style;
use evc_chart::Palette;

use crate::failure::{Failure, Outcome};

/// The answer of a check to its question, from the best to the worst. The answer to several
/// questions is the worst one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    /// Everything that was asked is shown: verified, reached, proved or explained.
    Yes,
    /// A part is open: a limit was hit, a claim was not evaluated, or a verdict is vacuous.
    Unknown,
    /// The opposite is shown.
    No,
}

impl Answer {
    /// The exit status.
    pub fn status(self) -> u8 {
        self.outcome().map_or_else(|failure| failure.status(), |()| 0)
    }

    /// The end of a command that has printed this answer: status 0, 3 or 1.
    pub fn outcome(self) -> Outcome {
        match self {
            Self::Yes => Ok(()),
            Self::Unknown => Err(Failure::Incomplete),
            Self::No => Err(Failure::Reported),
        }
    }

    /// The style of the word that gives this answer.
    pub fn style(self, palette: &Palette) -> Style {
        match self {
            Self::Yes => palette.good,
            Self::Unknown => palette.unsure,
            Self::No => palette.bad,
        }
    }
}
