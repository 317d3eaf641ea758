//! Splits a Rust file into the tokens that rustc gives to a macro.
//!
//! The crate proc-macro2 has such a lexer, but it reports source positions only with a feature that
//! enlarges every token of the code generator, and of all other macros in a user's build. The tests
//! compare this lexer with that one, and with rustc. It accepts a little more than rustc does.

use evc_base::{Position, codes};

use super::token::{Kind, Mistake, Place, Token, position_after};

/// The punctuation characters of Rust.
const SIGNS: &str = "=<>!~+-*/%^&|@.,;:#$?";

/// The whitespace characters of Rust.
const BLANKS: &str = " \t\n\r\u{b}\u{c}\u{85}\u{200e}\u{200f}\u{2028}\u{2029}";

const BRACKETS: [(&str, &str); 3] = [("(", ")"), ("[", "]"), ("{", "}")];

/// Splits the Rust source `text` into tokens, and checks that its brackets are balanced.
///
/// # Errors
/// All characters that begin no token, up to the first comment, string or bracket that is not
/// closed.
pub fn lex(text: &str) -> Result<Vec<Token>, Vec<Mistake>> {
    let mut lexer = Lexer {
        rest: text,
        position: Position { line: 1, column: 1 },
        tokens: Vec::new(),
        open: Vec::new(),
        mistakes: Vec::new(),
    };
    if let Err(last) = lexer.read_file() {
        lexer.mistakes.push(*last);
    }
    if lexer.mistakes.is_empty() { Ok(lexer.tokens) } else { Err(lexer.mistakes) }
}

/// The result of a lexer step. An error means that the rest of the file cannot be read.
type Step<T = ()> = Result<T, Box<Mistake>>;

struct Lexer<'t> {
    /// The input that has not been read yet.
    rest: &'t str,
    /// The position at which `rest` begins.
    position: Position,
    tokens: Vec<Token>,
    /// The opening brackets that have not been closed yet.
    open: Vec<Token>,
    mistakes: Vec<Mistake>,
}

impl<'t> Lexer<'t> {
    fn read_file(&mut self) -> Step {
        // A first line such as `#!/usr/bin/env cargo` is for the shell.
        if self.rest.strip_prefix("#!").is_some_and(|rest| !rest.trim_start().starts_with('[')) {
            self.advance(self.line_length());
        }
        while let Some(first) = self.rest.chars().next() {
            match first {
                _ if BLANKS.contains(first) => _ = self.advance(first.len_utf8()),
                _ if begins_comment(self.rest) => self.read_comment()?,
                '(' | '[' | '{' => self.read_opening_bracket(),
                ')' | ']' | '}' => self.read_closing_bracket()?,
                '0'..='9' => self.push_token(Kind::Literal, number_length(self.rest)),
                '"' => self.read_string(0)?,
                '\'' => self.read_quote(),
                _ if is_letter(first) => self.read_word()?,
                _ if SIGNS.contains(first) => {
                    let after = self.rest_after(1);
                    let is_joint =
                        after.starts_with(|c| SIGNS.contains(c)) && !begins_comment(after);
                    self.push_token(Kind::Sign { is_joint }, 1);
                }
                _ => self.reject_character(first),
            }
        }
        match self.open.pop() {
            Some(Token { text, place, .. }) => Err(unclosed_error(&place, &format!("`{text}`"))),
            None => Ok(()),
        }
    }

