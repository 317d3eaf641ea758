//! Defines the tokens of Rust as a macro gets them, and the errors that are found in them.

use std::ops::Range;

use evc_base::{Code, Diagnostic, FileId, Position, SourceMap, Span};

/// A part of a Rust file.
pub type Place = Range<Position>;

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An identifier or a keyword.
    Name,
    /// One character of punctuation.
    Sign {
        /// Whether it belongs to the next token, as the first character of `=>` or of `'a` does.
        is_joint: bool,
    },
    /// A number, a string or a character.
    Literal,
    /// An opening bracket.
    Open,
    /// A closing bracket.
    Close,
}

/// A token. As for a macro, `/// text` is the tokens of `#[doc = " text"]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// Its kind.
    pub kind: Kind,
    /// Its characters.
    pub text: String,
    /// Its place.
    pub place: Place,
    /// Whether it ends an expression that `macro_rules!` has inserted, and whose place therefore
    /// says nothing about spaces.
    pub ends_fragment: bool,
}

impl Token {
    /// Makes a token that no other macro has inserted.
    pub fn new(kind: Kind, text: impl Into<String>, place: Place) -> Self {
        Self { kind, text: text.into(), place, ends_fragment: false }
    }

    /// Whether a space stands between this token and a later one in the same line.
    pub(super) fn is_spaced_from(&self, next: &Self) -> bool {
        self.place.end.line == next.place.start.line && self.place.end < next.place.start
    }

    /// Whether another token follows in the same line without a space.
    pub(super) fn touches(&self, next: &Self) -> bool {
        self.place.end.line == next.place.start.line && !self.is_spaced_from(next)
    }
}

/// Whether some tokens begin with these texts.
pub(super) fn begins_with(tokens: &[Token], texts: &[&str]) -> bool {
    tokens.iter().take(texts.len()).map(|token| token.text.as_str()).eq(texts.iter().copied())
}

/// Counts for each opening bracket the tokens of its group, with both brackets. Any other token
/// counts as one.
pub(super) fn tree_lengths(tokens: &[Token]) -> Vec<usize> {
    let mut lengths = vec![1; tokens.len()];
    let mut open = Vec::new();
    for (index, token) in tokens.iter().enumerate() {
        if token.kind == Kind::Open {
            open.push(index);
        } else if token.kind == Kind::Close {
            let start = open.pop().expect("the brackets of Rust are balanced");
            *lengths.get_mut(start).expect("each token has a length") = index + 1 - start;
        }
    }
    lengths
}

/// The arguments of a call of `event_class!`.
#[derive(Clone, Debug)]
pub struct Arguments {
    /// These tokens stand between the brackets of the call. Their own brackets are balanced.
    pub tokens: Vec<Token>,
    /// The call has this place.
    pub place: Place,
}

/// An error that leaves a Rust file without a text of evml. It has a place but no span, because the
/// macro does not have the text of the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// Its code.
    pub code: Code,
    /// Its place.
    pub place: Place,
    /// This line says what is wrong.
    pub message: String,
    /// This line says what to write.
    pub help: String,
    /// These places explain it, each with a few words.
    pub labels: Vec<(Place, String)>,
}

impl Mistake {
    pub(super) fn new(
        code: Code,
        place: &Place,
        message: impl Into<String>,
        help: impl Into<String>,
    ) -> Self {
        let place = place.clone();
        Self { code, place, message: message.into(), help: help.into(), labels: Vec::new() }
    }

    /// Converts it to a diagnostic about the Rust file `host`.
    pub(super) fn into_diagnostic(self, sources: &SourceMap, host: FileId) -> Diagnostic {
        let span = |place: &Place| {
            let bytes = sources.source(host).bytes_at(place);
            Span::new(host, bytes.start as u32, bytes.end as u32)
        };
        let mut error = Diagnostic::error(self.code, span(&self.place), self.message);
        for (place, text) in self.labels {
            error = if place == self.place {
                error.here(text)
            } else {
                error.label(span(&place), text)
            };
        }
        error.help(self.help)
    }
}

/// Returns the position after a text that begins at `start`.
pub(super) fn position_after(start: Position, text: &str) -> Position {
    match text.rsplit_once('\n') {
        Some((before, last)) => Position {
            line: start.line + 1 + before.matches('\n').count() as u32,
            column: 1 + last.chars().count() as u32,
        },
        None => Position { column: start.column + text.chars().count() as u32, ..start },
    }
}
