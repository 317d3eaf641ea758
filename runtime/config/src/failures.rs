//! The failures of nodes and links, as `[environment]`, `[verify]` and the command line specify
//! them.

use std::fmt;
use std::str::FromStr;

/// The failures that may happen in a run. A field is `None` if its key is not set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Failures {
    /// Whether messages from one node to another arrive in order.
    pub links: Option<Order>,
    /// The number of messages that may be lost.
    pub drop: Option<u32>,
    /// The number of messages that may be duplicated; `u32::MAX` for any.
    pub dup: Option<u32>,
    /// The nodes that may stop permanently.
    pub stops: Option<Selection>,
    /// The crashes after which a node restarts.
    pub crashes: Option<Selection>,
    /// The states with which nodes restart.
    pub recovery: Option<Recoveries>,
    /// The links that may be cut.
    pub cuts: Option<Cuts>,
    /// The maximum percentage by which one node's clock may be slower than another's.
    pub drift: Option<u32>,
}

impl Failures {
    /// The keys with which a table sets failures.
    pub const KEYS: [&str; 8] =
        ["links", "drop", "dup", "stops", "crashes", "recovery", "cuts", "drift"];

    /// The maximum clock drift, in percent.
    pub const DRIFT_MAX: u32 = 1_000;

    /// Returns whether links may lose messages.
    pub fn loses_messages(&self) -> bool {
        self.drop.is_some_and(|count| count > 0)
    }

    /// Returns whether the node called `name` may crash and restart with its initial state.
    pub fn restarts_fresh(&self, name: &str) -> bool {
        let may_crash = self.crashes.as_ref().is_some_and(|Selection { count, nodes }| {
            *count > 0 && nodes.as_ref().is_none_or(|nodes| nodes.iter().any(|node| node == name))
        });
        may_crash && !self.recovery.as_ref().is_some_and(|recovery| recovery.keeps_state(name))
    }

    /// Returns these settings, with each unset key filled in from `other`.
    #[must_use]
    pub fn or(self, other: &Self) -> Self {
        let other = other.clone();
        Self {
            links: self.links.or(other.links),
            drop: self.drop.or(other.drop),
            dup: self.dup.or(other.dup),
            stops: self.stops.or(other.stops),
            crashes: self.crashes.or(other.crashes),
            recovery: self.recovery.or(other.recovery),
            cuts: self.cuts.or(other.cuts),
            drift: self.drift.or(other.drift),
        }
    }
}

/// The order in which messages from one node to another arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// Any order.
    Unordered,
    /// The order in which they were sent.
    Fifo,
}

/// A number of failures, and the nodes to which they may happen: `2`, `w1,w2` or `1 of w1,w2`.
/// Names without a number allow as many failures as there are names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selection {
    /// The maximum number of failures.
    pub count: u32,
    /// The names of the nodes; `None` for all nodes.
    pub nodes: Option<Vec<String>>,
}

impl FromStr for Selection {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        const FORMS: &str = "a number, nodes as in `w1,w2`, or both as in `1 of w1,w2`";
        let text = text.trim();
        let count = |text: &str| {
            text.trim().parse().map_err(|_| format!("expected {FORMS}, found `{text}`"))
        };
        let is_number = |character: char| character.is_ascii_digit() || "-+.".contains(character);
        if text.chars().all(is_number) {
            return Ok(Self { count: count(text)?, nodes: None });
        }
        let Some((number, names)) = text.split_once(" of ") else {
            let nodes = split_comma_list(text, FORMS)?;
            return Ok(Self { count: nodes.len() as u32, nodes: Some(nodes) });
        };
        Ok(Self { count: count(number)?, nodes: Some(split_comma_list(names, FORMS)?) })
    }
}

impl fmt::Display for Selection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.nodes {
            None => write!(f, "{}", self.count),
            Some(nodes) => write!(f, "{} of {}", self.count, nodes.join(",")),
        }
    }
}

/// Whether nodes restart with the state that they had: `kept`, `q=kept` or `kept,w=fresh`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recoveries {
    /// Whether the nodes that are not named keep their state.
    pub others_keep: bool,
    /// The named nodes, each with a flag for whether it keeps its state.
    pub nodes: Vec<(String, bool)>,
}

impl Recoveries {
    /// Returns whether the node called `name` keeps its state.
    pub fn keeps_state(&self, name: &str) -> bool {
        let named = self.nodes.iter().rfind(|(node, _)| node == name);
        named.map_or(self.others_keep, |(_, keeps)| *keeps)
    }
}

impl FromStr for Recoveries {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        const FORMS: &str = "`fresh`, `kept`, or one of them for a node as in `q=kept`";
        let keeps = |word: &str| match word.trim() {
            "fresh" => Ok(false),
            "kept" => Ok(true),
            other => Err(format!("expected {FORMS}, found `{other}`")),
        };
        let mut recoveries = Self::default();
        for item in split_comma_list(text, FORMS)? {
            match item.rsplit_once('=') {
                Some((node, word)) => recoveries.nodes.push((node.trim().to_owned(), keeps(word)?)),
                None => recoveries.others_keep = keeps(&item)?,
            }
        }
        Ok(recoveries)
    }
}

impl fmt::Display for Recoveries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let word = |keeps| if keeps { "kept" } else { "fresh" };
        f.write_str(word(self.others_keep))?;
        self.nodes.iter().try_for_each(|(node, keeps)| write!(f, ",{node}={}", word(*keeps)))
    }
}

/// The links that may be cut, each as the names of its two nodes: `a:b,a:c`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cuts(pub Vec<[String; 2]>);

impl FromStr for Cuts {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        const FORMS: &str = "links between two nodes as in `a:b,a:c`";
        let link = |item: String| {
            let ends: Vec<&str> = item.split(':').map(str::trim).collect();
            match ends[..] {
                [one, other] if one != other && !ends.contains(&"") => {
                    Ok([one.to_owned(), other.to_owned()])
                }
                _ => Err(format!("expected {FORMS}, found `{item}`")),
            }
        };
        split_comma_list(text, FORMS)?.into_iter().map(link).collect::<Result<_, _>>().map(Self)
    }
}

impl fmt::Display for Cuts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let links: Vec<String> = self.0.iter().map(|link| link.join(":")).collect();
        f.write_str(&links.join(","))
    }
}

/// Splits `text` at commas into trimmed, non-empty items. `forms` describes the expected syntax,
/// for the error message.
fn split_comma_list(text: &str, forms: &str) -> Result<Vec<String>, String> {
    let item = |item: &str| match item.trim() {
        "" => Err(format!("expected {forms}, found `{text}`")),
        item => Ok(item.to_owned()),
    };
    text.split(',').map(item).collect()
}
