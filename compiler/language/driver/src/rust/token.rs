//! Defines Rust tokens as a macro receives them, and the errors that are found in them.

use std::ops::Range;

use evc_base::{Code, Diagnostic, FileId, Position, SourceMap, Span};

/// A range of positions in a Rust file.
pub type Place = Range<Position>;

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// An identifier or a keyword.
    Name,
    /// One character of punctuation.
    Sign {
        /// Whether it is joined to the next token, as the first character of `=>` or of `'a` is.
        is_joint: bool,
    },
    /// A number, a string or a character.
    Literal,
    /// An opening bracket.
    Open,
    /// A closing bracket.
    Close,
}

/// A Rust token. As in the input of a macro, `/// text` is represented by the tokens of
/// `#[doc = " text"]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// The kind of the token.
    pub kind: Kind,
    /// The source text of the token.
    pub text: String,
    /// The token's range in the Rust file.
    pub place: Place,
    /// Whether the token ends an expression that `macro_rules!` has inserted, so that its position
    /// says nothing about surrounding spaces.
    pub ends_fragment: bool,
}

impl Token {
    /// Makes a token that no other macro has inserted.
    pub fn new(kind: Kind, text: impl Into<String>, place: Place) -> Self {
        Self { kind, text: text.into(), place, ends_fragment: false }
    }

    /// Returns whether the later token `next` is on the same line as this token but not adjacent to
    /// it.
    pub(super) fn is_spaced_from(&self, next: &Self) -> bool {
        self.place.end.line == next.place.start.line && self.place.end < next.place.start
    }

    /// Returns whether `next` follows this token on the same line without a space.
    pub(super) fn touches(&self, next: &Self) -> bool {
        self.place.end.line == next.place.start.line && !self.is_spaced_from(next)
    }
}

/// Returns whether the first tokens of `tokens` have exactly the given `texts`.
pub(super) fn begins_with(tokens: &[Token], texts: &[&str]) -> bool {
    tokens.iter().take(texts.len()).map(|token| token.text.as_str()).eq(texts.iter().copied())
}

/// Returns the length of the token tree that starts at each of `tokens`. For an opening bracket
/// that is its whole group, with both brackets; for any other token it is 1.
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
    /// The tokens between the brackets of the invocation. Their own brackets are balanced.
    pub tokens: Vec<Token>,
    /// The source range of the invocation.
    pub place: Place,
}

/// An error that prevents a Rust file from being translated to evml. It has line and column
/// positions instead of a span, because the macro does not have the file's text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mistake {
    /// The diagnostic code.
    pub code: Code,
    /// The source range of the error.
    pub place: Place,
    /// The message that says what is wrong.
    pub message: String,
    /// The help text that says what to write instead.
    pub help: String,
    /// Further source ranges that explain the error, each with a short label.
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

    /// Converts this error to a diagnostic about the Rust file `host`.
    pub(super) fn into_diagnostic(self, sources: &SourceMap, host: FileId) -> Diagnostic {
        let span = |place: &Place| {
            let bytes = sources.source(host).byte_range_of(place);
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
