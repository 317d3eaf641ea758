//! A summary of the lies that were tried, for reports.

use std::fmt::Write as _;

use evc_runtime::{Header, Loc};

/// A header with the number of bodies that liars have tried, and whether these are all.
pub type Tried = (Header, usize, bool);

/// A summary of the lies that were tried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lying {
    /// The liars.
    pub liars: Vec<Loc>,
    /// For each header, the number of bodies, and whether these are all that can be made of the
    /// values that occur.
    pub bodies: Vec<Tried>,
    /// Whether honest processes answer only with values that liars have tried.
    pub is_closed: bool,
}

impl Lying {
    /// Whether liars have tried everything that can be made of the values that occur.
    pub fn is_complete(&self) -> bool {
        self.is_closed && self.bodies.iter().all(|(_, _, is_all)| *is_all)
    }

    /// Describes it in a sentence.
    pub fn words(&self) -> String {
        let liars: Vec<_> = self.liars.iter().map(|liar| format!("`{liar}`")).collect();
        let all: usize = self.bodies.iter().map(|(_, count, _)| count).sum();
        let mut text =
            format!("{} may send any of {all} messages at any time", liars.join(" and "));
        for (at, (header, count, is_all)) in self.bodies.iter().enumerate() {
            let cut = if *is_all { "" } else { " of more" };
            let _ = write!(text, "{} {count}{cut} `{header}`", if at == 0 { ":" } else { "," });
        }
        text
    }
}
