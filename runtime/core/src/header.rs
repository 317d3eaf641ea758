//! Tokens, and message headers, which are lists of tokens.

use std::fmt;
use std::sync::Arc;

/// A token: an opaque word, compared by its characters.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Tok(Arc<str>);

impl Tok {
    /// Creates the token with the characters of `text`.
    pub fn new(text: &str) -> Self {
        Self(text.into())
    }

    /// Returns the text of the token.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Tok {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl fmt::Debug for Tok {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}`", self.0)
    }
}

/// The header of a message: a list of tokens, written ``` ``a b`` ```.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Header(Arc<[Tok]>);

impl Header {
    /// Creates a header from `tokens`, in order.
    pub fn new<'a>(tokens: impl IntoIterator<Item = &'a str>) -> Self {
        Self(tokens.into_iter().map(Tok::new).collect())
    }

    /// The header of the boot message, which a node receives first if its configuration has `boot =
    /// true`.
    pub fn boot() -> Self {
        Self::new(["evc", "boot"])
    }

    /// The header of the message that a node receives first when it has taken over the state of
    /// another version, if its specification declares it.
    pub fn upgraded() -> Self {
        Self::new(["evc", "upgraded"])
    }

    /// The header of the message that a node receives first when it has restarted with its state,
    /// if its specification declares it or has volatile state.
    pub fn restarted() -> Self {
        Self::new(["evc", "restarted"])
    }

    /// The header of the message that a process sends to itself when it can never catch up with its
    /// peers. Its node is then not ready.
    pub fn behind() -> Self {
        Self::new(["evc", "behind"])
    }

    /// Returns whether this is the header [`Self::restarted`]. Like an action, that message cannot
    /// be sent.
    #[inline]
    pub fn is_restarted(&self) -> bool {
        matches!(self.tokens(), [evc, word] if word.as_str() == "restarted" && evc.as_str() == "evc")
    }

    /// Returns the tokens of the header.
    pub fn tokens(&self) -> &[Tok] {
        &self.0
    }
}

impl fmt::Display for Header {
    /// Writes the tokens, separated by spaces.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (i, token) in self.0.iter().enumerate() {
            let blank = if i == 0 { "" } else { " " };
            write!(f, "{blank}{token}")?;
        }
        Ok(())
    }
}

impl fmt::Debug for Header {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "``{self}``")
    }
}
