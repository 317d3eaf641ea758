//! Values of EDN, in a normal form: two are equal here if they are equal in Clojure, or are NaN.
//!
//! A history has whatever Clojure's printer writes, such as `5N`, `##NaN` and `#object[…]` in the
//! error of a call. So a literal that evc does not know is a mistake only where a call depends on
//! it.

mod number;
mod reader;

use std::fmt::{self, Display};

use evc_deployment::contrast::shortened;

pub use reader::{Notation, Unreadable, blank, read};

/// The greatest width of a value that a message quotes.
const QUOTED_COLUMNS_MAX: usize = 60;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    Nil,
    /// A number, a character, a Boolean or a symbol, in one spelling.
    Atom(String),
    /// A keyword without its colon.
    Keyword(String),
    String(String),
    /// A vector or a list.
    Sequence(Vec<Value>),
    /// The elements in ascending order.
    Set(Vec<Value>),
    /// The members in ascending order.
    Map(Vec<(Value, Value)>),
    Tagged(String, Box<Value>),
    /// A literal with an unknown meaning, or with bytes that are not UTF-8.
    Unknown(String),
}

impl Value {
    /// The parts of a sequence of two.
    pub fn pair(&self) -> Option<&[Self; 2]> {
        let Self::Sequence(parts) = self else { return None };
        parts[..].try_into().ok()
    }

    /// The text of a keyword, or of a string that stands for one in JSON.
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Keyword(name) => Some(name),
            Self::String(name) => Some(name.strip_prefix(':').unwrap_or(name)),
            _ => None,
        }
    }

    /// The number that this is, if it is a small integer.
    pub fn integer(&self) -> Option<i64> {
        let Self::Atom(text) = self else { return None };
        text.parse().ok()
    }

    /// A part that cannot be compared: an unknown literal, or a set or map with a repetition.
    pub fn flaw(&self) -> Option<&Self> {
        match self {
            Self::Nil | Self::Atom(_) | Self::Keyword(_) | Self::String(_) => None,
            Self::Unknown(_) => Some(self),
            Self::Set(parts) if parts.windows(2).any(|two| two[0] == two[1]) => Some(self),
            Self::Map(members) if members.windows(2).any(|two| two[0].0 == two[1].0) => Some(self),
            Self::Sequence(parts) | Self::Set(parts) => parts.iter().find_map(Self::flaw),
            Self::Map(members) => members.iter().find_map(|(key, it)| key.flaw().or(it.flaw())),
            Self::Tagged(_, part) => part.flaw(),
        }
    }
}

/// Values without a flaw have the same text only if they are equal.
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

/// A shortened text in backticks, for a message.
pub fn quoted(text: impl Display) -> String {
    let text = text.to_string();
    let shown = |c: char| if c.is_control() { c.escape_default().to_string() } else { c.into() };
    let text: String = text.chars().map(shown).collect();
    format!("`{}`", shortened(&text, QUOTED_COLUMNS_MAX))
}