    /// Returns the unread input after its first `length` bytes, without consuming anything.
    fn rest_after(&self, length: usize) -> &'t str {
        self.rest.get(length..).expect("a token has whole characters")
    }

    fn line_length(&self) -> usize {
        self.rest.find('\n').unwrap_or(self.rest.len())
    }

    /// Consumes `length` bytes, and returns them with their source range.
    fn advance(&mut self, length: usize) -> (&'t str, Place) {
        let (text, rest) = self.rest.split_at(length);
        let start = self.position;
        self.position = position_after(start, text);
        self.rest = rest;
        (text, start..self.position)
    }

    /// Consumes `length` bytes as a token of the given `kind`.
    fn push_token(&mut self, kind: Kind, length: usize) {
        let (text, place) = self.advance(length);
        self.tokens.push(Token::new(kind, text, place));
    }

    /// Consumes `length` bytes and records an error for them.
    fn skip_with_error(&mut self, length: usize, message: &str, help: &str) {
        let (_, place) = self.advance(length);
        self.mistakes.push(Mistake::new(codes::MALFORMED_RUST, &place, message, help));
    }

    /// Consumes `character`, which begins no Rust token, and records an error. For a backquote, it
    /// skips the whole quoted word.
    fn reject_character(&mut self, character: char) {
        let line = self.rest.get(1..self.line_length()).expect("the character has one byte");
        if character == '`' {
            let after = line.trim_start_matches('`').trim_start_matches(|c| c != '`');
            let length = 1 + line.len() - after.trim_start_matches('`').len();
            let help = "write a token of evml as `tok!(\"name\")`, and a list with `evml!(\"…\")`";
            self.skip_with_error(length, "Rust has no backquotes", help);
        } else if character == '\\' {
            let help = "write a function as `fn x => …`, and an operator as `evml!(r\"/\\\")`";
            self.skip_with_error(1, "Rust has no backslash outside strings", help);
        } else {
            let message = format!("Rust has no character `{}`", character.escape_debug());
            self.skip_with_error(1, &message, "remove it");
        }
    }

    /// Consumes a line or block comment. A doc comment becomes the tokens of a `doc` attribute.
    fn read_comment(&mut self) -> Step {
        let is_block = self.rest.starts_with("/*");
        let length =
            if is_block { block_comment_length(self.rest) } else { Some(self.line_length()) };
        let Some(length) = length else {
            return Err(unclosed_error(&self.advance(2).1, "the comment"));
        };
        let (comment, place) = self.advance(length);
        let is_inner = comment.get(2..3) == Some("!");
        let is_outer = ["///", "/**"].iter().any(|start| comment.starts_with(start))
            && !["////", "/***", "/**/"].iter().any(|start| comment.starts_with(start));
        if is_inner || is_outer {
            let end = if is_block { length - 2 } else { length };
            let text = comment.get(3..end).expect("the comment has both of its ends");
            self.push_documentation(text, is_inner, &place);
        }
        Ok(())
    }

    /// Adds the tokens of `#[doc = "text"]`, or of `#![doc = "text"]`.
    fn push_documentation(&mut self, text: &str, is_inner: bool, place: &Place) {
        let mut push = |kind, text: &str| self.tokens.push(Token::new(kind, text, place.clone()));
        let sign = Kind::Sign { is_joint: false };
        push(sign, "#");
        if is_inner {
            push(sign, "!");
        }
        push(Kind::Open, "[");
        push(Kind::Name, "doc");
        push(sign, "=");
        push(Kind::Literal, &format!("{text:?}"));
        push(Kind::Close, "]");
    }

    fn read_opening_bracket(&mut self) {
        self.push_token(Kind::Open, 1);
        self.open.extend(self.tokens.last().cloned());
    }

    fn read_closing_bracket(&mut self) -> Step {
        let (text, place) = self.advance(1);
        let Some(opening) = self.open.pop() else {
            let message = format!("`{text}` closes no bracket");
            return Err(Mistake::new(codes::MALFORMED_RUST, &place, message, "remove it").into());
        };
        if !BRACKETS.contains(&(&opening.text, text)) {
            let mut mistake = unclosed_error(&opening.place, &format!("`{}`", opening.text));
            mistake.labels.push((place, format!("this `{text}` does not match it")));
            return Err(mistake);
        }
        self.tokens.push(Token::new(Kind::Close, text, place));
        Ok(())
    }

    /// Reads a name, or a literal with a prefix such as `b"text"`.
    fn read_word(&mut self) -> Step {
        let length = word_length(self.rest);
        let (word, after) = self.rest.split_at(length);
        let is_raw = ["r", "br", "cr"].contains(&word);
        if is_raw && after.trim_start_matches('#').starts_with('"') {
            self.read_raw_string(length)?;
        } else if ["b", "c"].contains(&word) && after.starts_with('"') {
            self.read_string(length)?;
        } else if let ("b", Some(character)) = (word, character_length(after)) {
            self.push_literal(length + character);
        } else if let ("r", Some(name)) = (word, after.strip_prefix('#')) {
            self.push_token(Kind::Name, 2 + word_length(name));
        } else if after.starts_with('\'') {
            let member = after.trim_start_matches('\'');
            let length = self.rest.len() - member.len() + word_length(member);
            let help = "write `m::send` for `m'send`, and any other such name as `evml!(\"x'\")`";
            self.skip_with_error(length, "a name of Rust has no quote", help);
        } else {
            self.push_token(Kind::Name, length);
        }
        Ok(())
    }

    /// Reads a character such as `'a'`, or the quote of a lifetime such as `'a`.
    fn read_quote(&mut self) {
        if let Some(length) = character_length(self.rest) {
            self.push_literal(length);
        } else if self.rest_after(1).starts_with(is_letter) {
            self.push_token(Kind::Sign { is_joint: true }, 1);
        } else {
            let help = "write a type variable with two quotes as `evml!(\"''a\")`";
            self.skip_with_error(1, "the quote begins no character and no lifetime", help);
        }
    }

    /// Reads a string literal whose opening quote follows `prefix` bytes, as the `b` of `b"text"`.
    fn read_string(&mut self, prefix: usize) -> Step {
        match quoted_length(self.rest_after(prefix), '"') {
            Some(length) => self.push_literal(prefix + length),
            None => return Err(unclosed_error(&self.advance(prefix + 1).1, "the string")),
        }
        Ok(())
    }

    /// Reads a raw string literal whose hashes follow `prefix` bytes, as the `r` of `r#"text"#`.
    fn read_raw_string(&mut self, prefix: usize) -> Step {
        let (hashes, content) = self.rest_after(prefix).split_once('"').expect("it has a quote");
        let opening = prefix + hashes.len() + 1;
        let closing = format!("\"{hashes}");
        match content.find(&closing) {
            Some(length) => self.push_literal(opening + length + closing.len()),
            None => return Err(unclosed_error(&self.advance(opening).1, "the string")),
        }
        Ok(())
    }

    /// Consumes a literal of `length` bytes and any suffix as one token.
    fn push_literal(&mut self, length: usize) {
        let after = self.rest_after(length);
        let suffix = if after.starts_with(is_letter) { word_length(after) } else { 0 };
        self.push_token(Kind::Literal, length + suffix);
    }
}

