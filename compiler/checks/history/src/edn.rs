//! EDN values in a normal form. Two values are equal here if they are equal in Clojure, or are both
//! NaN.
//!
//! A history contains whatever Clojure's printer writes, such as `5N`, `##NaN` and `#object[…]` in
//! the error of a call. So a literal that evc does not know is an error only where a call depends
//! on it.

mod number;
mod reader;

use std::fmt::{self, Display};

use evc_deployment::contrast::shortened;

pub use reader::{Notation, Unreadable, read, skip_blanks};

/// The maximum width of a value that an error message quotes.
const QUOTED_COLUMNS_MAX: usize = 60;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    Nil,
    /// A number, a character, a Boolean or a symbol, in a canonical notation.
    Atom(String),
    /// A keyword without its colon.
    Keyword(String),
    String(String),
    /// A vector or a list.
    Sequence(Vec<Value>),
    /// The elements in ascending order.
    Set(Vec<Value>),
    /// The entries in ascending order.
    Map(Vec<(Value, Value)>),
    Tagged(String, Box<Value>),
    /// A literal with an unknown meaning, or with bytes that are not UTF-8.
    Unknown(String),
}

impl Value {
    /// Returns both elements, if this is a sequence of length two.
    pub fn as_pair(&self) -> Option<&[Self; 2]> {
        let Self::Sequence(parts) = self else { return None };
        parts[..].try_into().ok()
    }

    /// Returns the name of a keyword, or the text of a string without a leading colon, since JSON
    /// writes keywords as strings.
    pub fn as_name(&self) -> Option<&str> {
        match self {
            Self::Keyword(name) => Some(name),
            Self::String(name) => Some(name.strip_prefix(':').unwrap_or(name)),
            _ => None,
        }
    }

    /// Returns the value as an `i64`, if it is an integer in that range.
    pub fn as_integer(&self) -> Option<i64> {
        let Self::Atom(text) = self else { return None };
        text.parse().ok()
    }

    /// Returns a part of the value that cannot be compared: an unknown literal, or a set or map
    /// with a duplicate element or key.
    pub fn find_incomparable_part(&self) -> Option<&Self> {
        match self {
            Self::Nil | Self::Atom(_) | Self::Keyword(_) | Self::String(_) => None,
            Self::Unknown(_) => Some(self),
            Self::Set(parts) if parts.windows(2).any(|two| two[0] == two[1]) => Some(self),
            Self::Map(members) if members.windows(2).any(|two| two[0].0 == two[1].0) => Some(self),
            Self::Sequence(parts) | Self::Set(parts) => {
                parts.iter().find_map(Self::find_incomparable_part)
            }
            Self::Map(members) => members
                .iter()
                .find_map(|(key, it)| key.find_incomparable_part().or(it.find_incomparable_part())),
            Self::Tagged(_, part) => part.find_incomparable_part(),
        }
    }
}

/// Values without incomparable parts have the same text only if they are equal.
impl Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let spaced = |parts: &[Self]| Vec::from_iter(parts.iter().map(Self::to_string)).join(" ");
        match self {
            Self::Nil => f.write_str("nil"),
            Self::Atom(text) | Self::Unknown(text) => f.write_str(text),
            Self::Keyword(name) => write!(f, ":{name}"),
            Self::String(text) => write!(f, "{text:?}"),
            Self::Sequence(parts) => write!(f, "[{}]", spaced(parts)),
            Self::Set(parts) => write!(f, "#{{{}}}", spaced(parts)),
            Self::Map(members) => {
                let members = members.iter().map(|(key, value)| format!("{key} {value}"));
                write!(f, "{{{}}}", Vec::from_iter(members).join(", "))
            }
            Self::Tagged(tag, part) => write!(f, "#{tag} {part}"),
        }
    }
}

/// Returns `text` shortened, escaped and in backticks, for use in an error message.
pub fn quoted(text: impl Display) -> String {
    let text = text.to_string();
    let shown = |c: char| if c.is_control() { c.escape_default().to_string() } else { c.into() };
    let text: String = text.chars().map(shown).collect();
    format!("`{}`", shortened(&text, QUOTED_COLUMNS_MAX))
}
