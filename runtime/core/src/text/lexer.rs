//! Splits an expression into lexical tokens, which are called words here because *token* is a type
//! of evml.

use std::fmt;
use std::ops::Range;

use super::{Position, TextError};
use crate::digest::{DIGEST_BYTES, Digest};

/// A lexical token of an expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Word<'a> {
    /// A name or a reserved word.
    Name(&'a str),
    /// `LOC(name)`, with the position of the name.
    Loc(String, Position),
    /// Punctuation, or the longest run of operator characters.
    Symbol(&'a str),
    /// An integer without its sign.
    Int(u64),
    /// A real number without its sign, as written.
    Real(&'a str),
    /// A literal of type `Tok`, in backquotes.
    Tok(String),
    /// A list of `Tok` values, in double backquotes.
    Toks(Vec<String>),
    /// A string.
    Str(String),
    /// The keyword `digest`, followed by all hexadecimal digits of a digest.
    Digest(Digest),
    /// The end of the text.
    End,
}

impl fmt::Display for Word<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Name(text) | Self::Symbol(text) => write!(f, "`{text}`"),
            Self::Int(magnitude) => write!(f, "`{magnitude}`"),
            Self::Real(digits) => write!(f, "`{digits}`"),
            Self::Loc(name, _) => write!(f, "the location `{name}`"),
            Self::Tok(_) => f.write_str("a token"),
            Self::Toks(_) => f.write_str("a token list"),
            Self::Str(_) => f.write_str("a string"),
            Self::Digest(digest) => write!(f, "`{digest}`"),
            Self::End => f.write_str("the end"),
        }
    }
}

/// An occurrence of `LOC(name)` in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocForm {
    /// The name of the location.
    pub name: String,
    /// The byte range of the name in the text.
    pub at: Range<usize>,
    /// The byte offset after the closing parenthesis.
    pub end: usize,
}

impl LocForm {
    /// Parses `LOC(name)` at the start of `text`, if it is there. The name is written unquoted, or
    /// as a string if it contains parentheses or quotes, or begins or ends with a space.
    pub fn at_start(text: &str) -> Option<Self> {
        Lexer::new(text).lex_location().map(|(form, _)| form)
    }
}

/// Splits `text` into lexical tokens with their positions. The last token is [`Word::End`].
pub(super) fn tokenise(text: &str) -> Result<Vec<(Word<'_>, Position)>, TextError> {
    let mut lexer = Lexer::new(text);
    let mut words = Vec::new();
    loop {
        lexer.skip_blanks()?;
        let position = lexer.position;
        let word = lexer.lex_word()?;
        let end = word == Word::End;
        words.push((word, position));
        if end {
            return Ok(words);
        }
    }
}

#[derive(Clone, Copy)]
struct Lexer<'a> {
    rest: &'a str,
    position: Position,
}

impl<'a> Lexer<'a> {
    fn new(text: &'a str) -> Self {
        Self { rest: text, position: Position { line: 1, column: 1 } }
    }

    fn peek(&self) -> Option<char> {
        self.rest.chars().next()
    }

    /// Consumes and returns the next character, and updates the line and column.
    fn bump(&mut self) -> Option<char> {
        let mut chars = self.rest.chars();
        let c = chars.next()?;
        self.rest = chars.as_str();
        if c == '\n' {
            self.position.line = self.position.line.saturating_add(1);
            self.position.column = 1;
        } else {
            self.position.column = self.position.column.saturating_add(1);
        }
        Some(c)
    }

    /// Consumes `prefix` if the remaining text starts with it, and returns whether it did.
    fn skip(&mut self, prefix: &str) -> bool {
        let found = self.rest.starts_with(prefix);
        if found {
            for _ in prefix.chars() {
                self.bump();
            }
        }
        found
    }

