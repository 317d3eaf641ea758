//! A summary of the lies that were tried, for reports.

use std::fmt::Write as _;

use evc_runtime::{Header, Loc};

use crate::listing::Gap;

/// The bodies that liars have tried for a header.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Tried {
    pub(crate) header: Header,
    pub(crate) count: usize,
    /// Why other bodies can be made of the same values.
    pub(crate) gap: Option<Gap>,
}

/// A summary of the lies that were tried.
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
    /// Why liars could send more than they have tried; `None` if they have tried everything that
    /// can be made of the values that occur.
    pub fn gap(&self) -> Option<Gap> {
        self.bodies.iter().filter_map(|tried| tried.gap).chain(self.values).min()
    }

    /// Whether each place of a lie had the values that occur in any message. Otherwise it had those
    /// that occur at the same place.
    pub fn uses_other_places(&self) -> bool {
        self.uses_other_places
    }

    /// Describes it in a sentence.
    pub fn words(&self) -> String {
        let liars: Vec<_> = self.liars.iter().map(|liar| format!("`{liar}`")).collect();
        let all: usize = self.bodies.iter().map(|tried| tried.count).sum();
        let mut text =
            format!("{} may send any of {all} messages at any time", liars.join(" and "));
        let named = self.bodies.iter().filter(|tried| tried.count > 0 || tried.gap.is_some());
        for (at, Tried { header, count, gap }) in named.enumerate() {
            let cut = if gap.is_some() { " of more" } else { "" };
            let _ = write!(text, "{} {count}{cut} `{header}`", if at == 0 { ":" } else { "," });
        }
        text.extend(self.is_sample.then_some("; this is a sample, so no search can be complete"));
        text
    }
}
