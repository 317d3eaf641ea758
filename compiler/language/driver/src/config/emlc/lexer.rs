//! The lexer of `.emlc` files (`configuration.md` of the manual).
//!
//! It distinguishes only what is needed for the structure of the file. The source text of each
//! value is extracted and parsed as evml.

use std::ops::Range;

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sort {
    /// A section heading such as `%locations`, which may be misspelt.
    Section,
    /// A name.
    Name,
    /// Digits.
    Number,
    /// A token list such as ``` ``a b`` ```, whose closing quotes may be missing.
    Tokens,
    /// A string or a token, which occur only in values.
    Quoted,
    /// `->`, `::`, or one other character.
    Symbol,
    /// The end of the text.
    End,
}

/// A token with its byte offset in the file.
#[derive(Clone, Debug)]
pub(super) struct Token<'t> {
    pub(super) sort: Sort,
    pub(super) text: &'t str,
    pub(super) start: usize,
}

impl Token<'_> {
    /// Returns the byte range of the token in the file.
    pub(super) fn range(&self) -> Range<usize> {
        self.start..self.start + self.text.len()
    }

    /// Returns whether this token is the symbol, section heading or name `text`.
    pub(super) fn is(&self, text: &str) -> bool {
        self.text == text && matches!(self.sort, Sort::Symbol | Sort::Section | Sort::Name)
    }
}

/// The tokens and comments of a file.
#[derive(Debug)]
pub(super) struct Words<'t> {
    /// The tokens. The last one marks the end of the file.
    pub(super) tokens: Vec<Token<'t>>,
    /// The byte ranges of the comments, without their line ends.
    pub(super) comments: Vec<Range<usize>>,
}

/// Sections that end the configuration: everything after them is ignored.
const ENDS: [&str; 2] = ["%databases", "%tobroadcast"];

/// Splits `text` into tokens and comments, up to its end or to a section in `ENDS`.
pub(super) fn tokenise(text: &str) -> Words<'_> {
    let mut words = Words { tokens: Vec::new(), comments: Vec::new() };
    let mut at = 0;
    loop {
        let rest = text.get(at..).unwrap_or("");
        let blank = rest.len() - rest.trim_start_matches([' ', '\t', '\r', '\n', '\u{feff}']).len();
        let rest = rest.get(blank..).unwrap_or("");
        let start = at + blank;
        if rest.starts_with("%%") {
            at = start + rest.find('\n').unwrap_or(rest.len());
            words.comments.push(start..at);
            continue;
        }
        let (sort, length) = scan_token(rest);
        let word = rest.get(..length).unwrap_or("");
        let ends = sort == Sort::End || sort == Sort::Section && ENDS.contains(&word);
        if ends {
            words.tokens.push(Token { sort: Sort::End, text: "", start });
            return words;
        }
        words.tokens.push(Token { sort, text: word, start });
        at = start + length;
    }
}

/// Returns the kind and the length in bytes of the token at the start of `rest`.
fn scan_token(rest: &str) -> (Sort, usize) {
    let Some(first) = rest.chars().next() else { return (Sort::End, 0) };
    match first {
        'a'..='z' | 'A'..='Z' => (Sort::Name, name_length(rest)),
        '0'..='9' => (Sort::Number, prefix_length(rest, |c| c.is_ascii_digit())),
        '%' => match rest.get(1..).map(name_length) {
            None | Some(0) => (Sort::Symbol, 1),
            Some(length) => (Sort::Section, 1 + length),
        },
        '`' if rest.starts_with("``") => (Sort::Tokens, quoted_length(rest, "``")),
        '`' => (Sort::Quoted, quoted_length(rest, "`")),
        '"' => (Sort::Quoted, quoted_length(rest, "\"")),
        '-' if rest.starts_with("->") => (Sort::Symbol, 2),
        ':' if rest.starts_with("::") => (Sort::Symbol, 2),
        other => (Sort::Symbol, other.len_utf8()),
    }
}

/// Returns the length of the longest prefix of `rest` whose characters satisfy `wanted`.
fn prefix_length(rest: &str, wanted: impl Fn(char) -> bool) -> usize {
    rest.find(|c| !wanted(c)).unwrap_or(rest.len())
}

/// Returns the length of the name at the start of `rest`. A `-` before `>` belongs to an arrow and
/// not to the name.
fn name_length(rest: &str) -> usize {
    let length = prefix_length(rest, |c| c.is_ascii_alphanumeric() || "_'-".contains(c));
    let arrow = rest.get(..length).is_some_and(|name| name.ends_with('-'))
        && rest.get(length..).is_some_and(|rest| rest.starts_with('>'));
    if arrow { length - 1 } else { length }
}

/// Returns the length of the token at the start of `rest` that is enclosed in `quote`. An unclosed
/// token ends at the end of its line.
fn quoted_length(rest: &str, quote: &str) -> usize {
    let mut at = quote.len();
    while let Some(c) = rest.get(at..).and_then(|rest| rest.chars().next()) {
        if rest.get(at..).is_some_and(|rest| rest.starts_with(quote)) {
            return at + quote.len();
        }
        if c == '\n' {
            return at;
        }
        at += c.len_utf8();
        // An escaped character does not end the token.
        if c == '\\' {
            let next = rest.get(at..).and_then(|rest| rest.chars().next());
            at += next.filter(|c| *c != '\n').map_or(0, char::len_utf8);
        }
    }
    rest.len()
}
