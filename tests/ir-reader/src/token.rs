//! The tokens of the text form.

use logos::{Filter, Lexer, Logos};
use smol_str::SmolStr;

/// A token. Its text, if it has one, is the source without delimiters.
#[derive(Logos, Clone, Copy, Debug, PartialEq, Eq)]
#[logos(skip r"[ \t\r\n\u{feff}]+")]
pub(super) enum Token<'t> {
    /// A comment, up to its `*)`; comments nest. Only an unclosed comment becomes a token.
    #[token("(*", comment)]
    Unclosed,
    /// A name or a keyword, with its number if it has one: `entry.2`.
    #[regex(r"[a-zA-Z](-*[a-zA-Z0-9_'])*(\.[0-9]+)?", |lex| lex.slice())]
    Word(&'t str),
    /// A quoted name, with its quotes and its number.
    #[regex(r"'([^'\\\n]|\\[^\n])*'(\.[0-9]+)?", |lex| lex.slice())]
    Quoted(&'t str),
    #[regex(r"~?[0-9]+", |lex| lex.slice())]
    Int(&'t str),
    #[regex(r"~?[0-9]+\.[0-9]+([eE][~+\-]?[0-9]+)?", |lex| lex.slice())]
    Real(&'t str),
    #[regex(r#""([^"\\\n]|\\[^\n])*""#, |lex| inner(lex.slice(), 1))]
    Str(&'t str),
    #[regex(r"`([^`\\\n]|\\[^\n])+`", |lex| inner(lex.slice(), 1))]
    Tok(&'t str),
    /// The tokens of a header.
    #[regex(r"``([^`\\\n]|\\[^\n])*``", |lex| inner(lex.slice(), 2))]
    Header(&'t str),
    #[regex(r":=|=>|->|\+\+|<=|>=|<>|/~|[(){}\[\],;:=.+\-*/<>&|!~_]", |lex| lex.slice())]
    Symbol(&'t str),
    /// The end of the text, or of a line that is not continued.
    End,
}

fn inner(slice: &str, delimiter: usize) -> &str {
    slice.get(delimiter..slice.len() - delimiter).unwrap_or_default()
}

fn comment<'t>(lex: &mut Lexer<'t, Token<'t>>) -> Filter<()> {
    let bytes = lex.remainder().as_bytes();
    let mut depth = 1_usize;
    let mut at = 0_usize;
    while let Some(first) = bytes.get(at) {
        at += match (first, bytes.get(at + 1)) {
            (b'(', Some(b'*')) => {
                depth += 1;
                2
            }
            (b'*', Some(b')')) => {
                depth -= 1;
                2
            }
            _ => 1,
        };
        if depth == 0 {
            lex.bump(at);
            return Filter::Skip;
        }
    }
    lex.bump(bytes.len());
    Filter::Emit(())
}

/// A token with its position.
#[derive(Clone, Copy, Debug)]
pub(super) struct Spanned<'t> {
    /// `None` for characters that begin no token.
    pub token: Option<Token<'t>>,
    pub start: u32,
    pub end: u32,
    /// The indentation of the line, if this is its first token.
    pub indent: Option<u32>,
}

/// All tokens of a text.
pub(super) fn tokens(text: &str) -> Vec<Spanned<'_>> {
    let mut last = 0;
    let mut is_first = true;
    let words = Token::lexer(text).spanned().map(|(token, range)| {
        let gap = text.get(last..range.start).unwrap_or_default();
        let line = gap.rsplit_once('\n').map(|(_, line)| line).or(is_first.then_some(gap));
        (last, is_first) = (range.end, false);
        let indent = line.map(|line| line.trim_start_matches('\u{feff}').chars().count() as u32);
        Spanned { token: token.ok(), start: range.start as u32, end: range.end as u32, indent }
    });
    words.collect()
}

/// The text that was escaped; `None` if it contains an invalid escape.
pub(super) fn unescaped(text: &str) -> Option<SmolStr> {
    let mut out = String::with_capacity(text.len());
    let mut rest = text.chars();
    while let Some(c) = rest.next() {
        if c != '\\' {
            out.push(c);
            continue;
        }
        match rest.next()? {
            'n' => out.push('\n'),
            '&' => {}
            'u' => {
                let (code, behind) = rest.as_str().strip_prefix('{')?.split_once('}')?;
                out.push(char::from_u32(u32::from_str_radix(code, 16).ok()?)?);
                rest = behind.chars();
            }
            c if c.is_ascii_punctuation() => out.push(c),
            _ => return None,
        }
    }
    Some(out.into())
}