    /// Consumes characters as long as they satisfy `wanted`, and returns them.
    fn take_while(&mut self, wanted: impl Fn(char) -> bool) -> &'a str {
        let start = self.rest;
        while self.peek().is_some_and(&wanted) {
            self.bump();
        }
        self.consumed_since(start)
    }

    /// The text consumed since the remaining input was `start`.
    fn consumed_since(&self, start: &'a str) -> &'a str {
        start.get(..start.len() - self.rest.len()).unwrap_or_default()
    }

    /// Skips white space and comments, which may nest.
    fn skip_blanks(&mut self) -> Result<(), TextError> {
        loop {
            self.take_while(is_blank);
            let start = self.position;
            if !self.skip("(*") {
                return Ok(());
            }
            let mut depth = 1_usize;
            while depth > 0 {
                if self.skip("(*") {
                    depth += 1;
                } else if self.skip("*)") {
                    depth -= 1;
                } else if self.bump().is_none() {
                    return Err(start.error("expected `*)` to end this comment, found the end"));
                }
            }
        }
    }

    /// Consumes and returns the next lexical token.
    fn lex_word(&mut self) -> Result<Word<'a>, TextError> {
        let position = self.position;
        let Some(first) = self.peek() else { return Ok(Word::End) };
        if let Some((form, position)) = self.lex_location() {
            return Ok(Word::Loc(form.name, position));
        }
        if let Some(digest) = self.lex_digest() {
            return Ok(Word::Digest(digest));
        }
        match first {
            'a'..='z' | 'A'..='Z' => Ok(Word::Name(self.take_while(is_name_char))),
            '0'..='9' => self.lex_number(),
            '`' if self.skip("``") => self.lex_token_list(position),
            '`' => self.lex_quoted(position, '`').map(Word::Tok),
            '"' => self.lex_quoted(position, '"').map(Word::Str),
            '(' | ')' | '[' | ']' | '{' | '}' | ',' | ';' | '.' | '_' => {
                let start = self.rest;
                self.bump();
                Ok(Word::Symbol(self.consumed_since(start)))
            }
            _ if is_operator_char(first) => Ok(Word::Symbol(self.take_while(is_operator_char))),
            _ => Err(position.error(format!("expected an expression, found {first:?}"))),
        }
    }

    /// Consumes `LOC(name)` if it comes next, and returns it with the position of the name.
    fn lex_location(&mut self) -> Option<(LocForm, Position)> {
        let mut ahead = *self;
        let offset = |ahead: &Self| self.rest.len() - ahead.rest.len();
        let opened = ahead.skip("LOC") && ahead.skip_blanks().is_ok() && ahead.skip("(");
        if !opened {
            return None;
        }
        ahead.skip_blanks().ok()?;
        let start = offset(&ahead);
        let position = ahead.position;
        let (name, end) = if ahead.peek() == Some('"') {
            (ahead.lex_quoted(position, '"').ok()?, offset(&ahead))
        } else {
            let name = ahead.take_while(|c| !"()\"\n".contains(c)).trim_end();
            (name.to_owned(), start + name.len())
        };
        ahead.skip_blanks().ok()?;
        let closed = !name.is_empty() && ahead.skip(")");
        let form = LocForm { name, at: start..end, end: offset(&ahead) };
        closed.then(|| {
            *self = ahead;
            (form, position)
        })
    }

    /// Consumes `digest` and the hexadecimal digits of a digest, if they come next.
    fn lex_digest(&mut self) -> Option<Digest> {
        let mut ahead = *self;
        let named = ahead.skip("digest") && !ahead.take_while(is_blank).is_empty();
        let digits = if named { ahead.take_while(is_name_char) } else { return None };
        let (pairs, rest) = digits.as_bytes().as_chunks::<2>();
        if !rest.is_empty() {
            return None;
        }
        let byte = |pair: &[u8; 2]| {
            let digit = |digit: u8| char::from(digit).to_digit(16).map(|digit| digit as u8);
            Some(digit(pair[0])? << 4 | digit(pair[1])?)
        };
        let bytes: Vec<u8> = pairs.iter().map(byte).collect::<Option<_>>()?;
        let bytes = <[u8; DIGEST_BYTES]>::try_from(bytes).ok()?;
        *self = ahead;
        Some(Digest::from(bytes))
    }

    /// Consumes a decimal or hexadecimal integer, or a real number.
    fn lex_number(&mut self) -> Result<Word<'a>, TextError> {
        let position = self.position;
        let start = self.rest;
        let magnitude = if self.skip("0x") {
            u64::from_str_radix(self.take_while(|c| c.is_ascii_hexdigit()), 16)
        } else {
            let digits = self.take_while(|c| c.is_ascii_digit());
            if self.skip_fraction() {
                return Ok(Word::Real(self.consumed_since(start)));
            }
            digits.parse()
        };
        magnitude.map(Word::Int).map_err(|_| position.error("expected an integer of 64 bits"))
    }

    /// Consumes the fraction and the optional exponent of a real number, such as `.5e~3`. Returns
    /// whether a fraction was there.
    fn skip_fraction(&mut self) -> bool {
        let has_digit = |text: &str| text.starts_with(|c: char| c.is_ascii_digit());
        if !self.rest.strip_prefix('.').is_some_and(has_digit) {
            return false;
        }
        self.bump();
        self.take_while(|c| c.is_ascii_digit());
        let exponent = self.rest.strip_prefix(['e', 'E']);
        if exponent.is_some_and(|rest| has_digit(rest.strip_prefix('~').unwrap_or(rest))) {
            self.bump();
            self.skip("~");
            self.take_while(|c| c.is_ascii_digit());
        }
        true
    }

    /// Consumes a literal that is delimited by `quote`, and returns its content with the escapes
    /// resolved.
    fn lex_quoted(&mut self, start: Position, quote: char) -> Result<String, TextError> {
        self.bump();
        let mut text = String::new();
        loop {
            match self.bump() {
                Some('\\') => text.extend(self.lex_escape()?),
                Some(c) if c == quote => return Ok(text),
                Some(c) if c != '\n' => text.push(c),
                Some(_) | None => {
                    let message = format!("expected {quote:?} to end this literal on its line");
                    return Err(start.error(message));
                }
            }
        }
    }

    /// Reads a token list after its two opening backquotes.
    fn lex_token_list(&mut self, start: Position) -> Result<Word<'a>, TextError> {
        let mut tokens = Vec::new();
        loop {
            self.take_while(is_blank);
            if self.skip("``") {
                return Ok(Word::Toks(tokens));
            }
            let mut token = String::new();
            while let Some(c) = self.peek().filter(|c| !is_blank(*c) && *c != '`') {
                self.bump();
                if c == '\\' {
                    token.extend(self.lex_escape()?);
                } else {
                    token.push(c);
                }
            }
            if token.is_empty() {
                return Err(start.error("expected two backquotes to end this token list"));
            }
            tokens.push(token);
        }
    }

    /// Consumes the escape sequence after a backslash, and returns its character. Returns `None`
    /// for a gap, which is white space between two backslashes.
    fn lex_escape(&mut self) -> Result<Option<char>, TextError> {
        let position = self.position;
        let c = match self.bump() {
            Some('a') => Some('\u{7}'),
            Some('b') => Some('\u{8}'),
            Some('t') => Some('\t'),
            Some('n') => Some('\n'),
            Some('v') => Some('\u{b}'),
            Some('f') => Some('\u{c}'),
            Some('r') => Some('\r'),
            Some(c @ ('\\' | '"' | '`')) => Some(c),
            Some('u') => self.lex_char_code(4, 16),
            Some(first @ '0'..='9') => {
                let rest = self.lex_char_code(2, 10).map(u32::from);
                let hundreds = first.to_digit(10).map(|digit| digit * 100);
                hundreds.zip(rest).and_then(|(high, low)| char::from_u32(high + low))
            }
            Some(c) if is_blank(c) => {
                self.take_while(is_blank);
                return if self.skip("\\") {
                    Ok(None)
                } else {
                    Err(position.error("expected a backslash to end this gap"))
                };
            }
            Some(_) | None => None,
        };
        c.map(Some).ok_or_else(|| position.error("expected an escape after the backslash"))
    }

    /// Consumes a character code of exactly `digits` digits in `radix`, and returns the character.
    fn lex_char_code(&mut self, digits: u32, radix: u32) -> Option<char> {
        let mut code = 0;
        for _ in 0..digits {
            code = code * radix + self.bump()?.to_digit(radix)?;
        }
        char::from_u32(code)
    }
}

fn is_blank(c: char) -> bool {
    matches!(c, ' ' | '\t' | '\r' | '\n')
}

pub(super) fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '\'' | '-')
}

fn is_operator_char(c: char) -> bool {
    ":+@!%&$#/<=?\\~^|>-*".contains(c)
}