fn unclosed_error(place: &Place, what: &str) -> Box<Mistake> {
    let message = format!("{what} is never closed");
    Mistake::new(codes::MALFORMED_RUST, place, message, "close it, or remove it").into()
}

fn begins_comment(text: &str) -> bool {
    text.starts_with("//") || text.starts_with("/*")
}

/// Returns whether `c` can begin a name. Any non-ASCII character counts: inside a specification the
/// evml lexer rejects it, and elsewhere it does not matter.
fn is_letter(c: char) -> bool {
    c.is_ascii_alphabetic() || c == '_' || !c.is_ascii() && !BLANKS.contains(c)
}

/// Returns the length in bytes of the letters and digits at the start of `text`.
fn word_length(text: &str) -> usize {
    text.find(|c: char| !is_letter(c) && !c.is_ascii_digit()).unwrap_or(text.len())
}

/// Returns the length of the number, with its suffix, at the start of `text`. `1.5e-3f32` is one
/// token, but `1..2` and `1.max` are not.
fn number_length(text: &str) -> usize {
    let is_digit = |c: char| c.is_ascii_digit() || c == '_';
    let mut rest = text.trim_start_matches(is_digit);
    if let Some(fraction) = rest.strip_prefix('.')
        && !fraction.starts_with(|c| c == '.' || is_letter(c))
    {
        rest = fraction.trim_start_matches(is_digit);
    }
    if let Some(exponent) = rest.strip_prefix(['e', 'E']) {
        rest = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
    }
    text.len() - rest.len() + word_length(rest)
}

/// Returns the length of the character literal, such as `'a'` or `'\n'`, at the start of `text`, if
/// there is one.
fn character_length(text: &str) -> Option<usize> {
    let mut characters = text.strip_prefix('\'')?.chars();
    match characters.next()? {
        '\\' => quoted_length(text.lines().next()?, '\''),
        '\'' => None,
        other => (characters.next()? == '\'').then_some(other.len_utf8() + 2),
    }
}

/// Returns the length of `text` from its opening quote up to and including the next unescaped
/// `quote`.
fn quoted_length(text: &str, quote: char) -> Option<usize> {
    let mut characters = text.char_indices().skip(1);
    loop {
        let (offset, character) = characters.next()?;
        if character == quote {
            return Some(offset + 1);
        }
        if character == '\\' {
            characters.next();
        }
    }
}

/// Returns the length of the block comment at the start of `text`, or `None` if it is not closed.
/// Block comments nest.
fn block_comment_length(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    let mut length = 0;
    loop {
        match text.as_bytes().get(length..length + 2)? {
            b"/*" => {
                depth += 1;
                length += 2;
            }
            b"*/" if depth == 1 => return Some(length + 2),
            b"*/" => {
                depth -= 1;
                length += 2;
            }
            _ => length += 1,
        }
    }
}

#[cfg(test)]
mod tests;
