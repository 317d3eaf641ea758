//! A summary of the Byzantine messages that were tried, for reports.

use evc_runtime::{Header, Loc};

use crate::listing::Gap;

/// How many bodies Byzantine nodes have tried for one header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tried {
    pub(crate) header: Header,
    pub(crate) count: usize,
    /// The reason why further bodies could be built from the same values, if any.
    pub(crate) gap: Option<Gap>,
}

/// A summary of the Byzantine messages that were tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lying {
    pub(crate) liars: Vec<Loc>,
    pub(crate) bodies: Vec<Tried>,
    /// The reason why the bodies may lack some values that occur in runs.
    pub(crate) values: Option<Gap>,
    pub(crate) uses_other_places: bool,
    pub(crate) is_sample: bool,
}

impl Lying {
    /// Returns the reason why Byzantine nodes could send more than was tried. Returns `None` if
    /// everything that can be built from the occurring values was tried.
    pub fn gap(&self) -> Option<Gap> {
        self.bodies.iter().filter_map(|tried| tried.gap).chain(self.values).min()
    }

    /// Returns whether each position in a Byzantine message took values from any position of any
    /// message. Otherwise it took only the values that occur at the same position.
    pub fn uses_other_places(&self) -> bool {
        self.uses_other_places
    }

    /// Describes the tried messages in a sentence, such as "`b` may send at any time, choosing
    /// among 6 different messages (4 `vote`, 2 `ack`)".
    pub fn words(&self) -> String {
        let liars: Vec<_> = self.liars.iter().map(|liar| format!("`{liar}`")).collect();
        let liars = match &liars[..] {
            [others @ .., last] if !others.is_empty() => {
                format!("{} and {last}", others.join(", "))
            }
            _ => liars.concat(),
        };
        let sent: Vec<_> = self.bodies.iter().filter(|tried| tried.count > 0).collect();
        let mut text = match &sent[..] {
            [] => format!("evc found no message for {liars} to send"),
            [Tried { header, count: 1, .. }] => {
                format!("{liars} may send `{header}` at any time, always with the same contents")
            }
            _ => {
                let all: usize = sent.iter().map(|tried| tried.count).sum();
                let counts: Vec<_> =
                    sent.iter().map(|it| format!("{} `{}`", it.count, it.header)).collect();
                format!(
                    "{liars} may send at any time, choosing among {all} different messages ({})",
                    counts.join(", ")
                )
            }
        };
        let partial = self.bodies.iter().filter(|tried| tried.gap.is_some());
        let partial: Vec<_> = partial.map(|tried| format!("`{}`", tried.header)).collect();
        if !partial.is_empty() {
            text += &format!("; not all possible contents were tried for {}", partial.join(", "));
        }
        text.extend(self.is_sample.then_some("; this is a sample, so no search can be complete"));
        text
    }
}
